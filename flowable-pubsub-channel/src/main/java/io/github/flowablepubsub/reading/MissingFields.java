package io.github.flowablepubsub.reading;

import com.google.common.base.Splitter;
import com.google.common.collect.Sets;
import io.github.flowablepubsub.support.NearMiss;
import io.github.flowablepubsub.support.Texts;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.flowable.eventregistry.model.EventPayload;
import org.jspecify.annotations.Nullable;

/** Describes where missing fields were expected, and where the message has them instead. It takes one pass over the body. */
final class MissingFields {

    /** The most fields of a message whose names are compared with each of its members. */
    private static final int MAX_COMPARED = 10;

    private final Mapping mapping;
    private final Body body;
    private final List<EventPayload> fields;
    private final FieldSearch search;
    private final Set<String> undeclaredAttributes;
    private final SimilarNames similarAttributes;

    /**
     * Searches the message.
     *
     * @param fields the missing fields
     * @param all all fields of the event
     * @param detected where the channel reads the event key and the tenant
     */
    MissingFields(
            List<EventPayload> fields,
            Collection<EventPayload> all,
            Mapping mapping,
            List<Source> detected,
            Body body,
            Set<String> attributes) {
        this.mapping = mapping;
        this.body = body;
        this.fields = fields;
        Set<String> declared = new HashSet<>();
        all.stream()
                .filter(field -> !mapping.fields().containsKey(field.getName()))
                .forEach(field -> declared.add(field.getName()));
        search = new FieldSearch(fields.stream().map(EventPayload::getName).toList(), declared);
        Set<String> declaredAttributes = new HashSet<>();
        Stream.concat(detected.stream(), all.stream().flatMap(field -> sources(field).stream()))
                .forEach(source -> {
                    search.expect(steps(source));
                    if (source.attribute() != null) {
                        declaredAttributes.add(source.attribute());
                    }
                });
        undeclaredAttributes = Sets.difference(attributes, declaredAttributes);
        similarAttributes = new SimilarNames(undeclaredAttributes);
        body.search(search);
    }

    /**
     * Returns a hint for each missing field about which there is something to report, by the field's name. Those
     * that name another place come first.
     *
     * @param evenIfAbsent selects the fields that are reported even if the message has nothing like them
     */
    Map<String, FieldHint> describe(Predicate<EventPayload> evenIfAbsent) {
        Map<String, FieldHint> hints = new LinkedHashMap<>();
        for (int i = 0; i < fields.size(); i++) {
            EventPayload field = fields.get(i);
            String elsewhere = elsewhere(field, i < MAX_COMPARED);
            if (elsewhere != null) {
                hints.put(field.getName(), new FieldHint(expected(field) + ", but " + elsewhere, true));
            }
        }
        fields.stream()
                .filter(evenIfAbsent)
                .forEach(field -> hints.putIfAbsent(
                        field.getName(),
                        new FieldHint(expected(field) + "; fix the publisher or set mapping.fields", false)));
        return hints;
    }

    /** Returns a hint for each missing field in whose place the message has a similar name, by the field's name. */
    Map<String, String> renamed() {
        Map<String, String> hints = new LinkedHashMap<>();
        for (EventPayload field : fields) {
            String similar = similar(field, false);
            if (similar != null) {
                hints.put(field.getName(), expected(field) + ", but " + similar);
            }
        }
        return hints;
    }

    /** Describes where else the message may have a field, and how to read it there; null if nothing resembles it. */
    @Nullable
    String elsewhere(EventPayload field, boolean loosely) {
        String name = field.getName();
        String similar = similar(field, loosely);
        String sameName = search.pathOf(name);
        if (sameName == null || isTried(field, sameName)) {
            return similar != null ? similar : inAttributeOfItsName(field);
        } else if (similar != null && !readsOnlyByName(field)) {
            return similar;
        }
        boolean rootHelps = sameName.endsWith("/" + name) && !mapping.moves(field);
        return sameName + " exists; set " + (rootHelps ? "mapping.root, or " : "") + advice(field, sameName);
    }

