package io.github.flowablepubsub.operations;

import com.google.common.base.Stopwatch;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** The time in which a call of a bulk operation may begin changes. It includes any wait for the database. */
final class TimeLimit {
    private final Stopwatch running = Stopwatch.createStarted();
    private final @Nullable Duration within;

    /** Starts the time now. A null duration never ends. */
    TimeLimit(@Nullable Duration within) {
        if (within != null && within.isNegative()) {
            throw new IllegalArgumentException("within is " + within + ", allowed: PT0S or longer");
        }
        this.within = within;
    }

    /** Returns how many further changes fit into the time, at the pace of those so far; at least one. */
    int roomAfter(int changes) {
        if (within == null) {
            return Integer.MAX_VALUE;
        }
        double spent = Math.max(1, running.elapsed().toMillis());
        double total = within.toSeconds() * 1000.0 + within.toMillisPart();
        return Math.max(1, (int) (changes * (total - spent) / spent));
    }

    boolean isUp() {
        return within != null && running.elapsed().compareTo(within) >= 0;
    }
}
