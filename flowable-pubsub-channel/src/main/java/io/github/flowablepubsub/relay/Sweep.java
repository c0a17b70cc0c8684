package io.github.flowablepubsub.relay;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Lists;
import com.google.common.collect.Multiset;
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
 * Finds due messages in the inbox table and offers their lanes: messages that other nodes stored, retries, repairs by
 * SQL, and expired messages. An ordinary pass that finds nothing costs one query per 50 channels.
 */
final class Sweep {

    /** The maximum number of rows that one pass reads per channel and state. */
    static final int PAGE = 500;
    /** The maximum number of channels in one query. */
    private static final int CHANNELS = 50;
    /** The maximum number of lanes per channel that one pass offers in key order, whether or not they are due. */
    private static final int WALK = 50;

    private static final OffsetDateTime BEGINNING = OffsetDateTime.parse("1970-01-02T00:00:00Z");

    private final InboxTransactions transactions;
    private final LaneQueue lanes;

    /** Whether a lane waits for memory or for its instance, and is offered when that is free. */
    private final Predicate<Lane> waits;

    private final UnscheduledRows unscheduled;

    /**
     * The due time from which each channel's rows are searched, which skips dead index entries that are slow to read on
     * PostgreSQL. Only the whole pass, about once a minute, searches from the beginning.
     */
    private final Map<ChannelId, OffsetDateTime> searchFrom = new HashMap<>();

    private @Nullable OffsetDateTime lastWholePass;
    /** The last order key of each channel that {@link #nextLanes} returned, where the next pass continues. */
    private final Map<ChannelId, String> lastVisited = new HashMap<>();

    Sweep(InboxTransactions transactions, LaneQueue lanes, Predicate<Lane> waits) {
        this.waits = waits;
        this.transactions = transactions;
        this.lanes = lanes;
        this.unscheduled = new UnscheduledRows(transactions);
    }

    /**
     * The result of one pass.
     *
     * @param backlogs the channels that returned a full page of due rows
     * @param found the number of lanes that were newly added to the queue, and of rows that were unscheduled
     */
    record Pass(Set<ChannelId> backlogs, int found) {}

    /**
     * Makes one pass over these channels, and offers the lanes that have due rows.
     *
     * @param whole true to search all due times, about once a minute; false to start where the last whole pass found
     *     rows
     */
    Pass due(Collection<ChannelId> channels, boolean whole) {
        OffsetDateTime begin =
                whole ? transactions.call(session -> session.inbox().now()) : lastWholePass;
        Set<ChannelId> backlogs = new HashSet<>();
        // Only the whole pass visits the lanes that wait, to check that they still have to.
        Predicate<Lane> skipped = lane -> !whole && waits.test(lane);
        int found = 0;
        List<DueFrom> all = channels.stream()
                .map(id -> new DueFrom(id, whole ? BEGINNING : searchFrom.getOrDefault(id, BEGINNING)))
                .toList();
        for (List<DueFrom> some : Lists.partition(all, CHANNELS)) {
            Map<MessageState, List<DueRow>> rows =
                    transactions.call(session -> session.inbox().due(some, PAGE)).stream()
                            .collect(Collectors.groupingBy(DueRow::state));
            List<DueRow> waiting = rows.getOrDefault(MessageState.WAITING, List.of());
            found += openExpired(waiting);
            Multiset<ChannelId> expired = HashMultiset.create(
                    Lists.transform(waiting, row -> row.lane().channel()));
            Map<ChannelId, List<DueRow>> open = rows.getOrDefault(MessageState.OPEN, List.of()).stream()
                    .collect(Collectors.groupingBy(row -> row.lane().channel()));
            Set<String> toScan = whole ? withOpenRows(some) : Set.of();
            for (DueFrom channel : some) {
                List<DueRow> page = open.getOrDefault(channel.channel(), List.of());
                if (whole && lastWholePass != null) {
                    searchFrom.put(channel.channel(), oldest(page, lastWholePass));
                }
                if (toScan.contains(channel.channel().key())) {
                    unscheduled.startScan(channel.channel());
                }
                found += offerOpen(channel.channel(), page, skipped);
                boolean full = page.size() == PAGE;
                if (full || expired.count(channel.channel()) == PAGE) {
                    backlogs.add(channel.channel());
                }
            }
        }
        lastWholePass = begin;
        return new Pass(backlogs, found);
    }

    /** Offers the lanes of a page of due open rows, and those that the page cannot show. Returns the count for {@link Pass}. */
    private int offerOpen(ChannelId channel, List<DueRow> page, Predicate<Lane> skipped) {
        Set<Long> behindBackoff = unscheduled.unschedule(page);
        List<DueRow> due =
                page.stream().filter(row -> !behindBackoff.contains(row.id())).toList();
        int found = behindBackoff.size() + offer(due, Priority.BACKLOG, skipped);
        if (!behindBackoff.isEmpty()) {
            lanes.progressed(channel);
        } else if (page.size() == PAGE) {
            found += offerBacklog(nextLanes(channel), skipped);
        }
        return found + offerBacklog(unscheduled.nextAbandoned(channel), lane -> false);
    }

    /**
     * Returns the keys of the channels that have open rows, due or not. Uses one query, so that an idle channel costs
     * none of its own.
     */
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

    /**
     * Opens waiting rows that are due and offers their lanes. The delivery attempt then raises their alert, or parks or
     * discards them if they have expired.
     */
    private int openExpired(List<DueRow> rows) {
        if (!rows.isEmpty()) {
            List<Long> ids = rows.stream().map(DueRow::id).toList();
            transactions.call(session -> session.inbox().openUnlocked(ids));
        }
        return offer(rows, Priority.EXPIRY, lane -> false); // after the commit, or a worker would find no open row
    }

    /**
     * Offers the rows' lanes in random order, so that several nodes mostly take different ones. Returns how many were
     * newly queued.
     */
    private int offer(List<DueRow> rows, Priority priority, Predicate<Lane> skipped) {
        List<Lane> due = new ArrayList<>(rows.stream()
                .map(DueRow::lane)
                .distinct()
                .filter(skipped.negate())
                .toList());
        Collections.shuffle(due);
        return (int) due.stream().filter(lane -> lanes.offer(lane, priority)).count();
    }

    private int offerBacklog(Collection<Lane> some, Predicate<Lane> skipped) {
        return (int) some.stream()
                .filter(lane -> !skipped.test(lane) && lanes.offer(lane, Priority.BACKLOG))
                .count();
    }

    /**
     * Returns a channel's next lanes in key order, whether or not they are due. The messages of one slow key may fill
     * the whole page of due rows, and must not hide other lanes.
     */
    private Set<Lane> nextLanes(ChannelId channel) {
        return transactions.call(session -> {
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
    }
}
