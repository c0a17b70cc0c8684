package io.github.flowablepubsub.publisher;

import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.channel.pipeline.MessageKeys;
import java.util.Objects;
import org.flowable.common.engine.impl.interceptor.CommandContext;
import org.flowable.engine.impl.persistence.entity.ExecutionEntity;
import org.flowable.job.service.JobHandler;
import org.flowable.job.service.impl.persistence.entity.JobEntity;
import org.flowable.variable.api.delegate.VariableScope;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Wraps the engine's send-event job to give the event an id that stays the same when the job is retried or moved. If a
 * job publishes the event but fails to commit, the retry publishes it again, and the id lets subscribers recognise the
 * duplicate.
 */
@Internal
public record SendEventJobHandler(JobHandler job) implements JobHandler {

    private static final Logger log = LoggerFactory.getLogger(SendEventJobHandler.class);

    @Override
    public String getType() {
        return job.getType();
    }

    @Override
    public void execute(JobEntity entity, String configuration, VariableScope scope, CommandContext context) {
        ExecutionEntity execution = (ExecutionEntity) scope;
        if (!Objects.equals(entity.getElementId(), execution.getActivityId())) {
            log.warn(
                    "Event of task {} in process instance {} is not sent: its answer came before. If answers may come unasked, wait"
                            + " for them in a catch event behind the task",
                    entity.getElementId(),
                    entity.getProcessInstanceId());
            return;
        }
        SendAttempt attempt = SendAttempt.begin(entity.getId(), context);
        context.addAttribute(MessageKeys.EVENT_ID, EventIds.of(entity, execution));
        context.addAttribute(SendReceipts.SENDER, execution);
        try {
            job.execute(entity, configuration, scope, context);
            attempt.sent = true;
        } finally {
            context.removeAttribute(MessageKeys.EVENT_ID);
            context.removeAttribute(SendReceipts.SENDER);
        }
    }
}
