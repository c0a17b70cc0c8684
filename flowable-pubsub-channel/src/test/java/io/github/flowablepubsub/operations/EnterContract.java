package io.github.flowablepubsub.operations;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import io.github.flowablepubsub.inbox.AuditEntry;
import io.github.flowablepubsub.inbox.ChannelId;
import io.github.flowablepubsub.inbox.ChannelPause;
import io.github.flowablepubsub.inbox.InboxMessage;
import io.github.flowablepubsub.inbox.MessageState;
import io.github.flowablepubsub.inbox.WaitingInstance;
import io.github.flowablepubsub.lab.Lab;
import io.github.flowablepubsub.lab.Models;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.stream.IntStream;
import org.flowable.engine.ProcessEngine;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests how an operator manually enters a message in place of the publisher's "real" message, which has not arrived.
 */
public interface EnterContract {

    Lab lab();

    private PubSubInboxService service() {
        return lab().node.pubsub.inbox();
    }

    /**
     * Deploys an event, a channel and a process, all named {@code key}, and starts an instance that waits for the
     * event.
     */
    private WaitingInstance waitFor(String key, String event, String policy, String detection, String more) {
        lab().server.createTopic(key);
        lab().server.createSubscription(key + "-sub", key);
        String channel = Models.channel(key, key + "-sub", policy, detection, more);
        lab().node
                .deployEvents(
                        Map.of(key + ".event", event.replace('\'', '"'), key + ".channel", channel.replace('\'', '"')));
        lab().node.deployProcess(Models.chain(key, Models.catchEvent("wait", key), Models.userTask("invoice")));
        Lab.eventually("deployed", () -> service().inboundChannels().contains(new ChannelId(key, "")));
        return service().search(lab().startOrder(key, key + "-1")).waiting().get(0);
    }

    private WaitingInstance waitFor(String key, String policy) {
        return waitFor(key, Models.event(key), policy, "{'fixedValue': '" + key + "'}", "");
    }

    private MessageDraft draft(WaitingInstance wait, Map<String, String> values) {
        return service()
                .draft(wait.instance(), wait.subscription(), new ChannelId(wait.event(), ""), values)
                .orElseThrow();
    }

    private RepairResult enter(MessageDraft draft) {
        return enter(draft, draft.body());
    }

    private RepairResult enter(MessageDraft draft, String body) {
        return service()
                .enter(draft.channel(), draft.id(), body.getBytes(UTF_8), draft.attributes(), "erika", "by phone");
    }

    private InboxMessage delivered(RepairResult result) {
        assertThat(result).isInstanceOf(RepairResult.Done.class);
        Lab.eventually(
                "delivered", () -> service().get(result.id()).orElseThrow().state() == MessageState.DONE);
        return service().get(result.id()).orElseThrow();
    }

    @Test
    default void concurrentSubmitsEnterAMessageOnce_andTheLateRealMessageRefersToTheEntry() {
        WaitingInstance wait = waitFor("once", "{'buffer': {'timeToLive': 'PT2H'}}");
        MessageDraft draft = draft(wait, Map.of("text", "confirmed"));
        assertThat(draft.ifRealMessageComes()).contains("it is not delivered", "2 hours", "parked");
        assertThat(enter(draft, "{")).asString().contains("Refused", "can't be read");
        assertThat(enter(draft(wait, Map.of("auftragId", "once-2")))).asString().contains("No instance waits");
        assertThatThrownBy(() -> service().enter(draft.channel(), draft.id(), new byte[0], Map.of(), "erika", " "))
                .hasMessageContaining("reason is missing");
        assertThat(lab().inbox.rows("CHANNEL_KEY_ = 'once'")).isEmpty();

        Executor ownThread = click -> new Thread(click).start();
        List<CompletableFuture<RepairResult>> clicks = IntStream.range(0, 3)
                .mapToObj(
                        i -> CompletableFuture.supplyAsync(() -> enter(draft, draft.body() + " ".repeat(i)), ownThread))
                .toList();
        List<RepairResult> accepted = clicks.stream()
                .map(CompletableFuture::join)
                .filter(result -> !(result instanceof RepairResult.Refused))
                .toList();

        assertThat(accepted).hasSize(1);
        InboxMessage entered = delivered(accepted.get(0));
        assertThat(enter(draft)).asString().contains("already entered, as row " + entered.id());
        assertThat(lab().inbox.rows("CHANNEL_KEY_ = 'once'")).hasSize(1);
        assertThat(lab().tasks(wait.instance())).isEqualTo(1);
        assertThat(entered.entered()).isTrue();
        assertThat(service().diagnose(entered.id()).orElseThrow().cause())
                .contains("This message was entered by erika");
        assertThat(service().search("once-1").entries())
                .filteredOn(Timeline.Action.class::isInstance)
                .map(entry -> ((Timeline.Action) entry).audit())
                .extracting(AuditEntry::action, AuditEntry::actor, AuditEntry::why)
                .containsExactly(tuple("ENTER", "erika", "by phone"));
        assertThat(service().draft(wait.instance(), wait.subscription(), null, Map.of()))
                .isEmpty();

        long real = lab().inbox
                .messageInState(lab().publish("once", Models.completion("once-1", 1)), "WAITING")
                .id();
        Lab.eventually("named", () -> entered.id()
                .equals(service().diagnose(real).orElseThrow().enteredInstead()));
    }

