package io.github.flowablepubsub.store;

import io.github.flowablepubsub.Internal;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.flowable.common.engine.impl.AbstractEngineConfiguration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Finds the database settings with which the plugin runs, but loses something. */
@Internal
public final class DatabaseWarnings {

    private static final Logger log = LoggerFactory.getLogger(DatabaseWarnings.class);

    private DatabaseWarnings() {}

    /** Returns a warning for each such setting. A setting that can't be read gives none. */
    public static List<String> of(AbstractEngineConfiguration engine) {
        List<String> warnings = new ArrayList<>();
        try (Connection connection = engine.getDataSource().getConnection()) {
            DatabaseEncoding encoding = DatabaseEncoding.of(connection);
            if (!encoding.isUnicode()) {
                warnings.add("The database's encoding is " + encoding.name() + ". Error texts and the audit trail get a"
                        + " ? for each character that it may lack, and a message with such a character in a key or"
                        + " variable may fail. Use a database with the encoding UTF8: see docs/databases.md#encoding");
            }
            durability(engine.getDatabaseType(), connection).ifPresent(warnings::add);
        } catch (SQLException | RuntimeException e) {
            log.debug("Can't read the database's settings", e);
        }
        return warnings;
    }

    private static Optional<String> durability(String databaseType, Connection connection) throws SQLException {
        if (!databaseType.equals("mysql")) {
            return Optional.empty(); // PostgreSQL's setting can be changed for each transaction
        }
        return read(connection, "select @@innodb_flush_log_at_trx_commit")
                // MariaDB also has the value 3, which is as durable as 1.
                .filter(value -> value.equals("0") || value.equals("2"))
                .map(value -> "The database's innodb_flush_log_at_trx_commit is " + value + ", so a crash of the"
                        + " database or its machine can lose acked messages. Set it to 1: see"
                        + " docs/databases.md#failover-and-restore");
    }

    private static Optional<String> read(Connection connection, String query) throws SQLException {
        try (PreparedStatement statement = connection.prepareStatement(query);
                ResultSet row = statement.executeQuery()) {
            return row.next() ? Optional.ofNullable(row.getString(1)) : Optional.empty();
        }
    }
}
