package io.github.flowablepubsub.publisher;

import io.github.flowablepubsub.store.DatabaseFailures;
import java.util.List;
import java.util.Objects;
import org.flowable.job.api.JobInfo;
import org.flowable.job.service.JobServiceConfiguration;
import org.flowable.job.service.impl.asyncexecutor.AsyncRunnableExecutionExceptionHandler;
import org.flowable.job.service.impl.persistence.entity.JobEntity;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Handles the failure of a send job on the async executor: has it recorded, and makes sure that the job is released even
 * if that fails.
 *
 * @param flowable the handlers for failures that use up a retry. They would log a stack trace for each attempt, and take
 *     two connections at once, which deadlocks the pool when many sends fail together
 */
record SendJobFailures(
        SendJobRetries retries, List<AsyncRunnableExecutionExceptionHandler> flowable, SendJobLocks locks)
        implements AsyncRunnableExecutionExceptionHandler {

    private static final Logger log = LoggerFactory.getLogger(SendJobFailures.class);

    @Override
    public boolean handleException(JobServiceConfiguration jobs, JobInfo failed, Throwable thrown) {
        if (!(failed instanceof JobEntity job) || !SendJobs.isSend(job)) {
            return false;
        }
        Throwable first = FirstFailure.take(job.getId());
        Throwable failure = Objects.requireNonNullElse(first, thrown);
        // Outside the job's handler only the engine's own statements run, so any SQL error is the database's.
        boolean ofDatabase =
                SendJobRetries.isOfDatabase(failure) || (first == null && DatabaseFailures.isDatabasesFault(failure));
        try {
            boolean handled = retries.retryLater(job, failure, ofDatabase)
                    || flowable.stream().anyMatch(handler -> handler.handleException(jobs, job, failure));
            locks.releaseInstanceOf(job); // Flowable tries that next, but only once
            return handled;
        } catch (RuntimeException e) {
            if (!DatabaseFailures.isDatabasesFault(e) && !DatabaseFailures.breaksConnection(e)) {
                throw e;
            }
            log.warn(
                    "Send failed, and is retried when the database is available (instance {}, job {}): {}",
                    job.getProcessInstanceId(),
                    job.getId(),
                    DatabaseFailures.summary(e));
            locks.release(job);
            return true;
        }
    }
}
