package io.github.flowablepubsub.reading;

import com.google.common.collect.LinkedHashMultimap;
import com.google.common.collect.Multimap;
import io.github.flowablepubsub.reading.SimilarPlaces.Place;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.flowable.eventregistry.model.EventPayload;
import org.jspecify.annotations.Nullable;

/** Describes where missing fields were expected, and where the message has them instead. */
final class MissingFields {

    /** The most fields of a message whose names are compared with each of its members. */
    private static final int MAX_COMPARED = 10;

    /** In a body with more members and items, proposed paths are not tried, because one might load most of it. */
    private static final int MAX_SIZE_TO_TRY = 50_000;

    private final Mapping mapping;
    private final MappingAdvice sections;
    private final Body body;
    private final Map<String, String> attributes;
    private final List<EventPayload> fields;
    private final FieldSearch search;
    private final SimilarPlaces places;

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
            MappingAdvice sections,
            List<Source> detected,
            Body body,
            Map<String, String> attributes) {
        this.mapping = mapping;
        this.sections = sections;
        this.attributes = attributes;
        this.body = body;
        this.fields = fields;
        Set<String> declared = new HashSet<>();
        all.stream()
                .filter(field -> !mapping.fields().containsKey(field.getName()))
                .forEach(field -> declared.add(field.getName()));
        search = new FieldSearch(fields.stream().map(EventPayload::getName).toList(), declared);
        List<Source> read = new ArrayList<>(detected);
        all.forEach(field -> read.addAll(sources(field)));
        places = new SimilarPlaces(search, read, body, attributes.keySet());
    }

    /**
     * Returns a hint for each missing field about which there is something to report, by the field's name. Those
     * that name another place come first.
     *
     * @param evenIfAbsent selects the fields that are reported even if the message has nothing like them
     */
    Map<String, FieldHint> describe(Predicate<EventPayload> evenIfAbsent) {
        Map<String, FieldHint> hints = new LinkedHashMap<>();
        elsewhere()
                .forEach((field, place) ->
                        hints.put(field.getName(), new FieldHint(expected(field) + ", but " + place, true)));
        fields.stream()
                .filter(evenIfAbsent)
                .forEach(field -> hints.putIfAbsent(
                        field.getName(),
                        new FieldHint(expected(field) + "; fix the publisher or set " + option(field), false)));
        return hints;
    }

    /** Returns a hint for each missing field in whose place the message has a similar name, by the field's name. */
    Map<String, String> renamed() {
        Multimap<EventPayload, Place> candidates = LinkedHashMultimap.create();
        for (EventPayload field : fields) {
            Optional.ofNullable(places.beside(sources(field), false)).ifPresent(place -> candidates.put(field, place));
        }
        Map<String, String> hints = new LinkedHashMap<>();
        advise(candidates).forEach((field, place) -> hints.put(field.getName(), expected(field) + ", but " + place));
        return hints;
    }

    /** Describes where else the message may have each field, and how to read it there. Leaves out those that nothing resembles. */
    Map<EventPayload, String> elsewhere() {
        Multimap<EventPayload, Place> candidates = LinkedHashMultimap.create();
        for (int i = 0; i < fields.size(); i++) {
            candidates.putAll(fields.get(i), candidates(fields.get(i), i < MAX_COMPARED));
        }
        return advise(candidates);
    }

    /** Returns the places that resemble a field's, the likeliest first. */
    private List<Place> candidates(EventPayload field, boolean loosely) {
        Optional<Place> similar = Optional.ofNullable(places.beside(sources(field), loosely));
        Optional<Place> member =
                Optional.ofNullable(places.memberNamed(field.getName())).filter(place -> !isTried(field, place.path()));
        Optional<Place> attribute = Optional.ofNullable(places.attributeNamed(field.getName()));
        return (readsOnlyByName(field) ? Stream.of(member, similar, attribute) : Stream.of(similar, member, attribute))
                .flatMap(Optional::stream)
                .toList();
    }

    /** Proposes for each field the first candidate from which it can be read, or else describes the likeliest. */
    private Map<EventPayload, String> advise(Multimap<EventPayload, Place> candidates) {
        Lookup tried = tryAll(candidates.values());
        Map<EventPayload, String> advice = new LinkedHashMap<>();
        candidates
                .asMap()
                .forEach((field, ofField) -> advice.put(
                        field,
                        ofField.stream()
                                .takeWhile(place -> !needsSplit(field, place))
                                .filter(place -> isExact(place)
                                        && (tried == null || fits(field, tried.at(Source.of(place.path())))))
                                .findFirst()
                                .map(place -> withProposal(field, place))
                                .orElseGet(() -> withoutProposal(field, ofField))));
        return advice;
    }

    /** Looks up the candidates in one pass; null if that costs too much, or fails. */
    private @Nullable Lookup tryAll(Collection<Place> candidates) {
        List<Source> paths = candidates.stream()
                .filter(this::isExact)
                .map(place -> Source.of(place.path()))
                .toList();
        try {
            return search.size() > MAX_SIZE_TO_TRY ? null : Lookup.of(paths, body, attributes);
        } catch (UnreadableException e) {
            return null; // a value that the channel does not read must not park the message
        }
    }

    private boolean isExact(Place place) {
        return body instanceof XmlBody || !place.path().contains("/*");
    }

    /** An XPath can put repeated elements into a {@code json} field. No other path reads several items. */
    private boolean needsSplit(EventPayload field, Place place) {
        return place.inList() && !(body instanceof XmlBody && "json".equals(field.getType()));
    }

    private boolean fits(EventPayload field, @Nullable Value value) {
        if (value == null) {
            return false;
        } else if (value.isEmpty()) {
            return !field.isCorrelationParameter() && !mapping.required().contains(field.getName());
        }
        return FieldTypes.accepts(field, value)
                || (value.number() != null && FieldTypes.accepts(field, value.number()));
    }

    private String withoutProposal(EventPayload field, Collection<Place> candidates) {
        for (Place place : candidates) {
            if (needsSplit(field, place)) {
                return place.existing() + " exists in a list; " + MappingAdvice.SPLIT;
            }
        }
        Place place = candidates.iterator().next();
        return place.existing()
                + (isExact(place) ? " exists, without a value that fits; fix the publisher or set " : " exists; set ")
                + option(field);
    }

    private boolean readsOnlyByName(EventPayload field) {
        return !mapping.fields().containsKey(field.getName()) && sources(field).size() == 1;
    }

    /** Returns whether the field was looked for at a path of the body, which then has null or an XML list's wrapper. */
    private boolean isTried(EventPayload field, String path) {
        String tried = body instanceof XmlBody ? path.replaceFirst("^/[^/]+", "/*") : path;
        boolean wrapped = body instanceof XmlBody && mapping.isList(field);
        return sources(field).stream()
                .map(source -> "/" + String.join("/", places.steps(source)))
                .flatMap(steps -> wrapped ? Stream.of(steps, steps.replaceFirst("/[^/]*$", "")) : Stream.of(steps))
                .anyMatch(steps -> steps.equals(path) || steps.equals(tried));
    }

    private String withProposal(EventPayload field, Place place) {
        String path = mapping.ofEnvelope() == null ? place.path() : CloudEvents.inEnvelope(place.path());
        Mapping written = Objects.requireNonNullElse(mapping.ofEnvelope(), mapping);
        List<String> current = written.sources(field, body instanceof RawBody).stream()
                .filter(source -> source.location() == null || !(body instanceof RawBody))
                .map(source -> source.path(body instanceof XmlBody))
                .toList();
        // A root has no fallback, so it would break the messages that have their fields at the top.
        String root = path.endsWith("/" + field.getName()) && !written.moves(field)
                ? sections.sectionOfRoot() + ".root if all messages have this shape, or else "
                : "";
        return place.existing() + " exists; set " + root + SimilarPlaces.proposal(option(field), current, path);
    }

    private String option(EventPayload field) {
        return sections.sectionOfPaths(field) + ".fields." + field.getName();
    }

    private List<Source> sources(EventPayload field) {
        return mapping.sources(field, body instanceof RawBody);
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
