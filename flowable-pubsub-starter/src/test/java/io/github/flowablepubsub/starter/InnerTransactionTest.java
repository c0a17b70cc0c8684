package io.github.flowablepubsub.starter;

import static io.github.flowablepubsub.lab.Lab.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.cloud.pubsub.v1.Subscriber;
import com.google.common.util.concurrent.Uninterruptibles;
import io.github.flowablepubsub.channel.Delivery;
import io.github.flowablepubsub.channel.ReceivedMessage;
import io.github.flowablepubsub.channel.ReceiverLookup;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.server.TestInbox;
import io.github.flowablepubsub.starter.fixtures.TestApp;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import javax.sql.DataSource;
import org.flowable.common.engine.impl.cfg.TransactionState;
import org.flowable.common.engine.impl.context.Context;
import org.flowable.engine.RepositoryService;
import org.flowable.engine.RuntimeService;
import org.flowable.eventregistry.api.EventConsumerInfo;
import org.flowable.eventregistry.api.EventRegistry;
import org.flowable.eventregistry.api.EventRegistryEvent;
import org.flowable.eventregistry.api.EventRegistryEventConsumer;
import org.flowable.eventregistry.api.EventRegistryProcessingInfo;
import org.flowable.eventregistry.api.EventRepositoryService;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.support.TransactionTemplate;

