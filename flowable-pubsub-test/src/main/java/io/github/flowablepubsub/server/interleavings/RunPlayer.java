package io.github.flowablepubsub.server.interleavings;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import org.flowable.job.api.Job;
import org.jspecify.annotations.Nullable;

/** Plays one run: it takes the chosen steps until none is left, or a check fails. */
final class RunPlayer {

    /** How often a job or a delivery may fail. It is Flowable's default for jobs. */
    static final int MAX_ATTEMPTS = 3;

    private final Stage stage;
    private final Scenario scenario;
    private final Coverage coverage;
    private final RunObserver observer;
    private final Arrivals arrivals;
    private final Deliveries deliveries;
    private final EngineSteps engineSteps;
    private final JobSteps jobs;
    private final RunChecks checks;

    private final List<String> steps = new ArrayList<>();
    private final List<String> moves = new ArrayList<>();
    private int actionsDone;
    private boolean justPolled;
    private boolean endless;

    RunPlayer(Stage stage, Scenario scenario, Coverage coverage, RunObserver observer) {
        this.stage = stage;
        this.scenario = scenario;
        this.coverage = coverage;
        this.observer = observer;
        ModelNames names = new ModelNames(stage.engine, observer);
        arrivals = new Arrivals(stage, scenario.messages);
        deliveries = new Deliveries(stage, arrivals, names);
        engineSteps = new EngineSteps(scenario, names);
        jobs = new JobSteps(stage, deliveries);
        checks = new RunChecks(stage, scenario, deliveries, names);
    }

    RunResult play(MoveChooser chooser) {
        scenario.setUps.forEach(Runnable::run);
        Optional<Problem> problem = takeSteps(chooser);
        arrivals.collectSent(); // so that no message is stored after the run is deleted
        chooser.runEnded();
        if (stage.testEngine.hasCases()) {
            throw new IllegalStateException("The interleavings can't play cases (CMMN), but a run has started one");
        }
        coverage.addRun(arrivals.arrived(), !observer.instances().isEmpty());
        problem = problem.or(checks::atEnd).or(this::runAssertions);
        return new RunResult(steps, moves, jobs.hasRepeatedStep(), endless, problem.orElse(null));
    }

    private Optional<Problem> takeSteps(MoveChooser chooser) {
        int retries = 0;
        while (true) {
            List<Step> possible = possible();
            Problem failure = null;
            List<String> sentences = new ArrayList<>();
            if (possible.isEmpty()) {
                if (deliveries.find(InboxRow::isFailing).isEmpty() || ++retries == MAX_ATTEMPTS) {
                    return Optional.empty();
                }
                sentences.add("The failed delivery is retried.");
                sentences.addAll(stage.deliver(deliveries::catchUp));
            } else if (moves.size() == scenario.maxSteps) {
                endless = true;
                return Optional.of(new Problem(
                        "The run has not ended after " + scenario.maxSteps + " steps.",
                        "The model may have an endless loop. If it needs more steps, raise maxSteps."));
            } else {
                retries = 0;
                Move move = chooser.choose(possible, situation(possible), arrivals::mayHaveReceiver);
                moves.add(move.key());
                failure = take(move, sentences);
            }
            steps.add(String.join("\n", sentences));
            List<Job> cancelled = observer.takeCancelled();
            Optional<Problem> problem = Optional.ofNullable(failure).or(() -> checks.afterStep(cancelled));
            if (problem.isPresent()) {
                return problem;
            }
        }
    }

    private List<Step> possible() {
        arrivals.collectSent();
        List<Step> possible = new ArrayList<>(arrivals.possible());
        if (actionsDone < scenario.actions.size()) {
            String key = "a" + (actionsDone + 1);
            possible.add(new Step(Step.Kind.ACTION, key, key));
        }
        possible.addAll(engineSteps.possible());
        // Polling again would change nothing, and could use up the run's steps.
        if (justPolled && possible.stream().anyMatch(step -> step.kind() != Step.Kind.POLLING_JOB)) {
            possible.removeIf(step -> step.kind() == Step.Kind.POLLING_JOB);
        }
        return withUniqueKeys(possible);
    }

    private static List<Step> withUniqueKeys(List<Step> steps) {
        Multiset<String> keys = HashMultiset.create();
        List<Step> unique = new ArrayList<>();
        for (Step step : steps) {
            int earlier = keys.add(step.key(), 1);
            unique.add(earlier == 0 ? step : step.withKey(step.key() + "#" + (earlier + 1)));
        }
        return unique;
    }

    private String situation(List<Step> possible) {
        return possible.stream().map(Step::key).collect(Collectors.joining(" ", "", "; " + deliveries.situation()));
    }

    /** Takes a step, and adds its sentences. Returns null unless the step itself has failed the run. */
    private @Nullable Problem take(Move move, List<String> sentences) {
        Step step = move.step();
        justPolled = step.kind() == Step.Kind.POLLING_JOB;
        if (step.kind() == Step.Kind.MESSAGE) {
            sentences.addAll(stage.deliver(() -> deliveries.arrive(step)));
            return null;
        }
        Problem problem =
                switch (step.kind()) {
                    case ACTION -> act(sentences);
                    case USER_TASK -> complete(engineSteps.of(step), sentences);
                    case TIMER -> fire(engineSteps.of(step), move, sentences);
                    default -> jobs.run(engineSteps.of(step), "runs", move.overtaking(), sentences);
                };
        sentences.addAll(stage.deliver(deliveries::catchUp));
        return problem;
    }

    private @Nullable Problem act(List<String> sentences) {
        Scenario.Action action = scenario.actions.get(actionsDone++);
        String title = "Action \"" + action.name() + "\"";
        sentences.add(title + " runs.");
        Problem problem = attempt(title, action.code());
        // An action may cancel jobs on purpose, and a migration replaces the jobs that it cancels.
        List<Job> unused = observer.takeCancelled();
        return problem;
    }

    private @Nullable Problem complete(EngineSteps.Work task, List<String> sentences) {
        coverage.addElement(task.elementId());
        sentences.add(task.title() + " is completed.");
        var variables = Objects.requireNonNull(scenario.userTasks.get(task.elementId()));
        return attempt(
                task.title(),
                () -> stage.engine.getTaskService().complete(task.step().id(), variables));
    }

    private @Nullable Problem fire(EngineSteps.Work timer, Move move, List<String> sentences) {
        coverage.addElement(timer.elementId());
        return jobs.run(engineSteps.fire(timer), "fires", move.overtaking(), sentences);
    }

    private static @Nullable Problem attempt(String title, Runnable code) {
        try {
            code.run();
            return null;
        } catch (RuntimeException | AssertionError e) {
            return Problem.thrown(title + " has failed.", e);
        }
    }

    private Optional<Problem> runAssertions() {
        List<FinishedRun.Message> messages = arrivals.arrived().stream()
                .flatMap(message -> message.outcomes().stream())
                .toList();
        try {
            scenario.assertions.accept(new FinishedRun(messages, deliveries.delivered(), List.copyOf(steps)));
            return Optional.empty();
        } catch (RuntimeException | AssertionError e) {
            String detail = e instanceof AssertionError && e.getMessage() != null ? e.getMessage() : e.toString();
            return Optional.of(new Problem("Your check has failed.", detail.strip(), e));
        }
    }
}
