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
 * Opens waiting rows when a subscription was committed or a receiver was activated, on a thread of its own. If the database is away or
 * the node dies, {@link MissedWakeUps} does it later.
 */
@Internal
public final class WakeUps {

    private static final Logger log = LoggerFactory.getLogger(WakeUps.class);

    /** Beyond it new ones are left to the sweep; each is some hundred bytes. */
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
     * @param relay delivers from these lanes, on other threads
     * @param doubles looks at each new subscription after its messages were woken
     */
    public WakeUps(InboxTransactions transactions, Consumer<Collection<Lane>> relay, DoubleSubscriptions doubles) {
        this.transactions = transactions;
        this.relay = relay;
        this.receivers = new BpmnMessageReceivers(transactions);
        this.doubles = doubles;
    }

    /** Hears of what was committed, see {@link SubscriptionListener}. */
    public void committed(Change change) {
        if (!changes.offer(change)) {
            log.debug("More than {} new or activated subscriptions wait to be looked at; the sweep does it", CAPACITY);
        }
    }

    /** Waits for committed changes, and opens the rows that wait for them. For one thread only. */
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
            if (DatabaseFailures.isDatabasesFault(e)) { // others come again each time; the sweep does without them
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

    /** Most subscriptions find nobody waiting: whether anybody does is asked once for all of them. */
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

    /** Each row once: those that the subscription does not take wait again, and must not be opened over and over. */
    private void wake(MatchKey awaiting) {
        long after = 0;
        List<WaitingRow> rows;
        do {
            long from = after;
            rows = transactions.call(session ->
                    session.inbox().waitingFor(awaiting.eventKey(), awaiting.configuration(), from, MAX_BATCH));
            List<Long> ids = new ArrayList<>(rows.stream().map(WaitingRow::id).toList());
            ids.removeAll(transactions.call(session -> session.inbox().openUnlocked(ids)));
            if (!ids.isEmpty()) { // a redelivery may be counted on them just now
                Uninterruptibles.sleepUninterruptibly(LOCKED_ELSEWHERE);
                transactions.call(session -> session.inbox().openUnlocked(ids));
            }
            relay.accept(rows.stream().map(WaitingRow::lane).distinct().toList());
            after = rows.isEmpty() ? after : rows.get(rows.size() - 1).id();
        } while (rows.size() == MAX_BATCH);
    }
}
