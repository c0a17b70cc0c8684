package io.github.flowablepubsub.store;

import static io.github.flowablepubsub.lab.Lab.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.flowablepubsub.inbox.ChannelId;
import io.github.flowablepubsub.inbox.MessageState;
import io.github.flowablepubsub.inbox.Reason;
import io.github.flowablepubsub.operations.TableState;
import io.github.flowablepubsub.operations.TableState.Snapshot;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The inbox statistics that metrics and health report. */
interface StateContract {

    /** Runs the statistics queries on the inbox table. */
    ExecutorService READER = Executors.newCachedThreadPool(runnable -> {
        Thread thread = new Thread(runnable, "reader");
        thread.setDaemon(true);
        return thread;
    });

    InboxFixture fixture();

    private TableState state(ChannelId... channels) {
        return new TableState(fixture().transactions, () -> List.of(channels), Duration.ofMillis(50), READER);
    }

    @Test
    default void rowsAreCountedByChannelAndState() {
        ChannelId channel = fixture().newChannel();
        ChannelId empty = fixture().newChannel();
        TableState table = state(channel, empty);
        fixture().stored(channel, "o1", "o1", "e");
        fixture().stored(channel, "o2", "o2", "e");
        fixture().waiting(channel, "w", "e", null);
        long parked = fixture().stored(channel, "p", "p", "e");
        fixture().inbox.sql("update FLW_PUBSUB_INBOX set STATE_ = 'PARKED' where ID_ = " + parked);
        Snapshot first = table.look(Duration.ofMinutes(1));
        assertThat(first.at()).isNotNull();
        assertThat(first.rows(channel.key(), MessageState.OPEN)).isEqualTo(2);
        assertThat(first.rows(channel.key(), MessageState.WAITING)).isEqualTo(1);
        assertThat(first.rows(channel.key(), MessageState.PARKED)).isEqualTo(1);
        assertThat(first.rows()).containsEntry(new TableState.Rows(empty.key(), MessageState.OPEN), 0L);
        fixture().inbox.sql("update FLW_PUBSUB_INBOX set STATE_ = 'DONE' where ID_ = " + parked);
        eventually("after plain SQL", () -> table.look().rows(channel.key(), MessageState.PARKED) == 0);
    }

    @Test
    default void rowsOfAnUnknownChannelAreCounted() {
        ChannelId gone = fixture().newChannel();
        TableState table = state();
        assertThat(table.look(Duration.ofMinutes(1)).rows(gone.key(), MessageState.PARKED))
                .isZero();
        long parked = fixture().stored(gone, "p", "p", "e");
        fixture().inbox.sql("update FLW_PUBSUB_INBOX set STATE_ = 'PARKED' where ID_ = " + parked);
        fixture().stored(gone, "o", "o", "e");
        fixture().waiting(gone, "w", "e", null);
        eventually("counted", () -> table.look().rows(gone.key(), MessageState.PARKED) == 1);
        eventually("counted", () -> table.look().rows(gone.key(), MessageState.OPEN) == 1);
        eventually("counted", () -> table.look().rows(gone.key(), MessageState.WAITING) == 1);
    }

    /**
     * Ages are measured by the database's clock. The query also sees the rows of other tests, but those rows are
     * younger.
     */
    @Test
    default void theAgeOfTheOldestRowIsReportedForEachState() {
        ChannelId channel = fixture().newChannel();
        Map<MessageState, Long> rows = Map.of(
                MessageState.OPEN, fixture().stored(channel, "o", "o", "e"),
                MessageState.WAITING, fixture().waiting(channel, "w", "e", null),
                MessageState.PARKED, fixture().stored(channel, "p", "p", "e"));
        fixture()
                .inbox
                .sql("update FLW_PUBSUB_INBOX set STATE_ = 'DONE' where STATE_ in ('WAITING', 'PARKED')"
                        + " and ID_ not in (" + rows.get(MessageState.WAITING) + ")");
        fixture()
                .inbox
                .sql("update FLW_PUBSUB_INBOX set STATE_ = 'PARKED' where ID_ = " + rows.get(MessageState.PARKED));
        fixture()
                .inbox
                .sql("update FLW_PUBSUB_INBOX set RECEIVED_AT_ = '2020-01-01 00:00:00' where CHANNEL_KEY_ = '"
                        + channel.key() + "'");
        TableState table = state(channel);
        Snapshot snapshot = table.look(Duration.ofMinutes(1));
        assertThat(snapshot.oldest(MessageState.OPEN))
                .as("since it is due, not since it came")
                .isLessThan(Duration.ofDays(1));
        assertThat(snapshot.oldest(MessageState.WAITING)).isGreaterThan(Duration.ofDays(1000));
        assertThat(snapshot.oldest(MessageState.PARKED)).isGreaterThan(Duration.ofDays(1000));
        fixture().inbox.sql("update FLW_PUBSUB_INBOX set COPY_OF_ = 1 where ID_ = " + rows.get(MessageState.WAITING));
        eventually(
                "a suspected resend to be left out",
                () -> table.look().oldest(MessageState.WAITING).isZero());
        fixture()
                .inbox
                .sql("update FLW_PUBSUB_INBOX set NEXT_ATTEMPT_ = '2020-01-01 00:00:00' where STATE_ = 'OPEN'"
                        + " and CHANNEL_KEY_ = '" + channel.key() + "'");
        eventually("overdue", () -> table.look().oldest(MessageState.OPEN).toDays() > 1000);
        fixture().inbox.sql("update FLW_PUBSUB_INBOX set STATE_ = 'DONE' where CHANNEL_KEY_ = '" + channel.key() + "'");
        eventually("nothing left", () -> table.look().oldest(MessageState.OPEN).isZero());
    }

