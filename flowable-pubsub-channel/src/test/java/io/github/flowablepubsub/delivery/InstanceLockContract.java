package io.github.flowablepubsub.delivery;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.ConcurrentHashMultiset;
import com.google.common.collect.Multiset;
import com.google.common.util.concurrent.Uninterruptibles;
import io.github.flowablepubsub.lab.InboxTable;
import io.github.flowablepubsub.lab.Lab;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.lab.Node;
import io.github.flowablepubsub.operations.PubSubInboxService;
import io.github.flowablepubsub.operations.RepairResult;
import io.github.flowablepubsub.store.InboxSession;
import io.github.flowablepubsub.store.InstanceLockMapper.LockTimeout;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.flowable.common.engine.impl.db.DbSqlSession;
import org.flowable.engine.RuntimeService;
import org.flowable.engine.delegate.DelegateExecution;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Tests that a process instance receives only one message at a time, even with two nodes. A message with the text
 * "slow" blocks the service task that it triggers.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("one-per-instance")
abstract class InstanceLockContract {

    private static final String BY_TYPE = "{\"jsonField\": \"type\"}";

    private final TestDatabase kind;

    private final Attempts attempts = new Attempts();
    private final SweepGate sweeps = new SweepGate();

    /** Counts the service tasks that have started, by order id. */
    private final Multiset<String> steps = ConcurrentHashMultiset.create();

    private final Set<String> inStep = ConcurrentHashMap.newKeySet();
    private final Set<String> overlaps = ConcurrentHashMap.newKeySet();
    private volatile CountDownLatch slowStep = new CountDownLatch(0);
    private Lab lab;
    private Node second;

    InstanceLockContract(TestDatabase kind) {
        this.kind = kind;
    }

    /** The bean that the test's service tasks call. Records whether two service tasks of one order run concurrently. */
    public final class Step {
        public void run(DelegateExecution execution) {
            String order = (String) execution.getVariable("auftragId");
            Object text = execution.getVariable("text");
            if (!inStep.add(order)) {
                overlaps.add(order);
            }
            steps.add(order);
            var unused = Uninterruptibles.awaitUninterruptibly(
                    slowStep, Duration.ofMillis("slow".equals(text) ? 60_000 : "busy".equals(text) ? 20 : 0));
            inStep.remove(order);
        }
    }

    @BeforeAll
    void start() {
        lab = Lab.start(
                kind.create(), Map.of("step", new Step()), settings -> settings.setTracing(attempts), engine -> {
                    attempts.watch(engine);
                    sweeps.install(engine);
                });
        for (String event : List.of("a", "b", "all")) {
            lab.node.deployEvents(Map.of(event + ".event", Models.event(event)));
        }
        lab.channel("one", "{}", BY_TYPE)
                .channel("two", "{}", BY_TYPE)
                .channel("broadcast", "{\"cardinality\": \"all\"}", BY_TYPE)
                .channel("direct", "{\"ack\": \"afterCorrelation\"}", BY_TYPE)
                .channel("parked", "{\"parking\": {\"onArrival\": true}}", BY_TYPE);
        lab.server.createTopic("plain");
        lab.server.createSubscription("plain-sub", "plain");
        lab.node.deployEvents(
                Map.of(
                        "plain.channel",
                        Models.channel(
                                "plain",
                                "plain-sub",
                                "{}",
                                BY_TYPE,
                                ", \"correlation\": {\"messageName\": \"m\", \"processDefinitionKey\": \"plain\", \"variable\": \"auftragId\"}")));

        lab.node.deployProcess(parallel("parallel", Bpmn.catching("y", "b")));
        lab.node.deployProcess(Models.chain("called", Bpmn.catching("wait", "b")));
        lab.node.deployProcess(parallel(
                "caller", "<callActivity id=\"y\" calledElement=\"called\" flowable:inheritVariables=\"true\"/>"));
        lab.node.deployProcess(parallel(
                        "plain",
                        "<intermediateCatchEvent id=\"y\"><messageEventDefinition messageRef=\"m\"/></intermediateCatchEvent>")
                .replace("<process ", "<message id=\"m\" name=\"m\"/><process "));
        lab.node.deployProcess(Models.chain("parcels", parcels()));
        lab.node.deployProcess(Models.definitions(
                "listener",
                "<startEvent id=\"start\"/><parallelGateway id=\"fork\"/>" + Bpmn.catching("x", "a") + step("xStep")
                        + Bpmn.catching("y", "all").replace("${auftragId}", "everybody") + step("yStep")
                        + Bpmn.path("start", "fork", "x", "xStep", "x") + Bpmn.path("fork", "y", "yStep", "y")));
        second = lab.anotherNode();
    }

    private static String step(String id) {
        return "<serviceTask id=\"%s\" flowable:expression=\"${step.run(execution)}\"/>".formatted(id);
    }