    /** Starts an order that waits for two instalments, and returns its first wait. */
    private WaitingInstance waitForInstalments(String key) {
        waitFor(key, "{}");
        lab().node
                .deployProcess(Models.chain(
                        key,
                        Models.catchEvent("first", key),
                        Models.catchEvent("second", key),
                        Models.userTask("paid")));
        return service().search(lab().startOrder(key, key + "-2")).waiting().get(0);
    }

    @Test
    default void aDraftedEntryIsRefusedOnceItsWaitHasEnded_unlessTheOperatorSetsItsMessageId() {
        WaitingInstance wait = waitForInstalments("gone");
        MessageDraft draft = draft(wait, Map.of());
        lab().complete("gone", "gone-2", "DONE");

        assertThat(enter(draft)).asString().contains("Refused", "has ended");

        delivered(service()
                .enter(draft.channel(), "ticket-7", draft.body().getBytes(UTF_8), Map.of(), "erika", "the second"));
        assertThat(lab().tasks(wait.instance())).isEqualTo(1);
    }

    @Test
    default void enteringAMessageIsRefusedWhileThePublishersMessageIsInTheInboxUndelivered() {
        MessageDraft draft = draft(waitForInstalments("stored"), Map.of());
        service().pause(draft.channel(), ChannelPause.Scope.DELIVERY, "erika", "check");
        long real = lab().complete("stored", "stored-2", "OPEN").id();

        assertThat(enter(draft)).asString().contains("Refused", "is open (row " + real);
        service().park(service().get(real).orElseThrow().seen(), "erika", "wrong");
        service().resume(draft.channel(), "erika", null);
        assertThat(enter(draft)).asString().contains("Refused", "is parked (row " + real);

        service().discard(service().get(real).orElseThrow().seen(), "erika", "wrong");
        delivered(enter(draft));
    }

    @Test
    default void anEnteredMessageIsParkedIfTheRealMessageReachesTheInstanceFirst() {
        WaitingInstance wait = waitForInstalments("overtaken");
        lab().channel("overtaking", "{}", "{'fixedValue': 'overtaken'}".replace('\'', '"'));
        MessageDraft draft = draft(wait, Map.of());
        service().pause(draft.channel(), ChannelPause.Scope.DELIVERY, "erika", "check");
        long entered = enter(draft).id();
        lab().complete("overtaking", "overtaken-2", "DONE");

        service().resume(draft.channel(), "erika", null);

        Lab.eventually(
                "settled", () -> service().get(entered).orElseThrow().state().isOutOfQueue());
        assertThat(service().get(entered).orElseThrow())
                .extracting(InboxMessage::state, InboxMessage::reason)
                .containsExactly(MessageState.PARKED, "SUBSCRIPTION_GONE");
        assertThat(lab().tasks(wait.instance())).isZero();
    }

