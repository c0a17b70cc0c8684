package io.github.flowablepubsub.server.interleavings;

import com.google.common.base.Stopwatch;
import io.github.flowablepubsub.server.support.Internal;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Plays the runs of a scenario, until one of them fails. */
@Internal
public record Exploration(Stage stage, Scenario scenario) {

    private static final Logger log = LoggerFactory.getLogger(Exploration.class);

    private static final Duration PROGRESS_INTERVAL = Duration.ofSeconds(10);

    /** The most runs that are spent on shortening a failing one. */
    private static final int MAX_REPLAYS = 30;

    /** Deletes a run when it has ended, also if it ends with an exception. */
    private interface CleanUp extends AutoCloseable {
        @Override
        void close();
    }

    public void play() {
        String replay = scenario.replay;
        if (replay == null) {
            search();
            return;
        }
        RunResult run = playOne(new RecordedMoves(replay), new Coverage(scenario));
        if (run.problem() != null) {
            throw FailureReport.ofReplay(run);
        }
        IgnoredMessages ignored = new IgnoredMessages();
        ignored.add(run);
        ignored.failure().ifPresent(failure -> {
            throw FailureReport.ofReplay(failure.run());
        });
    }

    private void search() {
        MoveChooser chooser = new MoveSearch(scenario.seed, scenario.firesAllTimers() || !scenario.partners.isEmpty());
        Coverage coverage = new Coverage(scenario);
        IgnoredMessages ignored = new IgnoredMessages();
        Stopwatch silence = Stopwatch.createStarted();
        for (int number = 1; number <= scenario.runs; number++) {
            RunResult run = playOne(chooser, coverage);
            if (run.problem() != null) {
                throw FailureReport.ofSearch(shortened(run, number, coverage), number, scenario.seed);
            } else if (silence.elapsed().compareTo(PROGRESS_INTERVAL) >= 0 && number < scenario.runs) {
                log.info("{} of {} runs have passed so far", number, scenario.runs);
                silence.reset().start();
            }
            ignored.add(run);
        }
        List<String> gaps = coverage.gaps();
        if (!gaps.isEmpty()) {
            throw new AssertionError("No run has failed, but the " + scenario.runs
                    + " runs have not tested all that is listed:\n - " + String.join("\n - ", gaps));
        }
        ignored.failure().ifPresent(failure -> {
            throw FailureReport.ofSearch(failure.run(), failure.number(), scenario.seed);
        });
        log.info("All {} runs have passed. {}", scenario.runs, coverage.describeUnreached());
    }

    private RunResult shortened(RunResult failed, int number, Coverage coverage) {
        if (failed.endless() || !scenario.shortens) {
            return failed;
        }
        log.info(
                "Run {} has failed, and is being shortened: {}",
                number,
                Objects.requireNonNull(failed.problem()).headline());
        int replays = Math.min(MAX_REPLAYS, scenario.runs - 1);
        return new Shortening(failed, replays, chooser -> playOne(chooser, coverage)).shorten();
    }

    private RunResult playOne(MoveChooser chooser, Coverage coverage) {
        RunObserver observer = RunObserver.listeningTo(stage.engine);
        CleanUp cleanUp = () -> stage.clear(observer);
        try (observer;
                cleanUp;
                RunClock clock = new RunClock(stage, scenario.firesTimers())) {
            return new RunPlayer(stage, scenario, coverage, observer, clock).play(chooser);
        }
    }
}
