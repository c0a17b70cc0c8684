package io.github.flowablepubsub.reading;

import com.fasterxml.jackson.core.JsonFactory;
import io.github.flowablepubsub.Internal;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.flowable.eventregistry.model.EventModel;
import org.flowable.eventregistry.model.EventPayload;
import org.jspecify.annotations.Nullable;

/** Lets one mapping read a CloudEvent however it is sent: with {@code data}, with {@code data_base64}, or in binary mode. */
@Internal
public final class CloudEvents {

    /** The attribute that holds the event's type in binary content mode. */
    public static final String TYPE = "ce-type";

    static final String DATA = "/data";

    private CloudEvents() {}

    /**
     * Translates the mapping of a structured event for a message in binary mode, whose body is the data and whose
     * attributes are the context. A mapping that does not use {@code /data}, or a body that has it, needs no translation.
     */
    public static Mapping inBinaryMode(Mapping mapping, EventModel event, Body body) {
        boolean usesData = event.getPayload().stream()
                .map(mapping::location)
                .anyMatch(location -> location != null && location.isWithin(DATA));
        if (!usesData || !body.find(List.of(Location.at(DATA))).isEmpty()) {
            return mapping;
        }
        Map<String, String> fields = new HashMap<>();
        boolean rootIsData = Location.at(mapping.root()).isWithin(DATA);
        mapping.fields().forEach((name, source) -> fields.put(name, inBinaryMode(source)));
        for (EventPayload field : event.getPayload()) {
            if (!rootIsData && !field.isNotForBody() && !field.isFullPayload()) {
                fields.putIfAbsent(
                        field.getName(), inBinaryMode(new Location(mapping.root(), field.getName()).pointer()));
            }
        }
        return new Mapping(rootIsData ? inBinaryMode(mapping.root()) : mapping.root(), fields, mapping.lists());
    }

    private static String inBinaryMode(String source) {
        if (source.startsWith(Mapping.ATTRIBUTE)) {
            return source;
        }
        return Location.at(source).isWithin(DATA)
                ? source.substring(DATA.length())
                : Mapping.ATTRIBUTE + "ce-" + source.substring(1);
    }

    /** Returns a body that has the decoded JSON as its member {@code data}; null if it is not JSON within the limits. */
    static @Nullable TreeBody decodeData(String base64, JsonFactory syntax, Limits limits) {
        try {
            JsonSource data = JsonSource.of(Base64.getDecoder().decode(base64), syntax);
            TreeBody envelope = new TreeBody(
                    visitor -> {
                        visitor.begin(null, Kind.OBJECT);
                        data.accept("data", visitor);
                        visitor.end();
                    },
                    limits);
            envelope.validate();
            return envelope;
        } catch (IllegalArgumentException | UnreadableException notJson) {
            return null;
        }
    }
}
