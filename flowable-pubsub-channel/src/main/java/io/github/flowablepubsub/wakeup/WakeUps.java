package io.github.flowablepubsub.wakeup;

import com.google.common.util.concurrent.Uninterruptibles;
import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.correlation.SubscriptionListener;
import io.github.flowablepubsub.correlation.SubscriptionListener.Change;
import io.github.flowablepubsub.correlation.SubscriptionListener.Kind;
import io.github.flowablepubsub.inbox.Lane;
import io.github.flowablepubsub.store.DatabaseFailures;
import io.github.flowablepubsub.store.EngineMapper.MatchKey;
import io.github.flowablepubsub.store.InboxMapper.WaitingRow;
import io.github.flowablepubsub.store.InboxTransactions;
import io.github.flowablepubsub.store.MatchKeys;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Opens waiting rows when a subscription is committed or a receiver is activated, on a dedicated thread.
 * {@link MissedWakeUps} later makes up for wake-ups that are lost, as when the node dies.
 */
@Internal
public final class WakeUps {

    private static final Logger log = LoggerFactory.getLogger(WakeUps.class);

    /** The maximum number of queued changes, of a few hundred bytes each. Further ones are left to the sweep. */
    private static final int CAPACITY = 100_000;

    private static final int MAX_BATCH = 200;
    private static final Duration PAUSE_AFTER_FAILURE = Duration.ofSeconds(1);
    private static final Duration LOCKED_ELSEWHERE = Duration.ofMillis(50);

    private final InboxTransactions transactions;
    private final Consumer<Collection<Lane>> relay;
    private final BpmnMessageReceivers receivers;
    private final DoubleSubscriptions doubles;
    private final LinkedBlockingQueue<Change> changes = new LinkedBlockingQueue<>(CAPACITY);

    /**
     * Creates the wake-up queue, without starting a thread.
     *
     * @param relay receives the lanes of opened rows, and delivers from them on other threads
     * @param doubles checks each new subscription for duplicates after its messages were woken
     */
    public WakeUps(InboxTransactions transactions, Consumer<Collection<Lane>> relay, DoubleSubscriptions doubles) {
        this.transactions = transactions;
        this.relay = relay;
        this.receivers = new BpmnMessageReceivers(transactions);
        this.doubles = doubles;
    }

    /** Queues a committed change that {@link SubscriptionListener} reports. Never blocks. */
    public void committed(Change change) {
        if (!changes.offer(change)) {
            log.debug("More than {} new or activated subscriptions wait to be looked at; the sweep does it", CAPACITY);
        }
    }

    /** Blocks until changes are queued, and opens the rows that wait for them. Only one thread may call it. */
    public void awaitAndWake() throws InterruptedException {
        List<Change> batch = new ArrayList<>();
        batch.add(changes.take());
        changes.drainTo(batch, MAX_BATCH);
        wake(new LinkedHashSet<>(batch));
    }

    private void wake(Set<Change> batch) throws InterruptedException {
        try {
            List<MatchKey> created = batch.stream()
                    .filter(change -> change.kind() == Kind.SUBSCRIPTION)
                    .map(change -> new MatchKey(change.id(), change.configuration()))
                    .toList();
            List<String> executions = ids(batch, Kind.EXECUTION);
            List<String> definitions = ids(batch, Kind.DEFINITION);
            Set<MatchKey> subscriptions = new LinkedHashSet<>(created);
            if (!executions.isEmpty()) {
                subscriptions.addAll(
                        transactions.call(session -> session.engine().subscribed(executions)));
            }
            if (!definitions.isEmpty()) {
                subscriptions.addAll(
                        transactions.call(session -> session.engine().subscribedStarts(definitions)));
            }
            wakeFor(subscriptions);
            receivers.ofInstances(ids(batch, Kind.INSTANCE)).forEach(this::wake);
            receivers.ofStarts(definitions).forEach(this::wake);
            doubles.look(created);
        } catch (RuntimeException | Error e) {
            log.warn(
                    "Can't look for messages that wait for {} new or activated subscriptions now: {}",
                    batch.size(),
                    DatabaseFailures.summary(e));
            // Retry only database failures. Any other failure would recur, so its wake-ups are left to the sweep.
            if (DatabaseFailures.isDatabasesFault(e)) {
                TimeUnit.MILLISECONDS.sleep(PAUSE_AFTER_FAILURE.toMillis());
                batch.forEach(this::committed);
            }
        }
    }

    private static List<String> ids(Set<Change> batch, Kind kind) {
        return batch.stream()
                .filter(change -> change.kind() == kind)
                .map(Change::id)
                .toList();
    }

    /**
     * Opens the rows that wait for these subscriptions. Most subscriptions have none, so those with correlation values
     * are filtered in bulk first.
     */
    private void wakeFor(Set<MatchKey> subscriptions) {
        receivers
                .withRows(subscriptions.stream()
                        .filter(subscription -> !subscription.configuration().equals(MatchKeys.ANY))
                        .toList())
                .forEach(this::wake);
        for (MatchKey subscription : subscriptions) {
            if (subscription.configuration().equals(MatchKeys.ANY)) {
                wake(subscription);
                wake(new MatchKey(subscription.eventKey(), MatchKeys.ANY_INSTANCE));
            }
        }
    }

    /**
     * Opens the rows that wait for a match key, and offers their lanes. It pages by id, so that a row that returns to
     * waiting is not opened over and over.
     */
    private void wake(MatchKey awaiting) {
        long after = 0;
        List<WaitingRow> rows;
        do {
            long from = after;
            rows = transactions.call(session ->
                    session.inbox().waitingFor(awaiting.eventKey(), awaiting.configuration(), from, MAX_BATCH));
            List<Long> ids = new ArrayList<>(rows.stream().map(WaitingRow::id).toList());
            ids.removeAll(transactions.call(session -> session.inbox().openUnlocked(ids)));
            if (!ids.isEmpty()) { // retry locked rows: a duplicate count may be updating them
                Uninterruptibles.sleepUninterruptibly(LOCKED_ELSEWHERE);
                transactions.call(session -> session.inbox().openUnlocked(ids));
            }
            relay.accept(rows.stream().map(WaitingRow::lane).distinct().toList());
            after = rows.isEmpty() ? after : rows.get(rows.size() - 1).id();
        } while (rows.size() == MAX_BATCH);
    }
}
