package io.github.flowablepubsub.channel.capacity;

import com.google.common.util.concurrent.Uninterruptibles;
import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.inbox.ChannelId;
import io.github.flowablepubsub.store.InboxRow;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CountDownLatch;
import java.util.function.IntSupplier;
import java.util.function.Supplier;

/**
 * Bounds the bytes of message bodies that one stage of a node, storing or delivering, holds at once. Parsers and JDBC
 * drivers copy a body several times, so a few large bodies can fill a heap. Thread safe.
 *
 * <p>Half of the limit is divided among the channels, so that a channel that hangs cannot stop the others. The other
 * half is common, and is granted to the channels round-robin. A body that is larger than the common half waits until
 * all of that half is free.
 */
@Internal
public final class MessageMemory {

    /** Bodies up to this size are not counted, so they never wait for large ones. */
    public static final int SMALL = InboxRow.SMALL_BODY;

    private final long half;
    private final IntSupplier channels;

    /** The waiting requests by channel. The map's first channel is served next from the common half of the memory. */
    private final Map<ChannelId, Deque<Reservation>> waiting = new LinkedHashMap<>();

    private final Map<ChannelId, Long> usedOfShare = new HashMap<>();
    private long usedOfCommon;

    /**
     * Creates a memory budget.
     *
     * @param limit the budget in bytes
     * @param channels supplies the current number of channels that share the budget
     */
    public MessageMemory(long limit, IntSupplier channels) {
        this.half = Math.max(1, limit / 2);
        this.channels = channels;
    }

    private enum Status {
        WAITING,
        UNCOUNTED,
        IN_SHARE,
        IN_COMMON,
        CLOSED
    }

    /** A request for memory. Closing it releases the memory, or withdraws the request if it still waits. */
    public final class Reservation implements AutoCloseable {
        private final ChannelId channel;
        private final long bytes;
        private final Runnable onGrant;
        private volatile Status status;

        private Reservation(ChannelId channel, long bytes, Runnable onGrant) {
            this.channel = channel;
            this.bytes = bytes;
            this.onGrant = onGrant;
            this.status = bytes <= SMALL ? Status.UNCOUNTED : Status.WAITING;
        }

        public long bytes() {
            return bytes;
        }

        public boolean isGranted() {
            Status now = status;
            return now != Status.WAITING && now != Status.CLOSED;
        }

        @Override
        public void close() {
            if (status != Status.UNCOUNTED) {
                release(this).forEach(granted -> granted.onGrant.run());
            }
        }
    }

    /**
     * Requests memory without blocking.
     *
     * @param onGrant runs when a request that had to wait is granted, on the thread that freed the memory
     */
    public Reservation request(ChannelId channel, long bytes, Runnable onGrant) {
        Reservation reservation = new Reservation(channel, bytes, onGrant);
        if (!reservation.isGranted()) {
            enqueue(reservation).stream()
                    .filter(granted -> granted != reservation)
                    .forEach(granted -> granted.onGrant.run());
        }
        return reservation;
    }

    /** Blocks uninterruptibly until the memory is granted, runs the work, and releases the memory. */
    public <T> T withRoomFor(ChannelId channel, long bytes, Supplier<T> work) {
        CountDownLatch granted = new CountDownLatch(1);
        try (Reservation reservation = request(channel, bytes, granted::countDown)) {
            if (!reservation.isGranted()) {
                Uninterruptibles.awaitUninterruptibly(granted);
            }
            return work.get();
        }
    }

    /** Returns whether nothing is reserved or requested. */
    public synchronized boolean isIdle() {
        return usedOfCommon == 0 && usedOfShare.isEmpty() && waiting.isEmpty();
    }

    private synchronized List<Reservation> enqueue(Reservation reservation) {
        waiting.computeIfAbsent(reservation.channel, any -> new ArrayDeque<>()).add(reservation);
        return grant();
    }

    private synchronized List<Reservation> release(Reservation reservation) {
        Status before = reservation.status;
        reservation.status = Status.CLOSED;
        if (before == Status.IN_COMMON) {
            usedOfCommon -= reservation.bytes;
        } else if (before == Status.IN_SHARE) {
            usedOfShare.computeIfPresent(
                    reservation.channel, (any, used) -> used == reservation.bytes ? null : used - reservation.bytes);
        } else if (before == Status.WAITING) {
            Objects.requireNonNull(waiting.get(reservation.channel)).remove(reservation);
        }
        return grant();
    }

    /** Grants the waiting requests that fit now, and returns them. The caller runs their callbacks outside the lock. */
    private List<Reservation> grant() {
        List<Reservation> granted = new ArrayList<>();
        grantFromShares(granted);
        waiting.values().removeIf(Deque::isEmpty);
        grantFromCommon(granted);
        return granted;
    }

    private void grantFromShares(List<Reservation> granted) {
        long share = half / Math.max(1, channels.getAsInt());
        waiting.forEach((channel, requests) -> {
            for (Iterator<Reservation> each = requests.iterator(); each.hasNext(); ) {
                Reservation request = each.next();
                if (usedOfShare.getOrDefault(channel, 0L) + request.bytes <= share) {
                    each.remove();
                    usedOfShare.merge(channel, request.bytes, Long::sum);
                    request.status = Status.IN_SHARE;
                    granted.add(request);
                }
            }
        });
    }

    /**
     * Grants requests from the common half of the memory, round-robin by channel. Stops at the first request that does
     * not fit, because a stream of smaller bodies could otherwise starve a large body.
     */
    private void grantFromCommon(List<Reservation> granted) {
        while (!waiting.isEmpty()) {
            Deque<Reservation> requests = waiting.values().iterator().next();
            Reservation next = requests.getFirst();
            if (usedOfCommon > 0 && usedOfCommon + next.bytes > half) {
                return;
            }
            requests.removeFirst();
            waiting.remove(next.channel);
            if (!requests.isEmpty()) {
                waiting.put(next.channel, requests);
            }
            usedOfCommon += next.bytes;
            next.status = Status.IN_COMMON;
            granted.add(next);
        }
    }
}
