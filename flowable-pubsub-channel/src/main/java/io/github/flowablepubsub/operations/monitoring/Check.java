package io.github.flowablepubsub.operations.monitoring;

import java.util.Set;

/**
 * Looks for one kind of stall. {@link PeriodicCheck} runs it, and keeps its findings.
 *
 * @param <R> the figures for health and metrics
 */
interface Check<R> {

    /** The maximum number of stalls that one run names in the log. */
    int MAX_NAMED = 20;

    /**
     * Finds the stalls, and reports the new ones. It reports after its last query, so that a run that fails reports
     * nothing.
     *
     * @param reported the ids of the stalls that the last successful run has found
     */
    Findings<R> run(Set<String> reported);

    /** The figures of one run, and the ids of the stalls that are now reported. */
    record Findings<R>(R result, Set<String> reported) {

        /** Returns the findings of a check that only counts. */
        static <R> Findings<R> of(R result) {
            return new Findings<>(result, Set.of());
        }
    }
}
