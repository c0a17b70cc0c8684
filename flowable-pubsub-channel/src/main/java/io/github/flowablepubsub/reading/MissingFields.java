package io.github.flowablepubsub.reading;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.flowable.eventregistry.model.EventPayload;
import org.jspecify.annotations.Nullable;

/** Describes where missing fields were expected, and where the message has them instead. */
record MissingFields(Mapping mapping, Body body, Set<String> attributes) {
    private static final int MAX_FIELDS = 3;

    /**
     * Returns a hint about missing fields; null if there is nothing to report.
     *
     * @param evenIfAbsent also report fields that are nowhere in the message
     */
    @Nullable
    String describe(List<EventPayload> fields, boolean evenIfAbsent) {
        if (fields.isEmpty()) {
            return null;
        }
        FieldSearch search =
                new FieldSearch(fields.stream().map(EventPayload::getName).toList());
        body.search(search);
        List<String> hints = new ArrayList<>();
        for (EventPayload field : fields) {
            String elsewhere = elsewhere(field, search);
            if (elsewhere != null) {
                hints.add(expected(field) + ", but " + elsewhere);
            }
        }
        if (hints.isEmpty() && evenIfAbsent) {
            fields.forEach(field -> hints.add(expected(field) + "; fix the publisher or set mapping.fields"));
        }
        return hints.isEmpty() ? null : hints.stream().limit(MAX_FIELDS).collect(Collectors.joining(". "));
    }

    private String expected(EventPayload field) {
        String name = field.getName();
        String attribute = mapping.attribute(field, body instanceof RawBody);
        if (attribute != null) {
            return name + " is not in attribute " + attribute;
        } else if (mapping.fields().containsKey(name)) {
            return name + " is not at " + mapping.fields().get(name);
        }
        return name + (mapping.root().isEmpty() ? " is not at the top level" : " is not under " + mapping.root());
    }

    private @Nullable String elsewhere(EventPayload field, FieldSearch search) {
        String name = field.getName();
        String path = search.pathOf(name);
        if (path != null) {
            boolean rootHelps = path.endsWith("/" + name) && !mapping.moves(field);
            return path + " exists; set " + (rootHelps ? "mapping.root" : "mapping.fields." + name);
        }
        for (String attribute : attributes) {
            if (FieldSearch.normalize(attribute).equals(FieldSearch.normalize(name))) {
                return "attribute " + attribute + " exists; set mapping.fields." + name + " to " + Mapping.ATTRIBUTE
                        + attribute;
            }
        }
        return null;
    }
}
