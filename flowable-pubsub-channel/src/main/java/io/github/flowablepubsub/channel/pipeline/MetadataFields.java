package io.github.flowablepubsub.channel.pipeline;

import io.github.flowablepubsub.channel.ChannelConfig;
import io.github.flowablepubsub.inbox.Incoming;
import io.github.flowablepubsub.reading.FieldTypes;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.flowable.eventregistry.api.runtime.EventInstance;
import org.flowable.eventregistry.api.runtime.EventPayloadInstance;
import org.flowable.eventregistry.impl.runtime.EventPayloadInstanceImpl;
import org.flowable.eventregistry.model.EventModel;
import org.flowable.eventregistry.model.EventPayload;
import org.jspecify.annotations.Nullable;

/** Copies Pub/Sub metadata, such as the message id and the publish time, into an event's payload fields. */
record MetadataFields(EventDefinitions definitions, ChannelConfig channel, Incoming message) {

    /** The attribute in which the client library passes the delivery attempt. Publishers can't set this name. */
    private static final String DELIVERY_ATTEMPT = "googclient_deliveryattempt";

    /**
     * Adds Pub/Sub's metadata to the payload fields that the channel names, as Flowable's Kafka channel does with
     * topic, partition and offset. Runs after the inbound pipeline, so that it also works with a custom pipeline. Skips
     * fields that the event definition does not declare, and overwrites values that the pipeline has set.
     */
    EventInstance addTo(EventInstance event) {
        Map<@Nullable String, @Nullable Object> values = new HashMap<>();
        values.put(channel.messageIdOutputName(), message.messageId());
        values.put(channel.publishTimeOutputName(), message.publishedAt().toInstant());
        values.put(channel.orderingKeyOutputName(), message.orderingKey());
        values.put(channel.deliveryAttemptOutputName(), message.attributes().get(DELIVERY_ATTEMPT));
        values.put(
                channel.deadLetterSourceDeliveryCountOutputName(),
                message.attributes().get("CloudPubSubDeadLetterSourceDeliveryCount"));
        values.put(
                channel.deadLetterSourceSubscriptionOutputName(),
                message.attributes().get("CloudPubSubDeadLetterSourceSubscription"));
        values.put(
                channel.deadLetterSourceSubscriptionProjectOutputName(),
                message.attributes().get("CloudPubSubDeadLetterSourceSubscriptionProject"));
        values.put(
                channel.deadLetterSourceTopicPublishTimeOutputName(),
                message.attributes().get("CloudPubSubDeadLetterSourceTopicPublishTime"));
        values.remove(null); // metadata for which the channel names no field
        EventModel model = values.isEmpty() ? null : definitions.modelOf(event);
        if (model == null) {
            return event;
        }
        List<EventPayloadInstance> payload = new ArrayList<>(event.getPayloadInstances());
        values.forEach((field, value) -> {
            EventPayload definition = model.getPayload(field);
            Object typed = definition == null || value == null ? null : metadata(definition.getType(), value);
            if (typed != null) {
                payload.removeIf(there -> there.getDefinitionName().equals(field));
                payload.add(new EventPayloadInstanceImpl(definition, typed));
            }
        });
        return EventOfChannelTenant.withPayload(event, payload);
    }

    /**
     * Converts metadata to its field's type. A publish time becomes ISO 8601 text, or milliseconds since 1970 for a
     * long.
     */
    private static @Nullable Object metadata(@Nullable String type, Object value) {
        return value instanceof Instant time && "long".equals(type)
                ? time.toEpochMilli()
                : FieldTypes.exact(Objects.requireNonNullElse(type, "string"), value.toString());
    }
}
