package io.github.flowablepubsub.delivery.wakeup;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.github.flowablepubsub.inbox.ChannelId;
import io.github.flowablepubsub.inbox.ChannelPause;
import io.github.flowablepubsub.lab.InboxTable;
import io.github.flowablepubsub.lab.InterceptedDataSource;
import io.github.flowablepubsub.lab.Lab;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.lab.Node;
import io.github.flowablepubsub.server.PubSubServer;
import io.github.flowablepubsub.testdb.Database;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntConsumer;
import java.util.function.IntFunction;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests many waiting messages that all match the same event subscription. The sweep runs only hourly, so only new
 * receivers cause deliveries.
 */
@Tag("flat-cost")
@Tag("no-missed-wake-up")
@Tag("extended")
@Tag("slow")
class SharedSubscriptionTest {

    private static final int FEW = 6;
    private static final int MANY = 10 * FEW;
    private static final String QUEUE = "{\"parking\": {\"onLeftover\": \"deliver\"}}";
    private static final String UNORDERED_QUEUE = "{\"order\": \"none\", \"parking\": {\"onLeftover\": \"deliver\"}}";

    private static final String ANY_ORDER =
            Models.catchEvent("wait").replaceFirst("<flowable:eventCorrelationParameter [^>]*>", "");

    private final Database database = TestDatabase.H2.create();
    private final InboxTable inbox = new InboxTable(database);
    private final PubSubServer server = PubSubServer.start();
    private final AtomicLong statements = new AtomicLong();
    private final Node node = Node.start(
                    database,
                    Node.settings(server.endpoint())
                            .setSweepInterval(Duration.ofHours(1))
                            .setModelCheckIgnore(List.of("MISSING_CORRELATION:wait")),
                    engine -> engine.setDataSource(InterceptedDataSource.wrap(database.pool(), this::count)))
            .deployEvents(Map.of("e.event", Models.EVENT));

    @AfterEach
    void stop() {
        node.close();
        server.close();
    }

    @Test
    void instancesWithoutCorrelationConsumeEarlyMessagesAtLinearCost() {
        channel("orders", QUEUE, "");
        node.deployProcess(Models.chain("order", ANY_ORDER));

        assertLinear(i -> "order-" + i, this::startOneAfterAnother);
    }

    @Test
    void instancesOfOneKeyConsumeUnorderedEarlyMessagesAtLinearCost() {
        channel("orders", UNORDERED_QUEUE, "");
        node.deployProcess(Models.chain("order", Models.catchEvent("wait")));

        assertLinear(i -> "4711", this::startOneAfterAnother);
    }

    @Test
    void bpmnMessageReceiversConsumeEarlyMessagesAtLinearCost() {
        String correlation =
                """
                , "correlation": {"messageName": "%s", "processDefinitionKey": "order", "variable": "auftragId"}
                """;
        channel("orders", UNORDERED_QUEUE, correlation.formatted(Models.MESSAGE));
        node.deployProcess(Models.withMessage("order", Models.chainOf(Models.catchMessage("wait"))));

        assertLinear(i -> "4711", this::startOneAfterAnother);
    }

    @Test
    void aLoopingInstanceConsumesEarlyMessagesAtLinearCost() {
        channel("orders", QUEUE, "");
        node.deployProcess(Models.definitions(
                "order",
                "<startEvent id=\"start\"/>" + ANY_ORDER + Models.flow("start", "wait") + Models.flow("wait", "wait")));

        assertLinear(i -> "order-" + i, messages -> {
            String instance = start();
            awaitUnfinished(0);
            node.engine.getRuntimeService().deleteProcessInstance(instance, "done");
        });
    }

    @Test
    void aNewlyDeployedStartEventReceivesAllWaitingMessages() {
        channel("orders", "{}", "");
        publish("orders", 300, i -> "order-" + i);

        node.deployProcess(
                Models.definitions(
                        "order",
                        """
                <startEvent id="start"><extensionElements>
                  <flowable:eventType>orderCompleted</flowable:eventType>
                </extensionElements></startEvent>
                """));

        awaitUnfinished(0);
        assertThat(database.rows("DONE")).isEqualTo(300);
    }

    @Test
    void olderMessagesOfAPausedChannelDoNotDelayAnotherChannelsMessageForTheSameReceiver() {
        channel("paused", "{}", "");
        channel("orders", "{}", "");
        node.deployProcess(Models.chain("order", ANY_ORDER));
        publish("paused", 3, i -> "older-" + i);
        publish("orders", 1, i -> "younger");
        node.pubsub.inbox().pause(new ChannelId("paused", ""), ChannelPause.Scope.DELIVERY, "operator", "test");

        start();

        awaitUnfinished(3);
        assertThat(inbox.rows("STATE_ = 'DONE'"))
                .extracting(InboxTable.Row::correlationKey)
                .containsExactly("younger");
    }

    /**
     * Asserts that with ten times the messages, the cost per message at most doubles. It would grow sevenfold if each
     * new event subscription retried all messages.
     */
    private void assertLinear(IntFunction<String> order, IntConsumer receive) {
        long few = statementsOf(FEW, order, receive);
        long many = statementsOf(MANY, order, receive);
        System.out.printf("%d early messages take %d statements, and %d take %d%n", FEW, few, MANY, many);
        assertThat(database.rows("DONE")).isEqualTo(FEW + MANY);
        assertThat(many / MANY).isLessThanOrEqualTo(2 * few / FEW);
    }

    private long statementsOf(int messages, IntFunction<String> order, IntConsumer receive) {
        publish("orders", messages, order);
        statements.set(0);
        receive.accept(messages);
        return statements.get();
    }

    private void startOneAfterAnother(int messages) {
        for (int left = messages - 1; left >= 0; left--) {
            start();
            awaitUnfinished(left);
            Lab.eventually("no open message", () -> database.rows("OPEN") == 0);
        }
    }

    private String start() {
        return node.engine
                .getRuntimeService()
                .startProcessInstanceByKey("order", Map.of("auftragId", "4711"))
                .getId();
    }

    private void awaitUnfinished(int messages) {
        Lab.eventually(
                messages + " unfinished messages",
                () -> database.count("FLW_PUBSUB_INBOX", "STATE_ <> 'DONE'") == messages);
    }

    private void channel(String key, String policy, String more) {
        server.createTopic(key);
        server.createSubscription(key + "-sub", key);
        node.deployEvents(Map.of(key + ".channel", Models.channel(key, key + "-sub", policy, Lab.FIXED, more)));
    }

    private void publish(String channel, int messages, IntFunction<String> order) {
        long waiting = database.rows("WAITING") + messages;
        for (int i = 0; i < messages; i++) {
            server.publish(
                    channel, ByteString.copyFromUtf8(Models.completion(order.apply(i), i)), Models.newEvent(), "");
        }
        Lab.eventually("all to wait", () -> database.rows("WAITING") == waiting);
    }

    private void count(InterceptedDataSource.Call call) {
        String thread = Thread.currentThread().getName();
        if (call.done() && call.isStatement() && thread.matches("pubsub-(relay|wake-up).*")) {
            statements.incrementAndGet();
        }
    }
}
