package io.github.flowablepubsub.publisher;

import io.github.flowablepubsub.store.OutboxMapper;
import io.github.flowablepubsub.store.OutboxMapper.Row;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Leases the offered outbox rows whose turn has come, and reads their messages. Serves one transaction. */
final class OutboxClaims {

    /** A lane's backlog goes out in batches, because a lane has only one request at a time. */
    private static final int BATCH_ROWS = 100;

    private static final int BATCH_BYTES = 1 << 20;

    /** The rows of each publish request. */
    final List<List<Row>> batches = new ArrayList<>();

    final Map<Long, byte[]> messages = new HashMap<>();

    /** The rows to offer again. */
    final List<Long> later = new ArrayList<>();

    /** Claims rows for at most this many requests, and stops once their size has reached the given bytes. */
    OutboxClaims(OutboxMapper outbox, HeldRows held, List<Long> offered, int requests, long bytes) {
        long left = bytes;
        List<Long> blocked = new ArrayList<>();
        List<Long> free = offered.stream().filter(id -> !held.contains(id)).toList();
        for (Row row : free.isEmpty() ? List.<Row>of() : outbox.rows(free, held.node)) {
            if (row.previous() != null) {
                if (row.lease() > 0) {
                    blocked.add(row.id());
                }
            } else if (batches.size() >= requests || left <= 0) {
                later.add(row.id());
            } else if (row.available() && outbox.claim(row.id(), held.node, HeldRows.LEASE_MICROS) > 0) {
                List<Row> batch = batchFrom(row, outbox, held);
                batches.add(batch);
                left -= sizeOf(batch);
            }
        }
        if (!blocked.isEmpty()) {
            // Whoever removes the older row continues the lane. If that happens before this commit, it is up to us.
            outbox.release(blocked, held.node);
            later.addAll(blocked);
        }
        if (!batches.isEmpty()) {
            outbox.messages(batches.stream().flatMap(List::stream).map(Row::id).toList())
                    .forEach(message -> messages.put(message.id(), message.bytes()));
        }
    }

    /** The followers need no lease, because the first row holds them back. A row that has failed goes alone. */
    private static List<Row> batchFrom(Row first, OutboxMapper outbox, HeldRows held) {
        List<Row> batch = new ArrayList<>(List.of(first));
        if (first.lane() == null || first.failedSince() != null) {
            return batch;
        }
        long size = first.size();
        for (Row next : outbox.behind(first, held.node, BATCH_ROWS - 1)) {
            size += next.size();
            if (size > BATCH_BYTES
                    || !next.available()
                    || held.contains(next.id())
                    || !next.channel().equals(first.channel())) {
                break;
            }
            batch.add(next);
        }
        return batch;
    }

    static long sizeOf(List<Row> batch) {
        return batch.stream().mapToLong(Row::size).sum();
    }
}
