package io.github.flowablepubsub.server.interleavings;

import io.github.flowablepubsub.server.helpers.InboxTables;
import io.github.flowablepubsub.server.helpers.StoredOutcome;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.sql.Timestamp;
import java.time.Duration;
import java.util.List;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/** Reads all rows of the inbox, which holds only the messages of one run, makes single rows due, and lets time pass for all. */
record InboxRows(DataSource database) {

    /**
     * Only a delivery attempt can tell whether a message has a receiver if it has no match key (a look-up), waits for
     * an instance to end ({@code +}), or may be a BPMN message.
     */
    private static final String SELECT =
            """
            select i.ID_, i.MESSAGE_ID_, i.CHANNEL_KEY_, i.CHANNEL_TENANT_ID_, i.ORDER_KEY_, i.EVENT_KEY_,
                i.STATE_, i.REASON_, i.LAST_ERROR_, i.TRIGGERED_,
                case when i.STATE_ <> 'WAITING' or i.REASON_ <> 'NO_MATCH' or i.EXPIRES_AT_ <= current_timestamp(6)
                    or not exists (select 1 from FLW_PUBSUB_MATCH_KEY k where k.INBOX_ID_ = i.ID_)
                    or exists (select 1 from FLW_PUBSUB_MATCH_KEY k where k.INBOX_ID_ = i.ID_ and k.CONFIGURATION_ = '+')
                    or exists (select 1 from ACT_RU_EVENT_SUBSCR s where s.EVENT_TYPE_ = 'message')
                    or exists (select 1 from FLW_PUBSUB_MATCH_KEY k join ACT_RU_EVENT_SUBSCR s
                        on s.EVENT_TYPE_ = k.EVENT_KEY_ and coalesce(s.CONFIGURATION_, '*') = k.CONFIGURATION_
                        where k.INBOX_ID_ = i.ID_)
                then 1 else 0 end,
                case when i.STATE_ = 'WAITING' then i.EXPIRES_AT_ end, current_timestamp(6), i.YIELDS_TO_,
                i.COPY_OF_
            from FLW_PUBSUB_INBOX i order by i.PUBLISHED_AT_, i.ID_""";

    /** The reason is set first, because MySQL assigns from left to right. */
    private static final String MAKE_DUE =
            """
            update FLW_PUBSUB_INBOX set REASON_ = case when STATE_ = 'OPEN' then REASON_ end, STATE_ = 'OPEN',
                NEXT_ATTEMPT_ = current_timestamp(6)
            where ID_ = ? and STATE_ in ('OPEN', 'WAITING')""";

    /**
     * An open row is left out: it has not arrived yet, or is failing, and the kit counts its attempts instead. The next
     * attempt of a delivered row is the time of its delivery.
     */
    private static final String AGE =
            """
            update FLW_PUBSUB_INBOX set RECEIVED_AT_ = RECEIVED_AT_ - $time, WAITING_SINCE_ = WAITING_SINCE_ - $time,
                EXPIRES_AT_ = EXPIRES_AT_ - $time, FINISHED_AT_ = FINISHED_AT_ - $time,
                NEXT_ATTEMPT_ = case when STATE_ = 'DONE' then NEXT_ATTEMPT_ - $time else NEXT_ATTEMPT_ end
            where STATE_ <> 'OPEN'""";

    /** Returns the rows in the sequence that the plugin keeps within a lane. */
    List<InboxRow> read() {
        return new InboxTables(database).query(SELECT, found -> {
            String channel = found.getString(3);
            return new InboxRow(
                    found.getLong(1),
                    found.getString(2),
                    new InboxRow.Lane(channel, found.getString(4), found.getString(5)),
                    found.getString(6),
                    new StoredOutcome(channel, found.getString(7), found.getString(8), found.getString(9)),
                    found.getString(10),
                    found.getInt(11) == 1,
                    untilExpiry(found.getTimestamp(12), found.getTimestamp(13)),
                    found.getObject(14, Long.class),
                    found.getObject(15) != null);
        });
    }

    private static @Nullable Duration untilExpiry(@Nullable Timestamp expiry, Timestamp now) {
        return expiry == null ? null : Duration.between(now.toInstant(), expiry.toInstant());
    }

    /** Opens a waiting row as a wake-up does, or ends the backoff of a failing or yielding one. */
    void makeDue(InboxRow row) {
        update(MAKE_DUE.replace("?", Long.toString(row.id())), "make the message in row " + row.id() + " due");
    }

    /** Moves the rows' times into the past, because the plugin goes by the database's clock, which can't be moved. */
    void age(long seconds) {
        update(AGE.replace("$time", "interval '" + seconds + "' second"), "let time pass for the messages");
    }

    private void update(String sql, String purpose) {
        try (Connection connection = database.getConnection();
                Statement update = connection.createStatement()) {
            update.executeUpdate(sql);
            if (!connection.getAutoCommit()) {
                connection.commit();
            }
        } catch (SQLException e) {
            throw new IllegalStateException("Can't " + purpose, e);
        }
    }
}
