package io.github.flowablepubsub.server.interleavings;

import io.github.flowablepubsub.server.support.Internal;
import java.util.List;

/** Plays all runs of a scenario, and fails if one of them does. */
@Internal
public record Exploration(Stage stage, Scenario scenario) {

    /** Deletes a run when it has ended, also if it ends with an exception. */
    private interface CleanUp extends AutoCloseable {
        @Override
        void close();
    }

    public void play() {
        String replay = scenario.replay;
        MoveChooser chooser = replay == null ? new MoveSearch(scenario.seed) : new RecordedMoves(replay);
        int runs = replay == null ? scenario.runs : 1;
        Coverage coverage = new Coverage(scenario);
        FailureReport report = new FailureReport(scenario);
        for (int run = 0; run < runs; run++) {
            RunResult result = playOne(chooser, coverage);
            report.add(result);
            if (result.endless() || (scenario.untilFirstFailure && result.problem() != null)) {
                break;
            }
        }
        report.throwIfFailed();
        List<String> gaps = coverage.gaps();
        if (replay == null && !gaps.isEmpty()) {
            throw new AssertionError("No run has failed, but the " + runs
                    + " runs have not tested all that is listed:\n - " + String.join("\n - ", gaps));
        }
    }

    private RunResult playOne(MoveChooser chooser, Coverage coverage) {
        RunObserver observer = RunObserver.listeningTo(stage.engine);
        CleanUp cleanUp = () -> stage.clear(observer);
        try (observer;
                cleanUp) {
            return new RunPlayer(stage, scenario, coverage, observer).play(chooser);
        }
    }
}
