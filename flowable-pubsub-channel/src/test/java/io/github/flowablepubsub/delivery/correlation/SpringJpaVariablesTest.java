package io.github.flowablepubsub.delivery.correlation;

import static io.github.flowablepubsub.lab.Lab.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import com.zaxxer.hikari.HikariDataSource;
import io.github.flowablepubsub.channel.Delivery;
import io.github.flowablepubsub.channel.ReceiverLookup;
import io.github.flowablepubsub.delivery.correlation.JpaVariablesTest.Invoice;
import io.github.flowablepubsub.engine.PubSubEngineConfigurator;
import io.github.flowablepubsub.lab.InboxTable;
import io.github.flowablepubsub.lab.Lab;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.lab.Node;
import io.github.flowablepubsub.lab.OtherNode;
import io.github.flowablepubsub.server.PubSubServer;
import io.github.flowablepubsub.testdb.Database;
import io.github.flowablepubsub.testdb.TestDatabase;
import jakarta.persistence.EntityManagerFactory;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.flowable.common.engine.impl.persistence.StrongUuidGenerator;
import org.flowable.engine.ProcessEngine;
import org.flowable.engine.RuntimeService;
import org.flowable.engine.delegate.JavaDelegate;
import org.flowable.eventregistry.spring.SpringEventRegistryEngineConfiguration;
import org.flowable.eventregistry.spring.configurator.SpringEventRegistryConfigurator;
import org.flowable.spring.SpringProcessEngineConfiguration;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.orm.jpa.vendor.HibernateJpaDialect;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.support.TransactionTemplate;

/**
 * Runs the same code with JPA variables in a transactional subscriber and in each kind of delivery, under Spring's
 * {@code JpaTransactionManager}. It is not in the starter, where Hibernate would switch on JPA for all other tests.
 */
