package io.github.flowablepubsub.server.interleavings;

import java.util.HashSet;
import java.util.Set;
import org.flowable.bpmn.model.EndEvent;
import org.flowable.bpmn.model.FlowElement;
import org.flowable.bpmn.model.FlowNode;
import org.flowable.bpmn.model.Gateway;
import org.flowable.bpmn.model.IntermediateCatchEvent;
import org.flowable.bpmn.model.ReceiveTask;
import org.flowable.bpmn.model.SequenceFlow;
import org.flowable.bpmn.model.StartEvent;
import org.flowable.bpmn.model.SubProcess;
import org.flowable.bpmn.model.TerminateEventDefinition;
import org.flowable.bpmn.model.ThrowEvent;
import org.flowable.bpmn.model.UserTask;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a job has work to do. A job has none if it only moves its token to a wait or an end. Conditions are
 * not evaluated, so work on any path counts, and so does every unknown element.
 */
final class JobWork {

    private final Set<String> visited = new HashSet<>();

    private JobWork() {}

    /**
     * Returns whether cancelling a job loses work. Timers and Flowable's own bookkeeping have none.
     *
     * @param element the job's element; null if the model lacks it
     */
    static boolean exists(String handler, @Nullable FlowElement element) {
        return switch (handler) {
            case "async-continuation" -> new JobWork().entering(element);
            case "async-after" -> !(element instanceof FlowNode node) || new JobWork().leaving(node);
            case "async-trigger", "async-send-event" -> true;
            default -> false;
        };
    }

    private boolean entering(@Nullable FlowElement element) {
        if (element == null || hasListeners(element)) {
            return true;
        } else if (!visited.add(element.getId())) {
            return false;
        } else if (element instanceof UserTask task) {
            return !task.getTaskListeners().isEmpty() || (task.getSkipExpression() != null && leaving(task));
        } else if (element instanceof EndEvent end) {
            return !end.getEventDefinitions().stream().allMatch(TerminateEventDefinition.class::isInstance);
        } else if (element instanceof ThrowEvent event) {
            return !event.getEventDefinitions().isEmpty() || leaving(event);
        } else if (element instanceof SubProcess subProcess) {
            return subProcess.getFlowElements().stream()
                    .filter(StartEvent.class::isInstance)
                    .anyMatch(this::entering);
        } else if (element instanceof Gateway || element instanceof StartEvent) {
            return leaving((FlowNode) element);
        }
        return !(element instanceof ReceiveTask || element instanceof IntermediateCatchEvent);
    }

    private boolean leaving(FlowNode node) {
        return hasListeners(node) || node.getOutgoingFlows().stream().anyMatch(this::taking);
    }

    private boolean taking(SequenceFlow flow) {
        return hasListeners(flow) || entering(flow.getTargetFlowElement());
    }

    private static boolean hasListeners(FlowElement element) {
        return !element.getExecutionListeners().isEmpty();
    }
}
