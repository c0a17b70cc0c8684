package io.github.flowablepubsub.publisher;

import io.github.flowablepubsub.capacity.NodeCapacity;
import io.github.flowablepubsub.version.JobPermits;
import org.flowable.engine.impl.jobexecutor.AsyncSendEventJobHandler;
import org.flowable.job.service.impl.asyncexecutor.AbstractAsyncExecutor;

/** Keeps send jobs within the plugin's share of the connection pool. */
record SendJobLimit(NodeCapacity capacity) implements JobPermits {

    static void install(AbstractAsyncExecutor executor, NodeCapacity capacity) {
        JobPermits.install(executor, AsyncSendEventJobHandler.TYPE, new SendJobLimit(capacity));
    }

    @Override
    public void acquire() throws InterruptedException {
        capacity.acquireSendConnection();
    }

    @Override
    public void release() {
        capacity.releaseSendConnection();
    }
}
