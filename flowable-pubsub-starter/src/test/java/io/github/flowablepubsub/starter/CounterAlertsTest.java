package io.github.flowablepubsub.starter;

import com.google.common.collect.Iterables;
import io.github.flowablepubsub.starter.fixtures.Promtool;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The alerts that follow a counter fire for an hour after it has counted, across restarts and gaps in the scrapes. */
@Tag("extended")
class CounterAlertsTest {

    /**
     * The samples of one node, one per minute.
     *
     * @param started the samples of {@code process_start_time_seconds}; empty if the app does not export it
     */
    private record Node(String job, String counter, String started) {}

    private static final String LONG_AGO = "-86400x220";

    /** Nodes that count an event in minute 90. */
    private static final List<Node> COUNTING = List.of(
            new Node("first", "0x89 1x130", LONG_AGO),
            new Node("second", "1x89 2x130", LONG_AGO),
            new Node("restarts-afterwards", "0x89 1x5 stale 0x123", "-86400x95 stale 5760x123"),
            new Node("before-first-scrape", "_x90 1x130", "_x90 5370x130"),
            new Node("without-uptime", "_x90 1x130", ""),
            new Node("scraped-once", "_x90 1 stale", "_x90 5370 stale"),
            new Node("restarted-to-another-count", "3x87 stale _ 1x130", "-86400x87 stale _ 5370x130"),
            new Node("restarted-to-the-same-count", "1x87 stale _ 1x130", "-86400x87 stale _ 5370x130"),
            new Node("new-channel", "_x90 1x130", LONG_AGO),
            new Node("within-a-long-gap", "2x9 stale _x79 3x130", "-86400x9 stale _x79 -86400x130"));

    /** Nodes that count nothing. A count above zero is from the day before. */
    private static final List<Node> QUIET = List.of(
            new Node("healthy", "0x220", LONG_AGO),
            new Node("restarted", "2x80 stale _x3 0x135", "-86400x80 stale _x3 5040x135"),
            new Node("gap-of-15-minutes", "2x69 stale _x14 2x135", "-86400x69 stale _x14 -86400x135"),
            new Node("gap-of-2-hours", "2x69 stale _x119 2x30", "-86400x69 stale _x119 -86400x30"));

    @ParameterizedTest
    @CsvSource({
        "JobCancelled, flowable_pubsub_jobs_cancelled_total",
        "Conflicts, flowable_pubsub_messages_conflicts_total",
        "DoubleSubscription, flowable_pubsub_subscriptions_double_total"
    })
    void anEventAlertsOnce_forAnHour(String alert, String counter) throws Exception {
        Map<String, String> series = new TreeMap<>();
        for (Node node : Iterables.concat(COUNTING, QUIET)) {
            String labels = "{job=\"" + node.job() + "\", instance=\"a\"}";
            series.put(counter + labels, node.counter());
            if (!node.started().isEmpty()) {
                series.put("process_start_time_seconds" + labels, node.started());
            }
        }
        String firing = "ALERTS{alertstate=\"firing\", alertname=\"FlowablePubSub" + alert + "\"}";
        String now = "group by (job) (" + firing + ")";
        String[] counting =
                COUNTING.stream().map(node -> "{job=\"" + node.job() + "\"}").toArray(String[]::new);

        // Prometheus takes the counts that it finds in minute 0 for new, so the first hour is left out.
        Promtool.test(
                Duration.ofMinutes(1),
                series,
                Promtool.expect(within(firing, 25), Duration.ofMinutes(89)),
                Promtool.expect(now, Duration.ofMinutes(90), counting),
                Promtool.expect(now, Duration.ofMinutes(145), counting),
                Promtool.expect(within(firing, 65), Duration.ofMinutes(155), counting),
                Promtool.expect(within(firing, 65), Duration.ofMinutes(220)));
    }

    private static String within(String firing, int minutes) {
        return "group by (job) (max_over_time(" + firing + "[" + minutes + "m]))";
    }
}
