package compatibility;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.github.flowablepubsub.inbox.ArchiveHook;
import io.github.flowablepubsub.inbox.FailureKind;
import io.github.flowablepubsub.inbox.InboxFilter;
import io.github.flowablepubsub.inbox.InboxMessage;
import io.github.flowablepubsub.inbox.Reason;
import io.github.flowablepubsub.inbox.StoreHook;
import io.github.flowablepubsub.operations.PubSubInboxService;
import io.github.flowablepubsub.relay.FailureClassifier;
import io.github.flowablepubsub.server.PubSubServer;
import io.github.flowablepubsub.server.PubSubTopic;
import io.micrometer.core.instrument.MeterRegistry;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.awaitility.Awaitility;
import org.flowable.engine.RuntimeService;
import org.flowable.eventregistry.api.EventRepositoryService;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.context.annotation.Bean;
import org.springframework.jdbc.core.JdbcTemplate;

/** Uses only what release 6570609 has. Do not modernise it. */
@SpringBootTest(properties = "spring.profiles.active=6570609")
@PubSubTopic(value = "orders", subscriptions = "orders-sub")
@PubSubTopic(value = "returns", subscriptions = "returns-sub")
@SuppressWarnings("deprecation")
class SpringApplicationTest {

    @SpringBootConfiguration
    @EnableAutoConfiguration
    static class Shop {

        @Bean
        StoreHook receipts(JdbcTemplate jdbc) {
            jdbc.execute("create table RECEIPT (MESSAGE_ID varchar(255), ARCHIVED int default 0)");
            return (messages, connection) -> messages.forEach(
                    message -> jdbc.update("insert into RECEIPT (MESSAGE_ID) values (?)", message.messageId()));
        }

        @Bean
        ArchiveHook archive(JdbcTemplate jdbc) {
            return (messages, connection) -> messages.forEach(message -> jdbc.update(
                    "update RECEIPT set ARCHIVED = ARCHIVED + 1 where MESSAGE_ID = ?",
                    message.row().messageId()));
        }

        @Bean
        FailureClassifier classifier() {
            return failure -> FailureKind.INFRASTRUCTURE;
        }
    }

    @Autowired
    PubSubServer pubSub;

    @Autowired
    RuntimeService runtime;

    @Autowired
    JdbcTemplate jdbc;

    @Autowired
    PubSubInboxService inbox;

    @BeforeAll
    static void allowForASlowMachine() {
        Awaitility.setDefaultTimeout(Duration.ofMinutes(1));
    }

    @Test
    void hookBeansSeeAMessageOnce_andAConflictIsIgnored() {
        String order = startOrder("1");

        String id = publish("1", "desk", Map.of("shipment", "s1"));
        String conflict = publish("1", "lamp", Map.of("shipment", "s1"));

        pubSub.awaitEmpty("orders-sub", Duration.ofMinutes(1));
        await().untilAsserted(() -> assertThat(jdbc.queryForList(
                        "select ARCHIVED from RECEIPT where MESSAGE_ID in (?, ?)", Integer.class, id, conflict))
                .containsExactly(1));
        awaitShipped(order, "desk;");
    }

    @Test
    void laterMessagesWaitBehindAParkedOne() {
        InboxMessage parked = awaitMessage(publish("2", "desk", Map.of("ttl", "PT0S")), Reason.NO_MATCH);
        String order = startOrder("2");
        awaitMessage(publish("2", "lamp", Map.of()), Reason.HELD_BACK);

        inbox.retry(parked.seen(), "operator");

        awaitShipped(order, "desk;lamp;");
    }

    @Test
    void theClassifierBeanDecides() {
        runtime.startProcessInstanceByKey("order", Map.of("order", "failing"));

        awaitMessage(publish("failing", "desk", Map.of()), Reason.INFRASTRUCTURE_FAILED);
    }

    @Test
    void aChannelFilePausesAtItsBacklog_andMapsTheDeadLetterSource(
            @Autowired EventRepositoryService events, @Autowired MeterRegistry meters) {
        events.createDeployment().addClasspathResource("6570609.channel").deploy();
        Callable<Double> paused = () -> meters.get("flowable.pubsub.consumer.paused")
                .tag("channel", "returns")
                .gauge()
                .value();
        for (String source : List.of("a", "b", "c")) {
            pubSub.publish("returns", "{\"order\": \"3\"}", Map.of("CloudPubSubDeadLetterSourceSubscription", source));
        }
        await().ignoreExceptions().until(paused, value -> value == 1);

        awaitShipped(startOrder("3"), "a;b;c;");

        await().until(paused, value -> value == 0);
    }

    private String startOrder(String order) {
        return runtime.startProcessInstanceByKey("order", Map.of("order", order, "shipped", ""))
                .getId();
    }

    private String publish(String order, String item, Map<String, String> attributes) {
        return pubSub.publish("orders", "{\"order\": \"%s\", \"item\": \"%s\"}".formatted(order, item), attributes);
    }

    private void awaitShipped(String instance, String items) {
        await().until(() -> runtime.getVariable(instance, "shipped"), items::equals);
    }

    private InboxMessage awaitMessage(String id, Reason reason) {
        InboxFilter filter = InboxFilter.UNFINISHED
                .withChannel("orders")
                .withKeys(null, null, id)
                .withReason(reason);
        return await().until(() -> inbox.find(filter, 0, 1).messages(), found -> !found.isEmpty())
                .get(0);
    }
}
