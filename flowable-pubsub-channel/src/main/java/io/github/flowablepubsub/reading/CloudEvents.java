package io.github.flowablepubsub.reading;

import io.github.flowablepubsub.Internal;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.flowable.eventregistry.model.EventModel;
import org.flowable.eventregistry.model.EventPayload;
import org.jspecify.annotations.Nullable;

/**
 * Lets one mapping read a CloudEvent however it is sent: with {@code data}, with {@code data_base64}, or in binary
 * mode.
 */
@Internal
public final class CloudEvents {

    /** The attribute that holds the event's type in binary content mode. */
    public static final String TYPE = "ce-type";

    static final String DATA = "/data";

    static final Location SPEC_VERSION = Location.at("/specversion");

    private CloudEvents() {}

    /** Joins the source and id that identify a CloudEvent; null if one is missing. A source is a URI, so it has no space. */
    public static @Nullable String identity(@Nullable String source, @Nullable String id) {
        return source == null || source.isBlank() || id == null || id.isBlank() ? null : source + " " + id;
    }

    /**
     * Returns whether a message with the {@link #TYPE} attribute is a binary-mode CloudEvent. The attribute alone is no
     * proof, because a structured CloudEvent may have it too.
     */
    public static boolean isBinaryMode(Set<String> attributes, Body body) {
        Set<Location> members =
                body.find(List.of(Location.at(DATA), SPEC_VERSION)).keySet();
        return !members.contains(Location.at(DATA))
                || (attributes.contains("ce-specversion") && !members.contains(SPEC_VERSION));
    }

    /**
     * Adapts a mapping that was written for structured CloudEvents to a message in binary mode. In binary mode, the
     * body is the event's {@code data}, and the other members are {@code ce-} attributes: {@code /data/id} becomes
     * {@code /id}. The {@code /data} prefix stays if the body has the fields only under its own {@code data} member. A
     * mapping that does not use {@code /data} is returned unchanged.
     */
    public static Mapping inBinaryMode(Mapping mapping, EventModel event, Body body) {
        List<Location> inData = inData(mapping, event.getPayload());
        if (inData.isEmpty()) {
            return mapping;
        }
        List<Location> inBody = inData.stream()
                .map(location -> Location.at(inBinaryMode(location.pointer(), "")))
                .toList();
        String data = !body.find(inData).isEmpty() && body.find(inBody).isEmpty() ? DATA : "";
        Map<String, List<String>> fields = new HashMap<>();
        boolean rootIsData = Location.at(mapping.root()).isWithin(DATA);
        mapping.fields()
                .forEach((name, paths) -> fields.put(
                        name,
                        paths.stream().map(path -> inBinaryMode(path, data)).toList()));
        for (EventPayload field : event.getPayload()) {
            if (!rootIsData && !field.isNotForBody() && !field.isFullPayload()) {
                fields.putIfAbsent(
                        field.getName(),
                        List.of(inBinaryMode(new Location(mapping.root(), field.getName()).pointer(), data)));
            }
        }
        String root = rootIsData ? inBinaryMode(mapping.root(), data) : mapping.root();
        return new Mapping(root, fields, mapping.lists(), mapping.required(), mapping);
    }

    /**
     * Given a path in a structured CloudEvent, returns the attribute or body paths at which a message in binary mode
     * may have the same value. For example, {@code /data/id} gives {@code /id} and {@code /data/id}.
     */
    static List<Source> inBinaryMode(String path) {
        return List.of(Source.of(inBinaryMode(path, "")), Source.of(path));
    }

    /** Returns the locations within {@code /data} from which a mapping reads the fields. */
    static List<Location> inData(Mapping mapping, Collection<EventPayload> fields) {
        return fields.stream()
                .flatMap(field -> mapping.locations(field).stream())
                .filter(location -> location.isWithin(DATA))
                .toList();
    }

    /** Returns whether a mapping looks for a field within {@code /data}. */
    public static boolean readsFromData(Mapping mapping, EventPayload field) {
        return !inData(mapping, List.of(field)).isEmpty();
    }

    /** Prefixes a body path with {@code /data}, even if the body itself has a member named {@code data}. */
    static String underData(String path) {
        return path.startsWith(Source.ATTRIBUTE) ? path : DATA + path;
    }

    /** Translates a path in a binary-mode CloudEvent's body to the equivalent path in a structured CloudEvent. */
    static String inEnvelope(String path) {
        return Location.at(path).isWithin(DATA) ? path : underData(path);
    }

    private static String inBinaryMode(String source, String data) {
        if (source.startsWith(Source.ATTRIBUTE)) {
            return source;
        }
        return Location.at(source).isWithin(DATA)
                ? data + source.substring(DATA.length())
                : Source.ATTRIBUTE + "ce-" + source.substring(1);
    }
}
