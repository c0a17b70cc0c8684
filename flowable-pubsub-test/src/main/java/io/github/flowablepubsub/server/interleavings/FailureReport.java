package io.github.flowablepubsub.server.interleavings;

import com.google.common.collect.LinkedHashMultiset;
import com.google.common.collect.Multiset;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** Collects the failing runs, and reports the shortest. */
final class FailureReport {

    private static final int MAX_OTHERS = 5;

    /** An endless loop shows within the first steps. */
    private static final int STEPS_OF_ENDLESS_RUN = 20;

    /** Of two runs with equally many steps, the one with fewer overlaps and wake-ups is easier to follow. */
    private static final Comparator<RunResult> SHORTER = Comparator.comparingInt(
                    (RunResult run) -> run.steps().size())
            .thenComparingLong(
                    run -> run.steps().stream().flatMap(String::lines).count());

    private final Scenario scenario;

    /** The shortest run of each problem, by headline. */
    private final Map<String, RunResult> shortest = new LinkedHashMap<>();

    private final Multiset<String> counts = LinkedHashMultiset.create();
    private int runs;

    FailureReport(Scenario scenario) {
        this.scenario = scenario;
    }

    void add(RunResult run) {
        runs++;
        Problem problem = run.problem();
        if (problem != null) {
            counts.add(problem.headline());
            shortest.merge(problem.headline(), run, (known, next) -> SHORTER.compare(next, known) < 0 ? next : known);
        }
    }

    void throwIfFailed() {
        List<RunResult> failed = shortest.values().stream().sorted(SHORTER).toList();
        if (failed.isEmpty()) {
            return;
        }
        RunResult run = failed.get(0);
        Problem problem = problemOf(run);
        StringBuilder text = new StringBuilder(problem.headline()).append('\n');
        if (!problem.detail().isEmpty()) {
            text.append(problem.detail().indent(2));
        }
        text.append('\n').append(introduction()).append('\n');
        appendSteps(text, run);
        if (run.repeatedStep()) {
            text.append("\nA job that loses a race repeats its step, as in production. Its calls must be idempotent,")
                    .append(
                            "\nand your check must allow the repeated call, for example by collecting calls in a set.\n");
        }
        if (scenario.replay == null && !run.endless()) {
            text.append("\nTo repeat only this run, add before check:\n  ")
                    .append(replayOf(run))
                    .append('\n');
        }
        appendOthers(text, failed.subList(1, failed.size()));
        throw new AssertionError(text.toString(), problem.cause());
    }

    private String introduction() {
        return scenario.replay != null
                ? "The steps of the replayed run:"
                : counts.size() + " of " + runs + " runs failed, with seed " + scenario.seed + ". The shortest:";
    }

    private static void appendSteps(StringBuilder text, RunResult run) {
        List<String> steps = run.steps();
        int shown = run.endless() ? Math.min(steps.size(), STEPS_OF_ENDLESS_RUN) : steps.size();
        for (int i = 0; i < shown; i++) {
            String number = String.valueOf(i + 1);
            text.append(" ".repeat(Math.max(0, 3 - number.length())))
                    .append(number)
                    .append(". ")
                    .append(steps.get(i).replace("\n", "\n     "))
                    .append('\n');
        }
        if (shown < steps.size()) {
            text.append("  ...\n")
                    .append("Its last step: ")
                    .append(steps.get(steps.size() - 1))
                    .append('\n');
        }
    }

    private void appendOthers(StringBuilder text, List<RunResult> others) {
        if (!others.isEmpty()) {
            text.append("\nOther problems:\n");
        }
        for (RunResult other : others.subList(0, Math.min(others.size(), MAX_OTHERS))) {
            String headline = problemOf(other).headline();
            int count = counts.count(headline);
            text.append(" - ").append(headline);
            text.append(" (").append(count).append(count == 1 ? " run)\n" : " runs)\n");
            if (!other.endless()) {
                text.append("   ").append(replayOf(other)).append('\n');
            }
        }
    }

    private static String replayOf(RunResult run) {
        return ".replay(\"" + String.join(" ", run.moves()) + "\")";
    }

    private static Problem problemOf(RunResult run) {
        return Objects.requireNonNull(run.problem());
    }
}
