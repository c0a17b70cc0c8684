package io.github.flowablepubsub.operations.monitoring;

import io.github.flowablepubsub.operations.CheckStatus;
import io.github.flowablepubsub.operations.CheckStatus.Kind;
import io.github.flowablepubsub.operations.CheckStatus.State;
import io.github.flowablepubsub.operations.monitoring.Check.Findings;
import io.github.flowablepubsub.store.DatabaseFailures;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** Runs one check, keeps its last result, and knows whether that result is recent. Thread safe. */
final class PeriodicCheck<R> {

    /**
     * How the last finished run went.
     *
     * @param unansweredSince the {@code System.nanoTime()} of the first run after the last result; null if none has
     *     begun
     */
    private record Progress(State state, @Nullable Long unansweredSince, @Nullable String error) {
        static final Progress PENDING = new Progress(State.PENDING, null, null);
        static final Progress CURRENT = new Progress(State.CURRENT, null, null);
    }

    private final Kind kind;
    private final Check<R> check;
    private volatile Findings<R> last;
    private volatile Progress progress = Progress.PENDING;

    /** Creates a check whose result is {@code none} until it has succeeded once. */
    PeriodicCheck(Kind kind, Check<R> check, R none) {
        this.kind = kind;
        this.check = check;
        this.last = Findings.of(none);
    }

    /** Notes that a result is due, although the run may have to wait, and returns since when. Never blocks. */
    long due() {
        Progress before = progress;
        long since = before.unansweredSince() == null ? System.nanoTime() : before.unansweredSince();
        progress = new Progress(before.state(), since, before.error());
        return since;
    }

    /** Runs the check on this thread. A failure is rethrown, and leaves the last result in place. */
    void run() {
        long since = due(); // before the lock: a run from before the plugin's restart may still hang in it
        synchronized (this) {
            try {
                last = check.run(last.reported());
                progress = Progress.CURRENT;
            } catch (RuntimeException | Error e) {
                progress = new Progress(State.FAILING, since, DatabaseFailures.summary(e));
                throw e;
            }
        }
    }

    /** Notes that no further run is scheduled, so the result is no longer recent. Never blocks. */
    void stopped() {
        progress = Progress.PENDING;
    }

    /** Returns the result of the last successful run. Never blocks. */
    R result() {
        return last.result();
    }

    /** Returns the check's state. Never blocks. */
    CheckStatus status(Duration hangsAfter) {
        Progress now = progress;
        Long since = now.unansweredSince();
        Duration unanswered = since == null ? Duration.ZERO : Duration.ofNanos(System.nanoTime() - since);
        boolean hangs = now.state() != State.FAILING && unanswered.compareTo(hangsAfter) > 0;
        return new CheckStatus(kind, hangs ? State.HANGING : now.state(), unanswered, now.error());
    }
}
