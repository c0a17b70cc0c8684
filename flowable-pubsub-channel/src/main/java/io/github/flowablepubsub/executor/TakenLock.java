package io.github.flowablepubsub.executor;

import io.github.flowablepubsub.support.version.FlowableVersion;
import java.time.Instant;
import java.util.Date;
import org.flowable.job.service.impl.asyncexecutor.AsyncExecutor;
import org.flowable.job.service.impl.persistence.entity.JobEntity;
import org.jspecify.annotations.Nullable;

/**
 * The lock that Flowable has taken on a process instance for an exclusive job. The instance's row does not name the job,
 * so the lock's owner and expiry tell it from a later lock.
 */
record TakenLock(String jobId, String instanceId, String owner, Instant earliestExpiry, Instant latestExpiry) {

    /**
     * Returns the lock that Flowable has taken for the job between two readings of the engine's clock. Flowable copies
     * the job's own lock. A job that was acquired in bulk does not know its lock, and Flowable then reads the clock.
     *
     * @return null if this version of Flowable locks nothing for such a job
     */
    static @Nullable TakenLock of(JobEntity job, AsyncExecutor executor, Instant before, Instant after) {
        Date expiry = job.getLockExpirationTime();
        if (job.getLockOwner() != null && expiry != null) {
            return new TakenLock(
                    job.getId(),
                    job.getProcessInstanceId(),
                    job.getLockOwner(),
                    expiry.toInstant(),
                    expiry.toInstant());
        }
        if (!FlowableVersion.locksInstanceForJobWithoutLock()) {
            return null;
        }
        int lockTime = executor.getAsyncJobLockTimeInMillis();
        return new TakenLock(
                job.getId(),
                job.getProcessInstanceId(),
                executor.getLockOwner(),
                before.plusMillis(lockTime),
                after.plusMillis(lockTime));
    }
}
