package io.github.flowablepubsub.system;

import io.github.flowablepubsub.inbox.MessageState;
import io.github.flowablepubsub.inbox.Reason;
import io.github.flowablepubsub.testdb.Database;
import java.sql.ResultSet;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A row of the inbox table, without its body. */
record Row(long id, MessageState state, @Nullable Reason reason) {
    /** By message id. */
    static Map<String, Row> readAll(Database database) {
        return database.run("select MESSAGE_ID_, ID_, STATE_, REASON_ from FLW_PUBSUB_INBOX", query -> {
            try (ResultSet result = query.executeQuery()) {
                Map<String, Row> rows = new HashMap<>();
                while (result.next()) {
                    rows.put(
                            result.getString(1),
                            new Row(
                                    result.getLong(2),
                                    MessageState.valueOf(result.getString(3)),
                                    Reason.named(result.getString(4))));
                }
                return rows;
            }
        });
    }

    @Override
    public String toString() {
        return reason == null ? state.name() : state + " " + reason;
    }
}
