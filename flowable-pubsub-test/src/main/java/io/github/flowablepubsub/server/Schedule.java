package io.github.flowablepubsub.server;

import java.util.LinkedHashSet;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The lanes that have messages to deliver: the ready ones, longest-waiting first, and those whose first message is in a
 * backoff. Guarded by the subscription's lock.
 */
final class Schedule {

    /** The time at which a lane's backoff should end. It may be stale, so the lane is checked again then. */
    private record BackoffEnd(long due, Lane lane) {}

    private final Set<Lane> ready = new LinkedHashSet<>();
    // Compare nanoTime values by their difference, because they may overflow.
    private final Queue<BackoffEnd> backingOff = new PriorityQueue<>((a, b) -> Long.signum(a.due() - b.due()));

    void addTo(Set<Lane> lanes) {
        lanes.addAll(ready);
        backingOff.forEach(end -> lanes.add(end.lane()));
    }

    boolean hasReady() {
        return !ready.isEmpty();
    }

    /**
     * Schedules a lane by its current state; call it after every change. A lane that is already ready keeps its
     * position.
     */
    void place(Lane lane) {
        if (!lane.hasPending() || lane.isHeld()) {
            ready.remove(lane);
        } else if (lane.backsOff()) {
            ready.remove(lane);
            backingOff.add(new BackoffEnd(lane.due(), lane));
        } else {
            ready.add(lane);
        }
    }

    /** Ends the backoff of the messages that are due, and returns whether there were any. */
    boolean releaseDue(long now) {
        boolean released = false;
        while (!backingOff.isEmpty() && backingOff.peek().due() - now <= 0) {
            Lane lane = backingOff.remove().lane();
            if (lane.endBackOff(now)) {
                place(lane);
                released = true;
            }
        }
        return released;
    }

    /** Schedules a lane behind all ready ones, so that keys take turns and a busy key does not starve the others. */
    void placeLast(Lane lane) {
        ready.remove(lane);
        place(lane);
    }

    /** Returns the first ready lane that offers a message to the lessee; null if there is none. */
    @Nullable
    Lane next(Lessee lessee) {
        for (Lane lane : ready) {
            if (lane.offersTo(lessee)) {
                return lane;
            }
        }
        return null;
    }
}
