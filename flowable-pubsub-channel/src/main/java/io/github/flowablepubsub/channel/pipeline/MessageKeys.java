package io.github.flowablepubsub.channel.pipeline;

import com.google.common.base.Joiner;
import com.google.common.base.Strings;
import com.google.common.collect.Iterables;
import com.google.common.collect.Maps;
import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.channel.DeduplicationKey;
import io.github.flowablepubsub.channel.KeySource;
import io.github.flowablepubsub.inbox.Keys;
import io.github.flowablepubsub.inbox.NewMessage;
import io.github.flowablepubsub.reading.CloudEvents;
import io.github.flowablepubsub.store.TenantPrefix;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.flowable.eventregistry.api.runtime.EventInstance;
import org.flowable.eventregistry.api.runtime.EventPayloadInstance;
import org.flowable.eventregistry.model.EventPayload;
import org.jspecify.annotations.Nullable;

/**
 * The keys of a message, as they are written to the inbox's columns when the message is stored.
 *
 * @param orderKey the key of the message's lane: messages with the same order key are delivered one at a time. The
 *     order key equals Pub/Sub's ordering key only with {@code policy.order: orderingKey}
 */
@Internal
public record MessageKeys(
        @Nullable String eventKey, String tenantId, @Nullable String correlationKey, String orderKey) {

    /**
     * The message attribute that carries an outbound event's id. The id stays the same when the send job is retried.
     */
    public static final String EVENT_ID = "flowable-event-id";

    /**
     * Computes the keys of a message that was read.
     *
     * @param order the source of the order key, from {@code policy.order}; a message without an order key gets a lane
     *     of its own
     * @param pubsubOrderingKey Pub/Sub's ordering key; empty if there is none
     */
    public static MessageKeys of(ReadResult reading, String messageId, KeySource order, String pubsubOrderingKey) {
        EventInstance event = reading instanceof ReadResult.Unreadable unreadable ? unreadable.event() : first(reading);
        String key = order.type() == KeySource.Type.ORDERING_KEY
                ? pubsubOrderingKey
                : event == null ? "" : orderKey(event, order);
        String lane = key.isEmpty() ? Keys.ownLane(messageId) : Keys.indexed(key);
        String tenant = tenant(reading).isEmpty() ? "" : Keys.column(tenant(reading));
        if (event == null) {
            return new MessageKeys(
                    reading instanceof ReadResult.UnknownEvent unknown ? Keys.indexed(unknown.eventKey()) : null,
                    tenant,
                    null,
                    lane);
        }
        return new MessageKeys(
                Keys.indexed(event.getEventKey()), tenant, Keys.correlationKey(correlationValues(event)), lane);
    }

    private static @Nullable EventInstance first(ReadResult reading) {
        return reading instanceof ReadResult.Events events ? events.events().get(0) : null;
    }

    private static String orderKey(EventInstance event, KeySource order) {
        Map<String, Object> values = correlationValues(event);
        Object key =
                switch (order.type()) {
                    case NONE -> null;
                    case CORRELATION_KEY -> Keys.correlationKey(values);
                    default -> values.get(order.name());
                };
        String prefix = event instanceof EventOfChannelTenant ? "" : TenantPrefix.of(event.getTenantId());
        return key == null ? "" : prefix + key;
    }

    /** Returns the message's tenant; empty if it has none, or if reading stopped before the tenant was detected. */
    private static String tenant(ReadResult reading) {
        if (reading instanceof ReadResult.UnknownEvent unknown) {
            return unknown.tenantId();
        } else if (reading instanceof ReadResult.Unreadable unreadable) {
            return unreadable.tenantId();
        }
        EventInstance event = first(reading);
        return event == null ? "" : Strings.nullToEmpty(event.getTenantId());
    }

    /**
     * Computes the deduplication key of a message, as it is stored in the database.
     *
     * @param contentHash returns the {@link NewMessage#hash} of the message
     * @return null when the message has none: a value is absent, null or blank, or can't be read
     */
    static @Nullable String dedupKey(
            ReadResult reading, DeduplicationKey by, Map<String, String> attributes, Supplier<String> contentHash) {
        EventInstance event = first(reading);
        String value =
                switch (by.type()) {
                    case NONE -> null;
                    case ATTRIBUTE -> attributes.get(by.name());
                    case AUTO -> reading instanceof ReadResult.Events read ? eventId(read, attributes) : null;
                    case PAYLOAD -> event == null ? null : fieldValues(event, by);
                    case CORRELATION_KEY -> event == null ? null : named(correlationValues(event));
                    // A correlation value need not be in the body: it may be the ordering key. Stored format.
                    case CONTENT ->
                        event == null ? null : "content " + contentHash.get() + " " + named(correlationValues(event));
                };
        boolean attribute = by.type() == DeduplicationKey.Type.ATTRIBUTE;
        if (value == null || value.isBlank()) {
            return null;
        } else if (attribute && by.name().equals(EVENT_ID)) {
            return Keys.column(NewMessage.EVENT_ID_KEY + value);
        }
        // The channel's attribute must be unique across the channel; other keys only per event.
        boolean implied = event instanceof EventOfChannelTenant
                || (reading instanceof ReadResult.UnknownEvent unknown && unknown.impliedTenant());
        String prefix = implied ? "" : TenantPrefix.of(tenant(reading));
        if (attribute && !by.ofEvent()) {
            return Keys.column(prefix + value);
        }
        return event == null ? null : Keys.column(prefix + event.getEventKey() + "/" + value);
    }

    /**
     * Returns the id that identifies a message on a channel that names no key; null if it has none. Nobody has vouched
     * for these ids, and some publishers copy a request's attributes to their replies. So the key is unique per event,
     * content is compared, and the id that the last publisher is most likely to have set counts.
     */
    private static @Nullable String eventId(ReadResult.Events read, Map<String, String> attributes) {
        String cloudEvent = read.envelopeId() != null
                ? read.envelopeId()
                : CloudEvents.identity(attributes.get("ce-source"), attributes.get("ce-id"));
        String sendId = attributes.getOrDefault(EVENT_ID, "");
        if (cloudEvent == null && sendId.isBlank()) {
            // Kafka's spelling comes last, because stored keys of messages that have both use the send's id.
            cloudEvent = CloudEvents.identity(attributes.get("ce_source"), attributes.get("ce_id"));
        }
        // Stored format: never reword.
        if (cloudEvent != null) {
            return "CloudEvent " + cloudEvent;
        }
        return sendId.isBlank() ? null : EVENT_ID + " " + sendId;
    }

    /** Returns whether a message's event id is that of a send task, which may repeat its event days later. */
    static boolean hasIdOfSend(Map<String, String> attributes) {
        String sendId = attributes.getOrDefault(EVENT_ID, "");
        return !sendId.isBlank() && attributes.getOrDefault("ce-id", sendId).equals(sendId);
    }

    /** Returns null if any of the key's fields has no value, because the others may be equal in separate events. */
    private static @Nullable String fieldValues(EventInstance event, DeduplicationKey by) {
        Map<String, String> values = new TreeMap<>();
        for (String name : by.fields(definitions(event))) {
            String value = fieldValue(event, name);
            if (value == null) {
                return null;
            }
            values.put(name, value);
        }
        // Stored format. Escaping keeps a comma in a value from shifting the rest into the next field.
        return values.size() == 1
                ? Iterables.getOnlyElement(values.values())
                : named(Maps.transformValues(
                        values, value -> value.replace("\\", "\\\\").replace(",", "\\,")));
    }

    /** Returns a field's value as a part of a deduplication key; null if it is absent or blank. */
    static @Nullable String fieldValue(EventInstance event, String name) {
        return event.getPayloadInstances().stream()
                .filter(field -> field.getDefinitionName().equals(name) && field.getValue() != null)
                .map(field -> field.getValue().toString())
                .filter(value -> !value.equals("null")) // Flowable 7.2 reads a JSON null as the text "null"
                .findFirst()
                .filter(value -> !value.isBlank())
                .orElse(null);
    }

    /** Returns the definitions of the fields that an event has been given. */
    static List<EventPayload> definitions(EventInstance event) {
        return event.getPayloadInstances().stream()
                .map(EventPayloadInstance::getEventPayloadDefinition)
                .toList();
    }

    /** Includes the names, so that a=1 without b differs from b=1 without a. */
    private static String named(Map<String, ?> values) {
        return Joiner.on(",").withKeyValueSeparator("=").join(new TreeMap<>(values));
    }

    /** Returns the values of an event's correlation parameters by name, without null or blank ones. */
    public static Map<String, Object> correlationValues(EventInstance event) {
        Map<String, Object> values = new LinkedHashMap<>();
        present(event).forEach(parameter -> values.put(parameter.getDefinitionName(), parameter.getValue()));
        return values;
    }

    /** Returns an event's correlation parameters whose value is neither null nor blank. */
    public static Collection<EventPayloadInstance> present(EventInstance event) {
        return event.getCorrelationParameterInstances().stream()
                .filter(parameter -> parameter.getValue() != null
                        && !parameter.getValue().toString().isBlank())
                .toList();
    }
}
