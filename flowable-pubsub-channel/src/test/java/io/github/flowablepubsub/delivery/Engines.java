package io.github.flowablepubsub.delivery;

import io.github.flowablepubsub.delivery.correlation.CaseTest;
import io.github.flowablepubsub.lab.Instances;
import io.github.flowablepubsub.testdb.Database;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.flowable.cmmn.engine.CmmnEngineConfiguration;
import org.flowable.cmmn.engine.configurator.CmmnEngineConfigurator;
import org.flowable.common.engine.impl.interceptor.EngineConfigurationConstants;
import org.flowable.common.engine.impl.persistence.StrongUuidGenerator;
import org.flowable.engine.ProcessEngine;
import org.flowable.engine.impl.cfg.PerformanceSettings;
import org.flowable.engine.impl.cfg.ProcessEngineConfigurationImpl;

/**
 * Helpers for comparing an engine that has the plugin with an unmodified Flowable engine. Both engines are configured
 * and inspected in the same way, and include CMMN if it is on the class path.
 */
final class Engines {

    /** The engine settings that change what Flowable caches or counts. */
    record Settings(boolean eagerFetching, boolean relationshipCounts) {}

    private Engines() {}

    static void configure(ProcessEngineConfigurationImpl engine) {
        engine.setAsyncExecutorActivate(false); // jobs would race with deliveries
        engine.setIdGenerator(new StrongUuidGenerator());
        if (CaseTest.isThere()) {
            Cases.addTo(engine);
        }
    }

    static void apply(Settings settings, ProcessEngine engine) {
        PerformanceSettings performance =
                ((ProcessEngineConfigurationImpl) engine.getProcessEngineConfiguration()).getPerformanceSettings();
        performance.setEnableEagerExecutionTreeFetching(settings.eagerFetching());
        performance.setEnableExecutionRelationshipCounts(settings.relationshipCounts());
    }

    static void deployAndStart(ParallelModel model, String order, ProcessEngine engine) {
        if (model instanceof ParallelModel.Case) {
            Cases.deployAndStart(model.xml(order), order, engine);
        } else {
            engine.getRepositoryService()
                    .createDeployment()
                    .addString("p.bpmn20.xml", model.xml(order))
                    .deploy();
            engine.getRuntimeService().startProcessInstanceByKey(order, Map.of("auftragId", order));
        }
    }

    static void deleteInstances(ProcessEngine engine) {
        if (CaseTest.isThere()) {
            Cases.terminateAll(engine);
        }
        Instances.deleteAll(engine);
    }

    /**
     * Describes the variables, executions, tasks, jobs and event subscriptions of all running instances as sorted
     * lines. Omits generated ids, so that two engines can be compared.
     */
    static List<String> state(Database database) {
        Stream<String> ofProcesses = Stream.of(
                "'variable ', NAME_, ' ', TYPE_, ' ', case when TYPE_ = 'string' then TEXT_ else '' end) from ACT_RU_VARIABLE",
                "'token ', coalesce(ACT_ID_, 'instance'), case when IS_ACTIVE_ then '' else ' inactive' end) from ACT_RU_EXECUTION",
                "'task ', TASK_DEF_KEY_) from ACT_RU_TASK",
                "'job ', HANDLER_TYPE_, ' ', coalesce(ELEMENT_ID_, '')) from ACT_RU_JOB",
                "'timer ', ELEMENT_ID_) from ACT_RU_TIMER_JOB",
                "'subscription ', EVENT_TYPE_, ' ', CONFIGURATION_) from ACT_RU_EVENT_SUBSCR");
        Stream<String> ofCases = CaseTest.isThere()
                ? Stream.of(
                        "'case ', STATE_) from ACT_CMMN_RU_CASE_INST",
                        "'plan item ', ELEMENT_ID_, ' ', STATE_) from ACT_CMMN_RU_PLAN_ITEM_INST")
                : Stream.empty();
        return Stream.concat(ofProcesses, ofCases)
                .flatMap(query -> database.strings("select concat(" + query).stream())
                .sorted()
                .toList();
    }

    /** Isolates the code that uses CMMN classes, so that the outer class loads without a CMMN engine. */
    private static final class Cases {

        static void addTo(ProcessEngineConfigurationImpl engine) {
            CmmnEngineConfiguration cmmn = new CmmnEngineConfiguration();
            // The CMMN engine shares the process engine's event registry, as it does under Spring Boot.
            cmmn.setDisableEventRegistry(true);
            cmmn.setDisableIdmEngine(true);
            cmmn.setIdGenerator(new StrongUuidGenerator());
            engine.addConfigurator(new CmmnEngineConfigurator().setCmmnEngineConfiguration(cmmn));
        }

        static void deployAndStart(String xml, String order, ProcessEngine engine) {
            of(engine)
                    .getCmmnRepositoryService()
                    .createDeployment()
                    .addString("c.cmmn", xml)
                    .deploy();
            of(engine)
                    .getCmmnRuntimeService()
                    .createCaseInstanceBuilder()
                    .caseDefinitionKey(order)
                    .variable("auftragId", order)
                    .start();
        }

        static void terminateAll(ProcessEngine engine) {
            var cases = of(engine).getCmmnRuntimeService();
            cases.createCaseInstanceQuery().list().forEach(instance -> cases.terminateCaseInstance(instance.getId()));
        }

        private static CmmnEngineConfiguration of(ProcessEngine engine) {
            return (CmmnEngineConfiguration) engine.getProcessEngineConfiguration()
                    .getEngineConfigurations()
                    .get(EngineConfigurationConstants.KEY_CMMN_ENGINE_CONFIG);
        }
    }
}
