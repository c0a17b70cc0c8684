package io.github.flowablepubsub.reading;

import io.github.flowablepubsub.Internal;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** One place in a message where a value may be: either an attribute, or a location in the body. */
@Internal
public record Source(@Nullable String attribute, @Nullable Location location) {

    /** The prefix of a path that names a Pub/Sub attribute. */
    public static final String ATTRIBUTE = "attribute:";

    /** Parses a path of a channel file: a JSON pointer, an XPath, or {@code attribute:NAME}. */
    public static Source of(String path) {
        return path.startsWith(ATTRIBUTE)
                ? new Source(path.substring(ATTRIBUTE.length()), null)
                : new Source(null, Location.at(path));
    }

    /**
     * Returns the value at this place; null if there is none.
     *
     * @param inBody what the body has at the locations that were looked up
     */
    @Nullable
    Value value(Map<String, String> attributes, Map<Location, Value> inBody) {
        if (location != null) {
            return inBody.get(location);
        }
        String text = attributes.get(attribute);
        return text == null ? null : Value.ofAttribute(text);
    }

    /** Returns the path that a channel file would have for this place. */
    String path(boolean xml) {
        if (location == null) {
            return ATTRIBUTE + attribute;
        } else if (!xml || location.child() == null) {
            return location.pointer();
        }
        return (location.path().isEmpty() ? "/*" : location.path()) + "/" + location.child();
    }
}
