package io.github.flowablepubsub.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.github.flowablepubsub.inbox.ChannelId;
import io.github.flowablepubsub.inbox.MessageState;
import io.github.flowablepubsub.lab.Manual;
import io.github.flowablepubsub.store.InboxMapper.DueFrom;
import io.github.flowablepubsub.store.InboxMapper.DueRow;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests the queries that find the inbox rows due for delivery. They must miss no due row, and only the database's clock
 * decides when a row is due.
 */
public interface DueContract {

    OffsetDateTime LONG_AGO = OffsetDateTime.parse("1990-01-01T00:00:00Z");

    InboxFixture fixture();

    /** Returns the database's current time, read with the same query that the relay uses to load an inbox row. */
    private OffsetDateTime now() {
        ChannelId channel = fixture().newChannel();
        fixture().store(channel, List.of(InboxFixture.message(channel, "clock", "clock")));
        InboxRow row = fixture().head(channel, "clock");
        assertThat(row.nextAttempt()).as("a new row is due").isBeforeOrEqualTo(row.now());
        assertThat(Duration.between(row.nextAttempt(), row.now())).isLessThan(Duration.ofMinutes(1));
        fixture().inbox.sql("delete from FLW_PUBSUB_INBOX where ID_ = " + row.id());
        return row.now();
    }

    private void due(long id, OffsetDateTime at) {
        int attempts = fixture().row(id).attempts();
        RowChange change = RowChange.open(null, at, null, null);
        fixture().call(session -> InboxFixture.change(session, id, attempts, change));
    }

    @Test
    default void theDueQueryReturnsOpenRowsWhoseNextAttemptTimeHasPassed_mostOverdueFirst() {
        ChannelId channel = fixture().newChannel();
        OffsetDateTime now = now();
        due(fixture().stored(channel, "1", "second", "e"), now.minusSeconds(20));
        due(fixture().stored(channel, "2", "first", "e"), now.minusSeconds(30));
        due(fixture().stored(channel, "3", "later", "e"), now.plusHours(1));
        due(fixture().stored(channel, "4", "third", "e"), now.minusNanos(1000));
        fixture().waiting(channel, "5", "e", null);
        fixture().stored(fixture().newChannel(), "1", "other channel", "e");
        assertThat(dueOrderKeys(channel, 10)).containsExactly("first", "second", "third");
        assertThat(dueOrderKeys(channel, 2)).containsExactly("first", "second");
        fixture().inbox.sql("update FLW_PUBSUB_INBOX set STATE_ = 'PARKED' where ORDER_KEY_ = 'first'");
        assertThat(dueOrderKeys(channel, 10)).containsExactly("second", "third");
    }

    private List<String> dueOrderKeys(ChannelId channel, int limit) {
        return due(channel, limit, MessageState.OPEN).stream()
                .map(DueRow::orderKey)
                .toList();
    }

    /** Returns the channel's due rows in this state. */
    private List<DueRow> due(ChannelId channel, int limit, MessageState state) {
        List<DueFrom> channels =
                List.of(new DueFrom(new ChannelId("none", ""), LONG_AGO), new DueFrom(channel, LONG_AGO));
        List<DueRow> due = fixture().call(session -> session.inbox().due(channels, limit));
        assertThat(due).allSatisfy(row -> assertThat(row.lane().channel()).isEqualTo(channel));
        return due.stream()
                .filter(row -> row.state() == state)
                .sorted(Comparator.comparing(DueRow::dueAt))
                .toList();
    }

    @Test
    default void theQueryForDueRowsSkipsRowsThatWereDueBeforeItsLowerTimeBound() {
        ChannelId channel = fixture().newChannel();
        OffsetDateTime now = now();
        due(fixture().stored(channel, "1", "old", "e"), now.minusHours(2));
        due(fixture().stored(channel, "2", "mark", "e"), now.minusHours(1));
        DueFrom mark = new DueFrom(channel, now.minusHours(1));
        List<DueRow> rows = fixture().call(session -> session.inbox().due(List.of(mark), 10));
        assertThat(rows).extracting(DueRow::orderKey).containsExactly("mark");
    }

    /**
     * The node's clock and time zone must not affect which rows are due. The test fails if the time comparison is off
     * by 15 minutes or more.
     */
    @Tag("database-time")
    @Test
    default void theDatabaseClockDecidesWhichRowsAreDue() {
        ChannelId channel = fixture().newChannel();
        long id = fixture().stored(channel, "1", "key", "e");
        OffsetDateTime now = now();
        assertThat(Duration.between(now, OffsetDateTime.now(ZoneOffset.UTC)).abs())
                .as("same machine, whatever the session's zone")
                .isLessThan(Duration.ofMinutes(1));
        due(id, now.plusMinutes(15));
        assertThat(dueOrderKeys(channel, 1)).isEmpty();
        due(id, now.minusMinutes(15));
        assertThat(dueOrderKeys(channel, 1)).containsExactly("key");
        due(id, now.plusMinutes(15));
        fixture().inbox.sql("update FLW_PUBSUB_INBOX set NEXT_ATTEMPT_ = CURRENT_TIMESTAMP where ID_ = " + id);
        assertThat(dueOrderKeys(channel, 1)).as("as an operator writes it").containsExactly("key");
    }

