package io.github.flowablepubsub.publisher;

import static io.github.flowablepubsub.lab.Lab.eventually;
import static io.github.flowablepubsub.lab.Models.catchEvent;
import static io.github.flowablepubsub.lab.Models.chain;
import static io.github.flowablepubsub.lab.Models.event;
import static io.github.flowablepubsub.lab.Models.service;
import static io.github.flowablepubsub.lab.Models.userTask;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.github.flowablepubsub.lab.InboxTable;
import io.github.flowablepubsub.lab.Lab;
import io.github.flowablepubsub.lab.LogLines;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.flowable.engine.ManagementService;
import org.flowable.engine.delegate.JavaDelegate;
import org.flowable.engine.impl.persistence.entity.ExecutionEntity;
import org.flowable.eventregistry.api.OutboundEvent;
import org.flowable.job.api.Job;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An outbound channel: a send-event task publishes, at least once, and a receiver that looks at the event's id takes it once. */
class SendEventTest {

    private static final AtomicInteger FAILURES = new AtomicInteger();

    private static final Lab LAB = Lab.start(
            TestDatabase.H2,
            Map.of(
                    "scheitertEinmal",
                    (JavaDelegate) execution -> {
                        if (FAILURES.getAndIncrement() == 0) {
                            throw new IllegalStateException("the step behind the published event failed");
                        }
                    },
                    "nummer",
                    new AtomicInteger(),
                    "schluessel",
                    (Function<OutboundEvent<?>, String>)
                            event -> "key of " + event.getEventInstance().getEventKey()));

    @AfterAll
    static void close() {
        LAB.close();
    }

    private static String outbound(String key, String more) {
        return """
                {"key": "%s", "channelType": "outbound", "type": "pubsub", "topic": "%s" %s}
                """
                .formatted(key, key, more);
    }

    /** A task that sends this event with the order's id. */
    static String sendEvent(String id, String event, String channel, String attributes, String more) {
        return """
                <serviceTask id="%s" flowable:type="send-event" %s>
                  <extensionElements>
                    <flowable:eventType>%s</flowable:eventType>
                    <flowable:eventInParameter source="${auftragId}" target="auftragId"/>
                    <flowable:channelKey>%s</flowable:channelKey>
                    %s
                  </extensionElements>
                </serviceTask>
                """
                .formatted(id, attributes, event, channel, more);
    }

    /** Topic and outbound channel of this name, a subscription on it, and an inbound channel that stores what comes. */
    private static void there(String name, String more, String policy) {
        LAB.channel(name + "In", policy, "{\"fixedValue\": \"" + name + "Event\"}");
        LAB.server.createTopic(name);
        LAB.server.createSubscription(name + "-sub", name);
        LAB.node.deployEvents(Map.of(
                name + ".channel",
                outbound(name, more),
                name + ".event",
                """
                        {"key": "%sEvent", "payload": [
                           {"name": "auftragId", "type": "string", "correlationParameter": true},
                           {"name": "nummer", "type": "integer"},
                           {"name": "mandant", "type": "string", "header": true}]}
                        """
                        .formatted(name)));
        LAB.node.deployEvents(Map.of(
                name + "Receiver.channel",
                """
                        {"key": "%sReceiver", "channelType": "inbound", "type": "pubsub", "subscription": "%s-sub",
                         "channelEventKeyDetection": {"fixedValue": "%sEvent"}, "policy": %s}
                        """
                        .formatted(name, name, name, policy)));
    }

    private static List<InboxTable.Row> received(String name) {
        return LAB.inbox.rows("CHANNEL_KEY_ = '" + name + "Receiver'");
    }

    private static void start(String process, String auftragId) {
        LAB.startOrder(process, auftragId);
    }

