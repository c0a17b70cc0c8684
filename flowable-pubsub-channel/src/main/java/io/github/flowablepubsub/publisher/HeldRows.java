package io.github.flowablepubsub.publisher;

import com.google.pubsub.v1.PubsubMessage;
import io.github.flowablepubsub.store.OutboxMapper;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;

/** The outbox rows that a thread of this node takes care of. A lease keeps other nodes from them. Thread safe. */
final class HeldRows {

    /** How long the rows of a dead node wait for another node. */
    static final Duration LEASE = Duration.ofSeconds(20);

    static final long LEASE_MICROS = LEASE.toNanos() / 1000;

    /** The owner of this node's leases. */
    final String node = UUID.randomUUID().toString();

    /** The rows whose transactions are still open. Renewing their leases would block. */
    private final Set<Long> reserved = new HashSet<>();

    private final Set<Long> publishing = new HashSet<>();

    /** The rows that Pub/Sub has confirmed, and that are not removed yet. They hold back no later row. */
    private final Set<Long> published = new HashSet<>();

    /** Inserts a row under this node's lease, and returns its id. */
    long insert(OutboxMapper outbox, OutboxMapper.NewRow row, PubsubMessage message) {
        byte[] bytes = message.toByteArray();
        Map<String, Object> key = new HashMap<>();
        outbox.insert(row, bytes, bytes.length, node, LEASE_MICROS, key);
        return ((Number) Objects.requireNonNull(key.get("id"))).longValue();
    }

    synchronized void reserve(long id) {
        reserved.add(id);
    }

    synchronized void beginPublishing(Collection<Long> ids) {
        release(ids);
        publishing.addAll(ids);
    }

    synchronized void confirm(Collection<Long> ids) {
        release(ids);
        published.addAll(ids);
    }

    synchronized void release(Collection<Long> ids) {
        for (Long id : ids) {
            reserved.remove(id);
            publishing.remove(id);
            published.remove(id);
        }
    }

    synchronized boolean contains(long id) {
        return reserved.contains(id) || publishing.contains(id) || published.contains(id);
    }

    synchronized List<Long> publishing() {
        return List.copyOf(publishing);
    }

    /** Returns a copy. Take it before a query, because a row that the query has seen may be removed right after it. */
    synchronized Set<Long> published() {
        return new HashSet<>(published);
    }
}
