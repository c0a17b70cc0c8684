package io.github.flowablepubsub.engine;

import io.github.flowablepubsub.store.InboxSchemaManager;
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

    /** Null until the engine is built. The event registry reads its channels before that. */
    private @Nullable ProcessEngineConfiguration engine;

    @Override
    public synchronized void onEngineBuilt(Engine built) {
        ProcessEngineConfiguration configuration = ((ProcessEngine) built).getProcessEngineConfiguration();
        engine = configuration;
        new InboxSchemaManager(configuration).uncheckedProblem().ifPresent(log::error);
        outboundChannels.forEach(channel -> checkExecutor(configuration, channel));
    }

    synchronized void outboundChannelDeployed(String channel) {
        if (outboundChannels.add(channel) && engine != null) {
            checkExecutor(engine, channel);
        }
    }

    private static void checkExecutor(ProcessEngineConfiguration engine, String channel) {
        AsyncExecutor executor = engine.getAsyncExecutor();
        if (executor == null || !(executor.isAutoActivate() || executor.isActive())) {
            log.warn(
                    "Outbound channel {} is deployed, but the async executor is off on this node. Unless another node runs"
                            + " it, events stay PENDING and are never published. Set flowable.async-executor-activate=true,"
                            + " or call setAsyncExecutorActivate(true)",
                    channel);
        }
    }

    @Override
    public void onEngineClosed(Engine closed) {}
}
