package io.github.flowablepubsub.server.support;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** Polls for a condition that another thread or the database will bring about. */
@Internal
public final class Polling {

    public static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(30);

    private static final Duration INTERVAL = Duration.ofMillis(20);

    private Polling() {}

    /**
     * Polls {@code read} until its value meets the condition or the timeout expires, and returns the last value read.
     */
    public static <T> T until(Duration timeout, Supplier<T> read, Predicate<T> condition) {
        return until(timeout, INTERVAL, read, condition);
    }

    /** Polls as {@link #until} does, for a condition that is expected within milliseconds. */
    public static <T> T eagerlyUntil(Duration timeout, Supplier<T> read, Predicate<T> condition) {
        return until(timeout, Duration.ofMillis(1), read, condition);
    }

    private static <T> T until(Duration timeout, Duration interval, Supplier<T> read, Predicate<T> condition) {
        long deadline = System.nanoTime() + timeout.toNanos();
        T value = read.get();
        while (!condition.test(value) && System.nanoTime() - deadline < 0) {
            sleep(interval);
            value = read.get();
        }
        return value;
    }

    public static void sleep(Duration time) {
        try {
            TimeUnit.MILLISECONDS.sleep(time.toMillis());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("Interrupted while waiting", e);
        }
    }
}
