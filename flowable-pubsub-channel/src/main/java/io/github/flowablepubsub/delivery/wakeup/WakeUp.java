package io.github.flowablepubsub.delivery.wakeup;

import com.google.common.util.concurrent.Uninterruptibles;
import io.github.flowablepubsub.inbox.Lane;
import io.github.flowablepubsub.store.EngineMapper.Subscribed;
import io.github.flowablepubsub.store.InboxMapper.WaitingRow;
import io.github.flowablepubsub.store.InboxTransactions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.Consumer;

/**
 * Sets the waiting rows that match one event subscription to {@code OPEN}, oldest first. Most event subscriptions end
 * with their first message, so any further rows would find no receiver. Rows are therefore opened in batches of one,
 * two, four and so on, as long as the subscription still exists after each batch. Confined to one thread.
 */
final class WakeUp {

    /**
     * The maximum number of rows that are opened in one transaction. Once batches have this size, the next batch is
     * opened without waiting for the previous batch to be delivered.
     */
    private static final int MAX_BATCH = 200;

    private static final Duration FIRST_CHECK = Duration.ofMillis(10);

    /**
     * How long to wait for a batch of rows to be delivered before opening the next batch anyway. A slow process step or
     * a paused channel can delay the delivery.
     */
    private static final Duration DELIVERY_TIME = Duration.ofMillis(500);

    private static final Duration LOCKED_ELSEWHERE = Duration.ofMillis(50);

    private final InboxTransactions transactions;
    private final Consumer<Collection<Lane>> relay;
    private final Duration longestWait;
    private final Subscribed subscription;

    private int batchSize;

    /**
     * The ids of the rows last set to {@code OPEN}. The next batch starts after these ids, so a row that has returned
     * to {@code WAITING} is not reopened.
     */
    private List<Long> opened = List.of();

    private long openedAt;
    private long nextCheck;

    WakeUp(
            InboxTransactions transactions,
            Consumer<Collection<Lane>> relay,
            Duration handOver,
            Subscribed subscription) {
        this.transactions = transactions;
        this.relay = relay;
        this.longestWait = handOver.plus(DELIVERY_TIME);
        this.subscription = subscription;
        this.batchSize = subscription.subscriptionId() == null ? MAX_BATCH : 1;
    }

    /** Returns the {@link System#nanoTime} at which to call {@link #proceed}. */
    long nextCheck() {
        return nextCheck;
    }

    void checkAfter(Duration delay) {
        nextCheck = System.nanoTime() + delay.toNanos();
    }

    /** Sets the next batch of rows to {@code OPEN}, and returns whether further rows wait. */
    boolean openBatch() {
        boolean more = openPage();
        while (more && batchSize == MAX_BATCH) {
            more = openPage();
        }
        batchSize = Math.min(2 * batchSize, MAX_BATCH);
        openedAt = System.nanoTime();
        checkAfter(FIRST_CHECK);
        return more;
    }

    /**
     * Opens the next batch of rows once the previous batch has been attempted or has timed out, provided that the event
     * subscription still exists. Returns false if nothing is left to do.
     */
    boolean proceed() {
        Duration waited = Duration.ofNanos(System.nanoTime() - openedAt);
        if (waited.compareTo(longestWait) < 0
                && transactions.call(session -> session.inbox().countOpen(opened)) > 0) {
            checkAfter(waited.dividedBy(2));
            return true;
        }
        String id = subscription.subscriptionId();
        return (id == null || transactions.call(session -> session.engine().countSubscription(id)) == 1) && openBatch();
    }

    private boolean openPage() {
        long after = opened.isEmpty() ? 0 : opened.get(opened.size() - 1);
        List<WaitingRow> found = transactions.call(session -> session.inbox()
                .waitingFor(subscription.eventKey(), subscription.configuration(), after, batchSize + 1));
        List<WaitingRow> rows = found.subList(0, Math.min(batchSize, found.size()));
        if (!rows.isEmpty()) {
            List<Long> ids = rows.stream().map(WaitingRow::id).toList();
            open(ids);
            opened = ids;
            relay.accept(rows.stream().map(WaitingRow::lane).distinct().toList());
        }
        return found.size() > rows.size();
    }

    private void open(List<Long> ids) {
        List<Long> locked = new ArrayList<>(ids);
        locked.removeAll(transactions.call(session -> session.inbox().openUnlocked(ids)));
        if (!locked.isEmpty()) {
            // Retry the rows that were skipped because they were locked. The lock may be brief, as when a duplicate is
            // counted.
            Uninterruptibles.sleepUninterruptibly(LOCKED_ELSEWHERE);
            transactions.call(session -> session.inbox().openUnlocked(locked));
        }
    }
}
