package io.github.flowablepubsub.bench;

import io.github.flowablepubsub.engine.PubSubEngineConfigurator;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URISyntaxException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/** Measures how throughput grows with the number of nodes. Each node runs in its own JVM. */
final class NodesBench {
    private static final int THREADS = 8;
    private static final double TARGET_PER_NODE = 0.9;

    /**
     * The duration of the process step. It is so long that four nodes, the database and the Pub/Sub server do not
     * saturate two cores.
     */
    private static final Duration STEP = Duration.ofMillis(Settings.number("step", 500));

    private static final String READY = "ready";
    private static final String DELIVERED = "delivered ";

    private NodesBench() {}

    static Report run(Postgres server) throws Exception {
        int perNode = Settings.number("messages", 400);
        Report report = new Report(
                Stats.text("a step of %d ms, %d threads a node, %d messages a node", STEP.toMillis(), THREADS, perNode),
                "nodes",
                "messages/s",
                "of one node",
                "target: " + TARGET_PER_NODE + " a node");
        List<Process> nodes = new ArrayList<>();
        try (Scenario scenario = new Scenario(server);
                Node starter = Node.quiet(scenario.db.pool(4)).deploy(Models.CHANNEL)) {
            try {
                double ofOne = 0;
                for (int count : List.of(1, 2, 4)) {
                    while (nodes.size() < count) {
                        nodes.add(start(scenario));
                    }
                    scenario.rate(Scenario.start(starter, "warm" + count + "-", 200 * count));
                    double rate = scenario.rate(Scenario.start(starter, "slow" + count + "-", perNode * count));
                    ofOne = count == 1 ? rate : ofOne;
                    report.row(
                            count,
                            Stats.text("%.1f", rate),
                            Stats.text("%.2f", rate / ofOne),
                            count == 1 ? "" : Report.verdict(rate / ofOne >= TARGET_PER_NODE * count));
                }
            } finally {
                for (Process node : nodes) {
                    node.destroyForcibly().waitFor();
                }
            }
        }
        return report.note("All messages are published at once. The clock runs until the last one is delivered.");
    }

    private static Process start(Scenario scenario) throws IOException, InterruptedException, URISyntaxException {
        Process node = Jvm.of("nodes", Jvm.classPath(), NodesBench.class, scenario.db.url(), scenario.pubsub.endpoint())
                .redirectErrorStream(true)
                .start();
        CountDownLatch ready = new CountDownLatch(1);
        new Thread(() -> listen(node, ready, scenario), "node-" + node.pid()).start();
        if (!ready.await(2, TimeUnit.MINUTES)) {
            node.destroyForcibly();
            throw new IllegalStateException("A node has not started within two minutes");
        }
        return node;
    }

    private static void listen(Process node, CountDownLatch ready, Scenario scenario) {
        try {
            node.inputReader().lines().forEach(line -> {
                if (line.startsWith(DELIVERED)) {
                    scenario.delivered(line.substring(DELIVERED.length()));
                } else if (line.equals(READY)) {
                    ready.countDown();
                } else {
                    System.out.println(line);
                }
            });
        } catch (UncheckedIOException e) {
            // Expected: the node's output stream is closed when its JVM is ended.
        }
    }

    /**
     * Runs one node until standard input is closed, and prints the order id of each delivered message. The arguments
     * are a JDBC URL and a Pub/Sub endpoint.
     */
    public static void main(String[] args) throws IOException {
        Bench.quietLogs();
        PubSubEngineConfigurator plugin = new PubSubEngineConfigurator(Node.settings(args[1])
                .setRelayThreads(THREADS)
                .setMeasures(Node.done(order -> System.out.println(DELIVERED + order))));
        try (Node node = Node.start(Db.pool(args[0], 15), plugin)) {
            node.addStep(STEP, new CountDownLatch(0));
            plugin.runtime().start();
            System.out.println(READY);
            System.in.readAllBytes();
        }
    }
}