    @Test
    default void iteratingWithNextOrderKeyReturnsEachOrderKeyThatHasOpenRowsOnce() {
        ChannelId channel = fixture().newChannel();
        for (int i = 0; i < 12; i++) {
            fixture().stored(channel, "m" + i, "key" + i % 4, "e");
        }
        fixture().waiting(channel, "waits", "e", null);
        fixture()
                .inbox
                .sql("update FLW_PUBSUB_INBOX set STATE_ = 'DONE' where ORDER_KEY_ = 'key2' and CHANNEL_KEY_ = '"
                        + channel.key() + "'");
        List<String> walked = new ArrayList<>();
        for (String key = next(channel, ""); key != null; key = next(channel, key)) {
            walked.add(key);
        }
        assertThat(walked).containsExactly("key0", "key1", "key3");
    }

    private @Nullable String next(ChannelId channel, String after) {
        return fixture().call(session -> session.inbox().nextOrderKey(channel, after));
    }

    @Test
    default void aWaitingRowIsDueOnceItsNextAttemptTimeIsReached() {
        ChannelId channel = fixture().newChannel();
        long row = fixture().waiting(channel, "1", "e", null);
        assertThat(dueWaiting(channel)).isEmpty();
        fixture().inbox.sql("update FLW_PUBSUB_INBOX set NEXT_ATTEMPT_ = CURRENT_TIMESTAMP where ID_ = " + row);
        assertThat(dueWaiting(channel)).containsExactly(row);
        fixture().inbox.sql("update FLW_PUBSUB_INBOX set STATE_ = 'OPEN' where ID_ = " + row);
        assertThat(dueWaiting(channel)).isEmpty();
    }

    private List<Long> dueWaiting(ChannelId channel) {
        return due(channel, 10, MessageState.WAITING).stream().map(DueRow::id).toList();
    }

    @Test
    default void reopeningAWaitingRowMakesItDue_andClearsItsNoMatchReasonUnlessItHasExpired() {
        ChannelId channel = fixture().newChannel();
        OffsetDateTime now = now();
        long alive = fixture().waiting(channel, "alive", "e", now.plusMinutes(10));
        long over = fixture().waiting(channel, "over", "e", now.minusMinutes(10));
        long open = fixture().stored(channel, "open", "open", "e");
        assertThat((int) fixture().call(session -> session.inbox().open(List.of(alive, over, open))))
                .isEqualTo(2);
        assertThat(fixture().row(alive).reason()).isNull();
        assertThat(fixture().row(over).reason()).isEqualTo("NO_MATCH");
        assertThat(dueOrderKeys(channel, 10)).containsExactlyInAnyOrder("alive", "over", "open");
        assertThat(fixture().head(channel, "alive").expired()).isFalse();
        assertThat(fixture().head(channel, "over").expired()).isTrue();
        assertThat((int) fixture().call(session -> session.inbox().open(List.of(alive))))
                .as("twice")
                .isZero();
    }

    /**
     * The SQL update that the docs give operators for retrying a message must work in every state, even for an expired
     * message.
     */
    @Test
    default void theDocumentedRetrySqlMakesARowDueWhateverItsState() {
        ChannelId channel = fixture().newChannel();
        for (String state : List.of("PARKED", "WAITING", "DONE", "DISCARDED", "OPEN")) {
            long id = fixture().waiting(channel, state, "e", now().minusDays(1));
            fixture().inbox.sql("update FLW_PUBSUB_INBOX set STATE_ = '" + state + "' where ID_ = " + id);
            assertThat(fixture()
                            .inbox
                            .sql(
                                    "UPDATE FLW_PUBSUB_INBOX SET STATE_ = 'OPEN', ATTEMPTS_ = 0, NEXT_ATTEMPT_ = CURRENT_TIMESTAMP WHERE ID_ = "
                                            + id))
                    .isEqualTo(1);
            assertThat(dueOrderKeys(channel, 10)).contains(state);
            InboxRow head = fixture().head(channel, state);
            assertThat(head.expired()).as("it is looked up at least once").isFalse();
            assertThat(head.nextAttempt()).isBeforeOrEqualTo(head.now());
        }
    }

    /** MySQL converts the current time through the session's zone, in which one hour of the year comes twice. */
    @Test
    default void theManualsRetryIsDueAtOnceInBothPassesOfTheRepeatedHour() throws SQLException {
        assumeTrue(fixture().database.kind() == TestDatabase.MARIADB, "Other databases store the instant");
        long row = fixture().stored(fixture().newChannel(), "1", "order", "e");
        String retry = Manual.block("docs/operations.md", "sql: repair").replace("ID_ = 1", "ID_ = " + row);
        try (Connection connection = fixture().database.source().getConnection();
                Statement session = connection.createStatement()) {
            for (String time : List.of("2026-11-01T04:00:00Z", "2026-11-01T05:00:00Z")) { // 01:30 in St. John's
                long now = Instant.parse(time).getEpochSecond();
                session.execute("set timestamp = " + now);

                session.executeUpdate(retry);

                assertThat(fixture()
                                .inbox
                                .count("select floor(unix_timestamp(NEXT_ATTEMPT_)) - " + now
                                        + " from FLW_PUBSUB_INBOX where ID_ = " + row))
                        .as("seconds late at " + time)
                        .isZero();
            }
        }
    }
}
