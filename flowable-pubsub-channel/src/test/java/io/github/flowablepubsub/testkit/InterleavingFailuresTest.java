package io.github.flowablepubsub.testkit;

import static io.github.flowablepubsub.testkit.InterleavingsLab.COMPLETION;
import static io.github.flowablepubsub.testkit.InterleavingsLab.WAIT;
import static io.github.flowablepubsub.testkit.InterleavingsLab.branches;
import static io.github.flowablepubsub.testkit.InterleavingsLab.job;
import static io.github.flowablepubsub.testkit.InterleavingsLab.step;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.github.flowablepubsub.lab.Lab;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.lab.Node;
import io.github.flowablepubsub.server.Interleavings;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** Tests what fails the interleavings, what they refuse, and what they leave behind. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("extended")
@Tag("slow")
class InterleavingFailuresTest {

    private static final String TIMER = "<timerEventDefinition><timeDuration>P1D</timeDuration></timerEventDefinition>";

    private final InterleavingsLab kit = new InterleavingsLab(TestDatabase.H2);

    @AfterEach
    void theEngineIsEmptyAndRunsAgain() {
        kit.work = execution -> {};
        assertThat(kit.engine
                        .getHistoryService()
                        .createHistoricProcessInstanceQuery()
                        .count())
                .isZero();
        assertThat(kit.lab.database.count("FLW_PUBSUB_INBOX", "1 = 1")).isZero();
        assertThat(kit.engine.getProcessEngineConfiguration().getAsyncExecutor().isActive())
                .isTrue();
    }

    @AfterAll
    void close() {
        kit.close();
    }

    @Test
    void theReportShowsTheShortestRun() {
        String cancel = "<boundaryEvent id='cancel' name='Cancellation' attachedToRef='book'>"
                + Models.eventOf("orderCompleted") + "</boundaryEvent>";
        String book = job("book").replace("/>", " name='Book payment'/>");
        String inside = Models.chainOf(book).replace("\"start\"", "'s'").replace("\"end\"", "'e'");
        String model = Models.chainOf("<subProcess id=\"pay\">" + inside + "</subProcess>", Models.userTask("ship"))
                + cancel.replace("'book'", "'pay'");
        Interleavings test = kit.startOf(Models.definitions("order", model))
                .message("orders", COMPLETION)
                .allowWaiting("ship")
                .allowLeftover("orderCompleted");

        assertThatThrownBy(test::check)
                .isInstanceOf(AssertionError.class)
                .hasMessage(
                        """
                        The job of "Book payment" (book) was cancelled, although it had work to do.
                          Flowable deletes a job when its activity is interrupted, so the step may never run.
                          Attach cancellations and timers to the waits, not to or around asynchronous steps and send tasks.
                          A terminate end event or a completion condition also cancels the jobs of other branches.
                          If the model withdraws the step on purpose, add .allowCancelledJob("book").

                        Run 1 failed, with seed 1. The shortest run found with this problem:
                          1. Action "start" runs.
                          2. Message m1 (orderCompleted) {"auftragId": "4711", "completedItems": 1} arrives, and is \
                        delivered to "Cancellation" (cancel).

                        To repeat only this run, add before check:
                          .replay("a1 m1")
                        """);
    }

    @Test
    void afterAFailureTheEngineDeliversAndRunsJobsAgain() {
        Interleavings test =
                kit.sequence(WAIT, job("book"), Models.userTask("ship")).runs(1);
        assertThatThrownBy(test::check).hasMessageContaining("It waits at wait.");

        String instance = kit.lab.startOrder("order", "4711");
        kit.lab.publish("orders", COMPLETION);

        Lab.eventually("the order has its task", () -> kit.lab.tasks(instance) == 1);
        kit.inbox.resetWithInstances();
    }

    @Test
    void anEngineWithDataIsRefusedAndKeepsIt() {
        Interleavings test = kit.sequence(Models.userTask("ship")).userTask("ship");
        String instance = kit.lab.startOrder("order", "4712");
        String message = kit.lab.publish("orders", COMPLETION);
        kit.inbox.awaitOutcome(message);

        assertThatThrownBy(test::check)
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContainingAll("running process instances (1)", "inbox messages (1)", "resetWithInstances");

        assertThat(kit.lab.tasks(instance)).isEqualTo(1);
        assertThat(kit.inbox.awaitOutcome(message).state()).isEqualTo("WAITING");
        kit.inbox.resetWithInstances();
        test.runs(1).check();
    }

    @Test
    void anotherEngineOnTheDatabaseIsReportedAndKeepsItsInstance() {
        try (Node other = Node.start(
                kit.lab.database, Node.settings(kit.lab.server.endpoint()).setAutoStart(false))) {
            Interleavings test = kit.sequence(Models.userTask("ship"))
                    .allowWaiting()
                    .beforeEach(() -> other.engine.getRuntimeService().startProcessInstanceByKey("order"));

            assertThatThrownBy(test::check).hasMessageContaining("Another engine works on the test's database");

            assertThat(kit.lab.tasksOf("order")).isEqualTo(1);
        }
        kit.inbox.resetWithInstances();
    }

