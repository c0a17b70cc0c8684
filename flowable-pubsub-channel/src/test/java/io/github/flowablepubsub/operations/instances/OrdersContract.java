package io.github.flowablepubsub.operations.instances;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.github.flowablepubsub.events.FlowablePubSubEvent;
import io.github.flowablepubsub.events.InboxEvent;
import io.github.flowablepubsub.inbox.AuditEntry;
import io.github.flowablepubsub.inbox.ChannelId;
import io.github.flowablepubsub.inbox.ChannelPause;
import io.github.flowablepubsub.inbox.InboxMessage;
import io.github.flowablepubsub.inbox.WaitingInstance;
import io.github.flowablepubsub.lab.Lab;
import io.github.flowablepubsub.lab.LogLines;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.operations.EnterContract;
import io.github.flowablepubsub.operations.KeepContract;
import io.github.flowablepubsub.operations.PubSubInboxService;
import io.github.flowablepubsub.operations.RepairResult;
import io.github.flowablepubsub.operations.Sends;
import io.github.flowablepubsub.operations.Timeline;
import io.github.flowablepubsub.operations.UndoDiscardContract;
import io.github.flowablepubsub.subscriber.ConsumerStatus;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests the operator API: listing waiting instances, searching, retrying outbound events, editing messages, pausing
 * channels and the audit trail. Each database has a subclass.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class OrdersContract
        implements OperatorListsContract, EnterContract, KeepContract, UndoDiscardContract, VariablesContract {
    private final List<InboxEvent> events = new CopyOnWriteArrayList<>();
    private Lab lab;
    private PubSubInboxService inbox;

    abstract TestDatabase kind();

    @Override
    public Lab lab() {
        return lab;
    }

    private static ConditionFactory soon() {
        return await().atMost(Duration.ofSeconds(30));
    }

    @BeforeAll
    void start() {
        lab = Lab.start(kind().createHostile(), Map.of(), settings -> settings.setListeners(List.of(events::add))
                .setRetentionInterval(Duration.ofSeconds(1)));
        inbox = lab.node.pubsub.inbox();
    }

    @AfterAll
    void stop() {
        if (lab != null) {
            lab.close();
        }
    }

    /** Deploys an event, a channel and a process, all with this key. */
    private ChannelId deploy(String key, String policy) {
        lab.node.deployEvents(Map.of(key + ".event", Models.event(key)));
        lab.channel(key, policy.replace('\'', '"'), "{\"fixedValue\": \"" + key + "\"}");
        lab.node.deployProcess(Models.chain(key, Models.catchEvent("wait", key), Models.userTask("invoice")));
        ChannelId channel = new ChannelId(key, "");
        soon().until(() -> inbox.inboundChannels().contains(channel));
        return channel;
    }

    private InboxMessage publish(String channel, String order, String state) {
        return inbox.get(lab.inbox
                        .messageInState(lab.publishNew(channel, Models.completion(order, 1)), state)
                        .id())
                .orElseThrow();
    }

    private static <T> List<T> entries(Timeline timeline, Class<T> type) {
        return timeline.entries().stream()
                .filter(type::isInstance)
                .map(type::cast)
                .toList();
    }

    private List<String> actions(String search) {
        return entries(inbox.search(search), Timeline.Action.class).stream()
                .map(Timeline.Action::audit)
                .map(entry -> entry.action() + " " + entry.actor() + " " + entry.why())
                .toList();
    }

    private void age(String instance) {
        lab.inbox.sql("update ACT_RU_EVENT_SUBSCR set CREATED_ = '2020-01-01 00:00:00' where PROC_INST_ID_ = '"
                + instance + "'");
    }

    private static byte[] body(String order) {
        return Models.completion(order, 1).getBytes(StandardCharsets.UTF_8);
    }

    @Test
    void anInstanceWhoseMessageNeverArrivesIsReportedAndFoundBySearch() {
        deploy("late", "{'expectWithin': 'PT1H'}");
        String late = lab.startOrder("late", "late-1");
        String onTime = lab.startOrder("late", "late-2");
        try (LogLines log = new LogLines()) {
            age(late);
            soon().until(() -> events.stream()
                    .anyMatch(event -> event instanceof InboxEvent.Overdue overdue
                            && overdue.waiting().instance().equals(late)));
            assertThat(inbox.overdue(10).byChannel()).containsEntry("late", 1L);
            assertThat(inbox.waiting(100).instances())
                    .extracting(WaitingInstance::instance)
                    .containsSubsequence(late, onTime);
            assertThat(inbox.search(" late-1\u00a0").waiting())
                    .singleElement()
                    .matches(wait -> wait.overdue() && "wait".equals(wait.activity()));
            assertThat(inbox.diagram(late)).as("the model has no layout").isEmpty();
            soon().until(() -> lab.node.pubsub.instanceStatus().overdue().getOrDefault("late", 0L) == 1);
            publish("late", "late-1", "DONE");
            soon().until(() -> lab.node.pubsub.instanceStatus().overdue().get("late") == 0);
            assertThat(log.all())
                    .filteredOn(line -> line.startsWith("WARN Instance overdue: " + late + " "))
                    .hasSize(1);
            assertThat(events)
                    .map(event -> new FlowablePubSubEvent(event).getType())
                    .contains(FlowablePubSubEvent.Type.PUBSUB_INSTANCE_OVERDUE);
        }
    }

    @ParameterizedTest
    @CsvSource({"inherited, cardinality, one, false", "own, expectWithin, PT1H, true"})
    void aBoundaryEventOrEventSubProcessIsOverdueOnlyIfExpectWithinIsSetForItsSpecificEvent(
            String key, String option, String value, boolean overdue) {
        deploy(key, "{'expectWithin': 'PT1H', 'events': {'%s': {'%s': '%s'}}}".formatted(key, option, value));
        String optional =
                "<boundaryEvent id='b' attachedToRef='wait'>%1$s</boundaryEvent><subProcess id='p' triggeredByEvent='true'><startEvent id='s'>%1$s</startEvent></subProcess>";
        lab.node.deployProcess(Models.process(key, Models.userTask("wait"), optional.formatted(Models.eventOf(key))));
        String instance = lab.startOrder(key, key);
        age(instance);
        assertThat(inbox.search(instance).waiting())
                .hasSize(2)
                .allMatch(wait -> wait.optional() && wait.overdue() == overdue);
        assertThat(inbox.overdue(10).byChannel().containsKey(key)).isEqualTo(overdue);
    }

    @Test
    void anInstanceThatWaitsTooLongForABpmnMessageIsReportedAsOverdue() {
        deploy("plain", "{}");
        lab.node.deployEvents(
                Map.of(
                        "plain.channel",
                        Models.channel(
                                "plain",
                                "plain-sub",
                                "{\"expectWithin\": \"PT1H\"}",
                                "{\"fixedValue\": \"plain\"}",
                                ", \"correlation\": {\"messageName\": \"Done\", \"processDefinitionKey\": \"plain\", \"variable\": \"auftragId\"}")));
        lab.node.deployProcess(Models.chain(
                        "plain",
                        "<intermediateCatchEvent id=\"wait\"><messageEventDefinition messageRef='m'/></intermediateCatchEvent>")
                .replace("<process", "<message id='m' name='Done'/><process"));
        age(lab.startOrder("plain", "plain-1"));
        soon().untilAsserted(() -> assertThat(inbox.search("plain-1").waiting())
                .singleElement()
                .matches(wait -> wait.overdue() && wait.event().equals("Done"))
                .matches(wait -> "plain-1".equals(wait.correlationKey())));
    }

    @Test
    void searchFindsADeliveryByCorrelationKey_businessKey_messageId_orInstanceId() {
        deploy("find", "{}");
        String instance = lab.node
                .engine
                .getRuntimeService()
                .startProcessInstanceByKey("find", "Order 77", Map.of("auftragId", "find-7700"))
                .getId();
        InboxMessage message = publish("find", "find-7700", "DONE");
        publish("find", "find-8800", "WAITING");
        for (String text : List.of("find-7700", "find-7", "Order 77", message.messageId(), instance)) {
            assertThat(entries(inbox.search(text), Timeline.Delivered.class))
                    .as(text)
                    .anyMatch(entry -> entry.row() == message.id()
                            && entry.instance().equals(instance)
                            && "wait".equals(entry.activity()));
        }
        assertThat(inbox.search("find-").suggestions()).containsExactly("find-7700", "find-8800");
        for (String text : List.of("%", "find_7", "' or 1=1", "\0", "😀")) {
            assertThat(inbox.search(text).entries()).isEmpty();
        }
        assertThatThrownBy(() -> inbox.search(" ")).hasMessageContaining("Search for");
    }

    @Test
    void aMessagesTimelineListsTheInstanceItStarted_evenAfterThatInstanceHasEnded() {
        deploy("begin", "{}");
        lab.node.deployProcess(Models.definitions(
                "begin",
                "<startEvent id='s'><extensionElements><flowable:eventType>begin</flowable:eventType></extensionElements></startEvent><endEvent id='e'/>"
                        + Models.flow("s", "e")));
        assertThat(inbox.timeline(publish("begin", "begin-1", "DONE").id()).instances())
                .singleElement()
                .matches(instance -> instance.ended() != null);
    }

    @Test
    void anEditedMessageIsDeliveredByItsNewCorrelationKey_andCopiesOfTheOriginalAreDeduplicated() {
        deploy("edit", "{'buffer': {'timeToLive': 'PT0S'}, 'deduplication': {'key': 'correlationKey'}}");
        String instance = lab.startOrder("edit", "e-4711");
        InboxMessage typo = publish("edit", "e-47l1", "PARKED");
        assertThat(inbox.preview(typo.id(), body("e-4711"), Map.of())
                        .orElseThrow()
                        .events()
                        .get(0)
                        .receivers())
                .extracting(each -> each.instance())
                .containsExactly(instance);
        assertThat(inbox.editAndRetry(typo.seen(), new byte[] {'{'}, Map.of(), "erika", "broken"))
                .isInstanceOf(RepairResult.Refused.class);
        assertThat(inbox.original(typo.id())).isEmpty();

        inbox.editAndRetry(typo.seen(), body("e-4712"), Map.of(), "erika", "first");
        lab.inbox.messageInState(typo.messageId(), "PARKED");
        assertThat(inbox.editAndRetry(typo.seen(), body("e-1"), Map.of(), "kermit", "stale"))
                .isInstanceOf(RepairResult.NotAsSeen.class);
        inbox.editAndRetry(
                inbox.get(typo.id()).orElseThrow().seen(), body("e-4711"), Map.of("a", "b"), "erika", "second");
        assertThat(lab.inbox.messageInState(typo.messageId(), "DONE").correlationKey())
                .isEqualTo("e-4711");
        assertThat(lab.tasks(instance)).isEqualTo(1);
        assertThat(inbox.original(typo.id()).orElseThrow().text()).isEqualTo(Models.completion("e-47l1", 1));
        assertThat(actions("e-4711")).containsExactly("EDIT erika first", "EDIT erika second");

        soon().until(() -> lab.server.unacked("edit-sub") == 0);
        lab.server.redeliver("edit-sub");
        soon().until(() -> inbox.get(typo.id()).orElseThrow().duplicates() == 1);
        lab.publish("edit", Models.completion("e-47l1", 1));
        lab.publish("edit", Models.completion("e-4711", 1));
        soon().until(() -> lab.server.unacked("edit-sub") == 0);
        assertThat(lab.inbox.rows("CHANNEL_KEY_ = 'edit'")).hasSize(1);

        lab.inbox.sql("update FLW_PUBSUB_INBOX set FINISHED_AT_ = '2020-01-01 00:00:00' where ID_ = " + typo.id());
        soon().until(() -> inbox.get(typo.id()).isEmpty());
        assertThat(lab.database.count("FLW_PUBSUB_DEDUP", "CHANNEL_KEY_ = 'edit'"))
                .isZero();
        assertThat(actions(typo.messageId()))
                .as("the audit trail outlives the row")
                .hasSize(2);
        lab.inbox.sql("update FLW_PUBSUB_AUDIT set AT_ = '2020-01-01 00:00:00' where WHY_ = 'first'");
        soon().until(() ->
                actions(typo.messageId()).size() == 1 && actions("e-4711").equals(List.of("EDIT erika second")));
    }

    @Test
    void aMessageWhoseKeyWasEditedAppearsInTheTimelinesOfBothKeys() {
        deploy("moved", "{}");
        lab.node.deployProcess(Models.chain("moved-early", Models.userTask("approve")));
        lab.startOrder("moved-early", "m-1125");
        lab.startOrder("moved", "m-1025");
        InboxMessage early = publish("moved", "m-1125", "WAITING");

        assertThat(warning(early, "m-1025")).contains("from m-1125 to m-1025", "m-1125 has an instance of its own");
        assertThat(warning(early, "m-1125")).isNull();
        assertThat(warning(publish("moved", "m-1026", "WAITING"), "m-1025")).contains("one may still start");
        assertThat(warning(publish("moved", "m-1O25", "WAITING"), "m-1025")).isNull();
        assertThat(warning(early, "")).contains("removes the key m-1125");
        inbox.editAndRetry(early.seen(), body("m-1025"), Map.of(), "erika", "typo");

        assertThat(actions("m-1025")).containsExactly("EDIT erika typo");
        assertThat(actions("m-1125")).containsExactly("CHANGE_KEY erika typo");
    }

    private String warning(InboxMessage message, String key) {
        byte[] complete = new String(body(key), StandardCharsets.UTF_8)
                .replace("}", ", \"text\": \"x\"}")
                .getBytes(StandardCharsets.UTF_8);
        return inbox.preview(message.id(), complete, Map.of()).orElseThrow().warning();
    }

    @Test
    void aPrefixSearchSuggestsAtMostTwentyKeysAndReportsWhetherMoreMatch() {
        deploy("many", "{}");
        for (int i = 10; i <= 30; i++) {
            lab.node
                    .engine
                    .getRuntimeService()
                    .startProcessInstanceByKey("many", "many-" + i, Map.of("auftragId", "x"));
        }

        assertThat(inbox.search("many-"))
                .matches(Timeline::moreSuggestions)
                .matches(found -> found.suggestions().size() == 20);
        assertThat(inbox.search("many-1").moreSuggestions()).isFalse();
    }

    @Test
    void manuallyParkingDeliveringAndDiscardingAMessageAreAudited() {
        deploy("audit", "{}");
        InboxMessage first = publish("audit", "a-1", "WAITING");
        inbox.park(first.seen(), "erika", "later");
        inbox.deliver(inbox.get(first.id()).orElseThrow().seen(), lab.startOrder("audit", "a-1"), "kermit", "now");
        InboxMessage second = publish("audit", "a-1", "WAITING");
        inbox.park(second.seen(), "erika", "twice");
        inbox.discard(inbox.get(second.id()).orElseThrow().seen(), "erika", "a copy");
        assertThat(actions("a-1"))
                .containsExactly("PARK erika later", "DELIVER kermit now", "PARK erika twice", "DISCARD erika a copy");
    }

    @Test
    void anOperatorsActionIsLoggedWithTheMessagesPreviousState_andItsParkingReasonIfAny() {
        ChannelId channel = deploy("logged", "{}");
        inbox.pause(channel, ChannelPause.Scope.DELIVERY, "erika", "maintenance");
        try (LogLines log = new LogLines()) {
            InboxMessage open = publish("logged", "l-1", "OPEN");
            inbox.park(open.seen(), "erika", "later");
            inbox.discard(inbox.get(open.id()).orElseThrow().seen(), "erika", "never");
            assertThat(log.all())
                    .anyMatch(line -> line.endsWith("was OPEN)"))
                    .anyMatch(line -> line.endsWith("was PARKED PARKED_BY_OPERATOR)"));
        } finally {
            inbox.resume(channel, "erika", "done");
        }
    }

    @Test
    void noMessageIsDeliveredOrExpiresWhileItsChannelIsPaused() {
        ChannelId channel = deploy("pause", "{}");
        InboxMessage early = publish("pause", "p-1", "WAITING");
        inbox.pause(channel, ChannelPause.Scope.DELIVERY, "erika", "maintenance");
        InboxMessage during = publish("pause", "p-2", "OPEN");
        lab.inbox.sql(
                "update FLW_PUBSUB_INBOX set RECEIVED_AT_ = '2020-01-01 00:00:00', EXPIRES_AT_ = '2020-01-02 00:00:00', NEXT_ATTEMPT_ = '2020-01-02 00:00:00' where CHANNEL_KEY_ = 'pause'");
        String instance = lab.startOrder("pause", "p-1");
        soon().during(Duration.ofMillis(600)).until(() -> lab.tasks(instance) == 0);
        assertThat(inbox.diagnose(during.id()).orElseThrow().cause()).isEqualTo("Channel pause is paused.");

        assertThat(inbox.resume(channel, "erika", null)).isTrue();
        assertThat(inbox.resume(channel, "erika", null)).isFalse();
        lab.inbox.messageInState(early.messageId(), "DONE");
        lab.inbox.messageInState(during.messageId(), "WAITING");
        assertThat(inbox.audit(Long.MAX_VALUE, 2))
                .extracting(AuditEntry::action)
                .containsExactly("RESUME", "PAUSE");
        assertThatThrownBy(() -> inbox.pause(new ChannelId("typo", ""), ChannelPause.Scope.DELIVERY, "erika", "x"))
                .hasMessageContaining("no inbound Pub/Sub channel typo");
    }

    @Test
    void aSecondPauseKeepsTheFirstOnesReason_andOnlyWidensItsScope() {
        ChannelId channel = deploy("repaused", "{}");
        assertThat(inbox.pause(channel, ChannelPause.Scope.DELIVERY, "erika", "first"))
                .isEmpty();
        try {
            assertThat(inbox.pause(channel, ChannelPause.Scope.CONSUMPTION, "kermit", "wider")
                            .map(ChannelPause::scope))
                    .contains(ChannelPause.Scope.DELIVERY);
            assertThat(inbox.pause(channel, ChannelPause.Scope.DELIVERY, "anna", "weaker"))
                    .isPresent();

            assertThat(inbox.pauses())
                    .extracting(pause -> pause.scope() + " " + pause.actor() + " " + pause.why())
                    .containsExactly("CONSUMPTION erika first");
            assertThat(inbox.audit(Long.MAX_VALUE, 2))
                    .extracting(AuditEntry::why)
                    .containsExactly("wider", "first");
            inbox.resume(channel, "erika", null);
            assertThat(inbox.pause(channel, ChannelPause.Scope.DELIVERY, "anna", "again"))
                    .isEmpty();
            assertThat(inbox.pauses()).extracting(ChannelPause::scope).containsExactly(ChannelPause.Scope.DELIVERY);
        } finally {
            inbox.resume(channel, "erika", null);
        }
    }

    @ParameterizedTest
    @CsvSource({"afterStore, CONSUMPTION", "afterCorrelation, DELIVERY"})
    void pausedConsumptionLeavesMessagesInPubSub(String ack, ChannelPause.Scope scope) {
        ChannelId channel = deploy(ack, "{'ack': '" + ack + "'}");
        lab.startOrder(ack, ack);
        inbox.pause(channel, scope, "erika", "maintenance");
        soon().until(() -> lab.node.pubsub.consumers().stream()
                .anyMatch(each -> each.channel().equals(channel) && each.state() == ConsumerStatus.State.PAUSED));
        soon().until(() -> lab.server.stats(ack + "-sub").openStreams() == 0);
        String id = lab.publish(ack, Models.completion(ack, 1));
        soon().during(Duration.ofMillis(300)).until(() -> lab.server.unacked(ack + "-sub") == 1);
        inbox.resume(channel, "erika", null);
        lab.inbox.messageInState(id, "DONE");
    }

    @Test
    void aFailedSendIsListedAndCanBeRetried_andAnEarlyReplyWaitsUntilTheRequestIsSent() {
        deploy("reply", "{}");
        lab.node.deployEvents(Map.of(
                "out.channel",
                "{\"key\": \"out\", \"channelType\": \"outbound\", \"type\": \"pubsub\", \"topic\": \"missing\"}"));
        lab.node.deployProcess(
                Models.chain(
                        "ask",
                        """
        <serviceTask id="ask1" flowable:type="send-event" flowable:triggerable="true"><extensionElements>
          <flowable:eventType>reply</flowable:eventType><flowable:channelKey>out</flowable:channelKey>
          <flowable:eventInParameter source="${auftragId}" target="auftragId"/>
          <flowable:triggerEventCorrelationParameter name="auftragId" value="${auftragId}"/>
          <flowable:failedJobRetryTimeCycle>R2/PT1H</flowable:failedJobRetryTimeCycle>
        </extensionElements></serviceTask>
        """));
        lab.startOrder("ask", "s-1");
        soon().until(() -> inbox.sends(10).channels().equals(List.of(new Sends.Channel("out", 0, 1, 0))));
        assertThat(inbox.sends(10).correlationKeys()).containsValue("s-1");
        assertThat(inbox.retrySend(inbox.sends(10).unsent().get(0).job(), "erika", null))
                .isTrue();
        assertThat(inbox.audit(Long.MAX_VALUE, 1).get(0).correlationKey()).isEqualTo("s-1");
        soon().until(() ->
                lab.node.pubsub.instanceStatus().outbound().equals(List.of(new Sends.Channel("out", 0, 0, 1))));
        Sends.Send send = inbox.search("s-1").unsent().get(0);
        assertThat(send.error()).contains("missing");
        assertThat(entries(inbox.search("s-1"), Timeline.Sent.class)).isEmpty();
        InboxMessage reply;
        try (LogLines log = new LogLines()) {
            reply = publish("reply", "s-1", "WAITING");
            soon().untilAsserted(() ->
                    assertThat(log.all()).anyMatch(line -> line.contains("key s-1) until its request is sent")));
        }
        // Poll, because the diagnosis can differ for a moment: the relay's periodic scan finds the reply's event
        // subscription and briefly sets the reply to OPEN.
        soon().untilAsserted(() ->
                assertThat(inbox.diagnose(reply.id()).orElseThrow().cause()).contains("has not sent the request"));

        lab.server.createTopic("missing");
        assertThat(inbox.retrySend(send.job(), "erika", "topic created")).isTrue();
        lab.inbox.messageInState(reply.messageId(), "DONE");
        assertThat(inbox.retrySend(send.job(), "erika", null)).isFalse();
        assertThat(entries(inbox.search("s-1"), Timeline.Sent.class)).hasSize(1);
        assertThat(actions("s-1")).containsExactly("RETRY_SEND erika null", "RETRY_SEND erika topic created");
    }
}
