package io.github.flowablepubsub.publisher;

import io.github.flowablepubsub.store.DatabaseFailures;
import io.github.flowablepubsub.store.InboxSession;
import io.github.flowablepubsub.support.Backoff;
import io.github.flowablepubsub.support.Threads;
import java.time.Duration;
import java.time.Instant;
import java.util.Date;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.flowable.common.engine.api.Engine;
import org.flowable.common.engine.api.engine.EngineLifecycleListener;
import org.flowable.common.engine.impl.context.Context;
import org.flowable.engine.impl.cfg.ProcessEngineConfigurationImpl;
import org.flowable.job.service.JobServiceConfiguration;
import org.flowable.job.service.impl.persistence.entity.JobEntity;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Releases the locks of send jobs that this node holds but does not run. Flowable tries to release them at most once,
 * so a database outage would leave the job and its process instance locked until the lock expires, by default for an
 * hour. Thread safe.
 */
final class SendJobLocks implements EngineLifecycleListener {
    private static final Logger log = LoggerFactory.getLogger(SendJobLocks.class);

    /** The delay before the first attempt to unlock, which gives Flowable time to release the locks itself. */
    private static final Duration FIRST_DELAY = Duration.ofSeconds(1);

    /**
     * How long a new job may take to reach the executor. After that the job is unlocked, and waits until an executor
     * next acquires jobs.
     */
    private static final Duration HANDOVER_TIMEOUT = Duration.ofSeconds(5);

    private static final Duration MAX_DELAY = Duration.ofSeconds(20);

    private final JobServiceConfiguration jobs;
    private final ScheduledThreadPoolExecutor thread = new ScheduledThreadPoolExecutor(
            1, Threads.named("pubsub-send-locks"), new ThreadPoolExecutor.DiscardPolicy());

    SendJobLocks(ProcessEngineConfigurationImpl engine) {
        this.jobs = engine.getJobServiceConfiguration();
        thread.setRemoveOnCancelPolicy(true);
        thread.setKeepAliveTime(FIRST_DELAY.toMillis(), TimeUnit.MILLISECONDS);
        thread.allowCoreThreadTimeOut(true);
    }

    /** Releases any locks that a finished run of a send job has left on the job and on its process instance. */
    void release(JobEntity attempt) {
        var unused = untilDone(attempt, FIRST_DELAY, () -> {
            releaseJob(attempt);
            releaseInstance(attempt);
            return true;
        });
    }

    /**
     * Unlocks the process instance of a send job that was rescheduled. Does nothing if the job has no lock expiration
     * time, because the instance's lock then can't be distinguished from a lock that a later job has taken.
     */
    void releaseInstanceOf(JobEntity attempt) {
        if (attempt.getLockExpirationTime() != null) {
            var unused = untilDone(attempt, FIRST_DELAY, () -> {
                releaseInstance(attempt);
                return true;
            });
        }
    }

    /**
     * Schedules a check that unlocks a new job if the job is committed, but was never handed to the executor.
     *
     * @param take claims the job so that the executor won't run it; returns false if the executor has it already
     * @param isPending whether the job's transaction is still open
     * @return the scheduled check, which the caller may cancel once the executor has the job
     */
    Future<?> releaseNew(JobEntity job, BooleanSupplier take, BooleanSupplier isPending) {
        return untilDone(job, HANDOVER_TIMEOUT, () -> {
            // Check whether the transaction is open before querying the job, so that a commit in between is not missed.
            boolean pending = isPending.getAsBoolean();
            boolean committed = jobs.getJobService().findJobById(job.getId()) != null;
            if (committed && take.getAsBoolean()) {
                releaseJob(job);
            }
            return committed || !pending;
        });
    }

    private void releaseJob(JobEntity seen) {
        JobEntity job = jobs.getJobService().findJobById(seen.getId());
        if (job != null && isLockOf(seen, job.getLockOwner(), job.getLockExpirationTime())) {
            jobs.getJobManager().unacquire(job);
            log.info(
                    "Send job {} of instance {} is locked but does not run, and is released for the next acquisition",
                    job.getId(),
                    job.getProcessInstanceId());
        }
    }

    private void releaseInstance(JobEntity seen) {
        Date expiry = seen.getLockExpirationTime();
        InboxSession.of(Context.getCommandContext())
                .engine()
                .unlockInstance(
                        seen.getProcessInstanceId(), jobs.getAsyncExecutor().getLockOwner(), expiry, expiry);
    }

    /**
     * Returns whether a lock belongs to this attempt of the job. A job that was acquired under Flowable's global lock
     * has no expiration time, so only the owner is compared then.
     */
    private boolean isLockOf(JobEntity seen, @Nullable String owner, @Nullable Date end) {
        Date expected = seen.getLockExpirationTime();
        return end != null
                && jobs.getAsyncExecutor().getLockOwner().equals(owner)
                && (expected == null || expected.toInstant().equals(end.toInstant()));
    }

    /** Runs the work in a transaction, with exponential backoff, until it returns true or the lock has expired. */
    private Future<?> untilDone(JobEntity job, Duration delay, BooleanSupplier work) {
        Instant expiry = now().plusMillis(jobs.getAsyncExecutor().getAsyncJobLockTimeInMillis());
        return schedule(job.getId(), work, Backoff.doubling(delay, MAX_DELAY), 0, expiry);
    }

    private Future<?> schedule(String job, BooleanSupplier work, Backoff backoff, int retries, Instant expiry) {
        Runnable attempt = () -> {
            if (!isDone(job, work) && now().isBefore(expiry)) {
                var unused = schedule(job, work, backoff, retries + 1, expiry);
            }
        };
        return thread.schedule(
                Threads.surviving(attempt), backoff.delay(retries).toMillis(), TimeUnit.MILLISECONDS);
    }

    private boolean isDone(String job, BooleanSupplier work) {
        try {
            return jobs.getCommandExecutor().execute(context -> work.getAsBoolean());
        } catch (RuntimeException e) {
            log.debug("Can't release the locks of send job {} now: {}", job, DatabaseFailures.summary(e));
            return false;
        }
    }

    private Instant now() {
        return jobs.getClock().getCurrentTime().toInstant();
    }

    @Override
    public void onEngineBuilt(Engine built) {}

    /** Stops the background thread. Flowable's executor releases this node's remaining locks when it shuts down. */
    @Override
    public void onEngineClosed(Engine closed) {
        thread.shutdownNow();
    }
}
