package io.github.flowablepubsub.engine;

import com.google.common.collect.Comparators;
import io.github.flowablepubsub.channel.ChannelConfigReader;
import io.github.flowablepubsub.channel.ChannelPolicy;
import io.github.flowablepubsub.delivery.correlation.TimerExecutors;
import io.github.flowablepubsub.delivery.relay.Relay;
import io.github.flowablepubsub.engine.timers.TimerHolds;
import io.github.flowablepubsub.operations.CheckStatus.Kind;
import io.github.flowablepubsub.operations.monitoring.EmptyScopes;
import io.github.flowablepubsub.operations.monitoring.InstanceMonitor;
import io.github.flowablepubsub.operations.retention.Retention;
import io.github.flowablepubsub.store.DatabaseFailures;
import io.github.flowablepubsub.subscriber.ConsumerManager;
import io.github.flowablepubsub.subscriber.ConsumerPauses;
import io.github.flowablepubsub.subscriber.Watermarks;
import io.github.flowablepubsub.support.Threads;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs all recurring background tasks of a node. Each start of the plugin creates a new instance. */
final class BackgroundTasks {

    private static final Logger log = LoggerFactory.getLogger(PubSubRuntime.class);

    private static final Duration READ_PAUSES = Duration.ofSeconds(5);

    /**
     * The periodic checks run once per this many refreshes of the paused channels. That is at least every 30 seconds, so
     * an overdue instance is reported within a minute.
     */
    private static final int PAUSE_READS_PER_INSTANCE_CHECK = 6;

    /** The check for stranded instances reads all executions, so by default it runs only every five minutes. */
    private static final int PAUSE_READS_PER_STRANDED_CHECK = 60;

    private static final Duration CHECK_TICK = Duration.ofMillis(500);
    private static final Duration MARK_INTERVAL = Duration.ofSeconds(1);
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(2);

    /** One iteration of a background loop, including its wait for more work. */
    private interface Pass {
        void run() throws InterruptedException;
    }

    private final ScheduledExecutorService scheduler;
    private final InstanceMonitor monitor;
    private final List<Thread> loops = new CopyOnWriteArrayList<>();
    private final List<Future<?>> scheduled = new ArrayList<>();
    private volatile boolean stopped;

    BackgroundTasks(ScheduledExecutorService scheduler, InstanceMonitor monitor) {
        this.monitor = monitor;
        this.scheduler = scheduler;
    }

    void start(Components node, ChannelRefresh channels, SetupWarnings warnings) {
        PubSubSettings settings = node.settings;
        Duration sweep = settings.sweepInterval;
        Duration fullSweep = sweep.multipliedBy(Relay.SWEEPS_PER_FULL_SWEEP);
        Duration pauses = Comparators.min(READ_PAUSES, sweep);

        // Each loop has a thread of its own, because the watchdog must never wait for the database.
        loop("pubsub-wake-up", node.wakeUps::awaitAndWake);
        loop("pubsub-sweep", node.relay::sweepAndWait);
        loop("pubsub-watchdog", () -> {
            node.relay.resize();
            node.delivery.running().watch();
            TimeUnit.MILLISECONDS.sleep(Relay.RESIZE_INTERVAL.toMillis());
        });
        loop("pubsub-watermarks", () -> {
            node.watermarks.refresh();
            TimeUnit.MILLISECONDS.sleep(Watermarks.INTERVAL.toMillis());
        });

        if (settings.relayEnabled) { // any other node may lack the beans of the steps that follow a scope
            EmptyScopes emptyScopes = new EmptyScopes(node.transactions, node.delivery.correlator());
            monitor.setRepair(scopes -> !node.drivenByTestKit && emptyScopes.end(scopes));
        }
        for (Kind check : Kind.values()) {
            monitor(check, pauses, check == Kind.MODEL_ERRORS ? node.modelCheck::isDue : () -> false);
        }
        every(CHECK_TICK, "report the states of the periodic checks", monitor::notifyListeners);

        every(MARK_INTERVAL, "mark long deliveries", () -> node.delivery
                .running()
                .markLongRunning(node.transactions));
        every(pauses, "read the paused channels", node.paused::refresh);
        every(sweep, "compare parked messages with their dead-letter jobs", () -> node.jobs.compare(node.transactions));
        every(TimerHolds.SEARCH_INTERVAL, "search for held timers", node.timerHolds::checkSoon);
        every(TimerExecutors.INTERVAL, "announce the async executor", () -> {
            if (!node.channels.all().isEmpty()) {
                node.timerExecutors.announce(node.transactions);
            }
        });
        every(fullSweep, "read the deployed channels", channels::refresh);
        every(fullSweep, "read the channels of other tenants' schemas", channels::reportOtherSchemas);
        every(fullSweep, fullSweep, "check that commits are durable", node.transactions::checkDurability);
        every(fullSweep, "summarize the log", node.delivery.reporter()::summarize);
        every(fullSweep, "summarize the cancelled jobs", node.cancelledJobs::summarize);
        every(fullSweep, fullSweep, "check the async executor", warnings::checkExecutor);

        if (settings.retentionEnabled) {
            Retention retention = new Retention(node.transactions, settings.archiveHooks);
            ChannelPolicy undeployed =
                    new ChannelConfigReader(settings.placeholders, settings.channelDefaults).defaultPolicy();
            every(
                    settings.retentionInterval,
                    "clear and remove finished messages",
                    () -> retention.run(node.channels, undeployed));
            every(
                    settings.retentionInterval,
                    "remove old audit entries",
                    () -> retention.purgeAudit(settings.auditRetention));
        }
        if (settings.subscriberEnabled) {
            every(ConsumerPauses.INTERVAL, "count the backlog of channels", node.consumerPauses::refresh);
            every(ConsumerManager.CHECK_INTERVAL, "check the consumers", node.consumers::checkConsumers);
        }
    }

