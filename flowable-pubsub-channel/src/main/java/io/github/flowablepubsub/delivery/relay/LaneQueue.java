package io.github.flowablepubsub.delivery.relay;

import com.google.common.collect.Comparators;
import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;
import io.github.flowablepubsub.delivery.InboxDelivery;
import io.github.flowablepubsub.delivery.relay.ReadyLanes.Priority;
import io.github.flowablepubsub.inbox.ChannelId;
import io.github.flowablepubsub.inbox.Lane;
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
 * The in-memory queue of lanes that wait for a relay worker of this node. In a <em>visit</em>, a worker takes a lane,
 * tries to deliver from it, and releases it. Thread safe.
 *
 * <p>Only one worker of this node has a lane at a time. A lane that is offered during a visit is visited again, so that
 * no offer is lost. Workers are shared fairly between channels, so that a burst on one channel does not delay the
 * others. Offers beyond a channel's capacity are dropped; the sweep finds those lanes later.
 */
final class LaneQueue {

    private enum Status {
        QUEUED,
        RUNNING
    }

    private record Delayed(Lane lane, Priority priority, long dueNanos) {}

    /** Decides whether a channel may have one more worker. Called under the queue's lock. */
    interface Admission {
        boolean admits(ChannelId channel, Multiset<ChannelId> busy);
    }

    /**
     * A channel's queue counts as stale once workers have found more than this many lanes in a row empty. That happens,
     * for example, after a backlog was discarded by SQL.
     */
    private static final int STALE_AFTER = 20;

    /**
     * Low-priority lanes, such as those of expired messages, get one worker at a time. Another worker joins once a
     * single lane has taken longer than this duration.
     */
    private static final Duration SLOW_BULK_VISIT = Duration.ofMillis(100);

    /** When a channel has fewer queued lanes than this, the sweep may read the channel's next page of due rows. */
    static final int REFILL_BELOW = 20;

    private final int capacity;
    private final Admission admission;
    private final Multiset<ChannelId> emptyInARow = HashMultiset.create();
    private @Nullable Lane bulkLane;
    private long bulkSince;

    /**
     * The lanes that wait for a worker, by channel. Of channels with equally many workers, the first in this map goes
     * next.
     */
    private final Map<ChannelId, ReadyLanes> ready = new LinkedHashMap<>();

    /** The number of busy workers of each channel. */
    private final Multiset<ChannelId> working = HashMultiset.create();

    private int readyCount;
    private final Map<Lane, Status> statuses = new HashMap<>();

    /**
     * The lanes that were submitted again while a worker was processing them, with the priority at which they are
     * requeued.
     */
    private final Map<Lane, Priority> offeredAgain = new HashMap<>();

    private final PriorityQueue<Delayed> delayed =
            new PriorityQueue<>((a, b) -> Long.signum(a.dueNanos() - b.dueNanos()));
    private final Map<Lane, Long> delays = new HashMap<>();
    private boolean closed;

    /** The channels that {@link #awaitRefill} currently waits for; empty while no thread waits. */
    private Set<ChannelId> awaited = Set.of();

    /** The channels in which the relay has changed an inbox row since {@link #awaitRefill} last returned. */
    private final Set<ChannelId> progressed = new HashSet<>();

    LaneQueue(int capacity, Admission admission) {
        this.admission = admission;
        this.capacity = capacity;
    }

    /**
     * Queues a lane for the next free worker.
     *
     * @return true if the lane was added; false if it is already queued or running, or the queue is full or closed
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
            offeredAgain.put(lane, Comparators.min(priority, offeredAgain.getOrDefault(lane, Priority.FRESH)));
        }
        return queued;
    }

    private synchronized void enqueue(Lane lane, Priority priority) {
        statuses.put(lane, Status.QUEUED);
        ready.computeIfAbsent(lane.channel(), channel -> new ReadyLanes()).add(lane, priority);
        readyCount++;
        notifyAll();
    }

    /** Queues a lane after a delay. If a lane is submitted with several delays, the earliest applies. */
    void offerAfter(Lane lane, Duration delay) {
        offerAfter(lane, delay, Priority.BACKLOG);
    }

    synchronized void offerAfter(Lane lane, Duration delay, Priority priority) {
        long due = System.nanoTime() + delay.toNanos();
        Long known = delays.get(lane);
        if (!closed && delays.size() < capacity && (known == null || due - known < 0)) {
            delays.put(lane, due);
            delayed.add(new Delayed(lane, priority, due));
            notifyAll();
        }
    }

