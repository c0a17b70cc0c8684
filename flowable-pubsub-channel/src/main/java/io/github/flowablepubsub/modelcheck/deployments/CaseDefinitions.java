package io.github.flowablepubsub.modelcheck.deployments;

import io.github.flowablepubsub.model.definitions.LatestDefinitions;
import io.github.flowablepubsub.model.definitions.StoredCases;
import io.github.flowablepubsub.modelcheck.CmmnModels;
import io.github.flowablepubsub.modelcheck.FileKind;
import io.github.flowablepubsub.modelcheck.Model;
import io.github.flowablepubsub.modelcheck.Origin;
import io.github.flowablepubsub.store.StoredDefinition.Kind;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.flowable.cmmn.api.CmmnRepositoryService;
import org.flowable.cmmn.api.repository.CaseDefinition;
import org.flowable.cmmn.engine.CmmnEngineConfiguration;
import org.flowable.cmmn.engine.impl.deployer.CmmnDeploymentManager;
import org.flowable.common.engine.impl.EngineDeployer;

/** The CMMN part of {@link DefinitionReader}. This class is loaded only if there is a CMMN engine. */
final class CaseDefinitions {

    private CaseDefinitions() {}

    static List<Definition<Model>> latest(Object engine) {
        CmmnEngineConfiguration cmmn = (CmmnEngineConfiguration) engine;
        return LatestDefinitions.all(cmmn, Kind.CASE).stream()
                .map(found -> Definition.of(FileKind.MODEL, found, origin -> model(cmmn, found.id(), origin)))
                .toList();
    }

    /** Returns the older case definition versions that match {@code wanted} and still have running instances. */
    static List<Definition<Model>> olderInUse(Object engine, Set<Definition.Version> latest, Predicate<Origin> wanted) {
        CmmnEngineConfiguration cmmn = (CmmnEngineConfiguration) engine;
        CmmnRepositoryService repository = cmmn.getCmmnRepositoryService();
        return repository.createCaseDefinitionQuery().list().stream()
                .map(found -> definition(cmmn, found))
                .filter(older -> !latest.contains(older.version()) && wanted.test(older.origin()))
                .filter(older -> cmmn.getCmmnRuntimeService()
                                .createCaseInstanceQuery()
                                .caseDefinitionId(older.id())
                                .count()
                        > 0)
                .toList();
    }

    /** Returns the case definitions that are still deployed, but were removed from the latest version of their file. */
    static Set<Origin> dropped(Object engine) {
        CmmnEngineConfiguration cmmn = (CmmnEngineConfiguration) engine;
        CmmnRepositoryService repository = cmmn.getCmmnRepositoryService();
        List<ModelVersion> versions = repository.createCaseDefinitionQuery().list().stream()
                .map(found -> new ModelVersion(
                        definition(cmmn, found).origin(),
                        found.getVersion(),
                        found.getResourceName(),
                        found.getDeploymentId()))
                .toList();
        return ModelVersion.dropped(versions, repository.createDeploymentQuery().list());
    }

    private static Definition<Model> definition(CmmnEngineConfiguration cmmn, CaseDefinition found) {
        return new Definition<>(
                FileKind.MODEL,
                found.getId(),
                Definition.origin(found.getResourceName(), found.getTenantId(), found.getKey()),
                origin -> model(cmmn, found.getId(), origin));
    }

    private static Optional<Model> model(CmmnEngineConfiguration cmmn, String id, Origin origin) {
        return cmmn.getCommandExecutor()
                .execute(command -> StoredCases.model(id))
                .map(model -> CmmnModels.of(origin, model));
    }

    static void changeDeployers(Object engine, UnaryOperator<List<EngineDeployer>> change) {
        CmmnDeploymentManager manager = ((CmmnEngineConfiguration) engine).getDeploymentManager();
        manager.setDeployers(change.apply(manager.getDeployers()));
    }
}
