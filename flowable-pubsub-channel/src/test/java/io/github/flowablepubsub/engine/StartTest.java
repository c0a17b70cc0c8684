package io.github.flowablepubsub.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import io.github.flowablepubsub.lab.FragileSource;
import io.github.flowablepubsub.lab.Lab;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.lab.Node;
import io.github.flowablepubsub.server.PubSubServer;
import io.github.flowablepubsub.testdb.Database;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the plugin when the database is unavailable at start-up or during a health check. */
@Tag("extended")
@Tag("nothing-stops-the-rest")
class StartTest {

    private final PubSubServer server = PubSubServer.start();
    private final Database database = TestDatabase.H2.create();

    @AfterEach
    void stop() {
        server.close();
    }

    private Node node(DataSource source) {
        server.createTopic("replies");
        server.createSubscription("completed-sub", "replies");
        return Node.start(
                        database,
                        Node.settings(server.endpoint()),
                        configuration -> configuration.setDataSource(source))
                .deployEvents(Map.of("e.event", Models.EVENT, "c.channel", Models.channel("completed-sub")))
                .deployProcess(Models.PROCESS);
    }

    private void aMessageArrives(Node node, String auftragId) {
        node.engine.getRuntimeService().startProcessInstanceByKey("order-fulfilment", Map.of("auftragId", auftragId));
        server.publish("replies", Models.completion(auftragId, 1), Map.of());
        Lab.eventually(
                "delivered",
                () -> node.engine
                                .getTaskService()
                                .createTaskQuery()
                                .processVariableValueEquals("auftragId", auftragId)
                                .count()
                        == 1);
    }

    // Regression test for camunda/connectors#8148
    @Test
    void aDatabaseOutageAtStartUpOnlyDelaysConsumption() {
        FragileSource fragile = new FragileSource(database.pool());
        try (Node node = node(fragile.source())) {
            aMessageArrives(node, "before");
            node.pubsub.stop();
            fragile.refuse(sql -> true, new SQLException("the connection is gone", "08006"));
            node.pubsub.start();
            assertThat(node.pubsub.isRunning()).isTrue();
            Lab.eventually("asked", () -> fragile.refusals.get() > 0);
            fragile.heal();
            aMessageArrives(node, "after");
            assertThat(node.pubsub.isRelayRunning()).isTrue();
        }
    }

    /** Consumer and relay status are kept in memory, so a hanging database does not slow down a health check. */
    // Regression test for spring-cloud-gcp#3438
    @Test
    void statusIsReadableWhileTheDatabaseHangs() throws InterruptedException {
        AtomicBoolean hangs = new AtomicBoolean();
        CountDownLatch open = new CountDownLatch(1);
        CountDownLatch hanging = new CountDownLatch(1);
        DataSource pool = database.pool();
        DataSource source = (DataSource) Proxy.newProxyInstance(
                StartTest.class.getClassLoader(), new Class<?>[] {DataSource.class}, (proxy, method, arguments) -> {
                    if (hangs.get()) {
                        hanging.countDown();
                        open.await();
                    }
                    try {
                        return method.invoke(pool, arguments);
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                });
        try (Node node = node(source)) {
            aMessageArrives(node, "before");
            hangs.set(true);
            try {
                server.publish("replies", Models.completion("hangs", 1), Map.of());
                assertThat(hanging.await(1, TimeUnit.MINUTES)).isTrue();
                assertTimeoutPreemptively(Duration.ofMinutes(1), () -> {
                    for (int i = 0; i < 1000; i++) {
                        assertThat(node.pubsub.consumers()).hasSize(1);
                        assertThat(node.pubsub.isRelayRunning()).isTrue();
                    }
                });
            } finally {
                hangs.set(false);
                open.countDown();
            }
            aMessageArrives(node, "after");
        }
    }
}
