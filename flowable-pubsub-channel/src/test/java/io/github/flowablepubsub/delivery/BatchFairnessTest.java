package io.github.flowablepubsub.delivery;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.base.Stopwatch;
import com.google.common.util.concurrent.Uninterruptibles;
import io.github.flowablepubsub.lab.Lab;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.lab.Node;
import io.github.flowablepubsub.operations.Diagnosis;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.stream.IntStream;
import org.flowable.engine.delegate.JavaDelegate;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/**
 * Tests that messages for a batch are not starved, and do not delay other instances. A batch is a parent instance that
 * calls many child instances, each with its own correlation key.
 *
 * <p>A message with the text "hang" blocks the service task that it triggers. The test releases blocked tasks oldest
 * first. Nodes sweep only at start-up.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("nothing-stops-the-rest")
@Tag("spring-boot")
@Tag("extended")
@Tag("slow")
class BatchFairnessTest {

    private static final String BY_TYPE = "{\"jsonField\": \"type\"}";

    private final Attempts attempts = new Attempts();
    private final Semaphore hanging = new Semaphore(0, true);

    /** The {@code text} field of each message whose service task has started, in the order of starting. */
    private final List<String> steps = new CopyOnWriteArrayList<>();

    private Lab lab;

    @BeforeAll
    void start() {
        JavaDelegate step = execution -> {
            String text = execution.getVariable("text", String.class);
            steps.add(text);
            if (text.equals("hang")) {
                hanging.acquireUninterruptibly();
            }
        };
        lab = Lab.start(
                TestDatabase.POSTGRES.create(),
                Map.of("step", step),
                settings -> settings.setTracing(attempts)
                        .setSweepInterval(Duration.ofMinutes(10))
                        .setModelCheckIgnore(List.of("MISSING_CORRELATION:monitor/any")),
                attempts::watch);
        lab.node
                .engine
                .getProcessEngineConfiguration()
                .getAsyncExecutor()
                .setDefaultAsyncJobAcquireWaitTimeInMillis(200);
        lab.node.deployEvents(Map.of("a.event", Models.event("a")));
        lab.channel("orders", "{}", BY_TYPE);
        lab.server.createTopic("capped");
        lab.server.createSubscription("capped-sub", "capped");
        lab.node.deployEvents(Map.of(
                "capped.channel",
                Models.channel(
                        "capped", "capped-sub", "{}", BY_TYPE, ", \"consumer\": {\"maxConcurrentDeliveries\": 1}")));
        lab.node.deployProcess(Models.chain("order", Bpmn.catching("wait", "a"), Models.service("bill", "step")));
        lab.node.deployProcess(Models.chain("audit", Bpmn.catching("wait", "a")));
        lab.node.deployProcess(batch("batch", "calledElement=\"order\""));
    }

    private static String batch(String key, String attributes) {
        return Models.chain(
                key,
                """
                <callActivity id="children" %s>
                  <extensionElements><flowable:in sourceExpression="${name}-${loopCounter}" target="auftragId"/></extensionElements>
                  <multiInstanceLoopCharacteristics><loopCardinality>${size}</loopCardinality></multiInstanceLoopCharacteristics>
                </callActivity>
                """
                        .formatted(attributes));
    }

    @AfterEach
    void finishAll() {
        hanging.release(1000);
        awaitAllDelivered();
        hanging.drainPermits();
        steps.clear();
    }

    @AfterAll
    void stop() {
        lab.close();
    }

    private void awaitAllDelivered() {
        Lab.eventually("all to be delivered", () -> lab.database.rows("OPEN") == 0);
    }

    /**
     * Starts a parent instance with {@code siblings + 1} child instances, and blocks the first child in its service
     * task. Returns the parent's id.
     */
    private String startHangingBatch(String name, int siblings) {
        String parent = lab.startProcess("batch", Map.of("name", name, "size", siblings + 1));
        lab.publish("orders", Bpmn.body("a", name + "-0", "hang"));
        Lab.eventually("the hanging step", hanging::hasQueuedThreads);
        return parent;
    }

    private static List<String> keys(String name, int count) {
        return IntStream.rangeClosed(1, count).mapToObj(i -> name + "-" + i).toList();
    }

    /** Publishes one message per correlation key, waits until all are stored, and returns their message ids. */
    private List<String> publish(String channel, List<String> keys, String text) {
        List<String> ids = keys.stream()
                .map(key -> lab.publish(channel, Bpmn.body("a", key, text)))
                .toList();
        lab.server.awaitEmpty(channel + "-sub", Duration.ofSeconds(60));
        return ids;
    }

    private List<String> startOrders(String process, List<String> keys) {
        keys.forEach(key -> lab.startOrder(process, key));
        return keys;
    }

    /**
     * Inserts messages into the inbox by SQL, so that only a sweep finds them. Each has its own order key, which equals
     * its message id: {@code name-1}, {@code name-2} and so on.
     */
    private void store(String name, int count, String key) {
        lab.inbox.sql(
                """
                insert into FLW_PUBSUB_INBOX (CHANNEL_KEY_, MESSAGE_ID_, BODY_HASH_, EVENT_KEY_, CORRELATION_KEY_, ORDER_KEY_, STATE_,
                    NEXT_ATTEMPT_, PAYLOAD_, ATTRIBUTES_, PUBLISHED_AT_, RECEIVED_AT_)
                select 'orders', id, 'h', 'a', id, id, 'OPEN', now(), '%s', '{}', now(), now()
                from (select '%s-' || generate_series(1, %d) id) ids
                """
                        .formatted(Bpmn.body("a", key, name), name, count));
        lab.inbox.sql("insert into FLW_PUBSUB_LANE (CHANNEL_KEY_, CHANNEL_TENANT_ID_, ORDER_KEY_)"
                + " select 'orders', '', '%s-' || generate_series(1, %d)".formatted(name, count));
    }

    /** Blocks the channel's only worker until the parent instance is idle and the later messages have queued. */
    @Test
    void aBacklogForChildInstancesOfTheSameParentSharesASingleWorkerFairlyWithLaterMessages() {
        // Keep one child waiting, so that the parent does not end. Ending it can conflict with a Flowable job, and the
        // retried delivery would run a service task twice.
        startHangingBatch("old", 11);
        List<String> old = publish("capped", keys("old", 10), "old");
        Lab.eventually("the batch to step aside", () -> attempts.steppedAside.containsAll(old));
        publish("capped", startOrders("order", List.of("plug")), "hang");
        Lab.eventually("the worker to hang", () -> hanging.getQueueLength() == 2);
        publish("capped", startOrders("order", keys("later", 40)), "later");
        hanging.release();
        Lab.eventually("the batch to be free", () -> Attempts.threadsIn("InboxDelivery.deliver") == 1);
        steps.clear();

        hanging.release();

        awaitAllDelivered();
        assertThat(steps).hasSize(50);
        assertThat(steps.subList(0, steps.lastIndexOf("old")))
                .filteredOn("later"::equals)
                .hasSizeBetween(9, 20);
    }

    @Test
    void messagesForChildInstancesOfABusyParentDoNotBlockUnrelatedOrders_evenWithTwoReceiversEach() {
        lab.startOrder("audit", "shared-0");
        startHangingBatch("shared", 20);
        List<String> children = startOrders("audit", keys("shared", 20));
        startOrders("order", List.of("unrelated"));
        publish("orders", children, "hang");

        publish("orders", List.of("unrelated"), "unrelated");

        // Release a blocked service task whenever a relay thread waits for the parent instance's lock, so that the
        // thread does not time out.
        Lab.eventually("the unrelated order", () -> {
            if (Attempts.threadsIn("LocalInstanceLocks.awaitChange") > 0) {
                hanging.release();
            }
            return steps.contains("unrelated");
        });
        assertThat(steps.indexOf("unrelated")).as("children that went first").isEqualTo(1);
    }

    /** A monitoring instance receives every message, so it is never idle between two deliveries. */
    @Test
    void aMessageForAConstantlyBusyInstanceIsNotStarvedByNewerMessages() {
        lab.node.deployProcess(Models.definitions(
                "monitor",
                """
                <startEvent id="start"/>
                <receiveTask id="any"><extensionElements><flowable:eventType>a</flowable:eventType></extensionElements></receiveTask>
                <manualTask id="again"/>
                """
                        + Bpmn.path("start", "any", "again", "any")));
        startOrders("order", keys("watched", 4));
        String monitor = lab.startOrder("monitor", "all");
        try {
            publish("orders", List.of("watched-1"), "hang");
            Lab.eventually("the hanging step", hanging::hasQueuedThreads);
            List<String> old = publish("orders", List.of("watched-2"), "old");
            Lab.eventually(
                    "it to step aside",
                    () -> attempts.steppedAside.containsAll(old) && Attempts.threadsIn("InboxDelivery.deliver") == 1);
            publish("capped", List.of("watched-3"), "hang");
            Lab.eventually("the next to wait", () -> Attempts.threadsIn("LocalInstanceLocks.awaitChange") == 1);

            hanging.release();

            Lab.eventually(
                    "the old one to queue behind the next",
                    () -> steps.size() == 2 && Attempts.threadsIn("LocalInstanceLocks.awaitChange") == 1);
            publish("capped", List.of("watched-4"), "later");
            hanging.release();
            awaitAllDelivered();
            assertThat(steps).containsExactly("hang", "hang", "old", "later");
        } finally {
            finishAll();
            lab.node.engine.getRuntimeService().deleteProcessInstance(monitor, "test");
        }
    }

    @Test
    void theSweepFindsADueMessageDespiteHundredsOfOlderMessagesForABusyInstance() {
        startHangingBatch("big", 1);
        store("behind", 999, "big-1");
        startOrders("order", List.of("unseen"));
        store("unseen", 1, "unseen");

        Node second = lab.anotherNode();
        try {
            assertThat(lab.inbox.messageInState("unseen-1", "DONE").attempts()).isEqualTo(1);
        } finally {
            second.close();
            lab.inbox.sql("delete from FLW_PUBSUB_INBOX where MESSAGE_ID_ like 'behind-%' or MESSAGE_ID_ = 'unseen-1'");
        }
    }

    @Test
    void deliveryAttemptsBackOffAndAreNotTracedWhileAnotherNodeLocksTheInstance() {
        startHangingBatch("remote", 1);
        store("remote", 1, "remote-1");
        Stopwatch waiting = Stopwatch.createStarted();

        Node second = lab.anotherNode();
        try {
            // The attempt limit below follows from the backoff: four delays in 3.75 seconds, then 4 seconds each.
            Lab.eventually("the first try", () -> attempts.steppedAside.contains("remote-1"));
            Uninterruptibles.sleepUninterruptibly(Duration.ofSeconds(3)); // the period in which attempts are counted
            assertThat((long) attempts.steppedAside.count("remote-1"))
                    .isLessThanOrEqualTo(5 + waiting.elapsed().toSeconds() / 4);
            hanging.release();
            lab.inbox.messageInState("remote-1", "DONE");
        } finally {
            second.close();
            lab.inbox.sql("delete from FLW_PUBSUB_INBOX where MESSAGE_ID_ = 'remote-1'");
        }

        assertThat(attempts.traced.count("remote-1")).isEqualTo(1);
    }

    /**
     * Uses an async service task and {@code flowable:completeAsync}, as docs/modelling.md recommends for child
     * instances.
     */
    @Test
    void asynchronousStepsOfChildInstancesRunConcurrently_andOnlyOnce() {
        lab.node.deployProcess(Models.chain(
                "asyncOrder",
                Bpmn.catching("wait", "a"),
                "<serviceTask id=\"bill\" flowable:async=\"true\" flowable:delegateExpression=\"${step}\"/>"));
        lab.node.deployProcess(batch("asyncBatch", "calledElement=\"asyncOrder\" flowable:completeAsync=\"true\""));
        String parent = lab.startProcess("asyncBatch", Map.of("name", "async", "size", 4));

        publish("orders", List.of("async-0", "async-1", "async-2", "async-3"), "hang");

        Lab.eventually("all steps to run", () -> hanging.getQueueLength() == 4);
        hanging.release(1000);
        Lab.eventually("the batch to end", () -> lab.database.count("ACT_RU_EXECUTION", "ID_ = '" + parent + "'") == 0);
        assertThat(steps).hasSize(4);
    }

    @Test
    void theDiagnosisNamesTheParentInstanceIfABusySiblingBlocksTheMessage() {
        String parent = startHangingBatch("slow", 1);
        String message = publish("orders", keys("slow", 1), "sibling").get(0);
        Lab.eventually(
                "it to step aside",
                () -> attempts.steppedAside.contains(message) && Attempts.threadsIn("InboxDelivery.deliver") == 1);
        long row = lab.inbox.messageInState(message, "OPEN").id();
        lab.inbox.sql("update FLW_PUBSUB_INBOX set NEXT_ATTEMPT_ = now() - interval '70 seconds' where ID_ = " + row);

        Diagnosis diagnosis = lab.node.pubsub.inbox().diagnose(row).orElseThrow();

        assertThat(diagnosis.cause()).startsWith("Its instance is busy").contains("instance " + parent + ",");
        assertThat(diagnosis.nextStep()).contains("flowable:async").doesNotContain("relay");
    }
}
