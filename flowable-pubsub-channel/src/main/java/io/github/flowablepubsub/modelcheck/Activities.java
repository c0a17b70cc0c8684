package io.github.flowablepubsub.modelcheck;

import io.github.flowablepubsub.support.version.BpmnElements;
import java.util.List;
import java.util.function.Predicate;
import org.flowable.bpmn.model.FlowNode;
import org.flowable.bpmn.model.ReceiveTask;
import org.flowable.bpmn.model.SendEventServiceTask;
import org.flowable.bpmn.model.StartEvent;

/**
 * The ids of a process's activities, by what they mean to the channel option {@code awaitedAt}.
 *
 * @param countable all activities except the start events
 * @param starts the start events, also those of event sub-processes. No token waits there
 * @param plainReceiveTasks the receive tasks without an event, which only the application's code can trigger
 * @param withoutEvent the countable activities that neither receive nor send an event of the event registry
 */
record Activities(
        List<String> countable, List<String> starts, List<String> plainReceiveTasks, List<String> withoutEvent) {

    static final Activities NONE = new Activities(List.of(), List.of(), List.of(), List.of());

    static Activities of(List<FlowNode> nodes) {
        return new Activities(
                ids(nodes, node -> !(node instanceof StartEvent)),
                ids(nodes, node -> node instanceof StartEvent),
                ids(nodes, node -> node instanceof ReceiveTask && BpmnElements.eventType(node) == null),
                ids(nodes, node -> !(node instanceof StartEvent) && !hasEvent(node)));
    }

    private static boolean hasEvent(FlowNode node) {
        return node instanceof SendEventServiceTask || BpmnElements.eventType(node) != null;
    }

    private static List<String> ids(List<FlowNode> nodes, Predicate<FlowNode> kind) {
        return nodes.stream().filter(kind).map(FlowNode::getId).toList();
    }
}
