package compatibility;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.github.flowablepubsub.server.PubSubServer;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Upgrades and rollbacks of the installed jars: from the jars of the latest release, and from the rows of older ones. */
class DeploymentTest {

    private static final int BUSY_ORDERS = 20;

    private static final PubSubServer pubSub = PubSubServer.start();
    private static final Map<Release, EngineProcess> jvms = new EnumMap<>(Release.class);
    private static final Map<String, Set<String>> newTables = new HashMap<>();
    private static DatabaseServers databases;

    private final Set<Release> running = EnumSet.noneOf(Release.class);
    private String url;
    private Shipments shipments;

    @BeforeAll
    static void startServers(@TempDir Path directory) throws Exception {
        Awaitility.setDefaultTimeout(Duration.ofMinutes(2));
        databases = new DatabaseServers(directory);
        pubSub.createTopic("orders");
    }

    @AfterEach
    void killNodesOfAFailedTest() {
        running.forEach(release -> jvms.remove(release).close());
        pubSub.deleteSubscription("orders-sub");
    }

    @AfterAll
    static void stopServers() throws Exception {
        jvms.values().forEach(EngineProcess::close);
        pubSub.close();
        databases.close();
    }

    @ParameterizedTest
    @CsvSource({
        "SCHEMA_1, H2",
        "SCHEMA_1, PostgreSQL",
        "SCHEMA_2, H2",
        "SCHEMA_2, PostgreSQL",
        "SCHEMA_2, MariaDB",
        "SCHEMA_3, H2",
        "SCHEMA_3, PostgreSQL",
        "SCHEMA_3, MariaDB",
        "SCHEMA_4, H2",
        "SCHEMA_4, PostgreSQL",
        "SCHEMA_4, MariaDB",
        "SCHEMA_4_REVISION_2, H2",
        "SCHEMA_4_REVISION_2, PostgreSQL",
        "SCHEMA_4_REVISION_2, MariaDB",
        "LATEST, H2",
        "LATEST, PostgreSQL",
        "LATEST, MariaDB"
    })
    void anUpgradeKeepsAndDeliversEveryRow(Release release, String database) throws IOException {
        if (release == Release.LATEST) {
            install(release, database);
            stop(release);
        } else {
            restore(release, database);
        }
        List<String> rows = shipments.rows();

        EngineProcess current = start(Release.CURRENT);

        assertThat(shipments.rows()).isEqualTo(rows);
        shipments.unblock(current, "old-");
        finish(Release.CURRENT);
        assertThat(DatabaseServers.columnsAndIndexes(url)).isNotEmpty().containsExactlyElementsOf(newTables(database));
    }

    @Test
    void aRollingDeployAndItsRollbackDeliverEveryMessageOnce() throws IOException, InterruptedException {
        EngineProcess old = install(Release.LATEST, "PostgreSQL");
        for (int order = 0; order < BUSY_ORDERS; order++) {
            old.run("order busy" + order);
        }
        AtomicInteger published = new AtomicInteger();
        ScheduledExecutorService load = Executors.newSingleThreadScheduledExecutor();
        load.scheduleWithFixedDelay(
                () -> shipments.publish("busy" + published.getAndIncrement() % BUSY_ORDERS),
                0,
                25,
                TimeUnit.MILLISECONDS);
        try {
            awaitDeliveries(old);
            EngineProcess current = start(Release.CURRENT);
            assertThat(Integer.parseInt(property("revision"))).isPositive();
            awaitDeliveries(current);
            awaitDeliveries(old);
            stop(Release.LATEST);
            shipments.unblock(current, "old-");
            shipments.storeEveryState(current, "new-");

            start(Release.LATEST);
            awaitDeliveries(old);
            awaitDeliveries(current);
            stop(Release.CURRENT);
            shipments.unblock(old, "new-");
            awaitDeliveries(old);
        } finally {
            load.shutdown();
        }
        assertThat(load.awaitTermination(1, TimeUnit.MINUTES)).isTrue();
        finish(Release.LATEST);
    }

