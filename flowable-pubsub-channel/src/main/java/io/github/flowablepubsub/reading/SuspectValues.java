package io.github.flowablepubsub.reading;

import java.util.regex.Pattern;
import org.flowable.eventregistry.model.EventPayload;
import org.jspecify.annotations.Nullable;

/** Recognises values that fit their field's type, but are probably not what the publisher means. They are delivered unchanged. */
final class SuspectValues {

    /** Base64 of up to 17 bytes. Without padding it can't be told from a word. */
    private static final Pattern SHORT_BASE64 =
            Pattern.compile("(?:[A-Za-z0-9+/]{4}){0,5}[A-Za-z0-9+/]{2}[A-Za-z0-9+/=]=");

    private SuspectValues() {}

    /** Returns cause and fix, without the value; null if there is nothing to report. */
    static @Nullable String describe(EventPayload field, String value, Mapping mapping, Body body) {
        if (field.isCorrelationParameter() && !value.isBlank() && !value.equals(value.strip())) {
            return field.getName()
                    + " has whitespace around its value, which correlation does not ignore; fix the publisher"
                    + (body instanceof XmlBody ? ", or map the field with normalize-space()" : "");
        }
        Location location = body instanceof JsonBody ? mapping.location(field) : null;
        boolean inChangeWithoutSchema =
                location != null && (location.isWithin("/after") || location.isWithin("/before"));
        if (inChangeWithoutSchema && SHORT_BASE64.matcher(value).matches()) {
            return field.getName()
                    + " looks like a decimal in Base64, which can't be decoded without a schema; if it is"
                    + " one, set Debezium's decimal.handling.mode to string";
        }
        return null;
    }
}
