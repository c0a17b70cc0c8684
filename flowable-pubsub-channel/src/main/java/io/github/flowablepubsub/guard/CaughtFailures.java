package io.github.flowablepubsub.guard;

import io.github.flowablepubsub.Internal;
import java.util.function.Supplier;
import org.flowable.common.engine.impl.interceptor.Command;
import org.jspecify.annotations.Nullable;

/**
 * Fails the running command if application code catches the failure of a half-done engine call. Flowable does not roll
 * a nested call back, so the commit would leave the instance in the failed step, without a job. A call that fails
 * before any change may be caught.
 */
@Internal
public final class CaughtFailures {

    private final String who;
    private final InnerTransactions inner = new InnerTransactions();
    private boolean changed;

    /** The last failure that has left nothing behind, and may be caught. */
    private @Nullable Throwable refusal;

    private @Nullable Throwable halfDone;

    CaughtFailures(String who) {
        this.who = who;
    }

    /**
     * Runs application code whose calls share the current command, and returns its result.
     *
     * @param who names the code in the error, such as {@code event consumer accounting}
     * @throws CaughtFailureException if the code has caught the failure of a half-done call
     */
    public static <T> T call(String who, Supplier<T> code) {
        CaughtFailures failures = new CaughtFailures(who);
        EngineCalls.Guard inSharedCommand = new EngineCalls.Guard() {
            @Override
            public <R> R around(Command<R> command, Supplier<R> call) {
                return failures.recordingFailure(() -> failures.allowingRefusal(call));
            }
        };
        T result = failures.watch(inSharedCommand, code);
        failures.requireNone();
        return result;
    }

    /** Runs application code as {@link #call} does. */
    public static void run(String who, Runnable code) {
        boolean unused = call(who, () -> {
            code.run();
            return true;
        });
    }

    <T> T watch(EngineCalls.Guard guard, Supplier<T> code) {
        return inner.watch(() -> EngineCalls.under(guard, code));
    }

    /** Runs a call with the checks and flushes around it. Any failure but a refusal leaves the call half done. */
    <T> T recordingFailure(Supplier<T> guardedCall) {
        requireNone(); // a further call would run steps that are then rolled back
        try {
            return guardedCall.get();
        } catch (Throwable e) {
            if (!isRefusal(e)) {
                halfDone = e;
            }
            throw e;
        }
    }

    /** Runs the application's call itself. Its failure is a refusal if it has changed no instance. */
    <T> T allowingRefusal(Supplier<T> call) {
        EntityChanges changes = EntityChanges.fromNow();
        T result;
        try {
            result = call.get();
        } catch (Throwable e) {
            refusal = changes.any() ? null : e;
            changed |= refusal == null;
            throw e;
        }
        if (changes.any()) {
            changed = true;
            inner.onRollback(this::noteInnerRollback);
        }
        return result;
    }

    boolean isRefusal(Throwable failure) {
        return failure.equals(refusal);
    }

    boolean hasChangedAnInstance() {
        return changed;
    }

    private void noteInnerRollback() {
        if (halfDone == null) {
            halfDone = new IllegalStateException("The application's own transaction around the call was rolled back");
        }
    }

    void requireNone() {
        if (halfDone != null) {
            throw new CaughtFailureException(who, halfDone);
        }
    }
}
