package io.github.flowablepubsub.channel;

import com.google.common.base.CharMatcher;
import com.google.common.collect.ImmutableSet;
import com.google.common.collect.Iterables;
import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.reading.Mapping;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The {@code mapping} section of a channel file: where in a message the value of each event field is found. */
@Internal
public record MappingSettings(
        @Property("JSON pointer or XPath under which fields are looked up by name.") @Nullable String root,
        @Property("JSON pointer, XPath or attribute:NAME; in a list, the first with a value wins.")
                Map<String, List<String>> fields,
        @Property("Fields of type json that always get an array, even for one value or none.") List<String> lists,
        @Property("Fields without which a message is parked.") List<String> required,
        @Property("By event key: root, fields, and further lists and required fields.")
                Map<String, MappingSettings> events) {

    /** Copies the collections; null becomes an empty one. */
    public MappingSettings {
        fields = fields == null ? Map.of() : Map.copyOf(fields);
        lists = lists == null ? List.of() : List.copyOf(lists);
        required = required == null ? List.of() : List.copyOf(required);
        events = events == null ? Map.of() : Map.copyOf(events);
    }

    public Mapping of(String eventKey) {
        MappingSettings event = events.getOrDefault(eventKey, this);
        Map<String, List<String>> merged = new HashMap<>(fields);
        merged.putAll(event.fields);
        String path = event.root == null ? root : event.root;
        return new Mapping(
                path == null ? "" : CharMatcher.is('/').trimTrailingFrom(path),
                merged,
                ImmutableSet.copyOf(Iterables.concat(lists, event.lists)),
                ImmutableSet.copyOf(Iterables.concat(required, event.required)));
    }

    /**
     * Returns whether a field's paths must be configured under {@code mapping.events.KEY}, not in the shared {@code
     * mapping.fields}. Shared paths have no effect if the event has its own paths. New shared paths would also override
     * the {@code root} of every other event.
     */
    public boolean needsOwnPaths(String eventKey, String field) {
        MappingSettings own = events.get(eventKey);
        return (own != null && own.fields.containsKey(field))
                || (!fields.containsKey(field) && events.values().stream().anyMatch(event -> event.root != null));
    }
}
