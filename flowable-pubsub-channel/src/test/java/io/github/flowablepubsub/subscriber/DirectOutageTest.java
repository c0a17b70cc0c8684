package io.github.flowablepubsub.subscriber;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.github.flowablepubsub.engine.PubSubSettings;
import io.github.flowablepubsub.lab.FragileSource;
import io.github.flowablepubsub.lab.InboxTable;
import io.github.flowablepubsub.lab.Lab;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.lab.Node;
import io.github.flowablepubsub.server.PubSubServer;
import io.github.flowablepubsub.testdb.Database;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.flowable.engine.delegate.JavaDelegate;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * With {@code policy.ack: afterCorrelation}, a database outage or a node shutdown neither loses a message nor delivers
 * it twice.
 */
@Tag("safe-before-ack")
@Tag("spring-boot")
@Tag("extended")
class DirectOutageTest {

    private static final String SUB = "completed-sub";

    private final PubSubServer server = PubSubServer.start();
    private final Database database = TestDatabase.H2.create();
    private final FragileSource fragile = new FragileSource(database.pool());
    private final InboxTable inbox = new InboxTable(database);
    private final CountDownLatch entered = new CountDownLatch(1);
    private final CountDownLatch open = new CountDownLatch(1);
    private @Nullable Node node;

    @AfterEach
    void stop() {
        open.countDown();
        fragile.heal();
        node().close();
        server.close();
    }

    private void start(Duration patience) {
        server.createTopic("replies");
        server.createSubscription(SUB, "replies");
        node = node(true, patience);
        node().deployEvents(Map.of(
                        "e.event", Models.EVENT, "c.channel", Models.channel(SUB, "{\"ack\": \"afterCorrelation\"}")))
                .deployProcess(Models.chain(
                        "order",
                        Models.catchEvent("wait"),
                        Models.service("step", "gate"),
                        Models.userTask("afterwards")));
        Lab.eventually("consumes", () -> server.stats(SUB).openStreams() == 1);
    }

    private Node node(boolean relay, Duration patience) {
        PubSubSettings settings =
                Node.settings(server.endpoint()).setRelayEnabled(relay).setDatabasePatience(patience);
        JavaDelegate gate = execution -> {
            if ("slow".equals(execution.getVariable("auftragId"))) {
                entered.countDown();
                await(open);
            }
        };
        return Node.start(database, settings, configuration -> {
            configuration.setDataSource(fragile.source());
            configuration.setBeans(Map.of("gate", gate));
        });
    }

