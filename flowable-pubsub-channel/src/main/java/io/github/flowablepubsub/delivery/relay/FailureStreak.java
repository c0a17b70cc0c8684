package io.github.flowablepubsub.delivery.relay;

import io.github.flowablepubsub.store.DatabaseFailures;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Tracks the consecutive failures of one relay task, such as the sweep, since its last success. Thread safe. */
final class FailureStreak {
    private final Duration threshold;
    private long first;
    private long last;
    private @Nullable String error;

    FailureStreak(Duration threshold) {
        this.threshold = threshold;
    }

    synchronized void succeeded() {
        error = null;
    }

    synchronized void failed(Throwable failure) {
        last = System.nanoTime();
        if (error == null) {
            first = last;
        }
        error = DatabaseFailures.summary(failure);
    }

    /** Returns a summary of the last failure if the streak has lasted for at least the configured duration. */
    synchronized Optional<String> persistentError() {
        return Optional.ofNullable(error).filter(any -> last - first >= threshold.toNanos());
    }
}
