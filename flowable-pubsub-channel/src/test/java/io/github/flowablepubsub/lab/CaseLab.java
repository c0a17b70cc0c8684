package io.github.flowablepubsub.lab;

import io.github.flowablepubsub.engine.PubSubSettings;
import io.github.flowablepubsub.server.PubSubServer;
import io.github.flowablepubsub.testdb.Database;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.apache.ibatis.datasource.pooled.PooledDataSource;
import org.flowable.cmmn.api.CmmnManagementService;
import org.flowable.cmmn.api.CmmnRuntimeService;
import org.flowable.cmmn.engine.CmmnEngineConfiguration;
import org.flowable.cmmn.engine.configurator.CmmnEngineConfigurator;
import org.flowable.common.engine.impl.persistence.StrongUuidGenerator;

/**
 * A test fixture whose node has a CMMN engine beside the process engine. By default the sweep runs too rarely to affect
 * a test, so the sweep can't hide a failure to notify the relay of a due message.
 */
public final class CaseLab implements AutoCloseable {

    public final PubSubServer server = PubSubServer.start();
    public final Database database = TestDatabase.H2.create();
    public final InboxTable inbox = new InboxTable(database);
    public final Node node;
    public final PooledDataSource pool = database.pool();
    private final CmmnEngineConfiguration cmmn = new CmmnEngineConfiguration();

    public CaseLab(Map<Object, Object> beans) {
        this(beans, Duration.ofMinutes(5));
    }

    /** Creates a node with the given sweep interval, which also applies to the periodic check of waiting instances. */
    public CaseLab(Map<Object, Object> beans, Duration sweepInterval) {
        this(beans, settings -> settings.setSweepInterval(sweepInterval));
    }

    public CaseLab(Map<Object, Object> beans, UnaryOperator<PubSubSettings> settings) {
        // The CMMN engine uses the process engine's event registry, as it does under Spring Boot.
        cmmn.setDisableEventRegistry(true);
        cmmn.setDisableIdmEngine(true);
        cmmn.setIdGenerator(new StrongUuidGenerator());
        cmmn.setBeans(new HashMap<>(beans));
        node = Node.start(database, settings.apply(Node.settings(server.endpoint())), configuration -> {
            configuration.setDataSource(pool);
            // Flowable also generates UUIDs as ids under Spring Boot.
            configuration.setIdGenerator(new StrongUuidGenerator());
            configuration.addConfigurator(new CmmnEngineConfigurator().setCmmnEngineConfiguration(cmmn));
        });
    }

    public void deployCase(String xml) {
        cmmn.getCmmnRepositoryService()
                .createDeployment()
                .addString("c.cmmn", xml)
                .deploy();
    }

    /** Starts the case engine's own job executor. */
    public void runJobs() {
        cmmn.setAsyncFailedJobWaitTime(3600);
        cmmn.getAsyncExecutor().start();
    }

    /** Call it before {@link #runJobs}. */
    public void pollOften() {
        cmmn.getAsyncExecutor().setDefaultAsyncJobAcquireWaitTimeInMillis(100);
        cmmn.getAsyncExecutor().setDefaultTimerJobAcquireWaitTimeInMillis(100);
    }

    public CmmnManagementService jobs() {
        return cmmn.getCmmnManagementService();
    }

    public CmmnRuntimeService cases() {
        return cmmn.getCmmnRuntimeService();
    }

    public String startCase(String caseKey, String auftragId) {
        return cases().createCaseInstanceBuilder()
                .caseDefinitionKey(caseKey)
                .businessKey("Order " + auftragId)
                .variable("auftragId", auftragId)
                .start()
                .getId();
    }

    /** Migrates a case instance to the first version of another case. */
    public void migrate(String caseInstanceId, String caseKey) {
        cmmn.getCmmnMigrationService()
                .createCaseInstanceMigrationBuilder()
                .migrateToCaseDefinition(caseKey, 1)
                .migrate(caseInstanceId);
    }

    public long cases(String caseKey) {
        return cases().createCaseInstanceQuery().caseDefinitionKey(caseKey).count();
    }

    /** Returns whether the case has started the task that follows its event listener. */
    public boolean isPast(String caseInstanceId) {
        return cmmn.getCmmnTaskService()
                        .createTaskQuery()
                        .scopeId(caseInstanceId)
                        .taskDefinitionKey("afterwards")
                        .count()
                == 1;
    }

    /** Completes the case's only task. */
    public void completeTask(String caseInstanceId) {
        cmmn.getCmmnTaskService()
                .complete(cmmn.getCmmnTaskService()
                        .createTaskQuery()
                        .scopeId(caseInstanceId)
                        .singleResult()
                        .getId());
    }

    @Override
    public void close() {
        node.close();
        server.close();
    }
}
