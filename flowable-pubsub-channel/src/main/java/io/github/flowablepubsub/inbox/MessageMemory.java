package io.github.flowablepubsub.inbox;

import io.github.flowablepubsub.Internal;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Bounds the bytes of message bodies that one stage of a node works on at once, over all channels. Parsers and JDBC drivers copy a
 * body several times, so a few large ones can fill a heap. A body above the limit goes alone. Thread safe.
 */
@Internal
public final class MessageMemory {
    /** Bodies up to this size are not counted, so they never wait for large ones. */
    public static final int SMALL = 256 * 1024;

    private final int limit;
    private final Semaphore free;

    public MessageMemory(long limit) {
        this.limit = (int) Math.max(1, Math.min(limit, Integer.MAX_VALUE));
        this.free = new Semaphore(this.limit, true);
    }

    /** Bytes that are counted until it is closed, which must happen once. */
    public interface Reservation extends AutoCloseable {
        @Override
        void close();
    }

    /** Reserves room for a body; null if there is none now. */
    public @Nullable Reservation tryReserve(long bytes) {
        int counted = counted(bytes);
        return free.tryAcquire(counted) ? () -> free.release(counted) : null;
    }

    /** Waits for room, and does the work. */
    public <T> T withRoomFor(long bytes, Supplier<T> work) {
        int counted = counted(bytes);
        if (counted > 0) {
            free.acquireUninterruptibly(counted);
        }
        try {
            return work.get();
        } finally {
            free.release(counted);
        }
    }

    private int counted(long bytes) {
        return bytes <= SMALL ? 0 : (int) Math.min(bytes, limit);
    }
}
