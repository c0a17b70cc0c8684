package io.github.flowablepubsub.bench;

import io.github.flowablepubsub.channel.ChannelPolicy.RetryPolicy;
import io.github.flowablepubsub.support.Backoff;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Measures the latency of fresh messages on a channel with a look-up, alone and beside buffered messages that nobody
 * wants. Each side has its own database. Only the measured side's node runs, so that the polling of one side does not
 * slow down the other.
 */
final class PollingBench {

    private static final double TARGET = 2;
    private static final int UNWANTED = Settings.number("unwanted", 10_000);
    private static final int RATE = Settings.number("rate", 20);
    private static final int SECONDS = Settings.number("seconds", 15);

    /** How long a node that has just started gets unmeasured messages. Its first sweep is within that time. */
    private static final int LEAD_IN_SECONDS = 5;

    private PollingBench() {}

    /** The latencies of one round in milliseconds, and how often unwanted messages were offered meanwhile. */
    private record Round(List<Double> millis, double pollsPerSecond) {}

    private static final class Contender {
        private final OrderLookup lookup = new OrderLookup();
        private final Scenario scenario;
        private final Node node;
        private int batches;

        Contender(Scenario scenario) {
            this.scenario = scenario;
            this.node = lookup.addNodeTo(scenario, EndToEndBench.POOL);
        }

        List<String> startOrders(int count) {
            return OrderLookup.startOrders(node, "fresh" + ++batches + "-", count);
        }

        /** Warms the node up, has it buffer the given number of messages, and stops it. */
        void prepare(int unwanted) throws Exception {
            double unused = scenario.rate(startOrders(Settings.number("warmUp", 10_000) / 2));
            for (int i = 0; i < unwanted; i++) {
                scenario.publish("unwanted" + i);
            }
            scenario.db.await("select count(*) from FLW_PUBSUB_INBOX where WAITING_SINCE_ is not null", unwanted, 900);
            node.plugin.runtime().stop();
        }

        /**
         * Backdates the buffered messages. Jitter shortens a backoff by a quarter on average, so spreading their next
         * offers over the rest gives the rate at which messages of that age are polled.
         */
        void backdate(Duration age) throws SQLException {
            RetryPolicy retry = node.channels()
                    .find(Messages.CHANNEL)
                    .orElseThrow()
                    .config()
                    .policy()
                    .retry();
            Duration backoff = new Backoff(retry.initialDelay(), retry.multiplier(), retry.maxDelay()).delayAfter(age);
            String since = "now() - interval '" + age.toSeconds() + " seconds'";
            scenario.db.sql(
                    "update FLW_PUBSUB_LANE set CREATED_AT_ = " + since + " where ORDER_KEY_ like '%unwanted%'",
                    "update FLW_PUBSUB_INBOX set WAITING_SINCE_ = " + since
                            + ", NEXT_ATTEMPT_ = now() + random() * 0.75 * interval '" + backoff.toMillis()
                            + " milliseconds' where STATE_ <> 'DONE'",
                    "vacuum analyze FLW_PUBSUB_INBOX, FLW_PUBSUB_LANE");
        }

        Round round(Duration age) throws Exception {
            List<String> leadIn = startOrders(RATE * LEAD_IN_SECONDS);
            List<String> orders = startOrders(RATE * SECONDS);
            scenario.db.sql("vacuum analyze");
            backdate(age);
            node.plugin.runtime().start();
            publishAtRate(leadIn);
            long missesBefore = lookup.misses();
            long begin = System.nanoTime();
            publishAtRate(orders);
            double polls = (lookup.misses() - missesBefore) * 1e9 / (System.nanoTime() - begin);
            List<Double> millis = scenario.latencies(orders, Duration.ofMinutes(3));
            node.plugin.runtime().stop();
            if (millis.contains(Double.POSITIVE_INFINITY)) {
                throw new IllegalStateException("Some messages were not delivered");
            }
            return new Round(millis, polls);
        }

        private void publishAtRate(List<String> orders) throws InterruptedException {
            long begin = System.nanoTime();
            for (int i = 0; i < orders.size(); i++) {
                TimeUnit.NANOSECONDS.sleep(begin + i * 1_000_000_000L / RATE - System.nanoTime());
                scenario.publish(orders.get(i));
            }
        }
    }

    static Report run(Postgres server) throws Exception {
        try (Scenario empty = new Scenario(server);
                Scenario crowded = new Scenario(server)) {
            Contender alone = new Contender(empty);
            alone.prepare(0);
            Contender beside = new Contender(crowded);
            beside.prepare(UNWANTED);
            Report report = new Report(
                    "fresh messages at " + RATE + "/s, alone and beside " + UNWANTED + " that nobody wants",
                    "their age, s",
                    "their look-ups/s",
                    "p50 alone, ms",
                    "p50 beside, ms",
                    "p99 alone, ms",
                    "p99 beside, ms",
                    "ratio of p50",
                    "rounds",
                    "target");
            for (String age : Settings.names("ages", List.of("1800", "60"))) {
                compare(report, alone, beside, Duration.ofSeconds(Long.parseLong(age)));
            }
            return report.note(Stats.text("Target: a ratio of at most %.0f, as the median of the rounds.", TARGET))
                    .note("Default retry backoff. Each round backdates the unwanted messages to the age, and the relay"
                            + " then polls them.");
        }
    }

    private static void compare(Report report, Contender alone, Contender beside, Duration age) throws Exception {
        List<Double> millisAlone = new ArrayList<>();
        List<Double> millisBeside = new ArrayList<>();
        List<Double> polls = new ArrayList<>();
        List<Double> ratios = new ArrayList<>();
        for (int round = 0; round < Settings.number("rounds", 4); round++) {
            boolean aloneFirst = round % 2 == 0;
            Round first = (aloneFirst ? alone : beside).round(age);
            Round second = (aloneFirst ? beside : alone).round(age);
            Round quiet = aloneFirst ? first : second;
            Round polled = aloneFirst ? second : first;
            if (polled.pollsPerSecond() == 0) {
                throw new IllegalStateException(
                        "No unwanted message was polled; raise bench.unwanted or bench.seconds");
            }
            millisAlone.addAll(quiet.millis());
            millisBeside.addAll(polled.millis());
            polls.add(polled.pollsPerSecond());
            ratios.add(Stats.median(polled.millis()) / Stats.median(quiet.millis()));
        }
        report.row(
                age.toSeconds(),
                Stats.text("%.0f", Stats.median(polls)),
                Stats.text("%.1f", Stats.median(millisAlone)),
                Stats.text("%.1f", Stats.median(millisBeside)),
                Stats.text("%.1f", Stats.percentile(millisAlone, 99)),
                Stats.text("%.1f", Stats.percentile(millisBeside, 99)),
                Stats.text("%.2f", Stats.median(ratios)),
                Stats.rounds(ratios, "%.2f"),
                Report.verdict(Stats.median(ratios) <= TARGET));
    }
}
