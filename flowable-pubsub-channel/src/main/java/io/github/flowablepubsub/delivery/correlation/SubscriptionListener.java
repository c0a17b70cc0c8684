package io.github.flowablepubsub.delivery.correlation;

import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.store.AfterCommit;
import io.github.flowablepubsub.store.MatchKeys;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.flowable.common.engine.api.constant.ReferenceTypes;
import org.flowable.common.engine.api.delegate.event.AbstractFlowableEventListener;
import org.flowable.common.engine.api.delegate.event.FlowableEngineEventType;
import org.flowable.common.engine.api.delegate.event.FlowableEntityEvent;
import org.flowable.common.engine.api.delegate.event.FlowableEvent;
import org.flowable.common.engine.api.delegate.event.FlowableEventType;
import org.flowable.engine.impl.jobexecutor.AsyncSendEventJobHandler;
import org.flowable.engine.impl.persistence.entity.ExecutionEntity;
import org.flowable.engine.impl.persistence.entity.ProcessDefinitionEntity;
import org.flowable.engine.impl.util.CommandContextUtil;
import org.flowable.eventsubscription.api.EventSubscription;
import org.flowable.eventsubscription.service.impl.persistence.entity.EventSubscriptionEntity;
import org.flowable.eventsubscription.service.impl.persistence.entity.MessageEventSubscriptionEntity;
import org.flowable.job.api.Job;
import org.flowable.variable.api.event.FlowableVariableEvent;
import org.jspecify.annotations.Nullable;

/**
 * Reports engine changes that may give a waiting message a receiver, after their transaction has committed. This is the
 * engine's part of the guarantee "no missed wake-up". The listener never writes to the database on the application's
 * thread, so it costs the application no time or connection and can't fail the application's transaction.
 */
@Internal
public final class SubscriptionListener extends AbstractFlowableEventListener {

    public enum Kind {
        /** An event subscription was created, or an instance that blocked a unique start has ended. */
        SUBSCRIPTION,
        /**
         * A suspended execution was activated, or a send task's job has ended, so that the task can receive its reply.
         */
        EXECUTION,
        /** A suspended process definition was activated, or its message start event was registered. */
        DEFINITION,
        /** An instance subscribed to a plain BPMN message, was activated, or set a correlation variable. */
        INSTANCE,
        /** A scan for missed wake-ups has found messages that still wait although they match an event subscription. */
        MISSED
    }

    /**
     * A committed engine change that may wake waiting messages.
     *
     * @param id the id of the execution, definition or instance; for an event subscription, its event key
     * @param configuration an event subscription's correlation hash or {@link MatchKeys#ANY}; empty for other kinds
     * @param subscriptionId the id of the event subscription, so that the wake-up can be skipped if the subscription
     *     has already ended; null if there is none
     */
    public record Change(Kind kind, String id, String configuration, @Nullable String subscriptionId) {
        public Change(Kind kind, String id, String configuration) {
            this(kind, id, configuration, null);
        }

        Change(Kind kind, String id) {
            this(kind, id, "");
        }

        static Change of(EventSubscription subscription) {
            String configuration = Objects.requireNonNullElse(subscription.getConfiguration(), MatchKeys.ANY);
            return new Change(Kind.SUBSCRIPTION, subscription.getEventType(), configuration, subscription.getId());
        }
    }

    private final Consumer<Change> target;
    private final Predicate<String> correlates;

    /**
     * Creates a listener that passes committed engine changes to {@code target}.
     *
     * @param target receives the changes on the committing thread; must neither block nor throw
     * @param correlates tests whether a process variable name is used for correlation; called for every variable that
     *     is set
     */
    public SubscriptionListener(Consumer<Change> target, Predicate<String> correlates) {
        this.target = target;
        this.correlates = correlates;
    }

    /** Returns the engine event types to register this listener for. */
    public static FlowableEventType[] types() {
        return new FlowableEventType[] {
            FlowableEngineEventType.ENTITY_CREATED,
            FlowableEngineEventType.ENTITY_ACTIVATED,
            FlowableEngineEventType.ENTITY_DELETED,
            FlowableEngineEventType.CASE_ENDED,
            FlowableEngineEventType.VARIABLE_CREATED,
            FlowableEngineEventType.VARIABLE_UPDATED
        };
    }

    @Override
    public void onEvent(FlowableEvent event) {
        if (event instanceof FlowableVariableEvent variable) {
            onVariable(variable);
        } else if (event instanceof FlowableEntityEvent about) {
            if (event.getType() == FlowableEngineEventType.ENTITY_ACTIVATED) {
                onActivated(about.getEntity());
            } else if (event.getType() == FlowableEngineEventType.CASE_ENDED) {
                CmmnReceivers.ended(about.getEntity(), this::notifyAfterCommit);
            } else if (event.getType() == FlowableEngineEventType.ENTITY_DELETED) {
                onDeleted(about.getEntity());
            } else if (about.getEntity() instanceof EventSubscriptionEntity subscription) {
                onSubscribed(subscription);
            }
        }
    }

    private void onActivated(Object entity) {
        if (entity instanceof ExecutionEntity execution) {
            notifyAfterCommit(new Change(Kind.EXECUTION, execution.getId()));
            notifyAfterCommit(new Change(Kind.INSTANCE, execution.getProcessInstanceId()));
        } else if (entity instanceof ProcessDefinitionEntity definition) {
            notifyAfterCommit(new Change(Kind.DEFINITION, definition.getId()));
        }
    }

    private void notifyAfterCommit(Change change) {
        AfterCommit.run(() -> target.accept(change));
    }

    /**
     * Reports two kinds of deletion. When a send job ends, its task can receive a waiting reply. When the instance of a
     * unique start ends, a waiting message can start a new instance.
     */
    private void onDeleted(Object entity) {
        if (entity instanceof Job job
                && AsyncSendEventJobHandler.TYPE.equals(job.getJobHandlerType())
                && job.getExecutionId() != null
                && Receivers.awaitsReply(
                        CommandContextUtil.getExecutionEntityManager().findById(job.getExecutionId()))) {
            notifyAfterCommit(
                    new Change(Kind.EXECUTION, job.getExecutionId())); // a reply may have waited for the request
        }
        if (entity instanceof ExecutionEntity instance
                && instance.getReferenceId() != null
                && ReferenceTypes.EVENT_PROCESS.equals(instance.getReferenceType())) {
            Receivers.startEvents(instance.getProcessDefinitionId())
                    .forEach(event ->
                            notifyAfterCommit(new Change(Kind.SUBSCRIPTION, event, instance.getReferenceId())));
        }
    }

    private void onSubscribed(EventSubscriptionEntity subscription) {
        String instance = subscription.getProcessInstanceId();
        String definition = subscription.getProcessDefinitionId();
        if (!MessageEventSubscriptionEntity.EVENT_TYPE.equals(subscription.getEventType())) {
            notifyAfterCommit(Change.of(subscription));
        } else if (instance != null) {
            notifyAfterCommit(new Change(Kind.INSTANCE, instance));
        } else if (definition != null) {
            notifyAfterCommit(new Change(Kind.DEFINITION, definition));
        }
    }

    /** Reports a change of a correlation variable. Only variables of the process instance count, not local ones. */
    private void onVariable(FlowableVariableEvent variable) {
        String instance = variable.getProcessInstanceId();
        if (instance != null
                && instance.equals(variable.getExecutionId())
                && variable.getTaskId() == null
                && correlates.test(variable.getVariableName())) {
            notifyAfterCommit(new Change(Kind.INSTANCE, instance));
        }
    }

    @Override
    public boolean isFailOnException() {
        return false;
    }
}
