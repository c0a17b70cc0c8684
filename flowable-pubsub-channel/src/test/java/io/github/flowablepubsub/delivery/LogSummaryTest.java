package io.github.flowablepubsub.delivery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.github.flowablepubsub.engine.PubSubSettings;
import io.github.flowablepubsub.lab.Lab;
import io.github.flowablepubsub.lab.LogLines;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests that the log names the first messages of a flood, and counts the others in a periodic summary. */
@Tag("extended")
class LogSummaryTest {

    private static final int MESSAGES = 60;
    private static final int LINES_PER_SUMMARY = 20;

    @Test
    void manyWaitingMessagesAreSummarized() {
        assertSummarized("{}", "INFO Message waits", "INFO (\\d+) more messages began to wait");
    }

    @Test
    void manyParkedMessagesAreSummarized() {
        assertSummarized(
                "{\"buffer\": {\"timeToLive\": \"PT0S\"}, \"parking\": {\"deadLetterJob\": false}}",
                "WARN Message parked",
                "WARN (\\d+) more messages of channel flood were parked as NO_MATCH");
    }

    /**
     * Each full sweep resets the log's limit, so a slow machine may never reach the limit. The flood is then repeated
     * with a longer sweep interval, up to the default.
     */
    private static void assertSummarized(String policy, String line, String summary) {
        assertThat(Stream.of(200, 1000, 5000)
                        .map(Duration::ofMillis)
                        .anyMatch(sweep -> flood(sweep, policy, line, Pattern.compile(summary)) > 0))
                .as("some lines were left out")
                .isTrue();
    }

    /** Publishes the messages, waits until the log accounts for each, and returns how many it only counted. */
    private static int flood(Duration sweep, String policy, String line, Pattern summary) {
        UnaryOperator<PubSubSettings> sweeping = settings -> settings.setSweepInterval(sweep);
        try (Lab lab = Lab.start(TestDatabase.H2.create(), Map.of(), sweeping);
                LogLines log = new LogLines()) {
            lab.channel("flood", policy);
            for (int i = 0; i < MESSAGES; i++) {
                lab.publish("flood", Models.completion("f" + i, 1));
            }
            await().atMost(Duration.ofMinutes(3))
                    .until(() -> named(log, line).size() + counted(log, summary) == MESSAGES);
            assertThat(named(log, line))
                    .hasSizeGreaterThanOrEqualTo(LINES_PER_SUMMARY)
                    .doesNotHaveDuplicates();
            return counted(log, summary);
        }
    }

    private static List<String> named(LogLines log, String beginning) {
        return log.all().stream().filter(line -> line.startsWith(beginning)).toList();
    }

    private static int counted(LogLines log, Pattern summary) {
        return log.all().stream()
                .flatMap(line -> summary.matcher(line).results())
                .mapToInt(found -> Integer.parseInt(found.group(1)))
                .sum();
    }
}
