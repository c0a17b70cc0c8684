package io.github.flowablepubsub.relay;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;
import io.github.flowablepubsub.delivery.InboxDelivery;
import io.github.flowablepubsub.inbox.ChannelId;
import io.github.flowablepubsub.inbox.Lane;
import io.github.flowablepubsub.relay.ReadyLanes.Priority;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The lanes that this node is to look at, in memory. A lane is worked on by one thread of this node at a time; one that is
 * offered meanwhile is looked at once more, so that no offer is lost to a look that had already begun. A free thread goes to the
 * channel that has the fewest, so that a burst of one does not hold up the others. Offers beyond a channel's capacity are dropped:
 * the sweeps find them. Thread safe.
 */
final class LaneQueue {

    private enum Status {
        QUEUED,
        RUNNING,
        RUNNING_AND_OFFERED
    }

    private record Delayed(Lane lane, long dueNanos) {}

    /** Whether a channel may have one more worker. Asked under the queue's lock. */
    interface Admission {
        boolean admits(ChannelId channel, Multiset<ChannelId> busy);
    }

    /** Empty lanes in a row that show a channel's queue to be stale, as after a backlog was discarded by SQL. */
    private static final int STALE_AFTER = 20;

    /** Expiry and a stale backlog take one worker at a time, unless that one needs longer than this. */
    private static final Duration BULK_PATIENCE = Duration.ofMillis(100);

    /** A channel with fewer ready lanes than this can take the next page of its backlog. */
    static final int REFILL_BELOW = 20;

    private final int capacity;
    private final Admission admission;
    private final Multiset<ChannelId> emptyInARow = HashMultiset.create();
    private @Nullable Lane bulkLane;
    private long bulkSince;

    /** Among equals the first channel comes next. */
    private final Map<ChannelId, ReadyLanes> ready = new LinkedHashMap<>();

    /** A channel for each of its lanes that a thread works on. */
    private final Multiset<ChannelId> working = HashMultiset.create();

    private int readyCount;
    private final Map<Lane, Status> statuses = new HashMap<>();
    private final PriorityQueue<Delayed> delayed =
            new PriorityQueue<>((a, b) -> Long.signum(a.dueNanos() - b.dueNanos()));
    private final Map<Lane, Long> delays = new HashMap<>();
    private boolean closed;

    /** The channels whose backlog {@link #awaitRefill} waits for; empty while nobody waits. */
    private Set<ChannelId> awaited = Set.of();

    /** The channels that have changed a row since {@link #awaitRefill} last returned. */
    private final Set<ChannelId> progressed = new HashSet<>();

    LaneQueue(int capacity) {
        this(capacity, (channel, busy) -> true);
    }

    LaneQueue(int capacity, Admission admission) {
        this.admission = admission;
        this.capacity = capacity;
    }

    /**
     * Offers a lane to be looked at as soon as possible.
     *
     * @return true when it was queued; false when it was there already, or the queue is full
     */
    boolean offer(Lane lane) {
        return offer(lane, Priority.FRESH);
    }

    synchronized boolean offer(Lane lane, Priority priority) {
        Status status = statuses.get(lane);
        ReadyLanes others = ready.get(lane.channel());
        boolean queued = status == null && !closed && (others == null || others.size() < capacity);
        if (queued) {
            enqueue(lane, priority);
        } else if (status == Status.QUEUED && others != null) {
            others.add(lane, priority);
            notifyAll();
        } else if (status == Status.RUNNING) {
            statuses.put(lane, Status.RUNNING_AND_OFFERED);
        }
        return queued;
    }

    private synchronized void enqueue(Lane lane, Priority priority) {
        statuses.put(lane, Status.QUEUED);
        ready.computeIfAbsent(lane.channel(), channel -> new ReadyLanes()).add(lane, priority);
        readyCount++;
        notifyAll();
    }

    /** Offers a lane to be looked at after a while; of several times the earliest counts. */
    synchronized void offerAfter(Lane lane, Duration delay) {
        long due = System.nanoTime() + delay.toNanos();
        Long known = delays.get(lane);
        if (!closed && delays.size() < capacity && (known == null || due - known < 0)) {
            delays.put(lane, due);
            delayed.add(new Delayed(lane, due));
            notifyAll();
        }
    }

    /** Takes the next lane, waiting for one; the caller must {@link #release} it. */
    Lane take() throws InterruptedException {
        return Objects.requireNonNull(take(Duration.ofNanos(Long.MAX_VALUE)));
    }

    /** The same; null if there is none in time. */
    synchronized @Nullable Lane take(Duration timeout) throws InterruptedException {
        long start = System.nanoTime();
        while (true) {
            long left = timeout.toNanos() - (System.nanoTime() - start);
            long wait = Math.min(offerDelayed(), left);
            ChannelId channel = nextChannel();
            if (channel != null) {
                Lane lane = poll(channel);
                statuses.put(lane, Status.RUNNING);
                if (needsRefill(channel)) {
                    notifyAll();
                }
                return lane;
            } else if (left <= 0) {
                return null;
            }
            TimeUnit.NANOSECONDS.timedWait(this, readyCount > 0 ? Math.min(wait, BULK_PATIENCE.toNanos()) : wait);
        }
    }