    /**
     * Returns a process with two parallel branches: one waits for the event {@code a}, the other at the element {@code
     * y}.
     */
    private static String parallel(String key, String y) {
        return Models.definitions(
                key,
                "<startEvent id=\"start\"/><parallelGateway id=\"fork\"/>" + Bpmn.catching("x", "a") + y
                        + step("xStep") + step("yStep") + Models.userTask("xDone") + Models.userTask("yDone")
                        + Bpmn.path("start", "fork", "x", "xStep", "xDone") + Bpmn.path("fork", "y", "yStep", "yDone"));
    }

    private static String parcels() {
        return "<subProcess id=\"parcel\"><multiInstanceLoopCharacteristics isSequential=\"false\">"
                + "<loopCardinality>${parcels}</loopCardinality></multiInstanceLoopCharacteristics>"
                + "<startEvent id=\"packed\"/>"
                + Bpmn.catching("wait", "a").replace("${auftragId}", "${auftragId}-${loopCounter}")
                + step("record") + Models.userTask("check") + Bpmn.path("packed", "wait", "record", "check")
                + "</subProcess>";
    }

    @BeforeEach
    void blockSlowSteps() {
        slowStep = new CountDownLatch(1);
        overlaps.clear();
    }

    @AfterEach
    void releaseSlowSteps() {
        slowStep.countDown();
        assertThat(overlaps).as("orders in which two steps ran at once").isEmpty();
    }

    @AfterEach
    void resumeSweeps() {
        sweeps.open();
    }

    @AfterAll
    void stop() {
        second.close();
        lab.close();
    }

    private RuntimeService runtime() {
        return lab.node.engine.getRuntimeService();
    }

    private String publish(String channel, String event, String key, String text) {
        return lab.publishNew(channel, Bpmn.body(event, key, text));
    }

    private void holdInSlowStep(String order, String key) {
        publish("one", "a", key, "slow");
        Lab.eventually("the slow step", () -> inStep.contains(order));
    }

    /**
     * Releases the blocked service task of a {@link #parallel} process, and asserts that the given message is delivered
     * only afterwards.
     */
    private void assertFollows(String message, String order, String instance) {
        assertThat(steps.count(order)).as("steps while the first is slow").isEqualTo(1);
        slowStep.countDown();

        InboxTable.Row row = lab.inbox.messageInState(message, "DONE");
        assertThat(row.attempts()).isEqualTo(1);
        assertThat(row.error()).isNull();
        assertThat(steps.count(order)).isEqualTo(2);
        assertThat(lab.tasks(instance)).isEqualTo(2);
        assertThat(lab.database.count("ACT_RU_VARIABLE", "NAME_ = 'text' and PROC_INST_ID_ = '" + instance + "'"))
                .isEqualTo(1);
    }

    /**
     * Waits until the message's delivery has been attempted and held up by the instance's lock. On H2, the node that
     * does not hold the lock blocks in the database instead of postponing the attempt.
     */
    private void awaitSteppingAside(String message) {
        Lab.eventually(
                "both nodes to try",
                () -> lab.inbox
                                        .rows("MESSAGE_ID_ = '" + message + "' and STATE_ = 'DONE'")
                                        .size()
                                == 1
                        || (kind == TestDatabase.H2
                                ? attempts.steppedAside.contains(message)
                                        || Attempts.threadsIn("InstanceLocks.lockInDatabase") > 0
                                : attempts.steppedAside.count(message) >= 3));
    }

    /**
     * A new lock row means that no message has been delivered to the instance before. The relay then skips repeating
     * its search for receivers after locking.
     */
    @ParameterizedTest
    @EnumSource
    void anInstanceLockIsReportedAsNewOnlyTheFirstTimeItIsAcquired(LockTimeout timeout) {
        assertThat(lockIsNew("i-" + timeout, timeout)).isTrue();
        assertThat(lockIsNew("i-" + timeout, timeout)).isFalse();
    }

    private boolean lockIsNew(String instance, LockTimeout timeout) {
        return lab.node.engine.getManagementService().executeCommand(command -> {
            boolean result = InboxSession.of(command).lockInstance(instance, timeout);
            command.getSession(DbSqlSession.class).getSqlSession().commit(true);
            return result;
        });
    }

    @Test
    void aMessageOfAnotherChannelWaitsUntilTheInstanceIsFree() {
        String instance = lab.startOrder("parallel", "o1");
        holdInSlowStep("o1", "o1");

        String message = publish("two", "b", "o1", "second");
        awaitSteppingAside(message);

        assertFollows(message, "o1", instance);
    }

    @Test
    void aCalledProcessSharesTheLockOfItsCaller() {
        String instance = lab.startOrder("caller", "o2");
        holdInSlowStep("o2", "o2");

        String message = publish("two", "b", "o2", "second");
        awaitSteppingAside(message);

        assertFollows(message, "o2", instance);
    }

