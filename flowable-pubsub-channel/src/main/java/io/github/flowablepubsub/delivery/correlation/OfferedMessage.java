package io.github.flowablepubsub.delivery.correlation;

import com.google.common.base.Strings;
import io.github.flowablepubsub.channel.ReceivedMessage;
import io.github.flowablepubsub.inbox.Incoming;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import org.flowable.eventregistry.api.runtime.EventInstance;
import org.jspecify.annotations.Nullable;

/** One event of a message, as a look-up sees it. Not a record, whose {@code toString} would put values into logs. */
final class OfferedMessage implements ReceivedMessage {

    private final EventInstance event;
    private final Incoming message;
    private final Map<String, @Nullable Object> fields = new LinkedHashMap<>();

    OfferedMessage(EventInstance event, Incoming message) {
        this.event = event;
        this.message = message;
        event.getPayloadInstances().forEach(field -> fields.put(field.getDefinitionName(), field.getValue()));
    }

    @Override
    public String eventKey() {
        return event.getEventKey();
    }

    @Override
    public Map<String, @Nullable Object> fields() {
        return Collections.unmodifiableMap(fields);
    }

    @Override
    public byte[] body() {
        return message.body().clone();
    }

    @Override
    public Map<String, String> attributes() {
        return Collections.unmodifiableMap(message.attributes());
    }

    @Override
    public String messageId() {
        return message.messageId();
    }

    @Override
    public String tenantId() {
        return Strings.nullToEmpty(event.getTenantId());
    }
}