    /**
     * Starts an instance that waits at a non-interrupting boundary event, and creates the user task {@code book} for
     * each message.
     */
    private WaitingInstance waitWithoutEnd(String key, String value) {
        waitFor(key, "{}");
        String boundary = "<boundaryEvent id=\"paid\" attachedToRef=\"open\" cancelActivity=\"false\">"
                + Models.eventOf(key).replace("${auftragId}", value) + "</boundaryEvent>";
        lab().node
                .deployProcess(Models.definitions(
                        key,
                        Models.chainOf("<receiveTask id=\"open\"/>")
                                + boundary
                                + Models.userTask("book")
                                + Models.flow("paid", "book")));
        return service().search(lab().startOrder(key, key + "-2")).waiting().get(0);
    }

    @ParameterizedTest
    @CsvSource({"known, ${auftragId}, known-2", "computed, ${auftragId.toUpperCase()}, COMPUTED-2"})
    default void atANonInterruptingEvent_anEntryIsRefusedIfAMessageWasDeliveredSinceItWasDrafted(
            String name, String value, String key) {
        WaitingInstance wait = waitWithoutEnd(name, value);
        MessageDraft draft = draft(wait, Map.of("auftragId", key));
        long real = lab().complete(name, key, "DONE").id();

        assertThat(enter(draft)).asString().contains("Refused", "was delivered", "row " + real);
        assertThat(lab().tasks(wait.instance())).isEqualTo(1);

        delivered(enter(draft(wait, Map.of("auftragId", key))));
        assertThat(lab().tasks(wait.instance())).isEqualTo(2);
    }

    @Test
    default void atANonInterruptingEvent_anEntryIsRefusedIfADelayedMessageWasDeliveredSinceItWasDrafted() {
        WaitingInstance wait = waitWithoutEnd("older", "${auftragId}");
        lab().channel("delayed", "{}", "{\"fixedValue\": \"older\"}");
        ChannelId delayed = new ChannelId("delayed", "");
        Lab.eventually("deployed", () -> service().inboundChannels().contains(delayed));
        service().pause(delayed, ChannelPause.Scope.DELIVERY, "erika", "check");
        var older = lab().complete("delayed", "older-2", "OPEN");
        lab().complete("older", "older-2", "DONE");
        MessageDraft draft = draft(wait, Map.of());
        assertThat(draft(wait, Map.of()).id()).isEqualTo(draft.id());

        service().resume(delayed, "erika", null);
        lab().done(older);

        assertThat(enter(draft)).asString().contains("Refused", "row " + older.id());
        assertThat(lab().tasks(wait.instance())).isEqualTo(2);
    }

    @Test
    default void atANonInterruptingEvent_anEntryThatTheRealMessageOvertakesIsParked() {
        WaitingInstance wait = waitWithoutEnd("passed", "${auftragId}");
        lab().channel("passing", "{}", "{\"fixedValue\": \"passed\"}");
        MessageDraft draft = draft(wait, Map.of());
        service().pause(draft.channel(), ChannelPause.Scope.DELIVERY, "erika", "check");
        long entered = enter(draft).id();
        lab().complete("passing", "passed-2", "DONE");

        service().resume(draft.channel(), "erika", null);

        Lab.eventually(
                "settled", () -> service().get(entered).orElseThrow().state().isOutOfQueue());
        assertThat(lab().tasks(wait.instance())).isEqualTo(1);
        InboxMessage parked = service().get(entered).orElseThrow();
        assertThat(parked.reason()).isEqualTo("SUBSCRIPTION_GONE");
        assertThat(service().discard(parked.seen(), "erika", "it came")).isInstanceOf(RepairResult.Done.class);
    }

    /**
     * Starts an instance that waits in a loop and creates a user task for each message. Returns the instance's first
     * wait.
     */
    private WaitingInstance waitInLoop(String key, String options) {
        waitFor(key, Models.event(key), "{}", "{'fixedValue': '" + key + "'}", options);
        String steps = Models.chainOf(Models.catchEvent("wait", key), Models.userTask("booked"));
        lab().node.deployProcess(Models.definitions(key, steps + Models.flow("wait", "wait")));
        return service().search(lab().startOrder(key, key + "-2")).waiting().get(0);
    }

