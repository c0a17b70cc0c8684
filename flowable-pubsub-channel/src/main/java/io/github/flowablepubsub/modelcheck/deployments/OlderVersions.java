package io.github.flowablepubsub.modelcheck.deployments;

import io.github.flowablepubsub.model.definitions.Definitions;
import io.github.flowablepubsub.model.definitions.UnreadableDefinitions;
import io.github.flowablepubsub.modelcheck.BpmnModels;
import io.github.flowablepubsub.modelcheck.FileKind;
import io.github.flowablepubsub.modelcheck.Model;
import io.github.flowablepubsub.modelcheck.Origin;
import io.github.flowablepubsub.modelcheck.deployments.Definition.Version;
import io.github.flowablepubsub.store.StoredDefinition.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.flowable.bpmn.converter.BpmnXMLConverter;
import org.flowable.bpmn.model.BpmnModel;
import org.flowable.common.engine.api.io.InputStreamProvider;
import org.flowable.engine.RepositoryService;
import org.flowable.engine.impl.cfg.ProcessEngineConfigurationImpl;
import org.flowable.engine.repository.ProcessDefinition;

/** Finds the older versions of processes and cases that have running instances. */
final class OlderVersions {

    private OlderVersions() {}

    /**
     * Lists the older model versions that have running instances and match {@code wanted}, without parsing them. One
     * query covers all processes.
     */
    static List<Definition<Model>> inUse(
            ProcessEngineConfigurationImpl engine, Set<Version> latest, Predicate<Origin> wanted) {
        RepositoryService repository = engine.getRepositoryService();
        List<Definition<Model>> inUse = new ArrayList<>();
        String sql = processesInUse(engine.getDatabaseTablePrefix());
        for (ProcessDefinition found :
                repository.createNativeProcessDefinitionQuery().sql(sql).list()) {
            Definition<Model> process = new Definition<>(
                    FileKind.MODEL,
                    found.getId(),
                    Definition.origin(found.getResourceName(), found.getTenantId(), found.getKey()),
                    origin -> parse(engine, found)
                            .map(file -> BpmnModels.of(origin, file.getProcessById(found.getKey()))));
            if (!latest.contains(process.version()) && wanted.test(process.origin())) {
                inUse.add(process);
            }
        }
        Object cmmn = Definitions.cmmnEngine(engine);
        if (cmmn != null) {
            inUse.addAll(CaseDefinitions.olderInUse(cmmn, latest, wanted));
        }
        return inUse;
    }

    /**
     * Returns the SQL for process definitions with running instances. Excludes definitions derived by dynamic changes,
     * because there may be one per instance.
     */
    private static String processesInUse(String tablePrefix) {
        return """
                select d.* from %1$sACT_RE_PROCDEF d
                where d.DERIVED_FROM_ is null
                  and exists (select 1 from %1$sACT_RU_EXECUTION e where e.PROC_DEF_ID_ = d.ID_)
                order by d.KEY_, d.TENANT_ID_, d.VERSION_"""
                .formatted(tablePrefix);
    }

    /**
     * Parses only the process's BPMN file, whereas Flowable would parse and cache the whole deployment. References to
     * BPMN messages stay unresolved, so use the result only for checks about event registry events.
     */
    private static Optional<BpmnModel> parse(ProcessEngineConfigurationImpl engine, ProcessDefinition process) {
        RepositoryService repository = engine.getRepositoryService();
        InputStreamProvider file =
                () -> repository.getResourceAsStream(process.getDeploymentId(), process.getResourceName());
        return UnreadableDefinitions.read(engine, Kind.PROCESS, process.getId(), () -> new BpmnXMLConverter()
                .convertToBpmnModel(file, false, true, engine.getXmlEncoding()));
    }
}
