package io.github.flowablepubsub.pipelining;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.flowablepubsub.channel.Delivery;
import io.github.flowablepubsub.channel.ReceiverLookup;
import io.github.flowablepubsub.lab.InterceptedDataSource;
import io.github.flowablepubsub.lab.Lab;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.testdb.Database;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.flowable.common.engine.impl.persistence.StrongUuidGenerator;
import org.flowable.engine.RuntimeService;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Counts a delivery's round trips to PostgreSQL at the socket, from the claim to the commit. */
@Tag("extended")
@Tag("spring-boot")
class RoundTripsTest {

    private static final BlockingQueue<Integer> DELIVERIES = new LinkedBlockingQueue<>();
    private static final ThreadLocal<Integer> AT_CLAIM = new ThreadLocal<>();
    private static Lab lab;

    @BeforeAll
    static void start() {
        Database plain = TestDatabase.POSTGRES.create();
        String url = plain.url() + (plain.url().contains("?") ? "&" : "?") + "socketFactory="
                + CountingSockets.class.getName();
        Database database = new Database(plain.kind(), url, false);
        ReceiverLookup lookup = message -> Optional.ofNullable(runtime()
                        .createExecutionQuery()
                        .processDefinitionKey("lookup")
                        .activityId("wait")
                        .singleResult())
                .map(token -> Delivery.toInstance(
                        token.getProcessInstanceId(), () -> runtime().trigger(token.getId())));
        lab = Lab.start(database, Map.of("lookup", lookup), settings -> settings, engine -> {
            engine.setDataSource(InterceptedDataSource.wrap(database.pool(), RoundTripsTest::count));
            engine.setIdGenerator(new StrongUuidGenerator());
        });
    }

    private static RuntimeService runtime() {
        return lab.node.engine.getRuntimeService();
    }

    private static void count(InterceptedDataSource.Call call) {
        if (call.isStatement("from flw_pubsub_lane", "skip locked") && !call.done()) {
            AT_CLAIM.set(CountingSockets.ofThisThread());
        } else if (call.isCommitOf("update flw_pubsub_inbox", "'done'") && call.done()) {
            DELIVERIES.add(CountingSockets.ofThisThread() - AT_CLAIM.get());
        }
    }

    @AfterAll
    static void stop() {
        lab.close();
    }

    /** Returns those of the last deliveries, when the driver has prepared its statements on the server. */
    private static List<Integer> roundTrips(String channel, Consumer<String> startOrder) throws InterruptedException {
        List<Integer> counts = new ArrayList<>();
        for (int i = 0; i < 30; i++) {
            startOrder.accept(channel + i);
            lab.publish(channel, Models.completion(channel + i, 3));
            counts.add(DELIVERIES.poll(60, TimeUnit.SECONDS));
        }
        assertThat(lab.tasksOf(channel)).isEqualTo(30);
        return counts.subList(20, 30).stream().sorted().toList();
    }

    /** The claim with the search, the instance's lock with the reads, the writes, and the commit. */
    @Test
    void theBenchmarksDeliveryTakesFour() throws InterruptedException {
        lab.channel("event", "{}").node.deployProcess(Models.process("event", Models.catchEvent("wait"), ""));

        assertThat(roundTrips("event", order -> lab.startOrder("event", order)).get(5))
                .isEqualTo(4);
    }

    @Test
    void aBpmnMessageAlsoLoadsItsSubscriptionAndItsVariablesHistory() throws InterruptedException {
        lab.messageChannel("message", "message", "{}").deployMessageReceiver("message");

        assertThat(roundTrips("message", order -> lab.startOrder("message", order))
                        .get(5))
                .isEqualTo(7);
    }

    @Test
    void aStartEventSendsItsWritesTogether() throws InterruptedException {
        lab.node.deployEvents(Map.of("s.event", Models.event("ordered")));
        lab.channel("started", "{}", "{\"fixedValue\": \"ordered\"}");
        lab.node.deployProcess(Models.definitions(
                "started",
                """
                <startEvent id="start"><extensionElements>
                  <flowable:eventType>ordered</flowable:eventType>
                </extensionElements></startEvent>
                """
                        + Models.userTask("invoice") + Models.flow("start", "invoice")));

        assertThat(roundTrips("started", order -> {}).get(5)).isEqualTo(4);
    }

    @Test
    void aLookupSendsItsTriggersReadsAndWritesTogether() throws InterruptedException {
        lab.lookupChannel("lookup", Lab.FIXED)
                .node
                .deployProcess(Models.process("lookup", "<receiveTask id=\"wait\"/>", ""));

        assertThat(roundTrips("lookup", order -> lab.startOrder("lookup", order))
                        .get(5))
                .isEqualTo(8);
    }
}
