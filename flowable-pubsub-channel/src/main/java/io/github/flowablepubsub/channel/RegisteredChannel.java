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
 * @param subscriptions full names of the subscriptions that it consumes: those in its file, except any that a later
 *     channel has taken over
 */
@Internal
public record RegisteredChannel(
        ChannelId id,
        ChannelConfig config,
        ChannelOptions options,
        PubSubInboundChannelModel model,
        Set<String> subscriptions) {

    RegisteredChannel consuming(Set<String> others) {
        return new RegisteredChannel(id, config, options, model, others);
    }

    public InboundEventProcessingPipeline pipeline() {
        return (InboundEventProcessingPipeline) model.getInboundEventProcessingPipeline();
    }

    /** Returns the extra bytes that a gzip body takes while it is read; 0 for an uncompressed body. */
    public long inflatedSize(ByteString body) {
        return Gzip.inflatedSize(body, config.readingLimits());
    }
}
