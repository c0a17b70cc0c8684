package io.github.flowablepubsub.channel.capacity;

import io.github.flowablepubsub.Internal;
import java.util.OptionalInt;
import org.flowable.common.engine.impl.async.DefaultAsyncTaskExecutor;
import org.flowable.common.engine.impl.cfg.standalone.StandaloneMybatisTransactionContextFactory;
import org.flowable.engine.ProcessEngineConfiguration;
import org.flowable.job.service.impl.asyncexecutor.AsyncExecutor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reports a connection pool that can deadlock. With Flowable's own transactions, a thread that has committed a new job
 * takes a second connection before it returns the first. The pool deadlocks only if such threads hold all of its
 * connections.
 */
@Internal
public final class PoolDeadlock {

    private static final Logger log = LoggerFactory.getLogger(PoolDeadlock.class);
    private static final int SPARE_CONNECTIONS = 2;

    private PoolDeadlock() {}

    /**
     * Warns if the relay's workers and the job threads can hold all connections. Logs nothing if the size of the
     * connection pool or of the job thread pool is unknown.
     *
     * @param elastic whether a larger pool would also get more workers
     */
    public static void warnIfPossible(ProcessEngineConfiguration engine, int workers, boolean elastic) {
        OptionalInt pool = PoolSize.of(engine.getDataSource());
        boolean ownTransactions =
                engine.getTransactionContextFactory() instanceof StandaloneMybatisTransactionContextFactory;
        if (!ownTransactions || pool.isEmpty() || workers == 0) {
            return;
        }
        int jobThreads = jobThreads(engine);
        if (jobThreads > 0 && workers + jobThreads >= pool.getAsInt()) {
            int others = jobThreads + SPARE_CONNECTIONS;
            log.warn(
                    "The connection pool has {} connections, which {} relay workers and {} job threads can exhaust."
                            + " Without Spring's transactions, Flowable takes a second connection after a commit that"
                            + " creates a job, so a burst of asynchronous steps can deadlock. Enlarge the pool to at"
                            + " least {}: see docs/sizing.md#without-spring",
                    pool.getAsInt(),
                    workers,
                    jobThreads,
                    elastic ? Concurrency.poolThatLeaves(others) : workers + others);
        }
    }

    /** Returns the number of job threads; 0 if the async executor is off, or its threads are not Flowable's. */
    private static int jobThreads(ProcessEngineConfiguration engine) {
        AsyncExecutor executor = engine.getAsyncExecutor();
        boolean active = executor != null && (executor.isAutoActivate() || executor.isActive());
        return active && engine.getAsyncTaskExecutor() instanceof DefaultAsyncTaskExecutor threads
                ? threads.getMaxPoolSize()
                : 0;
    }
}
