package io.github.flowablepubsub.delivery.correlation;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.flowablepubsub.lab.ChannelCleanup;
import io.github.flowablepubsub.lab.InboxTable;
import io.github.flowablepubsub.lab.Lab;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.util.List;
import java.util.Map;
import org.flowable.engine.RuntimeService;
import org.flowable.engine.TaskService;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests delivery to each kind of BPMN element that can receive an event, and the choice between several receivers. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ReceiversTest {

    private final Lab lab = Lab.start(
            TestDatabase.H2.create(),
            Map.of(),
            settings -> settings.setModelCheckIgnore(List.of("MISSING_CORRELATION:precedence/all")));

    @RegisterExtension
    final ChannelCleanup cleanup = new ChannelCleanup(() -> lab);

    @BeforeAll
    void start() {
        lab.channel("types", "{\"retry\": {\"giveUpAfter\": \"PT0S\"}}", "{\"jsonField\": \"type\"}");
    }

    @AfterAll
    void stop() {
        lab.close();
    }

    /** Deploys an event type of this name and a process that uses it. */
    private void deploy(String event, String bpmn) {
        lab.node.deployEvents(Map.of(event + ".event", Models.event(event))).deployProcess(bpmn);
    }

    private String publish(String event, String auftragId) {
        return lab.publishNew("types", "{\"type\": \"%s\", \"auftragId\": \"%s\"}".formatted(event, auftragId));
    }

    private InboxTable.Row done(String messageId) {
        return lab.inbox.messageInState(messageId, "DONE");
    }

    private long tasks(String processInstanceId, String taskKey) {
        return lab.node
                .engine
                .getTaskService()
                .createTaskQuery()
                .processInstanceId(processInstanceId)
                .taskDefinitionKey(taskKey)
                .count();
    }

    private long instances(String processKey) {
        return lab.node
                .engine
                .getRuntimeService()
                .createProcessInstanceQuery()
                .processDefinitionKey(processKey)
                .count();
    }

    private static String startBy(String event, String more) {
        return """
                <startEvent id="begin"><extensionElements><flowable:eventType>%s</flowable:eventType>%s
                </extensionElements></startEvent>
                <userTask id="afterwards"/><endEvent id="finish"/>
                """
                        .formatted(event, more)
                + Models.flow("begin", "afterwards")
                + Models.flow("afterwards", "finish");
    }

    private static final String UNIQUE = "<flowable:startEventCorrelationConfiguration>storeAsUniqueReferenceId"
            + "</flowable:startEventCorrelationConfiguration>";

    @Test
    void aStartEventStartsOneInstancePerMessage() {
        deploy("start", Models.definitions("starter", startBy("start", "")));
        InboxTable.Row row = done(publish("start", "1"));
        assertThat(row.reason()).isNull();
        done(publish("start", "1"));
        assertThat(instances("starter")).isEqualTo(2);
    }

    // Regression test for camunda/connectors#2846
    @Test
    void aUniqueStartStartsOnlyOneInstancePerCorrelationKey() {
        deploy("once", Models.definitions("unique", startBy("once", UNIQUE)));
        assertThat(done(publish("once", "1")).reason()).isNull();
        assertThat(done(publish("once", "1")).reason()).isEqualTo("UNIQUE_INSTANCE_EXISTS");
        assertThat(done(publish("once", "2")).reason()).isNull();
        assertThat(instances("unique")).isEqualTo(2);
    }

    /**
     * Returns BPMN fragments by event key, one for each way in which an instance can wait for an event after its first
     * task. Each fragment leads to the task {@code afterwards}.
     */
    static Map<String, String> laterReceivers() {
        String inSubProcess = "<subProcess id=\"w\"><startEvent id=\"s\"/>%s</subProcess>" + Models.flow("before", "w");
        String next = "<userTask id=\"afterwards\"/>";
        return Map.of(
                "laterCatch",
                Models.flow("before", "w") + "<intermediateCatchEvent id=\"w\">EVENT</intermediateCatchEvent>" + next
                        + Models.flow("w", "afterwards"),
                "laterReceipt",
                Models.flow("before", "w") + "<receiveTask id=\"w\">EVENT</receiveTask>" + next
                        + Models.flow("w", "afterwards"),
                "laterBoundary",
                Models.flow("before", "work") + "<userTask id=\"work\"/>"
                        + "<boundaryEvent id=\"w\" attachedToRef=\"work\">EVENT</boundaryEvent>" + next
                        + Models.flow("w", "afterwards"),
                "laterGateway",
                Models.flow("before", "g") + "<eventBasedGateway id=\"g\"/>" + Models.flow("g", "w")
                        + "<intermediateCatchEvent id=\"w\">EVENT</intermediateCatchEvent>" + next
                        + Models.flow("w", "afterwards"),
                "laterPart",
                inSubProcess.formatted("<intermediateCatchEvent id=\"e\">EVENT</intermediateCatchEvent>" + next
                        + Models.flow("s", "e") + Models.flow("e", "afterwards")),
                "laterSubprocess",
                inSubProcess.formatted("<userTask id=\"work\"/>" + Models.flow("s", "work")
                        + "<subProcess id=\"es\" triggeredByEvent=\"true\"><startEvent id=\"e\">EVENT</startEvent>"
                        + next
                        + Models.flow("e", "afterwards") + "</subProcess>"));
    }

    private void deployUniqueStart(String event, String content) {
        String start = "<startEvent id=\"begin\"><extensionElements><flowable:eventType>%s</flowable:eventType>%s%s"
                        .formatted(
                                event,
                                UNIQUE,
                                "<flowable:eventOutParameter source=\"auftragId\" target=\"auftragId\"/>")
                + "</extensionElements></startEvent><userTask id=\"before\"/>" + Models.flow("begin", "before");
        deploy(event, Models.definitions(event, start + content.replace("EVENT", Models.eventOf(event))));
    }

    private void completeTask(String processKey) {
        TaskService tasks = lab.node.engine.getTaskService();
        tasks.complete(tasks.createTaskQuery()
                .processDefinitionKey(processKey)
                .singleResult()
                .getId());
    }

    @Test
    void aSecondMessageForAUniqueStartIsBufferedUntilTheRunningInstanceWaitsForTheSameEvent() {
        laterReceivers().forEach((event, content) -> {
            deployUniqueStart(event, content);
            done(publish(event, "1"));
            String second = publish(event, "1");
            assertThat(lab.inbox.messageInState(second, "WAITING").reason())
                    .as(event)
                    .isEqualTo("NO_MATCH");
            completeTask(event);
            assertThat(done(second).reason()).as(event).isNull();
            assertThat(lab.node
                            .engine
                            .getTaskService()
                            .createTaskQuery()
                            .processDefinitionKey(event)
                            .singleResult()
                            .getTaskDefinitionKey())
                    .isEqualTo("afterwards");
        });
    }

    @Test
    void aSecondMessageForAUniqueStartIsKeptIfItsEventStandsOnAnElementThatIgnoresIt() {
        deployUniqueStart("misplaced", "<userTask id=\"w\">EVENT</userTask>" + Models.flow("before", "w"));
        done(publish("misplaced", "1"));

        String second = publish("misplaced", "1");

        assertThat(lab.inbox.messageInState(second, "WAITING").reason()).isEqualTo("NO_MATCH");
    }

    @Test
    void aBufferedMessageForAUniqueStartStartsANewInstanceWhenTheRunningInstanceEnds() {
        deployUniqueStart(
                "futile",
                "<endEvent id=\"finish\"/>" + Models.flow("before", "finish")
                        + "<intermediateCatchEvent id=\"w\">EVENT</intermediateCatchEvent>");
        done(publish("futile", "1"));
        String second = publish("futile", "1");
        lab.inbox.messageInState(second, "WAITING");
        completeTask("futile");
        assertThat(done(second).reason()).isNull();
        String third = publish("futile", "1");
        lab.inbox.messageInState(third, "WAITING");
        RuntimeService runtime = lab.node.engine.getRuntimeService();
        runtime.deleteProcessInstance(
                runtime.createProcessInstanceQuery()
                        .processDefinitionKey("futile")
                        .singleResult()
                        .getId(),
                "no longer needed");
        assertThat(done(third).reason()).isNull();
        assertThat(instances("futile")).isEqualTo(1);
    }

    // Regression test for flowable/flowable-engine#3903
    @Test
    void aMessageForAUniqueStartIsParkedIfItsEventHasNoCorrelationParameters() {
        lab.node.deployEvents(Map.of("f.event", "{\"key\": \"formless\", \"payload\": []}"));
        lab.node.deployProcess(Models.definitions("formless", startBy("formless", UNIQUE)));
        InboxTable.Row row = lab.inbox.messageInState(publish("formless", "1"), "PARKED");
        assertThat(row.error()).containsIgnoringCase("correlation");
        assertThat(instances("formless")).isZero();
    }

    @Test
    void aMessageTriggersABoundaryEvent() {
        String bpmn = Models.definitions(
                "cancel",
                "<startEvent id=\"s\"/><userTask id=\"work\"/><boundaryEvent id=\"boundary\" attachedToRef=\"work\">"
                        + Models.eventOf("cancellation")
                        + "</boundaryEvent><userTask id=\"cancelled\"/>"
                        + Models.flow("s", "work")
                        + Models.flow("boundary", "cancelled"));
        deploy("cancellation", bpmn);
        String instance = lab.startOrder("cancel", "r1");
        done(publish("cancellation", "r1"));
        assertThat(tasks(instance, "cancelled")).isEqualTo(1);
        assertThat(tasks(instance, "work")).isZero();
    }

    @Test
    void aNonInterruptingEventSubprocessReceivesEachMessage() {
        String bpmn = Models.definitions(
                "event",
                "<startEvent id=\"s\"/><userTask id=\"work\"/>"
                        + Models.flow("s", "work")
                        + "<subProcess id=\"sub\" triggeredByEvent=\"true\"><startEvent id=\"es\""
                        + " isInterrupting=\"false\">"
                        + Models.eventOf("interjection")
                        + "</startEvent><userTask id=\"handle\"/>"
                        + Models.flow("es", "handle")
                        + "</subProcess>");
        deploy("interjection", bpmn);
        String instance = lab.startOrder("event", "e1");
        done(publish("interjection", "e1"));
        done(publish("interjection", "e1"));
        assertThat(tasks(instance, "handle")).isEqualTo(2);
        assertThat(tasks(instance, "work")).isEqualTo(1);
    }

    @Test
    void anInterruptingEventSubprocessCancelsTheRunningTask() {
        String bpmn = Models.definitions(
                "cancelling",
                "<startEvent id=\"s\"/><userTask id=\"work\"/>"
                        + Models.flow("s", "work")
                        + "<subProcess id=\"sub\" triggeredByEvent=\"true\"><startEvent id=\"es\""
                        + " isInterrupting=\"true\">"
                        + Models.eventOf("closing")
                        + "</startEvent><userTask id=\"cleanup\"/>"
                        + Models.flow("es", "cleanup")
                        + "</subProcess>");
        deploy("closing", bpmn);
        String instance = lab.startOrder("cancelling", "u1");
        done(publish("closing", "u1"));
        assertThat(tasks(instance, "cleanup")).isEqualTo(1);
        assertThat(tasks(instance, "work")).isZero();
        assertThat(lab.inbox.messageInState(publish("closing", "u1"), "WAITING").reason())
                .as("it interrupts once")
                .isEqualTo("NO_MATCH");
    }

    @Test
    void anEventBasedGatewayTakesTheFirstMessagesBranch_andAMessageForTheOtherBranchIsBuffered() {
        lab.node.deployEvents(Map.of("no.event", Models.event("no")));
        String bpmn = Models.definitions(
                "gateway",
                "<startEvent id=\"s\"/><eventBasedGateway id=\"g\"/>"
                        + Models.catchEvent("on-yes", "yes")
                        + Models.catchEvent("on-no", "no")
                        + "<userTask id=\"accepted\"/><userTask id=\"denied\"/>"
                        + Models.flow("s", "g")
                        + Models.flow("g", "on-yes")
                        + Models.flow("g", "on-no")
                        + Models.flow("on-yes", "accepted")
                        + Models.flow("on-no", "denied"));
        deploy("yes", bpmn);
        String instance = lab.startOrder("gateway", "g1");
        done(publish("no", "g1"));
        assertThat(tasks(instance, "denied")).isEqualTo(1);
        assertThat(lab.inbox.messageInState(publish("yes", "g1"), "WAITING").reason())
                .isEqualTo("NO_MATCH");
        assertThat(tasks(instance, "accepted")).isZero();
    }

    @Test
    void aReceiverWithoutACorrelationKeyGetsOnlyMessagesThatMatchNoOtherReceiverOfItsProcess() {
        String all = "<intermediateCatchEvent id=\"all\"><extensionElements><flowable:eventType>precedence"
                + "</flowable:eventType></extensionElements></intermediateCatchEvent>";
        String bpmn = Models.definitions(
                "precedence",
                "<startEvent id=\"s\"/><exclusiveGateway id=\"x\"/>"
                        + Models.flow("s", "x")
                        + all
                        + Models.catchEvent("own", "precedence")
                        + "<sequenceFlow sourceRef=\"x\" targetRef=\"all\"><conditionExpression>"
                        + "${auftragId == 'all'}</conditionExpression></sequenceFlow>"
                        + "<sequenceFlow sourceRef=\"x\" targetRef=\"own\"><conditionExpression>"
                        + "${auftragId != 'all'}</conditionExpression></sequenceFlow>"
                        + "<userTask id=\"afterwards\"/>"
                        + Models.flow("all", "afterwards")
                        + Models.flow("own", "afterwards"));
        deploy("precedence", bpmn);
        String unnamed = lab.startOrder("precedence", "all");
        String named = lab.startOrder("precedence", "v1");
        done(publish("precedence", "v1"));
        assertThat(lab.tasks(named)).isEqualTo(1);
        assertThat(lab.tasks(unnamed)).isZero();
        done(publish("precedence", "v2"));
        assertThat(lab.tasks(unnamed)).as("takes what no other names").isEqualTo(1);
    }

    @Test
    void twoReceiversOfOneDefinitionParkTheMessageAndNoReceiverIsTriggered() {
        deploy("doubled", Models.chain("doubled-a", Models.catchEvent("w", "doubled"), Models.userTask("t")));
        lab.node.deployProcess(Models.chain("doubled-b", Models.catchEvent("w", "doubled"), Models.userTask("t")));
        String[] all = {
            startWithBusinessKey("doubled-a", "Order A"),
            startWithBusinessKey("doubled-a", "Order B"),
            startWithBusinessKey("doubled-b", "Order C")
        };
        InboxTable.Row row = lab.inbox.messageInState(publish("doubled", "d1"), "PARKED");
        assertThat(row.reason()).isEqualTo("AMBIGUOUS");
        assertThat(row.attempts()).isEqualTo(1);
        assertThat(row.error())
                .contains("2 receivers match", "activity w")
                .contains(all[0] + " business key Order A", all[1] + " business key Order B")
                .doesNotContain("instance " + all[2] + " ");
        for (String instance : all) {
            assertThat(lab.tasks(instance)).isZero();
        }
    }

    /**
     * Starts an instance with a business key, which the error of an ambiguous message shows so that an operator can
     * tell a double token from a second instance.
     */
    private String startWithBusinessKey(String process, String businessKey) {
        return lab.node
                .engine
                .getRuntimeService()
                .startProcessInstanceByKey(process, businessKey, Map.of("auftragId", "d1"))
                .getId();
    }

    /** Triggering the first of two tokens ends the instance, and with it the second token. That is not a failure. */
    @Test
    void aBroadcastSucceedsIfOneReceiverEndsAnother() {
        lab.channel("all", "{\"cardinality\": \"all\"}");
        lab.node.deployProcess(Models.definitions(
                "terminate",
                "<startEvent id=\"s\"/><parallelGateway id=\"g\"/>"
                        + Models.flow("s", "g")
                        + Models.catchEvent("a", "orderCompleted")
                        + Models.catchEvent("b", "orderCompleted")
                        + Models.flow("g", "a")
                        + Models.flow("g", "b")
                        + "<endEvent id=\"e\"><terminateEventDefinition/></endEvent>"
                        + Models.flow("a", "e")
                        + Models.flow("b", "e")));
        lab.startOrder("terminate", "z1");
        assertThat(done(lab.publish("all", Models.completion("z1", 1))).attempts())
                .isEqualTo(1);
        assertThat(instances("terminate")).isZero();
    }
}
