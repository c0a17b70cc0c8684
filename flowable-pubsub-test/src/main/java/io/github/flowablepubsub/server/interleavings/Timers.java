package io.github.flowablepubsub.server.interleavings;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.flowable.job.api.Job;

/** Decides which timers of a run can fire next, and moves the run's clock to them. */
final class Timers {

    /**
     * A timer of one of the run's instances.
     *
     * @param time the time of the run at which it is due
     */
    private record Timer(Job job, Duration time) {

        Instant dueDate() {
            return job.getDuedate().toInstant();
        }
    }

    private final Stage stage;
    private final Scenario scenario;
    private final RunClock clock;
    private final Arrivals arrivals;
    private final Deliveries deliveries;
    private final JobSteps jobs;
    private final ModelNames names;

    private final List<String> listedLeft;
    private final Map<String, Timer> known = new HashMap<>();

    /** The timers as last read. */
    private List<Timer> current = List.of();

    private int fired;

    Timers(
            Stage stage,
            Scenario scenario,
            RunClock clock,
            Arrivals arrivals,
            Deliveries deliveries,
            JobSteps jobs,
            ModelNames names) {
        this.stage = stage;
        this.scenario = scenario;
        this.clock = clock;
        this.arrivals = arrivals;
        this.deliveries = deliveries;
        this.jobs = jobs;
        this.names = names;
        this.listedLeft = new ArrayList<>(scenario.timers);
    }

    /**
     * Returns the timers that can fire now. They are all due at the same time.
     *
     * @param others the other possible steps
     */
    List<Job> possible(List<Step> others) {
        if (!scenario.firesTimers()) {
            return List.of();
        }
        current = stage.engine.getManagementService().createTimerJobQuery().list().stream()
                .filter(job -> job.getDuedate() != null && names.observer().isOfRun(job.getProcessInstanceId()))
                .map(this::timerOf)
                .toList();
        List<Timer> allowed = current.stream().filter(this::mayFire).toList();
        Optional<Duration> next = earliest(allowed).map(Timer::time).filter(time -> mayMoveTo(time, others));
        return allowed.stream()
                .filter(timer -> next.equals(Optional.of(timer.time())))
                .map(Timer::job)
                .filter(job -> !stage.plugin.holdsTimer(job.getId()))
                .toList();
    }

    private Timer timerOf(Job job) {
        return known.computeIfAbsent(job.getId(), id -> new Timer(job, clock.timeOf(job)));
    }

    /**
     * Returns whether the timer of this execution is firing, or is due and may fire. A delivery asks this, and may have
     * to yield to a timer that the same step has created.
     */
    boolean firesBeforeTimePasses(String execution) {
        return scenario.firesTimers()
                && stage.engine.getManagementService().createTimerJobQuery().executionId(execution).list().stream()
                        .filter(job -> job.getDuedate() != null)
                        .map(this::timerOf)
                        .allMatch(timer -> mayFire(timer) && timer.time().compareTo(clock.elapsed()) <= 0);
    }

    private static Optional<Timer> earliest(List<Timer> timers) {
        return timers.stream().min(Comparator.comparing(Timer::time));
    }

    private boolean mayFire(Timer timer) {
        return listedLeft.contains(timer.job().getElementId())
                || (scenario.firesAllTimers()
                        && (scenario.timeLimit == null || timer.time().compareTo(scenario.timeLimit) <= 0)
                        && (scenario.timerLimit == null || fired < scenario.timerLimit));
    }

    /**
     * Rules out the runs that would fail only because something has lagged for days: a message must not expire while the
     * engine has work to do, nor a repeat outlast the deduplication window.
     */
    private boolean mayMoveTo(Duration time, List<Step> others) {
        Duration span = time.minus(clock.elapsed());
        if (span.compareTo(Duration.ZERO) <= 0) {
            return true;
        }
        boolean engineIsBusy = others.stream()
                .map(Step::kind)
                .anyMatch(Set.of(Step.Kind.JOB, Step.Kind.POLLING_JOB, Step.Kind.SENT)::contains);
        return !arrivals.isAnswerDueBy(time)
                && !(engineIsBusy
                        && deliveries.find(row -> row.expiresWithin(span)).isPresent())
                && others.stream().noneMatch(this::leadsToRepeat);
    }

    /** A job that has lost a race may send its event again. */
    private boolean leadsToRepeat(Step step) {
        return step.kind().isMessage()
                ? arrivals.withFollowers(arrivals.messageOf(step)).anyMatch(this::isRepeat)
                : jobs.hasLostRace(step);
    }

    private boolean isRepeat(RunMessage message) {
        return message.id == null
                && arrivals.sourcesOf(message).stream()
                        .anyMatch(source -> !arrivals.withSameDeduplicationKey(message, source)
                                .isEmpty());
    }

    /** Moves the clock to a possible timer's due date, and lets the messages expire whose time to live ends by then. */
    void awaitDueDate(Step timer, List<String> sentences) {
        moveTo(Objects.requireNonNull(known.get(timer.id())), sentences);
    }

    /** Does what {@link #awaitDueDate} does, but stops a moment earlier. Returns false if the timer is due already. */
    boolean awaitLastMoment(Step step, List<String> sentences) {
        Timer timer = Objects.requireNonNull(known.get(step.id()));
        boolean isAhead = clock.moveToJustBefore(timer.time(), timer.dueDate(), sentences);
        sentences.addAll(stage.deliver(deliveries::catchUp));
        return isAhead;
    }

    void endLastMoment(Step timer) {
        clock.pass(Objects.requireNonNull(known.get(timer.id())).dueDate());
    }

    private void moveTo(Timer timer, List<String> sentences) {
        clock.moveTo(timer.time(), timer.dueDate(), sentences);
        sentences.addAll(stage.deliver(deliveries::catchUp));
    }

    boolean hasFired() {
        return fired > 0;
    }

    void noteFired(String elementId) {
        listedLeft.remove(elementId);
        fired++;
    }

    /**
     * Returns the root instances that would go on if {@code allTimers} had no limit. Call this when no step is possible.
     */
    Set<String> cutOffInstances() {
        return cutOff().stream()
                .map(timer -> names.rootOf(timer.job().getProcessInstanceId()))
                .collect(Collectors.toSet());
    }

    /** Moves the clock to the first timer beyond the limit, which shows whether the waiting messages last until then. */
    void awaitCutOff(List<String> sentences) {
        earliest(cutOff()).ifPresent(timer -> moveTo(timer, sentences));
    }

    private List<Timer> cutOff() {
        return current.stream()
                .filter(timer -> scenario.firesAllTimers() && !mayFire(timer))
                .toList();
    }
}
