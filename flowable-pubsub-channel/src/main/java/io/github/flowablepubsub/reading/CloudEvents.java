package io.github.flowablepubsub.reading;

import io.github.flowablepubsub.Internal;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.flowable.eventregistry.model.EventModel;
import org.flowable.eventregistry.model.EventPayload;

/** Lets one mapping read a CloudEvent however it is sent: with {@code data}, with {@code data_base64}, or in binary mode. */
@Internal
public final class CloudEvents {

    /** The attribute that holds the event's type in binary content mode. */
    public static final String TYPE = "ce-type";

    static final String DATA = "/data";

    static final Location SPEC_VERSION = Location.at("/specversion");

    private CloudEvents() {}

    /** Returns whether a message with {@link #TYPE} is in binary mode. A structured event may repeat its context in attributes. */
    public static boolean isBinaryMode(Set<String> attributes, Body body) {
        Set<Location> members =
                body.find(List.of(Location.at(DATA), SPEC_VERSION)).keySet();
        return !members.contains(Location.at(DATA))
                || (attributes.contains("ce-specversion") && !members.contains(SPEC_VERSION));
    }

    /**
     * Translates the mapping of a structured event for a message in binary mode, whose body is the data and whose
     * attributes are the context. A mapping that does not use {@code /data} needs no translation. Paths keep their
     * {@code /data} if the body has the fields only there.
     */
    public static Mapping inBinaryMode(Mapping mapping, EventModel event, Body body) {
        List<Location> inData = event.getPayload().stream()
                .map(mapping::location)
                .filter(location -> location != null && location.isWithin(DATA))
                .toList();
        if (inData.isEmpty()) {
            return mapping;
        }
        List<Location> inBody = inData.stream()
                .map(location -> Location.at(inBinaryMode(location.pointer(), "")))
                .toList();
        String data = !body.find(inData).isEmpty() && body.find(inBody).isEmpty() ? DATA : "";
        Map<String, String> fields = new HashMap<>();
        boolean rootIsData = Location.at(mapping.root()).isWithin(DATA);
        mapping.fields().forEach((name, source) -> fields.put(name, inBinaryMode(source, data)));
        for (EventPayload field : event.getPayload()) {
            if (!rootIsData && !field.isNotForBody() && !field.isFullPayload()) {
                fields.putIfAbsent(
                        field.getName(), inBinaryMode(new Location(mapping.root(), field.getName()).pointer(), data));
            }
        }
        return new Mapping(rootIsData ? inBinaryMode(mapping.root(), data) : mapping.root(), fields, mapping.lists());
    }

    private static String inBinaryMode(String source, String data) {
        if (source.startsWith(Mapping.ATTRIBUTE)) {
            return source;
        }
        return Location.at(source).isWithin(DATA)
                ? data + source.substring(DATA.length())
                : Mapping.ATTRIBUTE + "ce-" + source.substring(1);
    }
}
