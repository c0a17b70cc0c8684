package io.github.flowablepubsub.delivery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.util.concurrent.Uninterruptibles;
import com.google.protobuf.ByteString;
import io.github.flowablepubsub.lab.InboxTable;
import io.github.flowablepubsub.lab.Lab;
import io.github.flowablepubsub.lab.Ledger;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.lab.Node;
import io.github.flowablepubsub.server.PubSubServer;
import io.github.flowablepubsub.testdb.Database;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import org.apache.ibatis.datasource.pooled.PooledDataSource;
import org.flowable.common.engine.impl.persistence.StrongUuidGenerator;
import org.flowable.engine.delegate.JavaDelegate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Interactions between messages of different order keys or channels. */
@Tag("one-transaction")
@Tag("extended")
public class CrossChannelTest {

    private static final String UNIQUE_START =
            """
            <definitions xmlns="http://www.omg.org/spec/BPMN/20100524/MODEL"
                xmlns:flowable="http://flowable.org/bpmn" targetNamespace="test">
              <process id="unique">
                <startEvent id="start">
                  <extensionElements>
                    <flowable:eventType>orderCompleted</flowable:eventType>
                    <flowable:startEventCorrelationConfiguration>storeAsUniqueReferenceId</flowable:startEventCorrelationConfiguration>
                  </extensionElements>
                </startEvent>
                <sequenceFlow sourceRef="start" targetRef="check"/>
                <userTask id="check"/>
              </process>
            </definitions>
            """;

    private static String channel(String key) {
        return Models.channel(key + "-sub").replace("orderReplies", key);
    }

    /** The pool has a single connection, so a delivery that asked for a second connection would block. */
    @Test
    public void aUniqueStartSucceedsWithASingleDatabaseConnection() {
        Database database = TestDatabase.H2.create();
        InboxTable inbox = new InboxTable(database);
        PooledDataSource pool = database.pool();
        try (PubSubServer server = PubSubServer.start()) {
            server.createTopic("replies");
            server.createSubscription("one-sub", "replies");
            try (Node node = Node.start(database, Node.settings(server.endpoint()), engine -> {
                engine.setDataSource(pool);
                // Generate UUIDs, as Flowable does under Spring Boot.
                engine.setIdGenerator(new StrongUuidGenerator());
            })) {
                node.deployEvents(Map.of("e.event", Models.EVENT, "one.channel", channel("one")));
                node.deployProcess(UNIQUE_START);
                pool.setPoolMaximumActiveConnections(1);
                for (int i = 0; i < 10; i++) {
                    server.publish("replies", ByteString.copyFromUtf8(Models.completion("u" + i % 5, i)), Map.of(), "");
                }
                try {
                    await().until(() -> inbox.rows("STATE_ = 'DONE'").size() == 10);
                } finally {
                    pool.setPoolMaximumActiveConnections(20); // a deadlocked node could not be closed
                }
                assertThat(inbox.rows("REASON_ = 'UNIQUE_INSTANCE_EXISTS'")).hasSize(5);
                assertThat(inbox.rows("REASON_ is null and ATTEMPTS_ = 1")).hasSize(5);
            }
        }
    }

    /**
     * Each branch's service task pauses to give the other delivery a chance to overlap. If the deliveries overlapped,
     * neither transaction would see the other branch end, and the instance would never end.
     */
    @ParameterizedTest
    @EnumSource(names = {"POSTGRES", "MARIADB"})
    public void twoMessagesThatEndTheLastBranchesAtOnceEndTheInstance(TestDatabase kind) {
        CountDownLatch both = new CountDownLatch(2);
        JavaDelegate meet = execution -> {
            both.countDown();
            var unused = Uninterruptibles.awaitUninterruptibly(both, Duration.ofSeconds(1));
        };
        try (Lab lab = Lab.start(kind, Map.of("meet", meet))) {
            lab.node.deployEvents(Map.of("b.event", Models.event("started"), "f.event", Models.event("finished")));
            lab.node.deployProcess(Models.definitions(
                    "branches",
                    "<startEvent id='start'/><parallelGateway id='split'/>" + Models.flow("start", "split")
                            + Models.catchEvent("x", "started") + Models.catchEvent("y", "finished")
                            + Models.flow("split", "x") + Models.flow("split", "y")
                            + Models.service("sx", "meet") + Models.service("sy", "meet")
                            + Models.flow("x", "sx") + Models.flow("y", "sy")));
            lab.channel("one", "{}", "{\"fixedValue\": \"started\"}")
                    .channel("two", "{}", "{\"fixedValue\": \"finished\"}");
            lab.startOrder("branches", "z1");
            lab.publish("one", Models.completion("z1", 1));
            lab.publish("two", Models.completion("z1", 1));
            Lab.eventually("delivered", () -> lab.inbox.rows("STATE_ = 'DONE'").size() == 2);
            assertThat(lab.database.count("ACT_RU_EXECUTION", "1 = 1")).isZero();
        }
    }

