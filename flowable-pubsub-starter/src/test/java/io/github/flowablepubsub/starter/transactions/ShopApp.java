package io.github.flowablepubsub.starter.transactions;

import static io.github.flowablepubsub.lab.Lab.eventually;

import com.google.cloud.pubsub.v1.Subscriber;
import com.zaxxer.hikari.HikariDataSource;
import io.github.flowablepubsub.lab.InboxTable;
import io.github.flowablepubsub.lab.InterceptedDataSource;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.starter.fixtures.TestApp;
import io.github.flowablepubsub.testdb.Database;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import javax.sql.DataSource;
import org.apache.ibatis.transaction.managed.ManagedTransactionFactory;
import org.flowable.common.engine.impl.AbstractEngineConfiguration;
import org.flowable.common.spring.SpringEngineConfiguration;
import org.flowable.engine.RepositoryService;
import org.flowable.engine.RuntimeService;
import org.flowable.engine.delegate.JavaDelegate;
import org.flowable.eventregistry.api.EventRepositoryService;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.event.TransactionalEventListener;
import org.springframework.transaction.support.AbstractPlatformTransactionManager;
import org.springframework.transaction.support.DefaultTransactionStatus;
import org.springframework.util.ClassUtils;

/** A Spring Boot app with HikariCP and a running job executor. Its orders wait for a payment, and its parcels send. */
final class ShopApp implements AutoCloseable {

    enum Setup {
        ONE_DATA_SOURCE,
        /** The engine has a second data source, and Spring's manager serves the primary one. */
        PRIMARYS_MANAGER,
        /** The engine has a second data source, and a manager for it. */
        OWN_MANAGER,
        /** The engine's manager serves no database and keeps no synchronizations, as Kafka's. */
        BROKERS_MANAGER
    }

    /** With the full starter, the app engine hands its settings to the other engines. */
    private static final String OUTERMOST_ENGINE =
            hasAppEngine() ? "SpringAppEngineConfiguration" : "SpringProcessEngineConfiguration";

    final TestApp testApp = new TestApp();
    final Database database;
    final Database primary;
    final InboxTable inbox;
    final List<String> sent = new CopyOnWriteArrayList<>();

    /** Sees the calls to the engine's database. */
    volatile InterceptedDataSource.Interceptor interceptor = call -> {};

    /** Runs in the step that books a payment. */
    volatile Consumer<String> whileBooking = order -> {};

    private final Subscriber carrier;
    private HikariDataSource pool;
    private ConfigurableApplicationContext context;

    /** The app's transactional code. */
    static class Service {
        @Transactional
        public void inTransaction(Runnable code) {
            code.run();
        }

        @TransactionalEventListener
        public void afterTheCommit(Event event) {
            event.code().run();
        }
    }

    record Event(Runnable code) {}

    ShopApp(TestDatabase kind, Setup setup) {
        database = kind.create();
        primary = setup == Setup.ONE_DATA_SOURCE ? database : TestDatabase.POSTGRES.create();
        inbox = new InboxTable(database);
        primary.update("create table BOOKING (ORDER_ID varchar(40))");
        List.of("payments", "shipments")
                .forEach(topic -> testApp.server.createSubscription(topic, testApp.server.createTopic(topic)));
        carrier = testApp.subscribe("shipments", (message, reply) -> {
            sent.add(message.getOrderingKey());
            reply.ack();
        });
        start(setup, true);
        deploy();
    }

    static boolean hasAppEngine() {
        return ClassUtils.isPresent("org.flowable.app.spring.SpringAppEngineConfiguration", null);
    }

    void restart(Setup setup, boolean autoCommit) {
        stop();
        start(setup, autoCommit);
    }

    private void start(Setup setup, boolean autoCommit) {
        pool = pool(InterceptedDataSource.wrap(database.source(), call -> interceptor.on(call)));
        pool.setAutoCommit(autoCommit);
        context = new SpringApplicationBuilder(TestApp.App.class, Service.class)
                .web(WebApplicationType.NONE)
                .properties(
                        "spring.main.banner-mode=off",
                        "flowable.check-process-definitions=false",
                        "flowable.eventregistry.deploy-resources=false",
                        "flowable.cmmn.deploy-resources=false",
                        "flowable.pubsub.model-check.ignore=WAIT_TAKES_MESSAGES:orderCompleted",
                        "flowable.pubsub.project-id=sample",
                        "flowable.pubsub.emulator-host=" + testApp.server.endpoint())
                .initializers((GenericApplicationContext beans) -> register(beans, setup))
                .run();
    }

