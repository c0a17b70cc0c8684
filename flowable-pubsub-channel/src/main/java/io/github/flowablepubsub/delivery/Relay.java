package io.github.flowablepubsub.delivery;

import io.github.flowablepubsub.channel.ChannelRegistry;
import io.github.flowablepubsub.channel.MessageReader;
import io.github.flowablepubsub.channel.RegisteredChannel;
import io.github.flowablepubsub.correlation.Correlator;
import io.github.flowablepubsub.correlation.SubscriptionListener.Change;
import io.github.flowablepubsub.delivery.InboxDelivery.Next;
import io.github.flowablepubsub.events.EventPublisher;
import io.github.flowablepubsub.inbox.DatabaseFailures;
import io.github.flowablepubsub.inbox.InboxTransactions;
import io.github.flowablepubsub.inbox.Keys;
import io.github.flowablepubsub.inbox.Lane;
import io.github.flowablepubsub.inbox.MessageMemory;
import io.github.flowablepubsub.inbox.MessageStore;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Moves messages from the inbox into the engine: worker threads that take lanes, one thread that sweeps the table, one
 * that wakes waiting rows. Lanes that this node stored are offered directly and need no sweep.
 */
public final class Relay {

    private static final Logger log = LoggerFactory.getLogger(Relay.class);

    private static final int QUEUE_CAPACITY = 50_000;
    private static final int REFILL_BELOW = 20;
    private static final int MAX_REPAIRED = 100;

    /** Sweeps between two looks at the deployed channels: a minute by default. */
    private static final int REFRESH_EVERY = 12;

    /** Between two sweeps of a backlog. {@link #SLOW_PAUSE} follows a sweep that found little. */
    private static final Duration BUSY_PAUSE = Duration.ofMillis(20);

    private static final Duration SLOW_PAUSE = Duration.ofMillis(200);
    private static final Duration PAUSE_AFTER_FAILURE = Duration.ofSeconds(2);
    private static final Duration BASE_PAUSE = Duration.ofMillis(50);

    private final int workers;
    private final Duration sweepInterval;
    private final ChannelRegistry channels;
    private final Runnable refreshChannels;
    private final LaneQueue queue = new LaneQueue(QUEUE_CAPACITY);
    private final DeliveryReporter reporter;
    private final InboxDelivery delivery;
    private final DirectDelivery direct;
    private final Sweep sweep;
    private final MissedWakeUps missed;
    private final WakeUps wakeUps;
    private final List<Thread> threads = new CopyOnWriteArrayList<>();
    private long changesAtLastSweep = -1;
    private long lastRefresh;

    /**
     * @param refreshChannels has the deployed channels read again; runs about once a minute
     */
    public Relay(
            int workers,
            Duration sweepInterval,
            InboxTransactions transactions,
            MessageStore store,
            ChannelRegistry channels,
            MessageReader reader,
            MessageMemory memory,
            Correlator correlator,
            EventPublisher events,
            FailureClassifier failures,
            Runnable refreshChannels) {
        this.workers = workers;
        this.sweepInterval = sweepInterval;
        this.channels = channels;
        this.refreshChannels = refreshChannels;
        this.reporter = new DeliveryReporter(events);
        FailureJudge judge = new FailureJudge(failures);
        this.delivery = new InboxDelivery(
                transactions, channels, correlator, judge, reporter, new Rekeying(reader, store), memory, queue::offer);
        this.direct = new DirectDelivery(transactions, channels, store, correlator, judge, reporter, memory);
        this.sweep = new Sweep(transactions, queue);
        this.missed = new MissedWakeUps(transactions, channels, queue);
        this.wakeUps = new WakeUps(transactions, this::offer, new DoubleSubscriptions(transactions, channels, events));
    }

    /** Hears of new subscriptions. */
    public Consumer<Change> wakeUps() {
        return wakeUps::committed;
    }

    /** Delivers messages that have no row yet; null on a node that does not relay. */
    public @Nullable DirectDelivery direct() {
        return workers > 0 ? direct : null;
    }

    /** Offers lanes that have new messages, after their commit. Never blocks. */
    public void offer(Collection<Lane> lanes) {
        if (workers > 0) {
            lanes.forEach(queue::offer);
        }
    }

    /**
     * Offers a lane where an operator has changed a message; never blocks. Of thousands that are retried at once most are left to the
     * sweeps: new messages must not queue behind all of them.
     */
    public void offerRepaired(Lane lane) {
        if (workers > 0 && queue.ready() < MAX_REPAIRED) {
            queue.offer(lane);
        }
    }

