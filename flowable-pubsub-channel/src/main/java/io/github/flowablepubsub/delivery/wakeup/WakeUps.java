package io.github.flowablepubsub.delivery.wakeup;

import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.channel.ChannelRegistry;
import io.github.flowablepubsub.delivery.correlation.SubscriptionListener;
import io.github.flowablepubsub.delivery.correlation.SubscriptionListener.Change;
import io.github.flowablepubsub.delivery.correlation.SubscriptionListener.Kind;
import io.github.flowablepubsub.inbox.Lane;
import io.github.flowablepubsub.store.DatabaseFailures;
import io.github.flowablepubsub.store.EngineMapper.MatchKey;
import io.github.flowablepubsub.store.EngineMapper.Subscribed;
import io.github.flowablepubsub.store.InboxTransactions;
import io.github.flowablepubsub.store.MatchKeys;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sets waiting rows to {@code OPEN} when a matching event subscription is committed or a suspended receiver is
 * activated. This is called a <em>wake-up</em>, and runs on a dedicated thread. {@link MissedWakeUps} later makes up
 * for wake-ups that are lost, as when the node dies.
 */
@Internal
public final class WakeUps {

    private static final Logger log = LoggerFactory.getLogger(WakeUps.class);

    /**
     * The capacity of each of the two queues, {@code changes} and {@code unfinished}. An element takes a few hundred
     * bytes. If a queue is full, the sweep finds the affected messages later.
     */
    private static final int CAPACITY = 100_000;

    private static final int MAX_BATCH = 200;
    private static final Duration PAUSE_AFTER_FAILURE = Duration.ofSeconds(1);

    private final InboxTransactions transactions;
    private final Consumer<Collection<Lane>> relay;
    private final Duration handOver;
    private final BpmnMessageReceivers receivers;
    private final DoubleSubscriptions doubles;
    private final LinkedBlockingQueue<Change> changes = new LinkedBlockingQueue<>(CAPACITY);

    /** The wake-ups that have not set all their waiting rows to {@code OPEN} yet, ordered by their next check. */
    private final PriorityQueue<WakeUp> unfinished =
            new PriorityQueue<>((a, b) -> Long.signum(a.nextCheck() - b.nextCheck()));

    /**
     * Creates the wake-up queue, without starting a thread.
     *
     * @param relay receives the lanes of opened rows, and delivers from them on other threads
     * @param handOver how long an opened row may take to reach a relay
     * @param doubles checks each new event subscription for duplicates, after the matching rows were opened
     */
    public WakeUps(
            InboxTransactions transactions,
            ChannelRegistry channels,
            Consumer<Collection<Lane>> relay,
            Duration handOver,
            DoubleSubscriptions doubles) {
        this.transactions = transactions;
        this.relay = relay;
        this.handOver = handOver;
        this.receivers = new BpmnMessageReceivers(transactions, channels);
        this.doubles = doubles;
    }

    /**
     * Queues a committed change, such as a new event subscription, that {@link SubscriptionListener} reports. Never
     * blocks.
     */
    public void committed(Change change) {
        if (!changes.offer(change)) {
            log.debug("More than {} new or activated subscriptions wait to be looked at; the sweep does it", CAPACITY);
        }
    }

    /**
     * Blocks until a new or activated receiver is reported, or an unfinished {@code WakeUp} is due for its next batch.
     * Then sets the matching waiting rows to {@code OPEN}. Only one thread may call this method.
     */
    public void awaitAndWake() throws InterruptedException {
        WakeUp next = unfinished.peek();
        Change first = next == null
                ? changes.take()
                : changes.poll(next.nextCheck() - System.nanoTime(), TimeUnit.NANOSECONDS);
        if (first != null) {
            Set<Change> batch = new LinkedHashSet<>(List.of(first));
            changes.drainTo(batch, MAX_BATCH);
            wake(batch);
        }
        long now = System.nanoTime();
        while (!unfinished.isEmpty() && unfinished.element().nextCheck() - now <= 0) {
            proceed(unfinished.remove());
        }
    }

