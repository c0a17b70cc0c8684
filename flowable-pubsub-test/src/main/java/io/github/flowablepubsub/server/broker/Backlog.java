package io.github.flowablepubsub.server.broker;

import com.google.protobuf.Timestamp;
import com.google.protobuf.util.Timestamps;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Holds the messages of a Pub/Sub subscription, and keeps three structures consistent: the queues per ordering key
 * (lanes), the outstanding deliveries (leases) and the history of acked messages. Guarded by the subscription's lock.
 */
final class Backlog {

    private final Map<String, Lane> keyedLanes = new HashMap<>();
    private final Schedule schedule = new Schedule();
    private final Leases leases = new Leases();
    private final AckedHistory history = new AckedHistory();
    private int unacked;

    Schedule schedule() {
        return schedule;
    }

    Leases leases() {
        return leases;
    }

    AckedHistory history() {
        return history;
    }

    int unacked() {
        return unacked;
    }

    void add(String key, QueuedMessage message) {
        Lane lane = lane(key);
        lane.add(message);
        schedule.place(lane);
        unacked++;
    }

    /**
     * Acks a message and ends its lease.
     *
     * @param retain whether the subscription retains acked messages
     */
    void ack(Lane lane, QueuedMessage message, boolean retain) {
        endLease(message);
        message.acked(true);
        message.retained(retain);
        unacked--;
        lane.removeFinished().forEach(finished -> history.add(lane.key(), finished));
        settle(lane);
    }

    /** Removes a pending message permanently, without adding it to the acked history. */
    void drop(Lane lane, QueuedMessage message) {
        if (lane.remove(message)) {
            unacked--;
        }
        settle(lane);
    }

    /**
     * Queues the message and all later messages of its lane for redelivery. Ends their leases, and returns those leases
     * in delivery order.
     */
    List<Lease> rewind(Lane lane, QueuedMessage message) {
        List<Lease> ended = new ArrayList<>(1);
        for (QueuedMessage back : lane.rewind(message)) {
            Lease lease = endLease(back);
            if (lease != null) {
                ended.add(lease);
            }
            if (back.acked()) {
                back.acked(false);
                unacked++;
            }
        }
        return ended;
    }

    /** Queues all delivered messages of the lane for redelivery. Ends their leases, and returns those leases. */
    List<Lease> rewind(Lane lane) {
        QueuedMessage first = lane.firstDelivered();
        return first == null ? List.of() : rewind(lane, first);
    }

    /** Queues an acked message for redelivery, ahead of the other messages with the ordering key {@code key}. */
    void restore(String key, QueuedMessage message) {
        Lane lane = lane(key);
        rewind(lane);
        message.acked(false);
        lane.restore(message);
        unacked++;
        settle(lane);
    }

    /**
     * Updates the lane's position in the delivery schedule, and forgets the lane if it is empty. Call this method after
     * every change to a lane.
     */
    void settle(Lane lane) {
        schedule.place(lane);
        if (lane.isEmpty() && !lane.key().isEmpty()) {
            keyedLanes.remove(lane.key(), lane);
        }
    }

    /** Returns the minimum of {@code atMost} and the publish times of all messages, acked or not. */
    Timestamp oldest(Timestamp atMost) {
        Timestamp oldest = atMost;
        for (Lane lane : lanes()) {
            oldest = min(oldest, lane.oldest(atMost));
        }
        return min(oldest, history.oldest(atMost));
    }

    static Timestamp min(Timestamp a, Timestamp b) {
        return Timestamps.compare(a, b) < 0 ? a : b;
    }

    /** Returns all lanes that hold a message, in no particular order. */
    Set<Lane> lanes() {
        Set<Lane> lanes = new LinkedHashSet<>(keyedLanes.values());
        schedule.addTo(lanes);
        leases.addLanesTo(lanes);
        return lanes;
    }

    private Lane lane(String key) {
        return key.isEmpty() ? new Lane(key) : keyedLanes.computeIfAbsent(key, Lane::new);
    }

    private @Nullable Lease endLease(QueuedMessage message) {
        Lease lease = message.lease();
        if (lease != null) {
            leases.remove(lease);
        }
        return lease;
    }
}
