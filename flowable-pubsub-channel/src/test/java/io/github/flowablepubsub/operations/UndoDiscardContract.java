package io.github.flowablepubsub.operations;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.flowablepubsub.inbox.MessageState;
import io.github.flowablepubsub.inbox.WaitingInstance;
import io.github.flowablepubsub.lab.Lab;
import java.io.IOException;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Follows "Undo a discard" in docs/operations.md, and counts the bookings. */
public interface UndoDiscardContract {

    Lab lab();

    private int undo(long row) throws IOException {
        String statement = DocumentedSqlTest.page().get("undo-discard");
        assertThat(statement).contains("ID_ = 1");
        return lab().inbox.sql(statement.replace("ID_ = 1", "ID_ = " + row));
    }

    private void set(long row, String columns) {
        assertThat(lab().inbox.sql("update FLW_PUBSUB_INBOX set " + columns + " where ID_ = " + row))
                .isOne();
    }

    private static void retry(Payments payments, long row) {
        assertThat(payments.inbox.retry(payments.seen(row), "erika", null)).isInstanceOf(RepairResult.Done.class);
        payments.awaitDelivery(row);
    }

    /** Discards a waiting message, and lets retention clear its body. */
    private long discardedLongAgo(Payments payments, String order) {
        long row = payments.publish(order, "first", "WAITING");
        payments.discard(row);
        set(row, "FINISHED_AT_ = FINISHED_AT_ - interval '2' day");
        Lab.eventually("cleared", () -> payments.message(row).cleared());
        return row;
    }

    @Test
    default void undoParksADiscardedMessageAgain_andItsRetryIsBookedOnce() throws IOException {
        Payments payments = new Payments(lab(), "undo-one");
        long row = payments.publish("A", "first", "WAITING");
        payments.discard(row);
        String order = payments.startOrder("A");
        lab().server.redeliver("undo-one-sub");
        Lab.eventually("the redelivery is dropped", () -> payments.message(row).duplicates() > 0);

        assertThat(undo(row)).isOne();

        Lab.eventually("its dead-letter job", () -> new Jobs(lab()).count(row) == 1);
        assertThat(payments.seen(row).state()).isEqualTo(MessageState.PARKED);
        assertThat(payments.bookings(order)).isZero();
        retry(payments, row);
        assertThat(undo(row)).as("a delivered message").isZero();
        assertThat(payments.bookings(order)).isOne();
        assertThat(payments.inbox.timeline(row).entries())
                .anyMatch(entry -> entry instanceof Timeline.Received received
                        && received.row() == row
                        && received.duplicates() > 0);
    }

    @Test
    default void undoAlsoWorksForAHeldBackMessage_andForOneWithoutAReason() throws IOException {
        Payments payments = new Payments(lab(), "undo-reasons");
        long withoutReason = payments.publish("A", "first", "WAITING");
        payments.nextPayment();
        long heldBack = payments.publish("A", "second", "WAITING");
        payments.discard(heldBack);
        payments.discard(withoutReason);
        // As for a message that was discarded before its first delivery attempt.
        set(withoutReason, "REASON_ = null, ATTEMPTS_ = 0");
        String order = payments.startOrder("A");

        for (long row : List.of(withoutReason, heldBack)) {
            assertThat(undo(row)).isOne();
            Lab.eventually("its dead-letter job", () -> new Jobs(lab()).count(row) == 1);
            assertThat(payments.inbox.explain(row)).anyMatch(sentence -> sentence.contains("until you retry"));
            retry(payments, row);
        }

        assertThat(payments.bookings(order)).isEqualTo(2);
    }

    @Test
    default void undoOfABulkDiscardTakesOnlyTheRowsOfThatUserAndTime() throws IOException {
        Payments payments = new Payments(lab(), "undo-many");
        // A day in the future, so that retention leaves the rows alone.
        String day = LocalDate.now(ZoneOffset.UTC).plusDays(2).toString();
        List<String> discards = List.of(
                "12:01:00', FINISHED_BY_ = 'erika'",
                "12:04:00', FINISHED_BY_ = 'erika'",
                "11:59:00', FINISHED_BY_ = 'erika'",
                "12:06:00', FINISHED_BY_ = 'erika'",
                "12:01:00', FINISHED_BY_ = 'max'",
                "12:01:00', FINISHED_BY_ = null");
        long[] rows = new long[discards.size()];
        for (int i = 0; i < rows.length; i++) {
            payments.nextPayment();
            rows[i] = payments.publish("A" + i, "first", "WAITING");
            payments.discard(rows[i]);
            set(rows[i], "FINISHED_AT_ = '" + day + " " + discards.get(i));
        }
        String statement = DocumentedSqlTest.page()
                .get("undo-discard")
                .replaceFirst(".*$", DocumentedSqlTest.page().get("undo-discard-many"));

        assertThat(lab().inbox.sql(statement.replace("2026-01-31", day))).isEqualTo(2);

        assertThat(payments.settled(rows))
                .containsExactly("PARKED", "PARKED", "DISCARDED", "DISCARDED", "DISCARDED", "DISCARDED");
        assertThat(undo(rows[5])).as("a discard by policy").isZero();
        for (int i = 0; i < 2; i++) {
            String order = payments.startOrder("A" + i);
            retry(payments, rows[i]);
            assertThat(payments.bookings(order)).isOne();
        }
    }

    @Test
    default void undoLeavesAClearedMessage_whoseStandInIsBookedOnceAfterARetry() throws IOException {
        Payments payments = new Payments(lab(), "undo-stand-in");
        long discarded = discardedLongAgo(payments, "A");
        String order = payments.startOrder("A");
        assertThat(undo(discarded)).isZero();

        long standIn = payments.publish("A", "stand-in", "PARKED");

        assertThat(payments.inbox.diagnose(standIn).orElseThrow().nextStep())
                .startsWith("Still needed: retry this one");
        retry(payments, standIn);
        long resend = payments.publish("A", "first", "PARKED");
        assertThat(payments.inbox.diagnose(resend).orElseThrow().nextStep())
                .startsWith("Same event, and a copy reached the right instance: discard this one");
        payments.discard(resend);
        assertThat(payments.bookings(order)).isOne();
    }

    @Test
    default void undoLeavesAClearedMessage_whoseEntryIsBookedOnceAfterARetry() {
        Payments payments = new Payments(lab(), "undo-entry");
        discardedLongAgo(payments, "A");
        String order = payments.startOrder("A");
        WaitingInstance wait = payments.inbox.search(order).waiting().stream()
                .filter(each -> each.instance().equals(order))
                .findFirst()
                .orElseThrow();
        MessageDraft draft = payments.inbox
                .draft(order, wait.subscription(), null, Map.of("text", "P-0"))
                .orElseThrow();

        RepairResult entered = payments.inbox.enter(
                draft.channel(), draft.id(), draft.body().getBytes(UTF_8), draft.attributes(), "erika", "discarded");

        assertThat(entered).isEqualTo(new RepairResult.Done(entered.id(), MessageState.PARKED));
        retry(payments, entered.id());
        assertThat(payments.bookings(order)).isOne();
    }
}
