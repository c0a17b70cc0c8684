package io.github.flowablepubsub.relay;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Lists;
import com.google.common.collect.Multiset;
import io.github.flowablepubsub.delivery.MemoryWaits;
import io.github.flowablepubsub.inbox.ChannelId;
import io.github.flowablepubsub.inbox.Lane;
import io.github.flowablepubsub.inbox.MessageState;
import io.github.flowablepubsub.relay.ReadyLanes.Priority;
import io.github.flowablepubsub.store.InboxMapper.DueFrom;
import io.github.flowablepubsub.store.InboxMapper.DueRow;
import io.github.flowablepubsub.store.InboxTransactions;
import io.github.flowablepubsub.store.OperatorMapper;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds due messages in the table and offers their lanes: what other nodes stored, retries, repairs by SQL, messages whose time
 * to live is over. An idle pass is one statement.
 */
final class Sweep {

    /** Rows that one pass reads per channel and state. */
    static final int PAGE = 500;
    /** Channels in one statement. */
    private static final int CHANNELS = 50;
    /** Lanes that one pass visits in their own order, see {@link #nextLanes}. */
    private static final int WALK = 50;

    private static final OffsetDateTime BEGINNING = OffsetDateTime.parse("1970-01-02T00:00:00Z");

    private final InboxTransactions transactions;
    private final LaneQueue lanes;
    private final MemoryWaits memoryWaits;

    /**
     * Where the search for a channel's due rows starts. Dead index entries before it are slow to read on PostgreSQL. Only the whole
     * pass, about once a minute, starts at the beginning.
     */
    private final Map<ChannelId, OffsetDateTime> searchFrom = new HashMap<>();

    private @Nullable OffsetDateTime lastWholePass;
    /** The order key that {@link #nextLanes} visited last. */
    private final Map<ChannelId, String> lastVisited = new HashMap<>();

    Sweep(InboxTransactions transactions, LaneQueue lanes, MemoryWaits memoryWaits) {
        this.memoryWaits = memoryWaits;
        this.transactions = transactions;
        this.lanes = lanes;
    }

    /**
     * What a pass came to.
     *
     * @param backlogs the channels that had a full page
     * @param offered lanes that were not in the queue yet
     */
    record Pass(Set<ChannelId> backlogs, int offered) {}

    /**
     * Makes one pass over these channels.
     *
     * @param whole from the beginning of time, not only from where the last whole pass found something; about once a minute
     */
    Pass due(Collection<ChannelId> channels, boolean whole) {
        OffsetDateTime begin =
                whole ? transactions.call(session -> session.inbox().now()) : lastWholePass;
        Set<ChannelId> backlogs = new HashSet<>();
        // A lane that waits for memory is offered when it gets it. The whole pass finds out whether it still needs it.
        Predicate<Lane> skipped = lane -> !whole && memoryWaits.contains(lane);
        int offered = 0;
        List<DueFrom> all = channels.stream()
                .map(id -> new DueFrom(id, whole ? BEGINNING : searchFrom.getOrDefault(id, BEGINNING)))
                .toList();
        for (List<DueFrom> some : Lists.partition(all, CHANNELS)) {
            Map<MessageState, List<DueRow>> rows =
                    transactions.call(session -> session.inbox().due(some, PAGE)).stream()
                            .collect(Collectors.groupingBy(DueRow::state));
            List<DueRow> waiting = rows.getOrDefault(MessageState.WAITING, List.of());
            offered += openExpired(waiting);
            Multiset<ChannelId> expired = HashMultiset.create(
                    Lists.transform(waiting, row -> row.lane().channel()));
            Map<ChannelId, List<DueRow>> open = rows.getOrDefault(MessageState.OPEN, List.of()).stream()
                    .collect(Collectors.groupingBy(row -> row.lane().channel()));
            Set<String> toWalk = whole ? withOpenRows(some) : Set.of();
            for (DueFrom channel : some) {
                List<DueRow> page = open.getOrDefault(channel.channel(), List.of());
                if (whole && lastWholePass != null) {
                    searchFrom.put(channel.channel(), oldest(page, lastWholePass));
                }
                offered += offer(page, Priority.BACKLOG, skipped);
                boolean full = page.size() == PAGE;
                if (full || toWalk.contains(channel.channel().key())) {
                    offered += nextLanes(channel.channel(), skipped);
                }
                if (full || expired.count(channel.channel()) == PAGE) {
                    backlogs.add(channel.channel());
                }
            }
        }
        lastWholePass = begin;
        return new Pass(backlogs, offered);
    }

    /** Keys of those channels that have open rows, due or not. One statement, so that idle channels cost none of their own. */
    private Set<String> withOpenRows(List<DueFrom> channels) {
        List<ChannelId> ids = channels.stream().map(DueFrom::channel).toList();
        return transactions.call(session -> session.operators().countUnfinished(ids, 1)).stream()
                .filter(count -> count.state() == MessageState.OPEN)
                .map(OperatorMapper.Count::channelKey)
                .collect(Collectors.toSet());
    }

    private static OffsetDateTime oldest(List<DueRow> rows, OffsetDateTime orElse) {
        return Stream.concat(rows.stream().map(DueRow::dueAt), Stream.of(orElse))
                .min(OffsetDateTime::compareTo)
                .orElse(orElse);
    }

    /** Opens waiting rows whose time has come: the relay looks once more and parks them if their time to live is over. */
    private int openExpired(List<DueRow> rows) {
        if (!rows.isEmpty()) {
            List<Long> ids = rows.stream().map(DueRow::id).toList();
            transactions.call(session -> session.inbox().openUnlocked(ids));
        }
        return offer(rows, Priority.EXPIRY, lane -> false); // after the commit: before it a look would find nothing
    }

    /** Offers their lanes in any order, so that several nodes mostly take different ones. */
    private int offer(List<DueRow> rows, Priority priority, Predicate<Lane> skipped) {
        List<Lane> due = new ArrayList<>(rows.stream()
                .map(DueRow::lane)
                .distinct()
                .filter(skipped.negate())
                .toList());
        Collections.shuffle(due);
        return (int) due.stream().filter(lane -> lanes.offer(lane, priority)).count();
    }

    /**
     * Visits the next lanes in the order of their keys, whatever is due in them. Messages behind a failing one may fill the whole
     * page of due rows; they must not hide the others.
     */
    private int nextLanes(ChannelId channel, Predicate<Lane> skipped) {
        Set<Lane> walked = transactions.call(session -> {
            Set<Lane> next = new LinkedHashSet<>();
            String key = lastVisited.getOrDefault(channel, "");
            for (int step = 0; step < WALK && key != null; step++) {
                key = session.inbox().nextOrderKey(channel, key);
                if (key != null) {
                    next.add(new Lane(channel, key));
                }
            }
            lastVisited.put(channel, key == null ? "" : key);
            return next;
        });
        return (int) walked.stream()
                .filter(lane -> !skipped.test(lane) && lanes.offer(lane, Priority.BACKLOG))
                .count();
    }
}
