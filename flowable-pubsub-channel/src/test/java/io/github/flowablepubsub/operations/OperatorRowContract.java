package io.github.flowablepubsub.operations;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.github.flowablepubsub.inbox.ChannelId;
import io.github.flowablepubsub.inbox.ErrorText;
import io.github.flowablepubsub.inbox.FilterVerdict;
import io.github.flowablepubsub.inbox.InboxFilter;
import io.github.flowablepubsub.inbox.InboxMessage.Seen;
import io.github.flowablepubsub.inbox.MessageState;
import io.github.flowablepubsub.lab.InboxTable;
import io.github.flowablepubsub.operations.RepairResult.Done;
import io.github.flowablepubsub.operations.RepairResult.NotAsSeen;
import io.github.flowablepubsub.operations.RepairResult.Refused;
import io.github.flowablepubsub.store.InboxFixture;
import io.github.flowablepubsub.store.RowChange;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/**
 * Tests operator actions such as retry and discard on inbox rows. The rows belong to a channel that is not deployed, so
 * the relay does not change them during a test.
 */
public interface OperatorRowContract {

    InboxFixture fixture();

    private PubSubInboxService service() {
        return fixture().node.pubsub.inbox();
    }

    private Seen seen(long row) {
        return service().get(row).orElseThrow().seen();
    }

    private InboxTable.Row row(long id) {
        return fixture().row(id);
    }

    private @Nullable String by(long id) {
        return service().get(id).orElseThrow().finishedBy();
    }

    private long foreign(String channel, String id, String state) {
        long row = fixture().stored(new ChannelId(channel, ""), id, id, "e");
        fixture()
                .inbox
                .sql("update FLW_PUBSUB_INBOX set STATE_ = '" + state
                        + "', ATTEMPTS_ = 1, LAST_ERROR_ = 'old' where ID_ = " + row);
        return row;
    }

    private RepairResult act(String what, long row) {
        return switch (what) {
            case "retry" -> service().retry(seen(row), "erika");
            case "discard" -> service().discard(seen(row), "erika", "not needed");
            case "park" -> service().park(seen(row), "erika", "later");
            default -> service().deliver(seen(row), "4711", "erika");
        };
    }

    private long filtered(String id, @Nullable String condition, String more) {
        long row = foreign("filtering", id, "DISCARDED");
        fixture()
                .inbox
                .sql("update FLW_PUBSUB_INBOX set REASON_ = 'FILTERED', LAST_ERROR_ = '"
                        + FilterVerdict.error(condition).stored() + "'" + more + " where ID_ = " + row);
        return row;
    }

    @Test
    default void aDiscardedMessageCanBeRetriedOnlyIfItWasFilteredAndStillHasItsBody() {
        List<Long> standing = List.of(
                filtered("cleared", "/a has no value", ", CLEARED_ = 1"),
                filtered("operator", "/a has no value", ", FINISHED_BY_ = 'erika'"),
                filtered("bean", null, ""));
        long row = filtered("condition", "/a has no value", "");
        InboxFilter filter = InboxFilter.FILTERED.withChannel("filtering");

        assertThat(standing).allMatch(id -> act("retry", id) instanceof RepairResult.Refused);
        assertThat(List.of("discard", "park", "deliver"))
                .allMatch(what -> act(what, row) instanceof RepairResult.Refused);
        assertThat(service().find(filter, 0, 10).messages()).hasSize(4);
        assertThat(service().select(filter, false).ids()).containsExactly(row);
        assertThat(service().retryAll(filter, 0, 1, "erika").done()).isOne();
        assertThat(seen(row).state()).isEqualTo(MessageState.OPEN);
    }