    @Test
    void anInstanceMayWaitOnlyWhereItIsAllowed() {
        String deadline = "<intermediateCatchEvent id=\"deadline\">" + TIMER + "</intermediateCatchEvent>";
        Interleavings test = kit.startOf(branches(new String[] {deadline}, new String[] {Models.userTask("ship")}))
                .runs(1);

        assertThatThrownBy(test::check).hasMessageContaining("It waits at deadline and ship.");
        assertThatThrownBy(test.allowWaiting("ship")::check).hasMessageContaining("It waits at deadline.");
        test.allowWaiting("deadline").check();
    }

    @Test
    void aStrandedInstanceFailsEvenIfInstancesMayWait() {
        String model = branches(new String[] {step("a")}, new String[] {step("b")})
                .replace(Models.flow("b", "join"), "<userTask id='never'/>" + Models.flow("never", "join"));

        assertThatThrownBy(kit.startOf(model).allowWaiting().runs(1)::check).hasMessageContaining("is stranded");
    }

    @Test
    void aJobOrDeliveryThatKeepsFailingIsReportedWithItsError() {
        AtomicInteger attempts = new AtomicInteger();
        kit.work = execution -> {
            attempts.incrementAndGet();
            throw new IllegalStateException("Billing is down");
        };

        assertThatThrownBy(kit.sequence(job("book")).runs(1)::check)
                .hasMessageStartingWith("Job book keeps failing.")
                .hasMessageContaining("Billing is down")
                .hasRootCauseMessage("Billing is down");
        assertThat(attempts).hasValue(3);
        assertThatThrownBy(kit.sequence(WAIT, step("book"))
                        .message("orders", COMPLETION)
                        .allowWaiting()
                        .runs(1)::check)
                .hasMessageStartingWith("A message orderCompleted keeps failing in its delivery.")
                .hasMessageContaining("Billing is down");
    }

    @Test
    void aFailingActionFailsTheRun() {
        Interleavings test = kit.sequence(step("a")).action("cancel", () -> kit.lab.startOrder("unknown", "4711"));

        assertThatThrownBy(test.runs(1)::check).hasMessageStartingWith("Action \"cancel\" has failed.");
    }

    @Test
    void anUnreadableMessageAndAnUnknownEventFailTheRun() {
        kit.lab.channel("typed", "{}", "{\"jsonField\": \"type\"}");

        assertThatThrownBy(kit.sequence(step("a")).message("orders", "{").runs(1)::check)
                .hasMessageContaining("is parked as UNREADABLE");
        assertThatThrownBy(kit.sequence(step("a"))
                        .message("typed", "{\"type\": \"typo\"}")
                        .runs(1)::check)
                .hasMessageStartingWith("A message typo has no event definition.");
    }

    @Test
    void anEndlessLoopEndsTheTest() {
        String loop = "<startEvent id='start'/>" + Models.flow("start", "again") + Models.flow("again", "again");

        assertThatThrownBy(kit.startOf(Models.definitions("order", loop + job("again")))
                        .maxSteps(25)::check)
                .hasMessageStartingWith("The run has not ended after 25 steps.")
                .hasMessageContaining("Run 1 failed");
        assertThatThrownBy(kit.startOf(Models.definitions("order", loop + step("again")))
                        .runs(1)::check)
                .hasMessageContaining("The model may have an endless loop");
    }

    @Test
    void whatIsListedButNeverTakesEffectFailsTheTest() {
        Interleavings test = kit.sequence(step("a"))
                .message("orders", COMPLETION)
                .allowLeftover("orderCompleted")
                .runs(2);

        assertThatThrownBy(test::check).hasMessageContaining("m1 (orderCompleted) " + COMPLETION + " has found no");
        test.allowUndelivered("orderCompleted").check();
        assertThatThrownBy(test.userTask("shipp").timer("dedline")::check)
                .hasMessageContainingAll("a user task with the id shipp", "a timer with the id dedline");
        assertThatThrownBy(kit.inbox.interleavings().runs(1)::check)
                .hasMessageContaining("No run has started a process instance");
    }

    @Test
    void aUserTaskWithTwoDifferentResultsIsRefused() {
        Interleavings test = kit.inbox.interleavings().userTask("approve", Map.of("approved", false));

        test.userTask("approve", Map.of("approved", false));
        assertThatThrownBy(() -> test.userTask("approve", Map.of("approved", true)))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContainingAll("approve is already listed with other variables", "a test for each");
    }

    @Test
    void whatCanNotBePlayedIsRefused() {
        kit.lab.channel("direct", "{\"ack\": \"afterCorrelation\"}");
        String worker = "<serviceTask id=\"pick\" flowable:type='external-worker' flowable:topic='pick'/>";

        assertThatThrownBy(kit.sequence(WAIT).message("direct", COMPLETION)::check)
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("can't play channel direct, because it has policy.ack: afterCorrelation");
        assertThatThrownBy(kit.sequence(worker).allowWaiting()::check)
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("can't play the external worker task pick");
        assertThatThrownBy(kit.sequence(WAIT).message("order", COMPLETION, Map.of())::check)
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContainingAll("No channel consumes the topic order.", "orders");
    }
}
