package io.github.flowablepubsub.bench;

import java.time.Duration;
import java.util.Collections;
import java.util.List;

/** Process steps that call a slow service, or hang. */
final class SlowStepBench {
    private static final int POOL = 50;

    private SlowStepBench() {}

    static Report run(Postgres server) throws Exception {
        Report report = new Report("slow and hanging steps", "situation", "result");
        int concurrency = slowSteps(server, report);
        stock(server, report, concurrency);
        hangingSteps(server, report);
        smallPool(server, report);
        nodes(server, report);
        return report;
    }

    private static int slowSteps(Postgres server, Report report) throws Exception {
        try (Scenario scenario = new Scenario(server)) {
            Node node = scenario.addNode(POOL, settings -> settings);
            scenario.rate(Scenario.start(node, "warm", 2000));
            scenario.rate(Scenario.start(node, "slowWarm", 100));
            int workers = workers();
            double rate = scenario.rate(Scenario.start(node, "slow", 50 * workers));
            report.row(
                    "200 ms step, pool of 50, default settings", Stats.text("%.1f/s with %d workers", rate, workers()));
            return workers();
        }
    }

    private static int workers() {
        return (int) Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> thread.getName().startsWith("pubsub-relay-"))
                .count();
    }

    private static void stock(Postgres server, Report report, int threads) throws Exception {
        try (Scenario scenario = new Scenario(server);
                Stock stock = new Stock(scenario.db.pool(POOL))) {
            scenario.addStep(stock.node);
            Client client =
                    Client.start(scenario.pubsub.endpoint(), Models.CHANNEL + "-sub", threads, (message, reply) -> {
                        String body = message.getData().toStringUtf8();
                        stock.received(body);
                        reply.ack();
                        scenario.delivered(body.split("\"", -1)[3]);
                    });
            try (client) {
                scenario.rate(Scenario.start(stock.node, "warm", 500));
                report.row(
                        "the same with eventReceived in the callback",
                        Stats.text(
                                "%.1f/s with %d threads",
                                scenario.rate(Scenario.start(stock.node, "slow", 50 * threads)), threads));
            }
        }
    }

    private static void hangingSteps(Postgres server, Report report) throws Exception {
        try (Scenario scenario = new Scenario(server)) {
            Node node = scenario.addNode(30, settings -> settings);
            List<String> others = Scenario.start(node, "other", 10);
            Scenario.start(node, "hang", 6).forEach(scenario::publish);
            others.forEach(scenario::publish);
            double slowest = Collections.max(scenario.latencies(others, Duration.ofSeconds(10)));
            report.row(
                    "six steps hang, pool of 30: other keys",
                    Double.isFinite(slowest) ? Stats.text("within %.0f ms", slowest) : "not within 10 s");
        }
    }

    private static void smallPool(Postgres server, Report report) throws Exception {
        try (Scenario scenario = new Scenario(server)) {
            Node node = scenario.addNode(10, settings -> settings.setRelayThreads(16));
            Scenario.start(node, "hang", 10).forEach(scenario::publish);
            Thread.sleep(2000);
            String result = "succeeds";
            try {
                node.startOrder("request");
            } catch (RuntimeException e) {
                result = "fails";
            }
            report.row("16 threads, pool of 10, ten steps hang: the app's request", result);
        }
    }

    private static void nodes(Postgres server, Report report) throws Exception {
        try (Scenario scenario = new Scenario(server)) {
            double ofOne = 0;
            for (int count : List.of(1, 2, 4)) {
                while (scenario.nodes.size() < count) {
                    scenario.addNode(15, settings -> settings.setRelayThreads(8));
                }
                Node node = scenario.nodes.get(0);
                scenario.rate(Scenario.start(node, "warm" + count + "-", 100));
                double rate = scenario.rate(Scenario.start(node, "slow" + count + "-", 400 * count));
                ofOne = count == 1 ? rate : ofOne;
                report.row(
                        "200 ms step, " + count + " nodes with 8 threads each",
                        Stats.text("%.1f/s, ratio %.2f", rate, rate / ofOne));
            }
        }
    }
}
