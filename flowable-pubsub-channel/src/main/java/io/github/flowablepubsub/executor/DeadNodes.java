package io.github.flowablepubsub.executor;

import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.store.DatabaseFailures;
import io.github.flowablepubsub.store.ExecutorMapper;
import io.github.flowablepubsub.store.ExecutorMapper.Counter;
import io.github.flowablepubsub.store.ExecutorMapper.LockedExecution;
import io.github.flowablepubsub.store.ExecutorMapper.LockedJob;
import io.github.flowablepubsub.store.InboxSession;
import io.github.flowablepubsub.store.InboxTransactions;
import io.github.flowablepubsub.store.LostRaces;
import io.github.flowablepubsub.support.LogLimit;
import io.github.flowablepubsub.support.Texts;
import io.github.flowablepubsub.support.Threads;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.flowable.common.engine.api.Engine;
import org.flowable.common.engine.api.engine.EngineLifecycleListener;
import org.flowable.common.engine.impl.cfg.CommandExecutorImpl;
import org.flowable.engine.impl.cfg.ProcessEngineConfigurationImpl;
import org.flowable.engine.impl.cfg.multitenant.MultiSchemaMultiTenantProcessEngineConfiguration;
import org.flowable.job.service.impl.asyncexecutor.AbstractAsyncExecutor;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Releases the jobs, timers and instance locks of an async executor whose {@link Heartbeat} has stopped. A silent node
 * may be alive, so a job whose transaction is open stays locked ({@link RunningJobs}), and a node that was silent
 * leaves its lost jobs alone ({@link JobOwnership}).
 *
 * <p>Runs as long as the engine, because the executor also runs while the plugin is stopped. Thread safe.
 */
@Internal
public final class DeadNodes implements EngineLifecycleListener {

    private static final Logger log = LoggerFactory.getLogger(DeadNodes.class);

    /** A search for an owner's locks reads all executions, so it is not repeated with every heartbeat. */
    private static final int BEATS_BETWEEN_SEARCHES = 6;

    private final ProcessEngineConfigurationImpl engine;
    private final InboxTransactions transactions;
    private final Duration interval;
    private final boolean releases;
    private final Heartbeat heartbeat;
    private final LogLimit<String> warnings = LogLimit.perMinute(1);

    /** Two threads, so that a long release never delays a heartbeat. */
    private final ScheduledExecutorService threads =
            Executors.newScheduledThreadPool(2, Threads.named("pubsub-heartbeat"));

    private boolean installed;
    private volatile List<Counter> silent = List.of();

    /** The silent nodes that have kept locks, with the turns until the next search for them. */
    private volatile Map<Counter, Integer> keeping = Map.of();

    /**
     * Creates the watcher, which does nothing until it is installed.
     *
     * @param releases false to only report the locks of silent nodes
     */
    public DeadNodes(
            ProcessEngineConfigurationImpl engine,
            InboxTransactions transactions,
            Duration interval,
            boolean releases) {
        this.engine = engine;
        this.transactions = transactions;
        this.interval = interval;
        this.releases = releases;
        this.heartbeat = new Heartbeat(transactions, interval);
    }

    /** Returns after how long a node with this heartbeat interval counts as silent. Its Pub/Sub leases end sooner. */
    public static Duration timeout(Duration interval) {
        return interval.multipliedBy(Heartbeat.BEATS_UNTIL_SILENT);
    }

    /** Call this before {@link ForgottenLocks#install}, which must wrap the failure handler that this adds. */
    public void install() {
        if (!(engine instanceof MultiSchemaMultiTenantProcessEngineConfiguration)
                && engine.getCommandExecutor() instanceof CommandExecutorImpl chain) {
            JobOwnership.install(chain, engine.getJobServiceConfiguration(), heartbeat);
            installed = true;
        }
    }

    @Override
    public void onEngineBuilt(Engine built) {
        if (!installed) {
            return;
        }
        releasePredecessor();
        beat(); // before the executor takes its first job
        for (Runnable task : List.<Runnable>of(this::beat, this::releaseSilent)) {
            var unused = threads.scheduleWithFixedDelay(
                    Threads.surviving(task), interval.toMillis(), interval.toMillis(), TimeUnit.MILLISECONDS);
        }
    }

