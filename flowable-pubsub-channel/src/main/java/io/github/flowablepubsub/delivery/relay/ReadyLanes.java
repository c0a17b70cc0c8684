package io.github.flowablepubsub.delivery.relay;

import io.github.flowablepubsub.inbox.Lane;
import java.util.EnumMap;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;

/** The lanes of one channel that wait for a worker, by priority. Guarded by {@link LaneQueue}. */
final class ReadyLanes {
    enum Priority {
        /** Memory for the lane's next message body has been reserved, and is unused until a worker takes the lane. */
        GRANTED,
        /**
         * The lane's delivery was postponed because its process instance was busy, and is now due for a retry. The lane
         * is preferred because it has already queued once, and the instance's other lanes wait behind it. Such lanes
         * alternate with other lanes, so that many messages for one instance do not starve other instances.
         */
        RESUMED,
        /** A message has just arrived, or a waiting message was reopened because its receiver has appeared. */
        FRESH,
        /** A sweep found the lane in the inbox table, or its message is to be retried. */
        BACKLOG,
        /** A waiting message has expired, or has waited long enough to raise an alert. */
        EXPIRY
    }

    /**
     * The number of consecutive {@code FRESH} lanes after which a {@code BACKLOG} lane is taken. {@code EXPIRY} lanes
     * need no such protection from starvation, because the next sweep raises them to {@code BACKLOG}.
     */
    private static final int FRESH_IN_A_ROW = 3;

    private final Map<Priority, Set<Lane>> byPriority = new EnumMap<>(Priority.class);
    private int freshInARow;
    private boolean resumedLast;

    /** Adds a lane. A lane that is already queued keeps the higher of its old and new priority. */
    void add(Lane lane, Priority priority) {
        for (Priority other : Priority.values()) {
            if (other.compareTo(priority) > 0) {
                of(other).remove(lane);
            } else if (of(other).contains(lane)) {
                return;
            }
        }
        of(priority).add(lane);
    }

    /** Returns the priority from which the next lane is taken. */
    Priority next() {
        if (!of(Priority.GRANTED).isEmpty()) {
            return Priority.GRANTED;
        }
        boolean othersReady =
                !of(Priority.FRESH).isEmpty() || !of(Priority.BACKLOG).isEmpty();
        if (!of(Priority.RESUMED).isEmpty() && !(resumedLast && othersReady)) {
            return Priority.RESUMED;
        }
        if (!of(Priority.BACKLOG).isEmpty() && (of(Priority.FRESH).isEmpty() || freshInARow >= FRESH_IN_A_ROW)) {
            return Priority.BACKLOG;
        }
        return of(Priority.FRESH).isEmpty() ? Priority.EXPIRY : Priority.FRESH;
    }

    Lane remove() {
        Priority priority = next();
        resumedLast = priority == Priority.RESUMED;
        if (!resumedLast) {
            freshInARow = priority == Priority.FRESH && !of(Priority.BACKLOG).isEmpty() ? freshInARow + 1 : 0;
        }
        Lane lane = of(priority).iterator().next();
        of(priority).remove(lane);
        return lane;
    }

    /** Lowers all but the newest {@code FRESH} lanes to {@code BACKLOG} priority, so that new arrivals go first. */
    void demoteFresh(int keep) {
        Iterator<Lane> oldest = of(Priority.FRESH).iterator();
        for (int left = of(Priority.FRESH).size(); left > keep; left--) {
            of(Priority.BACKLOG).add(oldest.next());
            oldest.remove();
        }
    }

    boolean hasFreshOrResumed() {
        return !of(Priority.FRESH).isEmpty() || !of(Priority.RESUMED).isEmpty();
    }

    int size() {
        return of(Priority.GRANTED).size()
                + of(Priority.RESUMED).size()
                + of(Priority.FRESH).size()
                + of(Priority.BACKLOG).size()
                + of(Priority.EXPIRY).size();
    }

    private Set<Lane> of(Priority priority) {
        return byPriority.computeIfAbsent(priority, any -> new LinkedHashSet<>());
    }
}
