package io.github.flowablepubsub.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.flowablepubsub.inbox.ChannelId;
import io.github.flowablepubsub.lab.InboxTable;
import io.github.flowablepubsub.operations.retention.Retention;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/**
 * Tests that retention first clears the bodies of finished rows and later deletes the rows, measuring their age by the
 * database's clock.
 */
interface RetentionContract {

    InboxFixture fixture();

    /**
     * Runs one retention batch, which clears bodies after one hour and deletes rows after five hours. Returns the
     * number of affected rows.
     */
    private int step(ChannelId channel) {
        return new Retention(fixture().transactions, List.of()).step(channel, Duration.ofHours(1), Duration.ofHours(5));
    }

    private void set(ChannelId channel, String values, String where) {
        fixture()
                .inbox
                .sql("update FLW_PUBSUB_INBOX set " + values + " where CHANNEL_KEY_ = '" + channel.key() + "' and "
                        + where);
    }

    private void finishedHoursAgo(ChannelId channel, int hours) {
        set(channel, "FINISHED_AT_ = CURRENT_TIMESTAMP - interval '" + hours + "' hour", "1 = 1");
    }

    private List<InboxTable.Row> rows(ChannelId channel) {
        return fixture().inbox.rows("CHANNEL_KEY_ = '" + channel.key() + "'");
    }

    // Regression test for eventuate-tram-core#46
    @Test
    default void onlyFinishedRowsPastTheirRetentionAreClearedAndRemoved() {
        ChannelId channel = fixture().newChannel();
        long done = fixture().stored(channel, "done", "done", "e");
        long parked = fixture().stored(channel, "parked", "parked", "e");
        long waiting = fixture().waiting(channel, "waiting", "e", null);
        fixture().call(session -> session.inbox().addMatchKeys(waiting, "e", List.of("c")));
        set(channel, "STATE_ = 'DONE'", "ID_ = " + done);
        set(channel, "STATE_ = 'PARKED'", "ID_ = " + parked);
        // An unfinished row stays, whatever its other columns contain.
        set(channel, "LAST_ERROR_ = 'quotes the body'", "1 = 1");
        finishedHoursAgo(channel, 2);
        assertThat(step(channel)).isEqualTo(1);
        InboxTable.Row slim = fixture().row(done);
        assertThat(slim.payload()).isNull();
        assertThat(slim.bytes()).isNull();
        assertThat(slim.attributes()).isEqualTo("{}");
        assertThat(slim.error()).isNull();
        assertThat(fixture().row(parked).payload()).isEqualTo("body of parked");
        assertThat(step(channel)).as("cleared already").isZero();
        finishedHoursAgo(channel, 6);
        assertThat(step(channel)).isEqualTo(1);
        assertThat(rows(channel)).extracting(InboxTable.Row::id).containsExactlyInAnyOrder(waiting, parked);
        // If a row was discarded with plain SQL, retention also deletes its leftover rows in FLW_PUBSUB_MATCH_KEY.
        set(channel, "STATE_ = 'DISCARDED'", "ID_ = " + waiting);
        assertThat(step(channel)).isEqualTo(1);
        assertThat(fixture().database.count("FLW_PUBSUB_MATCH_KEY", "INBOX_ID_ = " + waiting))
                .isZero();
    }

    @Test
    default void aLockedRowIsSkippedAndDoesNotBlockRetention() throws SQLException {
        ChannelId channel = fixture().newChannel();
        long held = fixture().stored(channel, "held", "held", "e");
        fixture().stored(channel, "free", "free", "e");
        set(channel, "STATE_ = 'DONE'", "1 = 1");
        finishedHoursAgo(channel, 6);
        try (Connection other = fixture().database.source().getConnection();
                Statement lock = other.createStatement()) {
            other.setAutoCommit(false);
            lock.execute("select ID_ from FLW_PUBSUB_INBOX where ID_ = " + held + " for update");
            assertThat(step(channel)).isEqualTo(1);
            assertThat(rows(channel)).extracting(InboxTable.Row::id).containsExactly(held);
            assertThat(step(channel)).isZero();
            other.rollback();
        }
        assertThat(step(channel)).isEqualTo(1);
        assertThat(rows(channel)).isEmpty();
    }

    @Test
    default void aLaneRowIsRemovedOnlyIfItIsOldUnlockedAndHasNoUnfinishedMessages() throws SQLException {
        ChannelId channel = fixture().newChannel();
        for (String key : List.of("idle", "locked", "young", "unfinished")) {
            fixture().stored(channel, key, key, "e");
        }
        set(channel, "STATE_ = 'DONE'", "ORDER_KEY_ <> 'unfinished'");
        Retention retention = new Retention(fixture().transactions, List.of());
        retention.tidyLanes(channel, "");
        assertThat(lockRows(channel)).as("none is a day old").hasSize(4);
        fixture()
                .inbox
                .sql("update FLW_PUBSUB_LANE set CREATED_AT_ = CURRENT_TIMESTAMP - interval '2' day"
                        + " where CHANNEL_KEY_ = '" + channel.key() + "' and ORDER_KEY_ <> 'young'");
        try (Connection worker = fixture().database.source().getConnection();
                Statement lock = worker.createStatement()) {
            worker.setAutoCommit(false);
            worker.setTransactionIsolation(Connection.TRANSACTION_READ_COMMITTED);
            lock.execute("select * from FLW_PUBSUB_LANE where CHANNEL_KEY_ = '" + channel.key()
                    + "' and CHANNEL_TENANT_ID_ = '' and ORDER_KEY_ = 'locked' for update");
            assertThat(retention.tidyLanes(channel, "")).as("last page").isEmpty();
            assertThat(lockRows(channel)).containsExactly("locked", "unfinished", "young");
            worker.rollback();
        }
        retention.tidyLanes(channel, "");
        assertThat(lockRows(channel)).containsExactly("unfinished", "young");
    }

    private List<String> lockRows(ChannelId channel) {
        return fixture()
                .database
                .strings("select ORDER_KEY_ from FLW_PUBSUB_LANE where CHANNEL_KEY_ = '" + channel.key()
                        + "' order by ORDER_KEY_");
    }

    @Test
    default void oneStatementFindsTheChannelsWithRowsToClearOrRemove() {
        List<ChannelId> channels = List.of(
                fixture().newChannel(), fixture().newChannel(), fixture().newChannel());
        for (int cleared = 0; cleared < 2; cleared++) {
            long row = fixture().stored(channels.get(cleared), "1", "key", "event");
            fixture()
                    .inbox
                    .sql("update FLW_PUBSUB_INBOX set STATE_ = 'DONE', FINISHED_AT_ = RECEIVED_AT_, CLEARED_ = "
                            + cleared + " where ID_ = " + row);
        }
        long hour = TimeUnit.HOURS.toMicros(1);
        assertThat(due(channels, 0, hour)).containsExactly(channels.get(0));
        assertThat(due(channels, hour, 0)).containsExactly(channels.get(1));
    }

    private List<ChannelId> due(List<ChannelId> channels, long withBody, long cleared) {
        return fixture().call(session -> session.cleanup()
                .dueForRetention(channels.stream()
                        .map(channel -> new CleanupMapper.Ages(channel, withBody, cleared))
                        .toList()));
    }
}