    private void redeploy(String key, String options) {
        String channel = Models.channel(key, key + "-sub", "{}", "{'fixedValue': '" + key + "'}", options);
        lab().node.deployEvents(Map.of(key + ".channel", channel.replace('\'', '"')));
    }

    private InboxMessage settled(String messageId) {
        String where = "MESSAGE_ID_ = '" + messageId + "' and STATE_ in ('DONE', 'PARKED', 'DISCARDED')";
        Lab.eventually("settled", () -> !lab().inbox.rows(where).isEmpty());
        return service().get(lab().inbox.rows(where).get(0).id()).orElseThrow();
    }

    @ParameterizedTest
    @ValueSource(strings = {"sifted", "keyless", "retyped"})
    default void aRetryParksAMessageThatMayHaveBeenEntered(String key) {
        WaitingInstance wait = waitInLoop(key, key.equals("sifted") ? ", 'eventFilter': [{'path': '/auftragId'}]" : "");
        String body = "{\"order_id\": \"" + key + "-2\"}";
        InboxMessage first = settled(lab().publish(key, body));
        InboxMessage second = settled(lab().publish(key, body));
        InboxMessage entered = delivered(enter(draft(wait, Map.of())));
        InboxMessage third = settled(lab().publish(key, body));

        redeploy(key, ", 'mapping': {'fields': {'auftragId': ['/auftragId', '/order_id']}}");
        for (InboxMessage each : List.of(first, second, third)) {
            if (key.equals("retyped")) {
                service()
                        .editAndRetry(
                                each.seen(),
                                body.replace("order_id", "auftragId").getBytes(UTF_8),
                                Map.of(),
                                "erika",
                                "key");
            } else {
                service().retry(each.seen(), "erika");
            }
            settled(each.messageId());
        }

        assertThat(lab().tasks(wait.instance())).as("the entry").isOne();
        assertThat(settled(third.messageId()).error()).contains("real message", "row " + entered.id());
        assertThat(settled(first.messageId()).error()).contains("row " + entered.id(), "may have stood in");
        Diagnosis diagnosis = service().diagnose(first.id()).orElseThrow();
        assertThat(diagnosis.enteredInstead()).isEqualTo(entered.id());
        assertThat(diagnosis.nextStep())
                .contains(
                        "Same event, and a copy reached the right instance: discard all undelivered copies",
                        "Separate events, such as two instalments: retry this one");
        service().discard(settled(first.messageId()).seen(), "erika", "entered");
        delivered(service().retry(settled(second.messageId()).seen(), "erika"));
        delivered(service().retry(settled(third.messageId()).seen(), "erika"));
        settled(lab().publish(key, "{\"auftragId\": \"" + key + "-2\", \"text\": \"later\"}"));
        assertThat(lab().tasks(wait.instance())).isEqualTo(4);
    }

    @Test
    default void aRetriedFilteredMessageIsAConflictIfAnOperatorEnteredAMessageForItsKeyMeanwhile() {
        WaitingInstance wait = waitInLoop("culled", ", 'mapping': {'required': ['text']}");
        String real = lab().publish("culled", "{\"auftragId\": \"culled-2\"}");
        InboxMessage unreadable = settled(real);
        redeploy("culled", ", 'eventFilter': [{'path': '/shop'}]");
        service().retry(unreadable.seen(), "erika");
        InboxMessage filtered = settled(real);
        delivered(enter(draft(wait, Map.of())));

        redeploy("culled", "");
        service().retry(filtered.seen(), "erika");

        assertThat(settled(real).reason()).isEqualTo("DUPLICATE_CONFLICT");
        assertThat(lab().tasks(wait.instance())).isOne();
    }

    @Test
    default void theDraftOfAnEntryMarksRequiredFields_andValidationErrorsDoNotBlameThePublisher() {
        MessageDraft draft = draft(
                waitFor(
                        "needs",
                        Models.event("needs"),
                        "{}",
                        "{'fixedValue': 'needs'}",
                        ", 'mapping': {'required': ['text']}"),
                Map.of());

        assertThat(enter(draft)).asString().contains("required field text").doesNotContain("publisher");
        assertThat(enter(draft, "{")).asString().contains("can't be read").doesNotContain("publisher");
        assertThat(draft.fields()).map(MessageDraft.Field::required).containsExactly(true, true);
    }

