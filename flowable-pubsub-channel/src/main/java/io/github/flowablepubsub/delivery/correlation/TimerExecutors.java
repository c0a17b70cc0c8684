package io.github.flowablepubsub.delivery.correlation;

import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.model.definitions.Definitions;
import io.github.flowablepubsub.store.InboxSession;
import io.github.flowablepubsub.store.InboxTransactions;
import io.github.flowablepubsub.store.TimerMapper;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.flowable.common.engine.impl.AbstractEngineConfiguration;
import org.flowable.common.engine.impl.interceptor.EngineConfigurationConstants;
import org.flowable.engine.impl.cfg.ProcessEngineConfigurationImpl;
import org.flowable.job.service.JobServiceConfiguration;
import org.flowable.job.service.impl.asyncexecutor.AsyncExecutor;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Knows whether any node runs an async executor. The heartbeat does not tell, because every node has one. So the nodes
 * with an active executor write the time to one shared property. Thread safe.
 */
@Internal
public final class TimerExecutors {

    private static final Logger log = LoggerFactory.getLogger(TimerExecutors.class);

    /** The interval at which {@link #announce} is to be called. */
    public static final Duration INTERVAL = Duration.ofSeconds(1);

    private static final int CALLS_PER_WRITE = 10;
    private static final Duration SILENT_AFTER = Duration.ofSeconds(90);

    private final Kind processes;
    private final Kind cases;
    private volatile @Nullable Predicate<String> testKit;

    public TimerExecutors(ProcessEngineConfigurationImpl engine) {
        this.processes = new Kind("pubsub.timers.process", () -> engine);
        this.cases = new Kind("pubsub.timers.case", () -> Definitions.cmmnEngine(engine));
    }

    /** Records this node's active executors. Only one thread at a time may call this. */
    public void announce(InboxTransactions transactions) {
        processes.announce(transactions);
        cases.announce(transactions);
    }

    /**
     * Lets the test kit stand in for the executors, which it has stopped.
     *
     * @param fires tests whether the kit will fire the timer of this execution; null when the kit has ended
     */
    public void replaceWith(@Nullable Predicate<String> fires) {
        testKit = fires;
    }

    boolean willFire(InboxSession session, TimerMapper.DueTimer timer) {
        Predicate<String> fires = testKit;
        return fires == null ? anyRuns(session, timer.ofCase()) : fires.test(timer.token());
    }

    /** Costs a statement only on a node that runs none itself. */
    private boolean anyRuns(InboxSession session, boolean ofCases) {
        Kind kind = ofCases ? cases : processes;
        AsyncExecutor own = kind.executor();
        if (own != null && own.isActive()) {
            return true;
        }
        TimerMapper.Announcement last = session.timers().announcement(kind.property);
        return last != null
                && last.node() != nodeOf(own)
                && last.now() - Long.parseLong(last.at()) < TimeUnit.MICROSECONDS.convert(SILENT_AFTER);
    }

    private static int nodeOf(@Nullable AsyncExecutor executor) {
        return executor == null ? 0 : Objects.hashCode(executor.getLockOwner());
    }

    private static final class Kind {
        private final String property;
        private final Supplier<@Nullable AbstractEngineConfiguration> engine;
        private int callsUntilWrite;

        Kind(String property, Supplier<@Nullable AbstractEngineConfiguration> engine) {
            this.property = property;
            this.engine = engine;
        }

        @Nullable
        AsyncExecutor executor() {
            AbstractEngineConfiguration configuration = engine.get();
            return configuration != null
                            && configuration
                                            .getServiceConfigurations()
                                            .get(EngineConfigurationConstants.KEY_JOB_SERVICE_CONFIG)
                                    instanceof JobServiceConfiguration jobs
                    ? jobs.getAsyncExecutor()
                    : null;
        }

        void announce(InboxTransactions transactions) {
            AsyncExecutor executor = executor();
            if (executor == null || !executor.isActive() || --callsUntilWrite > 0) {
                return;
            }
            int node = nodeOf(executor);
            try {
                transactions.call(session -> session.timers().announce(property, node) > 0
                        || session.timers().announceFirst(property, node) > 0);
                callsUntilWrite = CALLS_PER_WRITE;
            } catch (RuntimeException e) {
                // Another node has inserted the row, or the database is unavailable, which other tasks report.
                log.debug("Can't record that this node runs an async executor", e);
            }
        }
    }
}
