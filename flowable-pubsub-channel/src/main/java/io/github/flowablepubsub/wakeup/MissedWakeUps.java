package io.github.flowablepubsub.wakeup;

import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.channel.ChannelRegistry;
import io.github.flowablepubsub.delivery.LaneOrder;
import io.github.flowablepubsub.inbox.Lane;
import io.github.flowablepubsub.inbox.Reason;
import io.github.flowablepubsub.store.EngineMapper.MatchKey;
import io.github.flowablepubsub.store.InboxMapper;
import io.github.flowablepubsub.store.InboxMapper.WaitingRow;
import io.github.flowablepubsub.store.InboxTransactions;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Opens waiting messages that nobody wakes: a node died between a subscription and its wake-up, or somebody changed rows by SQL.
 * About once a minute it begins to go through what waits, a page at each sweep. Confined to the sweeping thread.
 */
@Internal
public final class MissedWakeUps {

    /** Waiting rows that one step looks at. */
    static final int PAGE = 5000;

    private final InboxTransactions transactions;
    private final ChannelRegistry channels;
    private final Consumer<Lane> relay;

    /** The last row that was looked at, of those that wait for this reason; 0 at the beginning of the walk. */
    private final Map<Reason, Long> walks = new EnumMap<>(
            Map.of(Reason.NO_MATCH, 0L, Reason.NO_EVENT_DEFINITION, 0L, Reason.SUSPENDED, 0L, Reason.HELD_BACK, 0L));

    private final BpmnMessageReceivers messages;
    private @Nullable Instant lastDeployment;

    public MissedWakeUps(InboxTransactions transactions, ChannelRegistry channels, Consumer<Lane> relay) {
        this.transactions = transactions;
        this.channels = channels;
        this.relay = relay;
        this.messages = new BpmnMessageReceivers(transactions);
    }

    /**
     * Looks at the next page of each kind.
     *
     * @param begin false to go on only with what has begun and is not through
     */
    public void step(boolean begin) {
        boolean defined = begin && hasNewDefinitions();
        walks.forEach((reason, after) -> {
            if ((begin && (defined || reason != Reason.NO_EVENT_DEFINITION)) || after > 0) {
                List<WaitingRow> rows = transactions.call(session -> nextPage(session.inbox(), reason, after));
                if (reason == Reason.HELD_BACK) {
                    release(rows);
                } else {
                    open(rows);
                }
            }
        });
        if (begin) {
            open(transactions.call(session -> session.inbox().waitingWithoutReason(PAGE)));
        }
        if (begin || messages.hasBegun()) {
            bpmnMessages();
        }
    }

    /** Goes through the rows that wait for one reason, by their ids. */
    private List<WaitingRow> nextPage(InboxMapper inbox, Reason reason, long after) {
        Long end = inbox.waitingPageEnd(reason, after, PAGE);
        walks.put(reason, end == null ? 0 : end);
        if (end == null) {
            return List.of();
        }
        return switch (reason) {
            case NO_MATCH -> inbox.missedWakeUps(after, end);
            case NO_EVENT_DEFINITION -> inbox.defined(after, end);
            case SUSPENDED -> inbox.activated(after, end);
            default -> inbox.heldBackByNothing(after, end);
        };
    }

    /** Else a message whose event only another tenant has would be looked up each time. */
    private boolean hasNewDefinitions() {
        Instant before = lastDeployment;
        lastDeployment = transactions.call(session -> session.engine().lastEventDeployment());
        return !Objects.equals(before, lastDeployment);
    }

    /** Where rows of other events hold back too, only {@link LaneOrder} can tell whether a row is free. */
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

    private void open(List<WaitingRow> rows) {
        if (!rows.isEmpty()) {
            List<Long> ids = rows.stream().map(WaitingRow::id).toList();
            transactions.call(session -> session.inbox().openUnlocked(ids));
            rows.forEach(row -> relay.accept(row.lane()));
        }
    }

    /** A row does not say which value of which variable it waits for, so this goes through the receivers. */
    private void bpmnMessages() {
        Set<String> variables = channels.correlationVariables();
        Set<MatchKey> page = variables.isEmpty() ? null : messages.nextPage(variables);
        if (page != null) {
            page.forEach(awaiting -> open(transactions.call(
                    session -> session.inbox().waitingFor(awaiting.eventKey(), awaiting.configuration(), 0, PAGE))));
        }
    }
}
