package io.github.flowablepubsub.server;

import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** The running leases of a subscription by ack id and by deadline. Guarded by the subscription's lock. */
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
     * Returns the number of the lease with the ack id; {@code Long.MAX_VALUE} if there is none, so that it sorts last.
     */
    long numberOf(String ackId) {
        Lease lease = byAckId.get(ackId);
        return lease == null ? Long.MAX_VALUE : lease.number();
    }

    /** Starts a lease, and counts it against its lessee's flow control. */
    void add(Lease lease) {
        byAckId.put(lease.ackId(), lease);
        byDeadline.add(lease);
        lease.message().lease(lease);
        lease.lessee().leased(lease.message().size());
    }

    /** Ends a lease, and releases its share of the lessee's flow control. */
    void remove(Lease lease) {
        byAckId.remove(lease.ackId());
        byDeadline.remove(lease);
        lease.message().lease(null);
        lease.lessee().released(lease.message().size());
    }

    /** Returns the lease with the earliest deadline if that has passed; otherwise null. */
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
