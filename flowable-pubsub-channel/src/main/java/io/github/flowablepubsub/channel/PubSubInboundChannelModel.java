package io.github.flowablepubsub.channel;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonValue;
import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.channel.PubSubChannelValidator.PubSubChannelModel;
import io.github.flowablepubsub.reading.Decoder;
import java.util.Map;
import java.util.function.Supplier;
import org.flowable.eventregistry.model.InboundChannelModel;
import org.jspecify.annotations.Nullable;

/**
 * Flowable's model of an inbound {@code .channel} file of type {@code pubsub}. Jackson 2 or 3, whichever Flowable uses,
 * hands over the whole file as a map; {@link ChannelConfigReader} then validates it and sets Flowable's own properties.
 */
@Internal
public class PubSubInboundChannelModel extends InboundChannelModel implements PubSubChannelModel {

    /** The value of {@code type} in this plugin's channel files. */
    public static final String TYPE = "pubsub";

    private final Map<String, @Nullable Object> file;

    /** The validated and resolved file; null until {@link ChannelConfigReader} has read it. */
    @Nullable
    ChannelConfig config;

    @Nullable
    String whyDisabled;

    /**
     * The decoder of message bodies. It is created when the channel file is read if the file names a schema, and
     * otherwise when the first message arrives.
     */
    volatile @Nullable Decoder decoder;

    /**
     * Wraps the channel file's content. Sets the channel key before validation, because Flowable needs the key even if
     * the file is unusable.
     */
    @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
    public PubSubInboundChannelModel(Map<String, @Nullable Object> file) {
        this.file = file;
        setType(TYPE);
        setKey(file.get("key") instanceof String key ? key : null);
    }

    /** Returns the validated file; null if the channel is unusable. */
    public @Nullable ChannelConfig usableConfig() {
        return whyDisabled == null ? config : null;
    }

    /**
     * Returns the decoder of message bodies. If the channel file names no schema, the supplier creates the decoder on
     * first use.
     */
    public Decoder decoder(Supplier<Decoder> withoutSchema) {
        Decoder current = decoder;
        if (current == null) {
            current = withoutSchema.get();
            decoder = current;
        }
        return current;
    }

    /** Returns the file's content with placeholders unresolved. Flowable compares it to detect a changed channel. */
    @JsonValue
    @Override
    public Map<String, @Nullable Object> file() {
        return file;
    }

    @Override
    public void readWith(ChannelConfigReader reader) {
        config = reader.read(this);
    }

    /** Disables the channel, and clears the options from which Flowable would build a pipeline or resolve a bean. */
    @Override
    public void disable(String why) {
        whyDisabled = why;
        setDeserializerType(null);
        setPipelineDelegateExpression(null);
    }
}
