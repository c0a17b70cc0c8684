package io.github.flowablepubsub.channel.pipeline;

import io.github.flowablepubsub.inbox.Incoming;
import io.github.flowablepubsub.reading.Body;
import io.github.flowablepubsub.reading.Decoder;
import java.util.Collections;
import java.util.Map;
import org.flowable.eventregistry.api.FlowableEventInfo;
import org.flowable.eventregistry.api.InboundEvent;
import org.flowable.eventregistry.impl.FlowableEventInfoImpl;
import org.flowable.eventregistry.model.InboundChannelModel;
import org.jspecify.annotations.Nullable;

/**
 * A message as the application's beans see it. The body is decoded to text, or parsed into a tree, only when a bean
 * asks for it.
 */
final class LazyEvent implements InboundEvent {
    private final Incoming message;
    private @Nullable Object body;

    LazyEvent(Incoming message) {
        this.message = message;
    }

    @Override
    public Object getRawEvent() {
        return message.body();
    }

    @Override
    public Object getBody() {
        if (body == null) {
            body = Decoder.textOrBytes(message.body());
        }
        return body;
    }

    @Override
    public Map<String, Object> getHeaders() {
        return Collections.unmodifiableMap(message.attributes());
    }

    FlowableEventInfo<Object> withPayload(Body decoded, InboundChannelModel channel) {
        return new FlowableEventInfoImpl<>(this, null, channel) {
            @Override
            public Object getPayload() {
                return decoded.whole();
            }
        };
    }

    /** Describes the message without its body, because Flowable logs events. */
    @Override
    public String toString() {
        return "Pub/Sub message with attributes " + message.attributes().keySet();
    }
}