    private void register(GenericApplicationContext beans, Setup setup) {
        beans.registerBean("book", JavaDelegate.class, () -> execution -> {
            String order = execution.getVariable("auftragId", String.class);
            sql().update("insert into BOOKING values (?)", order);
            whileBooking.accept(order);
        });
        if (setup == Setup.ONE_DATA_SOURCE) {
            beans.registerBean(HikariDataSource.class, () -> pool);
            return;
        }
        beans.registerBean(HikariDataSource.class, () -> pool(primary.source()));
        if (setup == Setup.BROKERS_MANAGER) {
            beans.registerBean(PlatformTransactionManager.class, BrokersManager::new);
        }
        beans.registerBean(BeanPostProcessor.class, () -> new BeanPostProcessor() {
            @Override
            public Object postProcessAfterInitialization(Object bean, String name) {
                if (bean.getClass().getSimpleName().equals(OUTERMOST_ENGINE)) {
                    ((AbstractEngineConfiguration) bean).setDataSource(pool);
                    if (setup == Setup.OWN_MANAGER) {
                        ((SpringEngineConfiguration) bean)
                                .setTransactionManager(new DataSourceTransactionManager(pool));
                        ((AbstractEngineConfiguration) bean).setTransactionFactory(asOfTheAppEngine());
                    }
                }
                return bean;
            }
        });
    }

    /** Leaves it to Spring to close a connection. The process engine's own factory closes it. */
    private static ManagedTransactionFactory asOfTheAppEngine() {
        Properties properties = new Properties();
        properties.setProperty("closeConnection", "false");
        ManagedTransactionFactory factory = new ManagedTransactionFactory();
        factory.setProperties(properties);
        return factory;
    }

    private static HikariDataSource pool(DataSource connections) {
        HikariDataSource pool = new HikariDataSource();
        pool.setDataSource(connections);
        pool.setMinimumIdle(0);
        return pool;
    }

    private void deploy() {
        bean(EventRepositoryService.class)
                .createDeployment()
                .addEventDefinition("paid.event", Models.EVENT)
                .addEventDefinition("shipped.event", Models.event("shipped"))
                .addChannelDefinition(
                        "payments.channel",
                        Models.channel("payments", "payments", "{}", "{\"fixedValue\": \"orderCompleted\"}", ""))
                .addChannelDefinition("shipments.channel", Models.outbound("shipments", "{}"))
                .deploy();
        String wait = Models.catchEvent("paid");
        String book = Models.service("book", "book");
        String done = Models.userTask("done");
        String bookLater = "<serviceTask id=\"book\" flowable:async=\"true\" flowable:delegateExpression=\"${book}\"/>";
        bean(RepositoryService.class)
                .createDeployment()
                .addString("order.bpmn", Models.chain("order", wait, book, done))
                .addString("checked.bpmn", Models.chain("checked", "<receiveTask id=\"check\"/>", wait, book, done))
                .addString("job.bpmn", Models.chain("job", bookLater, done))
                .addString("parcel.bpmn", Models.chain("parcel", Models.sendTask("ship", "shipped", "shipments", "")))
                .deploy();
    }

    <T> T bean(Class<T> type) {
        return context.getBean(type);
    }

    ConfigurableApplicationContext context() {
        return context;
    }

    RuntimeService runtime() {
        return bean(RuntimeService.class);
    }

    /** Returns access to the primary database. */
    JdbcTemplate sql() {
        return bean(JdbcTemplate.class);
    }

    void inTransaction(Runnable code) {
        bean(Service.class).inTransaction(code);
    }

    String startProcess(String key, String order) {
        return runtime()
                .startProcessInstanceByKey(key, order, Map.of("auftragId", order))
                .getId();
    }

    String pay(String order) {
        return testApp.server.publish("payments", Models.completion(order, 1));
    }

    long bookings(String order) {
        return primary.count("BOOKING", "ORDER_ID = '" + order + "'");
    }

    /** Counts the running and ended instances of the order, as another connection sees them. */
    long instances(String order) {
        return database.count("ACT_HI_PROCINST", "BUSINESS_KEY_ = '" + order + "'");
    }

    void awaitSend(String order) {
        eventually("the send of " + order, () -> sent.contains(order));
    }

    void awaitIdlePool() {
        eventually("all connections to return", () -> pool.getHikariPoolMXBean().getActiveConnections() == 0);
    }

    private void stop() {
        context.close();
        pool.close();
    }

    @Override
    public void close() {
        carrier.stopAsync();
        stop();
        testApp.close();
    }

    private static final class BrokersManager extends AbstractPlatformTransactionManager {
        private static final long serialVersionUID = 1L;

        BrokersManager() {
            setTransactionSynchronization(SYNCHRONIZATION_NEVER);
        }

        @Override
        protected Object doGetTransaction() {
            return new Object();
        }

        @Override
        protected void doBegin(Object transaction, TransactionDefinition definition) {}

        @Override
        protected void doCommit(DefaultTransactionStatus status) {}

        @Override
        protected void doRollback(DefaultTransactionStatus status) {}
    }
}
