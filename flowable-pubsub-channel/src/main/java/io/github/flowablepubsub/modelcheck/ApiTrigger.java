package io.github.flowablepubsub.modelcheck;

import static com.google.common.base.Strings.isNullOrEmpty;

import io.github.flowablepubsub.model.Bpmn;
import io.github.flowablepubsub.support.version.BpmnElements;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.flowable.bpmn.model.Event;
import org.flowable.bpmn.model.FlowNode;
import org.flowable.bpmn.model.ReceiveTask;
import org.flowable.bpmn.model.Signal;
import org.flowable.bpmn.model.SignalEventDefinition;
import org.flowable.bpmn.model.StartEvent;
import org.flowable.bpmn.model.ThrowEvent;
import org.jspecify.annotations.Nullable;

/**
 * A receive task, a signal or a plain start event. Neither an event nor a BPMN message triggers these, so a channel
 * reaches them only through the application's own code.
 *
 * @param description names it in a finding, such as "receive task sign"
 * @param names what a user may mistake for the name of its BPMN message
 */
record ApiTrigger(String description, List<String> names) {

    /** Finds them among the nodes of a process. The plain start comes last, because nearly every process has one. */
    static List<ApiTrigger> find(String processKey, List<FlowNode> nodes, Collection<Signal> signals) {
        List<FlowNode> withoutEventType = nodes.stream()
                .filter(node -> BpmnElements.eventType(node) == null)
                .toList();
        return Stream.concat(
                        withoutEventType.stream().flatMap(node -> ofReceiveTaskOrSignal(node, signals)),
                        withoutEventType.stream()
                                .filter(ApiTrigger::isPlainStart)
                                .map(start -> of("plain start event", start.getId(), start.getName(), processKey)))
                .distinct()
                .toList();
    }

    private static Stream<ApiTrigger> ofReceiveTaskOrSignal(FlowNode node, Collection<Signal> signals) {
        if (node instanceof ReceiveTask) {
            return Stream.of(of("receive task", node.getId(), node.getName()));
        } else if (node instanceof Event event && !(node instanceof ThrowEvent)) {
            return event.getEventDefinitions().stream()
                    .filter(SignalEventDefinition.class::isInstance)
                    .map(definition -> ((SignalEventDefinition) definition).getSignalRef())
                    .filter(reference -> !isNullOrEmpty(reference))
                    .map(reference -> ofSignal(reference, signals));
        }
        return Stream.empty();
    }

    /** The reference is a signal's id, or else its name. */
    private static ApiTrigger ofSignal(String reference, Collection<Signal> signals) {
        return signals.stream()
                .filter(signal -> reference.equals(signal.getId()) || reference.equals(signal.getName()))
                .findFirst()
                .map(signal -> of("signal", signal.getName(), signal.getId()))
                .orElseGet(() -> of("signal", reference));
    }

    private static boolean isPlainStart(FlowNode node) {
        return node instanceof StartEvent start
                && Bpmn.isProcessStart(start)
                && start.getEventDefinitions().isEmpty();
    }

    private static ApiTrigger of(String kind, @Nullable String... names) {
        List<String> given = Stream.of(names).filter(Objects::nonNull).toList();
        return new ApiTrigger(given.isEmpty() ? kind : kind + " " + given.get(0), given);
    }
}
