package io.github.flowablepubsub.version;

import io.github.flowablepubsub.Internal;
import org.flowable.job.service.impl.asyncexecutor.AbstractAsyncExecutor;

/** Limits how many jobs of one type run at a time. A job gets its permit before it takes a connection. */
@Internal
public interface JobPermits {

    /** Waits for a permit. */
    void acquire() throws InterruptedException;

    /** Returns a permit. */
    void release();

    /** Limits the executor's jobs with this handler type. Does nothing before Flowable 7.2, which has no hook for it. */
    static void install(AbstractAsyncExecutor executor, String handlerType, JobPermits permits) {
        if (FlowableVersion.hasJobObservations()) {
            LimitingObservations.install(executor, handlerType, permits);
        }
    }
}
