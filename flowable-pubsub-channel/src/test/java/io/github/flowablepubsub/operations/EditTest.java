package io.github.flowablepubsub.operations;

import static io.github.flowablepubsub.lab.BillingLab.body;
import static io.github.flowablepubsub.lab.BillingLab.soon;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.flowablepubsub.inbox.ChannelId;
import io.github.flowablepubsub.inbox.ChannelPause;
import io.github.flowablepubsub.inbox.InboxMessage;
import io.github.flowablepubsub.inbox.MessageState;
import io.github.flowablepubsub.lab.BillingLab;
import io.github.flowablepubsub.lab.InboxTable;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that a message whose body an operator has edited is ordered and deduplicated like a new message. */
@Tag("one-at-a-time")
@Tag("extended")
class EditTest {

    private static final String BY_KEY = "{'deduplication': {'key': 'correlationKey'}}";

    private final BillingLab lab = new BillingLab(settings -> settings.setSweepInterval(Duration.ofHours(1)));

    @AfterEach
    void close() {
        lab.close();
    }

    @Test
    void anEditedMessageHasItsNewOrderKeyWhenTheEditCommits() {
        ChannelId orders = lab.channel("orders", "{}");
        InboxMessage typo = park(publish("A-l", "first"));
        lab.operator.pause(orders, ChannelPause.Scope.DELIVERY, "erika", "repair");
        lab.start("A-1");

        edit(typo, body("paid", "A-1", "first"));

        assertThat(lab.message(typo.messageId(), "OPEN").orderKey()).isEqualTo("A-1");
        lab.operator.resume(orders, "erika", null);
        lab.message(publish("A-1", "second"), "WAITING");
        assertThat(lab.billed).containsExactly("A-1 first");
    }

    @Test
    void correctingTheKeyOfAWaitingMessageDeliversIt_andReleasesTheMessageItHeldBack() {
        lab.channel("orders", "{}");
        lab.start("A-1");
        InboxMessage typo = lab.message(publish("A-l", "first"), "WAITING");
        String behind = publish("A-l", "second");
        assertThat(lab.message(behind, "WAITING").heldBack()).isTrue();

        assertThat(edit(typo, body("paid", "A-1", "first")))
                .isEqualTo(new RepairResult.Done(typo.id(), MessageState.OPEN));

        lab.message(typo.messageId(), "DONE");
        soon().until(() -> lab.message(behind, "WAITING").reason(), "NO_MATCH"::equals);
        assertThat(lab.billed).containsExactly("A-1 first");
    }

    @ParameterizedTest
    @ValueSource(strings = {"second", "corrected"})
    void anEditedConflictingDuplicateIsDelivered(String text) {
        lab.channel("orders", BY_KEY);
        lab.start("A-1");
        lab.message(publish("A-1", "first"), "DONE");
        lab.start("A-1");
        InboxMessage conflict = lab.message(publish("A-1", "second"), "PARKED");

        edit(conflict, body("paid", "A-1", text));

        soon().untilAsserted(() -> assertThat(lab.billed).containsExactly("A-1 first", "A-1 " + text));
    }

    @Test
    void aParkedConflictingDuplicateCanBeEditedAndRetriedAfterOnConflictIsSetToIgnore() {
        lab.channel("orders", BY_KEY);
        lab.message(publish("A-1", "first"), "WAITING");
        InboxMessage conflict = lab.message(publish("A-1", "second"), "PARKED");
        lab.deploy(
                "orders",
                "{'deduplication': {'key': 'correlationKey', 'onConflict': 'ignore'}}",
                "{'maxOutstandingMessages': 500}");
        soon().until(() -> lab.log.all().contains("INFO Channel orders consumes no more"));

        assertThat(edit(conflict, body("paid", "A-1", "corrected")))
                .isEqualTo(new RepairResult.Done(conflict.id(), MessageState.OPEN));
    }