    /** Takes the next lane, and blocks until there is one. The caller must {@link #release} the lane. */
    Lane take() throws InterruptedException {
        return Objects.requireNonNull(take(Duration.ofNanos(Long.MAX_VALUE)));
    }

    /**
     * Takes the next lane, or returns null if there is none within the timeout. The caller must {@link #release} the
     * lane.
     */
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
            TimeUnit.NANOSECONDS.timedWait(this, readyCount > 0 ? Math.min(wait, SLOW_BULK_VISIT.toNanos()) : wait);
        }
    }

    /** Returns whether a lane is ready that an additional worker could take now. */
    synchronized boolean needsWorker() {
        offerDelayed();
        return nextChannel() != null;
    }

    private synchronized @Nullable ChannelId nextChannel() {
        boolean mayTakeBulk = bulkLane == null || System.nanoTime() - bulkSince > SLOW_BULK_VISIT.toNanos();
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

    /**
     * Returns whether the channel's next lane is low-priority bulk work: either the lane has an expired message, or it
     * belongs to a backlog whose lanes keep turning out to be empty.
     */
    private boolean isBulk(ChannelId channel, ReadyLanes lanes) {
        Priority next = lanes.next();
        return next == Priority.EXPIRY
                || (next == Priority.BACKLOG && !lanes.hasFreshOrResumed() && emptyInARow.count(channel) > STALE_AFTER);
    }

    /**
     * Records what a worker found in a lane. Many empty lanes in a row lower the priority of the channel's queued
     * lanes. Progress wakes the sweep if the channel needs its next page of due rows.
     */
    synchronized void visited(ChannelId channel, InboxDelivery.Visit visit) {
        if (visit != InboxDelivery.Visit.EMPTY) {
            emptyInARow.setCount(channel, 0);
        } else if (emptyInARow.add(channel, 1) == STALE_AFTER && ready.containsKey(channel)) {
            ready.get(channel).demoteFresh(STALE_AFTER);
        }
        if (visit == InboxDelivery.Visit.PROGRESS) {
            progressed(channel);
        }
    }

    /**
     * Records that an inbox row of the channel has changed, so that querying the channel's due rows again may find new
     * work.
     */
    synchronized void progressed(ChannelId channel) {
        if (progressed.add(channel) && needsRefill(channel)) {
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

    /** Queues the delayed lanes that are due, and returns the nanoseconds until the next delayed lane is due. */
    private synchronized long offerDelayed() {
        while (true) {
            Delayed next = delayed.peek();
            long wait = next == null ? Long.MAX_VALUE : next.dueNanos() - System.nanoTime();
            if (next == null || wait > 0) {
                return wait;
            }
            delayed.remove();
            if (delays.remove(next.lane(), next.dueNanos())) {
                offer(next.lane(), next.priority());
            }
        }
    }

    /**
     * Releases a lane that a worker has taken, and queues the lane again if needed.
     *
     * @param next the delay until the lane is queued again; null to queue the lane only if it was offered again while
     *     the worker had it
     */
    synchronized void release(Lane lane, @Nullable Duration next) {
        working.remove(lane.channel());
        boolean wasBulk = lane.equals(bulkLane);
        if (wasBulk) {
            bulkLane = null;
        }
        statuses.remove(lane);
        Priority offered = offeredAgain.remove(lane);
        if (!closed && (offered != null || (next != null && next.isZero()))) {
            enqueue(lane, Objects.requireNonNullElse(offered, wasBulk ? Priority.BACKLOG : Priority.FRESH));
        } else if (next != null) {
            offerAfter(lane, next);
        }
    }

    /**
     * Waits until one of these channels runs short of queued lanes, or until the timeout. A channel counts only if one
     * of its inbox rows has changed. Otherwise the sweep could keep reading the same page of undeliverable rows.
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

    /** Counts the lanes that workers have taken and not released yet. */
    synchronized int running() {
        return statuses.size() - readyCount;
    }

    /** Drops all queued and delayed lanes, and refuses further offers. Their messages stay in the inbox table. */
    synchronized void close() {
        closed = true;
        statuses.values().removeIf(status -> status == Status.QUEUED);
        ready.clear();
        readyCount = 0;
        delayed.clear();
        delays.clear();
        notifyAll();
    }

    /** Accepts lanes again after {@link #close}. */
    synchronized void open() {
        closed = false;
    }
}
