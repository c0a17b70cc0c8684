package io.github.flowablepubsub.delivery.correlation;

import io.github.flowablepubsub.store.Triggered;
import java.util.List;
import org.flowable.common.engine.impl.context.Context;
import org.flowable.common.engine.impl.persistence.cache.EntityCache;
import org.flowable.engine.impl.persistence.entity.ExecutionEntity;
import org.flowable.engine.impl.util.CommandContextUtil;
import org.flowable.eventsubscription.api.EventSubscription;

/**
 * Identifies the instances that a delivery has just triggered or started. It reads only the entity cache and the
 * callers that the delivery has locked, and runs no SQL.
 */
final class TriggeredReceivers {
    private TriggeredReceivers() {}

    static List<Triggered.Receiver> of(EventSubscription subscription, Callers callers) {
        EntityCache entities = CommandContextUtil.getEntityCache(Context.getCommandContext());
        if (Receivers.isCase(subscription)) {
            return CmmnReceivers.triggered(subscription, entities, callers);
        }
        String activity = subscription.getActivityId();
        if (subscription.getProcessInstanceId() != null) {
            return List.of(callers.of(subscription).triggeredAt(activity));
        }
        return entities.findInCache(ExecutionEntity.class).stream()
                .filter(execution -> execution.isInserted() && execution.isProcessInstanceType())
                .filter(instance -> subscription.getProcessDefinitionId().equals(instance.getProcessDefinitionId()))
                .map(instance ->
                        Triggered.Receiver.withoutCaller(instance.getId(), activity, instance.getProcessDefinitionId()))
                .toList();
    }
}
