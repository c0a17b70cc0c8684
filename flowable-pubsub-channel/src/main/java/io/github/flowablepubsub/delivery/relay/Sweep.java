package io.github.flowablepubsub.delivery.relay;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Lists;
import com.google.common.collect.Multiset;
import io.github.flowablepubsub.delivery.relay.ReadyLanes.Priority;
import io.github.flowablepubsub.inbox.ChannelId;
import io.github.flowablepubsub.inbox.Lane;
import io.github.flowablepubsub.inbox.MessageState;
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
 * Finds due messages in the inbox table and queues their lanes. It picks up messages that other nodes stored, retries,
 * rows that an operator changed by SQL, and expired messages. An ordinary pass that finds nothing costs one query per
 * 50 channels.
 */
final class Sweep {

    /** The number of rows that one sweep reads per channel and state. */
    static final int PAGE = 500;

    /**
     * The largest row limit of a query for a channel's due rows. The limit is raised while most of the rows read are
     * waiting for memory or a busy instance.
     */
    private static final int MAX_READ = 64 * PAGE;
    /** The maximum number of channels in one query. */
    private static final int CHANNELS_PER_QUERY = 50;
    /** The maximum number of lanes per channel that one sweep queues in key order, whether or not they are due. */
    private static final int MAX_LANES_IN_KEY_ORDER = 50;

    private static final OffsetDateTime BEGINNING = OffsetDateTime.parse("1970-01-02T00:00:00Z");

    private final InboxTransactions transactions;
    private final LaneQueue lanes;

    /** Tests whether a lane waits for memory or a busy instance. Such a lane is queued as soon as that wait ends. */
    private final Predicate<Lane> waits;

    private final UnscheduledRows unscheduled;

    /**
     * For each channel, the earliest due time that the sweep queries. This lower bound skips dead index entries, which
     * are slow to read on PostgreSQL. Only the full sweep, about once a minute, ignores the bound.
     */
    private final Map<ChannelId, OffsetDateTime> searchFrom = new HashMap<>();

    private @Nullable OffsetDateTime lastFullSweep;
    /**
     * For each channel, the last order key that {@link #nextLanes} returned. The next sweep continues after that key.
     */
    private final Map<ChannelId, String> lastVisited = new HashMap<>();

    Sweep(InboxTransactions transactions, LaneQueue lanes, Predicate<Lane> waits) {
        this.waits = waits;
        this.transactions = transactions;
        this.lanes = lanes;
        this.unscheduled = new UnscheduledRows(transactions);
    }

    /**
     * The result of one sweep.
     *
     * @param backlogs the channels that returned a full page of due rows
     * @param found the number of newly queued lanes, plus the number of rows whose due time was cleared because they
     *     wait behind a row in backoff
     */
    record Pass(Set<ChannelId> backlogs, int found) {}

    /**
     * Sweeps these channels once, and queues the lanes that have due rows.
     *
     * @param full true to search all due times, about once a minute; false to skip the old due times at which the last
     *     full sweep found no rows
     */
    Pass offerDue(Collection<ChannelId> channels, boolean full) {
        OffsetDateTime begin =
                full ? transactions.call(session -> session.inbox().now()) : lastFullSweep;
        Set<ChannelId> backlogs = new HashSet<>();

        int found = 0;
        List<DueFrom> all = channels.stream()
                .map(id -> new DueFrom(id, full ? BEGINNING : searchFrom.getOrDefault(id, BEGINNING)))
                .toList();
        for (List<DueFrom> some : Lists.partition(all, CHANNELS_PER_QUERY)) {
            Map<MessageState, List<DueRow>> rows =
                    transactions.call(session -> session.inbox().due(some, PAGE)).stream()
                            .collect(Collectors.groupingBy(DueRow::state));
            List<DueRow> waiting = rows.getOrDefault(MessageState.WAITING, List.of());
            found += openExpired(waiting);
            Multiset<ChannelId> expired = HashMultiset.create(
                    Lists.transform(waiting, row -> row.lane().channel()));
            Map<ChannelId, List<DueRow>> open = rows.getOrDefault(MessageState.OPEN, List.of()).stream()
                    .collect(Collectors.groupingBy(row -> row.lane().channel()));
            Set<String> toScan = full ? withOpenRows(some) : Set.of();
            for (DueFrom channel : some) {
                List<DueRow> page = open.getOrDefault(channel.channel(), List.of());
                if (full && lastFullSweep != null) {
                    searchFrom.put(channel.channel(), oldest(page, lastFullSweep));
                }
                if (toScan.contains(channel.channel().key())) {
                    unscheduled.startScan(channel.channel());
                }
                Page ready = skipWaiting(channel, page);
                found += offerOpen(channel.channel(), ready);
                if (full) { // recheck the oldest lanes that wait for memory or a busy instance
                    found += offer(
                            page.stream().filter(row -> waits.test(row.lane())).toList(), Priority.BACKLOG);
                }
                if (ready.more() || expired.count(channel.channel()) == PAGE) {
                    backlogs.add(channel.channel());
                }
            }
        }
        lastFullSweep = begin;
        return new Pass(backlogs, found);
    }

