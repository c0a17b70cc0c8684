package io.github.flowablepubsub.operations;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import com.google.pubsub.v1.Schema;
import io.github.flowablepubsub.inbox.ChannelId;
import io.github.flowablepubsub.inbox.InboxMessage;
import io.github.flowablepubsub.inbox.StoreHook;
import io.github.flowablepubsub.inbox.Subscription;
import io.github.flowablepubsub.inbox.WaitingInstance;
import io.github.flowablepubsub.lab.ChannelCleanup;
import io.github.flowablepubsub.lab.FragileSource;
import io.github.flowablepubsub.lab.Lab;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.testdb.Database;
import io.github.flowablepubsub.testdb.TestDatabase;
import io.grpc.Status;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.flowable.engine.runtime.ProcessInstance;
import org.flowable.eventregistry.api.InboundEventKeyDetector;
import org.flowable.eventsubscription.api.EventSubscription;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests which instances receive a manually entered message, and the refusals that {@link EnterContract} does not cover.
 */
@Tag("extended")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class MessageEntryTest {

    private static final String KEY = "4711";
    private static final String BODY = Models.completion(KEY, 1);

    private final AtomicReference<Runnable> duringNextRead = new AtomicReference<>(() -> {});
    private final Database database = TestDatabase.H2.create();
    private final FragileSource fragile = new FragileSource(database.pool());
    private final Lab lab = startLab();
    private final PubSubInboxService service = lab.node.pubsub.inbox();

    @RegisterExtension
    final ChannelCleanup cleanup = new ChannelCleanup(() -> lab);

    private Lab startLab() {
        InboundEventKeyDetector<Object> detector = body -> {
            duringNextRead.getAndSet(() -> {}).run();
            return "raced";
        };
        StoreHook hook = (messages, connection) -> {
            if ("hooked".equals(messages.get(0).eventKey())) {
                throw new IllegalStateException("no receipt for " + KEY);
            }
        };
        return Lab.start(
                database,
                Map.of("detector", detector),
                settings -> settings.setStoreHooks(List.of(hook)),
                engine -> engine.setDataSource(fragile.source()));
    }

    @AfterAll
    void stop() {
        lab.close();
    }

    @Test
    void anEnteredBroadcastReachesOnlyTheChosenReceiver_evenIfAnotherIsSuspended() {
        String other = deployAndStart("news", "{'cardinality': 'all'}");
        String suspended = lab.startOrder("news", KEY);
        String chosen = lab.startOrder("news", KEY);

        assertReaches("news", draftId("news", chosen), chosen);
        assertThat(Stream.of(other, suspended).map(lab::tasks)).containsOnly(0L);

        lab.node.engine.getRuntimeService().suspendProcessInstanceById(suspended);
        assertReaches("news", draftId("news", other), other);
    }

    @ParameterizedTest
    @ValueSource(ints = {3, 25})
    void anEnteredBroadcastReachesEveryWaitOfItsInstance_andThePreviewBeginsWithTheChosenWait(int parcels) {
        String name = "parcels" + parcels;
        String other = deployAndStart(name, "{'cardinality': 'all'}");
        lab.node.deployProcess(Models.chain(
                "shipment",
                "<receiveTask id=\"wait\">" + Models.eventOf(name) + repeated(parcels) + "</receiveTask>",
                Models.userTask("book")));
        String otherShipment = lab.startOrder("shipment", KEY);
        String chosen = lab.startOrder("shipment", KEY);
        String wait = waitsOf(chosen).get(parcels - 1);
        String id = service.draft(chosen, wait, null, Map.of()).orElseThrow().id();

        EditPreview.Event preview = preview(name, id);
        assertThat(enter(name, id, BODY)).isInstanceOf(RepairResult.Done.class);

        lab.inbox.messageInState(InboxMessage.ENTERED + id, "DONE");
        assertThat(Stream.of(chosen, other, otherShipment).map(lab::tasks)).containsExactly(1L, 0L, 0L);
        assertThat(waitsOf(otherShipment)).hasSize(parcels);
        assertThat(preview.receivers()).map(Subscription::instance).containsOnly(chosen);
        assertThat(preview.receivers()).hasSize(Math.min(parcels, 10));
        assertThat(preview.receivers().get(0).id()).isEqualTo(wait);
        assertThat(preview.receiverCount()).isEqualTo(parcels);
    }

    @ParameterizedTest
    @ValueSource(strings = {"caller", "called"})
    void anEnteredBroadcastReachesTheWholeCallHierarchyOfItsInstance_andNoOther(String chosenAt) {
        String name = "stop-" + chosenAt;
        String standalone = deployAndStart(name, "{'cardinality': 'all'}");
        String call =
                """
                <callActivity id="parcels" calledElement="%s" flowable:inheritVariables="true">%s</callActivity>
                """
                        .formatted(name, repeated(2));
        lab.node.deployProcess(Models.definitions(
                "caller",
                Models.chainOf(Models.catchEvent("wait", name), Models.userTask("book"))
                        + call
                        + Models.flow("start", "parcels")));
        String otherCaller = lab.startOrder("caller", KEY);
        String caller = lab.startOrder("caller", KEY);
        List<String> called = calledBy(caller);

        String id = draftId(name, chosenAt.equals("caller") ? caller : called.get(0));
        assertReaches(name, id, caller, called.get(0), called.get(1));

        assertThat(Stream.of(standalone, otherCaller).map(lab::tasks)).containsOnly(0L);
        assertThat(calledBy(otherCaller)).map(lab::tasks).containsExactly(0L, 0L);
    }

    @Test
    void ofTwoBroadcastsThatAreDraftedForDifferentWaitsOfAnInstance_onlyOneIsDelivered() {
        deployAndStart("notice", "{'cardinality': 'all'}");
        String listener = "<boundaryEvent id=\"heard\" attachedToRef=\"open\" cancelActivity=\"false\">"
                + Models.eventOf("notice") + "</boundaryEvent>";
        lab.node.deployProcess(Models.definitions(
                "listener",
                Models.chainOf(Models.catchEvent("wait", "notice"), "<receiveTask id=\"rest\"/>")
                        + "<receiveTask id=\"open\"/>" + listener + Models.userTask("book")
                        + Models.flow("start", "open") + Models.flow("heard", "book")));
        String instance = lab.startOrder("listener", KEY);
        Map<Boolean, String> ids = service.search(instance).waiting().stream()
                .filter(wait -> wait.instance().equals(instance))
                .collect(Collectors.toMap(
                        WaitingInstance::optional, wait -> service.draft(instance, wait.subscription(), null, Map.of())
                                .orElseThrow()
                                .id()));

        assertThat(preview("notice", ids.get(false)).receivers())
                .extracting(Subscription::activity, Subscription::nonInterrupting)
                .containsExactly(tuple("wait", false), tuple("heard", true));
        enter("notice", ids.get(false), BODY);
        lab.inbox.messageInState(InboxMessage.ENTERED + ids.get(false), "DONE");

        assertThat(enter("notice", ids.get(true), BODY)).asString().contains("Refused", "was delivered after");
        assertThat(lab.tasks(instance)).isOne();
    }

    @ParameterizedTest
    @ValueSource(strings = {"mapping", "policy"})
    void aDraftPrefersTheChannelThatNamesItsEvent_withoutChangingWhenTheWaitIsOverdue(String section) {
        String event = "named-by-" + section;
        String instance = deployWithoutChannel(event);
        deployChannel("a-" + event, "'policy': {'expectWithin': 'PT1H'}");
        deployChannel(event, "'%s': {'events': {'%s': {}}}".formatted(section, event));
        WaitingInstance wait = waitOf(instance);

        MessageDraft draft =
                service.draft(instance, wait.subscription(), null, Map.of()).orElseThrow();

        assertThat(draft.channel().key()).isEqualTo(event);
        assertThat(draft.channels()).map(ChannelId::key).containsExactly(event);
        assertThat(draft("a-" + event, instance).channel().key()).as("chosen").isEqualTo("a-" + event);
        assertThat(draft.channelGuessed()).isFalse();
        assertThat(wait.expectedBy()).isEqualTo(wait.since().plus(Duration.ofHours(1)));
    }

    @Test
    void aDraftSaysThatItsChannelIsAGuess_untilOnlyOneChannelHasReceivedTheEvent() {
        String instance = deployWithoutChannel("unnamed");
        String wait = waitsOf(instance).get(0);
        Supplier<MessageDraft> draft =
                () -> service.draft(instance, wait, null, Map.of()).orElseThrow();
        deployChannel("second", "'policy': {}");
        deployChannel("dead-letters", "'policy': {'parking': {'onArrival': true}, 'events': {'unnamed': {}}}");
        assertThat(draft.get().channelGuessed())
                .as("the only delivering channel")
                .isFalse();

        deployChannel("first", "'policy': {}");
        assertThat(draft.get().channelGuessed()).isTrue();
        assertThat(draft.get().channel().key()).isEqualTo("first");
        assertThat(draft("second", instance).channelGuessed()).as("chosen").isFalse();

        String body = "{\"type\": \"unnamed\", \"auftragId\": \"other\"}";
        lab.inbox.messageInState(lab.publish("second", body), "WAITING");
        assertThat(draft.get().channelGuessed()).isFalse();
        assertThat(draft.get().channels()).map(ChannelId::key).containsExactly("second");

        deployChannel("third", "'policy': {'events': {'unnamed': {}}}");
        assertThat(draft.get().channels()).map(ChannelId::key).containsExactly("third", "second");
    }

    @ParameterizedTest
    @ValueSource(strings = {"park", "ignore"})
    void aBroadcastWithAnEnteredCopyIsParkedUntilRetried(String onConflict) {
        String name = "recall-" + onConflict;
        String chosen = deployAndStart(
                name,
                "{'cardinality': 'all', 'deduplication': {'key': 'correlationKey', 'onConflict': '%s'}}"
                        .formatted(onConflict));
        String other = lab.startOrder(name, KEY);
        MessageDraft draft = draft(name, chosen);
        assertReaches(name, draft.id(), chosen);

        lab.publish(name, BODY);
        lab.publish(name, BODY);
        lab.server.awaitEmpty(name + "-sub", Duration.ofMinutes(1));

        var real = lab.inbox.rows("CHANNEL_KEY_ = '" + name + "' and MESSAGE_ID_ not like 'entered-%'");
        assertThat(real).hasSize(1);
        var parked = lab.inbox.messageInState(real.get(0).messageId(), "PARKED");
        assertThat(draft.ifRealMessageComes()).contains("parked as a conflict, because other listeners");
        Diagnosis diagnosis = service.diagnose(parked.id()).orElseThrow();
        assertThat(diagnosis.nextStep())
                .contains("Same event, and nobody needs it, now or later: discard this one.", "still needed: retry");
        assertThat(diagnosis.cause()).contains("reaches all waiting listeners, even those that have had a copy.");

        service.retry(service.get(parked.id()).orElseThrow().seen(), "erika");

        lab.done(parked);
        assertThat(Stream.of(chosen, other).map(lab::tasks)).containsOnly(1L);
    }

    @Test
    void withAckAfterCorrelationABroadcastStaysInPubSubIfAnOperatorAlreadyEnteredIt() {
        String chosen = deployAndStart(
                "direct",
                "{'ack': 'afterCorrelation', 'cardinality': 'all', 'deduplication': {'key': 'correlationKey'}}");
        MessageDraft draft = draft("direct", chosen);
        assertReaches("direct", draft.id(), chosen);

        lab.publish("direct", BODY);

        Lab.eventually("nacked", () -> lab.server.stats("direct-sub").nacks() > 0);
        assertThat(lab.server.stats("direct-sub").acks()).isZero();
        assertThat(draft.ifRealMessageComes()).contains("it is nacked as a conflict");
    }

    @Test
    void aNonBroadcastMessageIsADuplicateIfAnOperatorAlreadyEnteredIt() {
        String order = deployAndStart("payment", "{'deduplication': {'key': 'correlationKey'}}");
        MessageDraft draft = draft("payment", order);
        assertReaches("payment", draft.id(), order);

        lab.publish("payment", BODY);
        lab.server.awaitEmpty("payment-sub", Duration.ofMinutes(1));

        assertThat(lab.inbox.rows("CHANNEL_KEY_ = 'payment'")).hasSize(1);
        assertThat(draft.ifRealMessageComes()).doesNotContain("listeners");
    }

    @Test
    void aBroadcastEnteredWithAnOperatorChosenMessageIdReachesAllWaitingInstances() {
        String first = deployAndStart("own", "{'cardinality': 'all'}");

        assertReaches("own", "ticket-1", first, lab.startOrder("own", KEY));
    }

    @Test
    void anEnteredMessageAlsoReachesAnotherProcessThatWaitsWithTheSameCorrelationKey() {
        String order = deployAndStart("shared", "{}");
        String audit = Models.chain("audit", Models.catchEvent("wait", "shared"), Models.userTask("check"));
        lab.node.deployProcess(audit.replaceAll("<flowable:eventCorrelationParameter[^>]*>", ""));
        String outranked = lab.startOrder("audit", KEY);
        lab.node.deployProcess(audit);

        assertReaches("shared", draftId("shared", order), order, lab.startOrder("audit", KEY));
        assertThat(lab.tasks(outranked)).isZero();
    }

    @Test
    void enteringAMessageIsRefusedIfTheMessageWouldBeParked() {
        deployAndStart("parking", "{'parking': {'onArrival': true}}");
        assertRefused("parking", BODY, "policy.parking.onArrival");

        deployAndStart("twins", "{}");
        lab.startOrder("twins", KEY);
        assertRefused("twins", BODY, "would be parked as AMBIGUOUS");
    }

    @Test
    void enteringAMessageIsRefusedForAnOversizedBodyAnInvalidIdOrAnUnknownEventOrChannel() {
        String order = deployAndStart("input", "{}");
        lab.channel("undefined", "{}", "{\"fixedValue\": \"undefined\"}");

        assertRefused("input", BODY + " ".repeat(10_000_000), "limit of 10 MB");
        assertRefused("undefined", BODY, "No event definition");
        assertThatThrownBy(() -> enter("input", "Ticket 7", BODY)).hasMessageContaining("lower-case letters");
        assertThatThrownBy(() -> enter("nowhere", "ticket-7", BODY)).hasMessageContaining("nowhere");
        assertThatThrownBy(() -> draftId("undefined", order)).hasMessageContaining("does not bring this message");
    }

    @Test
    void aMessageIsRefusedWhileItsSchemaRevisionIsUnavailable() {
        lab.server.createTopic("avro");
        lab.server.createSubscription("avro", "avro");
        String format = ", \"deserializerType\": \"avro\", \"schema\": {\"resource\": \"schemas/completion.avsc\"}";
        lab.node.deployEvents(Map.of("avro.channel", Models.channel("avro", "avro", "{}", Lab.FIXED, format)));
        String schema = "projects/sample/schemas/completion";
        lab.server.commitSchema(
                schema, Schema.Type.AVRO, "{\"type\": \"record\", \"name\": \"Completion\", \"fields\": []}");
        lab.server.failSchema(schema, Status.UNAVAILABLE);
        Map<String, String> revision =
                Map.of("googclient_schemaname", schema, "googclient_schemarevisionid", "0000abcd");

        assertThat(service.enter(new ChannelId("avro", ""), "revised", new byte[2], revision, "erika", "by phone"))
                .asString()
                .contains("Refused", "can't be read now");
    }

    @Test
    void enteringADuplicateOfADeliveredMessageIsRefused() {
        deployAndStart("copy", "{'deduplication': {'key': 'correlationKey'}}");
        lab.inbox.messageInState(lab.publish("copy", BODY), "DONE");
        lab.startOrder("copy", KEY);

        assertRefused("copy", BODY, "It is a duplicate of message");
    }

    @Test
    void theSlowerOfTwoEntriesWithTheSameIdIsRefused() {
        deployAndStart("raced", "{}");
        lab.channel("detected", "{}", "{\"delegateExpression\": \"${detector}\"}");
        lab.startOrder("raced", "4712");
        duringNextRead.set(
                () -> CompletableFuture.runAsync(() -> enter("detected", "both", Models.completion("4712", 1)))
                        .join());

        assertThat(enter("detected", "both", BODY)).asString().contains("Refused", "at the same time");
        assertThat(lab.inbox.rows("CHANNEL_KEY_ = 'detected'")).hasSize(1);
    }

    @Test
    void enteringAMessageIsRefusedIfTheApplicationsStoreHookThrows() {
        deployAndStart("hooked", "{}");

        assertRefused("hooked", BODY, "The message was not stored");
    }

    @Test
    void enteringAMessageCanBeRetriedAfterADatabaseFailure() {
        String order = deployAndStart("outage", "{}");
        String id = draftId("outage", order);

        fragile.refuse(FragileSource::storesMessages, new SQLException("gone", "08006"));
        try {
            assertThat(enter("outage", id, BODY)).asString().contains("Busy", "The database failed");
        } finally {
            fragile.heal();
        }

        assertReaches("outage", id, order);
    }

    /** Deploys an event, a channel and a process of this name, and returns the id of an instance that waits. */
    private String deployAndStart(String name, String policy) {
        lab.node.deployEvents(Map.of(name + ".event", Models.event(name)));
        lab.channel(name, policy.replace('\'', '"'), "{\"fixedValue\": \"" + name + "\"}");
        lab.node.deployProcess(Models.chain(name, Models.catchEvent("wait", name), Models.userTask("book")));
        Lab.eventually("deployed", () -> service.inboundChannels().contains(new ChannelId(name, "")));
        return lab.startOrder(name, KEY);
    }

    private String draftId(String channel, String instance) {
        return draft(channel, instance).id();
    }

    private MessageDraft draft(String channel, String instance) {
        return service.draft(instance, waitsOf(instance).get(0), new ChannelId(channel, ""), Map.of())
                .orElseThrow();
    }

    private List<String> waitsOf(String instance) {
        return lab
                .node
                .engine
                .getRuntimeService()
                .createEventSubscriptionQuery()
                .processInstanceId(instance)
                .list()
                .stream()
                .map(EventSubscription::getId)
                .toList();
    }

    private WaitingInstance waitOf(String instance) {
        return service.search(instance).waiting().stream()
                .filter(wait -> wait.instance().equals(instance))
                .findFirst()
                .orElseThrow();
    }

    private List<String> calledBy(String caller) {
        return lab
                .node
                .engine
                .getRuntimeService()
                .createProcessInstanceQuery()
                .superProcessInstanceId(caller)
                .list()
                .stream()
                .map(ProcessInstance::getId)
                .toList();
    }

    private static String repeated(int times) {
        return "<multiInstanceLoopCharacteristics><loopCardinality>" + times
                + "</loopCardinality></multiInstanceLoopCharacteristics>";
    }

    /** Deploys an event and a process of this name, and returns the id of an instance that waits. */
    private String deployWithoutChannel(String name) {
        lab.node.deployEvents(Map.of(name + ".event", Models.event(name)));
        lab.node.deployProcess(Models.chain(name, Models.catchEvent("wait", name), Models.userTask("book")));
        return lab.startOrder(name, KEY);
    }

    /** Deploys a channel that reads the event key from each body, and so may bring any event. */
    private void deployChannel(String key, String options) {
        lab.server.createTopic(key);
        lab.server.createSubscription(key + "-sub", key);
        String channel =
                """
                {'key': '%s', 'channelType': 'inbound', 'type': 'pubsub', 'subscription': '%1$s-sub',
                 'channelEventKeyDetection': {'jsonField': 'type'}, %s}
                """
                        .formatted(key, options);
        lab.node.deployEvents(Map.of(key + ".channel", channel.replace('\'', '"')));
        Lab.eventually("deployed", () -> service.inboundChannels().contains(new ChannelId(key, "")));
    }

    private EditPreview.Event preview(String channel, String id) {
        return service.preview(new ChannelId(channel, ""), id, BODY.getBytes(UTF_8), Map.of())
                .events()
                .get(0);
    }

    private RepairResult enter(String channel, String id, String body) {
        return service.enter(new ChannelId(channel, ""), id, body.getBytes(UTF_8), Map.of(), "erika", "by phone");
    }

    /**
     * Enters a message, and checks that the given instances receive it, and that the preview listed exactly these
     * instances as receivers.
     */
    private void assertReaches(String channel, String id, String... instances) {
        EditPreview.Event preview = preview(channel, id);

        assertThat(enter(channel, id, BODY)).isInstanceOf(RepairResult.Done.class);

        lab.inbox.messageInState(InboxMessage.ENTERED + id, "DONE");
        assertThat(Stream.of(instances).map(lab::tasks)).containsOnly(1L);
        assertThat(preview.receivers()).map(Subscription::instance).containsExactlyInAnyOrder(instances);
    }

    private void assertRefused(String channel, String body, String why) {
        assertThat(enter(channel, "refused", body)).asString().contains("Refused", why);
        assertThat(lab.inbox.rows("MESSAGE_ID_ = '" + InboxMessage.ENTERED + "refused'"))
                .isEmpty();
    }
}
