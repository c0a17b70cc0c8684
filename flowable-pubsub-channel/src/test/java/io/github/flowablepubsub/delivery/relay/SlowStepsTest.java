package io.github.flowablepubsub.delivery.relay;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.util.concurrent.Uninterruptibles;
import com.google.protobuf.ByteString;
import io.github.flowablepubsub.engine.PubSubSettings;
import io.github.flowablepubsub.lab.InboxTable;
import io.github.flowablepubsub.lab.Lab;
import io.github.flowablepubsub.lab.LogLines;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.lab.Node;
import io.github.flowablepubsub.server.PubSubServer;
import io.github.flowablepubsub.support.Setting;
import io.github.flowablepubsub.testdb.Database;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.zip.GZIPOutputStream;
import org.apache.ibatis.datasource.pooled.PooledDataSource;
import org.flowable.engine.delegate.DelegateExecution;
import org.flowable.engine.delegate.JavaDelegate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the relay while synchronous service tasks hang, for example because a remote service does not answer. */
@Tag("nothing-stops-the-rest")
@Tag("spring-boot")
@Tag("extended")
@Tag("slow")
class SlowStepsTest {
    private final PubSubServer server = PubSubServer.start();
    private final Database database = TestDatabase.H2.create();
    private final InboxTable inbox = new InboxTable(database);
    private final LogLines log = new LogLines();
    private final CountDownLatch service = new CountDownLatch(1);
    private final AtomicInteger hanging = new AtomicInteger();
    private Node node;

    private void callService(DelegateExecution execution) {
        String order = execution.getVariable("auftragId").toString();
        if (order.startsWith("deaf")) {
            hanging.incrementAndGet();
            Uninterruptibles.awaitUninterruptibly(service);
        } else if (order.startsWith("hang")) {
            hanging.incrementAndGet();
            try {
                service.await();
            } catch (InterruptedException e) {
                throw new IllegalStateException(e);
            }
        }
    }

    private void start(int connections, UnaryOperator<PubSubSettings> settings) {
        PooledDataSource pool = database.pool();
        pool.setPoolMaximumActiveConnections(connections);
        node = Node.start(database, settings.apply(Node.settings(server.endpoint())), engine -> {
            engine.setDataSource(pool);
            engine.setBeans(Map.of("service", (JavaDelegate) this::callService));
        });
        node.deployEvents(Map.of("e.event", Models.EVENT));
        node.deployProcess(Models.chain("order", Models.catchEvent("wait"), Models.service("callBilling", "service")));
    }

    private void channel(String key, String policy, int cap) {
        server.createTopic(key);
        server.createSubscription(key + "-sub", key);
        node.deployEvents(Map.of(
                key + ".channel",
                Models.channel(
                        key,
                        key + "-sub",
                        policy,
                        Lab.FIXED,
                        ", \"consumer\": {\"maxConcurrentDeliveries\": " + cap + "}")));
        await().until(() -> server.stats(key + "-sub").openStreams() == 1);
    }

    private List<String> publish(String topic, String prefix, int orders) {
        IntStream.range(0, orders).forEach(i -> node.engine
                .getRuntimeService()
                .startProcessInstanceByKey("order", Map.of("auftragId", prefix + i)));
        return IntStream.range(0, orders)
                .mapToObj(i -> server.publish(topic, Models.completion(prefix + i, 1)))
                .toList();
    }

    private void assertHanging(int steps) {
        await().during(Duration.ofMillis(700)).atMost(Duration.ofSeconds(20)).untilAsserted(() -> assertThat(hanging)
                .hasValue(steps));
    }

    @AfterEach
    void stop() {
        service.countDown();
        node.close();
        server.close();
        log.close();
    }

    @Test
    void workersAreAddedWhileStepsHangAndRemovedAfterwards() {
        long others = workers();
        start(30, settings -> settings);
        channel("orders", "{}", 0);
        publish("orders", "hang", 6);
        assertHanging(6);
        inbox.messageInState(publish("orders", "quick", 1).get(0), "DONE");

        service.countDown();
        await().until(() -> workers() <= others + 4);
    }