    @ParameterizedTest
    @ValueSource(strings = {"H2", "PostgreSQL", "MariaDB"})
    void theDocumentedRollbackRestoresSchema3_andTheNextUpgradeWorks(String database) throws IOException {
        restore(Release.SCHEMA_3, database);
        List<String> schema3 = columnNames();
        shipments.storeEveryState(start(Release.CURRENT), "new-");
        stop(Release.CURRENT);

        Release.CURRENT.documentedSql("upgrading-earlier-builds.md", "rollback").forEach(shipments.jdbc::execute);

        assertThat(property("version")).isEqualTo("3");
        assertThat(columnNames()).containsAll(schema3);
        EngineProcess current = start(Release.CURRENT);
        shipments.unblock(current, "old-");
        shipments.unblock(current, "new-");
        finish(Release.CURRENT);
    }

    @ParameterizedTest
    @CsvSource({
        "SCHEMA_4, a-message-hangs monitoring operations bpmn-messages install-and-remove",
        "SCHEMA_4_REVISION_2, a-message-hangs monitoring operations bpmn-messages install-and-remove",
        "LATEST, troubleshooting monitoring operations modelling upgrading"
    })
    void theSqlThatAReleaseDocumentsStillRuns(Release release, String pages) throws IOException {
        install(Release.CURRENT, "PostgreSQL");
        stop(Release.CURRENT);

        for (String page : pages.split(" ")) {
            // One block is only a condition, to be put into the statement before it.
            release.documentedSql(page + ".md", "(?!rollback)[\\w -]+").stream()
                    .map(sql -> sql.startsWith("WHERE") ? "SELECT ID_ FROM FLW_PUBSUB_INBOX " + sql : sql)
                    .forEach(shipments.jdbc::execute);
        }

        // The last page removes the plugin. A release that knows no revision leaves that property.
        start(Release.CURRENT);
        assertThat(shipments.rows()).isEmpty();
        stop(Release.CURRENT);
    }

    /** Starts a release on an empty database, and leaves rows in every state. Their acks are lost, so they are redelivered. */
    private EngineProcess install(Release release, String database) throws IOException {
        createSubscriptionAndDatabase(database);
        EngineProcess node = start(release);
        node.run("deploy");
        pubSub.loseAcks("orders-sub", true);
        shipments.storeEveryState(node, "old-");
        pubSub.loseAcks("orders-sub", false);
        return node;
    }

    /** Leaves the same as {@link #install}, from the rows that were recorded of a release. */
    private void restore(Release release, String database) throws IOException {
        createSubscriptionAndDatabase(database);
        // Flowable creates its own tables.
        start(Release.CURRENT);
        stop(Release.CURRENT);
        Release.CURRENT.documentedSql("upgrading.md", "remove").forEach(shipments.jdbc::execute);
        StoredRows.restore(release, database, shipments.jdbc);
        assertThat(release.name()).startsWith("SCHEMA_" + property("version"));
        shipments.redeliverEveryState("old-");
    }

    private void createSubscriptionAndDatabase(String database) {
        pubSub.createSubscription("orders-sub", "orders");
        url = databases.create(database);
        shipments = new Shipments(pubSub, url);
    }

    private List<String> columnNames() {
        return List.of(shipments
                .jdbc
                .queryForRowSet("select * from FLW_PUBSUB_INBOX where 1 = 0")
                .getMetaData()
                .getColumnNames());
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

    private EngineProcess start(Release release) throws IOException {
        EngineProcess node = jvms.computeIfAbsent(release, key -> new EngineProcess(key, pubSub));
        running.add(release);
        node.run("start " + url);
        return node;
    }

    private void stop(Release release) throws IOException {
        jvms.get(release).run("stop");
        running.remove(release);
        pubSub.expireLeases("orders-sub");
    }

    private void finish(Release release) throws IOException {
        shipments.assertEachDeliveredOnce();
        stop(release);
    }

    private static void awaitDeliveries(EngineProcess node) throws IOException {
        int before = node.run("deliveries");
        await().until(() -> node.run("deliveries") >= before + 25);
    }

    private String property(String name) {
        return strings("select VALUE_ from ACT_GE_PROPERTY where NAME_ = 'pubsub.schema." + name + "'")
                .get(0);
    }

    private List<String> strings(String query) {
        return shipments.jdbc.queryForList(query, String.class);
    }
}
