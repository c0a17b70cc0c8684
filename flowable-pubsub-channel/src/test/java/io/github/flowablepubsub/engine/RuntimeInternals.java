package io.github.flowablepubsub.engine;

/** Shows tests of other packages what a runtime does not offer as API. */
public final class RuntimeInternals {

    private RuntimeInternals() {}

    /** Returns whether the node holds or awaits no connection permit and no message memory. */
    public static boolean hasIdleCapacity(PubSubRuntime runtime) {
        return runtime.capacity().isIdle();
    }
}
