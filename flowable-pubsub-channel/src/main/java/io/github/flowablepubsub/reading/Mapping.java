package io.github.flowablepubsub.reading;

import io.github.flowablepubsub.Internal;
import java.util.Map;
import java.util.Set;
import org.flowable.eventregistry.model.EventPayload;
import org.jspecify.annotations.Nullable;

/**
 * Where the fields of one event are in a message.
 *
 * @param root path under which fields are looked up by name; empty for the top level
 * @param fields by field name: a path from the top of the body, or {@code attribute:NAME}
 * @param lists names of the fields that are always an array
 */
@Internal
public record Mapping(String root, Map<String, String> fields, Set<String> lists) {

    /** The default mapping: every field is at the top level, under its own name. */
    public static final Mapping NONE = new Mapping("", Map.of(), Set.of());

    /** The prefix of a field source that names a Pub/Sub attribute. */
    public static final String ATTRIBUTE = "attribute:";

    /** Whether an XPath has a namespace prefix that would never match. Only paths of plain child steps may have prefixes. */
    public static boolean hasUnusablePrefix(String xpath) {
        String withoutLiterals = xpath.replaceAll("'[^']*'|\"[^\"]*\"|::", "");
        return withoutLiterals.contains(":") && XmlPath.parse(xpath) == null;
    }

    /** Returns whether the mapping moves the field away from its default location. */
    public boolean moves(EventPayload field) {
        return fields.containsKey(field.getName()) || (!root.isEmpty() && !field.isFullPayload());
    }

    /** Returns whether the mapping names the field, with a source or as a list. */
    public boolean names(EventPayload field) {
        return fields.containsKey(field.getName()) || isList(field);
    }

    /** Returns whether the field is always an array. Only a {@code json} field can hold one. */
    boolean isList(EventPayload field) {
        return lists.contains(field.getName()) && "json".equals(field.getType());
    }

    /** Returns the attribute from which a field is read before the body is tried; null if there is none. */
    @Nullable
    String attribute(EventPayload field, boolean rawBody) {
        String source = fields.get(field.getName());
        if (source != null) {
            return source.startsWith(ATTRIBUTE) ? source.substring(ATTRIBUTE.length()) : null;
        }
        return (field.isHeader() || rawBody) && !field.isFullPayload() ? field.getName() : null;
    }

    /** Returns where a field is in the body; null if it is mapped to an attribute. */
    @Nullable
    Location location(EventPayload field) {
        String source = fields.get(field.getName());
        if (source == null) {
            return new Location(root, field.getName());
        }
        return source.startsWith(ATTRIBUTE) ? null : Location.at(source);
    }
}
