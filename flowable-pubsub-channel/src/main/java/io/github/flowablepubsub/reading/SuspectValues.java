package io.github.flowablepubsub.reading;

import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.flowable.eventregistry.model.EventPayload;
import org.jspecify.annotations.Nullable;

/** Recognises values that fit their field's type, but may not be what the publisher means. They are delivered unchanged. */
final class SuspectValues {

    /** Base64 of up to 18 bytes, unless it is more likely a number or a word in lower case. */
    private static final Pattern SHORT_BASE64 =
            Pattern.compile("(?![0-9]+$|[a-z]+$)(?:[A-Za-z0-9+/]{4}){0,5}[A-Za-z0-9+/]{2}[A-Za-z0-9+/=]{2}");

    /** Where Debezium puts the rows of a change. */
    private static final List<String> ROWS = List.of("/after", "/before", "/payload/after", "/payload/before");

    /** One setting fixes all decimals of a channel, so they share one hint. */
    private static final String DECIMAL_MODE = "decimal.handling.mode";

    private SuspectValues() {}

    /** Adds cause and fix to the hints, without the value, if there is something to report. */
    static void describe(
            EventPayload field,
            @Nullable Object value,
            @Nullable Location location,
            Body body,
            Map<String, String> hints) {
        String name = field.getName();
        if (field.isCorrelationParameter()
                && value instanceof String text
                && !text.isBlank()
                && !text.equals(text.strip())) {
            hints.put(
                    name,
                    name + " has whitespace around its value, which correlation does not ignore; fix the publisher"
                            + (body instanceof XmlBody ? ", or map the field with normalize-space()" : ""));
        } else if (location != null && body.doubts.containsKey(location)) {
            hints.put(name, name + " may be wrong: " + body.doubts.get(location));
        } else if (location != null
                && value != null
                && body instanceof JsonBody json
                && !json.hasConnectSchema()
                && hasBase64InRow(value, location)) {
            hints.putIfAbsent(
                    DECIMAL_MODE,
                    name + " may have a decimal in Base64, which can't be decoded without a schema; if so, set"
                            + " Debezium's " + DECIMAL_MODE + " to string");
        }
    }

    private static boolean hasBase64InRow(Object value, Location location) {
        if (location.hasStep("after") || location.hasStep("before")) {
            return hasBase64(value);
        }
        return FlowableJson.isNode(value)
                && ROWS.stream().anyMatch(row -> hasBase64(FlowableJson.at(value, Location.at(row))));
    }

    private static boolean hasBase64(@Nullable Object value) {
        return value instanceof String text
                ? SHORT_BASE64.matcher(text).matches()
                : value != null
                        && FlowableJson.isNode(value)
                        && FlowableJson.anyText(value, SHORT_BASE64.asMatchPredicate());
    }
}
