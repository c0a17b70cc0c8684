package io.github.flowablepubsub.bench;

import io.github.flowablepubsub.engine.PubSubEngineConfigurator;
import io.github.flowablepubsub.engine.PubSubSettings;
import io.github.flowablepubsub.server.PubSubServer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/** Measures the latency from publishing a message to the commit of its delivery, at a modest rate. */
final class LatencyBench {

    /** The number of unmeasured messages that let the JIT compile the delivery path. */
    private static final int WARM_UP = Settings.number("warmUp", 10_000);

    private static final int WARM_UP_RATE = 400;

    private LatencyBench() {}

    /** One of the compared implementations, with its topic and its measured latencies. */
    private record Side(
            String name, String topic, Consumer<String> startOrder, Map<String, Long> moved, List<Double> millis) {
        Side(String name, String topic, Consumer<String> startOrder, Map<String, Long> moved) {
            this(name, topic, startOrder, moved, new ArrayList<>());
        }

        void round(PubSubServer pubsub, String round, int messages, int perSecond, int distance)
                throws InterruptedException {
            List<String> orders = IntStream.range(0, messages)
                    .mapToObj(i -> topic + round + "-" + i)
                    .toList();
            Distance.set(0);
            orders.parallelStream().forEach(startOrder);
            Distance.set(distance);
            List<Long> published = new ArrayList<>();
            long start = System.nanoTime();
            for (int i = 0; i < messages; i++) {
                long due = start + i * 1_000_000_000L / perSecond;
                TimeUnit.NANOSECONDS.sleep(Math.max(0, due - System.nanoTime()));
                published.add(System.nanoTime());
                pubsub.publish(topic, Models.completion(orders.get(i)), Map.of());
            }
            for (int i = 0; i < messages; i++) {
                // Each message has its own deadline, because a slow machine falls minutes behind the warm-up's rate.
                long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(60);
                Long at = moved.get(orders.get(i));
                while (at == null) {
                    if (System.nanoTime() > deadline) {
                        throw new IllegalStateException(name + " did not move " + orders.get(i));
                    }
                    TimeUnit.MILLISECONDS.sleep(5);
                    at = moved.get(orders.get(i));
                }
                millis.add((at - published.get(i)) / 1e6);
            }
        }
    }

    static Report run(Postgres server) throws Exception {
        int rounds = Settings.number("rounds", 3);
        int seconds = Settings.number("seconds", 20);
        int perSecond = Settings.number("rate", 20);
        Report report = new Report(
                "from publishing to the instance moved, at " + perSecond + " messages/s",
                "added µs",
                "side",
                "p50 ms",
                "p99 ms",
                "p50, ours to it",
                "messages");
        List<AutoCloseable> open = new ArrayList<>();
        List<Side> sides = new ArrayList<>();
        try (PubSubServer pubsub = PubSubServer.start()) {
            try {
                sides.add(ours(server, pubsub, open));
                sides.add(stock(server, pubsub, open));
                for (Side side : sides) {
                    side.round(pubsub, "warm", WARM_UP, WARM_UP_RATE, 0);
                }
                for (String distance : Settings.names("distances", List.of("0", "500"))) {
                    sides.forEach(side -> side.millis().clear());
                    for (int round = 1; round <= rounds; round++) {
                        for (Side side : sides) {
                            String name = distance + "r" + round;
                            side.round(pubsub, name, perSecond * seconds, perSecond, Integer.parseInt(distance));
                        }
                    }
                    addRows(report, distance, sides);
                }
            } finally {
                for (int i = open.size() - 1; i >= 0; i--) {
                    open.get(i).close();
                }
            }
        }
        return report.note(
                "Instances wait before. Through the client library over gRPC, publishing in this process. Sides"
                        + " alternate; " + WARM_UP + " messages of each come before.");
    }

    private static void addRows(Report report, String distance, List<Side> sides) {
        double ours = Stats.median(sides.get(0).millis());
        for (Side side : sides) {
            double p50 = Stats.median(side.millis());
            report.row(
                    distance,
                    side.name(),
                    Stats.text("%.1f", p50),
                    Stats.text("%.1f", Stats.percentile(side.millis(), 99)),
                    Stats.text("%.3f", ours / p50),
                    side.millis().size());
        }
    }

    private static void topic(PubSubServer pubsub, String topic) {
        pubsub.createTopic(topic);
        pubsub.createSubscription(topic + "-sub", topic);
    }

    private static PubSubSettings settings(PubSubServer pubsub, Map<String, Long> moved) {
        return Node.settings(pubsub.endpoint()).setMeasures(Node.done(key -> moved.put(key, System.nanoTime())));
    }

    private static Side ours(Postgres server, PubSubServer pubsub, List<AutoCloseable> open) throws Exception {
        topic(pubsub, "ours");
        Map<String, Long> moved = new ConcurrentHashMap<>();
        Node node = Node.start(server.create().pool(12), new PubSubEngineConfigurator(settings(pubsub, moved)));
        open.add(node);
        node.deploy("ours");
        node.plugin.runtime().start();
        return new Side("ours", "ours", node::startOrder, moved);
    }

    private static Side stock(Postgres server, PubSubServer pubsub, List<AutoCloseable> open) throws Exception {
        topic(pubsub, "stock");
        Map<String, Long> moved = new ConcurrentHashMap<>();
        Stock stock = new Stock(server.create().pool(12));
        open.add(stock);
        open.add(Client.start(pubsub.endpoint(), "stock-sub", (message, reply) -> {
            String body = message.getData().toStringUtf8();
            stock.received(body);
            moved.put(body.split("\"", -1)[3], System.nanoTime());
            reply.ack();
        }));
        return new Side("stock eventReceived in the callback", "stock", stock.node::startOrder, moved);
    }
}
