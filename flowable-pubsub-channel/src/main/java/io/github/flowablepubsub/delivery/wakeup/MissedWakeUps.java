package io.github.flowablepubsub.delivery.wakeup;

import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.channel.ChannelRegistry;
import io.github.flowablepubsub.delivery.LaneOrder;
import io.github.flowablepubsub.delivery.correlation.SubscriptionListener.Change;
import io.github.flowablepubsub.delivery.correlation.SubscriptionListener.Kind;
import io.github.flowablepubsub.inbox.Lane;
import io.github.flowablepubsub.inbox.Reason;
import io.github.flowablepubsub.store.EngineMapper.Subscribed;
import io.github.flowablepubsub.store.InboxMapper;
import io.github.flowablepubsub.store.InboxMapper.WaitingRow;
import io.github.flowablepubsub.store.InboxTransactions;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Reopens messages that are still {@code WAITING} although they could be delivered. That happens if a node dies after
 * an event subscription is committed but before the matching rows are reopened, or if rows are changed by SQL. A scan
 * of the waiting rows starts about once a minute, and reads one page per sweep. Confined to the sweep thread.
 */
@Internal
public final class MissedWakeUps {

    /** The number of waiting rows in one page of a scan. */
    static final int PAGE = 5000;

    private final InboxTransactions transactions;
    private final ChannelRegistry channels;
    private final Consumer<Lane> relay;
    private final Consumer<Change> wakeUps;

    /** The id of the last scanned row for each waiting reason; 0 while no scan is in progress. */
    private final Map<Reason, Long> walks = new EnumMap<>(
            Map.of(Reason.NO_MATCH, 0L, Reason.NO_EVENT_DEFINITION, 0L, Reason.SUSPENDED, 0L, Reason.HELD_BACK, 0L));

    private final BpmnMessageReceivers messages;

    /**
     * The time of the latest event deployment, as read when the last completed scan of {@code NO_EVENT_DEFINITION} rows
     * began.
     */
    private @Nullable Instant scannedDeployment;

    /**
     * The time of the latest event deployment, as read when the current scan of {@code NO_EVENT_DEFINITION} rows began.
     */
    private @Nullable Instant deploymentInScan;

    public MissedWakeUps(
            InboxTransactions transactions, ChannelRegistry channels, Consumer<Lane> relay, Consumer<Change> wakeUps) {
        this.transactions = transactions;
        this.channels = channels;
        this.relay = relay;
        this.wakeUps = wakeUps;
        this.messages = new BpmnMessageReceivers(transactions, channels);
    }

    /**
     * Scans the next page of waiting rows for each reason, and the next page of BPMN message subscriptions.
     *
     * @param begin true to start new scans too; false to continue only those in progress
     */
    public void step(boolean begin) {
        walks.forEach((reason, after) -> {
            if (after > 0 || (begin && (reason != Reason.NO_EVENT_DEFINITION || hasNewDefinitions()))) {
                walks.put(reason, scanPage(reason, after));
            }
        });
        if (begin) {
            open(transactions.call(session -> session.inbox().waitingWithoutReason(PAGE)));
        }
        if (begin || messages.hasBegun()) {
            bpmnMessages();
        }
    }

    /**
     * Scans the next page of rows that wait for one reason, in id order. Returns the id to continue after, or 0 if the
     * scan is complete. A page that fails is scanned again.
     */
    private long scanPage(Reason reason, long after) {
        Long end = transactions.call(session -> session.inbox().waitingPageEnd(reason, after, PAGE));
        if (end == null) {
            if (reason == Reason.NO_EVENT_DEFINITION) {
                scannedDeployment = deploymentInScan;
            }
            return 0;
        }
        switch (reason) {
            case NO_MATCH -> wake(read(inbox -> inbox.missedWakeUps(after, end)));
            case NO_EVENT_DEFINITION -> openDefined(read(inbox -> inbox.defined(after, end)));
            case SUSPENDED -> open(read(inbox -> inbox.activated(after, end)));
            default -> release(read(inbox -> inbox.heldBackWithoutPredecessor(after, end)));
        }
        return end;
    }

    private <T> List<T> read(Function<InboxMapper, List<T>> query) {
        return transactions.call(session -> query.apply(session.inbox()));
    }

    private void wake(Collection<Subscribed> subscriptions) {
        subscriptions.forEach(one ->
                wakeUps.accept(new Change(Kind.MISSED, one.eventKey(), one.configuration(), one.subscriptionId())));
    }

    private void openDefined(List<WaitingRow> rows) {
        if (open(rows) < rows.size()) {
            // A locked row was skipped. Treat the deployment as not scanned yet, so that another scan follows.
            deploymentInScan = scannedDeployment;
        }
    }

    /**
     * Returns whether an event was deployed since the last complete scan began. Without this check, a message whose
     * event exists only in another tenant would be reopened by every scan.
     */
    private boolean hasNewDefinitions() {
        deploymentInScan = transactions.call(session -> session.engine().lastEventDeployment());
        return !Objects.equals(scannedDeployment, deploymentInScan);
    }

    /**
     * Sets held-back rows to {@code OPEN}. On a channel where a message of another event can also hold a row back, the
     * row's lane is passed to the relay instead, because only {@link LaneOrder} can decide whether the row may be
     * delivered.
     */
    private void release(List<WaitingRow> rows) {
        List<WaitingRow> free = new ArrayList<>();
        for (WaitingRow row : rows) {
            if (channels.find(row.lane().channel())
                    .filter(channel -> LaneOrder.holdsBackAcrossEvents(channel))
                    .isPresent()) {
                relay.accept(row.lane());
            } else {
                free.add(row);
            }
        }
        open(free);
    }

    /** Sets the rows that are not locked to {@code OPEN}, and returns their number. */
    private int open(List<WaitingRow> rows) {
        if (rows.isEmpty()) {
            return 0;
        }
        List<Long> ids = rows.stream().map(WaitingRow::id).toList();
        List<Long> opened = transactions.call(session -> session.inbox().openUnlocked(ids));
        rows.forEach(row -> relay.accept(row.lane()));
        return opened.size();
    }

    /**
     * Reads the next page of BPMN message subscriptions, and reopens the waiting rows that match them. The scan starts
     * from the subscriptions, because a row does not record which variable value or business key it waits for.
     */
    private void bpmnMessages() {
        wake(messages.nextPage());
    }
}
