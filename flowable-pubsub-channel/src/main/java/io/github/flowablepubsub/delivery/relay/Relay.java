package io.github.flowablepubsub.delivery.relay;

import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.channel.RegisteredChannel;
import io.github.flowablepubsub.channel.capacity.NodeCapacity;
import io.github.flowablepubsub.delivery.DeliveryContext;
import io.github.flowablepubsub.delivery.InboxDelivery;
import io.github.flowablepubsub.delivery.InstanceWaits;
import io.github.flowablepubsub.delivery.MemoryWaits;
import io.github.flowablepubsub.delivery.Rekeying;
import io.github.flowablepubsub.delivery.correlation.SubscriptionListener.Change;
import io.github.flowablepubsub.delivery.wakeup.MissedWakeUps;
import io.github.flowablepubsub.inbox.ChannelId;
import io.github.flowablepubsub.inbox.Lane;
import io.github.flowablepubsub.store.DatabaseFailures;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Delivers stored messages to the engine, with workers that take lanes from a queue. When this node stores or reopens a
 * message, the message's lane is queued directly. A sweep of the inbox table finds all other lanes with due messages.
 * Thread safe, but only one thread may sweep.
 */
@Internal
public final class Relay {

    /** The interval at which {@link #resize} is to be called. */
    public static final Duration RESIZE_INTERVAL = Duration.ofMillis(100);

    /**
     * The number of sweep intervals between two full sweeps, which makes one minute by default. A full sweep reads due
     * rows of any age, and also finds messages that still wait although their receiver exists.
     */
    public static final int SWEEPS_PER_FULL_SWEEP = 12;

    private static final Logger log = LoggerFactory.getLogger(Relay.class);

    private static final int QUEUE_CAPACITY = 50_000;
    private static final int MAX_REPAIRED = 100;

    /** The pause between two sweeps of a backlog. */
    private static final Duration BUSY_PAUSE = Duration.ofMillis(20);

    /** The pause after a sweep of a backlog that found few new lanes. */
    private static final Duration SLOW_PAUSE = Duration.ofMillis(200);

    private static final Duration PAUSE_AFTER_FAILURE = Duration.ofSeconds(2);

    /**
     * The number of sweep intervals that failures must last before the relay is reported as failing. That is 20 seconds
     * by default.
     */
    private static final int FAILING_AFTER = 4;

    private final DeliveryContext context;
    private final NodeCapacity capacity;
    private final Duration sweepInterval;
    private final Predicate<ChannelId> paused;
    private final LaneQueue queue;
    private final MemoryWaits memoryWaits;
    private final InstanceWaits<Lane> instanceWaits;
    private final InboxDelivery delivery;
    private final Sweep sweep;
    private final MissedWakeUps missed;
    private final FailureStreak deliveryFailures;
    private final FailureStreak sweepFailures;

    private long lastFullSweep;
    private volatile @Nullable RelayWorkers workers;

    /**
     * Creates a relay that is not started yet.
     *
     * @param paused whether this node leaves a channel's lanes alone. The query that claims a message enforces an
     *     operator's pause too
     * @param wakeUps receives the event subscriptions for which the sweep finds matching messages that are still
     *     {@code WAITING}
     */
    public Relay(
            DeliveryContext context,
            NodeCapacity capacity,
            Rekeying rekeying,
            Duration sweepInterval,
            Predicate<ChannelId> paused,
            Consumer<Change> wakeUps) {
        this.context = context;
        this.capacity = capacity;
        this.sweepInterval = sweepInterval;
        this.paused = paused;
        LaneQueue lanes = new LaneQueue(QUEUE_CAPACITY, capacity::admitsWorker);
        this.queue = lanes;
        this.memoryWaits =
                new MemoryWaits(capacity.delivering(), lane -> lanes.offer(lane, ReadyLanes.Priority.GRANTED));
        this.instanceWaits =
                InstanceWaits.listeningTo(context.correlator().localLocks(), Lane::channel, (lane, delay) -> {
                    if (delay.isZero()) {
                        lanes.offer(lane, ReadyLanes.Priority.RESUMED);
                    } else {
                        lanes.offerAfter(lane, delay, ReadyLanes.Priority.RESUMED);
                    }
                });
        this.delivery = new InboxDelivery(context, rekeying, memoryWaits, instanceWaits, lanes::offer);
        Predicate<Lane> waitsForMemory = memoryWaits::contains;
        this.sweep = new Sweep(context.transactions(), lanes, waitsForMemory.or(instanceWaits::contains));
        this.missed = new MissedWakeUps(
                context.transactions(),
                context.channels(),
                lane -> lanes.offer(lane, ReadyLanes.Priority.BACKLOG),
                wakeUps);
        this.deliveryFailures = new FailureStreak(sweepInterval.multipliedBy(FAILING_AFTER));
        this.sweepFailures = new FailureStreak(sweepInterval.multipliedBy(FAILING_AFTER));
    }