    /** The measured age triggers the alert for an order key whose oldest message keeps failing. */
    @Test
    default void theAgeOfAHeldBackRowCountsFromItsPredecessorsFailure() {
        ChannelId channel = fixture().newChannel();
        long failing = fixture().stored(channel, "failing", "key", "e");
        long behind = fixture().stored(channel, "behind", "key", "e");
        fixture()
                .inbox
                .sql("update FLW_PUBSUB_INBOX set NEXT_ATTEMPT_ = '2037-01-01 00:00:00',"
                        + " FAILED_SINCE_ = '2020-01-01 00:00:00' where ID_ = " + failing);
        fixture()
                .inbox
                .sql("update FLW_PUBSUB_INBOX set NEXT_ATTEMPT_ = null, RECEIVED_AT_ = '2000-01-01 00:00:00'"
                        + " where ID_ = " + behind);

        Instant since =
                Instant.now().minus(state(channel).look(Duration.ofMinutes(1)).oldest(MessageState.OPEN));

        assertThat(since).isBetween(Instant.parse("2019-12-30T00:00:00Z"), Instant.parse("2020-01-03T00:00:00Z"));
        fixture().inbox.sql("update FLW_PUBSUB_INBOX set STATE_ = 'DONE' where CHANNEL_KEY_ = '" + channel.key() + "'");
    }

    /**
     * In every case, the inbox row was received in the year 2000. The last two arguments are empty if the row must not
     * count as failing.
     */
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            textBlock =
                    """
            PROCESS_FAILED        | 1 | FAILED_SINCE_ = '2020-06-01', NEXT_ATTEMPT_ = '2037-01-01' | PROCESS_FAILED | 2020
            IN_WORK               | 1 | FAILED_SINCE_ = '2020-06-01'  | PROCESS_FAILED        | 2020
            INFRASTRUCTURE_FAILED | 4 | WAITING_SINCE_ = '2010-06-01' | INFRASTRUCTURE_FAILED | 2000
            IN_WORK               | 4 | WAITING_SINCE_ = null         | INFRASTRUCTURE_FAILED | 2000
            INFRASTRUCTURE_FAILED | 3 | WAITING_SINCE_ = null         |                       |
            IN_WORK               | 4 | WAITING_SINCE_ = '2010-06-01' |                       |
            PROCESS_FAILED        | 0 | FAILED_SINCE_ = '2020-06-01'  |                       |
            """)
    default void theAgeOfAFailingRowIsReported(
            Reason reason, int attempts, String columns, Reason expected, String sinceYear) {
        ChannelId channel = fixture().newChannel();
        long row = fixture().stored(channel, "failing", "key", "e");
        fixture()
                .inbox
                .sql(
                        "update FLW_PUBSUB_INBOX set RECEIVED_AT_ = '2000-06-01', REASON_ = '%s', ATTEMPTS_ = %d, %s where ID_ = %d"
                                .formatted(reason, attempts, columns, row));

        Snapshot snapshot = state(channel).look(Duration.ofMinutes(1));

        fixture().inbox.sql("update FLW_PUBSUB_INBOX set STATE_ = 'DONE' where ID_ = " + row);
        assertThat(snapshot.at()).isNotNull();
        if (expected == null) {
            assertThat(snapshot.failing()).isEmpty();
        } else {
            assertThat(snapshot.failing())
                    .hasSize(1)
                    .hasEntrySatisfying(new TableState.Failures(channel.key(), expected), age -> assertThat(
                                    Instant.now().minus(age).toString())
                            .startsWith(sinceYear));
        }
    }

    /** Each refresh calls the channel supplier, so the supplier can count refreshes and simulate a hanging database. */
    @Test
    default void statisticsAreQueriedOnlyOnDemand_andAHangingQueryBlocksNoCaller() {
        AtomicInteger readings = new AtomicInteger();
        CountDownLatch hangs = new CountDownLatch(1);
        TableState table = new TableState(
                fixture().transactions,
                () -> {
                    if (readings.incrementAndGet() == 2) {
                        StoreContract.await(hangs);
                    }
                    return List.of();
                },
                Duration.ofMillis(50),
                READER);
        try {
            Snapshot first = table.look(Duration.ofMinutes(1));
            assertThat(first.at()).isNotNull();
            assertThat(readings).hasValue(1);
            eventually("hangs", () -> {
                table.look();
                return readings.get() == 2;
            });
            assertThat(table.look()).as("the last values").isSameAs(first);
            assertThat(table.look(Duration.ofMillis(10)))
                    .as("after its patience")
                    .isSameAs(first);
            assertThat(table.away()).as("asked, and no answer").isPositive();
            hangs.countDown();
            eventually("goes on", () -> !table.look().equals(first));
            eventually("answers", () -> table.away().isZero());
        } finally {
            hangs.countDown();
        }
    }
}
