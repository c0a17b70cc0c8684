package io.github.flowablepubsub.channel;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonValue;
import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.channel.PubSubChannelValidator.PubSubChannelModel;
import io.github.flowablepubsub.reading.Decoder;
import java.util.Map;
import org.flowable.eventregistry.model.InboundChannelModel;
import org.jspecify.annotations.Nullable;

/**
 * A {@code .channel} file of type {@code pubsub} as Flowable knows it. Flowable reads it with Jackson 3 or Jackson 2, whichever it
 * has; both hand over the whole file as it is, and {@link ChannelConfigReader} reads that, and sets Flowable's own properties.
 */
@Internal
public class PubSubInboundChannelModel extends InboundChannelModel implements PubSubChannelModel {

    /** Value of {@code type} in the file. */
    public static final String TYPE = "pubsub";

    private final Map<String, @Nullable Object> file;

    /** What the file says, checked and resolved; null before {@link ChannelConfigReader} has read it. */
    @Nullable
    ChannelConfig config;

    @Nullable
    String whyDisabled;

    /** Set with the file if it names a schema, else with the first message. */
    volatile @Nullable Decoder decoder;

    final ChannelWarnings warnings = new ChannelWarnings();

    /** Flowable asks for the key also where the file can't be used. */
    @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
    public PubSubInboundChannelModel(Map<String, @Nullable Object> file) {
        this.file = file;
        setType(TYPE);
        setKey(file.get("key") instanceof String key ? key : null);
    }

    /** What the file says, with its placeholders. Flowable compares it to find out that a channel changed. */
    @JsonValue
    public Map<String, @Nullable Object> file() {
        return file;
    }

    @Override
    public void readWith(ChannelConfigReader reader) {
        config = reader.read(this);
    }

    /** Flowable builds no pipeline for it then, and resolves no bean. */
    @Override
    public void disable(String why) {
        whyDisabled = why;
        setDeserializerType(null);
        setPipelineDelegateExpression(null);
    }
}