    @Test
    default void aSecondEntryIsRefusedUntilTheUndeliveredFirstEntryIsDiscarded() {
        WaitingInstance wait = waitFor("again", "{'deduplication': {'key': 'correlationKey'}}");
        ChannelId channel = new ChannelId("again", "");
        service().pause(channel, ChannelPause.Scope.DELIVERY, "erika", "check");
        long wrong = enter(draft(wait, Map.of("text", "wrong"))).id();
        assertThat(enter(draft(wait, Map.of("text", "right")))).isInstanceOf(RepairResult.Refused.class);

        service().discard(service().get(wrong).orElseThrow().seen(), "erika", "wrong");
        RepairResult right = enter(draft(wait, Map.of("text", "right")));
        service().resume(channel, "erika", null);
        delivered(right);
    }

    @Test
    default void aDiscardedEntryDoesNotBlockTheRealMessage() {
        WaitingInstance wait =
                waitFor("undone", "{'deduplication': {'key': 'correlationKey', 'onConflict': 'ignore'}}");
        ChannelId channel = new ChannelId("undone", "");
        service().pause(channel, ChannelPause.Scope.DELIVERY, "erika", "check");
        long wrong = enter(draft(wait, Map.of("text", "wrong"))).id();
        service().discard(service().get(wrong).orElseThrow().seen(), "erika", "wrong");
        service().resume(channel, "erika", null);

        lab().complete("undone", "undone-1", "DONE");
    }

    @Test
    default void anEnteredMessageCarriesTheTenantOfTheWaitingInstance_andReachesOnlyThatTenant() {
        lab().server.createTopic("leased");
        lab().server.createSubscription("leased-sub", "leased");
        String detection = ", 'channelEventTenantIdDetection': {'jsonPointerExpression': '/meta/tenant'}";
        String channel = Models.channel("leased", "leased-sub", "{}", "{'fixedValue': 'leased'}", detection);
        lab().node.deployEvents(Map.of("leased.channel", channel.replace('\'', '"')));
        String north = startInTenant("north", "leased");
        String south = startInTenant("south", "leased");
        Lab.eventually("deployed", () -> service().inboundChannels().contains(new ChannelId("leased", "")));

        InboxMessage entered = delivered(enter(draft(
                service().search(south).waiting().stream()
                        .filter(wait -> wait.instance().equals(south))
                        .findFirst()
                        .orElseThrow(),
                Map.of())));

        assertThat(entered.tenantId()).isEqualTo("south");
        assertThat(List.of(lab().tasks(north), lab().tasks(south))).containsExactly(0L, 1L);
    }

    private String startInTenant(String tenant, String key) {
        ProcessEngine engine = lab().node.engine;
        lab().node
                .events()
                .createDeployment()
                .tenantId(tenant)
                .addString(key + ".event", Models.event(key))
                .deploy();
        engine.getRepositoryService()
                .createDeployment()
                .tenantId(tenant)
                .addString(
                        key + ".bpmn20.xml",
                        Models.chain(key, Models.catchEvent("wait", key), Models.userTask("invoice")))
                .deploy();
        return engine.getRuntimeService()
                .startProcessInstanceByKeyAndTenantId(key, Map.of("auftragId", key + "-1"), tenant)
                .getId();
    }