    @Test
    void theEventIsPublished_withItsHeadersItsKeyAndAnId() {
        there(
                "kopf",
                ", \"eventKeyAttribute\": \"ereignisTyp\", \"orderingKey\": {\"eventField\": \"auftragId\"}",
                "{}");
        LAB.node.deployProcess(chain(
                "kopf",
                sendEvent(
                        "senden",
                        "kopfEvent",
                        "kopf",
                        "",
                        "<flowable:eventInParameter source=\"nord\" target=\"mandant\"/>"),
                userTask("danach")));
        start("kopf", "k1");
        eventually("sent", () -> LAB.tasksOf("kopf") == 1);
        eventually("received", () -> received("kopf").size() == 1);
        InboxTable.Row row = received("kopf").get(0);
        assertThat(row.payload()).isEqualTo("{\"auftragId\":\"k1\"}");
        assertThat(row.attributes())
                .contains("\"ereignisTyp\":\"kopfEvent\"", "\"mandant\":\"nord\"", "\"flowable-event-id\":\"")
                .containsPattern("flowable-event-id\":\"[^\"]+-[0-9]{13}\"");
        assertThat(LAB.inbox.count("select count(*) from FLW_PUBSUB_INBOX where ORDERING_KEY_ = 'k1'"))
                .isEqualTo(1);
    }

    @Test
    void aTopicThatIsMissingIsTheJobsFailure_andTheEventIsSentWhenItIsThere() {
        LAB.node.deployEvents(Map.of("fehlt.channel", outbound("fehlt", ""), "fehlt.event", event("fehltEvent")));
        LAB.node.deployProcess(chain("fehlt", sendEvent("senden", "fehltEvent", "fehlt", "", ""), userTask("danach")));
        start("fehlt", "f1");
        Job failed = failedJob("fehlt");
        assertThat(failed.getExceptionMessage())
                .contains("Channel fehlt can't publish to projects/sample/topics/fehlt");
        assertThat(LAB.tasksOf("fehlt")).isZero();
        LAB.server.createTopic("fehlt");
        retry(failed);
        eventually("sent", () -> LAB.tasksOf("fehlt") == 1);
    }

    @Test
    void whatIsSentWithinTheTransactionIsWarnedOfOnce() {
        there("sofort", "", "{}");
        LAB.node.deployProcess(chain(
                "sofort",
                sendEvent(
                        "senden",
                        "sofortEvent",
                        "sofort",
                        "",
                        "<flowable:sendSynchronously>true</flowable:sendSynchronously>")));
        try (LogLines lines = new LogLines()) {
            start("sofort", "s1");
            start("sofort", "s2");
            eventually("received", () -> received("sofort").size() == 2);
            assertThat(lines.all().stream().filter(line -> line.contains("within a transaction")))
                    .singleElement()
                    .asString()
                    .startsWith("WARN Channel sofort ");
        }
    }

    @Test
    void aBeanOfAnotherTypeIsTheJobsFailure_whichNamesIt() {
        LAB.node.deployEvents(Map.of(
                "falsch.channel",
                outbound("falsch", ", \"orderingKey\": {\"delegateExpression\": \"${nummer}\"}"),
                "falsch.event",
                event("falschEvent")));
        LAB.node.deployProcess(chain("falsch", sendEvent("senden", "falschEvent", "falsch", "", "")));
        start("falsch", "b1");
        assertThat(failedJob("falsch").getExceptionMessage())
                .contains(
                        "Channel falsch names ${nummer}, which is a java.util.concurrent.atomic.AtomicInteger and no");
    }

    private static Job failedJob(String process) {
        ManagementService management = LAB.node.engine.getManagementService();
        String definition = LAB.node
                .engine
                .getRepositoryService()
                .createProcessDefinitionQuery()
                .processDefinitionKey(process)
                .singleResult()
                .getId();
        eventually(
                "failed",
                () -> management
                                .createTimerJobQuery()
                                .processDefinitionId(definition)
                                .withException()
                                .count()
                        == 1);
        return management
                .createTimerJobQuery()
                .processDefinitionId(definition)
                .withException()
                .singleResult();
    }

    private static void retry(Job failed) {
        LAB.node.engine.getManagementService().moveTimerToExecutableJob(failed.getId());
    }

