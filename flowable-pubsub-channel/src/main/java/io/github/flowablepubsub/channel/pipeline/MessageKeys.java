package io.github.flowablepubsub.channel.pipeline;

import com.google.common.base.Joiner;
import com.google.common.base.Strings;
import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.channel.KeySource;
import io.github.flowablepubsub.inbox.Keys;
import io.github.flowablepubsub.inbox.NewMessage;
import io.github.flowablepubsub.reading.CloudEvents;
import io.github.flowablepubsub.store.TenantPrefix;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;
import org.flowable.eventregistry.api.runtime.EventInstance;
import org.flowable.eventregistry.api.runtime.EventPayloadInstance;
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
        return key == null ? "" : TenantPrefix.of(event.getTenantId()) + key;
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
     * @param by the source of the key, from {@code policy.deduplication.key}
     * @return null when the message has none: the value is absent, null or blank, or can't be read
     */
    public static @Nullable String dedupKey(ReadResult reading, KeySource by, Map<String, String> attributes) {
        EventInstance event = first(reading);
        // A deduplication key from an attribute must be unique across the channel; other keys only per event.
        boolean attribute = by.type() == KeySource.Type.ATTRIBUTE;
        String value = attribute ? attributes.get(by.name()) : event == null ? null : dedupKey(event, by);
        if (value == null || value.isBlank()) {
            return null;
        } else if (attribute && by.name().equals(EVENT_ID)) {
            return Keys.column(NewMessage.EVENT_ID_KEY + value);
        }
        String ofEvent = attribute || event == null ? "" : event.getEventKey() + "/";
        return Keys.column(TenantPrefix.of(tenant(reading)) + ofEvent + value);
    }

    /**
     * Computes the deduplication key of a message on a channel that names none. Nobody has vouched for these ids, and
     * some publishers copy a request's attributes to their replies. So the key is unique per event, content is compared,
     * and the id that the last publisher is most likely to have set counts.
     *
     * @return null if the message has no event id, or its event is not known yet
     */
    static @Nullable String eventIdKey(ReadResult reading, Map<String, String> attributes) {
        if (!(reading instanceof ReadResult.Events read)) {
            return null;
        }
        String cloudEvent = read.envelopeId() != null
                ? read.envelopeId()
                : CloudEvents.identity(attributes.get("ce-source"), attributes.get("ce-id"));
        String sendId = attributes.getOrDefault(EVENT_ID, "");
        if (cloudEvent == null && sendId.isBlank()) {
            return null;
        }
        // Stored format: never reword.
        String id = cloudEvent != null ? "CloudEvent " + cloudEvent : EVENT_ID + " " + sendId;
        return Keys.column(
                TenantPrefix.of(tenant(reading)) + read.events().get(0).getEventKey() + "/" + id);
    }

    private static @Nullable String dedupKey(EventInstance event, KeySource by) {
        return switch (by.type()) {
            case NONE -> null;
            // Include the parameter names, so that a=1 without b differs from b=1 without a.
            case CORRELATION_KEY ->
                Joiner.on(",").withKeyValueSeparator("=").join(new TreeMap<>(correlationValues(event)));
            default ->
                event.getPayloadInstances().stream()
                        .filter(field -> field.getDefinitionName().equals(by.name()) && field.getValue() != null)
                        .map(field -> field.getValue().toString())
                        .filter(value -> !value.equals("null")) // Flowable 7.2 reads a JSON null as the text "null"
                        .findFirst()
                        .orElse(null);
        };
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
