package io.github.flowablepubsub.support.version;

import io.github.flowablepubsub.Internal;
import org.flowable.job.api.JobInfo;
import org.flowable.job.service.impl.asyncexecutor.AbstractAsyncExecutor;

/** Limits how many jobs of one type run at a time. A job gets its permit before it takes a database connection. */
@Internal
public interface JobPermits {

    /** Waits for a permit. */
    void acquire() throws InterruptedException;

    /** Waits for a permit, and returns false if the thread was interrupted first. */
    default boolean acquireUnlessInterrupted() {
        try {
            acquire();
            return true;
        } catch (InterruptedException e) {
            // Throwing would leave the job locked. Restoring the interrupt makes the job's publish request fail, and
            // the job is rescheduled.
            Thread.currentThread().interrupt();
            return false;
        }
    }

    /** Releases a permit. */
    void release();

    /**
     * Called when a job did not run because its process instance could not be locked. Flowable passes that failure to
     * no exception handler. Not called if another job merely held the lock.
     */
    default void lockFailed(JobInfo job) {}

    /** Makes the executor acquire a permit before it runs a job with this handler type. */
    static void install(AbstractAsyncExecutor executor, String handlerType, JobPermits permits) {
        if (FlowableVersion.hasJobObservations()) {
            LimitingObservations.install(executor, handlerType, permits);
        } else {
            LimitingRunnables.install(executor, handlerType, permits);
        }
    }
}
