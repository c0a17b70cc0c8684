package io.github.flowablepubsub.operations;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.flowablepubsub.inbox.InboxMessage.Seen;
import io.github.flowablepubsub.inbox.MessageState;
import io.github.flowablepubsub.inbox.Subscription;
import io.github.flowablepubsub.lab.InboxTable;
import io.github.flowablepubsub.lab.Lab;
import io.github.flowablepubsub.lab.LogLines;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.operations.RepairResult.Done;
import io.github.flowablepubsub.operations.RepairResult.Refused;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import org.assertj.core.groups.Tuple;
import org.flowable.engine.RuntimeService;
import org.flowable.engine.delegate.JavaDelegate;
import org.flowable.engine.runtime.Execution;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** An operator resolves an ambiguous message by choosing its receiver. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("extended")
class ReceiverChoiceTest {

    private static final String PROCESS = "order-fulfilment";

    private final AtomicBoolean broken = new AtomicBoolean(true);
    private final JavaDelegate step = execution -> {
        if (broken.get()) {
            throw new IllegalStateException("Secret");
        }
    };
    private final Lab lab = Lab.start(TestDatabase.POSTGRES.createHostile(), Map.of("step", step));

    private PubSubInboxService service() {
        return lab.node.pubsub.inbox();
    }

    private RuntimeService runtime() {
        return lab.node.engine.getRuntimeService();
    }

    @BeforeAll
    void start() {
        lab.node.deployProcess(Models.PROCESS);
        lab.node.deployEvents(Map.of("s.event", Models.event("step")));
        lab.node.deployProcess(Models.chain(
                "steps", Models.catchEvent("w", "step"), Models.service("s", "step"), Models.userTask("t")));
        lab.node.deployProcess(Models.withMessage(
                "plain", Models.chainOf(Models.catchMessage("wait"), Models.userTask("afterwards"))));
        lab.channel("no-buffer", "{\"buffer\": {\"timeToLive\": \"PT0S\"}}");
        lab.channel("step", "{}", "{\"fixedValue\": \"step\"}");
        lab.server.createTopic("plain");
        lab.server.createSubscription("plain-sub", "plain");
        String correlation =
                """
                , "correlation": {"messageName": "%s", "processDefinitionKey": "plain", "variable": "auftragId"}
                """
                        .formatted(Models.MESSAGE);
        lab.node.deployEvents(
                Map.of("plain.channel", Models.channel("plain", "plain-sub", "{}", Lab.FIXED, correlation)));
    }

    @BeforeEach
    void breakTheStep() {
        broken.set(true);
    }

    @AfterAll
    void stop() {
        lab.close();
    }

    private Seen ambiguous(String channel, String order) {
        InboxTable.Row row = lab.inbox.messageInState(lab.publish(channel, Models.completion(order, 7)), "PARKED");
        assertThat(row.reason()).isEqualTo("AMBIGUOUS");
        return service().get(row.id()).orElseThrow().seen();
    }

    private String waitingExecution(String instance) {
        List<Execution> found = runtime()
                .createExecutionQuery()
                .processInstanceId(instance)
                .onlyChildExecutions()
                .list();
        assertThat(found).hasSize(1);
        return found.get(0).getId();
    }

    private void isDone(Seen seen) {
        InboxTable.Row row = lab.inbox.rows("ID_ = " + seen.id()).get(0);
        assertThat(row.state()).isEqualTo("DONE");
        assertThat(service().get(seen.id()).orElseThrow().finishedBy()).isEqualTo("erika");
        assertThat(new Jobs(lab).count(seen.id())).isZero();
    }

    private void isRefused(RepairResult result, Seen seen, String... words) {
        assertThat(result).isInstanceOf(Refused.class);
        assertThat(((Refused) result).why()).contains(words).doesNotContain("Secret");
        assertThat(service().get(seen.id()).orElseThrow().seen()).isEqualTo(seen);
        assertThat(new Jobs(lab).deadLetter(seen.id())).as("its job stays").isNotNull();
    }

    @Test
    void onlyTheChosenExecutionReceivesTheMessage() {
        String chosen = lab.startOrder(PROCESS, "c1");
        String other = lab.startOrder(PROCESS, "c1");
        Seen seen = ambiguous("no-buffer", "c1");
        assertThat(service().deliver(seen, waitingExecution(chosen), "erika"))
                .isEqualTo(new Done(seen.id(), MessageState.DONE));
        isDone(seen);
        assertThat(lab.tasks(chosen)).isEqualTo(1);
        assertThat(lab.tasks(other)).isZero();
        assertThat(runtime().getVariable(chosen, "completedItems")).isEqualTo(7);
    }

    @Test
    void anInstanceIdSufficesIfTheInstanceHasOneWaitingToken() {
        String chosen = lab.startOrder(PROCESS, "c2");
        String other = lab.startOrder(PROCESS, "c2");
        Seen seen = ambiguous("no-buffer", "c2");
        assertThat(service().deliver(seen, other, "erika")).isInstanceOf(Done.class);
        isDone(seen);
        assertThat(lab.tasks(other)).isEqualTo(1);
        assertThat(lab.tasks(chosen)).isZero();
    }

