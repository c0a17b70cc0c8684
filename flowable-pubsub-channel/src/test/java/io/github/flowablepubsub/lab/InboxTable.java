package io.github.flowablepubsub.lab;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.github.flowablepubsub.testdb.Database;
import java.sql.ResultSet;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Reads and changes the inbox table with plain SQL, as an operator does. */
public final class InboxTable {

    public record Row(
            long id,
            String messageId,
            String state,
            @Nullable String reason,
            int attempts,
            @Nullable String eventKey,
            @Nullable String correlationKey,
            String orderKey,
            int duplicates,
            @Nullable String error,
            @Nullable String payload,
            @Nullable ByteString bytes,
            String attributes) {}

    private final Database database;

    public InboxTable(Database database) {
        this.database = database;
    }

    public List<Row> rows() {
        return rows("1 = 1");
    }

    public List<Row> rows(String where) {
        String query = "select * from FLW_PUBSUB_INBOX where " + where + " order by PUBLISHED_AT_, ID_";
        return database.run(query, statement -> {
            try (ResultSet result = statement.executeQuery()) {
                List<Row> rows = new ArrayList<>();
                while (result.next()) {
                    rows.add(new Row(
                            result.getLong("ID_"),
                            result.getString("MESSAGE_ID_"),
                            result.getString("STATE_"),
                            result.getString("REASON_"),
                            result.getInt("ATTEMPTS_"),
                            result.getString("EVENT_KEY_"),
                            result.getString("CORRELATION_KEY_"),
                            result.getString("ORDER_KEY_"),
                            result.getInt("DUPLICATES_"),
                            result.getString("LAST_ERROR_"),
                            result.getString("PAYLOAD_"),
                            bytes(result.getBytes("PAYLOAD_BYTES_")),
                            result.getString("ATTRIBUTES_")));
                }
                return rows;
            }
        });
    }

    private static @Nullable ByteString bytes(byte @Nullable [] bytes) {
        return bytes == null ? null : ByteString.copyFrom(bytes);
    }

    public Row messageInState(String messageId, String state) {
        return await("message " + messageId + " to be " + state)
                .pollInterval(Duration.ofMillis(10))
                .atMost(Duration.ofSeconds(60))
                .until(
                        () -> rows("MESSAGE_ID_ = '" + messageId + "'").stream()
                                .findFirst()
                                .orElse(null),
                        row -> row != null && row.state().equals(state));
    }

    /**
     * Lets time pass for a message without waiting, by moving the times of its row into the past. Call it while no
     * delivery attempt of the message is running.
     */
    public void age(String messageId, Duration time) {
        assertThat(ageRows("MESSAGE_ID_ = '" + messageId + "'", time)).isOne();
    }

    /** Does what {@link #age} does for all rows that meet the condition, and returns their number. */
    public int ageRows(String where, Duration time) {
        String earlier = Stream.of("RECEIVED_AT_", "NEXT_ATTEMPT_", "EXPIRES_AT_", "FAILED_SINCE_", "WAITING_SINCE_")
                .map(column -> "%1$s = %1$s - interval '%2$d' second".formatted(column, time.toSeconds()))
                .collect(Collectors.joining(", "));
        return sql("update FLW_PUBSUB_INBOX set " + earlier + " where " + where);
    }

    public int sql(String sql) {
        return database.update(sql);
    }

    public long count(String query) {
        return Long.parseLong(database.strings(query).get(0));
    }
}