    /** Five messages compete for the same unique start, enough to occupy all four relay threads if they blocked. */
    @Test
    public void aSlowUniqueStartDoesNotDelayUnrelatedMessages() throws InterruptedException {
        Ledger ledger = new Ledger();
        String start =
                """
                <startEvent id="start"><extensionElements>
                  <flowable:eventType>begin</flowable:eventType>
                  <flowable:startEventCorrelationConfiguration>storeAsUniqueReferenceId</flowable:startEventCorrelationConfiguration>
                  <flowable:eventOutParameter source="auftragId" target="auftragId"/>
                </extensionElements></startEvent>
                """;
        try (Lab lab = Lab.start(TestDatabase.POSTGRES, Map.of("ledger", ledger))) {
            lab.node.deployEvents(Map.of("begin.event", Models.event("begin")));
            lab.node.deployProcess(Models.definitions(
                    "unique",
                    start
                            + Models.service("step", "ledger")
                            + Models.userTask("afterwards")
                            + Models.flow("start", "step")
                            + Models.flow("step", "afterwards")));
            lab.node.deployProcess(Models.PROCESS);
            lab.channel("starts", "{\"order\": \"none\"}", "{\"fixedValue\": \"begin\"}")
                    .channel("others", "{}");
            lab.startOrder("order-fulfilment", "w1");
            for (int i = 0; i < 5; i++) {
                lab.publishNew("starts", "{\"auftragId\": \"slow\"}");
            }
            ledger.begun.await();
            try {
                await("the other four to lose the race")
                        .until(() -> lab.inbox
                                        .rows("LAST_ERROR_ like '%LostRaceException%'")
                                        .size()
                                == 4);
                String other = lab.publish("others", Models.completion("w1", 1));
                lab.inbox.messageInState(other, "DONE");
                assertThat(lab.inbox.rows("CHANNEL_KEY_ = 'starts' and STATE_ = 'DONE'"))
                        .isEmpty();
            } finally {
                ledger.open.countDown();
            }
            Lab.eventually("started", () -> lab.inbox.rows("STATE_ = 'DONE'").size() == 6);
            assertThat(ledger.of("slow")).hasSize(1);
        }
    }

    /**
     * Both nodes consume the same Pub/Sub subscriptions, and the test forces redeliveries until both have received
     * messages.
     */
    // Regression test for camunda/connectors#2846
    @Test
    public void aUniqueStartReceivedByTwoNodesCreatesOneInstance() {
        Database database = TestDatabase.POSTGRES.create();
        InboxTable inbox = new InboxTable(database);
        try (PubSubServer server = PubSubServer.start()) {
            server.createTopic("replies");
            server.createSubscription("one-sub", "replies");
            server.createSubscription("two-sub", "replies");
            try (Node node = Node.start(database, Node.settings(server.endpoint()));
                    Node other = Node.start(database, Node.settings(server.endpoint()))) {
                node.deployEvents(
                        Map.of("e.event", Models.EVENT, "one.channel", channel("one"), "two.channel", channel("two")));
                node.deployProcess(UNIQUE_START);
                await().until(() -> node.pubsub.consumers().size() == 2
                        && server.stats("one-sub").openStreams() >= 1);
                other.pubsub.stop();
                other.pubsub.start(); // a restart loads the new deployment at once
                await().until(() -> server.stats("one-sub").openStreams() == 2
                        && server.stats("two-sub").openStreams() == 2);
                for (int i = 0; i < 40; i++) {
                    server.publish("replies", ByteString.copyFromUtf8(Models.completion("u" + i, i)), Map.of(), "");
                }
                server.redeliver("one-sub");
                await().atMost(Duration.ofSeconds(60))
                        .until(() -> inbox.rows("STATE_ = 'DONE'").size() == 80);
                await().atMost(Duration.ofSeconds(60)).until(() -> {
                    server.redeliver("one-sub");
                    return other.pubsub.consumers().stream()
                            .anyMatch(consumer -> consumer.stored() + consumer.duplicates() > 0);
                });
                server.awaitEmpty("one-sub", Duration.ofSeconds(60));
                assertThat(inbox.rows()).hasSize(80);
                assertThat(inbox.rows("REASON_ = 'UNIQUE_INSTANCE_EXISTS'")).hasSize(40);
                assertThat(node.engine.getTaskService().createTaskQuery().count())
                        .isEqualTo(40);
            }
        }
    }

    @Test
    public void aMessageExpiresWhileHundredsOfOthersAreHeldBack() {
        Database database = TestDatabase.H2.create();
        InboxTable inbox = new InboxTable(database);
        try (PubSubServer server = PubSubServer.start()) {
            server.createTopic("replies");
            server.createSubscription("completed-sub", "replies");
            try (Node node = Node.start(database, Node.settings(server.endpoint()))) {
                node.deployEvents(Map.of(
                        "e.event",
                        Models.EVENT,
                        "c.channel",
                        Models.channel("completed-sub", "{\"buffer\": {\"timeToLive\": \"PT30M\"}}")));
                for (int i = 0; i < 450; i++) {
                    server.publish("replies", ByteString.copyFromUtf8(Models.completion("long", i)), Map.of(), "");
                }
                await().until(() -> inbox.rows("REASON_ = 'HELD_BACK'").size() == 449);
                String other = server.publish(
                        "replies", ByteString.copyFromUtf8(Models.completion("another", 1)), Map.of(), "");
                inbox.messageInState(other, "WAITING");
                inbox.ageRows("REASON_ = 'HELD_BACK'", Duration.ofHours(1));
                inbox.age(other, Duration.ofMinutes(30));
                InboxTable.Row parked = inbox.messageInState(other, "PARKED");
                assertThat(parked.reason()).isEqualTo("NO_MATCH");
                assertThat(inbox.rows("REASON_ = 'HELD_BACK'"))
                        .as("the queue is long yet")
                        .hasSize(449);
                assertThat(inbox.rows(
                                "STATE_ = 'WAITING' and REASON_ = 'HELD_BACK' and NEXT_ATTEMPT_ < CURRENT_TIMESTAMP"))
                        .isEmpty();
            }
        }
    }
}
