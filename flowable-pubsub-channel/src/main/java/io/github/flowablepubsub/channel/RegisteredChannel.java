package io.github.flowablepubsub.channel;

import com.google.protobuf.ByteString;
import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.inbox.ChannelId;
import io.github.flowablepubsub.model.ChannelCoverage;
import io.github.flowablepubsub.reading.Compression;
import io.github.flowablepubsub.reading.SchemaDecoder;
import java.util.Set;
import org.flowable.common.engine.api.scope.ScopeTypes;
import org.flowable.eventregistry.api.InboundEventProcessingPipeline;
import org.flowable.eventregistry.impl.EventRegistryEngineConfiguration;
import org.jspecify.annotations.Nullable;

/**
 * A deployed inbound channel on this node.
 *
 * @param model Flowable's model of the channel, which holds the inbound pipeline
 * @param impliedTenant the tenant in which the channel is deployed, if its messages belong to it; otherwise empty
 * @param subscriptions the full names of the Pub/Sub subscriptions that the channel consumes: all that its file names,
 *     except any that a later deployed channel has taken over
 * @param lacksFile whether this node leaves the subscriptions to other nodes; see {@link DeletedFiles}
 */
@Internal
public record RegisteredChannel(
        ChannelId id,
        ChannelConfig config,
        ChannelOptions options,
        PubSubInboundChannelModel model,
        String impliedTenant,
        Set<String> subscriptions,
        boolean lacksFile) {

    /**
     * Derives the channel's options and implied tenant. A channel implies no tenant if it detects one, or if it is
     * deployed in the default tenant, whose definitions serve all tenants.
     */
    public static RegisteredChannel of(
            EventRegistryEngineConfiguration registry,
            ChannelId id,
            ChannelConfig config,
            PubSubInboundChannelModel model,
            Set<String> subscriptions,
            boolean lacksFile) {
        boolean shared = registry.isFallbackToDefaultTenant()
                && id.tenantId()
                        .equals(registry.getDefaultTenantProvider()
                                .getDefaultTenant("", ScopeTypes.EVENT_REGISTRY, id.key()));
        String implied = config.hasTenants() || shared ? "" : id.tenantId();
        return new RegisteredChannel(id, config, ChannelOptions.of(config), model, implied, subscriptions, lacksFile);
    }

    RegisteredChannel consuming(Set<String> others) {
        return new RegisteredChannel(id, config, options, model, impliedTenant, others, lacksFile);
    }

    /** Returns the tenant of all the channel's messages; null if they have none, or each names its own. */
    public @Nullable String fixedTenant() {
        return impliedTenant().isEmpty() ? config.fixedTenant() : impliedTenant();
    }

    /** Returns whether the channel is deployed for this tenant or for all, or gives its events a tenant itself. */
    public boolean isMeantFor(String tenant) {
        return impliedTenant().isEmpty() || impliedTenant().equals(tenant);
    }

    public ChannelCoverage coverage() {
        var target = config.correlation();
        return target == null
                ? new ChannelCoverage(this::isMeantFor, config::mayBring, null, Set.of())
                : new ChannelCoverage(
                        this::isMeantFor, config::mayBring, target.processDefinitionKey(), target.messages());
    }

    public InboundEventProcessingPipeline pipeline() {
        return (InboundEventProcessingPipeline) model.getInboundEventProcessingPipeline();
    }

    /** Returns the decoder of the channel's Avro or Protobuf schema; null if it has none. */
    public @Nullable SchemaDecoder schema() {
        return model.decoder instanceof SchemaDecoder schema ? schema : null;
    }

    /**
     * Returns whether the channel's Avro or Protobuf schema has an element from which an event field can be filled.
     * Also returns true if the schema can't tell: without a schema, with a payload extractor, for a field that is
     * mapped to a Pub/Sub attribute, and inside a map, a {@code Struct} or an {@code Any}. Header, metadata and
     * full-payload fields need no schema element.
     *
     * @param fieldNameOrJsonPointer a field's name, to which the event's {@code mapping} applies, or a JSON pointer
     *     from the root of the body
     */
    public boolean canFill(String eventKey, String fieldNameOrJsonPointer) {
        SchemaDecoder schema = schema();
        return schema == null
                || config.payloadExtractorDelegateExpression() != null
                || schema.ofEvent(eventKey).canFill(config.mapping(eventKey), fieldNameOrJsonPointer);
    }

    /** Returns the additional bytes of memory needed to decompress a body; 0 for an uncompressed body. */
    public long inflatedSize(ByteString body) {
        return Compression.inflatedSize(body, config.readingLimits());
    }
}
