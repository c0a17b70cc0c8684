package io.github.flowablepubsub.server.broker;

import java.util.LinkedHashSet;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Decides which lane (the message queue of one ordering key) delivers next. Ready lanes are served longest-waiting
 * first. A lane whose first message is in a retry backoff becomes ready when the backoff ends. Guarded by the lock of
 * the Pub/Sub subscription.
 */
final class Schedule {

    /**
     * The time at which a lane's retry backoff should end. The lane may change meanwhile, so its backoff is checked
     * again at that time.
     */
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
     * Files the lane as ready or as backing off, or unschedules the lane if it can't deliver. A lane that is already
     * ready keeps its position. Call this method after every change to a lane.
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

    /** Marks the lanes whose retry backoff has elapsed as ready. Returns true if any backoff ended. */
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

    /** Moves the lane to the end of the ready queue, so that a busy ordering key does not starve the other keys. */
    void placeLast(Lane lane) {
        ready.remove(lane);
        place(lane);
    }

    /** Returns the first ready lane whose next message may go to the given pull call, or null if no lane qualifies. */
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