    private void proceed(WakeUp wakeUp) throws InterruptedException {
        try {
            if (wakeUp.proceed()) {
                unfinished.add(wakeUp);
            }
        } catch (RuntimeException | Error e) {
            if (pausesForRetry(e, 1)) {
                wakeUp.checkAfter(Duration.ZERO);
                unfinished.add(wakeUp);
            }
        }
    }

    private void wake(Set<Change> batch) throws InterruptedException {
        try {
            List<Subscribed> created = subscriptions(batch, Kind.SUBSCRIPTION);
            List<String> executions = ids(batch, Kind.EXECUTION);
            List<String> definitions = ids(batch, Kind.DEFINITION);
            Set<Subscribed> subscriptions = new LinkedHashSet<>(created);
            if (!executions.isEmpty()) {
                subscriptions.addAll(
                        transactions.call(session -> session.engine().subscribed(executions)));
            }
            if (!definitions.isEmpty()) {
                subscriptions.addAll(
                        transactions.call(session -> session.engine().subscribedStarts(definitions)));
            }
            wakeFor(subscriptions);
            start(receivers.ofInstances(ids(batch, Kind.INSTANCE)));
            start(receivers.ofStarts(definitions));
            start(subscriptions(batch, Kind.MISSED));
            doubles.check(created.stream().map(Subscribed::key).toList());
        } catch (RuntimeException | Error e) {
            if (pausesForRetry(e, batch.size())) {
                batch.forEach(this::committed);
            }
        }
    }

    /**
     * Logs a failure. After a database failure, pauses and returns true, so that the caller retries. Any other failure
     * would recur, so the affected messages are left to the sweep.
     */
    private static boolean pausesForRetry(Throwable failure, int subscriptions) throws InterruptedException {
        log.warn(
                "Can't look for messages that wait for {} new or activated subscriptions now: {}",
                subscriptions,
                DatabaseFailures.summary(failure));
        boolean retry = DatabaseFailures.isDatabasesFault(failure);
        if (retry) {
            TimeUnit.MILLISECONDS.sleep(PAUSE_AFTER_FAILURE.toMillis());
        }
        return retry;
    }

    private static List<String> ids(Set<Change> batch, Kind kind) {
        return batch.stream()
                .filter(change -> change.kind() == kind)
                .map(Change::id)
                .toList();
    }

    private static List<Subscribed> subscriptions(Set<Change> batch, Kind kind) {
        return batch.stream()
                .filter(change -> change.kind() == kind)
                .map(change -> new Subscribed(change.id(), change.configuration(), change.subscriptionId()))
                .toList();
    }

    /**
     * Reopens the waiting messages that match these event subscriptions. Most subscriptions have no waiting message, so
     * those with correlation values are first checked in bulk.
     */
    private void wakeFor(Set<Subscribed> subscriptions) {
        List<Subscribed> uncorrelated = new ArrayList<>();
        List<Subscribed> correlated = new ArrayList<>();
        for (Subscribed one : subscriptions) {
            if (one.configuration().equals(MatchKeys.ANY)) {
                uncorrelated.add(one);
                uncorrelated.add(new Subscribed(one.eventKey(), MatchKeys.ANY_INSTANCE, one.subscriptionId()));
            } else {
                correlated.add(one);
            }
        }
        start(receivers.withRows(correlated));
        start(uncorrelated);
    }

    /**
     * Starts a {@link WakeUp} for each event subscription, unless an earlier wake-up has already opened all rows that
     * wait for the same event and correlation key.
     */
    private void start(Collection<Subscribed> subscriptions) {
        Set<MatchKey> exhausted = new HashSet<>();
        for (Subscribed subscription : subscriptions) {
            if (!exhausted.contains(subscription.key())) {
                WakeUp wakeUp = new WakeUp(transactions, relay, handOver, subscription);
                if (!wakeUp.openBatch()) {
                    exhausted.add(subscription.key());
                } else if (unfinished.size() < CAPACITY) {
                    unfinished.add(wakeUp);
                }
            }
        }
    }
}
