package io.github.flowablepubsub.server;

import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** The calls that wait for messages of a subscription. Guarded by its lock. */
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
     * Removes a call, and returns whether it was connected. Its ordering keys may then pass to the same client's next
     * stream.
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

    /** Returns all calls, starting with a different one each time, so that they share the load. */
    List<Receiver> inTurn() {
        List<Receiver> result = new ArrayList<>(connected);
        if (!result.isEmpty()) {
            Collections.rotate(result, -(turn++ % result.size()));
        }
        return result;
    }
}