    private static long workers() {
        return Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> thread.getName().startsWith("pubsub-relay-"))
                .count();
    }

    @ParameterizedTest
    @ValueSource(strings = {"afterStore", "afterCorrelation"})
    void hangingStepsLeaveDatabaseConnectionsToTheApplication(String ack) {
        start(10, settings -> settings.setRelayThreads(16));
        assertThat(log.all())
                .anyMatch(line -> line.startsWith("WARN") && line.contains(Setting.RELAY_THREADS + " is 16"));
        channel("orders", "{\"ack\": \"" + ack + "\"}", 0);
        publish("orders", "hang", 12);
        assertHanging(8);
        assertThat(node.engine.getRuntimeService().createProcessInstanceQuery().count())
                .isEqualTo(12);
    }

    @Test
    void aChannelWithHangingStepsLeavesOneRelayWorkerFreeForOtherChannels() {
        start(30, settings -> settings.setRelayThreads(4));
        channel("slow", "{}", 0);
        channel("other", "{}", 0);
        publish("slow", "hang", 6);
        assertHanging(3);
        inbox.messageInState(publish("other", "quick", 1).get(0), "DONE");
    }

    @ParameterizedTest
    @ValueSource(strings = {"afterStore", "afterCorrelation"})
    void aChannelRunsNoMoreDeliveriesAtOnceThanItsConfiguredMaximum(String ack) {
        start(30, settings -> settings);
        channel("orders", "{\"ack\": \"" + ack + "\"}", 2);
        List<String> ids = publish("orders", "hang", 6);
        assertHanging(2);
        service.countDown();
        ids.forEach(id -> inbox.messageInState(id, "DONE"));
    }

    @Test
    void aStuckDeliveryIsReportedOnceWithKeyActivityAndStack() {
        start(30, settings -> settings.setStuckAfter(Duration.ofSeconds(2)));
        channel("orders", "{}", 0);
        publish("orders", "hang", 1);
        await().until(() -> !node.pubsub.stuckDeliveries().isEmpty());
        assertHanging(1);
        assertThat(node.pubsub.stuckDeliveries().get(0).activity()).isEqualTo("callBilling");
        assertThat(log.all())
                .filteredOn(line -> line.startsWith("WARN Delivery stuck"))
                .singleElement()
                .asString()
                .contains("key hang0", "callBilling", "SlowStepsTest.callService");
        service.countDown();
        await().until(() -> node.pubsub.stuckDeliveries().isEmpty());
    }

    @Test
    void aDeliveryTimeoutInterruptsTheStep_andAStepThatIgnoresItKeepsItsOrderKeyLocked() {
        start(30, settings -> settings.setDeliveryTimeout(Duration.ofSeconds(2)));
        channel("orders", "{\"retry\": {\"giveUpAfter\": \"PT0S\"}}", 0);
        String deaf = publish("orders", "deaf", 1).get(0);
        String behind = server.publish("orders", Models.completion("deaf0", 2));
        InboxTable.Row interrupted =
                inbox.messageInState(publish("orders", "hang", 1).get(0), "PARKED");
        assertThat(interrupted.reason()).isEqualTo("PROCESS_FAILED");
        assertThat(interrupted.error()).contains(Setting.DELIVERY_TIMEOUT.toString(), "callBilling");
        assertHanging(2);

        service.countDown();
        assertThat(inbox.messageInState(deaf, "PARKED").error()).contains(Setting.DELIVERY_TIMEOUT.toString());
        inbox.messageInState(behind, "DONE");
    }

    /** The memory limit counts the decompressed size, because a process may keep the whole body in its variables. */
    @Test
    void theMemoryLimitCountsDecompressedSizes_andSmallMessagesDoNotWait() throws IOException {
        start(30, settings -> settings.setMaxMessageMemory(4 * 2_500_000));
        channel("orders", "{}", 0);
        for (int i = 0; i < 5; i++) {
            node.engine.getRuntimeService().startProcessInstanceByKey("order", Map.of("auftragId", "hang" + i));
            ByteString.Output body = ByteString.newOutput();
            try (var gzip = new GZIPOutputStream(body)) {
                ByteString.copyFromUtf8(Models.completion("hang" + i, 1) + " ".repeat(1_000_000))
                        .writeTo(gzip);
            }
            server.publish("orders", body.toByteString(), Map.of(), "");
        }
        assertHanging(2);
        inbox.messageInState(publish("orders", "quick", 1).get(0), "DONE");

        service.countDown();
        await().until(() -> database.rows("DONE") == 6);
    }
}
