package io.github.flowablepubsub.channel;

import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.inbox.Keys;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The options that a channel file gives as text, parsed once when the channel is deployed.
 *
 * @param strictOrder whether a waiting message holds back all later messages of its order key, even those of other
 *     events
 * @param deduplication the deduplication key of the events that have none of their own
 * @param eventDeduplication the keys that differ from the channel's, by event key as the inbox stores it
 */
@Internal
public record ChannelOptions(
        KeySource order,
        boolean strictOrder,
        DeduplicationKey deduplication,
        Map<String, DeduplicationKey> eventDeduplication,
        BodyFormat format) {

    private static final DeduplicationKey NO_KEY = DeduplicationKey.parse("none", false);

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
        Map<String, DeduplicationKey> ofEvents = new HashMap<>();
        policy.events().forEach((event, own) -> {
            if (!own.deduplication().key().equals(key)) {
                ofEvents.put(event, DeduplicationKey.parse(own.deduplication().key(), true));
            }
        });
        return new ChannelOptions(
                KeySource.parse(policy.order()),
                policy.order().equals("strict"),
                DeduplicationKey.parse(key, false),
                Map.copyOf(ofEvents),
                BodyFormat.valueOf(config.deserializerType().toUpperCase(Locale.ROOT)));
    }

    /**
     * Returns the deduplication key of an event.
     *
     * @param eventKey null if the message's event is not known. A named key then does not count if some event has
     *     its own, because the message may belong to that event
     */
    public DeduplicationKey deduplication(@Nullable String eventKey) {
        if (eventKey != null) {
            return eventDeduplication.getOrDefault(Keys.indexed(eventKey), deduplication);
        }
        return deduplication.isNamed() && !eventDeduplication.isEmpty() ? NO_KEY : deduplication;
    }
}
