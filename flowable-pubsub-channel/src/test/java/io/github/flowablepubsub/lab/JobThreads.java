package io.github.flowablepubsub.lab;

import java.util.concurrent.ThreadFactory;
import java.util.concurrent.atomic.AtomicInteger;
import org.flowable.common.engine.api.FlowableOptimisticLockingException;

/**
 * Creates the threads of a node's job executor. Flowable lets such a thread die if it gives a job back just as another
 * transaction deletes that job. That does no harm, but Awaitility fails a test for any thread's uncaught exception.
 */
final class JobThreads implements ThreadFactory {

    private final AtomicInteger created = new AtomicInteger();

    @Override
    public Thread newThread(Runnable task) {
        Thread thread = new Thread(task, "flowable-async-job-executor-thread-" + created.incrementAndGet());
        thread.setUncaughtExceptionHandler(JobThreads::reportUnlessLostRace);
        return thread;
    }

    private static void reportUnlessLostRace(Thread thread, Throwable failure) {
        if (!(failure instanceof FlowableOptimisticLockingException)) {
            thread.getThreadGroup().uncaughtException(thread, failure);
        }
    }
}