    /** Removes this node's counter, unless the shutdown has left locks for another node to release. */
    @Override
    public void onEngineClosed(Engine closed) {
        stop();
        if (!installed) {
            return;
        }
        try {
            transactions.call(session -> {
                ExecutorMapper executors = session.executors();
                if (executors.jobsOf(owner()).isEmpty()
                        && executors.timersOf(owner()).isEmpty()) {
                    heartbeat.end();
                    executors.raise(Counter.first(owner())); // locks the row, so that no last heartbeat changes it
                    ownCounter(executors).ifPresent(executors::remove);
                }
                return true;
            });
        } catch (RuntimeException e) {
            log.debug("Can't remove this node's heartbeat; another node will", e);
        }
    }

    /** Ends the heartbeat for good. */
    public void stop() {
        threads.shutdown();
    }

    /** Returns the lock owners that are silent, and have locks that were not released. Never blocks. */
    public Set<String> silentOwners() {
        return keeping.keySet().stream()
                .filter(silent::contains)
                .map(Counter::owner)
                .collect(Collectors.toSet());
    }

    /**
     * Clears the locks of silent nodes that keep a job of a process instance from running, within the caller's
     * transaction. Returns false if there is no such lock, or if the job's transaction is known to be open.
     */
    public boolean unlock(InboxSession session, String instance, String id) {
        if (silent.isEmpty()) {
            return false;
        }
        ExecutorMapper executors = session.executors();
        LockedJob job = executors.lockJob(Texts.inBasicPlane(id));
        if (job == null) {
            LockedJob timer = executors.lockTimer(Texts.inBasicPlane(id));
            return timer != null
                    && instance.equals(timer.instance())
                    && ifSilent(session, timer.owner(), locks -> locks.releaseTimer(id));
        }
        if (!instance.equals(job.instance())) {
            return false;
        }
        boolean unlocked = ifSilent(session, job.owner(), locks -> locks.unlockJob(job));
        LockedExecution locked = job.exclusive() ? executors.lockExecution(instance) : null;
        return (locked != null && ifSilent(session, locked.owner(), locks -> locks.releaseInstance(instance)))
                || unlocked;
    }

    private boolean ifSilent(InboxSession session, @Nullable String owner, Predicate<LockRelease> release) {
        return silent.stream()
                .anyMatch(counter -> counter.owner().equals(owner)
                        && session.executors().lockIfUnchanged(counter) != null
                        && release.test(new LockRelease(session, counter.owner())));
    }

    private void beat() {
        try {
            silent = heartbeat.beat(owner());
        } catch (RuntimeException e) {
            if (heartbeat.isOverdue() && warnings.allows("heartbeat")) {
                log.warn(
                        "This node can't record its heartbeat, so other nodes may take over the jobs that it has not begun: {}",
                        DatabaseFailures.summary(e));
            }
            log.debug("The heartbeat failed", e);
        }
    }

    /**
     * A node with a fixed lock owner continues the counter of its crashed predecessor, which therefore never looks
     * silent. Flowable takes the owner's jobs for abandoned at the start too, but leaves their instances locked.
     */
    private void releasePredecessor() {
        if (releases
                && engine.getAsyncExecutor() instanceof AbstractAsyncExecutor executor
                && executor.isAutoActivate()
                && !executor.isActive()
                && executor.getConfiguration().isUnlockOwnedJobs()) {
            try {
                transactions.call(session -> ownCounter(session.executors())).ifPresent(this::release);
            } catch (RuntimeException e) {
                log.warn("Can't release the locks of this node's last run: {}", DatabaseFailures.summary(e));
            }
        }
    }

