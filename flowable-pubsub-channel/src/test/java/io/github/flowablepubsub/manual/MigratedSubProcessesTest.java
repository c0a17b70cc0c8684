package io.github.flowablepubsub.manual;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.flowablepubsub.lab.InboxTable;
import io.github.flowablepubsub.lab.Lab;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.time.Duration;
import java.time.Instant;
import java.util.Date;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import org.flowable.common.engine.impl.runtime.Clock;
import org.flowable.engine.ProcessEngine;
import org.flowable.eventsubscription.api.EventSubscription;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What {@code docs/migrated-instances.md} says about waits in sub-processes, and its advice. */
@Tag("extended")
class MigratedSubProcessesTest {

    private static final String PAYMENT = "<startEvent id='in'/>" + receive("paid") + path("in", "paid");
    private static final String CANCELLABLE = subProcess(PAYMENT) + cancellation("scope");
    private static final String TWO_WAITS = subProcess("<startEvent id='in'/><parallelGateway id='fork'/>"
            + receive("paid") + receive("shipped") + "<parallelGateway id='join'/>"
            + path("in", "fork", "paid", "join") + path("fork", "shipped", "join"));
    private static final String TIMER = "<boundaryEvent id='late' attachedToRef='paid'><timerEventDefinition>"
            + "<timeDuration>P14D</timeDuration></timerEventDefinition></boundaryEvent>";
    private static final String MULTI_INSTANCE = subProcess("<multiInstanceLoopCharacteristics isSequential='false'>"
            + "<loopCardinality>1</loopCardinality></multiInstanceLoopCharacteristics>" + PAYMENT + TIMER);

    private static final List<String> bookings = new CopyOnWriteArrayList<>();
    private static Lab lab;

    private final ProcessEngine engine = lab.node.engine;
    private final String order = UUID.randomUUID().toString();
    private String model = "";
    private String instance = "";

    @BeforeAll
    static void startLab() {
        lab = Lab.start(TestDatabase.H2, Map.of("bookings", bookings));
        for (String event : List.of("paid", "shipped", "cancelled", "approved")) {
            lab.node.deployEvents(Map.of(event + ".event", Models.event(event)));
            lab.channel(event, "{}", "{\"fixedValue\": \"" + event + "\"}");
        }
    }

    @AfterAll
    static void closeLab() {
        lab.close();
    }

    @Test
    void aMigrationDropsTheBoundaryEventOfAPlainSubProcess() {
        start(CANCELLABLE);
        assertThat(awaited()).containsExactly("cancelled", "paid");

        migrate();

        assertThat(awaited()).containsExactly("paid");
        assertNoReceiverFor("cancelled");
    }

    @Test
    void aMigrationDeletesOneOfTwoParallelWaitsInAPlainSubProcess() {
        start(TWO_WAITS);
        assertThat(awaited()).containsExactly("paid", "shipped");

        migrate();

        assertThat(awaited()).hasSize(1);
        String kept = awaited().get(0);
        deliver(kept);
        assertNoReceiverFor(kept.equals("paid") ? "shipped" : "paid");
        assertThat(awaited()).as("the instance never passes the join").isEmpty();
        assertThat(isRunning()).isTrue();
    }

    @Test
    void aMigrationRestartsTheTimerOfAWaitInAMultiInstanceSubProcess() {
        assertTimerRestarts(MULTI_INSTANCE);
    }

    @Test
    void aMigrationRestartsTheBoundaryTimerOfAPlainSubProcess() {
        assertTimerRestarts(subProcess(PAYMENT) + TIMER.replace("'paid'", "'scope'"));
    }

    private void assertTimerRestarts(String scope) {
        start(scope);
        Instant due = timers().get(0);

        migrate();

        assertThat(timers()).singleElement().satisfies(restarted -> assertThat(restarted)
                .isAfter(due.plus(Duration.ofDays(9))));
        deliver("paid");
        assertBookedOnceByTheCorrectedModel();
    }

