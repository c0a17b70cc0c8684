package io.github.flowablepubsub.deployments;

import io.github.flowablepubsub.modelcheck.CmmnModels;
import io.github.flowablepubsub.modelcheck.FileKind;
import io.github.flowablepubsub.modelcheck.Model;
import java.util.List;
import org.flowable.cmmn.api.CmmnRepositoryService;
import org.flowable.cmmn.engine.CmmnEngineConfiguration;
import org.flowable.cmmn.engine.impl.deployer.CmmnDeploymentManager;

/** The CMMN part of {@link DefinitionReader}. This class is loaded only if there is a CMMN engine. */
final class CaseDefinitions {

    private CaseDefinitions() {}

    static List<Definition<Model>> latest(Object engine) {
        CmmnRepositoryService repository = ((CmmnEngineConfiguration) engine).getCmmnRepositoryService();
        return repository.createCaseDefinitionQuery().latestVersion().orderByCaseDefinitionKey().asc().list().stream()
                .map(found -> new Definition<Model>(
                        FileKind.MODEL,
                        found.getId(),
                        Definition.origin(found.getResourceName(), found.getTenantId(), found.getKey()),
                        origin -> CmmnModels.of(
                                origin, repository.getCmmnModel(found.getId()).getCaseById(found.getKey()))))
                .toList();
    }

    static void addDeployer(Object engine, DeploymentSignal signal) {
        CmmnDeploymentManager manager = ((CmmnEngineConfiguration) engine).getDeploymentManager();
        manager.setDeployers(signal.after(manager.getDeployers()));
    }
}
