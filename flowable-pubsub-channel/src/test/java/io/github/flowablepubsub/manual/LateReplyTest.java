package io.github.flowablepubsub.manual;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.flowablepubsub.lab.Lab;
import io.github.flowablepubsub.lab.LogLines;
import io.github.flowablepubsub.lab.Manual;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.flowable.engine.ManagementService;
import org.flowable.engine.TaskService;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the request-reply example of docs/sending.md when the request times out and a user sends it again. */
@Tag("extended")
class LateReplyTest {

    private static final String PAGE = "docs/sending.md";
    private static final String END = "</extensionElements>";

    private static Lab lab;

    @BeforeAll
    static void deploy() throws IOException {
        lab = Lab.start(TestDatabase.H2);
        lab.server.createTopic("orders");
        lab.server.createTopic("order-completed");
        lab.server.createSubscription("order-completed-sub", "order-completed");
        String fields =
                ", {\"name\": \"verdict\", \"type\": \"string\"}, " + Manual.block(PAGE, "json: request-number") + "]";
        lab.node.deployEvents(Map.of(
                "order.channel", Manual.block("README.md", "file: order.channel"),
                "orderCompleted.event",
                        Manual.block("README.md", "file: orderCompleted.event").replace("]", fields),
                "orders.channel", Manual.block(PAGE, "file: orders.channel"),
                "orderSubmitted.event",
                        Manual.block(PAGE, "file: orderSubmitted.event").replace("]", fields)));
        deployLoop("byOrder", "");
        deployLoop("byRequest", Manual.block(PAGE, "xml: request-number"));
    }

    private static void deployLoop(String key, String extensions) throws IOException {
        String task = Manual.block(PAGE, "file: ask.bpmn")
                .replace(END, extensions + "<flowable:eventOutParameter source='verdict' target='verdict'/>" + END);
        String loop =
                """
                <startEvent id="start"/>
                <sequenceFlow sourceRef="start" targetRef="orderSubmitted"/>
                <sequenceFlow sourceRef="orderSubmitted" targetRef="answered"/>
                <receiveTask id="answered"/>
                <boundaryEvent id="timeout" attachedToRef="orderSubmitted">
                  <timerEventDefinition><timeDuration>P1D</timeDuration></timerEventDefinition>
                </boundaryEvent>
                <sequenceFlow sourceRef="timeout" targetRef="changeOrder"/>
                <userTask id="changeOrder"/>
                <sequenceFlow sourceRef="changeOrder" targetRef="orderSubmitted"/>""";
        lab.node.deployProcess(Models.definitions(key, task + loop));
    }

    @AfterAll
    static void stop() {
        lab.close();
    }

    @Test
    void aLateReplyToAnEarlierRequestIsDeliveredAsTheReplyToTheNext_andAWarningIsLogged() {
        try (LogLines log = new LogLines()) {
            String instance = askInVain("byOrder", "1");
            String late = reply("1", 1, "approved 100", "WAITING");
            // Backdate the late reply, as if the user sent the request again a minute after the reply arrived.
            lab.inbox.sql("update FLW_PUBSUB_INBOX set RECEIVED_AT_ = dateadd(minute, -1, RECEIVED_AT_)"
                    + " where MESSAGE_ID_ = '" + late + "'");
            askAgain(instance);

            Lab.eventually("warned", () -> !warnings(log, instance).isEmpty());
            assertThat(lab.variable(instance, "verdict")).isEqualTo("approved 100");
            assertThat(warnings(log, instance))
                    .singleElement()
                    .asString()
                    .contains("orderSubmitted", "message " + late, "may answer an earlier request")
                    .doesNotContain("approved");
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aLateReplyIsNotDeliveredIfEachRequestHasItsOwnCorrelationKey(boolean beforeSecondRequest) {
        try (LogLines log = new LogLines()) {
            String order = beforeSecondRequest ? "2" : "3";
            String instance = askInVain("byRequest", order);
            if (!beforeSecondRequest) {
                askAgain(instance);
            }
            String late = reply(order, 1, "approved 100", "WAITING");
            if (beforeSecondRequest) {
                askAgain(instance);
            }
            reply(order, 2, "refused 9000", "DONE");

            assertThat(lab.variable(instance, "verdict")).isEqualTo("refused 9000");
            lab.inbox.messageInState(late, "WAITING");
            assertThat(lab.server.published("orders"))
                    .filteredOn(request -> request.getOrderingKey().equals(order))
                    .map(request -> request.getData().toStringUtf8().replaceAll(".*\"request\":(\\d+).*", "$1"))
                    .containsExactly("1", "2");
            assertThat(warnings(log, instance)).isEmpty();
        }
    }

    private static String askInVain(String process, String order) {
        String instance = lab.startProcess(process, Map.of("orderId", order));
        awaitJobs(instance);
        ManagementService jobs = lab.node.engine.getManagementService();
        jobs.moveTimerToExecutableJob(jobs.createTimerJobQuery()
                .processInstanceId(instance)
                .singleResult()
                .getId());
        awaitJobs(instance);
        return instance;
    }

    private static void askAgain(String instance) {
        TaskService tasks = lab.node.engine.getTaskService();
        tasks.complete(tasks.createTaskQuery()
                .processInstanceId(instance)
                .singleResult()
                .getId());
        awaitJobs(instance);
    }

    private static void awaitJobs(String instance) {
        ManagementService jobs = lab.node.engine.getManagementService();
        Lab.eventually(
                "jobs done",
                () -> jobs.createJobQuery().processInstanceId(instance).count() == 0);
    }

    private static String reply(String order, int request, String verdict, String state) {
        String id = lab.publish(
                "order-completed",
                "{\"orderId\": \"%s\", \"request\": %d, \"verdict\": \"%s\"}".formatted(order, request, verdict));
        lab.inbox.messageInState(id, state);
        return id;
    }

    private static List<String> warnings(LogLines log, String instance) {
        return log.all().stream()
                .filter(line -> line.startsWith("WARN Send task") && line.contains("instance " + instance + " "))
                .toList();
    }
}