    @Test
    void aWaitOutsideSubProcessesKeepsItsTimerAndItsBoundaryEvent() {
        start((receive("paid") + TIMER + cancellation("paid")).replace("'paid'", "'scope'"));
        List<Instant> due = timers();

        migrate();

        assertThat(timers()).hasSize(1).isEqualTo(due);
        assertThat(awaited()).containsExactly("cancelled", "paid");
        deliver("paid");
        assertBookedOnceByTheCorrectedModel();
    }

    @Test
    void anInstanceCanBeMigratedAfterItHasLeftTheSubProcess() {
        start(TWO_WAITS + cancellation("scope"));
        deliver("paid");
        deliver("shipped");

        migrate();

        assertBookedOnceByTheCorrectedModel();
    }

    /** Starts an order ten days ago. After the element {@code scope}, the order waits for its approval and is booked. */
    private void start(String scope) {
        model = Models.definitions(
                "order",
                "<startEvent id='start'/>" + scope + receive("approved")
                        + "<serviceTask id='book' flowable:expression='${bookings.add(\"faulty\")}'/>"
                        + path("start", "scope", "approved", "book"));
        lab.node.deployProcess(model);
        bookings.clear();
        Clock clock = engine.getProcessEngineConfiguration().getClock();
        clock.setCurrentTime(Date.from(Instant.now().minus(Duration.ofDays(10))));
        try {
            instance = lab.startOrder("order", order);
        } finally {
            clock.reset();
        }
    }

    private void migrate() {
        lab.node.deployProcess(model.replace("faulty", "corrected"));
        String corrected = engine.getRepositoryService()
                .createProcessDefinitionQuery()
                .latestVersion()
                .processDefinitionKey("order")
                .singleResult()
                .getId();
        engine.getProcessMigrationService()
                .createProcessInstanceMigrationBuilder()
                .migrateToProcessDefinition(corrected)
                .migrate(instance);
    }

    private void deliver(String event) {
        lab.complete(event, order, "DONE");
    }

    private void assertNoReceiverFor(String event) {
        InboxTable.Row message = lab.complete(event, order, "WAITING");
        assertThat(message.reason()).isEqualTo("NO_MATCH");
    }

    private void assertBookedOnceByTheCorrectedModel() {
        deliver("approved");
        assertThat(bookings).containsExactly("corrected");
        assertThat(isRunning()).isFalse();
    }

    private boolean isRunning() {
        return engine.getRuntimeService()
                        .createProcessInstanceQuery()
                        .processInstanceId(instance)
                        .count()
                == 1;
    }

    private List<String> awaited() {
        return engine.getRuntimeService().createEventSubscriptionQuery().processInstanceId(instance).list().stream()
                .map(EventSubscription::getEventType)
                .sorted()
                .toList();
    }

    private List<Instant> timers() {
        return engine.getManagementService().createTimerJobQuery().processInstanceId(instance).list().stream()
                .map(timer -> timer.getDuedate().toInstant())
                .toList();
    }

    private static String receive(String event) {
        return "<receiveTask id='" + event + "'>" + Models.eventOf(event) + "</receiveTask>";
    }

    private static String subProcess(String content) {
        return "<subProcess id='scope'>" + content + "</subProcess>";
    }

    private static String cancellation(String activity) {
        return "<boundaryEvent id='cancelled' attachedToRef='" + activity + "'>" + Models.eventOf("cancelled")
                + "</boundaryEvent>";
    }

    /** Flowable migrates a multi-instance sub-process only if its flows have ids. */
    private static String path(String... ids) {
        StringBuilder flows = new StringBuilder();
        for (int i = 1; i < ids.length; i++) {
            flows.append(
                    "<sequenceFlow id='%1$s-%2$s' sourceRef='%1$s' targetRef='%2$s'/>".formatted(ids[i - 1], ids[i]));
        }
        return flows.toString();
    }
}
