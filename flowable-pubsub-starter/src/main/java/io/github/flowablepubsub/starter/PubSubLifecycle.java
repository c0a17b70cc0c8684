package io.github.flowablepubsub.starter;

import io.github.flowablepubsub.engine.PubSubEngineConfigurator;
import io.github.flowablepubsub.modelcheck.deployments.DeploymentGuard;
import java.util.Optional;
import org.flowable.engine.ProcessEngine;
import org.flowable.engine.impl.cfg.ProcessEngineConfigurationImpl;
import org.springframework.context.SmartLifecycle;

/**
 * Starts the plugin last and stops it first, so that consumers run only while the engine and the beans that processes
 * use are available.
 */
final class PubSubLifecycle implements SmartLifecycle {

    private final PubSubEngineConfigurator configurator;
    private final Optional<DeploymentGuard> guard;

    PubSubLifecycle(PubSubEngineConfigurator configurator, ProcessEngine engine) {
        this.configurator = configurator;
        var configuration = (ProcessEngineConfigurationImpl) engine.getProcessEngineConfiguration();
        this.guard = DeploymentGuard.of(configuration);
        // This is early enough: Spring creates all lifecycle beans before it starts the engines, and the engines
        // auto-deploy their files only when they start.
        guard.ifPresent(found -> found.beginAutoDeployment(new SpringAutoDeployment(configuration)));
    }

    @Override
    public void start() {
        guard.ifPresent(DeploymentGuard::endAutoDeployment);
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
