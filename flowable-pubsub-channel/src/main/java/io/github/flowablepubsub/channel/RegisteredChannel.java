package io.github.flowablepubsub.channel;

import com.google.protobuf.ByteString;
import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.inbox.ChannelId;
import io.github.flowablepubsub.reading.Gzip;
import java.util.Set;
import org.flowable.eventregistry.api.InboundEventProcessingPipeline;

/**
 * A deployed channel as this node runs it.
 *
 * @param model Flowable's model of it, which carries the inbound pipeline
 * @param subscriptions full names of those that it consumes: all that its file names, but for those that a channel consumes
 *     that was deployed later
 */
@Internal
public record RegisteredChannel(
        ChannelId id, ChannelConfig config, PubSubInboundChannelModel model, Set<String> subscriptions) {

    RegisteredChannel consuming(Set<String> others) {
        return new RegisteredChannel(id, config, model, others);
    }

    /** Flowable's inbound pipeline of this channel. */
    InboundEventProcessingPipeline pipeline() {
        return (InboundEventProcessingPipeline) model.getInboundEventProcessingPipeline();
    }

    /** The bytes that a compressed body takes while it is read, besides its own; 0 for any other. */
    public long inflatedSize(ByteString body) {
        return Gzip.inflatedSize(body, config.consumer().limits().forReading());
    }
}
