package io.github.flowablepubsub.channel;

import io.github.flowablepubsub.reading.FieldTypes;
import io.github.flowablepubsub.reading.FlowableJson;
import io.github.flowablepubsub.reading.UnreadableException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.flowable.common.engine.api.FlowableIllegalArgumentException;
import org.flowable.eventregistry.api.OutboundEventSerializer;
import org.flowable.eventregistry.api.runtime.EventInstance;
import org.flowable.eventregistry.api.runtime.EventPayloadInstance;
import org.flowable.eventregistry.impl.runtime.EventInstanceImpl;
import org.flowable.eventregistry.impl.runtime.EventPayloadInstanceImpl;
import org.flowable.eventregistry.model.EventPayload;

/**
 * Guards Flowable's serializers: the one for JSON truncates numbers silently, the one for XML fails on null, and both
 * write dates and doubles as Java prints them.
 */
record ExactSerializer(OutboundEventSerializer stock, boolean xml) implements OutboundEventSerializer {
    private static final Set<String> CONVERTED = Set.of("integer", "long", "double", "boolean");

    @Override
    public String serialize(EventInstance event) {
        List<EventPayloadInstance> fields = new ArrayList<>();
        for (EventPayloadInstance field : event.getPayloadInstances()) {
            EventPayload definition = field.getEventPayloadDefinition();
            if (field.getValue() != null && !definition.isNotForBody()) {
                fields.add(new EventPayloadInstanceImpl(definition, exact(event, definition, field.getValue())));
            } else if (!xml || field.getValue() != null) {
                fields.add(field);
            }
        }
        return stock.serialize(new EventInstanceImpl(event.getEventKey(), fields, event.getTenantId()));
    }

    private Object exact(EventInstance event, EventPayload field, Object value) {
        String type = String.valueOf(field.getType());
        if (xml || type.equals("string")) {
            return OutboundText.of(value);
        } else if (type.equals("json") && value instanceof String text && !text.isBlank()) {
            try {
                return FlowableJson.parse(text);
            } catch (UnreadableException quotesTheValue) {
                throw misfit(event, field);
            }
        }
        Object exact = CONVERTED.contains(type) ? FieldTypes.exact(type, value.toString()) : value;
        if (exact == null) {
            throw misfit(event, field);
        }
        return exact;
    }

    private static FlowableIllegalArgumentException misfit(EventInstance event, EventPayload field) {
        return new FlowableIllegalArgumentException(
                "Field " + field.getName() + " of event " + event.getEventKey() + " is declared as " + field.getType()
                        + ", but its value does not fit that type exactly; fix the value or the field's type");
    }
}
