package io.github.flowablepubsub.journey;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.github.flowablepubsub.lab.InboxTable;
import io.github.flowablepubsub.lab.Lab;
import io.github.flowablepubsub.lab.Ledger;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.server.SubscriptionOptions;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.flowable.engine.RuntimeService;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** Regression tests for bugs that were reported in other systems. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("extended")
@Tag("nothing-stops-the-rest")
class FieldCasesTest {

    private static final String QUICK = "{\"retry\": {\"initialDelay\": \"PT0.05S\", \"maxDelay\": \"PT0.1S\"}}";

    private final Ledger ledger = new Ledger();
    private final Lab lab = Lab.start(TestDatabase.H2, Map.of("ledger", ledger));

    @BeforeAll
    void start() {
        lab.node.deployEvents(Map.of("a.event", Models.event("started"), "b.event", Models.event("inbound")));
        lab.node
                .deployProcess(Models.PROCESS)
                .deployProcess(Models.definitions(
                        "always",
                        "<startEvent id=\"s\"/>" + Models.catchEvent("wait") + Models.service("step", "ledger")
                                + Models.flow("s", "wait")
                                + Models.flow("wait", "step")
                                + Models.flow("step", "wait")));
    }

    @AfterAll
    void stop() {
        assertThat(ledger.overlaps).as("never two of one order at a time").isEmpty();
        lab.close();
    }

    /** In the reported bug, valid messages were dead-lettered because their instance did not exist yet. */
    // Regression test for camunda/connectors#4837
    @Test
    void aWaitingMessageIsNotDeadLettered() {
        lab.server.createTopic("dead");
        lab.server.createSubscription("dead-sub", "dead");
        lab.channel(
                "buffering",
                "{}",
                Lab.FIXED,
                SubscriptionOptions.DEFAULT
                        .withRetryPolicy(Duration.ofMillis(10))
                        .withDeadLetterTopic("dead", 5));
        List<String> ids = new ArrayList<>();
        for (int i = 0; i < 10; i++) {
            ids.add(lab.publish("buffering", Models.completion("g" + i, i)));
        }
        ids.forEach(id -> lab.inbox.messageInState(id, "WAITING"));
        lab.server.awaitEmpty("buffering-sub", Duration.ofSeconds(60));
        for (int i = 0; i < 10; i++) {
            lab.startOrder("order-fulfilment", "g" + i);
        }
        ids.forEach(id -> lab.inbox.messageInState(id, "DONE"));
        assertThat(lab.server.stats("buffering-sub").nacks()).isZero();
        assertThat(lab.server.stats("buffering-sub").deadLettered()).isZero();
        assertThat(lab.server.unacked("dead-sub")).isZero();
    }

    /**
     * Two messages arrive back to back. The instance starts waiting for the second message only after receiving the
     * first.
     */
    // Regression test for workflow-core#773, camunda-message-streaming#17
    @Test
    void aMessageWaitsUntilItsPredecessorCreatesItsReceiver() {
        lab.channel("types", QUICK, "{\"jsonField\": \"type\"}");
        lab.node.deployProcess(Models.chain(
                "sequential",
                Models.catchEvent("first", "started"),
                Models.service("step", "ledger"),
                Models.catchEvent("then"),
                Models.userTask("afterwards")));
        List<String> instances = new ArrayList<>();
        List<String> ids = new ArrayList<>();
        for (int i = 0; i < 20; i++) {
            instances.add(lab.startOrder("sequential", "m" + i));
            ids.add(lab.publish("types", "{\"type\": \"started\", \"auftragId\": \"m%d\"}".formatted(i)));
            ids.add(lab.publish("types", "{\"type\": \"orderCompleted\", \"auftragId\": \"m%d\"}".formatted(i)));
        }
        // Also test the reverse order: the message that the process expects second arrives first.
        String second = lab.publish("types", "{\"type\": \"orderCompleted\", \"auftragId\": \"m99\"}");
        instances.add(lab.startOrder("sequential", "m99"));
        assertThat(lab.inbox.messageInState(second, "WAITING").reason()).isEqualTo("NO_MATCH");
        ids.add(second);
        ids.add(lab.publish("types", "{\"type\": \"started\", \"auftragId\": \"m99\"}"));
        ids.forEach(id -> lab.inbox.messageInState(id, "DONE"));
        assertThat(instances)
                .allSatisfy(instance -> assertThat(lab.tasks(instance)).isEqualTo(1));
    }

