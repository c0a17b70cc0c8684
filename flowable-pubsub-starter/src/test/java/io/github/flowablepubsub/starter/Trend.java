package io.github.flowablepubsub.starter;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Two scrapes of an app, continued for as long as the alert rules need. A counter repeats its increase every minute, an
 * age that has grown keeps pace with the clock, and every other gauge keeps its last value.
 */
record Trend(Map<String, Double> first, Map<String, Double> second) {

    private static final int HISTORY_MINUTES = 10;
    private static final int QUIET_MINUTES = 70;

    static Map<String, Double> parse(String scrape) {
        return scrape.lines()
                .filter(line -> line.startsWith("flowable_pubsub_"))
                .collect(Collectors.toMap(
                        line -> line.substring(0, line.lastIndexOf(' ')),
                        line -> Double.valueOf(line.substring(line.lastIndexOf(' ') + 1))));
    }

    /** Asserts that the alert begins to fire this long after the history has given way to this trend. */
    void assertFires(Trend history, String alert, int minutes) throws Exception {
        String firing = "ALERTS{alertstate=\"firing\", alertname=\"FlowablePubSub" + alert + "\"}";
        test(
                history,
                minutes,
                expect(firing, minutes - 2, "") + expect("group(" + firing + ")", minutes, "{labels: '{}', value: 1}"));
    }

    void assertNothingFires(Trend history) throws Exception {
        test(history, QUIET_MINUTES, expect("max_over_time(ALERTS{alertstate=\"firing\"}[1d])", QUIET_MINUTES, ""));
    }

    private static String expect(String query, int minute, String samples) {
        return "      - {expr: '%s', eval_time: %dm, exp_samples: [%s]}\n"
                .formatted(query, HISTORY_MINUTES + minute, samples);
    }

    private void test(Trend history, int minutes, String expectations) throws Exception {
        Set<String> names = new TreeSet<>(second.keySet());
        names.addAll(history.second.keySet());
        String series = names.stream()
                .map(name -> "      - {series: '%s', values: '%s %s'}\n"
                        .formatted(
                                name,
                                history.second.containsKey(name)
                                        ? history.values(name, 0, HISTORY_MINUTES - 1)
                                        : "_x" + HISTORY_MINUTES,
                                second.containsKey(name)
                                        ? values(name, history.increase(name) * (HISTORY_MINUTES - 1), minutes)
                                        : "stale"))
                .collect(Collectors.joining());
        Path file = Files.createTempFile("alerts", ".yml");
        try {
            Files.writeString(
                    file,
                    """
                    rule_files: ['%s']
                    tests:
                      - interval: 1m
                        input_series:
                    %s
                        promql_expr_test:
                    %s
                    """
                            .formatted(Promtool.RULES.toRealPath(), series, expectations));
            Promtool.run("test", file);
        } finally {
            Files.delete(file);
        }
    }

    /** Returns the values of a series in promtool's notation: start, step and number of steps. */
    private String values(String name, double countedBefore, int steps) {
        String metric = name.split("\\{", 2)[0];
        if (metric.matches(".*_(total|count|sum)")) {
            return (long) countedBefore + "+" + (long) increase(name) + "x" + steps;
        }
        // An age that was zero at first is that of something new, which may be gone a moment later.
        boolean ages = metric.matches(".*_(age|away)_seconds(_max)?")
                && first.getOrDefault(name, 0d) > 0
                && increase(name) > 0;
        return (ages ? "1+60" : Math.round(second.getOrDefault(name, 0d)) + "+0") + "x" + steps;
    }

    private double increase(String name) {
        return Math.max(0, second.getOrDefault(name, 0d) - first.getOrDefault(name, 0d));
    }
}
