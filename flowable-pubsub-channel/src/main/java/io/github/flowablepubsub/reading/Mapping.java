package io.github.flowablepubsub.reading;

import io.github.flowablepubsub.Internal;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.flowable.eventregistry.model.EventPayload;
import org.jspecify.annotations.Nullable;

/**
 * Where the fields of one event are in a message.
 *
 * @param root path under which fields are looked up by name; empty for the top level
 * @param fields by field name: the {@linkplain Source#of paths} that are tried in order
 * @param lists names of the fields that are always an array
 * @param required names of the fields that must have a value
 * @param ofEnvelope the channel file's original mapping, if this mapping was derived from it for a binary-mode
 *     CloudEvent
 */
@Internal
public record Mapping(
        String root,
        Map<String, List<String>> fields,
        Set<String> lists,
        Set<String> required,
        @Nullable Mapping ofEnvelope) {

    /** The default mapping: every field is at the top level, under its own name. */
    public static final Mapping NONE = new Mapping("", Map.of(), Set.of(), Set.of());

    /** Creates a mapping as written in a channel file, that is, not derived for a binary-mode CloudEvent. */
    public Mapping(String root, Map<String, List<String>> fields, Set<String> lists, Set<String> required) {
        this(root, fields, lists, required, null);
    }

    /**
     * Returns whether an XPath has a namespace prefix that would never match. Prefixes work only in a simple path of
     * child elements, such as {@code /a:order/a:id}.
     */
    public static boolean hasUnusablePrefix(String xpath) {
        String withoutLiterals = xpath.replaceAll("'[^']*'|\"[^\"]*\"|::", "");
        return withoutLiterals.contains(":") && XmlPath.parse(xpath) == null;
    }

    /** Returns whether the mapping overrides where the field is read, by an explicit path or by a {@code root}. */
    public boolean moves(EventPayload field) {
        return fields.containsKey(field.getName()) || (!root.isEmpty() && !field.isFullPayload());
    }

    /** Returns whether the field appears in {@code mapping.fields} or {@code mapping.lists}. */
    public boolean names(EventPayload field) {
        return fields.containsKey(field.getName()) || isList(field);
    }

    /** Returns whether the field is always an array. Only a {@code json} field can hold an array. */
    public boolean isList(EventPayload field) {
        return lists.contains(field.getName()) && "json".equals(field.getType());
    }

    /**
     * Returns the attributes and body locations in which a field is looked for, in the order in which they are tried.
     */
    public List<Source> sources(EventPayload field, boolean rawBody) {
        List<String> paths = fields.get(field.getName());
        if (paths != null) {
            return paths.stream().map(Source::of).toList();
        }
        Source byName = new Source(null, new Location(root, field.getName()));
        return (field.isHeader() || rawBody) && !field.isFullPayload()
                ? List.of(new Source(field.getName(), null), byName)
                : List.of(byName);
    }

    /**
     * Returns the attribute or body location in which a field is looked for first. A drafted message puts the field
     * there.
     */
    public Source firstSource(EventPayload field, boolean rawBody) {
        return sources(field, rawBody).get(0);
    }

    /** Returns where a field is looked for in the body; empty if it is mapped to attributes only. */
    public List<Location> locations(EventPayload field) {
        return Source.locations(sources(field, false));
    }
}
