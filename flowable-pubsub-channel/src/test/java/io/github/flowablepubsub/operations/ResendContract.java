package io.github.flowablepubsub.operations;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.github.flowablepubsub.inbox.InboxFilter;
import io.github.flowablepubsub.inbox.InboxMessage;
import io.github.flowablepubsub.lab.InboxTable.Row;
import io.github.flowablepubsub.lab.Lab;
import io.github.flowablepubsub.lab.Ledger;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Sends discarded messages again, follows the advice for them, and counts the bookings. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class ResendContract {

    private static final String BY_ORDER = "{'key': 'correlationKey'}";

    private final Ledger ledger = new Ledger();
    private final Lab lab;
    private final PubSubInboxService inbox;

    ResendContract(TestDatabase kind) {
        lab = Lab.start(
                kind.create(),
                Map.of("ledger", ledger),
                settings -> settings.setRetentionInterval(Duration.ofSeconds(1)));
        inbox = lab.node.pubsub.inbox();
    }

    @BeforeAll
    void deployProcess() {
        lab.node.deployProcess(Models.definitions(
                "account",
                "<startEvent id=\"start\"/>" + Models.catchEvent("wait") + Models.service("book", "ledger")
                        + Models.flow("start", "wait") + Models.flow("wait", "book") + Models.flow("book", "wait")));
    }

    @AfterAll
    void close() {
        lab.close();
    }

    @Test
    void tenPaymentsAreDiscardedByMistake_andTheirResendsAreBookedOnce() {
        create("ten", BY_ORDER, "");
        List<String> orders = IntStream.range(0, 10).mapToObj(i -> "ten" + i).toList();
        orders.forEach(order -> send("ten", order, 10));
        Lab.eventually("all to wait", () -> count("ten", "WAITING") == 10);
        assertThat(inbox.discardAll(InboxFilter.UNFINISHED.withChannel("ten"), Long.MAX_VALUE, 10, "erika", "a mistake")
                        .done())
                .isEqualTo(10);
        letBodiesBeCleared("ten");
        orders.forEach(order -> lab.startOrder("account", order));

        for (int times = 0; times < 2; times++) {
            orders.forEach(order -> send("ten", order, 10));
        }
        awaitAcks("ten");

        InboxFilter parked = InboxFilter.PARKED.withChannel("ten");
        assertThat(inbox.find(parked, 0, 100).messages()).hasSize(10).allSatisfy(this::assertAdvisesRetry);
        assertThat(orders).extracting(ledger::of).containsOnly(List.of());
        inbox.retrySelected(parked, inbox.select(parked, false).ids(), null, "erika", "still needed");
        Lab.eventually("all to be delivered", () -> count("ten", "DONE") == 10);

        orders.forEach(order -> send("ten", order, 10));
        replay("ten");
        assertThat(rows("ten")).hasSize(20);
        assertThat(orders).extracting(ledger::of).containsOnly(List.of(10));
    }

    /** These channels ignore a repeat's content, so even resends that differ are parked only once. */
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            value = {
                "ignoring | {'key': 'correlationKey', 'onConflict': 'ignore'}",
                "event-id | {'key': 'attribute:flowable-event-id'}"
            })
    void aResendWithOtherContentIsParkedOnce(String name, String deduplication) {
        create(name, deduplication, "");
        discardBySql(stored(name, 10, "WAITING"));
        lab.startOrder("account", name);

        Row resend = stored(name, 11, "PARKED");
        send(name, name, 12);
        awaitAcks(name);
        assertAdvisesRetry(message(resend));
        retry(resend);
        send(name, name, 13);
        awaitAcks(name);

        assertThat(rows(name)).hasSize(2);
        assertThat(ledger.of(name)).containsExactly(11);
    }

    @Test
    void redeliveriesOfADiscardedMessage_andRepeatsOfAnyOther_areDropped() {
        create("healthy", BY_ORDER, "");
        discard(stored("healthy", 10, "WAITING"));
        lab.startOrder("account", "healthy");
        lab.startOrder("account", "paid");
        for (int times = 0; times < 2; times++) {
            send("healthy", "paid", 10);
            send("healthy", "early", 10);
        }
        Lab.eventually("the delivery", () -> count("healthy", "DONE") == 1);

        replay("healthy");
        letBodiesBeCleared("healthy");
        replay("healthy");

        assertThat(rows("healthy")).extracting(Row::state).containsExactly("DISCARDED", "DONE", "WAITING");
        assertThat(ledger.of("healthy")).isEmpty();
        assertThat(ledger.of("paid")).containsExactly(10);
    }

    @Test
    void discardingTheResendTooSilencesFurtherOnes() {
        create("unwanted", BY_ORDER, "");
        discard(stored("unwanted", 10, "WAITING"));
        lab.startOrder("account", "unwanted");
        discard(stored("unwanted", 10, "PARKED"));

        send("unwanted", "unwanted", 10);
        awaitAcks("unwanted");

        assertThat(rows("unwanted")).extracting(Row::state).containsExactly("DISCARDED", "DISCARDED");
        assertThat(ledger.of("unwanted")).isEmpty();
    }

    @Test
    void theResendOfADiscardedConflictIsShownBesideTheDeliveredMessage() {
        create("instalment", BY_ORDER, "");
        lab.startOrder("account", "instalment");
        Row first = stored("instalment", 10, "DONE");
        discard(stored("instalment", 20, "PARKED"));

        Row resend = stored("instalment", 20, "PARKED");

        Diagnosis diagnosis = inbox.diagnose(resend.id()).orElseThrow();
        assertThat(diagnosis.cause()).contains("which was delivered");
        assertThat(diagnosis.copies()).extracting(Diagnosis.Copy::row).containsExactly(first.id());
        retry(resend);
        send("instalment", "instalment", 10);
        send("instalment", "instalment", 20);
        awaitAcks("instalment");
        assertThat(rows("instalment")).hasSize(3);
        assertThat(ledger.of("instalment")).containsExactly(10, 20);
    }

    @Test
    void anEditedResendIsDelivered_andBlocksRepeatsOfBothContents() {
        create("edited", BY_ORDER, "");
        discard(stored("edited", 10, "WAITING"));
        lab.startOrder("account", "edited");
        Row resend = stored("edited", 10, "PARKED");

        inbox.editAndRetry(
                message(resend).seen(), Models.completion("edited", 11).getBytes(UTF_8), Map.of(), "erika", "wrong");

        lab.inbox.messageInState(resend.messageId(), "DONE");
        send("edited", "edited", 10);
        send("edited", "edited", 11);
        awaitAcks("edited");
        assertThat(rows("edited")).hasSize(2);
        assertThat(ledger.of("edited")).containsExactly(11);
    }

    @Test
    void aDeliveredResendBlocksRepeatsAfterTheDiscardedMessageHasLeftTheWindow() {
        create("window", BY_ORDER, "");
        Row discarded = stored("window", 10, "WAITING");
        discard(discarded);
        lab.startOrder("account", "window");
        retry(stored("window", 10, "PARKED"));
        lab.inbox.sql("update FLW_PUBSUB_INBOX set FINISHED_AT_ = FINISHED_AT_ - interval '90' day where ID_ = "
                + discarded.id());
        Lab.eventually("its removal", () -> inbox.get(discarded.id()).isEmpty());

        send("window", "window", 10);
        awaitAcks("window");

        assertThat(rows("window")).hasSize(1);
        assertThat(ledger.of("window")).containsExactly(10);
    }

    @Test
    void aFilteredMessageCanBeReplayedOnceItsBodyIsCleared() {
        create("filtered", BY_ORDER, ", 'eventFilter': [{'path': '/shop'}]");
        lab.startOrder("account", "filtered");
        Row filtered = stored("filtered", 10, "DISCARDED");
        deploy("filtered", BY_ORDER, "");
        replay("filtered");
        assertThat(rows("filtered")).as("while it can be retried").hasSize(1);

        letBodiesBeCleared("filtered");
        assertThat(inbox.diagnose(filtered.id()).orElseThrow().nextStep()).contains("replay");
        replay("filtered");

        lab.inbox.messageInState(filtered.messageId(), "DONE");
        replay("filtered");
        assertThat(rows("filtered")).extracting(Row::state).containsExactly("DISCARDED", "DONE");
        assertThat(ledger.of("filtered")).containsExactly(10);
    }

    @Test
    void aClearedMessageThatWasFilteredWithItsKeyDoesNotSwallowAResend() {
        create("refiltered", BY_ORDER, "");
        Row first = stored("refiltered", 10, "WAITING");
        deploy("refiltered", BY_ORDER, ", 'eventFilter': [{'path': '/shop'}]");
        Lab.eventually("its retry", () -> inbox.retry(message(first).seen(), "erika") instanceof RepairResult.Done);
        lab.inbox.messageInState(first.messageId(), "DISCARDED");
        letBodiesBeCleared("refiltered");
        deploy("refiltered", BY_ORDER, "");
        lab.startOrder("account", "refiltered");

        retry(stored("refiltered", 10, "PARKED"));

        replay("refiltered");
        assertThat(ledger.of("refiltered")).containsExactly(10);
        assertThat(count("refiltered", "OPEN") + count("refiltered", "DONE")).isOne();
    }

    private void assertAdvisesRetry(InboxMessage resend) {
        assertThat(resend.reason()).isEqualTo("DUPLICATE_CONFLICT");
        assertThat(resend.error()).contains("sent again", "discarded", "Retry");
        Diagnosis diagnosis = inbox.diagnose(resend.id()).orElseThrow();
        assertThat(diagnosis.cause()).contains("which was discarded");
        assertThat(diagnosis.nextStep()).startsWith("Still needed: retry this one");
    }

    private void retry(Row row) {
        assertThat(inbox.retry(message(row).seen(), "erika")).isInstanceOf(RepairResult.Done.class);
        lab.inbox.messageInState(row.messageId(), "DONE");
    }

    private void discard(Row row) {
        Lab.eventually(
                "the discard",
                () -> inbox.discard(message(row).seen(), "erika", "a mistake") instanceof RepairResult.Done);
    }

    private void discardBySql(Row row) {
        String statement = DocumentedSqlTest.page().get("discard").replace("ID_ = 1", "ID_ = " + row.id());
        Lab.eventually("the discard", () -> lab.inbox.sql(statement) == 1);
    }

    private void letBodiesBeCleared(String channel) {
        String discarded = "CHANNEL_KEY_ = '" + channel + "' and STATE_ = 'DISCARDED'";
        lab.inbox.sql("update FLW_PUBSUB_INBOX set FINISHED_AT_ = FINISHED_AT_ - interval '2' day where " + discarded);
        Lab.eventually(
                "the bodies to be cleared",
                () -> lab.inbox.rows(discarded + " and CLEARED_ = 0").isEmpty());
    }

    /** Has Pub/Sub deliver all messages again, with their ids and publish times, as after a seek. */
    private void replay(String channel) {
        awaitAcks(channel);
        lab.server.redeliver(channel + "-sub");
        awaitAcks(channel);
    }

    private void awaitAcks(String channel) {
        lab.server.awaitEmpty(channel + "-sub", Duration.ofMinutes(1));
    }

    /** Publishes a message for the order that is named like the channel. */
    private Row stored(String channel, int amount, String state) {
        return lab.inbox.messageInState(send(channel, channel, amount), state);
    }

    private String send(String channel, String order, int amount) {
        Map<String, String> attributes = channel.equals("event-id") ? Map.of("flowable-event-id", order) : Map.of();
        return lab.publish(channel, ByteString.copyFromUtf8(Models.completion(order, amount)), attributes);
    }

    private InboxMessage message(Row row) {
        return inbox.get(row.id()).orElseThrow();
    }

    private void create(String channel, String deduplication, String more) {
        lab.server.createSubscription(channel + "-sub", lab.server.createTopic(channel));
        deploy(channel, deduplication, more);
    }

    private void deploy(String channel, String deduplication, String more) {
        String file =
                Models.channel(channel, channel + "-sub", "{'deduplication': " + deduplication + "}", Lab.FIXED, more);
        lab.node.redeployEvents(Map.of(channel + ".channel", file.replace('\'', '"')));
    }

    private long count(String channel, String state) {
        return rows(channel).stream().filter(row -> row.state().equals(state)).count();
    }

    private List<Row> rows(String channel) {
        return lab.inbox.rows("CHANNEL_KEY_ = '" + channel + "'");
    }
}
