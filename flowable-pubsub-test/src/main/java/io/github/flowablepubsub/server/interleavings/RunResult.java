package io.github.flowablepubsub.server.interleavings;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What has happened in one run.
 *
 * @param steps the sentences of each step, joined by line breaks
 * @param publishTimes a line for each message; empty if the times have not mattered
 * @param moves the words that make {@code Interleavings.replay} repeat the run
 * @param repeatedStep whether a job or a delivery has lost a race, so that its steps ran again
 * @param endless whether the run has reached the limit on steps
 * @param keys what the run shows about the keys of its messages and waits
 * @param problem null if the run has passed
 */
record RunResult(
        List<String> steps,
        List<String> publishTimes,
        List<String> moves,
        boolean repeatedStep,
        boolean endless,
        IgnoredMessages.Evidence keys,
        @Nullable Problem problem) {

    RunResult failingWith(Problem found) {
        return new RunResult(steps, publishTimes, moves, repeatedStep, endless, keys, found);
    }
}
