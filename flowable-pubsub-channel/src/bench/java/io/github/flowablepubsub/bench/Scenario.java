package io.github.flowablepubsub.bench;

import com.zaxxer.hikari.HikariDataSource;
import io.github.flowablepubsub.engine.PubSubEngineConfigurator;
import io.github.flowablepubsub.engine.PubSubSettings;
import io.github.flowablepubsub.server.PubSubServer;
import java.io.IOException;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;

/**
 * A benchmark fixture: nodes on one database and one Pub/Sub server, with orders whose process has a synchronous step.
 * Uses only released API.
 */
final class Scenario implements AutoCloseable {
    final PubSubServer pubsub = PubSubServer.start();
    final Db db;
    final Counting counting = new Counting();
    final List<Node> nodes = new ArrayList<>();

    private final CountDownLatch end = new CountDownLatch(1);
    private final Map<String, Long> published = new ConcurrentHashMap<>();
    private final Map<String, Long> delivered = new ConcurrentHashMap<>();

    /** Builds the engines of {@link #addNode}. */
    Node.Starter starter = Node::start;

    Scenario(Postgres server) throws SQLException {
        this(server.create());
    }

    Scenario(Db db) {
        this.db = db;
        counting.on(false);
        subscribe(Models.CHANNEL);
    }

    void subscribe(String channel) {
        pubsub.createTopic(channel);
        pubsub.createSubscription(channel + "-sub", channel);
    }

    Node addNode(int connections, UnaryOperator<PubSubSettings> settings) {
        return addNode(connections, settings, Map.of(), node -> node.deploy(Models.CHANNEL));
    }

    /** Adds a node with beans for its channels. The first node deploys the models with {@code deploy}. */
    Node addNode(
            int connections, UnaryOperator<PubSubSettings> settings, Map<Object, Object> beans, Consumer<Node> deploy) {
        HikariDataSource pool = db.pool(connections);
        pool.setConnectionTimeout(3000);
        Node node = starter.start(
                counting.wrap(pool),
                new PubSubEngineConfigurator(settings.apply(Node.settings(pubsub.endpoint())
                        .setStopTimeout(Duration.ofSeconds(2))
                        .setMeasures(Node.done(this::delivered)))),
                beans);
        if (nodes.isEmpty()) {
            deploy.accept(node);
        }
        addStep(node);
        nodes.add(node);
        node.plugin.runtime().start();
        return node;
    }

    /**
     * Adds a step that takes 200 ms for order ids that begin with "slow", and hangs until the scenario is closed for
     * ids that begin with "hang".
     */
    void addStep(Node node) {
        node.addStep(Duration.ofMillis(200), end);
    }

    static List<String> start(Node node, String prefix, int count) {
        List<String> orders =
                IntStream.range(0, count).mapToObj(i -> prefix + i).toList();
        orders.parallelStream().forEach(node::startOrder);
        return orders;
    }

    void publish(String order) {
        delivered.remove(order);
        published.put(order, System.nanoTime());
        pubsub.publish(Models.CHANNEL, Models.completion(order), Messages.newEvent());
    }

    /** Returns the number of orders for which a message was published. */
    int orders() {
        return published.size();
    }

    void delivered(String order) {
        delivered.put(order, System.nanoTime());
    }

    /**
     * Returns the milliseconds from publishing to delivery for each order's message; infinity if the message is not
     * delivered within the timeout {@code patience}.
     */
    List<Double> latencies(List<String> orders, Duration patience) throws InterruptedException {
        long deadline = System.nanoTime() + patience.toNanos();
        while (!delivered.keySet().containsAll(orders) && System.nanoTime() < deadline) {
            Thread.sleep(20);
        }
        return orders.stream()
                .map(order -> delivered.containsKey(order)
                        ? (delivered.get(order) - published.get(order)) / 1e6
                        : Double.POSITIVE_INFINITY)
                .toList();
    }

    /** Publishes the messages of all orders at once, and returns the number delivered per second. */
    double rate(List<String> orders) throws InterruptedException {
        long begin = System.nanoTime();
        orders.forEach(this::publish);
        if (latencies(orders, Duration.ofMinutes(3)).contains(Double.POSITIVE_INFINITY)) {
            throw new IllegalStateException("Some messages were not delivered");
        }
        long last = orders.stream().mapToLong(delivered::get).max().orElseThrow();
        return orders.size() * 1e9 / (last - begin);
    }

    @Override
    public void close() throws IOException {
        end.countDown();
        for (Node node : nodes) {
            node.close();
        }
        pubsub.close();
    }
}
