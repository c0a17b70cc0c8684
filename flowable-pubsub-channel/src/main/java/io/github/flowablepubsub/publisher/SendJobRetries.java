package io.github.flowablepubsub.publisher;

import com.google.common.base.Throwables;
import com.google.common.collect.Comparators;
import io.github.flowablepubsub.support.Causes;
import io.github.flowablepubsub.support.LogLimit;
import java.time.Duration;
import java.time.Instant;
import java.util.Date;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.flowable.common.engine.api.delegate.event.FlowableEngineEventType;
import org.flowable.common.engine.api.delegate.event.FlowableEvent;
import org.flowable.common.engine.api.delegate.event.FlowableEventDispatcher;
import org.flowable.common.engine.impl.interceptor.Command;
import org.flowable.engine.delegate.event.impl.FlowableEventBuilder;
import org.flowable.engine.impl.jobexecutor.AsyncSendEventJobHandler;
import org.flowable.job.api.JobInfo;
import org.flowable.job.service.JobServiceConfiguration;
import org.flowable.job.service.event.impl.FlowableJobEventBuilder;
import org.flowable.job.service.impl.asyncexecutor.AsyncRunnableExecutionExceptionHandler;
import org.flowable.job.service.impl.asyncexecutor.FailedJobCommandFactory;
import org.flowable.job.service.impl.persistence.entity.AbstractRuntimeJobEntity;
import org.flowable.job.service.impl.persistence.entity.JobEntity;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Reschedules a send job after a transient failure, without using up its retries, until {@code publisher.giveUpAfter}
 * has passed. Other failures are left to Flowable.
 *
 * <p>The time of the first failure is kept in the job's handler configuration, which Flowable's send job does not use
 * and which follows the job from table to table. Its creation time would not do, because each move resets that.
 */
final class SendJobRetries implements AsyncRunnableExecutionExceptionHandler, FailedJobCommandFactory {
    private static final Logger log = LoggerFactory.getLogger(SendJobRetries.class);

    private static final Duration MIN_BACKOFF = Duration.ofSeconds(1);

    /**
     * Short enough for a send to go out within a minute of a recovery, although an attempt may hang for 20 seconds and
     * Flowable queries for due jobs only every 10.
     */
    private static final Duration MAX_BACKOFF = Duration.ofSeconds(20);

    private static final Pattern FAILING_SINCE = Pattern.compile("\\{\"failingSince\":(\\d{1,18})}");

    private final JobServiceConfiguration jobs;
    private final FailedJobCommandFactory flowable;
    private final LogLimit<String> warnings = LogLimit.perMinute(1);

    SendJobRetries(JobServiceConfiguration jobs, FailedJobCommandFactory flowable) {
        this.jobs = jobs;
        this.flowable = flowable;
    }

    /**
     * Handles a failure on the async executor. Flowable's own handler would log a stack trace for each attempt, and
     * take two connections at once, which deadlocks the pool when many sends fail together.
     */
    @Override
    public boolean handleException(JobServiceConfiguration configuration, JobInfo failed, Throwable exception) {
        if (retryable(exception) == null) {
            return false;
        }
        return jobs.getCommandExecutor().execute(context -> {
            JobEntity job = sendJob(failed.getId());
            if (job == null || !reschedule(job, exception)) {
                return false;
            }
            dispatch(FlowableJobEventBuilder.createEntityExceptionEvent(
                    FlowableEngineEventType.JOB_EXECUTION_FAILURE, failed, exception));
            return true;
        });
    }

    /** Handles the remaining failures, which include those of jobs that are executed through the management API. */
    @Override
    public Command<Object> getCommand(String jobId, Throwable exception) {
        return context -> {
            JobEntity job = sendJob(jobId);
            if (job != null) {
                if (reschedule(job, exception)) {
                    return null;
                }
                // However an operator retries a dead-lettered job, its time starts again.
                job.setJobHandlerConfiguration(null);
                if (retryable(exception) != null) {
                    job.setRetries(1); // so that Flowable dead-letters it
                }
            }
            return flowable.getCommand(jobId, exception).execute(context);
        };
    }

    /** Returns null if the job is gone, is of another type, or has a handler configuration from the application. */
    private @Nullable JobEntity sendJob(String id) {
        JobEntity job = jobs.getJobService().findJobById(id);
        boolean isSend = job != null && AsyncSendEventJobHandler.TYPE.equals(job.getJobHandlerType());
        return isSend && (job.getJobHandlerConfiguration() == null || failingSince(job) != null) ? job : null;
    }

    private static @Nullable Instant failingSince(JobEntity job) {
        Matcher matcher = FAILING_SINCE.matcher(String.valueOf(job.getJobHandlerConfiguration()));
        return matcher.matches() ? Instant.ofEpochMilli(Long.parseLong(matcher.group(1))) : null;
    }

    private static @Nullable PublishException retryable(Throwable exception) {
        for (Throwable link : Causes.chain(exception)) {
            if (link instanceof PublishException failure && !failure.retryFor().isZero()) {
                return failure;
            }
        }
        return null;
    }

    /** Turns the job into a timer job. Returns false if the failure is not retried, or its time has passed. */
    private boolean reschedule(JobEntity job, Throwable exception) {
        PublishException failure = retryable(exception);
        if (failure == null) {
            return false;
        }
        Instant now = jobs.getClock().getCurrentTime().toInstant();
        Instant since = Objects.requireNonNullElse(failingSince(job), now);
        Instant end = since.plus(failure.retryFor());
        if (!now.isBefore(end)) {
            return false;
        }
        AbstractRuntimeJobEntity retry = jobs.getTimerJobService().moveJobToTimerJob(job);
        if (retry == null) {
            return true; // its execution has ended meanwhile
        }
        // Waiting for as long as the job has been failing doubles the backoff, and needs no counter.
        Duration backoff = Comparators.min(Comparators.max(Duration.between(since, now), MIN_BACKOFF), MAX_BACKOFF);
        retry.setDuedate(Date.from(now.plus(backoff)));
        retry.setJobHandlerConfiguration("{\"failingSince\":" + since.toEpochMilli() + "}");
        retry.setExceptionMessage(exception.getMessage());
        retry.setExceptionStacktrace(Throwables.getStackTraceAsString(exception));
        dispatch(FlowableEventBuilder.createEntityEvent(FlowableEngineEventType.ENTITY_UPDATED, retry));
        log.atLevel(warnings.allows(failure.channel()) ? Level.WARN : Level.DEBUG)
                .log(
                        "Send failed, and is retried until {} (instance {}, job {}): {}",
                        end,
                        job.getProcessInstanceId(),
                        job.getId(),
                        failure.getMessage());
        return true;
    }

    private void dispatch(FlowableEvent event) {
        FlowableEventDispatcher dispatcher = jobs.getEventDispatcher();
        if (dispatcher != null && dispatcher.isEnabled()) {
            try {
                dispatcher.dispatchEvent(event, jobs.getEngineName());
            } catch (RuntimeException e) {
                // A rollback would leave the job locked until its lock expires.
                log.warn("A listener failed on {} of a send job: {}", event.getType(), Causes.names(e));
            }
        }
    }
}