    /**
     * The expected results, with one line for each initial state. Each cell is {@code action:result}, where the result
     * is the new state in upper case, or else a fragment of the refusal's text.
     */
    String ALLOWED =
            """
            OPEN|retry:due already|discard:DISCARDED|park:PARKED|deliver:only a parked
            BACKOFF|retry:OPEN|discard:DISCARDED|park:PARKED|deliver:only a parked
            WAITING|retry:OPEN|discard:DISCARDED|park:PARKED|deliver:only a parked
            HELD_BACK|retry:held back|discard:DISCARDED|park:PARKED|deliver:only a parked
            PARKED|retry:OPEN|discard:DISCARDED|park:parked already|deliver:knows no channel
            DONE|retry:final|discard:final|park:final|deliver:final
            DISCARDED|retry:final|discard:final|park:final|deliver:final
            """;

    @Test
    default void retryDiscardParkAndDeliverAreAcceptedOrRefusedDependingOnTheMessagesState() {
        for (String line : ALLOWED.lines().toList()) {
            String[] cells = line.split("\\|", -1);
            for (int i = 1; i < cells.length; i++) {
                String what = cells[i].substring(0, cells[i].indexOf(':'));
                check(cells[0], what, cells[i].substring(what.length() + 1));
            }
        }
    }

    private void check(String name, String what, String expected) {
        String state = name.equals("BACKOFF") ? "OPEN" : name.equals("HELD_BACK") ? "WAITING" : name;
        long row = foreign("foreign", name + what, state);
        fixture().inbox.sql("update FLW_PUBSUB_INBOX set REASON_ = 'NO_MATCH' where ID_ = " + row);
        if (name.equals("BACKOFF")) {
            fixture()
                    .inbox
                    .sql("update FLW_PUBSUB_INBOX set NEXT_ATTEMPT_ = timestamp '2037-01-01 00:00:00' where ID_ = "
                            + row);
        } else if (name.equals("HELD_BACK")) {
            fixture().inbox.sql("update FLW_PUBSUB_INBOX set REASON_ = 'HELD_BACK' where ID_ = " + row);
        }
        RepairResult result = act(what, row);
        InboxTable.Row after = row(row);
        if (expected.equals(expected.toUpperCase(Locale.ROOT))) {
            assertThat(result).as(name + " " + what).isEqualTo(new Done(row, MessageState.valueOf(expected)));
            assertThat(after.state()).isEqualTo(expected);
            assertThat(after.attempts()).isEqualTo(what.equals("retry") ? 0 : 1);
            assertThat(by(row)).isEqualTo("erika");
            String error = what.equals("discard")
                    ? "Discarded: not needed" + (name.equals("HELD_BACK") ? " ‖ old" : ". Before: old")
                    // Parking drops a held-back row's old error, which may come from a failed process and quote the
                    // body.
                    : "Parked by hand: later" + (name.equals("HELD_BACK") ? "" : ". Before: old");
            assertThat(after.error()).isEqualTo(what.equals("retry") ? "old" : error);
        } else {
            assertThat(result).as(name + " " + what).isInstanceOf(Refused.class);
            assertThat(((Refused) result).why()).contains(expected);
            assertThat(after.state()).isEqualTo(state);
            assertThat(by(row)).isNull();
        }
    }

    @Test
    default void anActionOnAMessageThatChangedSinceTheOperatorReadItReturnsNotAsSeen() {
        long row = foreign("foreign2", "a", "PARKED");
        Seen seen = seen(row);
        fixture().inbox.sql("update FLW_PUBSUB_INBOX set ATTEMPTS_ = 2 where ID_ = " + row);
        assertThat(service().discard(seen, "erika", "gone")).isEqualTo(new NotAsSeen(row, MessageState.PARKED));
        fixture().inbox.sql("update FLW_PUBSUB_INBOX set ATTEMPTS_ = 1, STATE_ = 'DONE' where ID_ = " + row);
        assertThat(service().retry(seen, "erika")).isEqualTo(new NotAsSeen(row, MessageState.DONE));
        assertThat(service().deliver(seen, "x", "erika")).isEqualTo(new NotAsSeen(row, MessageState.DONE));
        fixture().inbox.sql("delete from FLW_PUBSUB_INBOX where ID_ = " + row);
        assertThat(service().retry(seen, "erika")).isEqualTo(new NotAsSeen(row, null));
        assertThatThrownBy(() -> service().retry(seen, " ")).hasMessageContaining("The actor is missing");
        assertThatThrownBy(() -> service().discard(seen, "erika", "")).hasMessageContaining("The reason is missing");
    }

