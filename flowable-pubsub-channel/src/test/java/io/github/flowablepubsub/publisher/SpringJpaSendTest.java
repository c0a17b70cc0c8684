package io.github.flowablepubsub.publisher;

import static io.github.flowablepubsub.lab.Lab.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.zaxxer.hikari.HikariDataSource;
import io.github.flowablepubsub.engine.PubSubEngineConfigurator;
import io.github.flowablepubsub.engine.TestKitAccess;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.lab.Node;
import io.github.flowablepubsub.server.PubSubServer;
import io.github.flowablepubsub.testdb.Database;
import io.github.flowablepubsub.testdb.TestDatabase;
import jakarta.persistence.Column;
import jakarta.persistence.Entity;
import jakarta.persistence.EntityManagerFactory;
import jakarta.persistence.Id;
import jakarta.persistence.PostPersist;
import jakarta.persistence.Transient;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import javax.sql.DataSource;
import org.apache.ibatis.datasource.unpooled.UnpooledDataSource;
import org.flowable.common.engine.impl.persistence.StrongUuidGenerator;
import org.flowable.engine.ProcessEngine;
import org.flowable.engine.delegate.JavaDelegate;
import org.flowable.eventregistry.api.runtime.EventPayloadInstance;
import org.flowable.eventregistry.impl.runtime.EventInstanceImpl;
import org.flowable.eventregistry.impl.runtime.EventPayloadInstanceImpl;
import org.flowable.eventregistry.model.EventPayload;
import org.flowable.eventregistry.spring.SpringEventRegistryEngineConfiguration;
import org.flowable.eventregistry.spring.configurator.SpringEventRegistryConfigurator;
import org.flowable.spring.SpringProcessEngineConfiguration;
import org.hibernate.cfg.Configuration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.orm.jpa.SharedEntityManagerCreator;
import org.springframework.orm.jpa.vendor.HibernateJpaDialect;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/**
 * A process that commits has published its events, however a JPA app calls Flowable. It is not in the starter, where
 * Hibernate would switch on JPA for all other tests.
 */
@Tag("extended")
class SpringJpaSendTest {

    @Entity(name = "Purchase")
    public static class Purchase {
        @Id
        public long id;

        @Column(unique = true)
        public String number;

        @Transient
        Runnable whenStored;

        @PostPersist
        void stored() {
            whenStored.run();
        }
    }

    private final PubSubServer server = PubSubServer.start();
    private final Database primary = TestDatabase.POSTGRES.create();
    private final HikariDataSource pool = pool(primary.source());
    private final GenericApplicationContext beans = new GenericApplicationContext();
    private final EntityManagerFactory jpa = entities(pool);
    private final JpaTransactionManager manager = new JpaTransactionManager(jpa);
    private final TransactionTemplate transaction = new TransactionTemplate(manager);
    private final SpringEventRegistryEngineConfiguration events = new SpringEventRegistryEngineConfiguration();
    private final PubSubEngineConfigurator plugin = new PubSubEngineConfigurator(Node.settings(server.endpoint()));
    private ProcessEngine engine;

    @AfterEach
    void stop() {
        engine.close();
        beans.close();
        jpa.close();
        pool.close();
        server.close();
    }

