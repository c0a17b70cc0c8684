package io.github.flowablepubsub.reading;

import com.google.common.base.Splitter;
import com.google.common.collect.Sets;
import io.github.flowablepubsub.support.NearMiss;
import io.github.flowablepubsub.support.Texts;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.flowable.eventregistry.model.EventPayload;
import org.jspecify.annotations.Nullable;

/**
 * Describes where missing fields were expected, and where the message has them instead.
 *
 * @param found names of the fields that were found, which are no misspelling of a missing one
 */
record MissingFields(Mapping mapping, Body body, Set<String> attributes, Set<String> found) {
    /**
     * Returns a hint for each missing field about which there is something to report, by the field's name. Those
     * that name another place come first.
     *
     * @param evenIfAbsent selects the fields that are reported even if the message has nothing like them
     */
    Map<String, String> describe(List<EventPayload> fields, Predicate<EventPayload> evenIfAbsent) {
        if (fields.isEmpty()) {
            return Map.of();
        }
        FieldSearch search =
                new FieldSearch(fields.stream().map(EventPayload::getName).toList());
        fields.forEach(field -> search.expect(steps(field)));
        body.search(search);
        Map<String, String> hints = new LinkedHashMap<>();
        for (EventPayload field : fields) {
            String elsewhere = elsewhere(field, search);
            if (elsewhere != null) {
                hints.put(field.getName(), expected(field) + ", but " + elsewhere);
            }
        }
        fields.stream()
                .filter(evenIfAbsent)
                .forEach(field -> hints.putIfAbsent(
                        field.getName(), expected(field) + "; fix the publisher or set mapping.fields"));
        return hints;
    }

    /** Returns the steps to a field from the top of the body; none for an attribute, or an XPath of more than plain steps. */
    private List<String> steps(EventPayload field) {
        Location location = mapping.location(field);
        if (location == null) {
            return List.of();
        } else if (!(body instanceof XmlBody)) {
            return Splitter.on('/').splitToStream(location.pointer()).skip(1).toList();
        }
        XmlPath path = XmlPath.parse(location.path());
        return path == null
                ? List.of()
                : path.child(location.child()).steps().stream()
                        .map(step -> step.replaceFirst("[^@]*:", ""))
                        .toList();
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
        String attribute = mapping.attribute(field, body instanceof RawBody);
        String similarAttribute = attribute == null
                ? null
                : NearMiss.closest(attribute, Sets.difference(attributes, found))
                        .orElse(null);
        String similarPath = search.nearMiss(steps(field), found);
        String sameName = search.pathOf(name);
        if (similarAttribute != null) {
            return inAttribute(name, similarAttribute);
        } else if (similarPath != null && (sameName == null || mapping.fields().containsKey(name))) {
            return similarPath + " exists; set mapping.fields." + name;
        } else if (sameName != null) {
            boolean rootHelps = sameName.endsWith("/" + name) && !mapping.moves(field);
            return sameName + " exists; set " + (rootHelps ? "mapping.root" : "mapping.fields." + name);
        }
        return attributes.stream()
                .filter(other -> FieldSearch.normalize(other).equals(FieldSearch.normalize(name)))
                .findFirst()
                .map(other -> inAttribute(name, other))
                .orElse(null);
    }

    private static String inAttribute(String field, String attribute) {
        String name = Texts.printable(attribute);
        return "attribute " + name + " exists; set mapping.fields." + field + " to " + Mapping.ATTRIBUTE + name;
    }
}
