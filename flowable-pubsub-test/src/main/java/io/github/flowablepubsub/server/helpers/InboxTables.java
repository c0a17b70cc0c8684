package io.github.flowablepubsub.server.helpers;

import io.github.flowablepubsub.server.support.Internal;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Predicate;
import javax.sql.DataSource;

/** Reads and empties the plugin's tables through plain JDBC, on a connection outside the test's transaction. */
@Internal
public record InboxTables(DataSource database) {

    private static final String PREFIX = "FLW_PUBSUB_";
    private static final String JOBS = "ACT_RU_DEADLETTER_JOB where HANDLER_TYPE_ = 'pubsub-parked-message'";
    private static final int DEADLOCK = -1;

    /** The tables in which the running nodes describe themselves. Without the watermarks, timers would be held. */
    private static final List<String> OF_THE_NODES = List.of(PREFIX + "WATERMARK", PREFIX + "RESOURCE");

    /** Describes the rows that a user would miss, as in {@code inbox messages (3)}; empty if there are none. */
    public List<String> contents() {
        List<String> contents = new ArrayList<>();
        try (Connection connection = database.getConnection();
                Statement query = connection.createStatement()) {
            for (List<String> table : List.of(
                    List.of("INBOX", "inbox messages"),
                    List.of("OUTBOX", "unsent events"),
                    List.of("AUDIT", "audit entries"),
                    List.of("PAUSE where SCOPE_ is not null", "paused channels"))) {
                try (ResultSet count = query.executeQuery("select count(*) from " + PREFIX + table.get(0))) {
                    if (count.next() && count.getLong(1) > 0) {
                        contents.add(table.get(1) + " (" + count.getLong(1) + ")");
                    }
                }
            }
            return contents;
        } catch (SQLException e) {
            throw unreadable(e);
        }
    }

    /** Returns false for an app whose plugin is switched off. */
    public boolean exist() {
        try (Connection connection = database.getConnection()) {
            return !tables(connection).isEmpty();
        } catch (SQLException e) {
            throw unreadable(e);
        }
    }

    public List<StoredOutcome> outcomes(String messageId) {
        String sql =
                "select CHANNEL_KEY_, STATE_, REASON_, LAST_ERROR_ from FLW_PUBSUB_INBOX where MESSAGE_ID_ = ? order by ID_";
        return query(
                sql,
                row -> new StoredOutcome(row.getString(1), row.getString(2), row.getString(3), row.getString(4)),
                messageId);
    }

    /** Reads the current row of a result. */
    public interface RowReader<T> {
        T read(ResultSet row) throws SQLException;
    }

    /** Runs a query on a connection of its own, and returns its rows. */
    public <T> List<T> query(String sql, RowReader<T> reader, String... parameters) {
        try (Connection connection = database.getConnection();
                PreparedStatement query = connection.prepareStatement(sql)) {
            for (int i = 0; i < parameters.length; i++) {
                query.setString(i + 1, parameters[i]);
            }
            List<T> result = new ArrayList<>();
            try (ResultSet rows = query.executeQuery()) {
                while (rows.next()) {
                    result.add(reader.read(rows));
                }
            }
            return result;
        } catch (SQLException e) {
            throw unreadable(e);
        }
    }

    public static IllegalStateException unreadable(SQLException cause) {
        return new IllegalStateException("Can't read the inbox; is this the data source of the engine?", cause);
    }

    /**
     * Deletes all rows of the plugin's tables but those about the nodes, and the dead-letter jobs of parked messages. Returns
     * true if there was nothing to delete.
     */
    public boolean deleteAll() {
        return deleteFrom(table -> true) == 0;
    }

    /** Deletes what {@link #deleteAll} does. Returns false if a deadlock has prevented that. */
    public boolean tryDeleteAll() {
        return deleteFrom(table -> true) != DEADLOCK;
    }

    public boolean deleteAllButLocks() {
        return deleteFrom(table -> !table.equalsIgnoreCase(PREFIX + "LANE")) == 0;
    }

    /** Returns the number of deleted rows, or {@link #DEADLOCK}. */
    private int deleteFrom(Predicate<String> chosen) {
        try (Connection connection = database.getConnection();
                Statement statement = connection.createStatement()) {
            boolean autoCommit = connection.getAutoCommit();
            connection.setAutoCommit(true); // holding locks across tables would deadlock with a running delivery
            try {
                int deleted = 0;
                for (String table : tables(connection)) {
                    if (chosen.test(table) && !OF_THE_NODES.contains(table.toUpperCase(Locale.ROOT))) {
                        deleted += statement.executeUpdate("delete from " + table);
                    }
                }
                return deleted + deleteJobs(connection);
            } finally {
                connection.setAutoCommit(autoCommit);
            }
        } catch (SQLException e) {
            if (String.valueOf(e.getSQLState()).startsWith("40")) {
                return DEADLOCK; // this statement was the victim of a deadlock
            }
            throw new IllegalStateException("Can't reset the inbox; is this the data source of a running engine?", e);
        }
    }

    private static List<String> tables(Connection connection) throws SQLException {
        List<String> names = new ArrayList<>();
        try (ResultSet tables = connection
                .getMetaData()
                .getTables(connection.getCatalog(), connection.getSchema(), "%", new String[] {"TABLE"})) {
            while (tables.next()) {
                names.add(tables.getString("TABLE_NAME"));
            }
        }
        return names.stream()
                .filter(name -> name.toUpperCase(Locale.ROOT).startsWith(PREFIX))
                .toList();
    }

    private static int deleteJobs(Connection connection) throws SQLException {
        try (Statement query = connection.createStatement();
                ResultSet jobs = query.executeQuery("select ID_, EXCEPTION_STACK_ID_ from " + JOBS)) {
            int deleted = 0;
            while (jobs.next()) {
                deleted += delete(connection, "ACT_RU_DEADLETTER_JOB", jobs.getString(1));
                deleted += delete(connection, "ACT_GE_BYTEARRAY", jobs.getString(2));
            }
            return deleted;
        }
    }

    private static int delete(Connection connection, String table, String id) throws SQLException {
        try (PreparedStatement delete = connection.prepareStatement("delete from " + table + " where ID_ = ?")) {
            delete.setString(1, id);
            return delete.executeUpdate();
        }
    }
}
