package io.github.flowablepubsub.channel.pipeline;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.github.flowablepubsub.inbox.ChannelId;
import io.github.flowablepubsub.lab.InboxTable;
import io.github.flowablepubsub.lab.Lab;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.lab.PipelineBeans;
import io.github.flowablepubsub.server.SubscriptionOptions;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.zip.GZIPOutputStream;
import org.flowable.common.engine.api.FlowableException;
import org.flowable.engine.delegate.JavaDelegate;
import org.flowable.eventregistry.api.InboundEventDeserializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.w3c.dom.Document;

/**
 * Tests channels that use an application's own transformer or pipeline bean. If a transformer splits a message into
 * several events, either all the events are delivered or none.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class PipelineTest {

    private static final String UNIQUE_START =
            """
            <startEvent id="start"><extensionElements><flowable:eventType>%s</flowable:eventType>
              <flowable:eventOutParameter source="auftragId" target="auftragId"/>
              <flowable:startEventCorrelationConfiguration>storeAsUniqueReferenceId</flowable:startEventCorrelationConfiguration>
            </extensionElements></startEvent>
            """;

    private static final String SPLIT = ", \"eventTransformerDelegateExpression\": \"${splitter}\"";

    private final Lab lab = Lab.start(
            TestDatabase.H2,
            Map.of(
                    "splitter",
                    new PipelineBeans.Split(),
                    "own",
                    new PipelineBeans.OwnPipeline(),
                    "unzipper",
                    (InboundEventDeserializer<Document>) PipelineBeans::unzip,
                    "textReader",
                    (InboundEventDeserializer<String>) Object::toString,
                    "extractor",
                    new PipelineBeans.OwnExtractor(),
                    "fail",
                    (JavaDelegate) execution -> {
                        throw new IllegalStateException("cannot do it");
                    }));

    @BeforeAll
    void start() {
        lab.server.createTopic("batch");
        lab.server.createSubscription("batch-sub", "batch");
        lab.server.createTopic("own");
        lab.server.createSubscription("own-sub", "own");
        lab.server.createTopic("direct");
        lab.server.createSubscription(
                "direct-sub", "direct", SubscriptionOptions.DEFAULT.withRetryPolicy(Duration.ofMillis(50)));
        lab.server.createTopic("packed");
        lab.server.createSubscription("packed-sub", "packed");
        lab.node.deployEvents(
                Map.of(
                        "packed.channel",
                        Models.channel(
                                "packed",
                                "packed-sub",
                                "{}",
                                "{\"fixedValue\": \"one\"}",
                                ", \"deserializerType\": \"xml\", \"deserializerDelegateExpression\": \"${unzipper}\""),
                        "direct.channel",
                        Models.channel(
                                "direct",
                                "direct-sub",
                                "{\"ack\": \"afterCorrelation\"}",
                                "{\"fixedValue\": \"batch\"}",
                                SPLIT),
                        "batch.event",
                        "{\"key\": \"batch\", \"payload\": [{\"name\": \"text\", \"type\": \"string\"}]}",
                        "one.event",
                        Models.event("one"),
                        "two.event",
                        Models.event("two"),
                        "batch.channel",
                        Models.channel(
                                "batch",
                                "batch-sub",
                                "{\"retry\": {\"giveUpAfter\": \"PT0S\"}}",
                                "{\"fixedValue\": \"batch\"}",
                                SPLIT),
                        "own.channel",
                        """
                {"key": "own", "channelType": "inbound", "type": "pubsub", "subscription": "own-sub",
                 "pipelineDelegateExpression": "${own}"}
                """));
        lab.node.deployProcess(waiting("on-one", "one")).deployProcess(waiting("on-two", "two"));
        lab.node.deployProcess(Models.chain("fails", Models.catchEvent("wait", "two"), Models.service("step", "fail")));
    }

    private static String waiting(String processKey, String event) {
        return Models.chain(processKey, Models.catchEvent("wait", event), Models.userTask("afterwards"));
    }

    @AfterAll
    void stop() {
        lab.close();
    }

    private String publish(String text) {
        return lab.publish("batch", "{\"text\": \"" + text + "\"}");
    }

    private InboxTable.Row parked(String messageId) {
        return lab.inbox.messageInState(messageId, "PARKED");
    }

    @Test
    void allEventsOfAMessageAreDelivered_andItsInboxRowHasTheKeysOfTheFirstEvent() {
        String first = lab.startOrder("on-one", "s1");
        String second = lab.startOrder("on-two", "s2");
        String third = lab.startOrder("on-one", "s3");
        InboxTable.Row row = lab.inbox.messageInState(publish("one:s1,two:s2,one:s3"), "DONE");
        assertThat(row.eventKey()).isEqualTo("one");
        assertThat(row.correlationKey()).isEqualTo("s1");
        assertThat(List.of(lab.tasks(first), lab.tasks(second), lab.tasks(third)))
                .containsExactly(1L, 1L, 1L);
    }

    @Test
    void twoEventsOfOneMessageWithTheSameKeyCreateOnlyOneInstanceAtAUniqueStart() {
        lab.node.deployEvents(Map.of("once.event", Models.event("once")));
        lab.node.deployProcess(Models.definitions(
                "unique",
                UNIQUE_START.formatted("once") + "<userTask id=\"afterwards\"/>" + Models.flow("start", "afterwards")));
        lab.inbox.messageInState(publish("once:u1,once:u1,once:u2"), "DONE");
        assertThat(lab.tasksOf("unique")).isEqualTo(2);

        lab.node.deployEvents(Map.of("first.event", Models.event("first")));
        lab.node.deployProcess(Models.chain("firstThenAgain", Models.catchEvent("wait", "first"))
                .replace("<startEvent id=\"start\"/>", UNIQUE_START.formatted("first")));
        assertThat(parked(publish("first:u1,first:u1")).error()).contains("publish them one by one");
        assertThat(lab.node
                        .engine
                        .getRuntimeService()
                        .createProcessInstanceQuery()
                        .processDefinitionKey("firstThenAgain")
                        .count())
                .isZero();
    }

    @Test
    void aMessageWithSeveralEventsWaitsUntilEachHasAReceiver() {
        String first = lab.startOrder("on-one", "n1");
        String id = publish("one:n1,two:n2");
        InboxTable.Row row = lab.inbox.messageInState(id, "WAITING");
        assertThat(row.error()).contains("No subscription for event two");
        assertThat(lab.tasks(first)).isZero();
        String second = lab.startOrder("on-two", "n2");
        lab.inbox.messageInState(id, "DONE");
        assertThat(lab.tasks(first)).isEqualTo(1);
        assertThat(lab.tasks(second)).isEqualTo(1);
    }

    @Test
    void withAckAfterCorrelationSeveralEventsAreDeliveredAtomically() {
        String first = lab.startOrder("on-one", "k1");
        String id = lab.publish("direct", "{\"text\": \"one:k1,two:k2\"}");
        Lab.eventually("nacked", () -> lab.server.stats("direct-sub").nacks() >= 2);
        assertThat(lab.tasks(first)).isZero();
        assertThat(lab.inbox.rows("MESSAGE_ID_ = '" + id + "'")).isEmpty();
        String second = lab.startOrder("on-two", "k2");
        lab.inbox.messageInState(id, "DONE");
        assertThat(lab.tasks(first)).isEqualTo(1);
        assertThat(lab.tasks(second)).isEqualTo(1);
    }

    @Test
    void aFailingEventRollsBackTheOtherEventsOfItsMessage() {
        String first = lab.startOrder("on-one", "f1");
        String failing = lab.startOrder("fails", "f2");
        InboxTable.Row row = parked(publish("one:f1,two:f2"));
        assertThat(row.reason()).isEqualTo("PROCESS_FAILED");
        assertThat(row.error()).contains("cannot do it");
        assertThat(lab.tasks(first)).isZero();
        assertThat(lab.node
                        .engine
                        .getRuntimeService()
                        .createEventSubscriptionQuery()
                        .processInstanceId(failing)
                        .count())
                .isEqualTo(1);
    }

    /** The second event would be lost, because the first has already triggered the receiver. */
    @Test
    void aMessageWithTwoEventsForTheSameReceiverIsParked_andNeitherEventIsDelivered() {
        String instance = lab.startOrder("on-one", "d1");
        InboxTable.Row row = parked(publish("one:d1,one:d1"));
        assertThat(row.reason()).isEqualTo("PROCESS_FAILED");
        assertThat(row.error()).contains("another event of the same message took the subscription", "one by one");
        assertThat(lab.tasks(instance)).isZero();
    }

    @Test
    void aMessageThatTheTransformerDropsIsFiltered() {
        assertThat(lab.inbox.messageInState(publish(""), "DISCARDED").reason()).isEqualTo("FILTERED");
    }

    @Test
    void aMessageIsParkedAsUnreadableIfItsTransformerReturnsAnUnsupportedEventType() {
        InboxTable.Row row = parked(publish("foreign"));
        assertThat(row.reason()).isEqualTo("UNREADABLE");
        assertThat(row.error()).contains("ClassCastException");
    }

    /** Even after an unexpected Error, the message must be acked or nacked. */
    // Regression test for java-pubsub#637, java-pubsub#24
    @Test
    void aMessageWhoseTransformerThrowsAnErrorIsAckedAndRetried() {
        String id = publish("error");
        await().untilAsserted(() ->
                assertThat(lab.inbox.messageInState(id, "OPEN").reason()).isEqualTo("INFRASTRUCTURE_FAILED"));
        assertThat(lab.inbox.messageInState(id, "OPEN").error()).contains("NoClassDefFoundError", "libraries");
        lab.server.awaitEmpty("batch-sub", Duration.ofSeconds(60));
        String instance = lab.startOrder("on-one", "e1");
        lab.inbox.messageInState(publish("one:e1"), "DONE");
        assertThat(lab.tasks(instance)).isEqualTo(1);
    }

    @Test
    void aCustomPipelineReadsABinaryBody() {
        String instance = lab.startOrder("on-one", "b1");
        ByteString body = ByteString.copyFrom(new byte[] {(byte) 0xFE, 'b', '1'});
        InboxTable.Row row = lab.inbox.messageInState(lab.publish("own", body, Map.of("kind", "one")), "DONE");
        assertThat(row.bytes()).isEqualTo(body);
        assertThat(row.correlationKey()).isEqualTo("b1");
        assertThat(lab.tasks(instance)).isEqualTo(1);
        InboxTable.Row bad = parked(lab.publish("own", ByteString.EMPTY, Map.of("kind", "one")));
        assertThat(bad.reason()).isEqualTo("UNREADABLE");
        assertThat(bad.error()).contains("no leading FE");
    }

    @Test
    void anOperatorCanEnterAMessageForACustomPipeline() {
        String instance = lab.startOrder("on-one", "typed");
        var inbox = lab.node.pubsub.inbox();
        String wait = inbox.search(instance).waiting().get(0).subscription();
        var draft =
                inbox.draft(instance, wait, new ChannelId("own", ""), Map.of()).orElseThrow();
        assertThat(draft.problem()).contains("reads its messages with a bean");

        byte[] body = {(byte) 0xFE, 't', 'y', 'p', 'e', 'd'};
        inbox.enter(draft.channel(), draft.id(), body, Map.of("kind", "one"), "erika", "by phone");
        Lab.eventually("delivered", () -> lab.tasks(instance) == 1);
    }

    @Test
    void aCustomDeserializerReadsABinaryBody() throws IOException {
        String instance = lab.startOrder("on-one", "z1");
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (GZIPOutputStream zip = new GZIPOutputStream(bytes)) {
            zip.write("<m><auftragId>z1</auftragId></m>".getBytes(StandardCharsets.UTF_8));
        }
        ByteString body = ByteString.copyFrom(bytes.toByteArray());
        assertThat(lab.inbox
                        .messageInState(lab.publish("packed", body, Map.of()), "DONE")
                        .bytes())
                .isEqualTo(body);
        assertThat(lab.tasks(instance)).isEqualTo(1);
    }

    @Test
    void aCustomExtractorReadsACustomFormat() {
        lab.server.createTopic("text");
        lab.server.createSubscription("text-sub", "text");
        lab.node.deployEvents(Map.of(
                "text.channel",
                Models.channel(
                        "text",
                        "text-sub",
                        "{}",
                        "{\"fixedValue\": \"one\"}",
                        ", \"deserializerType\": \"expression\", \"deserializerDelegateExpression\": \"${textReader}\","
                                + " \"payloadExtractorDelegateExpression\": \"${extractor}\"")));
        String instance = lab.startOrder("on-one", "x1");
        lab.inbox.messageInState(lab.publish("text", "Order=x1"), "DONE");
        assertThat(lab.tasks(instance)).isEqualTo(1);
    }

    /** Flowable detects these mistakes, so the plugin does not check them itself. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "'channelEventKeyDetection': {'xmlXPathExpression': '/a'}",
                "'deserializerType': 'xml', 'channelEventKeyDetection': {'jsonField': 'a'}",
                "'channelEventKeyDetection': {'fixedValue': 'a'}, 'channelEventTenantIdDetection': {}",
                "'deserializerType': 'expression', 'channelEventKeyDetection': {'fixedValue': 'a'},"
                        + " 'payloadExtractorDelegateExpression': '${extractor}'",
                "'deserializerType': 'expression', 'channelEventKeyDetection': {'fixedValue': 'a'},"
                        + " 'deserializerDelegateExpression': '${textReader}'"
            })
    void flowableRefusesAnUnusablePipelineConfiguration(String properties) {
        String file = "{'key': 'wrong', 'channelType': 'inbound', 'type': 'pubsub', 'subscription': 'own-sub', "
                + properties + "}";
        assertThatThrownBy(() -> lab.node.deployEvents(Map.of("wrong.channel", file.replace('\'', '"'))))
                .isInstanceOf(FlowableException.class)
                .hasStackTraceContaining("the channel model with key");
    }
}
