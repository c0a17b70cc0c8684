package io.github.flowablepubsub.reading;

import io.github.flowablepubsub.Internal;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A read for which all later messages of a subscription wait. Its XPaths share a short processor time. If that runs
 * out, the message is stored without all of its keys, and a worker reads it again with the full limits.
 */
@Internal
public final class QuickRead {

    /** Allows for an XPath whose cost grows only with the body. */
    static final long NANOS_PER_ELEMENT = TimeUnit.MICROSECONDS.toNanos(10);

    private static final long SHARED_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    /** After a slow XPath, that of the correlation key still gets this time, so that the message keeps its order. */
    private static final long MIN_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    private static final ThreadLocal<QuickRead> CURRENT = new ThreadLocal<>();

    private long spentNanos;

    private QuickRead() {}

    public static <T> T call(Supplier<T> read) {
        CURRENT.set(new QuickRead());
        try {
            return read.get();
        } finally {
            CURRENT.remove();
        }
    }

    /** Returns this thread's quick read; null if the full limits apply. */
    static @Nullable QuickRead current() {
        return CURRENT.get();
    }

    long allowedNanos() {
        return Math.max(MIN_NANOS, SHARED_NANOS - spentNanos);
    }

    void spend(long nanos) {
        spentNanos += nanos;
    }
}
