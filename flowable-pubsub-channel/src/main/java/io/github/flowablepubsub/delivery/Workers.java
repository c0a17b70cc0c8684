package io.github.flowablepubsub.delivery;

import com.google.common.util.concurrent.Uninterruptibles;
import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.inbox.DatabaseFailures;
import java.time.Duration;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Threads that outlive errors. A loop's own handler can fail too, for example when the heap is full while it logs. */
@Internal
public final class Workers {
    private static final Logger log = LoggerFactory.getLogger(Workers.class);
    private static final Duration PAUSE = Duration.ofSeconds(1);

    private Workers() {}

    /** A daemon thread, not yet started, that runs the loop again until it returns normally. */
    public static Thread thread(String name, Runnable loop) {
        Thread thread = new Thread(
                () -> {
                    while (!completes(loop)) {
                        Uninterruptibles.sleepUninterruptibly(PAUSE);
                    }
                },
                name);
        thread.setDaemon(true);
        return thread;
    }

    /** Up to so many daemon threads, which end when they are idle. */
    public static ExecutorService onDemand(String name, int threads) {
        var executor =
                new ThreadPoolExecutor(threads, threads, 5, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), task -> {
                    Thread thread = new Thread(task, name);
                    thread.setDaemon(true);
                    return thread;
                });
        executor.allowCoreThreadTimeOut(true);
        return executor;
    }

    /** For a periodic task, which its executor would cancel silently at the first exception. */
    public static Runnable surviving(Runnable task) {
        return () -> completes(task);
    }

    private static boolean completes(Runnable work) {
        try {
            work.run();
            return true;
        } catch (Throwable failure) {
            try {
                log.error(
                        "Thread {} failed, and starts over: {}",
                        Thread.currentThread().getName(),
                        DatabaseFailures.exceptionNames(failure));
                log.debug("Failure of a worker", failure);
            } catch (OutOfMemoryError stillFull) {
                // Going on matters more than the log line.
            }
            return false;
        }
    }
}
