package io.github.flowablepubsub.engine;

import io.github.flowablepubsub.channel.ChannelRegistry;
import io.github.flowablepubsub.channel.capacity.PoolDeadlock;
import io.github.flowablepubsub.store.DatabaseWarnings;
import io.github.flowablepubsub.store.schema.InboxSchemaManager;
import io.github.flowablepubsub.support.LogLimit;
import java.util.LinkedHashSet;
import java.util.Set;
import org.flowable.common.engine.api.Engine;
import org.flowable.common.engine.api.engine.EngineLifecycleListener;
import org.flowable.engine.ProcessEngine;
import org.flowable.engine.ProcessEngineConfiguration;
import org.flowable.job.service.impl.asyncexecutor.AsyncExecutor;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs the engine settings under which a channel would fail silently or obscurely. Thread safe. */
final class SetupWarnings implements EngineLifecycleListener {

    private static final Logger log = LoggerFactory.getLogger(PubSubEngineConfigurator.class);

    private final Set<String> outboundChannels = new LinkedHashSet<>();
    private final LogLimit<String> executorWarnings = LogLimit.once();
    private final LogLimit<String> channelNotices = LogLimit.once();

    /**
     * The process engine's configuration; null until the engine is built. The event registry reads its channels before
     * that.
     */
    private @Nullable ProcessEngineConfiguration engine;

    @Override
    public synchronized void onEngineBuilt(Engine built) {
        ProcessEngineConfiguration configuration = ((ProcessEngine) built).getProcessEngineConfiguration();
        engine = configuration;
        new InboxSchemaManager(configuration).uncheckedProblem().ifPresent(log::error);
        DatabaseWarnings.of(configuration).forEach(log::warn);
        if (!configuration.getEventDispatcher().isEnabled()) {
            log.warn("The engine's event dispatcher is off, so the Pub/Sub channel does not notice new event"
                    + " subscriptions or cancelled jobs. An early message then waits about a minute longer, and a"
                    + " cancelled step is not reported. Remove setEnableEventDispatcher(false): see"
                    + " docs/configuration.md#flowable-settings");
        }
    }

    synchronized void outboundChannelDeployed(String channel) {
        outboundChannels.add(channel);
    }

    /**
     * Logs once if no channel is deployed. This is not a warning, because the application may deploy channels later.
     */
    synchronized void checkChannels(ChannelRegistry inbound) {
        if (outboundChannels.isEmpty()
                && inbound.all().isEmpty()
                && inbound.unusable().isEmpty()
                && channelNotices.allows("none")) {
            log.info("No channel of type pubsub is deployed yet. Flowable's Spring Boot starters deploy the files in"
                    + " classpath:/eventregistry. An app that builds its own engine must deploy them itself: see"
                    + " docs/versions.md");
        }
    }

    /** Warns if the connection pool of an engine without Spring is too small for this node's workers. */
    synchronized void checkPool(Components node) {
        if (engine != null) {
            PoolDeadlock.warnIfPossible(engine, node.capacity.concurrency().maxWorkers(), node.settings.elasticRelay);
        }
    }

    /**
     * Warns once per outbound channel if the async executor is off. Do not call this at start-up: the application may
     * still start the executor itself.
     */
    synchronized void checkExecutor() {
        AsyncExecutor executor = engine == null ? null : engine.getAsyncExecutor();
        if (executor != null && (executor.isAutoActivate() || executor.isActive())) {
            return;
        }
        for (String channel : outboundChannels) {
            if (executorWarnings.allows(channel)) {
                log.warn(
                        "Outbound channel {} is deployed, but the async executor is off on this node. Unless another node runs"
                                + " it, send jobs stay PENDING and are never published. Set flowable.async-executor-activate=true,"
                                + " or call setAsyncExecutorActivate(true)",
                        channel);
            }
        }
    }

    @Override
    public void onEngineClosed(Engine closed) {}
}
