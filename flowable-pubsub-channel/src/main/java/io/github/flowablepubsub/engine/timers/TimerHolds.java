package io.github.flowablepubsub.engine.timers;

import com.google.common.collect.Iterables;
import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.channel.ChannelRegistry;
import io.github.flowablepubsub.delivery.correlation.OlderMessages;
import io.github.flowablepubsub.inbox.ChannelId;
import io.github.flowablepubsub.model.timers.InterruptedWaits;
import io.github.flowablepubsub.model.timers.WantedWaits;
import io.github.flowablepubsub.operations.HeldTimer;
import io.github.flowablepubsub.operations.PendingJob;
import io.github.flowablepubsub.store.AfterCommit;
import io.github.flowablepubsub.store.DatabaseFailures;
import io.github.flowablepubsub.store.InboxSession;
import io.github.flowablepubsub.store.InboxTransactions;
import io.github.flowablepubsub.store.TimerMapper.DueTimer;
import io.github.flowablepubsub.store.TimerMapper.RowVersion;
import io.github.flowablepubsub.store.TimerMapper.Timer;
import io.github.flowablepubsub.support.LogLimit;
import io.github.flowablepubsub.support.Threads;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import org.flowable.engine.impl.cfg.ProcessEngineConfigurationImpl;
import org.flowable.job.api.Job;
import org.flowable.job.service.impl.persistence.entity.JobEntity;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the held timers of all nodes locked, and gives each back to Flowable's executors when its hold ends. Any node
 * may release a timer, because the executor that takes it asks the rule again. Thread safe.
 */
@Internal
public final class TimerHolds {

    private static final Logger log = LoggerFactory.getLogger(TimerHolds.class);

    /** The interval at which {@link #checkSoon} is to be called, to find the timers that other nodes have held. */
    public static final Duration SEARCH_INTERVAL = Duration.ofSeconds(10);

    private static final Duration CHECK_INTERVAL = Duration.ofSeconds(1);

    /** If no node extends a hold, as after the plugin's removal, Flowable frees the timer when this lock expires. */
    private static final Duration LOCK_TIME = Duration.ofMinutes(10);

    private static final int ROWS_PER_QUERY = 500;

    private final ProcessEngineConfigurationImpl engine;
    private final InboxTransactions transactions;
    private final ChannelRegistry channels;
    private final ChannelBacklogs backlogs;
    private final OlderMessages older;
    private final ScheduledExecutorService scheduler;
    private final AtomicBoolean scheduled = new AtomicBoolean();
    private final AtomicBoolean wanted = new AtomicBoolean();
    private final LogLimit<String> failures = LogLimit.perMinute(1);

    /** The causes that the last check has found, by job id. Only one check runs at a time. */
    private volatile Map<String, Hold> known = Map.of();

    /** The rows that held timers, as they were before the last check asked the rule. */
    private volatile Set<RowVersion> judged = Set.of();

    private volatile HeldTimer.Summary summary = HeldTimer.Summary.NONE;

    public TimerHolds(
            ProcessEngineConfigurationImpl engine,
            InboxTransactions transactions,
            ChannelRegistry channels,
            ChannelBacklogs backlogs,
            OlderMessages older,
            ScheduledExecutorService scheduler) {
        this.engine = engine;
        this.transactions = transactions;
        this.channels = channels;
        this.backlogs = backlogs;
        this.older = older;
        this.scheduler = scheduler;
    }

    HoldRule rule(InboxSession session) {
        return new HoldRule(session, channels, backlogs, older);
    }

    /** Asks the rule in a transaction of its own. */
    Optional<Hold> decide(DueTimer timer) {
        return transactions.call(session -> rule(session).hold(timer));
    }

    /** Holds a timer in the transaction that would have fired it. */
    void hold(InboxSession session, JobEntity job, Hold hold) {
        if (session.timers().hold(job.getId(), job.getRevision(), now().plus(LOCK_TIME)) == 1) {
            log.debug("Timer {} is held: {}", job.getId(), hold);
            AfterCommit.run(this::checkSoon);
        }
    }

    /**
     * Checks the held timers in a second, and then every second until none is left. That also works while the plugin
     * is stopped, because Flowable's executor runs then too. Never blocks.
     */
    public void checkSoon() {
        wanted.set(true);
        if (scheduled.compareAndSet(false, true)) {
            try {
                var unused = scheduler.schedule(
                        Threads.surviving(this::checkAndRepeat), CHECK_INTERVAL.toMillis(), TimeUnit.MILLISECONDS);
            } catch (RejectedExecutionException e) {
                log.debug("The engine is closed", e);
            }
        }
    }

    private void checkAndRepeat() {
        wanted.set(false);
        try {
            check();
        } catch (RuntimeException e) {
            if (!scheduler.isShutdown() && failures.allows("check")) {
                log.warn("Can't check the held timers; trying again: {}", DatabaseFailures.summary(e));
            }
        } finally {
            scheduled.set(false);
            if (!known.isEmpty() || wanted.get()) {
                checkSoon();
            }
        }
    }

