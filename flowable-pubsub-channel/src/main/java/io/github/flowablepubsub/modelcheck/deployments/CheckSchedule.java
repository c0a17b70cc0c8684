package io.github.flowablepubsub.modelcheck.deployments;

import com.google.common.collect.Comparators;
import java.time.Duration;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * Decides when the models are checked next. A check waits for a pause between deployments, so that related files are
 * checked together.
 */
final class CheckSchedule {

    private static final Duration PAUSE = Duration.ofSeconds(5);

    /** The longest time by which a steady stream of deployments can delay a check. */
    private static final Duration MAX_DELAY = Duration.ofMinutes(1);

    private @Nullable Instant latest;
    private @Nullable Instant due;

    synchronized void deployed(Instant now) {
        if (latest == null) {
            latest = now.plus(MAX_DELAY);
        }
        due = Comparators.min(now.plus(PAUSE), latest);
    }

    synchronized boolean isPending() {
        return due != null;
    }

    synchronized boolean isDue(Instant now) {
        return due != null && !now.isBefore(due);
    }

    /** Returns whether a model check is due, and if so resets the schedule. */
    synchronized boolean takeIfDue(Instant now) {
        if (!isDue(now)) {
            return false;
        }
        clear();
        return true;
    }

    synchronized void clear() {
        latest = null;
        due = null;
    }
}
