package io.github.flowablepubsub.engine.timers;

import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.channel.ChannelRegistry;
import io.github.flowablepubsub.inbox.ChannelId;
import io.github.flowablepubsub.model.definitions.Definitions;
import io.github.flowablepubsub.operations.HeldTimer;
import io.github.flowablepubsub.operations.PendingJob;
import io.github.flowablepubsub.store.AfterCommit;
import io.github.flowablepubsub.store.DatabaseFailures;
import io.github.flowablepubsub.store.InboxSession;
import io.github.flowablepubsub.store.InboxTransactions;
import io.github.flowablepubsub.store.TimerMapper.Timer;
import io.github.flowablepubsub.support.LogLimit;
import io.github.flowablepubsub.support.Threads;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.flowable.engine.impl.cfg.ProcessEngineConfigurationImpl;
import org.flowable.engine.impl.persistence.entity.ExecutionEntity;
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

    private final ProcessEngineConfigurationImpl engine;
    private final InboxTransactions transactions;
    private final ChannelRegistry channels;
    private final ChannelBacklogs backlogs;
    private final ScheduledExecutorService scheduler;
    private final AtomicBoolean scheduled = new AtomicBoolean();
    private final AtomicBoolean wanted = new AtomicBoolean();
    private final LogLimit<String> failures = LogLimit.perMinute(1);

    /** The causes that the last check has found, by job id. Only one check runs at a time. */
    private volatile Map<String, Hold> known = Map.of();

    private volatile HeldTimer.Summary summary = HeldTimer.Summary.NONE;

    public TimerHolds(
            ProcessEngineConfigurationImpl engine,
            InboxTransactions transactions,
            ChannelRegistry channels,
            ChannelBacklogs backlogs,
            ScheduledExecutorService scheduler) {
        this.engine = engine;
        this.transactions = transactions;
        this.channels = channels;
        this.backlogs = backlogs;
        this.scheduler = scheduler;
    }

    HoldRule rule(InboxSession session) {
        return new HoldRule(session, channels, backlogs);
    }

    /** Holds a timer in the transaction that would have fired it. */
    void hold(InboxSession session, JobEntity job, Hold hold) {
        if (session.timers().hold(job.getId(), job.getRevision(), now().plus(LOCK_TIME)) == 1) {
            log.debug("Timer {} of instance {} is held: {}", job.getId(), job.getProcessInstanceId(), hold);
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
        Map<String, Hold> holds = timers.isEmpty()
                ? new HashMap<>()
                : transactions.call(session -> rule(session).lasting(timers, known));
        Instant extendBefore = now().plus(LOCK_TIME.dividedBy(2));
        for (Timer timer : timers) {
            if (holds.get(timer.job()) == null || timer.lockedUntil().isBefore(extendBefore)) {
                holds.remove(timer.job());
                transactions.call(session -> review(session, timer)).ifPresent(hold -> holds.put(timer.job(), hold));
            }
        }
        known = holds;
        summarize(
                timers.stream().filter(timer -> holds.containsKey(timer.job())).toList());
    }

    private Optional<Hold> review(InboxSession session, Timer timer) {
        Optional<Hold> hold = rule(session).hold(timer.execution(), timer.due());
        Instant now = now();
        if (hold.isEmpty()) {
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
                    "Timer held: instance {} has had a due timer since {}, which waits for a message or a channel."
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
                .flatMap(timer -> rule.hold(timer.execution(), timer.due()).map(hold -> describe(timer, hold)).stream())
                .toList();
    }

    private HeldTimer describe(Timer timer, Hold hold) {
        ExecutionEntity execution = engine.getExecutionEntityManager().findById(timer.execution());
        ChannelId channel = hold.channel();
        return new HeldTimer(
                timer.job(),
                timer.instance(),
                execution.getActivityId(),
                new Definitions().activityName(execution.getProcessDefinitionId(), execution.getActivityId()),
                timer.due(),
                hold.cause(),
                channel == null ? null : channel.key(),
                hold.cause() == HeldTimer.Cause.MESSAGE ? hold.row() : null);
    }

    /** Returns whether an open message holds the timer with this job id, or will hold it once the timer is due. */
    public boolean hasTimelyMessage(String jobId) {
        return transactions.call(session -> {
            var jobs = engine.getJobServiceConfiguration();
            Job job = Optional.<Job>ofNullable(jobs.getTimerJobEntityManager().findById(jobId))
                    .orElseGet(() -> jobs.getJobEntityManager().findById(jobId));
            return job != null
                    && TimerGate.firesTimerEvent(job)
                    && rule(session)
                            .timelyMessage(
                                    job.getExecutionId(), job.getDuedate().toInstant())
                            .isPresent();
        });
    }

    private Instant now() {
        return engine.getClock().getCurrentTime().toInstant();
    }
}
