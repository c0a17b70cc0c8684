package io.github.flowablepubsub.store;

import static io.github.flowablepubsub.lab.Lab.eventually;
import static io.github.flowablepubsub.lab.Models.chain;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.flowablepubsub.inbox.ChannelId;
import io.github.flowablepubsub.inbox.InboxMessage;
import io.github.flowablepubsub.lab.InboxTable.Row;
import io.github.flowablepubsub.lab.Lab;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.flowable.engine.ManagementService;
import org.flowable.engine.delegate.JavaDelegate;
import org.flowable.task.api.Task;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a channel recognizes as a repeat if it names no deduplication key. Each delivery starts one booking. */
@Tag("extended")
class DefaultDeduplicationTest {
    private static final AtomicBoolean FAILS = new AtomicBoolean();
    private static final JavaDelegate STEP = execution -> {
        if (FAILS.getAndSet(false)) {
            throw new IllegalStateException("the ledger is closed");
        }
    };
    private static final Lab LAB = Lab.start(TestDatabase.POSTGRES, Map.of("step", STEP));
    private static final AtomicInteger NAMES = new AtomicInteger();
    private static final Map<String, String> SENT = Map.of("flowable-event-id", "7-1700000000000");

    /** The name of this test's topic, inbound channel, event and booking process. */
    private final String name = "paid" + NAMES.incrementAndGet();

    @AfterAll
    static void close() {
        LAB.close();
    }

    private void deploy(String policy) {
        deployEvent(name);
        LAB.channel(name, policy, "{\"fixedValue\": \"" + name + "\"}");
    }

    private static void deployEvent(String event) {
        LAB.node.deployProcess(Models.definitions(
                event,
                """
                <startEvent id="start"><extensionElements>
                  <flowable:eventType>%s</flowable:eventType>
                  <flowable:eventOutParameter source="text" target="text"/>
                </extensionElements></startEvent>
                """
                                .formatted(event)
                        + Models.flow("start", "book")
                        + Models.userTask("book")));
        LAB.node.deployEvents(Map.of(event + ".event", Models.event(event)));
    }

    /** Deploys a process that sends this test's event to this test's topic. */
    private void deploySender(String taskContent) {
        LAB.node.deployEvents(Map.of(
                "out.channel",
                "{\"key\": \"%sOut\", \"channelType\": \"outbound\", \"type\": \"pubsub\", \"topic\": \"%s\"}"
                        .formatted(name, name)));
        String send = Models.sendTask("send", name, name + "Out", "")
                .replace("</serviceTask>", taskContent + "</serviceTask>");
        LAB.node.deployProcess(chain(name + "Sender", send, Models.service("step", "step")));
    }

    private String publish(String text, Map<String, String> attributes) {
        return publishBody("{\"auftragId\": \"A-1\", \"text\": \"" + text + "\"}", attributes);
    }

    /** Publishes a message, and waits until the channel has acked it. */
    private String publishBody(String body, Map<String, String> attributes) {
        String id = LAB.server.publish(name, body, attributes);
        eventually("acked", () -> LAB.server.stats(name + "-sub").unacked() == 0);
        return id;
    }

    /** Returns the texts that were booked, once no message is left to deliver. */
    private List<Object> bookings() {
        eventually(
                "settled",
                () -> LAB.server.stats(name + "-sub").unacked() == 0
                        && LAB.inbox
                                .rows("CHANNEL_KEY_ = '" + name + "' and STATE_ in ('OPEN', 'WAITING')")
                                .isEmpty());
        return LAB.node.engine.getTaskService().createTaskQuery().processDefinitionKey(name).list().stream()
                .map(Task::getProcessInstanceId)
                .map(instance -> LAB.variable(instance, "text"))
                .toList();
    }

    private static InboxMessage.Seen seen(Row row) {
        return LAB.node.pubsub.inbox().get(row.id()).orElseThrow().seen();
    }

    private static Row conflict(String messageId) {
        Row row = LAB.inbox.messageInState(messageId, "PARKED");
        assertThat(row.reason()).isEqualTo("DUPLICATE_CONFLICT");
        return row;
    }

