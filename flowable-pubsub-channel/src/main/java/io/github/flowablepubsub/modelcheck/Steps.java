package io.github.flowablepubsub.modelcheck;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.flowable.bpmn.model.Activity;
import org.flowable.bpmn.model.CallActivity;
import org.flowable.bpmn.model.EndEvent;
import org.flowable.bpmn.model.FlowNode;
import org.flowable.bpmn.model.ManualTask;
import org.flowable.bpmn.model.Process;
import org.flowable.bpmn.model.ReceiveTask;
import org.flowable.bpmn.model.SendEventServiceTask;
import org.flowable.bpmn.model.SubProcess;
import org.flowable.bpmn.model.TerminateEventDefinition;
import org.flowable.bpmn.model.ThrowEvent;
import org.flowable.bpmn.model.UserTask;

/**
 * The ways of a token through a process, with its jobs. An element's own step has the element's id as its key.
 *
 * @param starts the keys of the steps at which an instance begins
 */
record Steps(Map<String, Step> byKey, List<String> starts) {

    static final Steps NONE = new Steps(Map.of(), List.of());

    /** The key that follows the last step of the process. */
    static final String END = "";

    static Steps of(Process process, List<FlowNode> nodes) {
        Interrupters interrupters = new Interrupters(process, nodes);
        Set<FlowNode> leadToWork = TokenPaths.leadingTo(Steps::works, nodes, Steps::withoutWait);
        Map<String, Step> byKey = new LinkedHashMap<>();
        for (FlowNode node : nodes) {
            String id = node.getId();
            List<FlowNode> inside = node instanceof SubProcess scope ? TokenPaths.starts(scope) : List.of();
            if (node.isAsynchronous()) {
                List<Step.Interrupter> events =
                        node instanceof Activity activity && activity.getLoopCharacteristics() != null
                                ? interrupters.during(node)
                                : interrupters.around(node);
                byKey.put(entry(node), new Step(id, List.of(id), false, leadToWork.contains(node), null, events));
            }
            boolean sends = node instanceof SendEventServiceTask task && !task.isSendSynchronously();
            String called = node instanceof CallActivity call ? call.getCalledElement() : null;
            byKey.put(
                    id,
                    new Step(
                            id,
                            inside.isEmpty() ? exit(node) : entries(inside),
                            TokenPaths.isWaitState(node),
                            sends,
                            called,
                            sends || called != null ? interrupters.during(node) : List.of()));
            if (node.isAsynchronousLeave()) {
                byKey.put(
                        leave(node),
                        new Step(
                                id,
                                onward(node),
                                false,
                                successors(node).stream().anyMatch(leadToWork::contains),
                                null,
                                interrupters.around(node)));
            }
        }
        return new Steps(byKey, entries(TokenPaths.starts(process)));
    }

    private static String entry(FlowNode node) {
        return node.isAsynchronous() ? "before " + node.getId() : node.getId();
    }

    private static String leave(FlowNode node) {
        return "after " + node.getId();
    }

    private static List<String> entries(List<FlowNode> nodes) {
        return nodes.stream().map(Steps::entry).toList();
    }

    private static List<String> exit(FlowNode node) {
        return node.isAsynchronousLeave() ? List.of(leave(node)) : onward(node);
    }

    private static List<String> onward(FlowNode node) {
        if (!completesScope(node)) {
            return entries(targets(node));
        }
        return node.getSubProcess() == null ? List.of(END) : exit(node.getSubProcess());
    }

    private static List<FlowNode> successors(FlowNode node) {
        return completesScope(node) && node.getSubProcess() != null ? successors(node.getSubProcess()) : targets(node);
    }

    private static List<FlowNode> targets(FlowNode node) {
        return TokenPaths.flows(node).stream().map(TokenPaths::target).toList();
    }

    /** An error or a link leads elsewhere than to the flows that leave the sub-process. */
    private static boolean completesScope(FlowNode node) {
        return node.getOutgoingFlows().isEmpty()
                && !(node instanceof ThrowEvent link
                        && !link.getEventDefinitions().isEmpty())
                && !(node instanceof EndEvent end
                        && !end.getEventDefinitions().stream().allMatch(TerminateEventDefinition.class::isInstance));
    }

    /** Returns the nodes to which a token that enters the node goes on without a wait. */
    private static List<FlowNode> withoutWait(FlowNode node) {
        if (TokenPaths.isWaitState(node)) {
            return List.of();
        }
        return node instanceof SubProcess scope ? TokenPaths.starts(scope) : successors(node);
    }

    private static boolean works(FlowNode node) {
        boolean isTask = node instanceof Activity
                && !(node instanceof SubProcess
                        || node instanceof UserTask
                        || node instanceof ReceiveTask
                        || node instanceof ManualTask);
        return isTask
                || !node.getExecutionListeners().isEmpty()
                || node.getOutgoingFlows().stream()
                        .anyMatch(flow -> !flow.getExecutionListeners().isEmpty());
    }
}
