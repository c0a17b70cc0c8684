package io.github.flowablepubsub.reading;

import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.flowable.eventregistry.model.EventPayload;

/**
 * Suggests mapping options for fields that were found at unexpected paths. A suggestion keeps the existing paths, so
 * that messages which were readable before stay readable.
 */
final class Proposals {

    /**
     * The maximum number of additional fields that a suggested mapping lists. More would not fit into the error text of
     * an inbox row.
     */
    private static final int MAX_FURTHER = 8;

    private final Mapping written;
    private final MappingAdvice sections;
    private final Body body;
    private final Collection<EventPayload> all;
    private final Map<EventPayload, String> added = new LinkedHashMap<>();

    /**
     * Whether a suggested path is under a CloudEvent's {@code /data}, while none of the event's current paths is.
     * Adding such a path makes the channel interpret all of the event's paths relative to the CloudEvents envelope.
     */
    private final boolean entersData;

    /**
     * Whether the correlation key was read from a CloudEvents envelope, which suggests that the mapping was written for
     * structured mode.
     */
    private final boolean keyInEnvelope;

    /**
     * Converts the paths at which missing fields were found into paths for the channel file.
     *
     * @param found the actual path in the message of each field that the mapping does not find
     * @param all all fields of the event
     * @param hasKey whether the mapping finds a correlation value in the message
     */
    Proposals(
            Map<EventPayload, String> found,
            Collection<EventPayload> all,
            boolean hasKey,
            Mapping mapping,
            MappingAdvice sections,
            Body body,
            Map<String, String> attributes) {
        this.written = Objects.requireNonNullElse(mapping.ofEnvelope(), mapping);
        this.sections = sections;
        this.body = body;
        this.all = all;
        List<Location> inData = CloudEvents.inData(written, all);
        entersData = sections.readsBothContentModes()
                && inData.isEmpty()
                && found.values().stream().anyMatch(path -> Location.at(path).isWithin(CloudEvents.DATA));
        boolean binary = mapping.ofEnvelope() != null
                || (entersData
                        && attributes.containsKey(CloudEvents.TYPE)
                        && CloudEvents.isBinaryMode(attributes.keySet(), body));
        keyInEnvelope = hasKey && !binary;
        boolean pathsKeepData = !inData.isEmpty() && inData.equals(CloudEvents.inData(mapping, all));
        added.putAll(found);
        if (binary) {
            added.replaceAll(
                    (field, path) -> pathsKeepData ? CloudEvents.inEnvelope(path) : CloudEvents.underData(path));
        }
    }

    /** Returns the suggested mapping option and its value, for a field that was found at an unexpected path. */
    String of(EventPayload field) {
        // Unlike field paths, mapping.root has no fallback, so setting it would break messages with top-level fields.
        String root = Objects.requireNonNull(added.get(field)).endsWith("/" + field.getName()) && !written.moves(field)
                ? sections.sectionOfRoot() + ".root if all messages have this shape, or else "
                : "";
        String lookup = sections.hasLookup()
                ? ". First make sure that the look-up takes this field from message.fields(), not from the body"
                : "";
        return root + setting(field) + lookup;
    }

    /**
     * Returns a sentence that lists the mapping options to set for the remaining fields; empty if there are none.
     *
     * @param named the fields that the hint has already covered
     */
    String further(Collection<EventPayload> named) {
        List<EventPayload> others = all.stream()
                .filter(field -> !named.contains(field))
                .filter(field -> added.containsKey(field) || (entersData && hasPathIntoBody(field)))
                .toList();
        if (others.isEmpty()) {
            return "";
        }
        return others.stream()
                .limit(MAX_FURTHER)
                .map(this::setting)
                .collect(Collectors.joining(
                        ", ",
                        entersData
                                ? ". Paths outside /data then mean attributes in binary mode, so also set "
                                : ". With these paths, also set ",
                        others.size() > MAX_FURTHER ? ", and likewise for the remaining fields" : ""));
    }

    private boolean hasPathIntoBody(EventPayload field) {
        return written.fields().containsKey(field.getName())
                ? !written.locations(field).isEmpty()
                : !field.isNotForBody() && !field.isFullPayload() && !sections.isMetadata(field);
    }

    private String setting(EventPayload field) {
        List<String> paths = new ArrayList<>();
        written.sources(field, body instanceof RawBody).stream()
                .filter(source -> source.location() == null || !(body instanceof RawBody))
                .flatMap(source -> kept(source.path(body instanceof XmlBody)))
                .forEach(paths::add);
        if (added.containsKey(field)) {
            paths.add(added.get(field));
        }
        return SimilarPlaces.proposal(
                sections.optionOfPaths(field), paths.stream().distinct());
    }

    /**
     * Returns the paths that the suggested mapping needs in order to keep finding the value of an existing path: the
     * path itself and, if the suggestion introduces {@code /data}, the same path under {@code /data}.
     */
    private Stream<String> kept(String path) {
        if (!entersData) {
            return Stream.of(path);
        }
        String inData = CloudEvents.underData(path);
        return keyInEnvelope ? Stream.of(path, inData) : Stream.of(inData, path);
    }
}