/** Checks an action or event consumer that calls Flowable inside a transaction of its own. */
@Tag("extended")
@Tag("one-transaction")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class InnerTransactionTest {

    /** Runs the test's code, as the look-up of the channel "action" and as the consumer of the channel "consumer". */
    static class Shop implements ReceiverLookup, EventRegistryEventConsumer {
        volatile Runnable code;

        @Override
        public Optional<Delivery> find(ReceivedMessage message) {
            return Optional.of(Delivery.withoutInstance(code));
        }

        @Override
        public String getConsumerKey() {
            return "shop";
        }

        @Override
        public EventRegistryProcessingInfo eventReceived(EventRegistryEvent event) {
            code.run();
            EventRegistryProcessingInfo handled = new EventRegistryProcessingInfo();
            handled.addEventConsumerInfo(new EventConsumerInfo(null, null, null, "shop"));
            return handled;
        }
    }

    static class Beans {
        @Bean
        Shop shop() {
            return new Shop();
        }
    }

    private final TestApp app = new TestApp();
    private final ConfigurableApplicationContext node = app.run(
            Beans.class,
            "--flowable.check-process-definitions=false",
            "--flowable.eventregistry.deploy-resources=false",
            "--flowable.cmmn.deploy-resources=false");
    private final Shop shop = node.getBean(Shop.class);
    private final RuntimeService runtime = node.getBean(RuntimeService.class);
    private final JdbcTemplate sql = node.getBean(JdbcTemplate.class);
    private final TestInbox inbox = new TestInbox(app.server, node.getBean(DataSource.class));
    private final List<String> sent = new CopyOnWriteArrayList<>();
    private final Subscriber carrier;
    private String order;
    private String token;

    InnerTransactionTest() {
        sql.execute("create table BOOKING (ORDER_ varchar(100))");
        node.getBean(EventRegistry.class).registerEventRegistryEventConsumer(shop);
        List.of("action", "consumer", "shipments")
                .forEach(topic -> app.server.createSubscription(topic, app.server.createTopic(topic)));
        carrier = app.subscribe("shipments", (message, reply) -> {
            sent.add(message.getOrderingKey());
            reply.ack();
        });
        String paid = "{\"fixedValue\": \"paid\"}";
        node.getBean(EventRepositoryService.class)
                .createDeployment()
                .addEventDefinition("paid.event", Models.event("paid"))
                .addChannelDefinition(
                        "a.channel",
                        Models.channel("action", "action", "{}", paid, ", \"receiverDelegateExpression\": \"${shop}\""))
                .addChannelDefinition("c.channel", Models.channel("consumer", "consumer", "{}", paid, ""))
                .addChannelDefinition("s.channel", Models.outbound("shipments", "{}"))
                .deploy();
        node.getBean(RepositoryService.class)
                .createDeployment()
                .addString(
                        "p.bpmn20.xml",
                        Models.chain(
                                "order",
                                "<receiveTask id=\"paid\"/>",
                                Models.sendTask("ship", "paid", "shipments", ""),
                                "<task id=\"bill\" flowable:async=\"true\"/>",
                                Models.userTask("done")))
                .deploy();
    }

    @AfterAll
    void stop() {
        carrier.stopAsync();
        node.close();
        app.close();
    }

    @BeforeEach
    void startOrder() {
        order = UUID.randomUUID().toString();
        String instance = runtime.startProcessInstanceByKey("order", Map.of("auftragId", order))
                .getId();
        token = runtime.createExecutionQuery().parentId(instance).singleResult().getId();
    }

    @ParameterizedTest
    @CsvSource({"action, REQUIRES_NEW", "action, second manager", "consumer, REQUIRES_NEW", "consumer, second manager"})
    void theJobsRunAfterTheDeliverysCommit(String channel, String kind) {
        TransactionTemplate inner = kind.equals("REQUIRES_NEW")
                ? requiresNew()
                : new TransactionTemplate(new DataSourceTransactionManager(
                        TestDatabase.H2.create().source()));
        shop.code = () -> {
            inner.executeWithoutResult(status -> runtime.trigger(token));
            // Gives an executor that was notified too early the time to miss its jobs.
            Uninterruptibles.sleepUninterruptibly(Duration.ofMillis(300));
        };

        deliverAndShipOnce(channel);
    }

    @ParameterizedTest
    @ValueSource(strings = {"action", "consumer"})
    void aCaughtInnerRollbackRetriesTheDelivery(String channel) {
        AtomicBoolean first = new AtomicBoolean(true);
        shop.code = () -> {
            try {
                requiresNew().executeWithoutResult(status -> {
                    runtime.trigger(token);
                    sql.update("insert into BOOKING values (?)", order);
                    if (first.getAndSet(false)) {
                        throw new IllegalStateException("The ledger is closed");
                    }
                });
            } catch (IllegalStateException e) {
                // Many listeners only log here.
            }
        };

        deliverAndShipOnce(channel);

        assertThat(sql.queryForList("select ORDER_ from BOOKING", String.class)).containsOnlyOnce(order);
    }

    @ParameterizedTest
    @ValueSource(strings = {"action", "consumer"})
    void anInnerTransactionThatOnlyReadMayRollBack(String channel) {
        shop.code = () -> {
            runtime.trigger(token);
            requiresNew().executeWithoutResult(status -> {
                runtime.getVariables(token);
                status.setRollbackOnly();
            });
        };

        deliverAndShipOnce(channel);
    }

    @Test
    void aRollbackListenerOutlastsTheInnerCommit() {
        AtomicInteger attempts = new AtomicInteger();
        AtomicInteger rollbacks = new AtomicInteger();
        shop.code = () -> {
            requiresNew().executeWithoutResult(status -> Context.getTransactionContext()
                    .addTransactionListener(TransactionState.ROLLED_BACK, context -> rollbacks.incrementAndGet()));
            if (attempts.incrementAndGet() == 1) {
                throw new IllegalStateException("The ledger is closed");
            }
            runtime.trigger(token);
        };

        deliverAndShipOnce("action");

        assertThat(rollbacks).hasValue(1);
    }

    private TransactionTemplate requiresNew() {
        TransactionTemplate inner = new TransactionTemplate(node.getBean(PlatformTransactionManager.class));
        inner.setPropagationBehavior(TransactionDefinition.PROPAGATION_REQUIRES_NEW);
        return inner;
    }

    private void deliverAndShipOnce(String channel) {
        inbox.awaitState(app.server.publish(channel, "{\"auftragId\": \"" + order + "\"}"), "DONE");
        eventually("the asynchronous step", () -> runtime.getActiveActivityIds(token)
                .contains("done"));
        eventually("the send", () -> sent.contains(order));
        assertThat(sent).containsOnlyOnce(order);
    }
}