    private boolean isEnabled() {
        return capacity.concurrency().maxWorkers() > 0;
    }

    /**
     * Returns the last error if the workers or the sweep keep failing, or if the database connection is misconfigured.
     * Other failures that are recorded on a message's row do not count. Never blocks.
     */
    public Optional<String> failure() {
        return context.transactions()
                .misconfiguration()
                .or(deliveryFailures::persistentError)
                .or(sweepFailures::persistentError);
    }

    /** Returns the id of the busy instance for which a lane waits on this node. Never blocks. */
    public Optional<String> awaitedInstance(Lane lane) {
        return Optional.ofNullable(instanceWaits.instanceOf(lane));
    }

    /** Queues lanes that have new messages, once those messages are committed. Never blocks. */
    public void offer(Collection<Lane> lanes) {
        if (isEnabled()) {
            lanes.stream().filter(lane -> !paused.test(lane.channel())).forEach(queue::offer);
        }
    }

    /**
     * Queues a lane in which an operator has changed a message, unless the channel already has many queued lanes. Most
     * of a bulk retry is thus left to the sweep, and new messages do not queue behind it. Never blocks.
     */
    public void offerRepaired(Lane lane) {
        if (isEnabled() && !paused.test(lane.channel()) && queue.ready(lane.channel()) < MAX_REPAIRED) {
            queue.offer(lane);
        }
    }

    /** Starts the workers, unless they are already running. */
    public synchronized void start() {
        if (workers == null) {
            queue.open();
            workers = new RelayWorkers(capacity, queue, delivery, deliveryFailures);
            resize();
        }
    }

    /**
     * Stops the workers. A running delivery may finish within the timeout; after that it is interrupted, and rolls
     * back.
     */
    public synchronized void stop(Duration timeout) {
        RelayWorkers stopping = workers;
        queue.close();
        long deadline = System.nanoTime() + timeout.toNanos();
        try {
            while (queue.running() > 0 && System.nanoTime() < deadline) {
                TimeUnit.MILLISECONDS.sleep(5);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        if (stopping != null) {
            stopping.stop(Duration.ofSeconds(2));
        }
        workers = null;
        memoryWaits.releaseAll();
        instanceWaits.clear();
    }

    /** Makes one delivery attempt for a lane on the caller's thread. For a test that has stopped the workers. */
    public void deliverNext(Lane lane) {
        delivery.deliver(lane);
    }

    /**
     * Adjusts the number of workers, and releases memory that was reserved for message bodies but that no worker has
     * used. Needs no database.
     */
    public void resize() {
        RelayWorkers current = workers;
        if (current != null) {
            current.resize(context.running());
        }
        memoryWaits.releaseUnclaimed();
    }

    /** Sweeps once, then waits for the sweep interval or until a channel needs the next page of its backlog. */
    public void sweepAndWait() throws InterruptedException {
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
        if (!pass.backlogs().isEmpty()) {
            // Sleep now, while the workers are busy with the lanes just queued. Sleeping after awaitRefill would leave
            // the workers idle.
            TimeUnit.MILLISECONDS.sleep((pass.found() >= LaneQueue.REFILL_BELOW ? BUSY_PAUSE : SLOW_PAUSE).toMillis());
        }
        queue.awaitRefill(pass.backlogs(), sweepInterval);
    }

    private Sweep.Pass sweepOnce() {
        long since = System.nanoTime() - lastFullSweep;
        boolean full = lastFullSweep == 0
                || since > sweepInterval.multipliedBy(SWEEPS_PER_FULL_SWEEP).toNanos();
        List<ChannelId> channels = context.channels().all().stream()
                .map(RegisteredChannel::id)
                .filter(channel -> isEnabled() && !paused.test(channel))
                .toList();
        Sweep.Pass pass = sweep.offerDue(channels, full);
        if (full) {
            lastFullSweep = System.nanoTime();
        }
        if (isEnabled()) {
            missed.step(full);
        }
        return pass;
    }
}
