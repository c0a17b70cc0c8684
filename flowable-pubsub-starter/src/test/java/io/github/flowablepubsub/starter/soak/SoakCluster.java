package io.github.flowablepubsub.starter.soak;

import static org.awaitility.Awaitility.await;

import io.github.flowablepubsub.crash.TcpProxy;
import io.github.flowablepubsub.server.FaultyPubSub;
import io.github.flowablepubsub.server.PubSubServer;
import io.github.flowablepubsub.server.SubscriptionOptions;
import io.github.flowablepubsub.testdb.Database;
import io.github.flowablepubsub.testdb.TestDatabase;
import io.zonky.test.db.postgres.embedded.EmbeddedPostgres;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

/**
 * Runs PostgreSQL, a Pub/Sub server and two {@link SoakNode}s. The nodes connect to both servers through TCP proxies,
 * and log to {@code target/soak-node-N.log}.
 */
final class SoakCluster implements AutoCloseable {
    static final int NODES = 2;

    enum Fault {
        KILL_NODE,
        RESTART_DATABASE,
        FREEZE_PUBSUB_CONNECTION,
        FREEZE_DATABASE_CONNECTIONS
    }

    private final FaultyPubSub faults = new FaultyPubSub();

    final PubSubServer pubsub = faults.server;
    final Database database;
    private final Path data;
    private final List<TcpProxy> toPubSub = new ArrayList<>();
    private final List<TcpProxy> toDatabase = new ArrayList<>();
    private final Process[] nodes = new Process[NODES];
    private EmbeddedPostgres postgres;

    SoakCluster(Path data) throws IOException {
        this.data = data;
        postgres = startPostgres(0);
        database = new Database(TestDatabase.POSTGRES, postgres.getJdbcUrl("postgres", "postgres"), false);
        database.update("create table LEDGER (ID_ bigserial primary key, ORDER_ text, TEXT_ text)");
        pubsub.createTopic("orders");
        pubsub.createSubscription("orders-sub", "orders", SubscriptionOptions.ordered());
        database.update("create table INVOICE (ORDER_ text)");
        pubsub.createTopic("invoices");
        pubsub.createSubscription("invoices-sub", "invoices");
        AtomicInteger publishes = new AtomicInteger();
        faults.loseConfirmations("invoices", () -> publishes.incrementAndGet() % 10 == 0);
        for (int node = 0; node < NODES; node++) {
            toPubSub.add(new TcpProxy(pubsub.port()));
            toDatabase.add(new TcpProxy(postgres.getPort()));
        }
    }

    void start() throws IOException {
        startNode(0);
        await().atMost(Duration.ofMinutes(5))
                .ignoreExceptions()
                .until(() -> database.count("ACT_RE_PROCDEF", "true") == 2);
        startNode(1);
    }

    /**
     * Restarts nodes that have exited, as an orchestrator would. A node also exits if the database is down while it
     * starts.
     */
    void restartDeadNodes() throws IOException {
        for (int node = 0; node < NODES; node++) {
            if (!nodes[node].isAlive()) {
                startNode(node);
            }
        }
    }

    void inject(Fault fault, int node) throws IOException, InterruptedException {
        switch (fault) {
            case KILL_NODE -> nodes[node].destroyForcibly().waitFor();
            case RESTART_DATABASE -> {
                postgres.close();
                await().atMost(Duration.ofMinutes(2)).until(() -> Files.notExists(data.resolve("postmaster.pid")));
                postgres = startPostgres(postgres.getPort());
            }
            case FREEZE_PUBSUB_CONNECTION -> toPubSub.get(node).freeze();
            case FREEZE_DATABASE_CONNECTIONS -> {
                toDatabase.get(node).freeze();
                // Cuts the database connections only later, as a TCP timeout would. Until then, the node's transactions
                // keep their locks.
                CompletableFuture.delayedExecutor(3, TimeUnit.SECONDS).execute(toDatabase.get(node)::cut);
            }
        }
    }

    private EmbeddedPostgres startPostgres(int port) throws IOException {
        return EmbeddedPostgres.builder()
                .setDataDirectory(data)
                .setCleanDataDirectory(false)
                .setPort(port)
                .setPGStartupWait(Duration.ofMinutes(1))
                .setServerConfig("synchronous_commit", "on")
                .start();
    }

    private void startNode(int node) throws IOException {
        nodes[node] = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-XX:+UseSerialGC",
                        // These flags speed up start-up. Bytecode verification can be skipped, because the test's own
                        // JVM verifies the same classes.
                        "-XX:MetaspaceSize=256m",
                        "-XX:+UnlockDiagnosticVMOptions",
                        "-XX:-BytecodeVerificationRemote",
                        "-Xmx384m",
                        "-cp",
                        System.getProperty("java.class.path"),
                        SoakNode.class.getName(),
                        "--spring.datasource.url=jdbc:postgresql://"
                                + toDatabase.get(node).endpoint() + "/postgres",
                        "--flowable.pubsub.emulator-host=" + toPubSub.get(node).endpoint())
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(new File("target/soak-node-" + node + ".log")))
                .start();
    }

    @Override
    public void close() throws IOException {
        Stream.of(nodes).filter(Objects::nonNull).forEach(Process::destroyForcibly);
        for (int node = 0; node < NODES; node++) {
            toPubSub.get(node).close();
            toDatabase.get(node).close();
        }
        pubsub.close();
        postgres.close();
    }
}
