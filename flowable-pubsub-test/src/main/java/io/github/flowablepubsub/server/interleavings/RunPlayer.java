package io.github.flowablepubsub.server.interleavings;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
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
    private final RunClock clock;
    private final Timers timers;
    private final PublishTimes publishTimes;
    private final Partners partners;
    private final ModelNames names;
    private final MessageChecks messageChecks;
    private final InstanceChecks instanceChecks;
    private final RunWaits waits;

    private final List<String> steps = new ArrayList<>();
    private final List<String> moves = new ArrayList<>();
    private int actionsDone;
    private int visitsReported;
    private boolean repeatedDelivery;
    private boolean justPolled;
    private boolean endless;

    RunPlayer(Stage stage, Scenario scenario, Coverage coverage, RunObserver observer, RunClock clock) {
        this.stage = stage;
        this.scenario = scenario;
        this.coverage = coverage;
        this.observer = observer;
        this.clock = clock;
        names = new ModelNames(stage.engine, observer);
        arrivals = new Arrivals(stage, scenario);
        publishTimes = new PublishTimes(arrivals, clock);
        deliveries = new Deliveries(stage, arrivals, names);
        partners = new Partners(stage, scenario, arrivals, clock, coverage);
        jobs = new JobSteps(stage, deliveries);
        timers = new Timers(stage, scenario, clock, arrivals, deliveries, jobs, names);
        engineSteps = new EngineSteps(scenario, names, timers);
        messageChecks = new MessageChecks(stage, scenario, arrivals, deliveries, names);
        instanceChecks = new InstanceChecks(stage, scenario, names);
        waits = new RunWaits(stage, scenario, arrivals, deliveries, names);
    }

    RunResult play(MoveChooser chooser) {
        stage.plugin.firesTimers(timers::firesBeforeTimePasses);
        scenario.setUps.forEach(Runnable::run);
        arrivals.collectSent();
        Optional<Problem> problem = takeSteps(chooser);
        chooser.runEnded();
        if (stage.testEngine.hasCases()) {
            throw new IllegalStateException("The interleavings can't play cases (CMMN), but a run has started one");
        }
        coverage.addRun(arrivals.arrived(), names);
        problem = problem.or(stage::failedSend).or(this::checkEnd).or(this::runAssertions);
        // Without a timer or a message that has yielded, the steps show the sequence.
        boolean timeMatters = timers.hasFired() || !clock.elapsed().isZero() || deliveries.hasYielded();
        return new RunResult(
                steps,
                timeMatters ? publishTimes.lines() : List.of(),
                moves,
                jobs.hasRepeatedStep() || repeatedDelivery,
                endless,
                problem.isEmpty() ? waits.evidence() : new IgnoredMessages.Evidence(),
                problem.orElse(null));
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
                clock.beginStep(observer.instances().size());
                failure = take(move, sentences);
                chooser.reached(takeVisits());
            }
            steps.add(String.join("\n", sentences));
            arrivals.collectSent();
            publishTimes.noteStep(steps.size());
            waits.noteStep();
            List<Job> cancelled = observer.takeCancelled();
            Optional<Problem> problem = Optional.ofNullable(failure)
                    .or(messageChecks::afterStep)
                    .or(() -> instanceChecks.cancelledWork(cancelled));
            if (problem.isPresent()) {
                return problem;
            }
        }
    }

    private List<Step> possible() {
        List<Step> answers = partners.possible();
        if (!answers.isEmpty()) {
            return answers;
        }
        List<Step> messages = arrivals.possible(this::hasHappened);
        List<Step> possible = new ArrayList<>(messages);
        if (actionsDone < scenario.actions.size()) {
            String key = "a" + (actionsDone + 1);
            possible.add(new Step(Step.Kind.ACTION, key, key));
        }
        possible.addAll(engineSteps.possible(messages));
        // Polling again would change nothing, and could use up the run's steps.
        if (justPolled && possible.stream().anyMatch(step -> step.kind() != Step.Kind.POLLING_JOB)) {
            possible.removeIf(step -> step.kind() == Step.Kind.POLLING_JOB);
        }
        return withUniqueKeys(possible);
    }

    private boolean hasHappened(String step) {
        return scenario.actions.subList(0, actionsDone).stream()
                        .anyMatch(action -> action.name().equals(step))
                || observer.reached().stream().anyMatch(element -> element.id().equals(step));
    }

    /** Returns the elements that were reached since the last call. */
    private List<String> takeVisits() {
        List<RunObserver.Element> all = observer.reached();
        List<RunObserver.Element> fresh = all.subList(visitsReported, all.size());
        visitsReported = all.size();
        return fresh.stream()
                .map(element -> element.process() + " " + element.id())
                .toList();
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
        return String.join(
                "; ",
                possible.stream().map(Step::key).collect(Collectors.joining(" ")),
                deliveries.situation(),
                partners.situation(),
                clock.elapsed().toString());
    }

    /** Takes a step, and adds its sentences. Returns null unless the step itself has failed the run. */
    private @Nullable Problem take(Move move, List<String> sentences) {
        Step step = move.step();
        justPolled = step.kind() == Step.Kind.POLLING_JOB;
        Move.Overtaking overtaking = move.overtaking();
        if (step.kind() == Step.Kind.CHOICE) {
            return partners.answer(step, sentences);
        } else if (step.kind().isMessage() && overtaking == null) {
            sentences.addAll(stage.deliver(() -> deliveries.arrive(step)).sentences());
            return null;
        }
        Problem problem;
        if (overtaking != null && step.kind().isMessage()) {
            Step rival = overtaking.rival();
            problem = rival.kind() == Step.Kind.TIMER
                    ? arriveAtLastMoment(step, rival, sentences)
                    : overtakeDelivery(step, meanwhile -> perform(rival, null, meanwhile), sentences);
        } else {
            if (step.kind() == Step.Kind.TIMER) {
                timers.awaitDueDate(step, sentences);
            }
            problem = perform(step, overtaking, sentences);
        }
        sentences.addAll(stage.deliver(deliveries::catchUp));
        return problem;
    }

    /** The timer becomes due during the message's delivery. It overtakes the delivery unless the plugin holds it. */
    private @Nullable Problem arriveAtLastMoment(Step message, Step timer, List<String> sentences) {
        EngineSteps.Work work = engineSteps.of(timer);
        if (timers.awaitLastMoment(timer, sentences)) {
            publishTimes.noteLastMoment(arrivals.messageOf(message), work.elementId());
        }
        Problem problem = overtakeDelivery(
                message,
                meanwhile -> {
                    timers.endLastMoment(timer);
                    if (stage.plugin.holdsTimer(timer.id())) {
                        meanwhile.add(work.title() + " is due, but is held for a message that was published in time.");
                        return null;
                    }
                    return fire(work, null, meanwhile);
                },
                sentences);
        timers.endLastMoment(timer);
        return problem;
    }

    private @Nullable Problem overtakeDelivery(
            Step message, Function<List<String>, @Nullable Problem> rival, List<String> sentences) {
        DeliveryRace race = new DeliveryRace(stage, deliveries);
        Problem problem = race.play(message, rival, sentences);
        repeatedDelivery |= race.wasLost();
        return problem;
    }

    private @Nullable Problem perform(Step step, Move.@Nullable Overtaking overtaking, List<String> sentences) {
        return switch (step.kind()) {
            case ACTION -> act(sentences);
            case USER_TASK -> complete(engineSteps.of(step), sentences);
            case TIMER -> fire(engineSteps.of(step), overtaking, sentences);
            default -> jobs.run(engineSteps.of(step), "runs", overtaking, sentences);
        };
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

    private @Nullable Problem fire(
            EngineSteps.Work timer, Move.@Nullable Overtaking overtaking, List<String> sentences) {
        EngineSteps.Work job = engineSteps.fire(timer);
        if (job == null) {
            sentences.add(timer.title() + " does not fire, because a message has ended its wait.");
            return null;
        }
        coverage.addElement(timer.elementId());
        return jobs.run(job, "fires", overtaking, sentences);
    }

    private static @Nullable Problem attempt(String title, Runnable code) {
        try {
            code.run();
            return null;
        } catch (RuntimeException | AssertionError e) {
            return Problem.thrown(title + " has failed.", e);
        }
    }

    private Optional<Problem> checkEnd() {
        Set<String> cutOff = timers.cutOffInstances();
        return messageChecks
                .undeliverable()
                .or(() -> instanceChecks.unfinishedInstance(cutOff))
                .or(() -> cutOff.isEmpty() ? messageChecks.leftover() : expiryBeforeNextTimer());
    }

    /** A message that lasts until the next timer may yet find its receiver, so it is no leftover. */
    private Optional<Problem> expiryBeforeNextTimer() {
        if (messageChecks.leftover().isEmpty()) {
            return Optional.empty();
        }
        List<String> sentences =
                new ArrayList<>(List.of("The next timer is beyond the test's limit, and does not fire."));
        timers.awaitCutOff(sentences);
        steps.add(String.join("\n", sentences));
        return messageChecks.afterStep();
    }

    private List<FinishedRun.Message> outcomes(Predicate<RunMessage> chosen) {
        return arrivals.arrived().stream()
                .filter(chosen)
                .flatMap(message -> message.outcomes().stream())
                .toList();
    }

    private Optional<Problem> runAssertions() {
        FinishedRun run = new FinishedRun(
                outcomes(message -> true),
                deliveries.delivered(),
                outcomes(message -> message.kind == Step.Kind.ANSWER),
                List.copyOf(steps));
        try {
            scenario.assertions.accept(run);
            return Optional.empty();
        } catch (RuntimeException | AssertionError e) {
            String detail = e instanceof AssertionError && e.getMessage() != null ? e.getMessage() : e.toString();
            return Optional.of(new Problem("Your check has failed.", detail.strip(), e));
        }
    }
}