    /**
     * Without the plugin, Flowable drops the event if it can't acquire the unique start's lock, even if no instance is
     * started.
     */
    @Test
    void aMessageForAUniqueStartIsRetriedWhileAnotherTransactionLocksItsCorrelationKey() throws SQLException {
        lab.channel("inbound", QUICK, "{\"fixedValue\": \"inbound\"}");
        lab.node.deployProcess(Models.definitions(
                "unique",
                """
                <startEvent id="begin"><extensionElements><flowable:eventType>inbound</flowable:eventType>
                  <flowable:startEventCorrelationConfiguration>storeAsUniqueReferenceId</flowable:startEventCorrelationConfiguration>
                </extensionElements></startEvent><userTask id="afterwards"/>
                """
                        + Models.flow("begin", "afterwards")));
        assertThat(lab.inbox
                        .messageInState(lab.publish("inbound", "{\"auftragId\": \"l1\"}"), "DONE")
                        .reason())
                .isNull();
        RuntimeService runtime = lab.node.engine.getRuntimeService();
        runtime.deleteProcessInstance(
                runtime.createProcessInstanceQuery()
                        .processDefinitionKey("unique")
                        .singleResult()
                        .getId(),
                "");
        String id;
        try (Connection elsewhere = lab.database.source().getConnection();
                Statement lock = elsewhere.createStatement()) {
            elsewhere.setAutoCommit(false);
            lock.execute("select ORDER_KEY_ from FLW_PUBSUB_LANE where ORDER_KEY_ like 'unique@%' for update");
            id = lab.publishNew("inbound", "{\"auftragId\": \"l1\"}");
            Lab.eventually(
                    "tried again",
                    () -> lab.inbox
                                    .rows("MESSAGE_ID_ = '" + id + "' and ATTEMPTS_ >= 3")
                                    .size()
                            == 1);
            InboxTable.Row row = lab.inbox.rows("MESSAGE_ID_ = '" + id + "'").get(0);
            assertThat(row.state()).isEqualTo("OPEN");
            assertThat(row.reason()).isEqualTo("INFRASTRUCTURE_FAILED");
            assertThat(row.error()).contains("Another transaction is starting the unique instance");
            assertThat(lab.tasksOf("unique")).isZero();
            elsewhere.rollback();
        }
        assertThat(lab.inbox.messageInState(id, "DONE").reason()).isNull();
        assertThat(lab.tasksOf("unique")).isEqualTo(1);
    }

    /**
     * Publishes a backlog with ordering keys, then forces repeated redeliveries by dropping acks and expiring ack
     * deadlines.
     */
    // Regression test for java-pubsub#2555, java-pubsub#1889, java-pubsub#1974
    @Test
    void messagesAreDeliveredOnceAndInOrderDespiteRedeliveries() {
        lab.channel("series", "{}", Lab.FIXED, SubscriptionOptions.ordered());
        int keys = 5;
        int each = 40;
        IntStream.range(0, keys).forEach(key -> lab.startOrder("always", "r" + key));
        lab.server.loseAcks("series-sub", true);
        for (int position = 0; position < each; position++) {
            for (int key = 0; key < keys; key++) {
                lab.server.publish(
                        "series", ByteString.copyFromUtf8(Models.completion("r" + key, position)), Map.of(), "r" + key);
            }
        }
        Lab.eventually("acks lost", () -> lab.server.stats("series-sub").ignoredAcks() >= keys);
        lab.server.expireLeases("series-sub");
        lab.server.loseAcks("series-sub", false);
        lab.server.expireLeases("series-sub");
        lab.server.redeliver("series-sub");
        Lab.eventually("half of it", () -> ledger.of("r0").size() > each / 2);
        lab.server.redeliver("series-sub");
        lab.server.awaitEmpty("series-sub", Duration.ofSeconds(60));
        Lab.eventually("all of it", () -> IntStream.range(0, keys)
                .allMatch(key -> ledger.of("r" + key).size() >= each));
        List<Object> inOrder =
                IntStream.range(0, each).boxed().map(i -> (Object) i).toList();
        for (int key = 0; key < keys; key++) {
            assertThat(ledger.of("r" + key)).containsExactlyElementsOf(inOrder);
        }
        assertThat(lab.server.stats("series-sub").deliveries()).isGreaterThan(keys * (long) each + 50);
    }

    /**
     * Lost acks make Pub/Sub redeliver the first 100 messages several times, so that duplicates outnumber new messages.
     */
    // Regression test for google-cloud-java#2465
    @Test
    void aFloodOfDuplicatesTriggersNothingTwiceAndBlocksNoNewMessage() {
        lab.channel("small", "{}");
        int count = 100;
        List<String> instances = new ArrayList<>();
        for (int i = 0; i < 2 * count; i++) {
            instances.add(lab.startOrder("order-fulfilment", "k" + i));
        }
        lab.server.loseAcks("small-sub", true);
        IntStream.range(0, count).forEach(i -> lab.publish("small", Models.completion("k" + i, i)));
        for (int round = 1; round <= 3; round++) {
            int acks = round * count;
            Lab.eventually("acks lost", () -> lab.server.stats("small-sub").ignoredAcks() >= acks);
            lab.server.expireLeases("small-sub");
        }
        lab.server.loseAcks("small-sub", false);
        IntStream.range(count, 2 * count).forEach(i -> lab.publish("small", Models.completion("k" + i, i)));
        lab.server.expireLeases("small-sub");
        Lab.eventually("each once", () -> instances.stream().allMatch(instance -> lab.tasks(instance) == 1));
        lab.server.awaitEmpty("small-sub", Duration.ofSeconds(60));
        assertThat(lab.inbox.rows("CHANNEL_KEY_ = 'small'")).hasSize(2 * count).allMatch(row -> row.state()
                .equals("DONE"));
        assertThat(lab.inbox.count("select sum(DUPLICATES_) from FLW_PUBSUB_INBOX where CHANNEL_KEY_ = 'small'"))
                .isGreaterThan(2L * count);
    }
}
