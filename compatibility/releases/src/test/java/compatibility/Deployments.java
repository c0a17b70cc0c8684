package compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.flowablepubsub.server.PubSubServer;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/**
 * Base class for tests that run the current build and an earlier release on the same database. Provides the servers,
 * and methods to start and stop a node of each release.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class Deployments {

    private final PubSubServer pubSub = PubSubServer.start();
    private final Map<Release, EngineProcess> jvms = new EnumMap<>(Release.class);
    DatabaseServers databases;

    private final Set<Release> running = EnumSet.noneOf(Release.class);
    String url;
    Shipments shipments;

    @BeforeAll
    void startServers(@TempDir Path directory) throws Exception {
        Awaitility.setDefaultTimeout(Duration.ofMinutes(2));
        databases = new DatabaseServers(directory);
        pubSub.createTopic("orders");
    }

    @AfterEach
    void killNodesOfAFailedTest() {
        running.forEach(release -> jvms.remove(release).close());
        running.clear();
        pubSub.deleteSubscription("orders-sub");
    }

    @AfterAll
    void stopServers() throws Exception {
        jvms.values().forEach(EngineProcess::close);
        pubSub.close();
        databases.close();
    }

    /**
     * Starts a release on an empty database, and has it write inbox rows in every state. The acks of these messages are
     * dropped, so Pub/Sub redelivers the messages.
     */
    EngineProcess install(Release release, String database) throws IOException {
        createSubscriptionAndDatabase(database);
        EngineProcess node = start(release);
        node.run("deploy");
        pubSub.loseAcks("orders-sub", true);
        shipments.storeEveryState(node, "old-");
        pubSub.loseAcks("orders-sub", false);
        return node;
    }

    /** Creates the same state as {@link #install} without running the release, by inserting its recorded rows. */
    void restore(Release release, String database) throws IOException {
        createSubscriptionAndDatabase(database);
        // Starts a node once, so that Flowable creates its own tables.
        start(Release.CURRENT);
        stop(Release.CURRENT);
        StoredRows.restore(release, StoredRows.rows(release), database, shipments.jdbc);
        assertThat(release.name()).startsWith("SCHEMA_" + property("version"));
        shipments.redeliverEveryState("old-");
    }

    private void createSubscriptionAndDatabase(String database) {
        pubSub.createSubscription("orders-sub", "orders");
        url = databases.create(database);
        shipments = new Shipments(pubSub, url);
    }

    EngineProcess start(Release release) throws IOException {
        EngineProcess node = jvms.computeIfAbsent(release, key -> new EngineProcess(key, pubSub));
        running.add(release);
        node.run("start " + url);
        return node;
    }

    void stop(Release release) throws IOException {
        jvms.get(release).run("stop");
        running.remove(release);
        pubSub.expireLeases("orders-sub");
    }

    /** Drops the messages whose acks were lost, so that Pub/Sub does not redeliver them into a newly created inbox. */
    void dropUnackedMessages() {
        pubSub.deleteSubscription("orders-sub");
        pubSub.createSubscription("orders-sub", "orders");
    }

    void finish(Release release) throws IOException {
        shipments.assertEachDeliveredOnce();
        stop(release);
    }

    String property(String name) {
        return strings("select VALUE_ from ACT_GE_PROPERTY where NAME_ = 'pubsub.schema." + name + "'")
                .get(0);
    }

    private List<String> strings(String query) {
        return shipments.jdbc.queryForList(query, String.class);
    }
}