    private static Map<String, String> binary(String source, String id) {
        return Map.of("ce-specversion", "1.0", "ce-type", "paid", "ce-source", source, "ce-id", id);
    }

    private static String envelope(String source, String id) {
        return """
                {"specversion": "1.0", "type": "paid", "source": "%s", "id": "%s", "auftragId": "A-1", "text": "30"}
                """
                .formatted(source, id);
    }

    @ParameterizedTest
    @ValueSource(strings = {"afterStore", "afterCorrelation"})
    void aRetriedSendJobIsBookedOnce(String ack) {
        deploy("{\"ack\": \"" + ack + "\"}");
        deploySender("");
        FAILS.set(true);
        String sender = LAB.startOrder(name + "Sender", "A-1");
        ManagementService jobs = LAB.node.engine.getManagementService();
        eventually(
                "failed",
                () -> jobs.createTimerJobQuery().processInstanceId(sender).count() == 1);

        jobs.moveTimerToExecutableJob(jobs.createTimerJobQuery()
                .processInstanceId(sender)
                .singleResult()
                .getId());

        eventually("published again", () -> LAB.server.published(name).size() == 2);
        assertThat(bookings()).containsExactly("send");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void theEqualSendsOfALoopAreAllBooked(boolean sequential) {
        deploy("{}");
        deploySender("<multiInstanceLoopCharacteristics isSequential=\"" + sequential
                + "\"><loopCardinality>2</loopCardinality></multiInstanceLoopCharacteristics>");

        String sender = LAB.startOrder(name + "Sender", "A-1");

        eventually("ended", () -> LAB.database.count("ACT_RU_EXECUTION", "PROC_INST_ID_ = '" + sender + "'") == 0);
        assertThat(bookings()).containsExactly("send", "send");
    }

    @Test
    void aForwardedIdWithOtherContentIsParked_andARetryBooksIt() {
        deploy("{}");
        publish("30", SENT);
        Row second = conflict(publish("70", SENT));
        assertThat(bookings()).containsExactly("30");

        LAB.node.pubsub.inbox().retry(seen(second), "operator");
        LAB.done(second);
        publish("30", SENT);
        publish("70", SENT);

        assertThat(bookings()).containsExactlyInAnyOrder("30", "70");
    }

    @Test
    void aRepeatWithOtherContentIsParked_andADiscardLeavesOneBooking() {
        deploy("{}");
        publish("30 at noon", SENT);
        Row repeat = conflict(publish("30 at night", SENT));

        LAB.node.pubsub.inbox().discard(seen(repeat), "operator", "the same payment");
        Row resend = conflict(publish("30 at night", SENT)); // the first resend after a discard is parked once more
        LAB.node.pubsub.inbox().discard(seen(resend), "operator", "the same payment");
        publish("30 at night", SENT);

        assertThat(bookings()).containsExactly("30 at noon");
        assertThat(LAB.inbox.rows("CHANNEL_KEY_ = '" + name + "'"))
                .extracting(Row::state)
                .containsExactlyInAnyOrder("DONE", "DISCARDED", "DISCARDED");
    }

    @Test
    void aForwardedIdOnTwoKindsOfReplyIsNoConflict() {
        deployEvent(name);
        deployEvent(name + "Late");
        LAB.channel(name, "{}", "{\"jsonField\": \"type\"}");

        for (String event : List.of(name, name + "Late")) {
            String body = "{\"type\": \"" + event + "\", \"auftragId\": \"A-1\", \"text\": \"30\"}";
            LAB.inbox.messageInState(publishBody(body, SENT), "DONE");
        }
    }

    @Test
    void aCloudEventIsIdentifiedByItsSourceAndId_inBinaryMode() {
        deploy("{}");
        publish("30", binary("//bank", "1"));
        publish("30", binary("//bank", "1"));
        assertThat(bookings()).hasSize(1);

        publish("30", binary("//bank", "2"));
        publish("30", binary("//shop", "1"));
        conflict(publish("35", binary("//bank", "1")));
        assertThat(bookings()).containsExactly("30", "30", "30");
    }

    @Test
    void aCloudEventIsIdentifiedByItsSourceAndId_inStructuredMode() {
        deploy("{}");
        publishBody(envelope("//bank", "1"), Map.of());
        publishBody(envelope("//bank", "1"), Map.of());
        assertThat(bookings()).hasSize(1);

        publishBody(envelope("//bank", "2"), Map.of());
        publishBody(envelope("//shop", "1"), Map.of());
        conflict(publish("30", binary("//bank", "1")));
        assertThat(bookings()).hasSize(3);
    }

    @Test
    void aCloudEventsOwnIdCountsInsteadOfForwardedAttributes() {
        deploy("{}");

        for (String id : List.of("1", "2")) {
            publish("30", Map.of("ce-source", "//bank", "ce-id", id, "flowable-event-id", "7"));
            publishBody(envelope("//shop", id), binary("//billing", "7"));
        }

        assertThat(bookings()).hasSize(4);
    }

    @Test
    void messagesWithoutACompleteIdAreAllBooked() {
        deploy("{}");

        for (int copy = 0; copy < 2; copy++) {
            String amount = "3" + copy;
            publish(amount, Map.of());
            publish(amount, Map.of("flowable-event-id", " "));
            publish(amount, Map.of("ce-id", "1"));
            publishBody(envelope("//bank", ""), Models.newEvent());
            publishBody(envelope("//bank", "1").replace("specversion", "version"), Models.newEvent());
        }

        assertThat(bookings()).hasSize(10);
    }

    @ParameterizedTest
    @ValueSource(strings = {"none", "attribute:paymentId"})
    void aConfiguredKeySwitchesBothIdsOff(String key) {
        deploy("{\"deduplication\": {\"key\": \"" + key + "\"}}");

        for (int copy = 0; copy < 2; copy++) {
            publish("3" + copy, SENT);
            publish("3" + copy, binary("//bank", "1"));
            publishBody(envelope("//bank", "2"), Models.newEvent());
        }

        assertThat(bookings()).hasSize(6);
    }

    @Test
    void theRealMessageConflictsWithAnEntryThatHasItsId() {
        deploy("{}");
        byte[] body = "{\"auftragId\": \"A-1\", \"text\": \"30 by phone\"}".getBytes(StandardCharsets.UTF_8);
        LAB.node.pubsub.inbox().enter(new ChannelId(name, ""), "phone", body, SENT, "operator", "confirmed by phone");

        conflict(publish("30", SENT));

        assertThat(bookings()).containsExactly("30 by phone");
    }

    @Test
    void repeatsThatCameBeforeTheirEventAreBookedOnce() {
        LAB.channel(name, "{}", "{\"fixedValue\": \"" + name + "\"}");
        LAB.inbox.messageInState(publish("30", SENT), "WAITING");
        LAB.inbox.messageInState(publish("30", SENT), "WAITING");

        deployEvent(name);

        assertThat(bookings()).containsExactly("30");
    }

    /** A channel with {@code none} stores the rows that an earlier release stores without a configured key. */
    @Test
    void aParkedRowWithoutAKeyIsADuplicateOfItsBookedRepeat() {
        LAB.node.deployEvents(Map.of(name + ".event", Models.event(name)));
        String detection = "{\"fixedValue\": \"" + name + "\"}";
        LAB.channel(
                name, "{\"deduplication\": {\"key\": \"none\"}, \"buffer\": {\"timeToLive\": \"PT0S\"}}", detection);
        Row repeated = LAB.inbox.messageInState(publish("30", SENT), "PARKED");
        Row single = LAB.inbox.messageInState(publish("70", Map.of("flowable-event-id", "8")), "PARKED");
        deployEvent(name);
        LAB.node.redeployEvents(Map.of(name + ".channel", Models.channel(name, name + "-sub", "{}", detection, "")));
        LAB.inbox.messageInState(publish("30", SENT), "DONE");

        LAB.node.pubsub.inbox().retry(seen(repeated), "operator");
        LAB.node.pubsub.inbox().retry(seen(single), "operator");

        LAB.inbox.messageInState(repeated.messageId(), "DISCARDED");
        assertThat(bookings()).containsExactlyInAnyOrder("30", "70");
    }
}