    private void check() {
        List<Timer> timers = transactions.call(session -> session.timers().held(null));
        Set<RowVersion> rows = new HashSet<>();
        Map<String, Hold> holds =
                timers.isEmpty() ? new HashMap<>() : transactions.call(session -> lasting(session, timers, rows));
        Instant extendBefore = now().plus(LOCK_TIME.dividedBy(2));
        for (Timer timer : timers) {
            if (holds.get(timer.job()) == null || timer.lockedUntil().isBefore(extendBefore)) {
                holds.remove(timer.job());
                transactions.call(session -> review(session, timer)).ifPresent(hold -> holds.put(timer.job(), hold));
            }
        }
        known = holds;
        judged = rows;
        summarize(
                timers.stream().filter(timer -> holds.containsKey(timer.job())).toList());
    }

    /**
     * Returns those of the known holds, by job id, whose cause has not changed. It runs no query for each timer, because
     * thousands may be held for hours.
     *
     * @param rows gets the versions of the rows that hold timers
     */
    private Map<String, Hold> lasting(InboxSession session, List<Timer> timers, Set<RowVersion> rows) {
        Set<Long> ids =
                known.values().stream().map(Hold::row).filter(Objects::nonNull).collect(Collectors.toSet());
        Iterables.partition(ids, ROWS_PER_QUERY)
                .forEach(some -> rows.addAll(session.timers().versions(some)));
        Set<Long> unchanged =
                rows.stream().filter(judged::contains).map(RowVersion::row).collect(Collectors.toSet());
        HoldRule rule = rule(session);
        Map<String, Hold> lasting = new HashMap<>();
        for (Timer timer : timers) {
            Hold hold = known.get(timer.job());
            if (hold != null && hold.channel() != null) {
                channels.find(hold.channel())
                        .flatMap(channel -> hold.isInGrace() || unchanged.contains(hold.row())
                                ? Optional.of(hold)
                                : rule.byChannel(channel, timer.due()))
                        .ifPresent(still -> lasting.put(timer.job(), still));
            }
        }
        return lasting;
    }

    private Optional<Hold> review(InboxSession session, Timer timer) {
        Optional<Hold> hold = rule(session).hold(timer.event());
        Instant now = now();
        if (hold.isEmpty() && InterruptedWaits.isObsolete(timer.event())) {
            // Flowable would have deleted the timer with its listener, if we had not held it. The job could only fail.
            var jobs = engine.getJobServiceConfiguration().getJobEntityManager();
            Optional.ofNullable(jobs.findById(timer.job())).ifPresent(job -> jobs.delete(job, false));
        } else if (hold.isEmpty()) {
            session.timers().release(timer.job(), now);
        } else if (timer.lockedUntil().isBefore(now.plus(LOCK_TIME.dividedBy(2)))) {
            session.timers().extend(timer.job(), now.plus(LOCK_TIME));
        }
        return hold;
    }

    private void summarize(List<Timer> held) {
        if (held.isEmpty()) {
            summary = HeldTimer.Summary.NONE;
            return;
        }
        Timer oldest = held.get(0);
        Duration age = Duration.between(oldest.due(), now());
        if (age.compareTo(PendingJob.LATE_AFTER) > 0 && summary.age().compareTo(PendingJob.LATE_AFTER) <= 0) {
            log.warn(
                    "Timer held: instance {} has had a due timer since {}, which waits for a channel, or for a message that may be parked."
                            + " Search for the instance in the console. Held timers in all: {}",
                    oldest.instance(),
                    oldest.due(),
                    held.size());
        }
        summary = new HeldTimer.Summary(held.size(), age);
    }

    /** Returns the result of the last check. Never blocks. */
    public HeldTimer.Summary summary() {
        return summary;
    }

    /** Returns the held timers of these instances with their causes, oldest first. Leaves out a hold that has just ended. */
    public List<HeldTimer> of(InboxSession session, Collection<String> instances, int limit) {
        if (instances.isEmpty()) {
            return List.of();
        }
        HoldRule rule = rule(session);
        return session.timers().held(instances).stream()
                .limit(limit)
                .flatMap(timer -> rule.hold(timer.event()).flatMap(hold -> describe(session, timer, hold)).stream())
                .toList();
    }

    private static Optional<HeldTimer> describe(InboxSession session, Timer timer, Hold hold) {
        ChannelId channel = hold.channel();
        return InterruptedWaits.of(timer.event(), WantedWaits.NONE, session.timers())
                .map(deadline -> new HeldTimer(
                        timer.job(),
                        timer.instance(),
                        deadline.activity(),
                        deadline.name(),
                        timer.due(),
                        hold.cause(),
                        channel == null ? null : channel.key(),
                        hold.row()));
    }

    /** Returns whether a message of the inbox holds the timer with this job id, or will hold it once the timer is due. */
    public boolean hasTimelyMessage(String jobId) {
        return transactions.call(session -> {
            var jobs = engine.getJobServiceConfiguration();
            Job job = Optional.<Job>ofNullable(jobs.getTimerJobEntityManager().findById(jobId))
                    .orElseGet(() -> jobs.getJobEntityManager().findById(jobId));
            DueTimer timer = job == null ? null : TimerGate.timerOf(job);
            return timer != null && rule(session).timelyMessage(timer).isPresent();
        });
    }

    private Instant now() {
        return engine.getClock().getCurrentTime().toInstant();
    }
}