    /** Interrupts all tasks, and waits briefly for the background threads to end. */
    void stop() {
        stopped = true;
        scheduled.forEach(task -> task.cancel(true));
        loops.forEach(Thread::interrupt);
        long end = System.nanoTime() + STOP_TIMEOUT.toNanos();
        try {
            for (Thread loop : loops) {
                loop.join(Math.max(1, TimeUnit.NANOSECONDS.toMillis(end - System.nanoTime())));
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        monitor.stopped();
    }

    /** Returns whether the threads of the loops, such as wake-up, sweep and watchdog, are alive. Never blocks. */
    boolean areLoopsAlive() {
        return !stopped && !loops.isEmpty() && loops.stream().allMatch(Thread::isAlive);
    }

    /**
     * Runs a periodic check on a thread of its own, so that a check that hangs holds up no other work. After a failure,
     * even the rare check for stranded instances is retried as soon as the others.
     */
    private void monitor(Kind check, Duration pauses, BooleanSupplier isDueEarly) {
        Duration retry = pauses.multipliedBy(PAUSE_READS_PER_INSTANCE_CHECK);
        Duration interval =
                check == Kind.STRANDED_INSTANCES ? pauses.multipliedBy(PAUSE_READS_PER_STRANDED_CHECK) : retry;
        loop("pubsub-monitor-" + check.subject().replace(' ', '-'), () -> {
            Duration pause = interval;
            try {
                monitor.run(check);
            } catch (RuntimeException | Error e) {
                pause = retry;
                logFailure("check for " + check.subject(), retry, e);
            }
            long end = System.nanoTime() + pause.toNanos();
            // A driver may have swallowed the interrupt.
            while (!stopped && end - System.nanoTime() > 0 && !isDueEarly.getAsBoolean()) {
                TimeUnit.NANOSECONDS.sleep(Math.min(CHECK_TICK.toNanos(), end - System.nanoTime()));
            }
        });
    }

    private void loop(String threadName, Pass pass) {
        Thread thread = Threads.thread(threadName, () -> {
            try {
                while (!stopped) { // a driver may swallow the interrupt
                    pass.run();
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        });
        thread.start();
        loops.add(thread);
    }

    /** Runs the work at once, and then with this pause between two runs. A failure is logged. */
    private void every(Duration pause, String what, Runnable work) {
        every(Duration.ZERO, pause, what, work);
    }

    private void every(Duration firstDelay, Duration pause, String what, Runnable work) {
        Runnable logging = () -> {
            try {
                work.run();
            } catch (RuntimeException | Error e) {
                logFailure(what, pause, e);
            }
        };
        scheduled.add(scheduler.scheduleWithFixedDelay(
                Threads.surviving(logging), firstDelay.toMillis(), pause.toMillis(), TimeUnit.MILLISECONDS));
    }

    private void logFailure(String what, Duration pause, Throwable failure) {
        if (!stopped) {
            log.warn("Can't {}; trying again in {}: {}", what, pause, DatabaseFailures.summary(failure));
        }
    }
}
