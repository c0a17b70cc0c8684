package io.github.flowablepubsub.channel;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.flowable.eventregistry.api.OutboundEventSerializer;
import org.flowable.eventregistry.api.runtime.EventInstance;
import org.flowable.eventregistry.api.runtime.EventPayloadInstance;
import org.flowable.eventregistry.impl.runtime.EventInstanceImpl;
import org.flowable.eventregistry.impl.runtime.EventPayloadInstanceImpl;
import org.flowable.eventregistry.model.EventPayload;

/**
 * Wraps one of Flowable's serializers, and validates and formats the field values first. Flowable's JSON serializer
 * truncates numbers silently, its XML serializer fails on null and validates nothing, and both format values with
 * {@code toString()}.
 */
record ExactSerializer(OutboundEventSerializer stock, boolean xml, OutboundJson writer)
        implements OutboundEventSerializer {

    /** Matches the characters that XML 1.0 forbids, even when escaped as a character reference. */
    private static final Pattern NOT_XML = Pattern.compile("[\\x00-\\x08\\x0B\\x0C\\x0E-\\x1F\\uFFFE\\uFFFF]");

    /**
     * Matches the ASCII characters that XML forbids in a name. Invalid non-ASCII characters are left to Flowable's
     * serializer, whose error does not name the field.
     */
    private static final Pattern NOT_XML_NAME = Pattern.compile("^[0-9.-]|[\\p{ASCII}&&[^\\w.:-]]");

    @Override
    public String serialize(EventInstance event) {
        OutboundValues values = new OutboundValues(event.getEventKey(), writer);
        List<EventPayloadInstance> fields = new ArrayList<>();
        for (EventPayloadInstance field : event.getPayloadInstances()) {
            EventPayload definition = field.getEventPayloadDefinition();
            Object value = field.getValue();
            if (value != null && !definition.isNotForBody()) {
                fields.add(new EventPayloadInstanceImpl(
                        new EventPayload(definition.getName(), OutboundValues.type(definition, value)),
                        xml ? xmlText(values, definition, value) : values.exact(definition, value)));
            } else if (!xml || value != null) {
                fields.add(field);
            }
        }
        return stock.serialize(new EventInstanceImpl(event.getEventKey(), fields, event.getTenantId()));
    }

    private static String xmlText(OutboundValues values, EventPayload field, Object value) {
        String text = values.text(field, value);
        if (NOT_XML_NAME.matcher(field.getName()).find()) {
            throw values.failure(field, "has a name that XML forbids; rename it, or send JSON");
        } else if (NOT_XML.matcher(text).find()) {
            throw values.failure(
                    field, "has a character that XML forbids, such as a control character; remove it, or send JSON");
        }
        return text;
    }
}
