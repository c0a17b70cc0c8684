package io.github.flowablepubsub.channel;

import static io.github.flowablepubsub.channel.ChannelFiles.file;
import static io.github.flowablepubsub.channel.ChannelFiles.fileWith;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.github.flowablepubsub.channel.ChannelConfig.ConsumerSettings;
import io.github.flowablepubsub.channel.ChannelPolicy.Cardinality;
import io.github.flowablepubsub.lab.Models;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests the properties {@code flowable.pubsub.policy.*} and {@code flowable.pubsub.consumer.*}, which set defaults for
 * the channel options of the same names.
 */
class ApplicationDefaultsTest {

    private static ChannelConfig parse(Map<String, ?> defaults, String file) {
        return new ChannelFiles(new ChannelConfigReader(text -> text, defaults)).parse(file);
    }

    @Test
    void anApplicationDurationWithoutUnitIsInMilliseconds() {
        ChannelPolicy policy = new ChannelConfigReader(
                        text -> text, Map.of("policy.buffer.time-to-live", "0", "policy.retry.initial-delay", 500))
                .defaultPolicy();
        assertThat(policy.buffer().timeToLive()).isZero();
        assertThat(policy.retry().initialDelay()).hasMillis(500);
    }

    @Test
    void perEventOptionsOverrideTheChannelFile_whichOverridesApplicationAndBuiltInDefaults() {
        ChannelConfig channel = parse(
                Map.of(
                        "policy.buffer.timeToLive", "PT1H",
                        "policy.cardinality", "all",
                        "policy.retry.giveUpAfter", "PT2H",
                        "consumer.parallelPullCount", 3,
                        "consumer.maxOutstandingBytes", "1MB"),
                file(
                        """
                        'key': 'orders', 'subscription': 's', 'eventKeyAttribute': 'type',
                        'policy': {'buffer': {'timeToLive': 'PT3H'}, 'cardinality': 'one',
                                   'events': {'late': {'buffer': {'timeToLive': 'PT4H'}}}},
                        'consumer': {'parallelPullCount': 5}
                        """));

        assertThat(channel.policy("late").buffer().timeToLive()).as("event").isEqualTo(Duration.ofHours(4));
        assertThat(channel.policy("late").cardinality()).as("file").isEqualTo(Cardinality.ONE);
        assertThat(channel.policy("late").retry().giveUpAfter())
                .as("application")
                .isEqualTo(Duration.ofHours(2));
        assertThat(channel.policy("late").retry().maxDelay()).as("built-in").isEqualTo(Duration.ofMinutes(5));
        assertThat(channel.policy("other").buffer().timeToLive()).isEqualTo(Duration.ofHours(3));
        assertThat(channel.consumer())
                .isEqualTo(new ConsumerSettings(
                        5, 1000, new ByteSize(1024 * 1024), Duration.ofHours(1), 0, 0, Models.DEFAULT_LIMITS));
    }

    @Test
    void aPerEventOptionInTheChannelFileOverridesTheSameOptionInApplicationProperties() {
        ChannelConfigReader reader = new ChannelConfigReader(
                text -> text,
                Map.of(
                        "policy.events.orderPaid.buffer.time-to-live", "1h",
                        "policy.events.orderPaid.cardinality", "all",
                        "policy.events.com.shop.retry.v1.expect.within", "2000"));
        ChannelConfig channel = new ChannelFiles(reader)
                .parse(
                        file(
                                """
                        'key': 'orders', 'subscription': 's', 'eventKeyAttribute': 'type',
                        'policy': {'buffer': {'timeToLive': 'PT3H', 'alarmAfter': 'PT2M'},
                                   'events': {'orderPaid': {'cardinality': 'one'}}}
                        """));

        assertThat(channel.policy("orderPaid").cardinality()).isEqualTo(Cardinality.ONE);
        assertThat(channel.policy("orderPaid").buffer().timeToLive()).isEqualTo(Duration.ofHours(1));
        assertThat(channel.policy("orderPaid").buffer().alarmAfter()).isEqualTo(Duration.ofMinutes(2));
        assertThat(channel.policy("other").buffer().timeToLive()).isEqualTo(Duration.ofHours(3));
        assertThat(channel.policy("com.shop.retry.v1").expectWithin()).isEqualTo(Duration.ofSeconds(2));
        assertThat(reader.defaultPolicy().events().get("orderPaid").retry())
                .isEqualTo(reader.defaultPolicy().retry());
    }

    /**
     * Covers camel case, kebab case, and the two names that result from environment variables ending in
     * {@code TIMETOLIVE} and {@code TIME_TO_LIVE}.
     */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "policy.buffer.timeToLive",
                "policy.buffer.time-to-live",
                "policy.buffer.timetolive",
                "policy.buffer.time.to.live"
            })
    void propertyNamesFollowSpringsRelaxedBinding(String name) {
        assertThat(parse(Map.of(name, "3d"), fileWith()).policy().buffer().timeToLive())
                .isEqualTo(Duration.ofDays(3));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "policy.buffer.timeToLive | -PT1S | policy.buffer.time-to-live = \"-PT1S\": must be a duration",
                "policy.retry.multiplier  | 0.5   | policy.retry.multiplier = \"0.5\": must be a number, from 1 to 100",
                "policy.retry.maxDelay    | soon  | policy.retry.max-delay = \"soon\": must be a duration",
                "policy.deduplication.window | PT1M | policy.deduplication.window = \"PT1M\": must be",
                "policy.parking.onNoMatch | prak  | policy.parking.on-no-match = \"prak\": is unknown, did you mean park?",
                "policy.order             | ${x}  | policy.order = \"${x}\": has a placeholder without a value: Could",
                "consumer.parallelPullCount | 33  | consumer.parallel-pull-count = \"33\": must be a whole number, from 1",
                "policy.buffer.timeToLve  | PT1S  | policy.buffer.time-to-lve = \"PT1S\": unknown property, did you mean"
                        + " flowable.pubsub.policy.buffer.time-to-live?",
                "polcy.order              | none  | polcy.order = \"none\": unknown property, did you mean"
                        + " flowable.pubsub.policy.order?",
                "policy.events.a.order    | none  | policy.events.a.order = \"none\": unknown property",
                "policy.events.aB.retry.maxDelay | soon | policy.events.aB.retry.max-delay = \"soon\": must be a duration",
                "policy.events.a.parking.later-messages | wait | policy.events.a.parking.later-messages",
                "subscription             | s     | subscription = \"s\": unknown property"
            })
    void anUnknownOrInvalidChannelDefaultInApplicationPropertiesIsRefused(String path, String value, String message) {
        assertThatThrownBy(() -> new ChannelConfigReader(new SystemPlaceholders(), Map.of(path, value)))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageStartingWith("Defaults of Pub/Sub channels are refused:\n - flowable.pubsub." + message);
    }
}
