package io.github.flowablepubsub.server.broker;

import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** The open pull calls that wait for messages of a Pub/Sub subscription. Guarded by the subscription's lock. */
final class Receivers {

    private final Set<Receiver> connected = new LinkedHashSet<>();
    private int turn;

    void add(Receiver receiver) {
        connected.add(receiver);
    }

    boolean contains(Receiver receiver) {
        return connected.contains(receiver);
    }

    /**
     * Removes a pull call, and returns whether the call was connected. The same client's next stream may then take over
     * the ordering keys that the call was receiving.
     */
    boolean remove(Receiver receiver) {
        receiver.lessee().leave();
        return connected.remove(receiver);
    }

    List<Receiver> removeAll() {
        List<Receiver> removed = List.copyOf(connected);
        removed.forEach(this::remove);
        return removed;
    }

    int streams() {
        return Math.toIntExact(connected.stream().filter(Receiver::isStream).count());
    }

    /** Returns all connected pull calls in round-robin order, so that the calls share the load. */
    List<Receiver> inTurn() {
        List<Receiver> result = new ArrayList<>(connected);
        if (!result.isEmpty()) {
            Collections.rotate(result, -(turn++ % result.size()));
        }
        return result;
    }
}
