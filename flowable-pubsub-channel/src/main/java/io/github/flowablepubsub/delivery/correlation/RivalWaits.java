package io.github.flowablepubsub.delivery.correlation;

import com.google.common.collect.MapMaker;
import io.github.flowablepubsub.model.Bpmn;
import io.github.flowablepubsub.model.definitions.StoredProcesses;
import io.github.flowablepubsub.store.TimerMapper.Token;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.flowable.bpmn.model.Activity;
import org.flowable.bpmn.model.AdhocSubProcess;
import org.flowable.bpmn.model.BoundaryEvent;
import org.flowable.bpmn.model.CallActivity;
import org.flowable.bpmn.model.EventGateway;
import org.flowable.bpmn.model.EventSubProcess;
import org.flowable.bpmn.model.ExclusiveGateway;
import org.flowable.bpmn.model.FlowElement;
import org.flowable.bpmn.model.FlowNode;
import org.flowable.bpmn.model.Process;
import org.flowable.engine.impl.persistence.entity.ExecutionEntity;

/** Tells which waits of a root instance compete, so that the sequence of their messages matters. Thread safe. */
final class RivalWaits {

    private final Map<Process, Boolean> hasRivals = new MapMaker().weakKeys().makeMap();

    /** Returns false if the model proves that no other element of the instance waits at the same time. Runs no SQL. */
    boolean mayExistFor(ExecutionEntity wait) {
        return !wait.getProcessInstanceId().equals(rootOf(wait))
                || StoredProcesses.process(wait.getProcessDefinitionId())
                        .map(process -> hasRivals.computeIfAbsent(process, RivalWaits::mayWaitAtTwoElements))
                        .orElse(true);
    }

    static String rootOf(ExecutionEntity execution) {
        return Objects.requireNonNullElse(execution.getRootProcessInstanceId(), execution.getProcessInstanceId());
    }

    private static boolean mayWaitAtTwoElements(Process process) {
        List<FlowNode> nodes = process.findFlowElementsOfType(FlowNode.class, true);
        return nodes.stream().filter(RivalWaits::mayWait).count() > 1
                && nodes.stream().anyMatch(RivalWaits::addsWaits);
    }

    private static boolean mayWait(FlowElement element) {
        return element instanceof CallActivity || (Bpmn.receiver(element) != null && !Bpmn.isProcessStart(element));
    }

    private static boolean addsWaits(FlowNode node) {
        if (node instanceof EventGateway) {
            return node.getOutgoingFlows().stream()
                            .filter(flow -> mayWait(flow.getTargetFlowElement()))
                            .count()
                    > 1;
        }
        return node instanceof EventSubProcess
                || node instanceof AdhocSubProcess
                || (node instanceof BoundaryEvent event && (!event.isCancelActivity() || mayWait(event)))
                || (node instanceof Activity activity && activity.hasMultiInstanceLoopCharacteristics())
                || (node.getOutgoingFlows().size() > 1 && !(node instanceof ExclusiveGateway));
    }

    /**
     * Returns whether two executions belong to one root instance, and not to different copies of one element, such as
     * two parcels.
     *
     * @param tree the executions of their root instances, by id
     */
    static boolean compete(String one, String other, Map<String, Token> tree) {
        Map<String, Token> byParent = new HashMap<>();
        for (Token token = tree.get(one); token != null; token = tree.get(token.parent())) {
            byParent.put(token.parent(), token);
        }
        for (Token token = tree.get(other); token != null; token = tree.get(token.parent())) {
            Token beside = byParent.get(token.parent());
            if (beside != null) {
                return beside.id().equals(token.id())
                        || (token.parent() != null && !Objects.equals(beside.activity(), token.activity()));
            }
        }
        return false;
    }
}
