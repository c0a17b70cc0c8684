package io.github.flowablepubsub.delivery.correlation;

import static io.github.flowablepubsub.lab.BillingLab.soon;
import static io.github.flowablepubsub.lab.Models.flow;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.flowablepubsub.inbox.InboxMessage;
import io.github.flowablepubsub.lab.BillingLab;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.store.AfterCommit;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.flowable.common.engine.impl.runtime.Clock;
import org.flowable.engine.RuntimeService;
import org.flowable.engine.impl.util.CommandContextUtil;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests a broadcast (one message delivered to all matching receivers) with more receivers than are triggered in one
 * batch. The sweep interval is very long, so a sweep can't hide a failure to wake up a waiting message.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("spring-boot")
@Tag("extended")
class BroadcastTest {
    private static final int RECEIVERS = 45;

    private final BillingLab lab = new BillingLab(settings -> settings.setSweepInterval(Duration.ofMinutes(5)));
    private final RuntimeService runtime = lab.node.engine.getRuntimeService();

    @BeforeAll
    void deployChannels() {
        lab.channel("stored", "{'cardinality': 'all', 'retry': {'giveUpAfter': 'PT0S'}}");
        lab.channel("direct", "{'cardinality': 'all', 'ack': 'afterCorrelation'}");
    }

    @AfterAll
    void close() {
        lab.close();
    }

    /** Flowable scans its entity cache several times for each receiver, so the cost is the sum of the cache sizes. */
    @Test
    @Tag("flat-cost")
    void theCostOfABroadcastGrowsLinearlyWithTheNumberOfReceivers() {
        int few = entitiesScanned("few", 40);
        int many = entitiesScanned("many", 120);

        assertThat(few).isPositive();
        assertThat((double) many / few).isLessThan(3.3);
    }

    private int entitiesScanned(String order, int receivers) {
        AtomicInteger entities = new AtomicInteger();
        lab.onStep(order, execution -> CommandContextUtil.getEntityCache()
                .getAllCachedEntities()
                .values()
                .forEach(ofClass -> entities.addAndGet(ofClass.size())));
        start("order", order, receivers);
        pay(order);
        assertThat(lab.billed).filteredOn((order + " paid")::equals).hasSize(receivers);
        return entities.get();
    }

    @Test
    @Tag("one-transaction")
    void aFailureOfTheLastReceiverRollsBackAllOthers() {
        AtomicInteger steps = new AtomicInteger();
        AtomicInteger callbacks = new AtomicInteger();
        lab.onStep("failing", execution -> {
            AfterCommit.run(callbacks::incrementAndGet);
            if (steps.incrementAndGet() == RECEIVERS) {
                throw new IllegalStateException("The last one fails");
            }
        });
        start("order", "failing", RECEIVERS);
        long history = lab.database.count("ACT_HI_ACTINST", "ACT_ID_ = 'billPayment'");

        // Freeze the clock, to simulate a fast machine that triggers several receivers within one tick.
        Clock clock = lab.node.engine.getProcessEngineConfiguration().getClock();
        clock.setCurrentTime(clock.getCurrentTime());
        InboxMessage parked;
        try {
            parked = lab.message(lab.publish("stored", "paid", "failing"), "PARKED");
        } finally {
            clock.reset();
        }

        assertThat(parked.reason()).isEqualTo("PROCESS_FAILED");
        assertThat(parked.error()).contains("The last one fails", "billPayment");
        assertThat(waitingAt("paid", "failing")).isEqualTo(RECEIVERS);
        assertThat(lab.database.count("ACT_HI_ACTINST", "ACT_ID_ = 'billPayment'"))
                .isEqualTo(history);
        assertThat(callbacks).hasValue(0);
    }

    @ParameterizedTest
    @ValueSource(strings = {"stored", "direct"})
    @Tag("one-transaction")
    void aBroadcastsChangesAreInvisibleUntilItCommitsAndVisibleToAfterCommitCallbacks(String channel) {
        List<Long> seenBySteps = new CopyOnWriteArrayList<>();
        List<Long> seenByCallbacks = new CopyOnWriteArrayList<>();
        lab.onStep(channel, execution -> {
            seenBySteps.add(waitingAt("shipped", channel));
            AfterCommit.run(() -> seenByCallbacks.add(waitingAt("shipped", channel)));
        });
        start("order", channel, RECEIVERS);

        lab.message(lab.publish(channel, "paid", channel), "DONE");

        assertThat(seenBySteps).hasSize(RECEIVERS).containsOnly(0L);
        soon().untilAsserted(
                        () -> assertThat(seenByCallbacks).hasSize(RECEIVERS).containsOnly((long) RECEIVERS));
    }

    @Test
    @Tag("no-missed-wake-up")
    void aBufferedMessageIsDeliveredOnceABroadcastMakesItsInstancesWaitForIt() {
        start("order", "early", RECEIVERS);
        String shipped = lab.publish("stored", "shipped", "early");
        lab.message(shipped, "WAITING");

        pay("early");

        lab.message(shipped, "DONE");
        assertThat(lab.billed).filteredOn("early shipped"::equals).hasSize(RECEIVERS);
    }

