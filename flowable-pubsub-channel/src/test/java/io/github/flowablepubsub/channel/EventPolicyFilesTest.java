package io.github.flowablepubsub.channel;

import static io.github.flowablepubsub.channel.ChannelFiles.KEY;
import static io.github.flowablepubsub.channel.ChannelFiles.SUBSCRIPTION;
import static io.github.flowablepubsub.channel.ChannelFiles.file;
import static io.github.flowablepubsub.channel.ChannelFiles.fileWith;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.flowablepubsub.channel.ChannelPolicy.Cardinality;
import io.github.flowablepubsub.inbox.Keys;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the per-event policies that a channel file declares under {@code policy.events}. */
class EventPolicyFilesTest {

    private final ChannelFiles files = new ChannelFiles();

    /** Inbox rows store a shortened event key if the key is too long for its column. */
    @Test
    void aPerEventPolicyIsFoundByBothTheFullAndTheShortenedEventKey() {
        String event = "e".repeat(120);
        ChannelConfig channel = files.parse(file(
                KEY,
                SUBSCRIPTION,
                "'eventKeyAttribute': 'type', 'policy': {'events': {'" + event + "': {'cardinality': 'all'}}}"));

        assertThat(channel.policy(event).cardinality()).isEqualTo(Cardinality.ALL);
        assertThat(channel.policy(Keys.indexed(event)).cardinality()).isEqualTo(Cardinality.ALL);
        assertThat(channel.policy("e").cardinality()).isEqualTo(Cardinality.ONE_PER_DEFINITION);
    }

    /** A custom transformer, a custom pipeline or an event key attribute can override the channel's fixed event key. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "'eventTransformerDelegateExpression': '${t}'",
                "'eventKeyAttribute': 'type'",
                "'pipelineDelegateExpression': '${p}'"
            })
    void aChannelWithAFixedEventKeyAcceptsPoliciesForOtherEventsIfItCanProduceThem(String properties) {
        assertThat(files.parse(fileWith(properties, "'policy': {'events': {'other': {}}}"))
                        .policy()
                        .events())
                .containsOnlyKeys("other");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "'a': {'bufer': {}}                  | policy.events.a.bufer = {}: unknown property, did you mean"
                        + " policy.events.a.buffer? available in policy.events.a: buffer, cardinality, deduplication, expectWithin, parking, retry",
                "'a.b': {'retry': {'maxDealy': 1}}   | policy.events.a.b.retry.maxDealy = 1: unknown property, did you mean"
                        + " policy.events.a.b.retry.maxDelay? available in policy.events.a.b.retry: giveUpAfter, ",
                "'a': {'timeToLive': 'P1D'}          | policy.events.a.timeToLive = \"P1D\": unknown property, did you mean"
                        + " policy.buffer.timeToLive?",
                "'a': {'window': 'P1D'}              | policy.events.a.window = \"P1D\": unknown property, did you mean"
                        + " policy.deduplication.window?",
                "'a': {'buffer': {'timeToLive': '7'}}| policy.events.a.buffer.timeToLive = \"7\": must be a duration",
                "'a': {'cardinality': 'al'}          | policy.events.a.cardinality = \"al\": is unknown, did you",
                "'a': {'parking': {'deadLetterJob': 'ture'}} | policy.events.a.parking.deadLetterJob = \"ture\": is unknown, did",
                "'a': {'buffer': {'alarmAfter': '1y'}}     | policy.events.a.buffer.alarmAfter = \"1y\": must be a duration",
                "'a': {'ack': 'afterStore'}          | policy.events.a.ack = \"afterStore\": unknown property, did you mean policy.ack?",
                "'a': {'order': 'none'}              | policy.events.a.order = \"none\": unknown property, did you mean"
                        + " policy.order? available in policy.events.a: buffer, cardinality, deduplication, expectWithin, parking, retry",
                "'a': {'deduplication': {'window': 'P1D'}} | policy.events.a.deduplication.window: can't differ between events; set policy.deduplication.window",
                "'a': {'deduplication': {'onConflict': 'ignore'}} | policy.events.a.deduplication.onConflict: can't differ",
                "'a': {'deduplication': {'key': 'contents'}} | policy.events.a.deduplication.key = \"contents\": is unknown, did you mean content?",
                "'a': {'retention': {'payload': 'P1D'}}    | policy.events.a.retention = {\"payload\":\"P1D\"}: unknown property",
                "'a': {'events': {'b': {}}}          | policy.events.a.events = {\"b\":{}}: unknown property",
                "'a': {'policy': {}}                 | policy.events.a.policy = {}: unknown property",
                "'a': 5                              | policy.events.a = 5: must be a JSON object; available in policy.events.a",
                "' ': {}                             | policy.events.  = {}: is not the key of an event",
                "'${x}': {}                          | policy.events.${x} = {}: is not the key of an event; placeholders are"
            })
    void refusesOptionsThatCannotBeSetPerEvent(String events, String message) {
        String file = file(
                KEY,
                SUBSCRIPTION,
                "'channelEventKeyDetection': {'jsonField': 'type'}",
                "'policy': {'events': {" + events + "}}");
        assertThat(files.refusal(file)).startsWith("Pub/Sub channel \"orders\" is refused:\n - " + message);
    }

    @ParameterizedTest
    @ValueSource(strings = {"5", "[]", "'a'"})
    void refusesAnEventsSectionThatIsNotAMapOfPolicies(String events) {
        assertThat(files.refusal(fileWith("'policy': {'events': " + events + "}")))
                .contains(": must be a JSON object with a policy for each of some event keys");
    }
}