    private boolean readsOnlyByName(EventPayload field) {
        return !mapping.fields().containsKey(field.getName()) && sources(field).size() == 1;
    }

    /** Returns whether the field was looked for at a path of the body, which then has null or an XML list's wrapper. */
    private boolean isTried(EventPayload field, String path) {
        String tried = body instanceof XmlBody ? path.replaceFirst("^/[^/]+", "/*") : path;
        boolean wrapped = body instanceof XmlBody && mapping.isList(field);
        return sources(field).stream()
                .map(source -> "/" + String.join("/", steps(source)))
                .flatMap(steps -> wrapped ? Stream.of(steps, steps.replaceFirst("/[^/]*$", "")) : Stream.of(steps))
                .anyMatch(steps -> steps.equals(path) || steps.equals(tried));
    }

    /** Describes a similar name at one of the field's own places; null if there is none. */
    private @Nullable String similar(EventPayload field, boolean loosely) {
        for (Source source : sources(field)) {
            String attribute = source.attribute() == null ? null : similarAttribute(source.attribute(), loosely);
            FieldSearch.Miss miss = search.nearMiss(steps(source), loosely);
            if (attribute != null) {
                return inAttribute(field, attribute);
            } else if (miss != null) {
                return miss.existing() + " exists; set " + advice(field, miss.existing() + miss.rest());
            }
        }
        return null;
    }

    private @Nullable String similarAttribute(String name, boolean loosely) {
        String similar = similarAttributes.of(name);
        return similar == null && loosely
                ? NearMiss.closest(name, undeclaredAttributes).orElse(null)
                : similar;
    }

    private @Nullable String inAttributeOfItsName(EventPayload field) {
        String attribute = similarAttributes.equalTo(field.getName());
        return attribute == null ? null : inAttribute(field, attribute);
    }

    private String inAttribute(EventPayload field, String attribute) {
        String name = Texts.printable(attribute);
        return "attribute " + name + " exists; set " + advice(field, Source.ATTRIBUTE + name);
    }

    /** Proposes to add a path. The current ones stay first, so that messages which use them are still read. */
    private String advice(EventPayload field, String path) {
        String option = "mapping.fields." + field.getName();
        boolean xml = body instanceof XmlBody;
        if (!xml && path.contains("/*")) {
            return option; // it stands for an array element or a masked name
        }
        Mapping written = Objects.requireNonNullElse(mapping.ofEnvelope(), mapping);
        Stream<String> current = written.sources(field, body instanceof RawBody).stream()
                .filter(source -> source.location() == null || !(body instanceof RawBody))
                .map(source -> source.path(xml));
        return Stream.concat(current, Stream.of(mapping.ofEnvelope() == null ? path : CloudEvents.inEnvelope(path)))
                .collect(Collectors.joining("\", \"", option + " to [\"", "\"]"));
    }

    private List<Source> sources(EventPayload field) {
        return mapping.sources(field, body instanceof RawBody);
    }

    /** Returns the steps from the top of the body; none for an attribute, or an XPath of more than plain steps. */
    private List<String> steps(Source source) {
        Location location = source.location();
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

    /** Says where a field is not. */
    String expected(EventPayload field) {
        String name = field.getName();
        List<String> paths = mapping.fields().get(name);
        if (paths != null) {
            return paths.stream()
                    .map(path -> path.startsWith(Source.ATTRIBUTE)
                            ? "in attribute " + Source.of(path).attribute()
                            : "at " + path)
                    .collect(Collectors.joining(" or ", name + " is not ", ""));
        } else if (sources(field).get(0).attribute() != null) {
            return name + " is not in attribute " + name;
        }
        return name + (mapping.root().isEmpty() ? " is not at the top level" : " is not under " + mapping.root());
    }
}