    /** Whether a lane waits only for a worker. */
    synchronized boolean needsWorker() {
        offerDelayed();
        return nextChannel() != null;
    }

    private synchronized @Nullable ChannelId nextChannel() {
        boolean mayTakeBulk = bulkLane == null || System.nanoTime() - bulkSince > BULK_PATIENCE.toNanos();
        ChannelId next = null;
        for (Map.Entry<ChannelId, ReadyLanes> lanes : ready.entrySet()) {
            int workers = working.count(lanes.getKey());
            if ((next == null || workers < working.count(next))
                    && (mayTakeBulk || !isBulk(lanes.getKey(), lanes.getValue()))
                    && admission.admits(lanes.getKey(), working)) {
                next = lanes.getKey();
            }
        }
        return next;
    }

    /** Whether the channel's next lane is expired, or probably empty. */
    private boolean isBulk(ChannelId channel, ReadyLanes lanes) {
        Priority next = lanes.next();
        return next == Priority.EXPIRY
                || (next == Priority.BACKLOG && !lanes.hasFresh() && emptyInARow.count(channel) > STALE_AFTER);
    }

    /** Notes what a worker found in a lane. */
    synchronized void visited(ChannelId channel, InboxDelivery.Visit visit) {
        if (visit != InboxDelivery.Visit.EMPTY) {
            emptyInARow.setCount(channel, 0);
        } else if (emptyInARow.add(channel, 1) == STALE_AFTER && ready.containsKey(channel)) {
            ready.get(channel).demoteFresh(STALE_AFTER);
        }
        if (visit == InboxDelivery.Visit.PROGRESS && progressed.add(channel) && needsRefill(channel)) {
            notifyAll();
        }
    }

    private synchronized Lane poll(ChannelId channel) {
        working.add(channel);
        ReadyLanes lanes = Objects.requireNonNull(ready.remove(channel));
        boolean bulk = isBulk(channel, lanes);
        Lane lane = lanes.remove();
        if (bulk) {
            bulkLane = lane;
            bulkSince = System.nanoTime();
        }
        if (lanes.size() > 0) {
            ready.put(channel, lanes);
        }
        readyCount--;
        return lane;
    }

    /** Offers what has come due; returns the time until the next. */
    private synchronized long offerDelayed() {
        while (true) {
            Delayed next = delayed.peek();
            long wait = next == null ? Long.MAX_VALUE : next.dueNanos() - System.nanoTime();
            if (next == null || wait > 0) {
                return wait;
            }
            delayed.remove();
            if (delays.remove(next.lane(), next.dueNanos())) {
                offer(next.lane());
            }
        }
    }

    /**
     * Gives a lane back.
     *
     * @param next when to look again, null for not at all unless it was offered meanwhile
     */
    synchronized void release(Lane lane, @Nullable Duration next) {
        working.remove(lane.channel());
        boolean wasBulk = lane.equals(bulkLane);
        if (wasBulk) {
            bulkLane = null;
        }
        boolean offered = statuses.remove(lane) == Status.RUNNING_AND_OFFERED;
        if (!closed && (offered || (next != null && next.isZero()))) {
            enqueue(lane, wasBulk && !offered ? Priority.BACKLOG : Priority.FRESH);
        } else if (next != null) {
            offerAfter(lane, next);
        }
    }

    /**
     * Waits until one of these channels runs short of ready lanes, or the time is over. Only a channel that has changed a row counts: a
     * full page may consist of keys that cannot go on.
     */
    synchronized void awaitRefill(Set<ChannelId> backlogs, Duration timeout) throws InterruptedException {
        long end = System.nanoTime() + timeout.toNanos();
        awaited = backlogs;
        try {
            for (long left = timeout.toNanos();
                    left > 0 && backlogs.stream().noneMatch(this::needsRefill);
                    left = end - System.nanoTime()) {
                TimeUnit.NANOSECONDS.timedWait(this, left);
            }
        } finally {
            awaited = Set.of();
            progressed.clear();
        }
    }

    private synchronized boolean needsRefill(ChannelId channel) {
        return awaited.contains(channel) && progressed.contains(channel) && ready(channel) < REFILL_BELOW;
    }

    /** Counts the lanes of a channel that wait for a worker. */
    synchronized int ready(ChannelId channel) {
        ReadyLanes lanes = ready.get(channel);
        return lanes == null ? 0 : lanes.size();
    }

    /** Lanes that a thread works on. */
    synchronized int running() {
        return statuses.size() - readyCount;
    }

    /** Forgets everything that nobody works on, and takes no more offers. The table keeps it all. */
    synchronized void close() {
        closed = true;
        statuses.values().removeIf(status -> status == Status.QUEUED);
        ready.clear();
        readyCount = 0;
        delayed.clear();
        delays.clear();
        notifyAll();
    }

    /** Takes offers again. */
    synchronized void open() {
        closed = false;
    }
}
