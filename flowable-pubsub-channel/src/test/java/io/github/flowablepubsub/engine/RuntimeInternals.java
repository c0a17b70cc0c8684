package io.github.flowablepubsub.engine;

import io.github.flowablepubsub.operations.CheckStatus.Kind;
import java.time.Duration;

/** Gives tests in other packages access to the internals of {@link PubSubRuntime}. */
public final class RuntimeInternals {

    private RuntimeInternals() {}

    /**
     * Returns true if no thread of the node holds or waits for a share of its database connections or of its memory for
     * message bodies.
     */
    public static boolean hasIdleCapacity(PubSubRuntime runtime) {
        return runtime.capacity().isIdle();
    }

    /** Runs the periodic check for stranded instances now, and returns the count that the gauge would show. */
    public static long countStranded(PubSubRuntime runtime) {
        runCheck(runtime, Kind.STRANDED_INSTANCES);
        return runtime.instanceStatus().withoutToken();
    }

    /** Runs a periodic check now, and rethrows its failure. */
    public static void runCheck(PubSubRuntime runtime, Kind check) {
        try {
            runtime.monitor().run(check);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }

    /** Sets the time after which a periodic check counts as hanging. */
    public static void setChecksHangAfter(PubSubRuntime runtime, Duration time) {
        runtime.monitor().setHangsAfter(time);
    }
}
