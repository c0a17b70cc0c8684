package io.github.flowablepubsub.server.broker;

import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The outstanding deliveries (leases) of a Pub/Sub subscription, indexed by ack id and by ack deadline. Guarded by the
 * subscription's lock.
 */
final class Leases {

    private final Map<String, Lease> byAckId = new HashMap<>();
    // Compare nanoTime values by their difference, because they may overflow.
    private final TreeSet<Lease> byDeadline = new TreeSet<>((a, b) -> {
        int order = Long.signum(a.deadline() - b.deadline());
        return order != 0 ? order : Long.compare(a.number(), b.number());
    });

    void addLanesTo(Set<Lane> lanes) {
        byAckId.values().forEach(lease -> lanes.add(lease.lane()));
    }

    int size() {
        return byAckId.size();
    }

    @Nullable
    Lease find(String ackId) {
        return byAckId.get(ackId);
    }

    /**
     * Returns the sequence number of the lease with this ack id. Returns {@code Long.MAX_VALUE} for an unknown ack id,
     * so that unknown ids sort last.
     */
    long numberOf(String ackId) {
        Lease lease = byAckId.get(ackId);
        return lease == null ? Long.MAX_VALUE : lease.number();
    }

    /** Starts a lease, and counts its message against the flow control limits of the pulling client. */
    void add(Lease lease) {
        byAckId.put(lease.ackId(), lease);
        byDeadline.add(lease);
        lease.message().lease(lease);
        lease.lessee().leased(lease.message().size());
    }

    /** Ends a lease, so that its message no longer counts against the flow control limits of the pulling client. */
    void remove(Lease lease) {
        byAckId.remove(lease.ackId());
        byDeadline.remove(lease);
        lease.message().lease(null);
        lease.lessee().released(lease.message().size());
    }

    /** Returns the lease whose ack deadline expired first, or null if no deadline has expired. */
    @Nullable
    Lease expired(long now) {
        return byDeadline.isEmpty() || !byDeadline.first().isOver(now) ? null : byDeadline.first();
    }

    /** Returns the lease with the earliest deadline; null if there is none. */
    @Nullable
    Lease first() {
        return byDeadline.isEmpty() ? null : byDeadline.first();
    }
}
