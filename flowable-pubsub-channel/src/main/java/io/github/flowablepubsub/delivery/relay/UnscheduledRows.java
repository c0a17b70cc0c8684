package io.github.flowablepubsub.delivery.relay;

import io.github.flowablepubsub.inbox.ChannelId;
import io.github.flowablepubsub.inbox.Lane;
import io.github.flowablepubsub.inbox.MessageState;
import io.github.flowablepubsub.store.InboxMapper;
import io.github.flowablepubsub.store.InboxMapper.DueRow;
import io.github.flowablepubsub.store.InboxMapper.OpenLane;
import io.github.flowablepubsub.store.InboxTransactions;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Clears {@code NEXT_ATTEMPT_} of the rows that wait behind a row in backoff, so that the query for due rows skips
 * them. The transaction that finishes a row makes the lane's next row due again. If manual SQL removes the blocking row
 * instead, a scan of the open rows finds the lane. Confined to the sweep thread.
 */
final class UnscheduledRows {

    /** The number of open rows in one page of a scan. */
    static final int PAGE = 5000;

    private final InboxTransactions transactions;

    /** For each channel whose open rows are being scanned, the order key after which the next page begins. */
    private final Map<ChannelId, String> scans = new HashMap<>();

    UnscheduledRows(InboxTransactions transactions) {
        this.transactions = transactions;
    }

    /** Clears {@code NEXT_ATTEMPT_} of due rows that wait behind an older row in backoff, and returns their ids. */
    Set<Long> unschedule(List<DueRow> due) {
        Map<Lane, List<Long>> rows = due.stream()
                .collect(Collectors.groupingBy(DueRow::lane, Collectors.mapping(DueRow::id, Collectors.toList())));
        Map<Long, Lane> oneOfEach = new HashMap<>();
        rows.forEach((lane, ids) -> oneOfEach.put(ids.get(0), lane));
        return due.isEmpty()
                ? Set.of()
                : transactions.call(session -> {
                    InboxMapper inbox = session.inbox();
                    // Lock only the lanes that have a row in backoff, because locking a lane keeps workers from
                    // delivering its messages.
                    List<Long> candidates = inbox.behindBackoff(oneOfEach.keySet()).stream()
                            .map(oneOfEach::get)
                            .filter(lane -> !inbox.lockLane(lane).isEmpty())
                            .flatMap(lane -> rows.getOrDefault(lane, List.of()).stream())
                            .toList();
                    return unscheduleLocked(inbox, candidates);
                });
    }

    /**
     * Clears {@code NEXT_ATTEMPT_} of the candidates that still wait behind a row in backoff, and returns their ids.
     * The condition is checked again because a worker may have changed the rows before their lane was locked.
     */
    private static Set<Long> unscheduleLocked(InboxMapper inbox, List<Long> candidates) {
        List<Long> behind = candidates.isEmpty() ? List.of() : inbox.behindBackoff(candidates);
        List<Long> locked = behind.isEmpty() ? List.of() : inbox.lock(MessageState.OPEN, behind);
        if (!locked.isEmpty()) {
            inbox.unschedule(locked);
        }
        return Set.copyOf(locked);
    }

    /** Starts a scan of a channel's open rows, unless one is in progress. */
    void startScan(ChannelId channel) {
        scans.putIfAbsent(channel, "");
    }

    /**
     * Reads the next page of the channel's open rows, and returns the lanes in which no row has a due time. Returns an
     * empty list unless a scan of the channel is in progress.
     */
    List<Lane> nextAbandoned(ChannelId channel) {
        String after = scans.get(channel);
        if (after == null) {
            return List.of();
        }
        List<OpenLane> page = transactions.call(session -> session.inbox().openLanes(channel, after, PAGE));
        if (page.stream().mapToLong(OpenLane::rows).sum() < PAGE) {
            scans.remove(channel);
        } else {
            scans.put(channel, page.get(page.size() - 1).orderKey());
        }
        return page.stream()
                .filter(lane -> lane.scheduled() == 0)
                .map(lane -> new Lane(channel, lane.orderKey()))
                .toList();
    }
}