    @Test
    void aMessageThatIsEditedToEqualADeliveredMessageIsADuplicate() {
        lab.channel("orders", BY_KEY);
        InboxMessage wrong = park(publish("A-1", "wrong"));
        InboxMessage correction = lab.message(publish("A-1", "right"), "PARKED");
        lab.start("A-1");
        lab.operator.retry(correction.seen(), "erika");
        lab.message(correction.messageId(), "DONE");
        lab.start("A-1");

        RepairResult result = edit(wrong, body("paid", "A-1", "right"));

        soon().until(() -> lab.database.rows("OPEN") == 0);
        assertThat(lab.billed).containsExactly("A-1 right");
        assertThat(result).isEqualTo(new RepairResult.Done(wrong.id(), MessageState.DISCARDED));
        assertThat(lab.message(wrong.messageId(), "DISCARDED").error())
                .contains("Duplicate of message " + correction.messageId());
        assertThat(lab.message(publish("A-1", "third"), "PARKED").reason()).isEqualTo("DUPLICATE_CONFLICT");
    }

    @Test
    void aNewMessageThatEqualsAnEditedMessageIsADuplicate() {
        lab.channel("orders", BY_KEY);
        InboxMessage wrong = park(publish("A-1", "wrong"));
        edit(wrong, body("paid", "A-1", "right"));
        lab.message(wrong.messageId(), "WAITING");

        publish("A-1", "right");

        soon().until(() -> lab.stats("orders").unacked() == 0);
        assertThat(lab.inbox.rows()).hasSize(1);
    }

    @Test
    void aMessageEditedIntoAConflictingDuplicateIsParked_andARetryDeliversIt() {
        lab.channel("orders", BY_KEY);
        lab.start("A-1");
        lab.message(publish("A-1", "first"), "DONE");
        lab.start("A-1");
        InboxMessage typo = park(publish("A-l", "other"));

        assertThat(edit(typo, body("paid", "A-1", "other")))
                .isEqualTo(new RepairResult.Done(typo.id(), MessageState.PARKED));

        InboxMessage conflict = lab.message(typo.messageId(), "PARKED");
        assertThat(conflict.reason()).isEqualTo("DUPLICATE_CONFLICT");
        assertThat(conflict.jobId()).isNotNull();
        lab.operator.retry(conflict.seen(), "erika");
        lab.message(typo.messageId(), "DONE");
    }

    @ParameterizedTest
    @ValueSource(strings = {"park", "ignore"})
    void afterAMistypedKeyIsEdited_aNewMessageWithTheOldKeyIsADuplicateOnlyIfItIsAnExactCopy(String onConflict) {
        lab.channel("orders", "{'deduplication': {'key': 'correlationKey', 'onConflict': '" + onConflict + "'}}");
        lab.start("4711");
        InboxMessage typo = park(publish("4712", "mistyped"));
        edit(typo, body("paid", "4711", "mistyped"));
        lab.message(typo.messageId(), "DONE");
        lab.start("4712");

        publish("4712", "real");
        soon().untilAsserted(() -> assertThat(lab.billed).containsExactly("4711 mistyped", "4712 real"));

        publish("4712", "mistyped");
        publish("4712", "real");
        soon().until(() -> lab.stats("orders").unacked() == 0);
        assertThat(lab.inbox.rows()).as("both are copies").hasSize(2);

        publish("4712", "contradicts the real one");
        soon().until(() -> lab.stats("orders").unacked() == 0);
        assertThat(lab.inbox.rows("ID_ > " + typo.id()))
                .extracting(InboxTable.Row::reason)
                .containsExactly(
                        onConflict.equals("park") ? new String[] {null, "DUPLICATE_CONFLICT"} : new String[] {null});
    }

    @Test
    void anEditedMessageWithAnUnchangedDeduplicationKeyStillConflictsWithALaterMessage() {
        lab.channel("orders", BY_KEY);
        InboxMessage wrong = park(publish("A-1", "wrong"));
        edit(wrong, body("paid", "A-1", "right"));

        assertThat(lab.message(publish("A-1", "third"), "PARKED").reason()).isEqualTo("DUPLICATE_CONFLICT");
    }

    private String publish(String order, String text) {
        return lab.server.publish("orders", body("paid", order, text));
    }

    private InboxMessage park(String waiting) {
        lab.operator.park(lab.message(waiting, "WAITING").seen(), "erika", "mistyped");
        return lab.message(waiting, "PARKED");
    }

    private RepairResult edit(InboxMessage message, String body) {
        return lab.operator.editAndRetry(
                message.seen(), body.getBytes(StandardCharsets.UTF_8), Map.of(), "erika", "corrected");
    }
}