    @Test
    default void theDraftOfAnEntryPutsEachFieldAtTheBodyPathOrAttributeThatTheChannelReads() {
        WaitingInstance wait = waitFor(
                "mapped",
                """
                {'key': 'mapped', 'payload': [{'name': 'auftragId', 'type': 'string', 'correlationParameter': true},
                  {'name': 'cents', 'type': 'long'}, {'name': 'paid', 'type': 'boolean'}, {'name': 'lines', 'type': 'json'},
                  {'name': 'source', 'type': 'string', 'header': true}, {'name': 'id', 'type': 'string'}]}
                """,
                "{}",
                "{'fixedValue': 'mapped'}",
                ", 'messageIdOutputName': 'id', 'mapping': {'root': '/data', 'fields': {'auftragId': '/order/a~1b'}}");
        Map<String, String> values =
                Map.of("cents", "9007199254740993", "paid", "true", "lines", "[1.10]", "source", "<phone>");
        MessageDraft draft = draft(wait, values);

        assertThat(draft.body())
                .isEqualToIgnoringWhitespace(
                        "{'order': {'a/b': 'mapped-1'}, 'data': {'cents': 9007199254740993, 'paid': true, 'lines': [1.10]}}"
                                .replace('\'', '"'));
        assertThat(draft.attributes()).isEqualTo(Map.of("source", "<phone>"));
        assertThatThrownBy(() -> draft(wait, Map.of("lines", "[1] x"))).hasMessageContaining("lines must be JSON");
        assertThatThrownBy(() -> draft(wait, Map.of("id", "1"))).hasMessageContaining("has no field id");
        assertThatThrownBy(() -> draft(wait, Map.of("cents", "1,50"))).hasMessageContaining("cents must be a whole");
        assertThat(enter(draft(wait, Map.of("paid", "maybe")))).asString().contains("Refused", "paid");
        delivered(enter(draft));
    }

    @Test
    default void theDraftOfAnEntryIsPrefilledToPassTheEventFilter_andUsesEachFieldsFirstMappingPath() {
        WaitingInstance wait = waitFor(
                "filtered",
                Models.event("filtered"),
                "{}",
                "{'jsonField': 'type'}",
                """
                , 'eventKeyAttribute': 'kind', 'mapping': {'fields': {'auftragId': ['/order/id', '/order_id']}},
                'eventFilter': [{'path': '/order/state', 'in': ['PAID', 'SETTLED']}, {'path': '/order'},
                  {'path': 'attribute:kind', 'in': ['other', 'filtered']}, {'path': 'attribute:source'}]
                """);
        MessageDraft draft = draft(wait, Map.of());

        assertThat(draft.body())
                .isEqualToIgnoringWhitespace(
                        "{'order': {'state': 'PAID', 'id': 'filtered-1'}, 'type': 'filtered'}".replace('\'', '"'));
        assertThat(enter(draft, draft.body().replace("PAID", "OPEN")))
                .asString()
                .contains("/order/state is none of");
        delivered(enter(draft));
    }

    @Test
    default void noBodyIsDraftedForAnXmlChannel_butABodyThatTheOperatorTypesIsDelivered() {
        WaitingInstance wait =
                waitFor("typed", Models.event("typed"), "{}", "{'fixedValue': 'typed'}", ", 'deserializerType': 'xml'");
        MessageDraft draft = draft(wait, Map.of());

        assertThat(draft.problem()).contains("format xml");
        delivered(enter(draft, "<done><auftragId>typed-1</auftragId></done>"));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            textBlock =
                    """
            conflict | {'deduplication': {'key': 'correlationKey'}} | parked as a conflict
            auto     | {}                                           | it is not delivered: the first message
            none     | {'deduplication': {'key': 'none'}}           | is parked as a conflict if a receiver waits
            direct   | {'ack': 'afterCorrelation'}                  | nacked
            field    | {'deduplication': {'key': 'payload:text'}}   | you have entered its value of text, it is parked
            eventId  | {'deduplication': {'key': 'attribute:flowable-event-id'}} | flowable-event-id, it is dropped
            """)
    default void theDraftOfAnEntrySaysWhatHappensIfThePublishersMessageArrivesLater(
            String key, String policy, String outcome) {
        MessageDraft draft = draft(waitFor(key, policy), Map.of());
        assertThat(draft.ifRealMessageComes()).contains(outcome);
        InboxMessage entered = delivered(enter(draft));

        if (key.equals("conflict")) {
            long real = lab().inbox
                    .messageInState(lab().publish(key, Models.completion("conflict-1", 1)), "PARKED")
                    .id();
            assertThat(service().diagnose(real).orElseThrow().enteredInstead()).isEqualTo(entered.id());
        }
    }
}
