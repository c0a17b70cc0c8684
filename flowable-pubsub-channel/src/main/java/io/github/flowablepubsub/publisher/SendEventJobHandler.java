package io.github.flowablepubsub.publisher;

import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.channel.MessageKeys;
import java.util.Objects;
import org.flowable.common.engine.impl.interceptor.CommandContext;
import org.flowable.engine.impl.persistence.entity.ExecutionEntity;
import org.flowable.job.service.JobHandler;
import org.flowable.job.service.impl.persistence.entity.JobEntity;
import org.flowable.variable.api.delegate.VariableScope;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The engine's job that sends an event, with an id for the event that stays the same however often the job is tried, moved or
 * repaired. So a receiver recognises an event that was published, but whose job did not commit.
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
        // Engines without Spring Boot count their ids, each from 1: the time makes them unique.
        context.addAttribute(
                MessageKeys.EVENT_ID,
                entity.getCorrelationId() + "-"
                        + execution.getStartTime().toInstant().toEpochMilli());
        try {
            job.execute(entity, configuration, scope, context);
        } finally {
            context.removeAttribute(MessageKeys.EVENT_ID);
        }
    }
}