    /**
     * Due open rows that wait neither for memory nor for a busy instance.
     *
     * @param more whether further due rows may follow
     */
    private record Page(List<DueRow> rows, boolean more) {}

    /**
     * Returns a page of due rows, without the rows that wait for memory or a busy instance. If such rows fill most of
     * the page, the query is repeated with a higher limit. They stay due, so the messages for one hanging instance
     * would otherwise hide all later messages. The query cannot page by due time, because many rows may share a due
     * time.
     */
    private Page skipWaiting(DueFrom channel, List<DueRow> firstPage) {
        List<DueRow> read = firstPage;
        int limit = PAGE;
        while (true) {
            List<DueRow> ready = read.stream()
                    .filter(row -> !waits.test(row.lane()))
                    .limit(PAGE)
                    .toList();
            boolean more = read.size() == limit || ready.size() == PAGE;
            if (!more || ready.size() >= PAGE / 2 || limit >= MAX_READ) {
                return new Page(ready, more);
            }
            limit *= 4;
            read = dueOpenRows(channel, limit);
        }
    }

    private List<DueRow> dueOpenRows(DueFrom channel, int limit) {
        return transactions.call(session -> session.inbox().due(List.of(channel), limit)).stream()
                .filter(row -> row.state() == MessageState.OPEN)
                .toList();
    }

    /**
     * Queues the lanes of a page of due rows. Also queues lanes that did not fit on a full page, and lanes in which no
     * row has a next attempt. Returns the number of lanes queued plus the number of rows whose due time was cleared,
     * for the {@link Pass}.
     */
    private int offerOpen(ChannelId channel, Page page) {
        Set<Long> behindBackoff = unscheduled.unschedule(page.rows());
        List<DueRow> due = page.rows().stream()
                .filter(row -> !behindBackoff.contains(row.id()))
                .toList();
        int found = behindBackoff.size() + offer(due, Priority.BACKLOG);
        if (!behindBackoff.isEmpty()) {
            lanes.progressed(channel);
        } else if (page.more()) {
            found += offerBacklog(nextLanes(channel), waits);
        }
        return found + offerBacklog(unscheduled.nextAbandoned(channel), lane -> false);
    }

    /**
     * Returns the keys of the channels that have open rows, due or not. One query covers all given channels, so idle
     * channels cost no extra query.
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
     * Moves due {@code WAITING} rows to {@code OPEN} and queues their lanes. The delivery attempt then raises the alert
     * for a message that has waited too long, or parks or discards an expired message.
     */
    private int openExpired(List<DueRow> rows) {
        if (!rows.isEmpty()) {
            List<Long> ids = rows.stream().map(DueRow::id).toList();
            transactions.call(session -> session.inbox().openUnlocked(ids));
        }
        return offer(rows, Priority.EXPIRY); // offer only after the commit, or a worker would find no open row
    }

    /**
     * Offers the rows' lanes in random order, so that several nodes mostly take different lanes. Returns how many lanes
     * were newly queued.
     */
    private int offer(List<DueRow> rows, Priority priority) {
        List<Lane> due =
                new ArrayList<>(rows.stream().map(DueRow::lane).distinct().toList());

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
            for (int step = 0; step < MAX_LANES_IN_KEY_ORDER && key != null; step++) {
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