    private static void await(CountDownLatch latch) {
        try {
            assertThat(latch.await(3, TimeUnit.MINUTES)).isTrue();
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    private Node node() {
        return Objects.requireNonNull(node);
    }

    private void startOrder(String order) {
        node().engine.getRuntimeService().startProcessInstanceByKey("order", Map.of("auftragId", order));
    }

    private String publish(String order) {
        return server.publish("replies", Models.completion(order, 1), Models.newEvent());
    }

    private long tasks() {
        return node().engine.getTaskService().createTaskQuery().count();
    }

    private void orders(int count) {
        for (int i = 0; i < count; i++) {
            startOrder("a" + i);
        }
    }

    private void publishOrders(int count) {
        for (int i = 0; i < count; i++) {
            publish("a" + i);
        }
    }

    @Test
    void aLongOutageNacksMessagesWithoutSpinning_andLosesNone() {
        start(Duration.ofMillis(500));
        orders(20);
        fragile.refuse(sql -> sql.contains("flw_pubsub"), new SQLException("gone", "08006"));
        publishOrders(20);
        awaitNackAndEndOfPulling();
        assertThat(server.stats(SUB).deliveries()).as("it does not spin").isLessThan(200);
        assertThat(server.stats(SUB).acks()).isZero();
        fragile.heal();
        server.awaitEmpty(SUB, Duration.ofSeconds(60));
        assertThat(tasks()).isEqualTo(20);
        assertThat(inbox.rows()).hasSize(20).allMatch(row -> row.state().equals("DONE"));
    }

    /** The database fails after the delivery has begun. */
    @Test
    void anOutageDuringDeliveryNacksTheMessage() {
        start(Duration.ofMillis(500));
        orders(1);
        startOutageAtTheFirstRow();
        publishOrders(1);
        awaitNackAndEndOfPulling();
        assertThat(server.stats(SUB).acks()).isZero();
        fragile.heal();
        server.awaitEmpty(SUB, Duration.ofSeconds(60));
        assertThat(tasks()).isEqualTo(1);
    }

    /**
     * Google's client may drop the last nacks of a subscriber that stops. So this method reads the node's own count, and
     * then ends the leases that would otherwise last until their ack deadline.
     */
    private void awaitNackAndEndOfPulling() {
        Lab.eventually("nacked", () -> consumer().nacked() >= 1);
        expireLeasesOfTheStoppedSubscriber();
    }

    private void expireLeasesOfTheStoppedSubscriber() {
        Lab.eventually("no stream is open", () -> server.stats(SUB).openStreams() == 0);
        server.expireLeases(SUB);
    }

    private ConsumerStatus consumer() {
        return node().pubsub.consumers().get(0);
    }

    private void startOutageAtTheFirstRow() {
        AtomicBoolean away = new AtomicBoolean();
        fragile.refuse(
                sql -> {
                    away.compareAndSet(false, FragileSource.storesMessages(sql));
                    return away.get() && sql.contains("flw_pubsub");
                },
                new SQLException("gone", "08006"));
    }

    @Test
    void aFailedCommitTriggersNoInstance() {
        start(Duration.ofSeconds(30));
        orders(3);
        fragile.failCommits();
        publishOrders(3);
        Lab.eventually("failed", () -> fragile.refusals.get() >= 3);
        assertThat(tasks()).isZero();
        assertThat(server.stats(SUB).acks()).isZero();
        fragile.heal();
        server.awaitEmpty(SUB, Duration.ofSeconds(60));
        assertThat(tasks()).isEqualTo(3);
    }

    @Test
    void theInstanceIsTriggeredOnlyOnceIfTheResponseToACommitIsLost() {
        start(Duration.ofSeconds(30));
        orders(1);
        fragile.loseCommits();
        publishOrders(1);
        Lab.eventually("committed", () -> tasks() == 1);
        fragile.heal();
        server.awaitEmpty(SUB, Duration.ofSeconds(60));
        assertThat(tasks()).isEqualTo(1);
        // Either the node sees that its commit succeeded and acks, or Pub/Sub redelivers the message and the node
        // counts a duplicate.
        Lab.eventually("counted", () -> {
            ConsumerStatus consumer = consumer();
            return consumer.stored() + consumer.duplicates() == 1
                    && inbox.rows().get(0).duplicates() == consumer.duplicates();
        });
    }

    @Test
    void aStopFinishesRunningDeliveriesAndLosesNothing() throws InterruptedException, ReflectiveOperationException {
        start(Duration.ofSeconds(30));
        startOrder("slow");
        orders(1);
        List<String> replies = Intakes.recordReplies(node().pubsub, consumer().channel());
        String running = publish("slow");
        await(entered);
        String behind = publish("slow");
        Lab.eventually("in hand", () -> server.stats(SUB).outstanding() == 2);
        MessageIntake intake = Intakes.of(node().pubsub, consumer().channel());
        Thread stop = new Thread(node()::close);
        stop.start();
        Lab.eventually("stops", () -> !node().pubsub.isRunning());
        assertThat(server.stats(SUB).acks()).isZero();
        open.countDown();
        stop.join(60_000);
        assertThat(stop.isAlive()).isFalse();
        assertThat(replies).filteredOn(reply -> reply.startsWith("ack")).containsExactly("ack " + running);
        assertThat(intake.stored).as("messages that are delivered and acked").hasValue(1);
        assertThat(inbox.rows()).extracting(InboxTable.Row::state).containsExactly("DONE");
        expireLeasesOfTheStoppedSubscriber();
        node = node(true, Duration.ofSeconds(30));
        publish("a0");
        Lab.eventually("the first one once, the other order, too", () -> tasks() == 2);
        startOrder("slow");
        server.awaitEmpty(SUB, Duration.ofSeconds(60));
        // It was published before this second instance began.
        InboxTable.Row leftover = inbox.messageInState(behind, "PARKED");
        assertThat(leftover.reason()).isEqualTo("LEFTOVER");
        var operator = node().pubsub.inbox();
        operator.retry(operator.get(leftover.id()).orElseThrow().seen(), "erika");
        inbox.messageInState(behind, "DONE");
        assertThat(tasks()).isEqualTo(3);
        assertThat(inbox.rows()).hasSize(3);
    }

    @Test
    void aNodeWithoutARelayLeavesTheMessagesToOtherNodes() {
        start(Duration.ofSeconds(30));
        try (Node storesOnly = node(false, Duration.ofSeconds(30))) {
            assertThat(storesOnly.pubsub.consumers()).isEmpty();
            assertThat(node().pubsub.consumers()).hasSize(1);
        }
    }
}