    @Test
    void aPlainBpmnMessageWaitsUntilTheInstanceIsFree() {
        String instance = lab.startOrder("plain", "o3");
        holdInSlowStep("o3", "o3");

        String message = publish("plain", "b", "o3", "second");
        awaitSteppingAside(message);

        assertFollows(message, "o3", instance);
    }

    @Test
    void withAckAfterCorrelationAMessageWaitsUntilTheInstanceIsFree() {
        String instance = lab.startOrder("parallel", "o4");
        holdInSlowStep("o4", "o4");

        String message = publish("direct", "b", "o4", "second");
        Lab.eventually("its first try to end", () -> attempts.steppedAside.contains(message));

        assertFollows(message, "o4", instance);
    }

    @Test
    void anOperatorsManualDeliveryReturnsBusyWhileAnotherDeliveryLocksTheInstance() {
        String instance = lab.startOrder("parallel", "o5");
        long row = lab.inbox
                .messageInState(publish("parked", "b", "o5", "second"), "PARKED")
                .id();
        holdInSlowStep("o5", "o5");
        PubSubInboxService inbox = lab.node.pubsub.inbox();
        Supplier<RepairResult> deliver =
                () -> inbox.deliver(inbox.get(row).orElseThrow().seen(), instance, "operator");

        assertThat(deliver.get()).isInstanceOf(RepairResult.Busy.class);
        slowStep.countDown();

        Lab.eventually("delivered", () -> deliver.get() instanceof RepairResult.Done);
        assertThat(steps.count("o5")).isEqualTo(2);
    }

    @Test
    void theApplicationCanChangeAndDeleteAnInstanceWhileADeliveryHoldsItsLock() {
        String instance = lab.startOrder("parallel", "o6");
        holdInSlowStep("o6", "o6");

        assertThat(CompletableFuture.runAsync(() -> {
                    runtime().setVariable(instance, "note", "changed");
                    runtime().deleteProcessInstance(instance, "cancelled");
                }))
                .succeedsWithin(Duration.ofSeconds(30));
    }

    @Test
    @Tag("nothing-stops-the-rest")
    @Tag("flat-cost")
    void messagesForABusyInstanceBlockNoOtherInstanceAndNeedFewAttempts() {
        int count = 60;
        String instance = runtime()
                .startProcessInstanceByKey("parcels", Map.of("auftragId", "o7", "parcels", count))
                .getId();
        holdInSlowStep("o7", "o7-0");
        List<String> parcels = IntStream.range(1, count)
                .mapToObj(i -> publish("one", "a", "o7-" + i, "parcel"))
                .toList();
        Lab.eventually("all to be tried", () -> attempts.steppedAside.containsAll(parcels));

        lab.startOrder("parallel", "other");
        lab.inbox.messageInState(publish("one", "a", "other", "quick"), "DONE");
        // Block the sweeps. They retry all postponed messages every few seconds, which would inflate the attempt count
        // on a slow machine.
        sweeps.close();
        int before = parcels.stream().mapToInt(attempts::tries).sum();
        slowStep.countDown();

        Lab.eventually("all to be delivered", () -> lab.tasks(instance) == count);
        assertThat(steps.count("o7")).isEqualTo(count);
        assertThat(lab.inbox.rows("CORRELATION_KEY_ like 'o7-%'")).allMatch(row -> row.attempts() == 1);
        assertThat(parcels.stream().mapToInt(attempts::tries).sum() - before).isLessThan(10 * count);
    }

    @Test
    void broadcastsGetThroughWhileEachOfTheirInstancesIsKeptBusy() {
        List<String> orders = List.of("l1", "l2", "l3", "l4", "l5", "l6");
        orders.forEach(order -> lab.startOrder("listener", order));
        List<String> broadcasts = new ArrayList<>();

        // Keep every instance busy with further messages until the broadcasts are delivered.
        Lab.eventually("the broadcasts", () -> {
            for (String order : orders) {
                for (int open = lab.inbox
                                        .rows("CORRELATION_KEY_ = '" + order + "' and STATE_ = 'OPEN'")
                                        .size()
                                + lab.server.stats("one-sub").unacked() / orders.size();
                        open < 5;
                        open++) {
                    publish("one", "a", order, "busy");
                }
            }
            if (broadcasts.isEmpty() && steps.containsAll(orders)) {
                broadcasts.add(publish("broadcast", "all", "everybody", "first"));
                broadcasts.add(publish("broadcast", "all", "everybody", "second"));
            }
            return lab.inbox.rows("EVENT_KEY_ = 'all' and STATE_ = 'DONE'").size() == 2;
        });

        assertThat(lab.inbox.rows("EVENT_KEY_ = 'all'")).allMatch(row -> row.attempts() == 1 && row.error() == null);
        Lab.eventually("the rest", () -> lab.database.rows("OPEN") == 0);
    }
}
