package io.github.flowablepubsub.delivery.correlation;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.flowablepubsub.lab.InboxTable;
import io.github.flowablepubsub.lab.Lab;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import org.flowable.engine.RuntimeService;
import org.flowable.engine.delegate.DelegateExecution;
import org.flowable.engine.delegate.JavaDelegate;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests channels with a {@code correlation} section, which deliver events as BPMN messages and select the process
 * instance by a process variable.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class MessageContract {

    /**
     * The template of an event definition whose only field is a correlation parameter. The format argument is the
     * field's type.
     */
    private static final String TYPED_EVENT =
            """
            {"key": "type-%1$s", "payload": [{"name": "value", "type": "%1$s", "correlationParameter": true}]}
            """;

    private final Lab lab;
    private final RuntimeService runtime;

    MessageContract(TestDatabase kind) {
        JavaDelegate failing = MessageContract::fail;
        lab = Lab.start(kind, Map.of("fail", failing));
        runtime = lab.node.engine.getRuntimeService();
    }

    private static void fail(DelegateExecution execution) {
        throw new IllegalStateException("broken");
    }

    @BeforeAll
    void start() {
        lab.deployMessageReceiver("p1").deployMessageReceiver("p2");
        lab.messageChannel("one", "p1", "{}")
                .messageChannel("no-buffer", "p1", "{\"buffer\": {\"timeToLive\": \"PT0S\"}}");
    }

    @AfterAll
    void stop() {
        lab.close();
    }

    private long tasks(String instance) {
        return lab.tasks(instance);
    }

    private String order(String process, String id) {
        return lab.startOrder(process, id);
    }

    @Test
    void aWaitingInstanceGetsTheEventsFieldsAsVariables() {
        String instance = order("p1", "m1");
        String other = order("p1", "m1-other");
        String otherProcess = order("p2", "m1");
        InboxTable.Row row = lab.complete("one", "m1", "DONE");
        assertThat(row.attempts()).isEqualTo(1);
        assertThat(row.correlationKey()).isEqualTo("m1");
        assertThat(tasks(instance)).isEqualTo(1);
        assertThat(lab.variable(instance, "completedItems")).isEqualTo(7);
        assertThat(tasks(other) + tasks(otherProcess)).isZero();
    }

    @Test
    void anEarlyMessageIsBufferedUntilAMatchingInstanceWaitsForIt() {
        InboxTable.Row row = lab.complete("one", "m2", "WAITING");
        assertThat(row.reason()).isEqualTo("NO_MATCH");
        assertThat(row.error())
                .contains("No subscription for message OrderCompleted of process p1 with the event's value in")
                .contains("process variable auftragId, of type string, that matches");
        order("p1", "m2-other");
        order("p2", "m2");
        String instance = order("p1", "m2");
        lab.done(row);
        assertThat(tasks(instance)).isEqualTo(1);
        assertThat(row.attempts()).isEqualTo(1);
    }

    @Test
    void aMessageIsBufferedUntilTheInstancesCorrelationVariableIsSetToAMatchingValue() {
        String instance = lab.startProcess("p1", Map.of());
        InboxTable.Row row = lab.complete("one", "m3", "WAITING");
        runtime.setVariable(instance, "auftragId", "m3-not-yet");
        runtime.setVariable(instance, "auftragId", "m3");
        lab.done(row);
        assertThat(tasks(instance)).isEqualTo(1);
    }

    /** Simulates a crash: the receiver is in the engine's tables, but the plugin was not notified. */
    @Test
    void aPeriodicScanFindsAReceiverWhoseNotificationWasLost() {
        String instance = order("p1", "m4-wrong");
        InboxTable.Row row = lab.complete("one", "m4", "WAITING");
        InboxTable.Row other = lab.complete("one", "m4-other", "WAITING");
        lab.database.update("update ACT_RU_VARIABLE set TEXT_ = 'm4' where NAME_ = 'auftragId' and"
                + " PROC_INST_ID_ = '" + instance + "'");
        lab.done(row);
        assertThat(tasks(instance)).isEqualTo(1);
        assertThat(lab.inbox.rows("ID_ = " + other.id()).get(0).attempts())
                .as("the others are left alone")
                .isEqualTo(1);
    }

    /** Starts instances whose variables have similar values of different types, such as "4711" and 4711L. */
    @ParameterizedTest
    @CsvSource({
        "string,  '\"4711\"',      4711 as string",
        "integer, 4712,            4712 as integer",
        "long,    4713,            4713 as long",
        "double,  47.5,            47.5 as double",
        "boolean, true,            true as boolean"
    })
    void aVariableMatchesOnlyWithTheSameValueAndType(String type, String json, String variable) {
        String key = "type-" + type;
        lab.node.deployEvents(Map.of(type + ".event", TYPED_EVENT.formatted(type)));
        lab.deployMessageReceiver(key)
                .messageChannel(key, key, "value", "{}", "{\"fixedValue\": \"%s\"}".formatted(key));
        for (Object value : new Object[] {"4711", 4711L, 4712, 4712L, 4713, 4713L, 47.5, 48.5, true, false, "true"}) {
            lab.startProcess(
                    key,
                    Map.of(
                            "value",
                            value,
                            "name",
                            value + " as " + value.getClass().getSimpleName().toLowerCase(Locale.ROOT)));
        }
        String id = lab.publish(key, "{\"value\": " + json + "}");
        lab.inbox.messageInState(id, "DONE");
        assertThat(runtime.createProcessInstanceQuery()
                        .processDefinitionKey(key)
                        .variableValueEquals("name", variable)
                        .singleResult()
                        .getId())
                .as("the one that has moved")
                .isEqualTo(lab.node
                        .engine
                        .getTaskService()
                        .createTaskQuery()
                        .processDefinitionKey(key)
                        .singleResult()
                        .getProcessInstanceId());
    }

    @Test
    void aMessageIsNotCorrelatedByAnExecutionLocalVariable() {
        lab.deployWithMessage("local", Models.chainOf(Models.catchMessage("wait"), Models.userTask("afterwards")));
        lab.messageChannel("local", "local", "{}");
        String instance = lab.startProcess("local", Map.of());
        String execution = runtime.createExecutionQuery()
                .processInstanceId(instance)
                .activityId("wait")
                .singleResult()
                .getId();
        runtime.setVariableLocal(execution, "auftragId", "m5");
        InboxTable.Row row = lab.complete("local", "m5", "WAITING");
        runtime.setVariable(instance, "other", "m5");
        runtime.removeVariableLocal(execution, "auftragId");
        runtime.setVariable(instance, "auftragId", "m5");
        assertThat(lab.done(row).attempts()).isEqualTo(2);
    }

    @Test
    void aMessageWaitsForASuspendedInstance() {
        String instance = order("p1", "m7");
        runtime.suspendProcessInstanceById(instance);
        InboxTable.Row row = lab.complete("no-buffer", "m7", "WAITING");
        assertThat(row.reason()).isEqualTo("SUSPENDED");
        runtime.activateProcessInstanceById(instance);
        // A third attempt is possible: starting the instance notifies the relay, and the resulting attempt may run
        // late, while the instance is suspended.
        assertThat(lab.done(row).attempts()).isBetween(2, 3);
        assertThat(tasks(instance)).isEqualTo(1);
    }

    @Test
    void aFailingServiceTaskRollsBackTheVariablesThatTheMessageSet() {
        lab.deployWithMessage("fails", Models.chainOf(Models.catchMessage("wait"), Models.service("step", "fail")));
        lab.messageChannel("fails", "fails", "{\"retry\": {\"giveUpAfter\": \"PT0S\"}}");
        String instance = order("fails", "m9");
        InboxTable.Row row = lab.complete("fails", "m9", "PARKED");
        assertThat(row.reason()).isEqualTo("PROCESS_FAILED");
        assertThat(row.error()).contains("broken");
        assertThat(runtime.getVariable(instance, "completedItems")).isNull();
        assertThat(lab.database.count(
                        "ACT_RU_EVENT_SUBSCR", "EVENT_TYPE_ = 'message' and PROC_INST_ID_ = '" + instance + "'"))
                .isEqualTo(1);
    }

    /** The parameter selects the receiver: a boundary event, an event-based gateway or an event sub-process. */
    @ParameterizedTest
    @CsvSource({"boundary", "selection", "event"})
    void boundaryEventsGatewaysAndEventSubProcessesReceiveMessages(String process) {
        String message = "<messageEventDefinition messageRef=\"m\"/>";
        Map<String, String> contents = new HashMap<>();
        contents.put(
                "boundary",
                "<startEvent id=\"s\"/>" + Models.flow("s", "t") + Models.userTask("t")
                        + "<boundaryEvent id=\"b\" attachedToRef=\"t\">" + message + "</boundaryEvent>"
                        + Models.flow("b", "afterwards") + Models.userTask("afterwards"));
        contents.put(
                "selection",
                "<startEvent id=\"s\"/><eventBasedGateway id=\"g\"/>" + Models.flow("s", "g")
                        + Models.catchMessage("r") + Models.flow("g", "r")
                        + "<intermediateCatchEvent id=\"z\"><timerEventDefinition><timeDuration>P1D</timeDuration>"
                        + "</timerEventDefinition></intermediateCatchEvent>" + Models.flow("g", "z")
                        + Models.flow("r", "afterwards") + Models.userTask("afterwards") + Models.flow("z", "finish")
                        + "<endEvent id=\"finish\"/>");
        contents.put(
                "event",
                "<startEvent id=\"s\"/>" + Models.flow("s", "t") + Models.userTask("t")
                        + "<subProcess id=\"e\" triggeredByEvent=\"true\"><startEvent id=\"es\" isInterrupting=\"true\">"
                        + message + "</startEvent>" + Models.flow("es", "afterwards") + Models.userTask("afterwards")
                        + "</subProcess>");
        lab.deployWithMessage(process, String.valueOf(contents.get(process))).messageChannel(process, process, "{}");
        String instance = order(process, "m12");
        lab.complete(process, "m12", "DONE");
        assertThat(lab.node
                        .engine
                        .getTaskService()
                        .createTaskQuery()
                        .processInstanceId(instance)
                        .singleResult()
                        .getTaskDefinitionKey())
                .isEqualTo("afterwards");
    }
}