    private void releaseSilent() {
        Map<Counter, Integer> next = new HashMap<>();
        for (Counter counter : silent) {
            int turns = keeping.getOrDefault(counter, 0);
            try {
                Result result = turns > 1 ? Result.KEPT : release(counter);
                if (result == Result.KEPT) {
                    next.put(counter, turns > 1 ? turns - 1 : BEATS_BETWEEN_SEARCHES);
                } else if (result == Result.INTERRUPTED && turns > 0) {
                    next.put(counter, turns);
                }
            } catch (RuntimeException e) {
                next.put(counter, BEATS_BETWEEN_SEARCHES);
                warnOfFailure(counter, e);
            }
        }
        keeping = next;
    }

    private enum Result {
        RELEASED,
        KEPT,
        /** The owner is back, or another node is releasing its locks. */
        INTERRUPTED
    }

    /** Releases each lock in a transaction of its own, and removes the counter once no lock is left. */
    private Result release(Counter counter) {
        int released = 0;
        int kept = 0;
        for (Predicate<LockRelease> lock : transactions.call(session -> locksOf(counter.owner(), session))) {
            Result result = releases ? release(counter, lock) : Result.KEPT;
            if (result == Result.INTERRUPTED) {
                report(counter, released);
                return result;
            }
            released += result == Result.RELEASED ? 1 : 0;
            kept += result == Result.KEPT ? 1 : 0;
        }
        report(counter, released);
        if (kept == 0) {
            return release(counter, locks -> {
                locks.session().executors().remove(counter);
                return true;
            });
        }
        if (!keeping.containsKey(counter)) {
            log.warn(
                    "The node with lock owner {} is silent, and keeps {} locks of jobs, timers or instances. See"
                            + " docs/troubleshooting.md#a-node-has-died",
                    Texts.printable(counter.owner()),
                    kept);
        }
        return Result.KEPT;
    }

    private Result release(Counter counter, Predicate<LockRelease> lock) {
        try {
            return transactions.call(session -> {
                if (session.executors().lockIfUnchanged(counter) == null) {
                    return Result.INTERRUPTED;
                }
                return lock.test(new LockRelease(session, counter.owner())) ? Result.RELEASED : Result.KEPT;
            });
        } catch (RuntimeException e) {
            if (DatabaseFailures.isDatabasesFault(e) && !LostRaces.isLost(e)) {
                throw e;
            }
            warnOfFailure(counter, e); // such as an unreadable definition, which must not hold up the other jobs
            return Result.KEPT;
        }
    }

    /** Returns a release for each lock. Instances come last, because their locks show which jobs have begun. */
    private List<Predicate<LockRelease>> locksOf(String owner, InboxSession session) {
        List<Predicate<LockRelease>> all = new ArrayList<>();
        for (LockedJob job : session.executors().jobsOf(owner)) {
            all.add(locks -> RunningJobs.showsWhileRunning(job.exclusive(), job.handler())
                    && locks.releaseJob(job.id(), engine.getJobServiceConfiguration()));
        }
        // Under the global acquire lock, a paused node would later fire its timers without checking their revision.
        boolean checksTimers = !(engine.getAsyncExecutor() instanceof AbstractAsyncExecutor executor
                && executor.isGlobalAcquireLockEnabled());
        for (String timer : session.executors().timersOf(owner)) {
            all.add(locks -> checksTimers && locks.releaseTimer(timer));
        }
        for (String instance : session.executors().instancesOf(owner)) {
            all.add(locks -> locks.releaseInstance(instance));
        }
        return all;
    }

    private static void report(Counter counter, int released) {
        if (released > 0) {
            log.warn(
                    "The node with lock owner {} is silent, so {} of its locks were released. A step whose transaction"
                            + " was lost begins again",
                    Texts.printable(counter.owner()),
                    released);
        }
    }

    private void warnOfFailure(Counter counter, RuntimeException failure) {
        if (warnings.allows("release")) {
            log.warn(
                    "Can't release a lock of the silent node with lock owner {}, and will try again: {}",
                    Texts.printable(counter.owner()),
                    DatabaseFailures.summary(failure));
        }
    }

    private Optional<Counter> ownCounter(ExecutorMapper executors) {
        return executors.counters().stream()
                .filter(counter -> counter.owner().equals(owner()))
                .findAny();
    }

    private String owner() {
        return engine.getAsyncExecutor().getLockOwner();
    }
}
