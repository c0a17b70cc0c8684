package io.github.flowablepubsub.channel;

import io.github.flowablepubsub.Internal;
import java.util.Locale;

/**
 * The options that a channel file gives as text, parsed once when the channel is deployed.
 *
 * @param strictOrder whether a waiting message holds back all later messages of its order key, even those of other
 *     events
 * @param deduplication the key that the channel expects in its messages. It is {@code NONE} for {@code auto} too, where
 *     a repeat may have no id, or another one
 * @param deduplicatesByEventId whether the key is {@code auto}: a message that brings an event id is deduplicated by it
 */
@Internal
public record ChannelOptions(
        KeySource order,
        boolean strictOrder,
        KeySource deduplication,
        boolean deduplicatesByEventId,
        BodyFormat format) {

    /** The values of {@code deserializerType}. */
    public enum BodyFormat {
        JSON,
        XML,
        EXPRESSION,
        RAW,
        AVRO,
        PROTOBUF
    }

    public static ChannelOptions of(ChannelConfig config) {
        ChannelPolicy policy = config.policy();
        String key = policy.deduplication().key();
        boolean auto = key.equals("auto");
        return new ChannelOptions(
                KeySource.parse(policy.order()),
                policy.order().equals("strict"),
                KeySource.parse(auto ? "none" : key),
                auto,
                BodyFormat.valueOf(config.deserializerType().toUpperCase(Locale.ROOT)));
    }
}
