package io.github.flowablepubsub.modelcheck.deployments;

import java.util.ArrayList;
import java.util.List;
import org.flowable.common.engine.impl.AbstractEngineConfiguration;
import org.flowable.common.engine.impl.EngineDeployer;
import org.flowable.engine.impl.cfg.ProcessEngineConfigurationImpl;
import org.flowable.engine.impl.persistence.deploy.DeploymentManager;

/** Adds deployers to a process or CMMN engine. */
final class EngineDeployers {

    private EngineDeployers() {}

    /** Appends the deployer to the engine's deployers, and removes any other deployer of the same class. */
    static void addLast(AbstractEngineConfiguration engine, EngineDeployer deployer) {
        if (engine instanceof ProcessEngineConfigurationImpl processEngine) {
            DeploymentManager manager = processEngine.getDeploymentManager();
            manager.setDeployers(withLast(manager.getDeployers(), deployer));
        } else {
            CaseDefinitions.changeDeployers(engine, deployers -> withLast(deployers, deployer));
        }
    }

    private static List<EngineDeployer> withLast(List<EngineDeployer> deployers, EngineDeployer last) {
        List<EngineDeployer> all = new ArrayList<>(deployers);
        all.removeIf(last.getClass()::isInstance);
        all.add(last);
        return all;
    }
}