    @Test
    void anEventWhoseJobDidNotCommitIsSentAgainWithItsId_andMovesTheReceiverOnce() {
        there("zweimal", "", "{\"deduplication\": {\"key\": \"attribute:flowable-event-id\"}}");
        LAB.node.deployProcess(chain("empfaenger", catchEvent("warten", "zweimalEvent"), userTask("danach")));
        LAB.startOrder("empfaenger", "z1");
        LAB.startOrder("empfaenger", "z1x");
        LAB.node.deployProcess(chain(
                "zweimal",
                sendEvent(
                        "senden",
                        "zweimalEvent",
                        "zweimal",
                        "",
                        "<flowable:eventInParameter source=\"${nummer.incrementAndGet()}\" target=\"nummer\"/>"),
                service("rechnen", "scheitertEinmal"),
                userTask("danach")));
        start("zweimal", "z1");
        Job failed = failedJob("zweimal");
        eventually("published all the same", () -> received("zweimal").size() == 1);
        retry(failed);
        eventually("sent", () -> LAB.tasksOf("zweimal") == 1);
        eventually("recognised", () -> LAB.node.pubsub.consumers().stream()
                .anyMatch(
                        consumer -> consumer.channel().key().equals("zweimalReceiver") && consumer.duplicates() == 1));
        assertThat(received("zweimal")).hasSize(1);
        eventually("received", () -> LAB.tasksOf("empfaenger") == 1);
    }

    @Test
    void aTriggerableTaskAsksAndWaitsForItsAnswer() {
        there("frage", "", "{}");
        LAB.channel("antwort", "{}", "{\"fixedValue\": \"antwortEvent\"}");
        LAB.node.deployEvents(Map.of("antwort.event", event("antwortEvent")));
        LAB.node.deployProcess(chain(
                "frage",
                sendEvent(
                        "fragen",
                        "frageEvent",
                        "frage",
                        "flowable:triggerable=\"true\"",
                        """
                        <flowable:triggerEventType>antwortEvent</flowable:triggerEventType>
                        <flowable:triggerEventCorrelationParameter name="auftragId" value="${auftragId}"/>
                        """),
                userTask("danach")));
        start("frage", "a1");
        eventually("asked", () -> received("frage").size() == 1);
        assertThat(LAB.tasksOf("frage")).isZero();
        LAB.publish("antwort", "{\"auftragId\": \"a1\"}");
        eventually("answered", () -> LAB.tasksOf("frage") == 1);
    }

    @Test
    void theOrderingKeyMayBeFixedOrABeans() {
        there("fest", ", \"orderingKey\": {\"fixedValue\": \"immer\"}", "{}");
        there("bohne", ", \"orderingKey\": {\"delegateExpression\": \"${schluessel}\"}", "{}");
        LAB.node.deployProcess(chain(
                "beide",
                sendEvent("a", "festEvent", "fest", "", ""),
                sendEvent(
                        "b",
                        "bohneEvent",
                        "bohne",
                        "",
                        "<flowable:sendSynchronously>true</flowable:sendSynchronously>"),
                userTask("danach")));
        start("beide", "o1");
        eventually(
                "both", () -> received("fest").size() == 1 && received("bohne").size() == 1);
        eventually("sent", () -> LAB.tasksOf("beide") == 1);
        assertThat(LAB.inbox.rows("ORDERING_KEY_ in ('immer', 'key of bohneEvent')"))
                .hasSize(2);
    }

    @Test
    void aWrongFileIsRefused() {
        assertThatThrownBy(() -> LAB.node.deployEvents(Map.of(
                        "w.channel",
                        "{\"key\": \"w\", \"channelType\": \"outbound\", \"type\": \"pubsub\", \"topik\": \"w\","
                                + " \"publisher\": {\"timeout\": \"1ms\"}}")))
                .hasStackTraceContaining("topic: is missing")
                .hasStackTraceContaining("did you mean topic?")
                .hasStackTraceContaining("from PT1S to PT10M");
    }

