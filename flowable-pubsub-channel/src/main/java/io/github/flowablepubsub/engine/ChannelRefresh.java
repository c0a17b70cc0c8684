package io.github.flowablepubsub.engine;

import io.github.flowablepubsub.channel.OtherSchemas;
import io.github.flowablepubsub.inbox.InboxGroups;
import io.github.flowablepubsub.store.DatabaseFailures;
import io.github.flowablepubsub.support.Threads;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import org.flowable.eventregistry.impl.EventRegistryEngineConfiguration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Synchronizes a running node's channels with the deployed channel definitions, and warns if an undeployed channel
 * still has unfinished messages. Thread safe.
 */
final class ChannelRefresh {

    private static final Logger log = LoggerFactory.getLogger(PubSubRuntime.class);

    private static final Duration RETRY = Duration.ofSeconds(5);
    private static final Duration MAX_WAIT = Duration.ofSeconds(10);

    private final Components node;
    private final EventRegistryEngineConfiguration registry;
    private final SetupWarnings warnings;
    private final BooleanSupplier running;

    /** Whether a channel may have been undeployed since the last warning. */
    private volatile boolean undeployed;

    /** Whether a retry of a failed refresh is scheduled. At most one retry is pending at a time. */
    private final AtomicBoolean retryPending = new AtomicBoolean();

    ChannelRefresh(
            Components node,
            EventRegistryEngineConfiguration registry,
            SetupWarnings warnings,
            BooleanSupplier running) {
        this.node = node;
        this.registry = registry;
        this.warnings = warnings;
        this.running = running;
    }

    /**
     * Reloads the deployed channels. Also makes the next refresh warn about unfinished messages of channels that were
     * undeployed while this node was down.
     */
    void refreshAtStart() {
        refresh();
        undeployed = true;
    }

    /** Reloads the deployed channels asynchronously. */
    void refreshSoon() {
        schedule(this::refresh, Duration.ZERO);
        schedule(Threads.surviving(this::reportOtherSchemas), Duration.ZERO);
    }

    /**
     * Reloads the deployed channels on another thread, outside the caller's transaction, and waits for the reload.
     * After a timeout, the caller continues with the channels that the node already knows.
     */
    void refreshAndWait() {
        try {
            node.scheduler.submit(this::refresh).get(MAX_WAIT.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException | TimeoutException | RejectedExecutionException e) {
            log.debug("The deployed channels were not read", e);
        }
    }

    /**
     * Reports the channels in other tenants' database schemas as unusable. Runs on the plugin's threads, separately
     * from {@link #refresh}.
     */
    void reportOtherSchemas() {
        OtherSchemas others = node.otherSchemas;
        if (others != null && running.getAsBoolean()) {
            synchronized (others) { // so that an older result never replaces a newer one
                node.channels.reportInOtherSchemas(others.channels(registry));
            }
        }
    }

    /** Reloads the deployed channels on the calling thread. If the database fails, schedules a retry. */
    void refresh() {
        if (!running.getAsBoolean()) {
            return;
        }
        try {
            if (!node.commits.passes()) {
                return; // without channels, the node acks nothing and runs no step
            }
            if (node.channels.reconcile(registry)) {
                undeployed = true;
            }
            warnings.checkChannels(node.channels);
            if (undeployed) {
                warnAboutLeftMessages();
                undeployed = false;
            }
        } catch (RuntimeException e) {
            log.warn("Can't read the deployed channels; trying again in {}: {}", RETRY, DatabaseFailures.summary(e));
            if (retryPending.compareAndSet(false, true)) {
                schedule(this::retry, RETRY);
            }
        }
    }

    private void retry() {
        retryPending.set(false);
        refresh();
    }

    private void schedule(Runnable task, Duration delay) {
        try {
            var unused = node.scheduler.schedule(task, delay.toMillis(), TimeUnit.MILLISECONDS);
        } catch (RejectedExecutionException e) {
            log.debug("The engine is closed", e);
        }
    }

    private void warnAboutLeftMessages() {
        node.inbox.groups().groups().stream()
                .filter(group -> !node.channels.isDeployed(group.channel()))
                .collect(Collectors.groupingBy(
                        InboxGroups.Group::channel, Collectors.summingLong(InboxGroups.Group::messages)))
                .forEach((channel, messages) -> log.warn(
                        "Channel {} is not deployed any more, and nobody delivers its {} unfinished messages. Deploy it again,"
                                + " or discard them, see docs/upgrading.md",
                        channel,
                        messages));
    }
}