    /** JPA flushes within the commit, when Spring has already called its before-commit callbacks. */
    @Test
    void aSynchronousSendFromAnEntityListenerIsPublished() {
        startEngine(configuration -> configuration.setDataSource(pool));

        transaction.executeWithoutResult(any -> persist(() -> start("atOnce")));

        assertThat(instances("atOnce")).isOne();
        assertThat(server.published("placed")).hasSize(1);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aUniqueKeyThatBreaksAtTheLastFlushPublishesNothing(boolean secondDataSource) {
        DataSource engines = secondDataSource ? TestDatabase.POSTGRES.create().source() : pool;
        startEngine(configuration -> configuration.setDataSource(engines));
        Consumer<Long> order = id -> transaction.executeWithoutResult(any -> {
            Purchase purchase = new Purchase();
            purchase.id = id;
            purchase.number = "4711";
            purchase.whenStored = () -> {};
            SharedEntityManagerCreator.createSharedEntityManager(jpa).persist(purchase);
            start("atOnce");
        });

        order.accept(1L);
        assertThatThrownBy(() -> order.accept(2L)).hasStackTraceContaining("duplicate key");

        assertThat(instances("atOnce")).isOne();
        assertThat(server.published("placed")).hasSize(1);
    }

    @Test
    void anEntityListenerInAJobMayCallFlowableOnASecondDataSource() {
        DataSource second = TestDatabase.POSTGRES.create().source();
        startEngine(configuration -> configuration.setDataSource(second));

        start("storing");

        eventually(
                "both processes to end",
                () -> engine.getRuntimeService().createProcessInstanceQuery().count() == 0);
        assertThat(server.published("placed")).hasSize(1);
        assertThat(instances("byJob")).isOne();
        assertThat(primary.count("Purchase", "1 = 1")).isOne();
    }

    /** Such an engine commits with each command, before the app's transaction. */
    @Test
    void anEngineWithItsOwnPoolPublishesAfterItsOwnCommit() {
        Database engines = TestDatabase.POSTGRES.create();
        var own = (UnpooledDataSource) engines.source();
        startEngine(configuration -> configuration
                .setJdbcDriver(own.getDriver())
                .setJdbcUrl(own.getUrl())
                .setJdbcUsername(own.getUsername())
                .setJdbcPassword(own.getPassword()));

        transaction.executeWithoutResult(app -> {
            start("atOnce");
            app.setRollbackOnly();
        });
        assertThat(instances("atOnce")).isOne();
        assertThat(server.published("placed")).hasSize(1);

        server.deleteTopic("placed");
        start("atOnce");
        assertThat(instances("atOnce")).isEqualTo(2);
        eventually("the failure", () -> engines.count("FLW_PUBSUB_OUTBOX", "STATE_ = 'FAILING'") == 1);
    }

    /** Spring gives a callback to the inner transaction, although the instance belongs to the outer one. */
    @Test
    void aSynchronousSendSurvivesTheRollbackOfAnotherManagersInnerTransaction() {
        var archive = new DataSourceTransactionManager(TestDatabase.H2.create().source());
        beans.registerBean("archive", DataSourceTransactionManager.class, () -> archive);
        beans.registerBean("orders", JpaTransactionManager.class, () -> manager);
        startEngine(configuration -> configuration.setDataSource(pool));

        transaction.executeWithoutResult(outer -> new TransactionTemplate(archive).executeWithoutResult(inner -> {
            start("atOnce");
            inner.setRollbackOnly();
        }));
        assertThat(instances("atOnce")).isOne();
        eventually("an empty outbox", () -> primary.count("FLW_PUBSUB_OUTBOX", "1 = 1") == 0);
        assertThat(server.published("placed")).hasSize(1);

        transaction.executeWithoutResult(outer -> {
            new TransactionTemplate(archive).executeWithoutResult(inner -> start("atOnce"));
            outer.setRollbackOnly();
        });
        transaction.executeWithoutResult(alone -> {
            start("atOnce");
            alone.setRollbackOnly();
        });
        assertThat(instances("atOnce")).isOne();
        assertThat(server.published("placed")).hasSize(1);
    }

    /** Kafka's manager keeps no callbacks, so they belong to the engine's transaction. */
    @Test
    void aRolledBackSendWithinAnotherManagersTransactionWithoutCallbacksIsNotPublished() {
        var broker = new DataSourceTransactionManager(TestDatabase.H2.create().source());
        broker.setTransactionSynchronization(DataSourceTransactionManager.SYNCHRONIZATION_NEVER);
        beans.registerBean("broker", DataSourceTransactionManager.class, () -> broker);
        startEngine(configuration -> configuration.setDataSource(pool));

        new TransactionTemplate(broker)
                .executeWithoutResult(outer -> transaction.executeWithoutResult(inner -> {
                    start("atOnce");
                    inner.setRollbackOnly();
                }));

        assertThat(instances("atOnce")).isZero();
        assertThat(server.published("placed")).isEmpty();
    }

    /** Each of the two managers reports the other's transaction as its own. */
    @Test
    void aRolledBackSendIsNotPublishedIfTwoManagersShareTheDataSource() {
        var engines = new DataSourceTransactionManager(pool);
        var batch = new DataSourceTransactionManager(pool);
        beans.registerBean("engines", DataSourceTransactionManager.class, () -> engines);
        beans.registerBean("batch", DataSourceTransactionManager.class, () -> batch);
        startEngine(configuration -> {
            configuration.setDataSource(pool);
            configuration.setTransactionManager(engines);
        });

        for (var either : List.of(engines, batch)) {
            new TransactionTemplate(either).executeWithoutResult(status -> {
                start("atOnce");
                status.setRollbackOnly();
            });
        }
        assertThat(instances("atOnce")).isZero();
        assertThat(server.published("placed")).isEmpty();

        new TransactionTemplate(batch).executeWithoutResult(any -> start("atOnce"));
        assertThat(server.published("placed")).hasSize(1);
    }

    /** The inner transaction gets Spring's callbacks, but the outer one holds the event's row. */
    @Test
    void aStepsSendWithinTheTransactionOfAManagerThatIsNoBeanSharesTheStepsFate() {
        startEngine(configuration -> configuration.setDataSource(pool));
        var ledger = new TransactionTemplate(
                new DataSourceTransactionManager(TestDatabase.H2.create().source()));
        Consumer<Runnable> step = next -> engine.getManagementService().executeCommand(command -> {
            ledger.executeWithoutResult(any -> sendThroughRegistry());
            next.run();
            return null;
        });

        assertThatThrownBy(() -> step.accept(() -> {
                    throw new IllegalStateException("declined");
                }))
                .hasMessage("declined");
        assertThat(server.published("placed")).isEmpty();

        step.accept(() -> {});
        eventually("an empty outbox", () -> primary.count("FLW_PUBSUB_OUTBOX", "1 = 1") == 0);
        assertThat(server.published("placed")).hasSize(1);
    }

    /** A pool without auto-commit rolls back what an after-commit callback has written. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aFailedSendOfAnAfterCommitCallbackIsRetried(boolean autoCommit) {
        TransactionTemplate plain = startEngineWithoutJpa(autoCommit);
        Runnable sendAfterCommit = () -> plain.executeWithoutResult(
                any -> TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                    @Override
                    public void afterCommit() {
                        sendThroughRegistry();
                    }
                }));

        server.deleteTopic("placed");
        sendAfterCommit.run();
        eventually("the failure", () -> primary.count("FLW_PUBSUB_OUTBOX", "STATE_ = 'FAILING'") == 1);
        server.createTopic("placed");
        sendAfterCommit.run();

        eventually("an empty outbox", () -> primary.count("FLW_PUBSUB_OUTBOX", "1 = 1") == 0);
        assertThat(server.published("placed")).hasSize(2);
    }

    /** The instance and its event's row are committed only when Spring releases the connection. */
    @Test
    void aListenersOwnSendFollowsThatOfTheProcessThatItHasStarted() {
        startEngineWithoutJpa(true)
                .executeWithoutResult(any ->
                        TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                            @Override
                            public void afterCompletion(int status) {
                                start("atOnce");
                                sendThroughRegistry(
                                        new EventPayloadInstanceImpl(new EventPayload("auftragId", "string"), "A-1"));
                                // Lets the relay publish whatever it can see.
                                assertThat(new TestKitAccess(plugin.runtime()).awaitSends(Duration.ofMinutes(1)))
                                        .isTrue();
                            }
                        }));