@Tag("extended")
@Tag("one-transaction")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class SpringJpaVariablesTest {

    private final PubSubServer server = PubSubServer.start();
    private final Database database = TestDatabase.POSTGRES.create();
    private final InboxTable inbox = new InboxTable(database);
    private final HikariDataSource pool = new HikariDataSource();
    private final GenericApplicationContext beans = new GenericApplicationContext();
    private final EntityManagerFactory jpa;
    private final JpaTransactionManager transactions;
    private final ProcessEngine engine;
    private final RuntimeService runtime;
    private volatile Delivery delivery;
    private int invoices;
    private String order;

    SpringJpaVariablesTest() {
        pool.setDataSource(database.source());
        jpa = JpaVariablesTest.entities(pool);
        transactions = new JpaTransactionManager(jpa);
        transactions.setDataSource(pool);
        transactions.setJpaDialect(new HibernateJpaDialect());
        beans.registerBean("lookup", ReceiverLookup.class, () -> message -> Optional.of(delivery));
        beans.registerBean(
                "book",
                JavaDelegate.class,
                () -> execution -> execution.getVariable("invoice", Invoice.class).bookings++);
        beans.refresh();

        var configuration = new SpringProcessEngineConfiguration();
        configuration.setApplicationContext(beans);
        configuration.setDataSource(pool);
        configuration.setTransactionManager(transactions);
        configuration.setJpaEntityManagerFactory(jpa);
        configuration.setDatabaseSchemaUpdate("true");
        configuration.setIdGenerator(new StrongUuidGenerator());
        configuration.setEngineName("spring-jpa");
        var events = new SpringEventRegistryEngineConfiguration();
        events.setApplicationContext(beans);
        configuration.setEventRegistryConfigurator(
                new SpringEventRegistryConfigurator().setEventEngineConfiguration(events));
        configuration.addConfigurator(new PubSubEngineConfigurator(Node.settings(server.endpoint())));
        engine = configuration.buildProcessEngine();
        runtime = engine.getRuntimeService();

        server.createSubscription("orders", server.createTopic("orders"));
        events.getEventRepositoryService()
                .createDeployment()
                .addEventDefinition("e.event", Models.EVENT)
                .addChannelDefinition(
                        "orders.channel",
                        Models.channel(
                                "orders",
                                "orders",
                                "{\"retry\": {\"giveUpAfter\": \"PT0S\"}}",
                                Lab.FIXED,
                                ", \"receiverDelegateExpression\": \"${lookup}\""))
                .deploy();
        engine.getRepositoryService()
                .createDeployment()
                .addString(
                        "order.bpmn20.xml",
                        Models.chain("order", "<receiveTask id=\"paid\"/>", Models.service("book", "book")))
                .deploy();
    }

    @AfterAll
    void stop() {
        engine.close();
        beans.close();
        jpa.close();
        pool.close();
        server.close();
    }

    @BeforeEach
    void startOrder() {
        Invoice invoice = new Invoice();
        invoice.id = ++invoices;
        database.update("insert into Invoice (id, bookings) values (" + invoice.id + ", 0)");
        order = runtime.startProcessInstanceByKey("order", Map.of("invoice", invoice))
                .getId();
    }

    @ParameterizedTest
    @ValueSource(strings = {"subscriber", "toInstance", "withoutInstance"})
    void anEntityMayBeIncompleteDuringAnotherCall(String way) {
        long before = database.count("LineItem", "article = 'screws'");

        run(way, () -> JpaVariablesTest.addLineItemAroundAStart(runtime, order));

        assertThat(database.count("LineItem", "article = 'screws'")).isEqualTo(before + 1);
    }

    @ParameterizedTest
    @ValueSource(strings = {"subscriber", "toInstance", "withoutInstance"})
    void aVariableMayBeReadInAnInnerTransaction(String way) {
        TransactionTemplate inner = new TransactionTemplate(transactions);
        inner.setPropagationBehavior(TransactionDefinition.PROPAGATION_REQUIRES_NEW);
        String token =
                runtime.createExecutionQuery().parentId(order).singleResult().getId();

        run(way, () -> {
            inner.executeWithoutResult(status -> runtime.getVariable(order, "invoice"));
            runtime.trigger(token);
        });

        assertThat(database.count("Invoice", "bookings = 1 and id = " + invoices))
                .isEqualTo(1);
    }

    /** PostgreSQL fails the lock's statement, and {@code JpaTransactionManager} offers no savepoints of its own. */
    @Test
    void aBusyLateLockKeepsTheChangesToAnEntity() {
        String branches = Models.chainOf("<receiveTask id=\"paid\"/>", Models.service("book", "book"))
                + Models.userTask("ship")
                + Models.flow("start", "ship");
        engine.getRepositoryService()
                .createDeployment()
                .addString("branches.bpmn20.xml", Models.definitions("branches", branches))
                .deploy();
        String busy = runtime.startProcessInstanceByKey("branches", runtime.getVariables(order))
                .getId();
        String token = runtime.createExecutionQuery()
                .parentId(busy)
                .activityId("paid")
                .singleResult()
                .getId();
        AtomicInteger calls = new AtomicInteger();

        OtherNode.holdLock(
                engine,
                busy,
                () -> run("withoutInstance", () -> {
                    calls.incrementAndGet();
                    runtime.trigger(token);
                }));

        assertThat(calls).hasValue(1);
        assertThat(database.count("Invoice", "bookings = 1 and id = " + invoices))
                .isEqualTo(1);
    }

    private void run(String way, Runnable code) {
        if (way.equals("subscriber")) {
            new TransactionTemplate(transactions).executeWithoutResult(status -> code.run());
            return;
        }
        delivery = JpaVariablesTest.method(way).apply(order, code);
        String id = server.publish("orders", Models.completion(order, 1));
        String finished = "STATE_ in ('DONE', 'PARKED') and MESSAGE_ID_ = '" + id + "'";
        eventually("the delivery", () -> !inbox.rows(finished).isEmpty());
        assertThat(inbox.rows(finished).get(0).error()).isNull();
    }
}
