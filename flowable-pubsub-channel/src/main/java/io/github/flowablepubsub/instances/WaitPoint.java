package io.github.flowablepubsub.instances;

import io.github.flowablepubsub.store.InstanceMapper.WaitGroup;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.flowable.bpmn.model.BoundaryEvent;
import org.flowable.bpmn.model.ExtensionElement;
import org.flowable.bpmn.model.FlowElement;
import org.flowable.bpmn.model.SendEventServiceTask;
import org.flowable.bpmn.model.StartEvent;
import org.flowable.engine.impl.util.CommandContextUtil;
import org.flowable.engine.impl.util.ProcessDefinitionUtil;
import org.flowable.engine.repository.ProcessDefinition;
import org.flowable.eventregistry.api.EventDefinition;
import org.flowable.eventregistry.api.EventRepositoryService;
import org.jspecify.annotations.Nullable;

/**
 * The place in a model at which a group of subscriptions waits. Needs a command context.
 *
 * @param definition null for a case
 * @param element null for a case
 */
record WaitPoint(WaitGroup group, @Nullable ProcessDefinition definition, @Nullable FlowElement element) {

    static WaitPoint of(WaitGroup group) {
        String definition = group.processDefinition();
        if (definition == null) {
            return new WaitPoint(group, null, null);
        }
        return new WaitPoint(
                group,
                ProcessDefinitionUtil.getProcessDefinition(definition),
                group.activity() == null
                        ? null
                        : ProcessDefinitionUtil.getProcess(definition).getFlowElement(group.activity(), true));
    }

    String process() {
        return definition == null ? "" : definition.getKey();
    }

    @Nullable
    String processName() {
        return definition == null ? null : definition.getName();
    }

    int version() {
        return definition == null ? 0 : definition.getVersion();
    }

    String activity() {
        return Objects.requireNonNullElse(group.activity(), "");
    }

    @Nullable
    String activityName() {
        String name = element == null ? null : element.getName();
        return name == null || name.isBlank() ? null : name;
    }

    /**
     * Returns whether this is a boundary event or an event sub-process, the only start event at which a running
     * instance subscribes.
     */
    boolean isOptional() {
        return element instanceof BoundaryEvent || element instanceof StartEvent;
    }

    /**
     * Returns the expressions of the correlation parameters by name. Case models are not read, so a case is assumed to
     * take each parameter from the variable of that name.
     */
    Map<String, String> parameters() {
        if (element == null) {
            Map<String, String> parameters = new TreeMap<>();
            EventRepositoryService repository = CommandContextUtil.getEventRepositoryService();
            for (EventDefinition event : repository
                    .createEventDefinitionQuery()
                    .eventDefinitionKey(group.eventType())
                    .latestVersion()
                    .list()) {
                repository
                        .getEventModelById(event.getId())
                        .getCorrelationParameters()
                        .forEach(parameter -> parameters.put(parameter.getName(), "${" + parameter.getName() + "}"));
            }
            return parameters;
        }
        return parametersOf(element);
    }

    static Map<String, String> parametersOf(FlowElement element) {
        Map<String, String> parameters = new TreeMap<>();
        String tag = element instanceof SendEventServiceTask
                ? "triggerEventCorrelationParameter"
                : "eventCorrelationParameter";
        for (ExtensionElement parameter : element.getExtensionElements().getOrDefault(tag, List.of())) {
            String name = parameter.getAttributeValue(null, "name");
            if (name != null) {
                parameters.put(name, Objects.requireNonNullElse(parameter.getAttributeValue(null, "value"), ""));
            }
        }
        return parameters;
    }
}