        assertThat(server.awaitPublished("placed", 2, Duration.ofMinutes(1)))
                .extracting(message -> message.getData().toStringUtf8().contains("text"))
                .containsExactly(true, false);
    }

    private TransactionTemplate startEngineWithoutJpa(boolean autoCommit) {
        HikariDataSource engines = pool(primary.source());
        engines.setAutoCommit(autoCommit);
        beans.getDefaultListableBeanFactory().registerDisposableBean("engines", engines::close);
        var plain = new DataSourceTransactionManager(engines);
        startEngine(configuration -> {
            configuration.setDataSource(engines);
            configuration.setTransactionManager(plain);
            configuration.setAsyncFailedJobWaitTime(1);
            configuration.setAsyncExecutorNumberOfRetries(Integer.MAX_VALUE);
        });
        return new TransactionTemplate(plain);
    }

    private void sendThroughRegistry(EventPayloadInstance... fields) {
        events.getEventRegistry()
                .sendEventOutbound(
                        new EventInstanceImpl("placed", List.of(fields)),
                        List.of(events.getEventRepositoryService().getChannelModelByKey("placed")));
    }

    private void startEngine(Consumer<SpringProcessEngineConfiguration> database) {
        manager.setDataSource(pool);
        manager.setJpaDialect(new HibernateJpaDialect());
        beans.registerBean("store", JavaDelegate.class, () -> execution -> persist(() -> start("byJob")));
        beans.refresh();
        server.createTopic("placed");

        var configuration = new SpringProcessEngineConfiguration();
        configuration.setApplicationContext(beans);
        configuration.setTransactionManager(manager);
        database.accept(configuration);
        configuration.setDatabaseSchemaUpdate("true");
        configuration.setIdGenerator(new StrongUuidGenerator());
        configuration.setEngineName("spring-jpa-sends");
        configuration.setAsyncExecutorActivate(true);
        events.setApplicationContext(beans);
        configuration.setEventRegistryConfigurator(
                new SpringEventRegistryConfigurator().setEventEngineConfiguration(events));
        configuration.addConfigurator(plugin);
        engine = configuration.buildProcessEngine();
        configuration.start();

        events.getEventRepositoryService()
                .createDeployment()
                .addChannelDefinition("placed.channel", Models.outbound("placed", "{}"))
                .addEventDefinition("placed.event", Models.event("placed"))
                .deploy();
        String synchronously = "<flowable:sendSynchronously>true</flowable:sendSynchronously>";
        String store = "<serviceTask id=\"store\" flowable:async=\"true\" flowable:delegateExpression=\"${store}\"/>";
        engine.getRepositoryService()
                .createDeployment()
                .addString(
                        "atOnce.bpmn", Models.chain("atOnce", Models.sendTask("s", "placed", "placed", synchronously)))
                .addString("byJob.bpmn", Models.chain("byJob", Models.sendTask("s", "placed", "placed", "")))
                .addString("storing.bpmn", Models.chain("storing", store))
                .deploy();
    }

    private void persist(Runnable whenStored) {
        Purchase purchase = new Purchase();
        purchase.whenStored = whenStored;
        SharedEntityManagerCreator.createSharedEntityManager(jpa).persist(purchase);
    }

    private void start(String process) {
        engine.getRuntimeService().startProcessInstanceByKey(process, Map.of("auftragId", "A-1"));
    }

    private long instances(String process) {
        return engine.getHistoryService()
                .createHistoricProcessInstanceQuery()
                .processDefinitionKey(process)
                .count();
    }

    private static HikariDataSource pool(DataSource connections) {
        HikariDataSource pool = new HikariDataSource();
        pool.setDataSource(connections);
        return pool;
    }

    private static EntityManagerFactory entities(DataSource source) {
        Configuration hibernate =
                new Configuration().addAnnotatedClass(Purchase.class).setProperty("hibernate.hbm2ddl.auto", "create");
        hibernate.getProperties().put("hibernate.connection.datasource", source);
        return hibernate.buildSessionFactory();
    }
}
