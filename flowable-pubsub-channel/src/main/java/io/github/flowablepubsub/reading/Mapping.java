package io.github.flowablepubsub.reading;

import io.github.flowablepubsub.Internal;
import java.util.Map;
import org.flowable.eventregistry.model.EventPayload;
import org.jspecify.annotations.Nullable;

/**
 * Where the fields of one event are.
 *
 * @param root path under which fields are looked up by name; empty for the top level
 * @param fields by field name: a path from the top of the body, or {@code attribute:NAME}
 */
@Internal
public record Mapping(String root, Map<String, String> fields) {

    /** Every field is at the top level, under its own name. */
    public static final Mapping NONE = new Mapping("", Map.of());

    /** Begins a source that is a Pub/Sub attribute. */
    public static final String ATTRIBUTE = "attribute:";

    /** Whether an XPath has a namespace prefix that would never match. Only paths of plain child steps may have prefixes. */
    public static boolean hasUnusablePrefix(String xpath) {
        String withoutLiterals = xpath.replaceAll("'[^']*'|\"[^\"]*\"|::", "");
        return withoutLiterals.contains(":") && XmlPath.parse(xpath) == null;
    }

    /** Whether the mapping changes where this field is. */
    public boolean moves(EventPayload field) {
        return fields.containsKey(field.getName()) || (!root.isEmpty() && !field.isFullPayload());
    }

    /** The attribute that is tried first; null when the field has none. */
    @Nullable
    String attribute(EventPayload field, boolean rawBody) {
        String source = fields.get(field.getName());
        if (source != null) {
            return source.startsWith(ATTRIBUTE) ? source.substring(ATTRIBUTE.length()) : null;
        }
        return (field.isHeader() || rawBody) && !field.isFullPayload() ? field.getName() : null;
    }

    /** Null when the field is mapped to an attribute. */
    @Nullable
    Location location(EventPayload field) {
        String source = fields.get(field.getName());
        if (source == null) {
            return new Location(root, field.getName());
        }
        return source.startsWith(ATTRIBUTE) ? null : Location.at(source);
    }
}
