package io.github.flowablepubsub.delivery;

import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.channel.ChannelRegistry;
import io.github.flowablepubsub.channel.MessageReader;
import io.github.flowablepubsub.channel.RegisteredChannel;
import io.github.flowablepubsub.correlation.Correlator;
import io.github.flowablepubsub.correlation.SubscriptionListener.Change;
import io.github.flowablepubsub.events.EventPublisher;
import io.github.flowablepubsub.inbox.ChannelId;
import io.github.flowablepubsub.inbox.DatabaseFailures;
import io.github.flowablepubsub.inbox.InboxTransactions;
import io.github.flowablepubsub.inbox.Lane;
import io.github.flowablepubsub.inbox.MessageMemory;
import io.github.flowablepubsub.inbox.MessageStore;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Moves messages from the inbox into the engine: worker threads that take lanes, one thread that sweeps the table, one
 * that wakes waiting rows. Lanes that this node stored are offered directly and need no sweep.
 */
@Internal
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

    /** Sweep intervals of failures until the relay counts as failing: 20 seconds by default. */
    private static final int FAILING_AFTER = 4;

    private final Concurrency concurrency;
    private final Semaphore connections;
    private final RunningDeliveries deliveries;
    private final FailureStreak deliveryFailures;
    private final FailureStreak sweepFailures;
    private final Duration sweepInterval;
    private final ChannelRegistry channels;
    private final Runnable refreshChannels;
    private final LaneQueue queue = new LaneQueue(QUEUE_CAPACITY, this::admits);
    private final DeliveryReporter reporter;
    private final InboxDelivery delivery;
    private final DirectDelivery direct;
    private final Sweep sweep;
    private final MissedWakeUps missed;
    private final WakeUps wakeUps;
    private final List<Thread> threads = new CopyOnWriteArrayList<>();
    private volatile Predicate<ChannelId> paused = channel -> false;
    private long changesAtLastSweep = -1;
    private long lastRefresh;
    private @Nullable RelayWorkers workers;

    /**
     * @param refreshChannels has the deployed channels read again; runs about once a minute
     */
    public Relay(
            Concurrency concurrency,
            RunningDeliveries deliveries,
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
        this.concurrency = concurrency;
        this.connections = new Semaphore(concurrency.connections(), true);
        this.deliveries = deliveries;
        this.deliveryFailures = new FailureStreak(sweepInterval.multipliedBy(FAILING_AFTER));
        this.sweepFailures = new FailureStreak(sweepInterval.multipliedBy(FAILING_AFTER));
        this.sweepInterval = sweepInterval;
        this.channels = channels;
        this.refreshChannels = refreshChannels;
        this.reporter = new DeliveryReporter(events);
        var attempts = new DeliveryAttempt.Shared(correlator, new FailureJudge(failures), memory, deliveries);
        this.delivery = new InboxDelivery(
                transactions, channels, attempts, reporter, new Rekeying(reader, store), queue::offer);
        this.direct = new DirectDelivery(transactions, channels, store, attempts, reporter, connections);
        this.sweep = new Sweep(transactions, queue);
        this.missed = new MissedWakeUps(transactions, channels, queue);
        this.wakeUps = new WakeUps(transactions, this::offer, new DoubleSubscriptions(transactions, channels, events));
    }

    /** Saves the statements for paused channels. The pause itself is enforced by the statement that claims a message. */
    public void skip(Predicate<ChannelId> pausedChannels) {
        paused = pausedChannels;
    }

    private boolean relays() {
        return concurrency.maxWorkers() > 0;
    }

    /** A channel stays within its own cap, and leaves the last worker to channels that have none. */
    private boolean admits(ChannelId channel, int workersOfChannel, int workersInAll) {
        int cap = channels.find(channel)
                .map(found -> found.config().consumer().maxConcurrentDeliveries())
                .orElse(0);
        boolean lastIsReserved =
                workersInAll + 1 >= concurrency.maxWorkers() && channels.all().size() > 1;
        return workersOfChannel == 0 || (!lastIsReserved && (cap == 0 || workersOfChannel < cap));
    }

    /** Why deliveries or sweeps keep failing, whatever the message; never blocks. */
    public Optional<String> failure() {
        return deliveryFailures.lasting().or(sweepFailures::lasting);
    }

    /** Hears of new subscriptions. */
    public Consumer<Change> wakeUps() {
        return wakeUps::committed;
    }

    /** Delivers messages that have no row yet; null on a node that does not relay. */
    public @Nullable DirectDelivery direct() {
        return relays() ? direct : null;
    }

    /** Offers lanes that have new messages, after their commit. Never blocks. */
    public void offer(Collection<Lane> lanes) {
        if (relays()) {
            lanes.stream().filter(lane -> !paused.test(lane.channel())).forEach(queue::offer);
        }
    }

    /**
     * Offers a lane where an operator has changed a message; never blocks. Of thousands that are retried at once most are left to the
     * sweeps: new messages must not queue behind all of them.
     */
    public void offerRepaired(Lane lane) {
        if (relays() && queue.ready() < MAX_REPAIRED) {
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
            RelayWorkers started = new RelayWorkers(concurrency, queue, delivery, connections, deliveryFailures);
            workers = started;
            start("pubsub-watchdog", () -> watchUntilInterrupted(started));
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
            if (workers != null) {
                workers.stop(Duration.ofSeconds(2));
            }
            for (Thread thread : threads) {
                thread.join(Math.max(1, TimeUnit.NANOSECONDS.toMillis(end - System.nanoTime())));
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        reporter.summarize();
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

    private void watchUntilInterrupted(RelayWorkers watched) {
        try {
            while (mayGoOn()) {
                watched.resize(deliveries);
                deliveries.watch();
                TimeUnit.MILLISECONDS.sleep(RelayWorkers.RESIZE_INTERVAL.toMillis());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void sweepUntilInterrupted() {
        while (mayGoOn()) {
            try {
                Duration pause;
                try {
                    Sweep.Pass pass = sweepOnce();
                    sweepFailures.succeeded();
                    queue.awaitReadyBelow(REFILL_BELOW, sweepInterval);
                    pause = pauseAfter(pass); // only now has this page had its chance to make progress
                } catch (RuntimeException | Error e) {
                    pause = PAUSE_AFTER_FAILURE;
                    sweepFailures.failed(e);
                    log.warn("Can't sweep the inbox; trying again in {}: {}", pause, DatabaseFailures.summary(e));
                    queue.awaitReadyBelow(REFILL_BELOW, sweepInterval);
                }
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
                relays()
                        ? channels.all().stream()
                                .map(RegisteredChannel::id)
                                .filter(paused.negate())
                                .toList()
                        : List.of(),
                whole);
        if (whole) {
            lastRefresh = System.nanoTime();
            reporter.summarize();
            refreshChannels.run();
        }
        if (relays()) {
            missed.step(whole);
        }
        return pass;
    }
}
