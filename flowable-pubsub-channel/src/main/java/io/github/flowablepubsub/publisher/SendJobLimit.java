package io.github.flowablepubsub.publisher;

import io.github.flowablepubsub.channel.capacity.NodeCapacity;
import io.github.flowablepubsub.support.version.JobPermits;
import org.flowable.engine.impl.jobexecutor.AsyncSendEventJobHandler;
import org.flowable.job.api.JobInfo;
import org.flowable.job.service.impl.asyncexecutor.AbstractAsyncExecutor;
import org.flowable.job.service.impl.persistence.entity.JobEntity;

/** Keeps send jobs within the plugin's share of the connection pool, and unlocks the jobs that could not start. */
record SendJobLimit(NodeCapacity capacity, SendJobLocks locks) implements JobPermits {

    static void install(AbstractAsyncExecutor executor, NodeCapacity capacity, SendJobLocks locks) {
        JobPermits.install(executor, AsyncSendEventJobHandler.TYPE, new SendJobLimit(capacity, locks));
    }

    @Override
    public void acquire() throws InterruptedException {
        capacity.acquireSendConnection();
    }

    @Override
    public void release() {
        capacity.releaseSendConnection();
    }

    @Override
    public void lockFailed(JobInfo job) {
        if (job instanceof JobEntity attempt) {
            locks.release(attempt);
        }
    }
}
