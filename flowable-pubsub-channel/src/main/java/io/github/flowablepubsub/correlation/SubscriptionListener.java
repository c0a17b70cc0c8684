package io.github.flowablepubsub.correlation;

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
import org.flowable.eventsubscription.service.impl.persistence.entity.EventSubscriptionEntity;
import org.flowable.eventsubscription.service.impl.persistence.entity.MessageEventSubscriptionEntity;
import org.flowable.job.api.Job;
import org.flowable.variable.api.event.FlowableVariableEvent;

/**
 * The engine's half of guarantee "no missed wake-up": tells what messages may wait for, after its transaction committed. It never
 * writes in the user's thread: neither its time nor its connection nor a failure of ours is the user's.
 */
@Internal
public final class SubscriptionListener extends AbstractFlowableEventListener {

    public enum Kind {
        /** A subscription, or the end of the instance that kept a unique start from being one. */
        SUBSCRIPTION,
        /** The activation of a suspended execution, or the end of the job that sends its request. */
        EXECUTION,
        /** The activation of a suspended process definition, or a new message start event of it. */
        DEFINITION,
        /** The subscription of a plain BPMN message of an instance, or a process variable that messages are found by. */
        INSTANCE
    }

    /**
     * What was committed, and may end the wait of messages.
     *
     * @param id of the execution, definition or instance; the event's key of a subscription
     * @param configuration of a subscription: hash of its correlation, or {@link MatchKeys#ANY}
     */
    public record Change(Kind kind, String id, String configuration) {
        Change(Kind kind, String id) {
            this(kind, id, "");
        }
    }

    private final Consumer<Change> target;
    private final Predicate<String> correlates;

    /**
     * @param target hears of changes, in the committing thread; must neither block nor throw
     * @param correlates whether messages are found by a process variable of this name; asked for every variable that is set
     */
    public SubscriptionListener(Consumer<Change> target, Predicate<String> correlates) {
        this.target = target;
        this.correlates = correlates;
    }

    /** The events to register it for. */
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
                CmmnReceivers.ended(about.getEntity(), this::tellAfterCommit);
            } else if (event.getType() == FlowableEngineEventType.ENTITY_DELETED) {
                onDeleted(about.getEntity());
            } else if (about.getEntity() instanceof EventSubscriptionEntity subscription) {
                onSubscribed(subscription);
            }
        }
    }

    private void onActivated(Object entity) {
        if (entity instanceof ExecutionEntity execution) {
            tellAfterCommit(new Change(Kind.EXECUTION, execution.getId()));
            tellAfterCommit(new Change(Kind.INSTANCE, execution.getProcessInstanceId()));
        } else if (entity instanceof ProcessDefinitionEntity definition) {
            tellAfterCommit(new Change(Kind.DEFINITION, definition.getId()));
        }
    }

    private void tellAfterCommit(Change change) {
        AfterCommit.run(() -> target.accept(change));
    }

    /** What waited for an instance that a unique start has made may start the next one. */
    private void onDeleted(Object entity) {
        if (entity instanceof Job job
                && AsyncSendEventJobHandler.TYPE.equals(job.getJobHandlerType())
                && job.getExecutionId() != null
                && Receivers.awaitsReply(job.getExecutionId())) {
            tellAfterCommit(
                    new Change(Kind.EXECUTION, job.getExecutionId())); // a reply may have waited for the request
        }
        if (entity instanceof ExecutionEntity instance
                && instance.getReferenceId() != null
                && ReferenceTypes.EVENT_PROCESS.equals(instance.getReferenceType())) {
            Receivers.startEvents(instance.getProcessDefinitionId())
                    .forEach(event -> tellAfterCommit(new Change(Kind.SUBSCRIPTION, event, instance.getReferenceId())));
        }
    }

    private void onSubscribed(EventSubscriptionEntity subscription) {
        String eventKey = subscription.getEventType();
        String instance = subscription.getProcessInstanceId();
        String definition = subscription.getProcessDefinitionId();
        if (!MessageEventSubscriptionEntity.EVENT_TYPE.equals(eventKey)) {
            String configuration = Objects.requireNonNullElse(subscription.getConfiguration(), MatchKeys.ANY);
            tellAfterCommit(new Change(Kind.SUBSCRIPTION, eventKey, configuration));
        } else if (instance != null) {
            tellAfterCommit(new Change(Kind.INSTANCE, instance));
        } else if (definition != null) {
            tellAfterCommit(new Change(Kind.DEFINITION, definition));
        }
    }

    /** Of the instance itself, as no other counts. */
    private void onVariable(FlowableVariableEvent variable) {
        String instance = variable.getProcessInstanceId();
        if (instance != null
                && instance.equals(variable.getExecutionId())
                && variable.getTaskId() == null
                && correlates.test(variable.getVariableName())) {
            tellAfterCommit(new Change(Kind.INSTANCE, instance));
        }
    }

    @Override
    public boolean isFailOnException() {
        return false;
    }
}