    @Test
    void withTwoTokensOfOneInstanceAnExecutionHasToBeNamed() {
        String fork = Models.definitions(
                "fork",
                "<startEvent id=\"s\"/><parallelGateway id=\"g\"/>"
                        + Models.catchEvent("a", "orderCompleted")
                        + Models.catchEvent("b", "orderCompleted")
                        + "<userTask id=\"t\"/>"
                        + Models.flow("s", "g")
                        + Models.flow("g", "a")
                        + Models.flow("g", "b")
                        + Models.flow("a", "t")
                        + Models.flow("b", "t"));
        lab.node.deployProcess(fork);
        String instance = lab.startOrder("fork", "c3");
        Seen seen = ambiguous("no-buffer", "c3");
        isRefused(service().deliver(seen, instance, "erika"), seen, "2 executions of instance " + instance, "name one");
        Execution first = runtime()
                .createExecutionQuery()
                .processInstanceId(instance)
                .activityId("a")
                .singleResult();
        assertThat(service().candidates(seen.id()))
                .extracting(Subscription::activity)
                .containsExactlyInAnyOrder("a", "b");
        assertThat(service().candidates(seen.id()))
                .filteredOn(candidate -> "a".equals(candidate.activity()))
                .extracting(Subscription::execution, Subscription::instance)
                .containsExactly(Tuple.tuple(first.getId(), instance));
        assertThat(service().deliver(seen, first.getId(), "erika")).isInstanceOf(Done.class);
        assertThat(service().candidates(seen.id())).as("it is delivered").isEmpty();
        assertThat(lab.tasks(instance)).isEqualTo(1);
    }

    @Test
    void aReceiverThatNoLongerWaitsIsRefused_andTheMessageIsUnchanged() {
        String gone = lab.startOrder(PROCESS, "c4");
        String there = lab.startOrder(PROCESS, "c4");
        Seen seen = ambiguous("no-buffer", "c4");
        String execution = waitingExecution(gone);
        runtime().deleteProcessInstance(gone, "gone");
        isRefused(
                service().deliver(seen, execution, "erika"),
                seen,
                "Neither an execution nor an instance with id " + execution,
                waitingExecution(there));
        runtime().suspendProcessInstanceById(there);
        isRefused(service().deliver(seen, there, "erika"), seen, "is suspended");
        runtime().activateProcessInstanceById(there);
        assertThat(service().deliver(seen, there, "erika")).isInstanceOf(Done.class);
        assertThat(lab.tasks(there)).isEqualTo(1);
    }

    @Test
    void aManualDeliveryIsRolledBackIfTheProcessFails_andCanBeRepeated() {
        String chosen = lab.startOrder("steps", "c5");
        lab.startOrder("steps", "c5");
        Seen seen = ambiguous("step", "c5");
        isRefused(
                service().deliver(seen, chosen, "erika"),
                seen,
                "The process failed, and everything was rolled back",
                "java.lang.IllegalStateException");
        assertThat(lab.tasks(chosen)).isZero();
        broken.set(false);
        assertThat(service().deliver(seen, chosen, "erika")).isInstanceOf(Done.class);
        isDone(seen);
        assertThat(lab.tasks(chosen)).isEqualTo(1);
    }

    @Test
    void aFailedManualDeliveryLogsItsFramesButNoPayload() {
        String chosen = lab.startOrder("steps", "c8");
        lab.startOrder("steps", "c8");
        Seen seen = ambiguous("step", "c8");

        try (LogLines log = new LogLines()) {
            service().deliver(seen, chosen, "erika");

            assertThat(log.all())
                    .filteredOn(line -> line.startsWith("WARN") && line.contains("not delivered"))
                    .singleElement()
                    .asString()
                    .contains("row " + seen.id(), chosen, "java.lang.IllegalStateException")
                    .contains("\n\tat " + ReceiverChoiceTest.class.getName())
                    .doesNotContain("Secret");
        }
    }

    @Test
    void aFailedRetryLogsItsFramesToo() {
        lab.startOrder("steps", "c9");
        lab.startOrder("steps", "c9");
        Seen seen = ambiguous("step", "c9");
        lab.inbox.sql("alter table FLW_PUBSUB_AUDIT add constraint CLOSED check (false) not valid");

        try (LogLines log = new LogLines()) {
            assertThat(service().retry(seen, "operator")).asString().contains("the log has its stack frames");

            assertThat(log.all())
                    .anyMatch(line -> line.startsWith("WARN Message not changed") && line.contains("\n\tat "));
        } finally {
            lab.inbox.sql("alter table FLW_PUBSUB_AUDIT drop constraint CLOSED");
        }
    }

    @Test
    void theReceiverOfAPlainBpmnMessageCanBeChosen() {
        String chosen = lab.startOrder("plain", "c7");
        String other = lab.startOrder("plain", "c7");
        Seen seen = ambiguous("plain", "c7");
        assertThat(service().deliver(seen, waitingExecution(chosen), "erika")).isInstanceOf(Done.class);
        isDone(seen);
        assertThat(lab.tasks(chosen)).isEqualTo(1);
        assertThat(lab.tasks(other)).isZero();
        assertThat(runtime().getVariable(chosen, "completedItems")).isEqualTo(7);
    }
}
