package io.github.flowablepubsub.reading;

import java.util.Map;
import org.flowable.eventregistry.model.EventPayload;
import org.jspecify.annotations.Nullable;

/**
 * Recognises values that fit their field's type, but may not be what the publisher means. Such values are delivered
 * unchanged.
 */
final class SuspectValues {

    private SuspectValues() {}

    /** Adds a hint with cause and fix if a field's value looks unintended. The hint never quotes the value. */
    static void describe(
            EventPayload field,
            @Nullable Object value,
            @Nullable Location location,
            Body body,
            FixTarget target,
            Map<String, String> hints) {
        String name = field.getName();
        if (field.isCorrelationParameter()
                && value instanceof String text
                && !text.isBlank()
                && !text.equals(text.strip())) {
            hints.put(
                    name,
                    name + " has whitespace around its value, which correlation does not ignore; fix the "
                            + target.or(body instanceof XmlBody ? ", or map the field with normalize-space()" : ""));
        } else if (location != null && body.doubts.containsKey(location) && !body.renames.containsKey(location)) {
            hints.put(name, name + " may be wrong: " + body.doubts.get(location));
        } else if (field.isFullPayload() && value != null && DebeziumValues.hasPlaceholder(value)) {
            hints.put(name, name + " has " + DebeziumValues.PLACEHOLDER_AND_FIX);
        } else if (location != null && value != null && body instanceof JsonBody json) {
            if (DebeziumValues.hasInfinity(value, location, json)) {
                hints.put(
                        name,
                        name + " may have what Debezium sends for infinity, which is neither a real time nor a number;"
                                + " if so, the process must expect it");
            } else if (DebeziumValues.mayHaveDecimal(value, location, json)) {
                hints.putIfAbsent( // One Debezium setting fixes all decimal fields, so these fields share one hint.
                        DebeziumValues.DECIMAL_MODE,
                        name + " may have a decimal in Base64, which can't be decoded without a schema; if so, set"
                                + " Debezium's " + DebeziumValues.DECIMAL_MODE + " to string");
            }
        }
    }
}
