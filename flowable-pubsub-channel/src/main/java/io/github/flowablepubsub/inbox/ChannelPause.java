package io.github.flowablepubsub.inbox;

import java.time.OffsetDateTime;
import org.jspecify.annotations.Nullable;

/** An operator's pause of an inbound channel. It applies to all nodes until the channel is resumed. */
public record ChannelPause(
        String channel, String channelTenant, Scope scope, OffsetDateTime since, String actor, @Nullable String why) {

    public enum Scope {
        /** Messages are stored, but not delivered. With {@code ack: afterCorrelation} they stay in Pub/Sub. */
        DELIVERY,
        /** Nothing is delivered, and new messages stay in Pub/Sub. */
        CONSUMPTION
    }

    public ChannelId channelId() {
        return new ChannelId(channel, channelTenant);
    }
}
