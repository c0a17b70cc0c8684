package io.github.flowablepubsub.delivery.correlation;

import io.github.flowablepubsub.support.version.BpmnElements;
import java.util.Objects;
import org.flowable.bpmn.model.Activity;
import org.flowable.bpmn.model.FlowNode;
import org.flowable.engine.RuntimeService;
import org.flowable.engine.impl.util.ProcessDefinitionUtil;
import org.flowable.engine.runtime.ActivityInstanceQuery;
import org.flowable.eventsubscription.api.EventSubscription;

/**
 * Tells whether a process instance has received a message at the activity where it waits now. Flowable's runtime tables
 * have that at any history level, and for longer than the inbox has the message.
 */
record AnsweredWaits(RuntimeService runtime) {

    boolean include(EventSubscription wait) {
        return ProcessDefinitionUtil.getProcess(wait.getProcessDefinitionId())
                                .getFlowElement(wait.getActivityId(), true)
                        instanceof FlowNode node
                && include(wait, node);
    }

    /** Asks about any element of the wait's process. */
    boolean include(EventSubscription wait, FlowNode node) {
        // The next element of a sequential multi-instance activity begins without a sequence flow.
        boolean repeats = node instanceof Activity activity
                && activity.hasMultiInstanceLoopCharacteristics()
                && activity.getLoopCharacteristics().isSequential();
        return (repeats && runs(wait, node.getId()).finished().count() > 0)
                || node.getOutgoingFlows().stream()
                        .flatMap(BpmnElements::recordedIds)
                        .filter(Objects::nonNull)
                        .anyMatch(flow -> runs(wait, flow).count() > 0);
    }

    private ActivityInstanceQuery runs(EventSubscription wait, String element) {
        return runtime.createActivityInstanceQuery()
                .processInstanceId(wait.getProcessInstanceId())
                .activityId(element);
    }
}
