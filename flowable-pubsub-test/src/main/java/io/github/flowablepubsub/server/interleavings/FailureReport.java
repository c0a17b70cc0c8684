package io.github.flowablepubsub.server.interleavings;

import com.google.common.base.Strings;
import java.util.List;
import java.util.Objects;

/** Words a failing run. */
final class FailureReport {

    /** An endless loop shows within the first steps. */
    private static final int STEPS_OF_ENDLESS_RUN = 20;

    private FailureReport() {}

    static AssertionError ofReplay(RunResult run) {
        return error(run, "The steps of the replayed run:", "");
    }

    /**
     * Reports a run of the search.
     *
     * @param number the position of the first failing run in the search, from 1
     */
    static AssertionError ofSearch(RunResult run, int number, long seed) {
        String replay =
                "\nTo repeat only this run, add before check:\n  .replay(\"" + String.join(" ", run.moves()) + "\")\n";
        return error(
                run,
                "Run " + number + " failed, with seed " + seed + ". The shortest run found with this problem:",
                run.endless() ? "" : replay);
    }

    private static AssertionError error(RunResult run, String introduction, String ending) {
        Problem problem = Objects.requireNonNull(run.problem());
        StringBuilder text = new StringBuilder(problem.headline()).append('\n');
        if (!problem.detail().isEmpty()) {
            text.append(problem.detail().indent(2));
        }
        text.append('\n').append(introduction).append('\n');
        appendSteps(text, run);
        if (!run.publishTimes().isEmpty() && !run.endless()) {
            text.append(
                    "\nAn instance gets its messages and timers by publish time and due date. The publish times:\n");
            run.publishTimes().forEach(line -> text.append(line.indent(2)));
        }
        if (run.repeatedStep()) {
            text.append("\nThe loser of a race repeats its steps, as in production. Their calls must be idempotent,\n")
                    .append("and your check must allow the repeated call, for example by collecting calls in a set.\n");
        }
        return new AssertionError(text + ending, problem.cause());
    }

    private static void appendSteps(StringBuilder text, RunResult run) {
        List<String> steps = run.steps();
        int shown = run.endless() ? Math.min(steps.size(), STEPS_OF_ENDLESS_RUN) : steps.size();
        for (int i = 0; i < shown; i++) {
            text.append(Strings.padStart(String.valueOf(i + 1), 3, ' '))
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
}
