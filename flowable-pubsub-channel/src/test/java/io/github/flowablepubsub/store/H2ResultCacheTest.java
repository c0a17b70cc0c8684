package io.github.flowablepubsub.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.flowablepubsub.lab.LogLines;
import io.github.flowablepubsub.lab.Node;
import io.github.flowablepubsub.server.PubSubServer;
import io.github.flowablepubsub.testdb.Database;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import org.h2.engine.SessionLocal;
import org.h2.jdbc.JdbcConnection;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The race itself lies between two lines of H2's commit, where a test can't hold a thread. */
@Tag("once")
class H2ResultCacheTest {

    private final Database database = TestDatabase.H2.create();

    @Test
    void aNodeSwitchesItOff() throws SQLException {
        try (PubSubServer server = PubSubServer.start();
                Connection other = DriverManager.getConnection(database.url(), "sa", "")) {
            var h2 = ((SessionLocal) other.unwrap(JdbcConnection.class).getSession()).getDatabase();
            assertThat(h2.getOptimizeReuseResults()).isTrue();

            Node.start(database, Node.settings(server.endpoint())).close();

            assertThat(h2.getOptimizeReuseResults()).isFalse();
        }
    }

    @Test
    void aUserWhoMayNotGetsAWarningWithTheFix() throws SQLException {
        database.update("create user app password ''");
        // The settings in the URL would need an administrator too.
        String url = database.url().substring(0, database.url().indexOf(';'));

        try (LogLines log = new LogLines();
                Connection app = DriverManager.getConnection(url, "app", "")) {
            H2ResultCache.switchOff(app);

            assertThat(log.all())
                    .anyMatch(line -> line.startsWith("WARN") && line.contains("SET OPTIMIZE_REUSE_RESULTS 0"));
        }
    }
}