    /**
     * Event subscriptions are triggered in batches. Each instance has three event subscriptions, so the subscriptions
     * of some instances are split across two batches.
     */
    @Test
    void aBroadcastSkipsEventSubscriptionsThatItRemovedByTriggeringEarlierReceivers() {
        lab.node.deployProcess(Models.definitions(
                "either",
                "<startEvent id=\"start\"/><receiveTask id=\"wait\">" + Models.eventOf("paid") + "</receiveTask>"
                        + boundary("second") + boundary("third") + Models.userTask("taken")
                        + flow("start", "wait") + flow("wait", "taken")));
        start("either", "either", RECEIVERS);

        assertThat(pay("either").attempts()).isEqualTo(1);

        assertThat(waitingAt("taken", "either")).isEqualTo(RECEIVERS);
    }

    private static String boundary(String id) {
        return "<boundaryEvent id=\"%s\" attachedToRef=\"wait\">%s</boundaryEvent>"
                        .formatted(id, Models.eventOf("paid"))
                + flow(id, "taken");
    }

    /**
     * Flowable defers this work: it evaluates inclusive joins and saves mutated variables at the end of a command, and
     * starts async jobs after the commit.
     */
    @Test
    @SuppressWarnings("unchecked")
    void aBroadcastCompletesInclusiveJoins_savesMutatedVariables_andStartsAsyncJobs() {
        lab.node.deployProcess(Models.definitions(
                "deferred",
                "<startEvent id=\"start\"/><inclusiveGateway id=\"fork\"/><inclusiveGateway id=\"join\"/>"
                        + Models.catchEvent("wait", "paid") + Models.service("bill", "billing")
                        + "<exclusiveGateway id=\"choice\"/><endEvent id=\"end\"/>"
                        + "<manualTask id=\"async\" flowable:async=\"true\"/>" + Models.userTask("joined")
                        + flow("start", "fork") + flow("fork", "join") + flow("fork", "wait")
                        + flow("wait", "bill") + flow("bill", "choice") + flow("choice", "end")
                        + "<sequenceFlow sourceRef=\"choice\" targetRef=\"join\"><conditionExpression>${false}"
                        + "</conditionExpression></sequenceFlow>"
                        + flow("join", "async") + flow("async", "joined")));
        lab.onStep("deferred", execution -> ((List<String>) execution.getVariable("notes")).add("billed"));
        List<String> instances = start("deferred", "deferred", RECEIVERS);

        pay("deferred");

        soon().until(() -> waitingAt("joined", "deferred") == RECEIVERS);
        assertThat(instances)
                .allSatisfy(id -> assertThat(runtime.getVariable(id, "notes")).isEqualTo(List.of("billed")));
    }

    @Test
    void suspendingAReceiverDuringABroadcastRollsBackTheBroadcastAndBuffersTheMessage() {
        start("order", "suspended", RECEIVERS);
        BillingLab.Gate gate = lab.block("suspended");
        String message = lab.publish("stored", "paid", "suspended");
        soon().until(() -> gate.arrivals() == 1);

        runtime.suspendProcessInstanceById(lastReceiver("suspended"));
        gate.open();

        assertThat(lab.message(message, "WAITING").reason()).isEqualTo("SUSPENDED");
        assertThat(waitingAt("paid", "suspended")).isEqualTo(RECEIVERS);
    }

    @Test
    void aReceiverThatIsDeletedDuringTheDeliveryDoesNotStopTheOthers() {
        start("order", "deleted", RECEIVERS);
        BillingLab.Gate gate = lab.block("deleted");
        String message = lab.publish("stored", "paid", "deleted");
        soon().until(() -> gate.arrivals() == 1);

        runtime.deleteProcessInstance(lastReceiver("deleted"), "cancelled");
        gate.open();

        lab.message(message, "DONE");
        assertThat(waitingAt("shipped", "deleted")).isEqualTo(RECEIVERS - 1);
    }

    private List<String> start(String process, String order, int instances) {
        return Stream.generate(() -> runtime.startProcessInstanceByKey(
                                process, order, Map.of("auftragId", order, "notes", new ArrayList<String>()))
                        .getId())
                .limit(instances)
                .toList();
    }

    private InboxMessage pay(String order) {
        return lab.message(lab.publish("stored", "paid", order), "DONE");
    }

    /** Counts the order's executions at the activity on a separate connection, which sees only committed rows. */
    private long waitingAt(String activity, String order) {
        return lab.database.count("ACT_RU_EXECUTION", "ACT_ID_ = '" + activity + "' and " + ofOrder(order));
    }

    private String lastReceiver(String order) {
        return lab.database
                .strings("select PROC_INST_ID_ from ACT_RU_EVENT_SUBSCR where " + ofOrder(order) + " order by ID_ desc")
                .get(0);
    }

    private static String ofOrder(String order) {
        return "PROC_INST_ID_ in (select ID_ from ACT_RU_EXECUTION where BUSINESS_KEY_ = '" + order + "')";
    }
}
