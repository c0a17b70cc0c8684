package io.github.flowablepubsub.system;

/** What goes wrong with one message; {@link Application} acts it out. */
enum Fault {
    NONE,
    SLOW,
    /** Its step blocks until {@link Step.Release}. */
    HANGS,
    HANGS_THEN_FAILS_ONCE,
    FAILS_ONCE,
    /** Its step throws until {@link Step.Release}. */
    KEEPS_FAILING,
    HOOK_FAILS_ONCE;

    boolean hangs() {
        return this == HANGS || this == HANGS_THEN_FAILS_ONCE;
    }

    boolean lastsUntilReleased() {
        return hangs() || this == KEEPS_FAILING;
    }

    boolean failsStep() {
        return this == HANGS_THEN_FAILS_ONCE || this == FAILS_ONCE || this == KEEPS_FAILING;
    }
}
