package io.github.flowablepubsub.store.schema;

import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import org.flowable.common.engine.api.FlowableException;

/**
 * Rejects MySQL and H2 versions that lack {@code SKIP LOCKED}. The error message names the fix, which the later SQL
 * errors would not.
 */
final class MinimumDatabase {

    private MinimumDatabase() {}

    static void check(String databaseType, Connection connection) {
        try {
            if (databaseType.equals("mysql")) {
                checkMySql(connection);
            } else if (databaseType.equals("h2")) {
                checkH2(connection.getMetaData());
            }
        } catch (SQLException e) {
            throw new FlowableException("Can't read the version of the database. Fix the cause and start again", e);
        }
    }

    /**
     * Rejects MySQL 5. The version is queried by SQL, because the driver reports the version from the connection
     * handshake, which a proxy may have replaced.
     */
    private static void checkMySql(Connection connection) throws SQLException {
        try (Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery("select version()")) {
            String version = row.next() ? row.getString(1) : "";
            if (version.startsWith("5.") && !version.contains("MariaDB")) {
                throw new FlowableException("The Pub/Sub channel needs MySQL 8.0 or later, but found " + version
                        + ". Upgrade MySQL, or switch the plugin off.");
            }
        }
    }

    private static void checkH2(DatabaseMetaData h2) throws SQLException {
        int major = h2.getDatabaseMajorVersion();
        if (major < 2 || (major == 2 && h2.getDatabaseMinorVersion() < 2)) {
            throw new FlowableException("The Pub/Sub channel needs H2 2.2 or later, but found "
                    + h2.getDatabaseProductVersion()
                    + ". With Spring Boot before 3.2, set the build property h2.version to 2.3.232.");
        }
    }
}
