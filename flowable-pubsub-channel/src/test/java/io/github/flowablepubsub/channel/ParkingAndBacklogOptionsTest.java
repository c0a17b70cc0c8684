package io.github.flowablepubsub.channel;

import static io.github.flowablepubsub.channel.ChannelFiles.fileWith;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.flowablepubsub.channel.ChannelPolicy.LaterMessages;
import io.github.flowablepubsub.channel.ChannelPolicy.OnConflict;
import io.github.flowablepubsub.channel.ChannelPolicy.OnNoMatch;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Tests how the options for parking, conflicts, ordering and the backlog limit are read. */
class ParkingAndBacklogOptionsTest {
    private final ChannelFiles files = new ChannelFiles();

    private static void hasAllOptions(ChannelConfig config) {
        assertThat(config.policy().order()).isEqualTo("strict");
        assertThat(config.policy().parking().onNoMatch()).isEqualTo(OnNoMatch.PARK);
        assertThat(config.policy().parking().onUnknownEvent()).isEqualTo(OnNoMatch.DISCARD);
        assertThat(config.policy().parking().laterMessages()).isEqualTo(LaterMessages.WAIT);
        assertThat(config.policy().deduplication().onConflict()).isEqualTo(OnConflict.IGNORE);
        assertThat(config.consumer().pauseAtBacklog()).isEqualTo(500);
    }

    @Test
    void theOptionsAreAcceptedInTheFile() {
        hasAllOptions(files.parse(fileWith(
                "'description': ' ', 'consumer': {'pauseAtBacklog': 500.0}",
                "'policy': {'order': 'strict', 'deduplication': {'onConflict': 'ignore'}",
                "'parking': {'onUnknownEvent': 'discard', 'laterMessages': 'wait'}}")));
    }

    @Test
    void theOptionsAreAcceptedAsApplicationProperties() {
        Map<String, String> properties = Map.of(
                "policy.order",
                "strict",
                "policy.parking.on-unknown-event",
                "discard",
                "policy.parking.later-messages",
                "wait",
                "policy.deduplication.on-conflict",
                "ignore",
                "consumer.pause-at-backlog",
                "500");
        hasAllOptions(new ChannelFiles(new ChannelConfigReader(text -> text, properties)).parse(fileWith()));
    }

    @Test
    void theOnUnknownEventOptionDefaultsToTheValueOfTheOnNoMatchOption() {
        ChannelConfig config =
                files.parse(fileWith("'policy': {'events': {'a': {'parking': {'onNoMatch': 'discard'}}}}"));
        assertThat(config.policy("a").parking().onUnknownEvent()).isEqualTo(OnNoMatch.DISCARD);
        assertThat(config.policy("b").parking().onUnknownEvent()).isEqualTo(OnNoMatch.PARK);
    }

    @Test
    void theOptionToHoldBackMessagesAfterAParkedMessageCannotBeSetPerEvent() {
        assertThat(files.refusal(fileWith("'policy': {'events': {'a': {'parking': {'laterMessages': 'wait'}}}}")))
                .contains("can't differ between events");
    }
}
