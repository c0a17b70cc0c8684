package io.github.flowablepubsub.pipelining;

import io.github.flowablepubsub.Internal;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.flowable.bpmn.constants.BpmnXMLConstants;
import org.flowable.bpmn.model.Activity;
import org.flowable.bpmn.model.Event;
import org.flowable.bpmn.model.FlowElement;
import org.flowable.bpmn.model.FlowNode;
import org.flowable.bpmn.model.IntermediateCatchEvent;
import org.flowable.bpmn.model.ReceiveTask;
import org.flowable.bpmn.model.SequenceFlow;
import org.flowable.bpmn.model.SubProcess;
import org.flowable.common.engine.impl.db.ListQueryParameterObject;
import org.flowable.common.engine.impl.history.HistoryLevel;
import org.flowable.common.engine.impl.persistence.cache.EntityCache;
import org.flowable.engine.impl.cfg.ProcessEngineConfigurationImpl;
import org.flowable.engine.impl.persistence.deploy.ProcessDefinitionCacheEntry;
import org.flowable.engine.impl.persistence.entity.ExecutionEntity;
import org.flowable.engine.impl.persistence.entity.ExecutionEntityImpl;
import org.flowable.engine.impl.util.CommandContextUtil;
import org.flowable.eventsubscription.api.EventSubscription;
import org.flowable.eventsubscription.service.impl.persistence.entity.MessageEventSubscriptionEntity;
import org.flowable.variable.service.impl.InternalVariableInstanceQueryImpl;
import org.jspecify.annotations.Nullable;

/**
 * Knows the queries that Flowable makes when it triggers a wait. It expects only those that come before any code of the
 * application can run, so it expects few for a wait with a listener.
 */
@Internal
public final class TriggerReads {

    private final ProcessEngineConfigurationImpl engine = CommandContextUtil.getProcessEngineConfiguration();
    private final EntityCache entities = CommandContextUtil.getEntityCache();
    private final List<ExpectedRead> reads = new ArrayList<>();
    private final String token;
    private final String definition;

    private TriggerReads(String token, String definition) {
        this.token = token;
        this.definition = definition;
    }

    /**
     * Returns the reads of a delivery to a process instance's event subscription.
     *
     * @param executions the statement by which the plugin loads the token and its instance
     */
    public static List<ExpectedRead> of(EventSubscription to, String executions) {
        TriggerReads expected = new TriggerReads(to.getExecutionId(), to.getProcessDefinitionId());
        expected.reads.add(new ExpectedRead(executions, new ListQueryParameterObject(to, -1, -1), () -> true));
        FlowNode wait = expected.plainWait(to.getActivityId());
        if (wait != null) {
            expected.add("selectEventSubscriptionsByExecution", to.getExecutionId(), wait);
            boolean message = MessageEventSubscriptionEntity.EVENT_TYPE.equals(to.getEventType());
            if (message) {
                expected.add(
                        "selectEventSubscriptionsByNameAndExecution",
                        Map.of(
                                "eventType",
                                to.getEventType(),
                                "eventName",
                                to.getEventName(),
                                "executionId",
                                to.getExecutionId()),
                        wait);
            }
            if (message || wait.getExtensionElements().containsKey(BpmnXMLConstants.ELEMENT_EVENT_OUT_PARAMETER)) {
                expected.addVariables(to.getProcessInstanceId(), wait);
            }
            expected.addLeaving(wait);
        }
        return expected.reads;
    }

    /** Returns the reads of a call to {@code trigger}, after that of the token itself. */
    public static List<ExpectedRead> of(ExecutionEntity token, boolean withVariables) {
        TriggerReads expected = new TriggerReads(token.getId(), token.getProcessDefinitionId());
        FlowNode wait = expected.plainWait(token.getActivityId());
        if (wait != null) {
            if (withVariables) {
                expected.addVariables(token.getProcessInstanceId(), wait);
            }
            expected.addLeaving(wait);
        }
        return expected.reads;
    }

    /** Returns the wait, if its model is cached and the application has no part in it. */
    private @Nullable FlowNode plainWait(@Nullable String activity) {
        ProcessDefinitionCacheEntry cached = definition == null || activity == null
                ? null
                : engine.getProcessDefinitionCache().get(definition);
        if (cached == null || !cached.getProcess().getEventListeners().isEmpty() || AppCode.runsInEachTrigger(engine)) {
            return null;
        }
        return cached.getProcess().getFlowElement(activity, true) instanceof FlowNode wait
                        && (wait instanceof IntermediateCatchEvent || wait instanceof ReceiveTask)
                        && isPlain(wait)
                        && !wait.isAsynchronousLeave()
                        && !(wait instanceof Event event
                                && !event.getInParameters().isEmpty())
                        && !AppCode.is(wait.getBehavior())
                ? wait
                : null;
    }

    private static boolean isPlain(FlowNode node) {
        return node.getExecutionListeners().isEmpty()
                && !(node instanceof SubProcess)
                && !(node instanceof Activity activity && activity.getLoopCharacteristics() != null);
    }

    private void addVariables(String instance, FlowNode wait) {
        for (String execution : List.of(token, instance)) {
            var query = new InternalVariableInstanceQueryImpl(null)
                    .executionId(execution)
                    .withoutTaskId();
            add("selectVariablesByQuery", query, wait);
        }
    }

    private void addLeaving(FlowNode wait) {
        if (wait instanceof Activity activity && !activity.getBoundaryEvents().isEmpty()) {
            add("selectExecutionsByParentExecutionId", token, wait);
        }
        addOpenActivity(wait);
        if (engine.isDbHistoryUsed() && engine.getHistoryLevel().isAtLeast(HistoryLevel.ACTIVITY)) {
            reads.add(new ExpectedRead("selectHistoricActivityInstance", null, () -> isAt(wait)));
        }
        List<SequenceFlow> flows = wait.getOutgoingFlows();
        if (flows.size() == 1
                && flows.get(0).getConditionExpression() == null
                && flows.get(0).getSkipExpression() == null
                && flows.get(0).getExecutionListeners().isEmpty()
                && flows.get(0).getTargetFlowElement() instanceof FlowNode next
                && isPlain(next)
                && !next.isAsynchronous()) {
            addOpenActivity(next); // Flowable looks for one before it records the start
        }
    }

    private void addOpenActivity(FlowNode node) {
        add(
                "selectUnfinishedActivityInstanceExecutionIdAndActivityId",
                Map.of("executionId", token, "activityId", node.getId()),
                node);
    }

    /** Expects a query that Flowable makes while the token is at the node. */
    private void add(String statement, Object parameter, FlowNode node) {
        reads.add(new ExpectedRead(statement, new ListQueryParameterObject(parameter, -1, -1), () -> isAt(node)));
    }

    /** Compares the objects, because a migrated subscription may still name the old model. */
    @SuppressWarnings("ReferenceEquality")
    private boolean isAt(FlowElement node) {
        ExecutionEntity execution = entities.findInCache(ExecutionEntityImpl.class, token);
        return execution != null && !execution.isDeleted() && execution.getCurrentFlowElement() == node;
    }
}
