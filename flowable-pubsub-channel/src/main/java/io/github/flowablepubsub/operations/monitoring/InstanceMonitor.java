package io.github.flowablepubsub.operations.monitoring;

import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.channel.ChannelRegistry;
import io.github.flowablepubsub.events.EventPublisher;
import io.github.flowablepubsub.modelcheck.ModelFinding;
import io.github.flowablepubsub.operations.CheckStatus;
import io.github.flowablepubsub.operations.CheckStatus.Kind;
import io.github.flowablepubsub.operations.FailedJobs;
import io.github.flowablepubsub.operations.InstanceStatus;
import io.github.flowablepubsub.operations.InstanceStatus.JobBacklog;
import io.github.flowablepubsub.operations.Sends;
import io.github.flowablepubsub.operations.instances.FailedJobGroups;
import io.github.flowablepubsub.operations.instances.PendingJobQuery;
import io.github.flowablepubsub.operations.instances.SendQuery;
import io.github.flowablepubsub.store.InboxSession;
import io.github.flowablepubsub.store.InboxTransactions;
import io.github.flowablepubsub.store.ProgressMapper.StrandedScope;
import io.github.flowablepubsub.store.StatementTimeout;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Holds the periodic checks of a node, and puts their last results together. Each check runs, fails and keeps its result
 * on its own. Thread safe.
 */
@Internal
public final class InstanceMonitor {

    /** The longest time for which one check lets the next one wait. */
    private static final Duration TURN = Duration.ofSeconds(2);

    private record Unsent(List<Sends.Channel> channels, Map<String, Duration> pendingAges) {
        static final Unsent NONE = new Unsent(List.of(), Map.of());
    }

    private final Map<Kind, PeriodicCheck<?>> checks = new EnumMap<>(Kind.class);
    private final List<Runnable> listeners = new CopyOnWriteArrayList<>();
    private final CheckLock lock = new CheckLock(TURN);
    private final LateJobCheck lateJobCheck;
    private final PeriodicCheck<OverdueCheck.Result> overdue;
    private final PeriodicCheck<Unsent> unsent;
    private final PeriodicCheck<FailedJobs.Counts> failedJobs;
    private final PeriodicCheck<JobBacklog> lateJobs;
    private final PeriodicCheck<StrandedCheck.Result> stranded;

    /** The time after which a run counts as hanging, and a statement is cancelled. */
    private volatile Duration hangsAfter = Duration.ofMinutes(1);

    private volatile Predicate<List<StrandedScope>> repair = scopes -> false;

    public InstanceMonitor(
            InboxTransactions transactions,
            ChannelRegistry channels,
            EventPublisher events,
            Supplier<List<ModelFinding>> modelCheck,
            Supplier<Set<String>> silentOwners) {
        lateJobCheck = new LateJobCheck(transactions, channels, silentOwners);
        overdue =
                add(Kind.OVERDUE_INSTANCES, new OverdueCheck(transactions, channels, events), OverdueCheck.Result.NONE);
        unsent = add(Kind.UNSENT_EVENTS, counting(transactions, InstanceMonitor::countUnsent), Unsent.NONE);
        failedJobs = add(
                Kind.FAILED_JOBS,
                counting(transactions, session -> new FailedJobGroups(session, channels).counts()),
                FailedJobs.Counts.NONE);
        lateJobs = add(Kind.LATE_JOBS, lateJobCheck, JobBacklog.NONE);
        stranded = add(
                Kind.STRANDED_INSTANCES,
                new StrandedCheck(transactions, channels, scopes -> repair.test(scopes)),
                StrandedCheck.Result.NONE);
        add(Kind.MODEL_ERRORS, reported -> Check.Findings.of(modelCheck.get()), List.of());
    }

    private <R> PeriodicCheck<R> add(Kind kind, Check<R> check, R none) {
        PeriodicCheck<R> periodic = new PeriodicCheck<>(kind, check, none);
        checks.put(kind, periodic);
        return periodic;
    }

    private static <R> Check<R> counting(InboxTransactions transactions, Function<InboxSession, R> query) {
        return reported -> Check.Findings.of(transactions.call(query));
    }

    private static Unsent countUnsent(InboxSession session) {
        SendQuery sends = new SendQuery(session);
        return new Unsent(sends.find(null, null, 0).channels(), sends.pendingAges());
    }

    /** Runs one check on this thread, when it is that check's turn. A failure is rethrown. */
    public void run(Kind kind) throws InterruptedException {
        PeriodicCheck<?> check = Objects.requireNonNull(checks.get(kind));
        check.due();
        try {
            lock.run(() -> StatementTimeout.during(hangsAfter, check::run));
        } finally {
            notifyListeners();
        }
    }

    /** Hands the stranded scopes to {@link EmptyScopes#end} or the like before they are counted. */
    public void setRepair(Predicate<List<StrandedScope>> repair) {
        this.repair = repair;
    }

    /** Adds a listener for {@link #notifyListeners}. */
    public void addListener(Runnable listener) {
        listeners.add(listener);
    }

    /** Reports that a check's result or state may have changed. Call it regularly, because a check hangs silently. */
    public void notifyListeners() {
        listeners.forEach(Runnable::run);
    }

    /** Notes that the checks are no longer run. Never blocks. */
    public void stopped() {
        checks.values().forEach(PeriodicCheck::stopped);
        notifyListeners();
    }

    /** Returns the last result of each check. Never blocks. */
    public InstanceStatus status() {
        OverdueCheck.Result waits = overdue.result();
        Unsent sends = unsent.result();
        StrandedCheck.Result instances = stranded.result();
        return new InstanceStatus(
                waits.byChannel(),
                sends.channels(),
                sends.pendingAges(),
                failedJobs.result(),
                waits.notCounted(),
                lateJobs.result(),
                instances.count(),
                instances.check());
    }

    /** Returns whether a check has a recent result. Never blocks. */
    public CheckStatus status(Kind kind) {
        return Objects.requireNonNull(checks.get(kind)).status(hangsAfter);
    }

    /** Returns a query that knows how long the jobs of the last check have been due. */
    public PendingJobQuery pendingJobs(InboxSession session) {
        return lateJobCheck.query(session);
    }

    /** Changes the time after which a run counts as hanging, so that a test need not wait for a minute. */
    public void setHangsAfter(Duration time) {
        hangsAfter = time;
    }
}
