package io.github.flowablepubsub.channel;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.exc.InvalidDefinitionException;
import com.google.protobuf.ByteString;
import io.github.flowablepubsub.channel.AppSerialization.NotAppliedException;
import io.github.flowablepubsub.reading.FieldTypes;
import io.github.flowablepubsub.reading.FlowableJson;
import io.github.flowablepubsub.reading.UnreadableException;
import io.github.flowablepubsub.support.Causes;
import java.nio.Buffer;
import java.util.Collection;
import java.util.Map;
import java.util.function.Supplier;
import org.flowable.common.engine.api.FlowableIllegalArgumentException;
import org.flowable.eventregistry.model.EventPayload;
import org.jspecify.annotations.Nullable;

/**
 * Converts the values of an outbound event to their fields' declared types. The same rules apply to JSON, XML and
 * Pub/Sub attributes.
 */
record OutboundValues(String eventKey, OutboundJson writer) {

    /**
     * Returns the type that a field is sent as. A type that Flowable does not know is sent as text, and is received as
     * text too.
     */
    static String type(EventPayload field, Object value) {
        if (FieldTypes.isStandard(field.getType())) {
            return field.getType();
        }
        return field.getType() == null && FlowableJson.isNode(value) ? "json" : "string";
    }

    /**
     * Converts a value to its field's type: a string, number, boolean or JSON tree. Throws an exception that names the
     * field if the value does not fit exactly.
     */
    Object exact(EventPayload field, Object value) {
        String type = type(field, value);
        Object exact = type.equals("json") ? json(field, value) : scalar(type, FlowableJson.unquoted(value));
        if (exact == null) {
            throw failure(
                    field,
                    "is declared as " + field.getType() + ", but its value, a "
                            + value.getClass().getSimpleName()
                            + ", does not fit that type exactly; fix the value or the field's type");
        } else if (exact.toString().codePoints().anyMatch(c -> Character.getType(c) == Character.SURROGATE)) {
            throw failure(field, "has half of a surrogate pair, which UTF-8 can't encode; fix the value");
        }
        return exact;
    }

    /** Returns the value as the text of an XML element or a Pub/Sub attribute. */
    String text(EventPayload field, Object value) {
        Object exact = exact(field, value);
        if (FlowableJson.isNode(exact)) {
            return exact.toString(); // JSON text, in which a string keeps its quotes
        }
        return OutboundText.of(
                exact instanceof Double && value instanceof Number ? value : exact); // keeps the trailing zero of 19.90
    }

    FlowableIllegalArgumentException failure(EventPayload field, String problem) {
        return new FlowableIllegalArgumentException(
                "Field " + field.getName() + " of event " + eventKey + " " + problem);
    }

    private static @Nullable Object scalar(String type, Object value) {
        if (!type.equals("string")) {
            return FieldTypes.exact(type, value.toString());
        }
        String text = OutboundText.of(value);
        boolean hasNoText = value instanceof Buffer
                || value instanceof ByteString
                || text.equals(value.getClass().getName() + "@" + Integer.toHexString(value.hashCode()));
        return hasNoText ? null : text;
    }

    private @Nullable Object json(EventPayload field, @Nullable Object value) {
        try {
            if (value == null || FlowableJson.isNode(value)) {
                return value;
            } else if (value instanceof Supplier<?> supplier) {
                return json(field, supplier.get());
            } else if (value instanceof Map || value instanceof Collection) {
                return FlowableJson.parse(writer.write(value));
            } else if (value instanceof String
                    || value instanceof Number
                    || value instanceof Boolean
                    || value instanceof JsonNode) {
                return FlowableJson.parse(value.toString().isBlank() ? "null" : value.toString());
            }
            return null;
        } catch (InvalidDefinitionException e) {
            String nested =
                    e.getType() == null ? "value" : e.getType().getRawClass().getName();
            throw failure(
                    field,
                    "contains a " + nested + ", which can't be written as JSON; replace it with text, a map, a record"
                            + " or a bean with getters");
        } catch (UnreadableException | JsonProcessingException | NotAppliedException e) {
            for (Throwable cause : Causes.chain(e)) {
                if (cause instanceof NotAppliedException) { // any other text may quote the value
                    throw failure(field, String.valueOf(cause.getMessage()));
                }
            }
            return null;
        }
    }
}
