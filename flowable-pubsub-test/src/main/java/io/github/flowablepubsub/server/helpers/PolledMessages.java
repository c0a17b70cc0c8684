package io.github.flowablepubsub.server.helpers;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import javax.sql.DataSource;

/**
 * Tracks the early messages of channels with a look-up during one wait. Only the look-up can tell whether such a
 * message has a receiver, so each message is offered to it again after all other work has ended. Not thread safe.
 */
final class PolledMessages {

    /** The condition for an inbox row {@code i} that no event subscription can wake, and that the plugin polls. */
    static final String IS_POLLED =
            """
            i.STATE_ = 'WAITING' and coalesce(i.REASON_, '') = 'NO_MATCH'
                and not exists (select 1 from FLW_PUBSUB_MATCH_KEY k where k.INBOX_ID_ = i.ID_)""";

    /** The polled rows that the plugin can offer, as the SQL that follows {@code from}. */
    static final String ROWS =
            "FLW_PUBSUB_INBOX i where " + IS_POLLED + " and not exists (select 1 from FLW_PUBSUB_PAUSE p"
                    + " where p.CHANNEL_KEY_ = i.CHANNEL_KEY_ and p.CHANNEL_TENANT_ID_ = i.CHANNEL_TENANT_ID_"
                    + " and p.SCOPE_ is not null)";

    private final InboxTables tables;
    private final Set<Long> known = new HashSet<>();
    private final Set<Long> unwanted = new HashSet<>();

    /** The number of attempts that each row had when it was made due. */
    private final Map<Long, Integer> offered = new HashMap<>();

    private long delivered;

    PolledMessages(DataSource database) {
        this.tables = new InboxTables(database);
    }

    /** Returns the ids of the rows that were ever seen polled. They are {@code OPEN} during each offer. */
    Set<Long> known() {
        return Collections.unmodifiableSet(known);
    }

    /** Returns the ids of the rows for which the look-up has found no receiver since the last {@link #startOver}. */
    Set<Long> unwanted() {
        return Collections.unmodifiableSet(unwanted);
    }

    /** Forgets the look-ups' answers, because other work may have created a receiver. */
    void startOver() {
        offered.clear();
        unwanted.clear();
    }

    /** Notes the rows that are polled now. */
    void discover() {
        known.addAll(attempts().keySet());
    }

    /** Starts over if any message was delivered since the last call, and returns whether it did. */
    boolean startOverIfDelivered() {
        long before = delivered;
        String sql = "select count(*) from FLW_PUBSUB_INBOX where STATE_ = 'DONE'";
        delivered = tables.query(sql, row -> row.getLong(1)).get(0);
        if (delivered == before) {
            return false;
        }
        startOver();
        return true;
    }

    /** Ends the backoff of each row that was not offered yet, and notes the rows that have come back from an offer. */
    void offer() {
        attempts().forEach((id, attempts) -> {
            known.add(id);
            Integer before = offered.putIfAbsent(id, attempts);
            if (before == null) {
                makeDue(id);
            } else if (attempts > before) {
                unwanted.add(id);
            }
        });
    }

    private Map<Long, Integer> attempts() {
        String sql = "select i.ID_, i.ATTEMPTS_ from " + ROWS;
        return tables.query(sql, row -> Map.entry(row.getLong(1), row.getInt(2))).stream()
                .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue));
    }

    private void makeDue(long id) {
        String sql = "update FLW_PUBSUB_INBOX set NEXT_ATTEMPT_ = current_timestamp(6) where ID_ = ?"
                + " and STATE_ = 'WAITING' and REASON_ = 'NO_MATCH' and NEXT_ATTEMPT_ > current_timestamp(6)";
        try (Connection connection = tables.database().getConnection();
                PreparedStatement update = connection.prepareStatement(sql)) {
            update.setLong(1, id);
            update.executeUpdate();
            if (!connection.getAutoCommit()) {
                connection.commit();
            }
        } catch (SQLException e) {
            throw new IllegalStateException("Can't make the waiting message in row " + id + " due", e);
        }
    }
}
