package io.github.flowablepubsub.channel;

import com.google.protobuf.ByteString;
import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.inbox.ChannelId;
import io.github.flowablepubsub.reading.Compression;
import io.github.flowablepubsub.reading.SchemaDecoder;
import java.util.Set;
import org.flowable.eventregistry.api.InboundEventProcessingPipeline;
import org.jspecify.annotations.Nullable;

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

    /** Returns the decoder of the channel's Avro or Protobuf schema; null if it has none. */
    public @Nullable SchemaDecoder schema() {
        return model.decoder instanceof SchemaDecoder schema ? schema : null;
    }

    /**
     * Returns whether the channel's Avro or Protobuf schema has a place for a field of an event. Returns true whenever
     * that is unknown: without a schema, with a payload extractor, for a field that is mapped to an attribute, and
     * inside a map, a {@code Struct} or an {@code Any}. Header, metadata and full-payload fields need no such place.
     *
     * @param fieldNameOrJsonPointer a field's name, to which the event's {@code mapping} applies, or a pointer from the
     *     top of the body
     */
    public boolean canFill(String eventKey, String fieldNameOrJsonPointer) {
        SchemaDecoder schema = schema();
        return schema == null
                || config.payloadExtractorDelegateExpression() != null
                || schema.ofEvent(eventKey).canFill(config.mapping(eventKey), fieldNameOrJsonPointer);
    }

    /** Returns the extra bytes that a compressed body takes while it is read; 0 for an uncompressed body. */
    public long inflatedSize(ByteString body) {
        return Compression.inflatedSize(body, config.readingLimits());
    }
}
