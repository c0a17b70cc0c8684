package io.github.flowablepubsub.delivery.relay;

import com.google.common.util.concurrent.Uninterruptibles;
import io.github.flowablepubsub.channel.capacity.Concurrency;
import io.github.flowablepubsub.channel.capacity.NodeCapacity;
import io.github.flowablepubsub.delivery.InboxDelivery;
import io.github.flowablepubsub.delivery.RunningDeliveries;
import io.github.flowablepubsub.inbox.Lane;
import io.github.flowablepubsub.store.DatabaseFailures;
import io.github.flowablepubsub.support.Backoff;
import io.github.flowablepubsub.support.Texts;
import io.github.flowablepubsub.support.Threads;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The relay's worker threads, from one start to the next stop. The pool grows while process steps block. */
final class RelayWorkers {

    private static final Logger log = LoggerFactory.getLogger(Relay.class);
    private static final Backoff BACKOFF = Backoff.doubling(Duration.ofMillis(100), Duration.ofMillis(6400));
    private static final Duration POLL_TIMEOUT = Duration.ofSeconds(1);
    private static final int UNBLOCKED_INTERVALS_UNTIL_SHRINKING = 10;

    private final Concurrency concurrency;
    private final LaneQueue queue;
    private final InboxDelivery delivery;
    private final NodeCapacity capacity;
    private final FailureStreak failures;
    private final Set<Thread> threads = ConcurrentHashMap.newKeySet();
    private final ExecutorService executor;

    private int workers;
    private int targetWorkers;
    private int unblockedIntervals;

    RelayWorkers(NodeCapacity capacity, LaneQueue queue, InboxDelivery delivery, FailureStreak failures) {
        this.concurrency = capacity.concurrency();
        this.queue = queue;
        this.delivery = delivery;
        this.capacity = capacity;
        this.failures = failures;
        this.targetWorkers = concurrency.minWorkers();

        this.executor = new ThreadPoolExecutor(
                0,
                Integer.MAX_VALUE,
                1,
                TimeUnit.SECONDS,
                new SynchronousQueue<>(),
                Threads.numbered("pubsub-relay-%d"));
    }

    /**
     * Doubles the number of workers while lanes are queued and at least half of the workers are blocked. Once fewer are
     * blocked, shrinks the pool by one worker at a time. Also replaces workers that have died.
     */
    synchronized void resize(RunningDeliveries deliveries) {
        if (2 * (deliveries.blocked(threads) + capacity.waitingForConnection(threads)) >= targetWorkers) {
            unblockedIntervals = 0;
            if (queue.needsWorker()) {
                targetWorkers = Math.min(2 * targetWorkers, concurrency.maxWorkers());
            }
        } else if (targetWorkers > concurrency.minWorkers()
                && ++unblockedIntervals > UNBLOCKED_INTERVALS_UNTIL_SHRINKING) {
            targetWorkers--;
        }
        while (workers < targetWorkers && !executor.isShutdown()) {
            executor.execute(Threads.surviving(this::work));
            workers++;
        }
    }

    /** Interrupts the workers, and waits up to the timeout for them to end. */
    void stop(Duration timeout) {
        synchronized (this) {
            executor.shutdownNow();
        }
        var unused = Uninterruptibles.awaitTerminationUninterruptibly(executor, timeout);
    }

    private synchronized boolean isNeeded() {
        if (workers > targetWorkers || executor.isShutdown()) {
            leave();
            return false;
        }
        return true;
    }

    private synchronized void leave() {
        if (threads.remove(Thread.currentThread())) {
            workers--;
        }
    }

    /**
     * Runs one worker's loop. The worker backs off exponentially after a failure, so that it neither spins nor floods
     * the log while the database is unavailable.
     */
    private void work() {
        threads.add(Thread.currentThread());
        try {
            int failed = 0;
            while (isNeeded()) {
                Lane lane = queue.take(POLL_TIMEOUT);
                Duration backoff = BACKOFF.delay(failed);
                if (lane != null && !deliver(lane, backoff)) {
                    failed++;
                    TimeUnit.MILLISECONDS.sleep(backoff.toMillis());
                } else if (lane != null) {
                    failed = 0;
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            leave();
        }
    }

    private boolean deliver(Lane lane, Duration backoff) throws InterruptedException {
        InboxDelivery.Next next = InboxDelivery.Next.in(backoff);
        try {
            next = deliverWithConnection(lane);
            queue.visited(lane.channel(), next.visit());
            failures.succeeded();
            return true;
        } catch (RuntimeException | Error e) {
            failures.failed(e);
            log.warn(
                    "Can't work on the messages of key {} in channel {}; trying again in {}: {}",
                    Texts.printable(lane.orderKey()),
                    lane.channel(),
                    backoff,
                    DatabaseFailures.summary(e));
            log.debug("Failure of the relay", e);
            return false;
        } finally {

            queue.release(lane, next.after());
            if (!executor.isShutdown()) {
                var unused = Thread.interrupted(); // a process step may have set the interrupt flag
            }
        }
    }

    private InboxDelivery.Next deliverWithConnection(Lane lane) throws InterruptedException {
        capacity.acquireConnection(lane.channel());
        try {
            return delivery.deliver(lane);
        } finally {
            capacity.releaseConnection(lane.channel());
        }
    }
}
