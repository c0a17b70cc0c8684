package io.github.flowablepubsub.starter.manual;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.github.flowablepubsub.inbox.InboxFilter;
import io.github.flowablepubsub.inbox.InboxMessage;
import io.github.flowablepubsub.inbox.MessageState;
import io.github.flowablepubsub.lab.Manual;
import io.github.flowablepubsub.operations.PubSubInboxService;
import io.github.flowablepubsub.server.PubSubServer;
import io.github.flowablepubsub.server.TestInbox;
import io.github.flowablepubsub.starter.fixtures.TestApp;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.flowable.engine.HistoryService;
import org.flowable.engine.RepositoryService;
import org.flowable.eventregistry.api.EventRepositoryService;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;

/** Runs the example of {@code docs/look-up.md} with the test kit. The page shows the first test. */
@Tag("extended")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class LookupExampleTest {

    private final TestApp app = new TestApp();
    private final ConfigurableApplicationContext node = app.run(
            ListenerApp.class,
            "--flowable.check-process-definitions=false",
            "--flowable.eventregistry.deploy-resources=false",
            "--flowable.cmmn.deploy-resources=false");
    private final PubSubServer pubSub = app.server;
    private final TestInbox inbox = new TestInbox(pubSub, node.getBean(DataSource.class));
    private final HistoryService history = node.getBean(HistoryService.class);
    private final JdbcTemplate sql = node.getBean(JdbcTemplate.class);

    LookupExampleTest() throws IOException {
        sql.execute("create table INVOICE (ORDER_ varchar(100))");
        pubSub.createSubscription("orders-sub", pubSub.createTopic("orders"));
        node.getBean(RepositoryService.class)
                .createDeployment()
                .addString("order.bpmn20.xml", KeepYourListenerTest.process("standard-order"))
                .deploy();
        var files = node.getBean(EventRepositoryService.class)
                .createDeployment()
                .addChannelDefinition("o.channel", Manual.block("docs/look-up.md", "file: listener.channel"));
        String event = Manual.block("docs/look-up.md", "file: signed.event");
        Stream.of("placed", "signed", "shipped", "cancelled")
                .forEach(type -> files.addEventDefinition(type + ".event", event.replace("signed", type)));
        files.deploy();
    }

    @AfterAll
    void stop() {
        node.close();
        app.close();
    }

    @Test
    void earlyMessagesFinishTheirOrder() {
        String shipped = pubSub.publish("orders", "{\"type\": \"shipped\", \"orderId\": \"4711\"}");
        inbox.awaitState(shipped, "WAITING");
        pubSub.publish("orders", "{\"type\": \"signed\", \"orderId\": \"4711\"}");
        pubSub.publish("orders", "{\"type\": \"placed\", \"orderId\": \"4711\"}");

        inbox.awaitState(shipped, "DONE");
        var order = history.createHistoricProcessInstanceQuery().processInstanceBusinessKey("4711");
        assertThat(order.finished().count()).isEqualTo(1);
    }

    @Test
    void anUnknownTypeFailsAndBillsNothing() {
        List.of("placed", "signed").forEach(type -> inbox.awaitState(publish(type), "DONE"));

        publish("cancelled");

        var operator = node.getBean(PubSubInboxService.class);
        await().atMost(Duration.ofMinutes(1)).untilAsserted(() -> assertThat(
                        operator.find(InboxFilter.UNFINISHED, 0, 10).messages())
                .anyMatch(message -> String.valueOf(message.error()).contains("Unknown type cancelled")));
        assertThat(sql.queryForList("select ORDER_ from INVOICE", String.class))
                .noneMatch(order -> order.endsWith("4712"));
    }

    @Test
    void anOrderIsBilledAfterTheAdviceForARenamedKey() throws IOException {
        inbox.awaitState(pubSub.publish("orders", "{\"type\": \"placed\", \"orderId\": \"4713\"}"), "DONE");
        String renamed = "{\"type\": \"%s\", \"order_id\": \"4714\"}";
        String placed = pubSub.publish("orders", renamed.formatted("placed"));
        inbox.awaitState(placed, "PARKED");
        var operator = node.getBean(PubSubInboxService.class);
        InboxMessage parked = operator.find(InboxFilter.UNFINISHED.withStates(List.of(MessageState.PARKED)), 0, 1)
                .messages()
                .get(0);
        String paths = "[\"/orderId\", \"/order_id\"]";

        node.getBean(EventRepositoryService.class)
                .createDeployment()
                .addChannelDefinition(
                        "o.channel",
                        Manual.block("docs/look-up.md", "file: listener.channel")
                                .replace("\"required\"", "\"fields\": {\"orderId\": " + paths + "}, \"required\""))
                .deploy();
        operator.retry(parked.seen(), "operator");

        inbox.awaitState(placed, "DONE");
        assertThat(history.createHistoricProcessInstanceQuery()
                        .processInstanceBusinessKey("4714")
                        .count())
                .isOne();
        List.of("signed", "shipped")
                .forEach(type -> inbox.awaitState(pubSub.publish("orders", renamed.formatted(type)), "DONE"));
        assertThat(sql.queryForList("select ORDER_ from INVOICE", String.class))
                .filteredOn(order -> order.endsWith("4714"))
                .hasSize(1);
        assertThat(parked.error()).contains(paths, "the look-up takes this field from message.fields()");
    }

    private String publish(String type) {
        return pubSub.publish("orders", "{\"type\": \"%s\", \"orderId\": \"4712\"}".formatted(type));
    }
}
