package io.github.flowablepubsub.starter;

import io.github.flowablepubsub.engine.PubSubEngineConfigurator;
import org.flowable.engine.ProcessEngine;
import org.springframework.context.SmartLifecycle;

/**
 * Starts the plugin last and stops it first, so that consumers run only while the engine and the beans that processes
 * use are available.
 */
final class PubSubLifecycle implements SmartLifecycle {

    private final PubSubEngineConfigurator configurator;

    /**
     * Creates the lifecycle bean.
     *
     * @param engine unused; injected so that Spring creates the engine first
     */
    PubSubLifecycle(PubSubEngineConfigurator configurator, @SuppressWarnings("unused") ProcessEngine engine) {
        this.configurator = configurator;
    }

    @Override
    public void start() {
        configurator.runtime().start();
    }

    @Override
    public void stop() {
        configurator.runtime().stop();
    }

    @Override
    public boolean isRunning() {
        return configurator.runtime().isRunning();
    }

    @Override
    public int getPhase() {
        return Integer.MAX_VALUE;
    }
}
