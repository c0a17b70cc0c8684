package compatibility;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.contentOf;

import io.github.flowablepubsub.server.PubSubServer;
import java.nio.file.Path;
import java.time.Duration;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/**
 * Records the rows that the latest release writes, so that the tests can open them once a newer release exists. Runs
 * only when Maven selects it by name.
 */
class Recorder {

    @Test
    void recordItsRows(@TempDir Path directory) throws Exception {
        Awaitility.setDefaultTimeout(Duration.ofMinutes(2));
        recordRows(Release.LATEST, directory);
    }

    @Test
    void recordItsRepairs(@TempDir Path directory) throws Exception {
        try (DatabaseServers databases = new DatabaseServers(directory)) {
            String url = databases.create("PostgreSQL");
            ProcessBuilder java = Release.LATEST.java(Repairs.class);
            java.command().add(url);
            assertThat(java.start().waitFor())
                    .as(() -> contentOf(Release.LATEST.log(Repairs.class)))
                    .isZero();
            StoredRows.record(StoredRows.repairs(Release.LATEST), new JdbcTemplate(new DriverManagerDataSource(url)));
        }
    }

    private static void recordRows(Release release, Path directory) throws Exception {
        try (PubSubServer pubSub = PubSubServer.start();
                DatabaseServers databases = new DatabaseServers(directory);
                EngineProcess node = new EngineProcess(release, pubSub)) {
            pubSub.createTopic("orders");
            pubSub.createSubscription("orders-sub", "orders");
            String url = databases.create("PostgreSQL");
            Shipments shipments = new Shipments(pubSub, url);
            node.run("start " + url);
            node.run("deploy");
            shipments.storeEveryState(node, "old-");
            node.run("stop");
            StoredRows.record(StoredRows.rows(release), shipments.jdbc);
        }
    }
}
