package io.github.flowablepubsub.modelcheck.deployments;

import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.store.AfterCommit;
import java.util.Map;
import org.flowable.common.engine.api.repository.EngineDeployment;
import org.flowable.common.engine.impl.AbstractEngineConfiguration;
import org.flowable.common.engine.impl.EngineDeployer;

/**
 * Notifies a listener of each committed deployment and undeployment of a process or CMMN engine. Implemented as a
 * deployer, because a Flowable event listener would be called for every entity that a delivery creates.
 */
@Internal
public record DeploymentSignal(Runnable listener) implements EngineDeployer {

    /** Registers this signal as the last deployer of a process or CMMN engine, replacing any earlier signal. */
    public void addTo(AbstractEngineConfiguration engine) {
        EngineDeployers.addLast(engine, this);
    }

    @Override
    public void deploy(EngineDeployment deployment, Map<String, Object> settings) {
        if (deployment.isNew()) { // otherwise the engine is only loading a stored deployment
            AfterCommit.run(listener);
        }
    }

    @Override
    public void undeploy(EngineDeployment deployment, boolean cascade) {
        AfterCommit.run(listener);
    }
}