    /** Marks messages whose processes work long; call it once a second. */
    public void markLongSteps() {
        delivery.markLongSteps();
    }

    /** Starts the threads; does nothing when they run. */
    public synchronized void start() {
        if (threads.isEmpty()) {
            start("pubsub-wake-up", wakeUps::run);
            start("pubsub-sweep", this::sweepUntilInterrupted);
            for (int i = 1; i <= workers; i++) {
                start("pubsub-relay-" + i, this::workUntilInterrupted);
            }
        }
    }

    /**
     * Stops the threads. One that is in the middle of a message finishes it, up to the timeout; after that it is
     * interrupted and its transaction rolls back.
     */
    public synchronized void stop(Duration timeout) {
        queue.close();
        long deadline = System.nanoTime() + timeout.toNanos();
        try {
            while (queue.running() > 0 && System.nanoTime() < deadline) {
                TimeUnit.MILLISECONDS.sleep(5);
            }
            threads.forEach(Thread::interrupt);
            long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(2);
            for (Thread thread : threads) {
                thread.join(Math.max(1, TimeUnit.NANOSECONDS.toMillis(end - System.nanoTime())));
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        threads.clear();
        queue.open();
    }

    /** Whether its threads run; never blocks. */
    public boolean isRunning() {
        return !threads.isEmpty() && threads.stream().allMatch(Thread::isAlive);
    }

    private void start(String name, Runnable body) {
        Thread thread = Workers.thread(name, body);
        threads.add(thread);
        thread.start();
    }

    /** False after a stop, also for a thread whose step took longer than that waited. */
    private boolean mayGoOn() {
        return !Thread.currentThread().isInterrupted() && threads.contains(Thread.currentThread());
    }

    /** While the database is away it pauses ever longer, so that it neither spins nor floods the log. */
    private void workUntilInterrupted() {
        int failures = 0;
        while (mayGoOn()) {
            try {
                Lane lane = queue.take();
                Next next = Next.IDLE;
                Duration pause = Duration.ZERO;
                try {
                    next = delivery.deliver(lane);
                    failures = 0;
                } catch (RuntimeException | Error e) {
                    failures = Math.min(failures + 1, 7);
                    pause = BASE_PAUSE.multipliedBy(1L << failures);
                    next = Next.in(pause);
                    log.warn(
                            "Can't work on the messages of key {} in channel {}; trying again in {}: {}",
                            Keys.printable(lane.orderKey()),
                            lane.channel(),
                            pause,
                            DatabaseFailures.summary(e));
                    log.debug("Failure of the relay", e);
                } finally {
                    queue.release(lane, next.after());
                }
                if (!queue.isClosed()) {
                    var unused = Thread.interrupted(); // a process's own step may have set it
                }
                TimeUnit.MILLISECONDS.sleep(pause.toMillis());
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
    }

    private void sweepUntilInterrupted() {
        while (mayGoOn()) {
            try {
                Duration pause;
                try {
                    pause = pauseAfter(sweepOnce());
                } catch (RuntimeException | Error e) {
                    pause = PAUSE_AFTER_FAILURE;
                    log.warn("Can't sweep the inbox; trying again in {}: {}", pause, DatabaseFailures.summary(e));
                }
                queue.awaitReadyBelow(REFILL_BELOW, sweepInterval);
                TimeUnit.MILLISECONDS.sleep(pause.toMillis());
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
    }

    /** Sweeping on at once is worth it only while messages move: a full page may be of keys that can't go on. */
    private Duration pauseAfter(Sweep.Pass pass) {
        long changes = reporter.changes();
        boolean progress = changes != changesAtLastSweep;
        changesAtLastSweep = changes;
        if (!progress || !pass.more()) {
            return sweepInterval;
        }
        return pass.offered() >= REFILL_BELOW ? BUSY_PAUSE : SLOW_PAUSE;
    }

    /** Without relaying it only refreshes the channels. */
    private Sweep.Pass sweepOnce() {
        long since = System.nanoTime() - lastRefresh;
        boolean whole = lastRefresh == 0
                || since > sweepInterval.multipliedBy(REFRESH_EVERY).toNanos();
        Sweep.Pass pass = sweep.due(
                workers > 0 ? channels.all().stream().map(RegisteredChannel::id).toList() : List.of(), whole);
        if (whole) {
            lastRefresh = System.nanoTime();
            reporter.summarize();
            refreshChannels.run();
        }
        if (workers > 0) {
            missed.step(whole);
        }
        return pass;
    }
}
