package compatibility;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests upgrading to the current build: from the recorded rows of each build, and from a database that the latest
 * release has just written.
 */
class UpgradeTest extends Deployments {

    private final Map<String, Set<String>> newTables = new HashMap<>();

    static Stream<Arguments> releasesAndDatabases() {
        return Stream.of(Release.values())
                .filter(release -> release != Release.CURRENT)
                .flatMap(release -> Stream.of("H2", "PostgreSQL", "MariaDB")
                        // The first schema had no script for MariaDB.
                        .filter(database -> release != Release.SCHEMA_1 || !database.equals("MariaDB"))
                        .map(database -> Arguments.of(release, database)));
    }

    @ParameterizedTest
    @MethodSource("releasesAndDatabases")
    void anUpgradeKeepsEveryInboxRowAndDeliversThePendingMessagesOnce(Release release, String database)
            throws IOException {
        if (release == Release.LATEST) {
            install(release, database);
            stop(release);
        } else {
            restore(release, database);
        }
        List<String> rows = shipments.rows();

        EngineProcess current = start(Release.CURRENT);

        // A starting node retries some WAITING messages, so their state is briefly OPEN.
        await().untilAsserted(() -> assertThat(shipments.rows()).isEqualTo(rows));
        shipments.unblock(current, "old-");
        finish(Release.CURRENT);
        assertThat(DatabaseServers.columnsAndIndexes(url)).isNotEmpty().containsExactlyElementsOf(newTables(database));
    }

    private Set<String> newTables(String database) throws IOException {
        if (!newTables.containsKey(database)) {
            url = databases.create(database);
            start(Release.CURRENT);
            stop(Release.CURRENT);
            newTables.put(database, DatabaseServers.columnsAndIndexes(url));
        }
        return newTables.get(database);
    }
}
