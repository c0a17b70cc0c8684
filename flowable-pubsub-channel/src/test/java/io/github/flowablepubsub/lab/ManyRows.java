package io.github.flowablepubsub.lab;

import io.github.flowablepubsub.testdb.Database;
import java.sql.ResultSetMetaData;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;

/**
 * Fills tables on H2 or PostgreSQL with one statement, for tests that cross a limit. Values are given as assignments
 * such as {@code ORDER_KEY_ = 'k' || X}, in which {@code X} counts the new rows from 1.
 */
public record ManyRows(Database database) {

    /** Inserts inbox rows. By default they are open and due, and each has its own key. */
    public void messages(String channel, int count, String... assignments) {
        Map<String, String> values = new LinkedHashMap<>();
        assign(
                values,
                "CHANNEL_KEY_ = '" + channel + "'",
                "MESSAGE_ID_ = '" + database.count("FLW_PUBSUB_INBOX", "1 = 1") + "-' || X",
                "BODY_HASH_ = 'hash'",
                "EVENT_KEY_ = 'orderCompleted'",
                "CORRELATION_KEY_ = 'k' || X",
                "ORDER_KEY_ = 'k' || X",
                "STATE_ = 'OPEN'",
                "NEXT_ATTEMPT_ = current_timestamp",
                "PAYLOAD_ = '{}'",
                "ATTRIBUTES_ = '{}'",
                "PUBLISHED_AT_ = current_timestamp",
                "RECEIVED_AT_ = current_timestamp");
        assign(values, assignments);
        insert("FLW_PUBSUB_INBOX", values, numbers(count));
    }

    /** Inserts rows into any table. */
    public void insert(String table, int count, String... assignments) {
        Map<String, String> values = new LinkedHashMap<>();
        assign(values, assignments);
        insert(table, values, numbers(count));
    }

    /** Copies each matching row of one of Flowable's tables. A copy's id is the original's id, a dash and {@code X}. */
    public void copy(String table, String where, int count, String... assignments) {
        Map<String, String> values = database.run("select * from " + table, statement -> {
            ResultSetMetaData columns = statement.getMetaData();
            Map<String, String> same = new LinkedHashMap<>();
            for (int i = 1; i <= columns.getColumnCount(); i++) {
                same.put(columns.getColumnName(i).toUpperCase(Locale.ROOT), columns.getColumnName(i));
            }
            return same;
        });
        assign(values, "ID_ = ID_ || '-' || X");
        assign(values, assignments);
        insert(table, values, "(select * from " + table + " where " + where + ") originals, " + numbers(count));
    }

    private void insert(String table, Map<String, String> values, String source) {
        int rows = database.update("insert into %s (%s) select %s from %s order by X"
                .formatted(table, String.join(", ", values.keySet()), String.join(", ", values.values()), source));
        if (rows == 0) {
            throw new IllegalStateException("Nothing was inserted into " + table + " from " + source);
        }
    }

    private static String numbers(int count) {
        return "generate_series(1, " + count + ") numbers(X)";
    }

    private static void assign(Map<String, String> values, String... assignments) {
        for (String assignment : assignments) {
            String[] sides = assignment.split(" = ", 2);
            values.put(sides[0], sides[1]);
        }
    }
}
