package io.github.flowablepubsub.store;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import org.flowable.common.engine.api.FlowableException;

/** Turns the SQL errors of MySQL 5 into a message that names the fix. */
final class MinimumMySql {

    private MinimumMySql() {}

    /** Asks the server, because the driver reports the version of the handshake, which a proxy may have replaced. */
    static void check(Connection connection) {
        try (Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery("select version()")) {
            String version = row.next() ? row.getString(1) : "";
            if (version.startsWith("5.") && !version.contains("MariaDB")) {
                throw new FlowableException("The Pub/Sub channel needs MySQL 8.0 or later, but found " + version
                        + ". Upgrade MySQL, or switch the plugin off.");
            }
        } catch (SQLException e) {
            throw new FlowableException("Can't read the version of MySQL. Fix the cause and start again", e);
        }
    }
}
