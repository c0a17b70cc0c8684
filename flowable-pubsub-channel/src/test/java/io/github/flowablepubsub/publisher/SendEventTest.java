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

/** A send-event task publishes at least once. A receiver that deduplicates by the event id is triggered once. */
class SendEventTest {

    private static final AtomicInteger FAILURES = new AtomicInteger();

    private static final Lab LAB = Lab.start(
            TestDatabase.H2,
            Map.of(
                    "failsOnce",
                    (JavaDelegate) execution -> {
                        if (FAILURES.getAndIncrement() == 0) {
                            throw new IllegalStateException("the step behind the published event failed");
                        }
                    },
                    "number",
                    new AtomicInteger(),
                    "key",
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

    /**
     * Returns the XML of a send-event task that sends the given event, with the order id in the field
     * {@code auftragId}.
     */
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

    /** Creates a topic and an outbound channel of this name, and an inbound channel that stores what is sent. */
    private static void deployRoundTrip(String name, String more, String policy) {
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
                           {"name": "number", "type": "integer"},
                           {"name": "tenant", "type": "string", "header": true}]}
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
    void aSentEventHasAttributesForItsHeadersEventKeyAndEventId_andAnOrderingKey() {
        deployRoundTrip(
                "header",
                ", \"eventKeyAttribute\": \"eventType\", \"orderingKey\": {\"eventField\": \"auftragId\"}",
                "{}");
        LAB.node.deployProcess(chain(
                "header",
                sendEvent(
                        "send",
                        "headerEvent",
                        "header",
                        "",
                        "<flowable:eventInParameter source=\"north\" target=\"tenant\"/>"),
                userTask("afterwards")));
        start("header", "k1");
        eventually("sent", () -> LAB.tasksOf("header") == 1);
        eventually("received", () -> received("header").size() == 1);
        InboxTable.Row row = received("header").get(0);
        assertThat(row.payload()).isEqualTo("{\"auftragId\":\"k1\"}");
        assertThat(row.attributes())
                .contains("\"eventType\":\"headerEvent\"", "\"tenant\":\"north\"", "\"flowable-event-id\":\"")
                .containsPattern("flowable-event-id\":\"[^\"]+-[0-9]{13}\"");
        assertThat(LAB.inbox.count("select count(*) from FLW_PUBSUB_INBOX where ORDERING_KEY_ = 'k1'"))
                .isEqualTo(1);
    }

    @Test
    void aMissingTopicFailsTheJob_andTheEventIsSentOnceTheTopicExists() {
        LAB.node.deployEvents(
                Map.of("missing.channel", outbound("missing", ""), "missing.event", event("missingEvent")));
        LAB.node.deployProcess(
                chain("missing", sendEvent("send", "missingEvent", "missing", "", ""), userTask("afterwards")));
        start("missing", "f1");
        Job failed = failedJob("missing");
        assertThat(failed.getExceptionMessage())
                .contains("Channel missing can't publish to projects/sample/topics/missing");
        assertThat(LAB.tasksOf("missing")).isZero();
        LAB.server.createTopic("missing");
        retry(failed);
        eventually("sent", () -> LAB.tasksOf("missing") == 1);
    }

    @Test
    void anOrderingKeyBeanOfTheWrongTypeFailsTheSendJobWithAnErrorThatNamesTheBean() {
        LAB.node.deployEvents(Map.of(
                "wrong.channel",
                outbound("wrong", ", \"orderingKey\": {\"delegateExpression\": \"${number}\"}"),
                "wrong.event",
                event("wrongEvent")));
        LAB.node.deployProcess(chain("wrong", sendEvent("send", "wrongEvent", "wrong", "", "")));
        start("wrong", "b1");
        assertThat(failedJob("wrong").getExceptionMessage())
                .contains("Channel wrong names ${number}, which is a java.util.concurrent.atomic.AtomicInteger and no");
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
    void anEventWhoseJobRolledBackIsResentWithTheSameId_andTriggersTheReceiverOnce() {
        deployRoundTrip("twice", "", "{\"deduplication\": {\"key\": \"attribute:flowable-event-id\"}}");
        LAB.node.deployProcess(chain("receiver", catchEvent("wait", "twiceEvent"), userTask("afterwards")));
        LAB.startOrder("receiver", "z1");
        LAB.startOrder("receiver", "z1x");
        LAB.node.deployProcess(chain(
                "twice",
                sendEvent(
                        "send",
                        "twiceEvent",
                        "twice",
                        "",
                        "<flowable:eventInParameter source=\"${number.incrementAndGet()}\" target=\"number\"/>"),
                service("calculate", "failsOnce"),
                userTask("afterwards")));
        start("twice", "z1");
        Job failed = failedJob("twice");
        eventually("published all the same", () -> received("twice").size() == 1);
        retry(failed);
        eventually("sent", () -> LAB.tasksOf("twice") == 1);
        eventually("recognised", () -> LAB.node.pubsub.consumers().stream()
                .anyMatch(consumer -> consumer.channel().key().equals("twiceReceiver") && consumer.duplicates() == 1));
        assertThat(received("twice")).hasSize(1);
        eventually("received", () -> LAB.tasksOf("receiver") == 1);
    }

    @Test
    void aTriggerableTaskSendsARequestAndWaitsForTheReply() {
        deployRoundTrip("question", "", "{}");
        LAB.channel("answer", "{}", "{\"fixedValue\": \"answerEvent\"}");
        LAB.node.deployEvents(Map.of("answer.event", event("answerEvent")));
        LAB.node.deployProcess(chain(
                "question",
                sendEvent(
                        "ask",
                        "questionEvent",
                        "question",
                        "flowable:triggerable=\"true\"",
                        """
                        <flowable:triggerEventType>answerEvent</flowable:triggerEventType>
                        <flowable:triggerEventCorrelationParameter name="auftragId" value="${auftragId}"/>
                        """),
                userTask("afterwards")));
        start("question", "a1");
        eventually("asked", () -> received("question").size() == 1);
        assertThat(LAB.tasksOf("question")).isZero();
        LAB.publish("answer", "{\"auftragId\": \"a1\"}");
        eventually("answered", () -> LAB.tasksOf("question") == 1);
    }

    @Test
    void theOrderingKeyMayBeFixedOrComeFromABean() {
        deployRoundTrip("fixed", ", \"orderingKey\": {\"fixedValue\": \"always\"}", "{}");
        deployRoundTrip("bean", ", \"orderingKey\": {\"delegateExpression\": \"${key}\"}", "{}");
        LAB.node.deployProcess(chain(
                "both",
                sendEvent("a", "fixedEvent", "fixed", "", ""),
                sendEvent(
                        "b", "beanEvent", "bean", "", "<flowable:sendSynchronously>true</flowable:sendSynchronously>"),
                userTask("afterwards")));
        start("both", "o1");
        eventually(
                "both", () -> received("fixed").size() == 1 && received("bean").size() == 1);
        eventually("sent", () -> LAB.tasksOf("both") == 1);
        assertThat(LAB.inbox.rows("ORDERING_KEY_ in ('always', 'key of beanEvent')"))
                .hasSize(2);
    }

    @Test
    void anInvalidOutboundChannelFileIsRefused() {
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
        // The topic is missing, so publishing the request fails.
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

    /**
     * The event id contains the execution's start time. Flowable stores times without a zone, so a node in another time
     * zone reads a shifted start time.
     */
    @Test
    void theEventIdDoesNotDependOnTheNodesTimeZone_andMatchesTheIdOfEarlierReleases() {
        Job failed = failToSend("zone");
        String earlier = idOfEarlierReleases(failed);
        LAB.inbox.sql("update ACT_RU_EXECUTION set START_TIME_ = dateadd(hour, 5, START_TIME_) where ID_ = '"
                + failed.getExecutionId() + "'");

        assertThat(idOnRetry("zone", failed)).isEqualTo(earlier);
    }

    @Test
    void aJobOfAnEarlierReleaseKeepsItsEventId() {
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
