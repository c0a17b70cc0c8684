package io.github.flowablepubsub.channel;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonValue;
import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.channel.PubSubChannelValidator.PubSubChannelModel;
import java.util.Map;
import org.flowable.common.engine.api.FlowableException;
import org.flowable.eventregistry.api.OutboundEventProcessingPipeline;
import org.flowable.eventregistry.impl.pipeline.DefaultOutboundEventProcessingPipeline;
import org.flowable.eventregistry.impl.util.CommandContextUtil;
import org.flowable.eventregistry.model.OutboundChannelModel;
import org.jspecify.annotations.Nullable;

/**
 * Flowable's model of an outbound {@code .channel} file of type {@code pubsub}. It holds the whole file as a map until
 * {@link ChannelConfigReader} validates it.
 */
@Internal
public class PubSubOutboundChannelModel extends OutboundChannelModel implements PubSubChannelModel {

    private final Map<String, @Nullable Object> file;

    /** The validated and resolved file; null if the channel is unusable. */
    @Nullable
    OutboundChannelConfig config;

    @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
    public PubSubOutboundChannelModel(Map<String, @Nullable Object> file) {
        this.file = file;
        setType(PubSubInboundChannelModel.TYPE);
        setKey(file.get("key") instanceof String key ? key : null);
    }

    /** Returns the file's content with placeholders unresolved. Flowable compares it to detect a changed channel. */
    @JsonValue
    @Override
    public Map<String, @Nullable Object> file() {
        return file;
    }

    /** Returns the validated file; null if the channel is unusable. */
    public @Nullable OutboundChannelConfig usableConfig() {
        return config;
    }

    @Override
    public void readWith(ChannelConfigReader reader) {
        config = reader.read(this);
    }

    @Override
    public void setOutboundEventProcessingPipeline(Object pipeline) {
        if (config != null
                && config.usesStockSerializer()
                && pipeline instanceof DefaultOutboundEventProcessingPipeline stock) {
            stock.setOutboundEventSerializer(new ExactSerializer(
                    stock.getOutboundEventSerializer(),
                    config.serializerType().equals("xml"),
                    new OutboundJson(CommandContextUtil.getEventRegistryConfiguration())));
        }
        super.setOutboundEventProcessingPipeline(pipeline);
    }

    /** Disables the channel, so that every send fails with the given reason. */
    @Override
    public void disable(String why) {
        config = null;
        setSerializerType("json"); // Flowable refuses a channel without a serializer type
        setPipelineDelegateExpression(null);
        setOutboundEventProcessingPipeline((OutboundEventProcessingPipeline<Object>) event -> {
            throw new FlowableException("Outbound channel " + getKey() + " can't be used: " + why);
        });
    }
}
