package io.github.flowablepubsub.starter;

import io.github.flowablepubsub.starter.OfficeTraffic.Node;
import io.github.flowablepubsub.starter.fixtures.Promtool;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs all of the plugin's alert rules on weeks of metrics simulated by {@link OfficeTraffic}. */
@Tag("extended")
class TrafficAlertsTest {

    private static final String EVER_FIRED =
            "group by (alertname, job) (max_over_time(ALERTS{alertstate=\"firing\"}[15d]))";

    @Test
    void twoHealthyWeeksRaiseNoAlert() throws Exception {
        assertNoAlert(Duration.ofDays(14), Duration.ofMinutes(10));
    }

    /**
     * Samples the metrics every minute, because the ten-minute samples of the two-week test can miss a restart or a
     * slow process step. Sampling every minute would make the two-week test ten times slower.
     */
    @Test
    void twelveHoursOfHealthyTrafficSampledEveryMinuteRaiseNoAlert() throws Exception {
        assertNoAlert(Duration.ofHours(12), Duration.ofMinutes(1));
    }

    @Test
    void aFilterThatDiscardsEveryMessageRaisesAnAlertWithinADay_evenAtTenOrdersADay() throws Exception {
        Duration secondTuesday = Duration.ofDays(8);
        Duration end = secondTuesday.plusDays(1);
        Duration interval = Duration.ofHours(1);
        Promtool.test(
                interval,
                quietShop().filteringOrdersAfter(secondTuesday).play(end, interval),
                Promtool.expect(EVER_FIRED, secondTuesday),
                Promtool.expect(EVER_FIRED, end, "{alertname=\"FlowablePubSubEverythingFiltered\", job=\"quiet\"}"));
    }

    private static OfficeTraffic quietShop() {
        return new OfficeTraffic("contracts", 10, new Node("quiet", true, true));
    }

    private static void assertNoAlert(Duration length, Duration interval) throws Exception {
        Map<String, String> series = new TreeMap<>();
        Stream.of(
                        quietShop(),
                        new OfficeTraffic("orders", 500, new Node("busy", true, true)),
                        new OfficeTraffic(
                                "payments",
                                2000,
                                new Node("store-only", true, false),
                                new Node("deliver-only", false, true)))
                .forEach(app -> series.putAll(app.play(length, interval)));
        Promtool.test(interval, series, Promtool.expect(EVER_FIRED, length));
    }
}
