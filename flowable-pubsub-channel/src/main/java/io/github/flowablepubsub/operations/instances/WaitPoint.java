package io.github.flowablepubsub.operations.instances;

import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.delivery.correlation.NullKeys;
import io.github.flowablepubsub.model.Bpmn;
import io.github.flowablepubsub.model.definitions.LatestDefinitions;
import io.github.flowablepubsub.model.definitions.StoredEvents;
import io.github.flowablepubsub.model.definitions.StoredProcesses;
import io.github.flowablepubsub.store.InstanceMapper;
import io.github.flowablepubsub.store.InstanceMapper.KeyedWait;
import io.github.flowablepubsub.store.InstanceMapper.WaitGroup;
import io.github.flowablepubsub.store.StoredDefinition;
import io.github.flowablepubsub.store.StoredDefinition.Kind;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.flowable.bpmn.model.BoundaryEvent;
import org.flowable.bpmn.model.FlowElement;
import org.flowable.bpmn.model.StartEvent;
import org.flowable.engine.impl.util.CommandContextUtil;
import org.flowable.engine.repository.ProcessDefinition;
import org.flowable.eventregistry.impl.EventRegistryEngineConfiguration;
import org.jspecify.annotations.Nullable;

/**
 * The model element, such as a catch event, that a group of event subscriptions belongs to. Needs a Flowable command
 * context.
 *
 * @param definition the process definition; null for a CMMN case
 * @param element the BPMN element; null for a CMMN case, and if the model can't be read
 */
@Internal
public record WaitPoint(WaitGroup group, @Nullable ProcessDefinition definition, @Nullable FlowElement element) {

    static WaitPoint of(WaitGroup group) {
        String definition = group.processDefinition();
        if (definition == null) {
            return new WaitPoint(group, null, null);
        }
        return new WaitPoint(
                group,
                StoredProcesses.definition(definition).orElse(null),
                StoredProcesses.element(definition, group.activity()));
    }

    /** Returns the hash with which an instance subscribes here if its key is null; null if the key is constant. */
    static @Nullable String hashOfNullKey(KeyedWait wait) {
        return NullKeys.hashOfNullKey(
                parameters(StoredProcesses.element(wait.processDefinition(), wait.activity()), wait.eventType()));
    }

    /** Returns whether these are no event subscriptions, but tokens at an activity that {@code awaitedAt} lists. */
    public boolean isOfLookup() {
        return group.eventType().equals(InstanceMapper.TOKEN);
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
        return Bpmn.name(element);
    }

    /**
     * Returns whether the instance waits at a boundary event or an event sub-process. Any start event here belongs to
     * an event sub-process, because a running instance subscribes at no other start event.
     */
    boolean isOptional() {
        return element instanceof BoundaryEvent || element instanceof StartEvent;
    }

    /**
     * Returns the expressions of the correlation parameters by name. Without the element, each parameter is assumed to
     * come from the variable of that name.
     */
    public Map<String, String> parameters() {
        return parameters(element, group.eventType());
    }

    private static Map<String, String> parameters(@Nullable FlowElement element, String eventType) {
        if (element == null) {
            Map<String, String> parameters = new TreeMap<>();
            EventRegistryEngineConfiguration registry = CommandContextUtil.getEventRegistryEngineConfiguration();
            for (StoredDefinition event : LatestDefinitions.withKey(registry, Kind.EVENT, eventType)) {
                StoredEvents.correlationParameters(registry, event)
                        .forEach(name -> parameters.put(name, "${" + name + "}"));
            }
            return parameters;
        }
        return Bpmn.extensions(element).correlation();
    }
}
