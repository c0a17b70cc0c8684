package io.github.flowablepubsub.engine;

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
        runtime.monitor().checkStranded();
        runtime.monitor().check();
        return runtime.instanceStatus().withoutToken();
    }
}
