package io.github.flowablepubsub.publisher;

import org.flowable.bpmn.model.ServiceTask;
import org.flowable.common.engine.impl.context.Context;
import org.flowable.common.engine.impl.interceptor.CommandContext;
import org.flowable.engine.impl.persistence.entity.ExecutionEntity;

/** The kind of caller that sends an event. It determines who retries a failed send. */
enum Sender {
    /** The job of a send task. */
    JOB,
    /** The job of a send task that has its own {@code failedJobRetryTimeCycle}. */
    JOB_WITH_RETRY_CYCLE,
    /** A task with {@code sendSynchronously}, a case, or application code. */
    CALLER,
    /** Whoever publishes a row of the outbox. */
    OUTBOX;

    static Sender current() {
        CommandContext command = Context.getCommandContext();
        if (command == null || !(command.getAttribute(SendReceipts.SENDER) instanceof ExecutionEntity execution)) {
            return CALLER;
        }
        return ofJobAt(execution);
    }

    static Sender ofJobAt(ExecutionEntity execution) {
        boolean hasCycle = execution.getCurrentFlowElement() instanceof ServiceTask task
                && task.getFailedJobRetryTimeCycleValue() != null;
        return hasCycle ? JOB_WITH_RETRY_CYCLE : JOB;
    }
}
