package io.github.flowablepubsub.deployments;

import com.google.common.collect.Comparators;
import java.time.Duration;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/** Says when the models are checked next: once deployments have paused, so that files which belong together are seen together. */
final class CheckSchedule {

    private static final Duration PAUSE = Duration.ofSeconds(5);

    /** Deployments that never pause delay a check by at most this. */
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

    /** Returns whether a check is due, and then forgets the deployments so far. */
    synchronized boolean takeIfDue(Instant now) {
        if (due == null || now.isBefore(due)) {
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
