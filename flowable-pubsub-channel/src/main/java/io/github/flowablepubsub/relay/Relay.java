package io.github.flowablepubsub.relay;

import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.capacity.NodeCapacity;
import io.github.flowablepubsub.channel.ChannelRegistry;
import io.github.flowablepubsub.channel.RegisteredChannel;
import io.github.flowablepubsub.correlation.Correlator;
import io.github.flowablepubsub.correlation.SubscriptionListener.Change;
import io.github.flowablepubsub.delivery.CompositeFailureClassifier;
import io.github.flowablepubsub.delivery.DeliveryAttempt;
import io.github.flowablepubsub.delivery.DeliveryReporter;
import io.github.flowablepubsub.delivery.DirectDelivery;
import io.github.flowablepubsub.delivery.FailureClassifier;
import io.github.flowablepubsub.delivery.InboxDelivery;
import io.github.flowablepubsub.delivery.MemoryWaits;
import io.github.flowablepubsub.delivery.Rekeying;
import io.github.flowablepubsub.delivery.RunningDeliveries;
import io.github.flowablepubsub.events.EventPublisher;
import io.github.flowablepubsub.inbox.ChannelId;
import io.github.flowablepubsub.inbox.Lane;
import io.github.flowablepubsub.pipeline.MessageReader;
import io.github.flowablepubsub.store.DatabaseFailures;
import io.github.flowablepubsub.store.InboxTransactions;
import io.github.flowablepubsub.store.MessageStore;
import io.github.flowablepubsub.support.Threads;
import io.github.flowablepubsub.wakeup.DoubleSubscriptions;
import io.github.flowablepubsub.wakeup.MissedWakeUps;
import io.github.flowablepubsub.wakeup.WakeUps;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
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

    private static final int MAX_REPAIRED = 100;

    /** Sweeps between two looks at the deployed channels: a minute by default. */
    private static final int REFRESH_EVERY = 12;

    /** Between two sweeps of a backlog. {@link #SLOW_PAUSE} follows a sweep that found little. */
    private static final Duration BUSY_PAUSE = Duration.ofMillis(20);

    private static final Duration SLOW_PAUSE = Duration.ofMillis(200);
    private static final Duration PAUSE_AFTER_FAILURE = Duration.ofSeconds(2);

    /** Sweep intervals of failures until the relay counts as failing: 20 seconds by default. */
    private static final int FAILING_AFTER = 4;

    private final NodeCapacity capacity;
    private final MemoryWaits memoryWaits;
    private final RunningDeliveries deliveries;
    private final FailureStreak deliveryFailures;
    private final FailureStreak sweepFailures;
    private final Duration sweepInterval;
    private final ChannelRegistry channels;
    private final Runnable refreshChannels;
    private final LaneQueue queue;
    private final DeliveryReporter reporter;
    private final InboxDelivery delivery;
    private final DirectDelivery direct;
    private final Sweep sweep;
    private final MissedWakeUps missed;
    private final WakeUps wakeUps;
    private final List<Thread> threads = new CopyOnWriteArrayList<>();
    private volatile Predicate<ChannelId> paused = channel -> false;

    private long lastRefresh;
    private @Nullable RelayWorkers workers;

    /**
     * @param refreshChannels has the deployed channels read again; runs about once a minute
     */
    public Relay(
            NodeCapacity capacity,
            RunningDeliveries deliveries,
            Duration sweepInterval,
            InboxTransactions transactions,
            MessageStore store,
            ChannelRegistry channels,
            MessageReader reader,
            Correlator correlator,
            EventPublisher events,
            FailureClassifier failures,
            Runnable refreshChannels) {
        this.capacity = capacity;
        this.queue = new LaneQueue(QUEUE_CAPACITY, capacity::admitsWorker);
        this.memoryWaits =
                new MemoryWaits(capacity.delivering(), lane -> queue.offer(lane, ReadyLanes.Priority.GRANTED));
        this.deliveries = deliveries;
        this.deliveryFailures = new FailureStreak(sweepInterval.multipliedBy(FAILING_AFTER));
        this.sweepFailures = new FailureStreak(sweepInterval.multipliedBy(FAILING_AFTER));
        this.sweepInterval = sweepInterval;
        this.channels = channels;
        this.refreshChannels = refreshChannels;
        this.reporter = new DeliveryReporter(events);
        var attempts = new DeliveryAttempt.Shared(correlator, new CompositeFailureClassifier(failures), deliveries);
        this.delivery = new InboxDelivery(
                transactions, channels, attempts, reporter, new Rekeying(reader, store), memoryWaits, queue::offer);
        this.direct = new DirectDelivery(transactions, channels, store, attempts, reporter, capacity);
        this.sweep = new Sweep(transactions, queue, memoryWaits);
        this.missed = new MissedWakeUps(transactions, channels, lane -> queue.offer(lane, ReadyLanes.Priority.BACKLOG));
        this.wakeUps = new WakeUps(transactions, this::offer, new DoubleSubscriptions(transactions, channels, events));
    }

    /** Saves the statements for paused channels. The pause itself is enforced by the statement that claims a message. */
    public void skip(Predicate<ChannelId> pausedChannels) {
        paused = pausedChannels;
    }

    private boolean relays() {
        return capacity.concurrency().maxWorkers() > 0;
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
        if (relays() && queue.ready(lane.channel()) < MAX_REPAIRED) {
            queue.offer(lane);
        }
    }

    /** Starts the threads; does nothing when they run. */
    public synchronized void start() {
        if (threads.isEmpty()) {
            start("pubsub-wake-up", wakeUps::run);
            start("pubsub-sweep", this::sweepUntilInterrupted);
            RelayWorkers started = new RelayWorkers(capacity, queue, delivery, deliveryFailures);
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
        memoryWaits.releaseAll();
        reporter.summarize();
        threads.clear();
        queue.open();
    }

    /** Whether its threads run; never blocks. */
    public boolean isRunning() {
        return !threads.isEmpty() && threads.stream().allMatch(Thread::isAlive);
    }

    private void start(String name, Runnable body) {
        Thread thread = Threads.thread(name, body);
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
                memoryWaits.releaseUnclaimed();
                TimeUnit.MILLISECONDS.sleep(RelayWorkers.RESIZE_INTERVAL.toMillis());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void sweepUntilInterrupted() {
        while (mayGoOn()) {
            try {
                sweepAndWait();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
    }

    /** Sweeps once, and waits for the sweep interval or until a channel needs the next page of its backlog. */
    private void sweepAndWait() throws InterruptedException {
        Sweep.Pass pass;
        try {
            pass = sweepOnce();
            sweepFailures.succeeded();
        } catch (RuntimeException | Error e) {
            sweepFailures.failed(e);
            log.warn("Can't sweep the inbox; trying again in {}: {}", PAUSE_AFTER_FAILURE, DatabaseFailures.summary(e));
            TimeUnit.MILLISECONDS.sleep(PAUSE_AFTER_FAILURE.toMillis());
            return;
        }
        queue.awaitRefill(pass.backlogs(), sweepInterval);
        if (!pass.backlogs().isEmpty()) {
            TimeUnit.MILLISECONDS.sleep(
                    (pass.offered() >= LaneQueue.REFILL_BELOW ? BUSY_PAUSE : SLOW_PAUSE).toMillis());
        }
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
