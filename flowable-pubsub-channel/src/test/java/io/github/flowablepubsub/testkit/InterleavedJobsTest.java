package io.github.flowablepubsub.testkit;

import static io.github.flowablepubsub.lab.Models.flow;
import static io.github.flowablepubsub.testkit.InterleavingsLab.COMPLETION;
import static io.github.flowablepubsub.testkit.InterleavingsLab.WAIT;
import static io.github.flowablepubsub.testkit.InterleavingsLab.job;
import static io.github.flowablepubsub.testkit.InterleavingsLab.step;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.server.Interleavings;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests which cancelled jobs fail the interleavings, and the jobs of asynchronous signals, which have no instance. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("extended")
class InterleavedJobsTest {

    private static final String GATEWAY = "<exclusiveGateway id='first' flowable:async='true'/>";
    private static final String LEAVE = step("first").replace("/>", " flowable:asyncLeave='true'/>");
    private static final String USER_TASK = Models.userTask("next") + flow("first", "next");
    private static final String BOOKING = step("book") + flow("first", "book");
    private static final String SIGNAL = "<signalEventDefinition signalRef='go' flowable:async='true'/>";
    private static final String THROW = "<intermediateThrowEvent id=\"throw\">" + SIGNAL + "</intermediateThrowEvent>";

    private final InterleavingsLab kit = new InterleavingsLab(TestDatabase.H2);

    @AfterAll
    void close() {
        kit.close();
    }

    static Stream<String> withoutWork() {
        return Stream.of(
                "<userTask id='first' flowable:async='true'/>",
                "<receiveTask id='first' flowable:async='true'/>" + BOOKING,
                "<endEvent id='first' flowable:async='true'><terminateEventDefinition/></endEvent>",
                GATEWAY + USER_TASK,
                GATEWAY + USER_TASK + flow("first", "first"),
                LEAVE + USER_TASK,
                subProcess("<userTask id='inner'/>"));
    }

    static Stream<String> withWork() {
        return Stream.of(
                listenerOfUserTask("executionListener event='start'"),
                listenerOfUserTask("taskListener event='create'"),
                "<userTask id='first' flowable:async='true' flowable:skipExpression='${true}'/>" + BOOKING,
                "<endEvent id='first' flowable:async='true'><errorEventDefinition errorRef='E'/></endEvent>",
                GATEWAY + USER_TASK + BOOKING,
                GATEWAY + job("book") + flow("first", "book"),
                LEAVE + BOOKING,
                subProcess(step("inner")));
    }

    @ParameterizedTest
    @MethodSource("withoutWork")
    void aCancelledJobThatOnlyLeadsToAWaitOrAnEndIsNoFailure(String branch) {
        terminated(branch).check(run -> assertThat(run.steps()).hasSize(2));
    }

    @ParameterizedTest
    @MethodSource("withWork")
    void aCancelledJobThatLeadsToWorkFailsTheRun(String branch) {
        assertThatThrownBy(terminated(branch)::check)
                .hasMessageStartingWith("The job of first was cancelled, although it had work to do.")
                .hasMessageContaining("terminate end event");
    }

    @Test
    void anAsynchronousSignalReachesItsCatchEvent() {
        String model = InterleavingsLab.branches(
                new String[] {"<intermediateCatchEvent id=\"catch\">" + SIGNAL + "</intermediateCatchEvent>"},
                new String[] {job("prepare"), THROW});

        kit.startOf(withSignal(model)).runs(2).check(run -> assertThat(run.steps())
                .endsWith("The asynchronous signal to catch runs."));
    }

    @Test
    void aProcessThatAnAsynchronousSignalStartsIsPlayedAndLeavesNoJob() {
        String listener = "<startEvent id='heard'>" + SIGNAL + "</startEvent>" + Models.userTask("never")
                + flow("heard", "never");
        var repository = kit.engine.getRepositoryService();
        String deployment = repository
                .createDeployment()
                .addString("audit.bpmn", withSignal(Models.definitions("audit", listener)))
                .deploy()
                .getId();
        try {
            Interleavings test =
                    kit.startOf(withSignal(Models.chain("order", THROW))).runs(1);

            assertThatThrownBy(test::check).hasMessageStartingWith("An instance of audit has not ended.");

            // This run ends before the signal's job has run.
            assertThatThrownBy(test.maxSteps(1)::check).hasMessageStartingWith("The run has not ended");
            assertThat(kit.engine.getManagementService().createJobQuery().list())
                    .isEmpty();
            assertThat(kit.lab.tasksOf("audit")).isZero();
        } finally {
            repository.deleteDeployment(deployment, true);
            kit.inbox.resetWithInstances();
        }
    }

    /** Plays the run in which a message terminates the instance while the job of the element {@code first} is pending. */
    private Interleavings terminated(String branch) {
        String model = "<startEvent id='start'/><parallelGateway id='fork'/>" + flow("start", "fork")
                + branch + flow("fork", "first")
                + WAIT + flow("fork", "wait")
                + "<endEvent id='stop'><terminateEventDefinition/></endEvent>" + flow("wait", "stop");
        return kit.startOf(Models.definitions("order", model))
                .message("orders", COMPLETION)
                .replay("a1 m1");
    }

    private static String subProcess(String inner) {
        return "<subProcess id='first' flowable:async='true'><startEvent id='s'/>" + inner + flow("s", "inner")
                + "</subProcess>";
    }

    private static String listenerOfUserTask(String listener) {
        return "<userTask id='first' flowable:async='true'><extensionElements><flowable:" + listener
                + " expression='${true}'/></extensionElements></userTask>";
    }

    private static String withSignal(String model) {
        return model.replace("<process ", "<signal id='go' name='go'/><process ");
    }
}
