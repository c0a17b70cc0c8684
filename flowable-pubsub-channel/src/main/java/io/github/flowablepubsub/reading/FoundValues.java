package io.github.flowablepubsub.reading;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The values that were found in a message's attributes and body. Event fields and filter conditions are both read from
 * them.
 */
record FoundValues(Map<String, String> attributes, Map<Location, Value> inBody) {

    /** A value, and the attribute or body location at which it was found. */
    record Found(Source source, Value value) {}

    /** How complete a value in the message is, from least to most. */
    private enum Presence {
        NULL,
        BLANK,
        NOT_SENT,
        SENT
    }

    /** Looks up the given attributes and body locations in at most one pass over the body. */
    static FoundValues of(Collection<Source> places, Body body, Map<String, String> attributes) {
        List<Location> locations = Source.locations(places);
        return new FoundValues(attributes, locations.isEmpty() ? Map.of() : body.find(locations));
    }

    /** Returns the value of an attribute or body location; null if the message lacks it. */
    @Nullable
    Value at(Source place) {
        if (place.location() != null) {
            return inBody.get(place.location());
        }
        String text = attributes.get(place.attribute());
        return text == null ? null : Value.ofAttribute(text);
    }

    /**
     * Returns the first of the given attributes and body locations that has a value which the publisher sent or an
     * XPath computed. If there is none, falls back to a schema default or an XPath result of false or NaN, then to
     * blank text, and then to an explicit null. Returns null if the message has none of the attributes and locations.
     */
    @Nullable
    Found first(List<Source> places) {
        Found best = null;
        for (Source place : places) {
            Value value = at(place);
            if (value != null && (best == null || presence(value).compareTo(presence(best.value())) > 0)) {
                best = new Found(place, value);
            }
        }
        return best;
    }

    private static Presence presence(Value value) {
        if (value.isEmpty()) {
            return value.kind() == Kind.NULL ? Presence.NULL : Presence.BLANK;
        }
        boolean computedZero = value.origin() == Value.Origin.FALSE_XPATH && "0".equals(value.text());
        return value.origin() == Value.Origin.SENT || computedZero ? Presence.SENT : Presence.NOT_SENT;
    }
}