    /**
     * A row can change between the service's read and its SQL update, so the update's WHERE clause must detect the
     * change.
     */
    @Test
    default void noStatementUpdatesARowThatChangedSinceItWasRead() {
        long row = foreign("foreign5", "d", "PARKED");
        Seen seen = seen(row);
        List<Seen> others = List.of(
                new Seen(row, MessageState.WAITING, 1, seen.nextAttempt()),
                new Seen(row, MessageState.PARKED, 2, seen.nextAttempt()),
                new Seen(
                        row,
                        MessageState.PARKED,
                        1,
                        Objects.requireNonNull(seen.nextAttempt()).plusNanos(1000)),
                new Seen(row, MessageState.PARKED, 1, null));
        for (Seen other : others) {
            assertThat(changed(other)).as(other.toString()).isZero();
        }
        assertThat(row(row).state()).isEqualTo("PARKED");
        fixture().inbox.sql("update FLW_PUBSUB_INBOX set NEXT_ATTEMPT_ = null where ID_ = " + row);
        assertThat(changed(seen)).isZero();
        assertThat(changed(seen(row)))
                .as("opened, it can't be discarded as the parked one that it was")
                .isEqualTo(1);
    }

    private int changed(Seen seen) {
        RowChange open = RowChange.open(null, seen.nextAttempt(), null, ErrorText.ofDetails("e"));
        RowChange discard = RowChange.discarded(null, ErrorText.ofDetails("e"));
        return fixture()
                .call(session -> session.inbox().change(seen, 1, open, "erika", 0)
                        + session.inbox().change(seen, 1, discard, "erika", 0));
    }

    @Test
    default void ofAConcurrentRetryAndDiscardOfOneMessageExactlyOneSucceeds() throws Exception {
        CyclicBarrier together = new CyclicBarrier(2);
        for (int i = 0; i < 10; i++) {
            long row = foreign("foreign3", "b" + i, i % 2 == 0 ? "PARKED" : "WAITING");
            Seen seen = seen(row);
            Future<RepairResult> one = fixture().elsewhere(() -> {
                together.await();
                return service().retry(seen, "erika");
            });
            Future<RepairResult> other = fixture().elsewhere(() -> {
                together.await();
                return service().discard(seen, "kermit", "gone");
            });
            List<RepairResult> results = List.of(one.get(60, TimeUnit.SECONDS), other.get(60, TimeUnit.SECONDS));
            assertThat(results).filteredOn(Done.class::isInstance).hasSize(1);
            assertThat(results).filteredOn(NotAsSeen.class::isInstance).hasSize(1);
            boolean retried = results.get(0) instanceof Done;
            assertThat(row(row).state()).isEqualTo(retried ? "OPEN" : "DISCARDED");
            assertThat(by(row)).isEqualTo(retried ? "erika" : "kermit");
        }
    }

    @Test
    default void manualParkingDropsAnErrorThatMayQuoteTheBody() {
        long row = foreign("foreign4", "c", "OPEN");
        fixture()
                .inbox
                .sql("update FLW_PUBSUB_INBOX set REASON_ = 'PROCESS_FAILED', LAST_ERROR_ = 'Secret' where ID_ = "
                        + row);
        assertThat(act("park", row)).isInstanceOf(Done.class);
        assertThat(row(row).error()).isEqualTo("Parked by hand: later");
        assertThat(row(row).reason()).isEqualTo("PARKED_BY_OPERATOR");
    }
}
