package io.github.flowablepubsub.modelcheck;

import static com.google.common.base.Strings.isNullOrEmpty;
import static com.google.common.base.Strings.nullToEmpty;

import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.modelcheck.Receiver.Role;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.flowable.bpmn.model.BaseElement;
import org.flowable.bpmn.model.BoundaryEvent;
import org.flowable.bpmn.model.Event;
import org.flowable.bpmn.model.EventSubProcess;
import org.flowable.bpmn.model.FlowNode;
import org.flowable.bpmn.model.IOParameter;
import org.flowable.bpmn.model.IntermediateCatchEvent;
import org.flowable.bpmn.model.MessageEventDefinition;
import org.flowable.bpmn.model.Process;
import org.flowable.bpmn.model.ReceiveTask;
import org.flowable.bpmn.model.SendEventServiceTask;
import org.flowable.bpmn.model.StartEvent;
import org.jspecify.annotations.Nullable;

/** Extracts the receivers and senders of a process, by the same conditions as Flowable's parse handlers. */
@Internal
public final class BpmnModels {

    private BpmnModels() {}

    /** Extracts a process that Flowable has deployed, which replaces references to messages by their names. */
    public static Model of(Origin origin, Process process) {
        Map<FlowNode, Receiver> receivers = new LinkedHashMap<>();
        List<Sender> senders = new ArrayList<>();
        for (FlowNode node : process.findFlowElementsOfType(FlowNode.class, true)) {
            Receiver receiver = receiver(node);
            if (receiver != null) {
                receivers.put(node, receiver);
            }
            if (node instanceof SendEventServiceTask task) {
                senders.add(extensions(task)
                        .sender(
                                task.getId(),
                                task.getEventType(),
                                names(task.getEventInParameters(), IOParameter::getTarget)));
            }
        }
        return new Model(origin, false, List.copyOf(receivers.values()), senders, BpmnRivals.find(process, receivers));
    }

    private static @Nullable Receiver receiver(FlowNode node) {
        if (node instanceof SendEventServiceTask task) {
            return task.isTriggerable() ? reply(task) : null;
        }
        Role role = role(node);
        if (role == null) {
            return null;
        } else if (node instanceof Event event && !event.getEventDefinitions().isEmpty()) {
            return event.getEventDefinitions().get(0) instanceof MessageEventDefinition message
                    ? new Receiver(node.getId(), role, messageName(message), true, Map.of(), List.of())
                    : null;
        }
        String eventType = extensions(node).text("eventType");
        return eventType.isEmpty() ? null : extensions(node).receiver(node.getId(), role, eventType);
    }

    /** Returns how the element would receive; null if elements of its kind receive nothing. */
    private static @Nullable Role role(FlowNode node) {
        if (node instanceof StartEvent && node.getSubProcess() == null) {
            return extensions(node).startRole();
        }
        boolean waits = node instanceof IntermediateCatchEvent
                || node instanceof BoundaryEvent
                || node instanceof ReceiveTask
                || (node instanceof StartEvent && node.getSubProcess() instanceof EventSubProcess);
        return waits ? Role.WAITS : null;
    }

    private static String messageName(MessageEventDefinition message) {
        return isNullOrEmpty(message.getMessageRef())
                ? nullToEmpty(message.getMessageExpression())
                : message.getMessageRef();
    }

    private static Receiver reply(SendEventServiceTask task) {
        String eventType = isNullOrEmpty(task.getTriggerEventType()) ? task.getEventType() : task.getTriggerEventType();
        return new Receiver(
                task.getId(),
                Role.WAITS,
                nullToEmpty(eventType),
                false,
                extensions(task).correlation("triggerEventCorrelationParameter"),
                names(task.getEventOutParameters(), IOParameter::getSource));
    }

    private static List<String> names(List<IOParameter> parameters, Function<IOParameter, String> side) {
        return parameters.stream()
                .map(side)
                .filter(name -> !isNullOrEmpty(name))
                .toList();
    }

    static Extensions extensions(BaseElement element) {
        return new Extensions(name -> element.getExtensionElements().getOrDefault(name, List.of()).stream()
                .map(extension -> new Extensions.Element(
                        nullToEmpty(extension.getElementText()),
                        attribute -> nullToEmpty(extension.getAttributeValue(null, attribute))))
                .toList());
    }
}