    @ParameterizedTest
    @ValueSource(strings = {"P1D", "PT0S"})
    void aReplyWaitsUntilItsRequestIsSent(String timeToLive) {
        String name = "early" + timeToLive;
        LAB.channel(
                name + "Reply",
                "{\"buffer\": {\"timeToLive\": \"%s\"}}".formatted(timeToLive),
                "{\"fixedValue\": \"reply\"}");
        LAB.node.deployEvents(Map.of(
                "reply.event", event("reply"), "request.event", event("request"), "out.channel", outbound(name, "")));
        LAB.node.deployProcess(chain(
                name,
                sendEvent(
                        "ask",
                        "request",
                        name,
                        "flowable:triggerable=\"true\"",
                        "<flowable:triggerEventType>reply</flowable:triggerEventType>"
                                + "<flowable:triggerEventCorrelationParameter name=\"auftragId\" value=\"${auftragId}\"/>"),
                userTask("answered")));
        ManagementService jobs = LAB.node.engine.getManagementService();
        String instance = LAB.startOrder(name, name);
        // The topic is missing, so the request is not out.
        Job failed = await().until(
                        () -> jobs.createTimerJobQuery()
                                .processInstanceId(instance)
                                .singleResult(),
                        Objects::nonNull);
        String dead = jobs.moveJobToDeadLetterJob(failed.getId()).getId();

        String reply = LAB.publish(name + "Reply", "{\"auftragId\": \"" + name + "\"}");
        eventually(
                "attempted",
                () -> LAB.inbox
                                .rows("ATTEMPTS_ > 0 and MESSAGE_ID_ = '" + reply + "'")
                                .size()
                        == 1);
        assertThat(LAB.tasks(instance)).isZero();
        assertThat(LAB.inbox.messageInState(reply, "WAITING").error()).contains("has not sent its request");

        LAB.server.createTopic(name);
        jobs.moveDeadLetterJobToExecutableJob(dead, 1);
        LAB.inbox.messageInState(reply, "DONE");
        assertThat(LAB.server.published(name)).hasSize(1);
        assertThat(LAB.tasks(instance)).isOne();
    }

    /** Flowable stores times without a zone, so a node in another zone reads them shifted. */
    @Test
    void theIdIsTheSameOnANodeInAnotherTimeZone_andOnAnEarlierRelease() {
        Job failed = failToSend("zone");
        String earlier = idOfEarlierReleases(failed);
        LAB.inbox.sql("update ACT_RU_EXECUTION set START_TIME_ = dateadd(hour, 5, START_TIME_) where ID_ = '"
                + failed.getExecutionId() + "'");

        assertThat(idOnRetry("zone", failed)).isEqualTo(earlier);
    }

    @Test
    void aJobOfAnEarlierReleaseKeepsItsId() {
        String job = failToSend("pending").getId();
        LAB.inbox.sql("update ACT_RU_TIMER_JOB set CORRELATION_ID_ = '2507' where ID_ = '" + job + "'");
        Job failed = failedJob("pending");
        String earlier = idOfEarlierReleases(failed);

        assertThat(idOnRetry("pending", failed)).isEqualTo(earlier).startsWith("2507-");
    }

    private static Job failToSend(String name) {
        LAB.node.deployEvents(Map.of(name + ".channel", outbound(name, ""), name + ".event", event(name)));
        LAB.node.deployProcess(chain(name, sendEvent("send", name, name, "", "")));
        start(name, name);
        return failedJob(name);
    }

    private static String idOfEarlierReleases(Job job) {
        ExecutionEntity execution = (ExecutionEntity) LAB.node
                .engine
                .getRuntimeService()
                .createExecutionQuery()
                .executionId(job.getExecutionId())
                .singleResult();
        return job.getCorrelationId() + "-"
                + execution.getStartTime().toInstant().toEpochMilli();
    }

    private static String idOnRetry(String topic, Job failed) {
        LAB.server.createTopic(topic);
        retry(failed);
        eventually("sent", () -> !LAB.server.published(topic).isEmpty());
        return LAB.server.published(topic).get(0).getAttributesOrThrow("flowable-event-id");
    }
}
