package io.github.flowablepubsub.reading;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A JSON body, whose fields may be encoded in an envelope: a CloudEvent's {@code data_base64}, or Debezium's decimals.
 * The whole body stays as it was published.
 */
final class JsonBody extends TreeBody {

    private static final String PAYLOAD = "/payload";
    private static final Location SCHEMA = Location.at("/schema");
    private static final Location SCHEMA_TYPE = Location.at("/schema/type");
    private static final Location SPEC_VERSION = Location.at("/specversion");
    private static final Location DATA = Location.at(CloudEvents.DATA);
    private static final Location DATA_BASE64 = Location.at("/data_base64");

    private final JsonSource source;
    private final Limits limits;
    private @Nullable TreeBody decodedData;

    JsonBody(JsonSource source, Limits limits) {
        super(source, limits);
        this.source = source;
        this.limits = limits;
    }

    @Override
    Map<Location, Value> find(Collection<Location> locations) {
        List<Location> inData = within(CloudEvents.DATA, locations);
        List<Location> inPayload = within(PAYLOAD, locations);
        if ((inData.isEmpty() && inPayload.isEmpty()) || isChangedByBean()) { // a bean may have decoded the values
            return super.find(locations);
        }
        // Look for the envelopes in the same pass, so that other bodies need no second one.
        List<Location> wanted = new ArrayList<>(locations);
        wanted.addAll(inData.isEmpty() ? List.of() : List.of(SPEC_VERSION, DATA, DATA_BASE64));
        wanted.addAll(inPayload.isEmpty() ? List.of() : List.of(SCHEMA, SCHEMA_TYPE));
        Map<Location, Value> found = new HashMap<>(super.find(wanted));
        if (!inData.isEmpty()) {
            decodeData(inData, found);
        }
        if (!inPayload.isEmpty()) {
            decodeDecimals(inPayload, found);
        }
        found.keySet().retainAll(locations);
        return found;
    }

    private static List<Location> within(String pointer, Collection<Location> locations) {
        return locations.stream().filter(location -> location.isWithin(pointer)).toList();
    }

    private void decodeData(List<Location> locations, Map<Location, Value> found) {
        String base64 = text(found.get(DATA_BASE64));
        Value data = found.get(DATA);
        if (base64 == null || !found.containsKey(SPEC_VERSION) || (data != null && data.kind() != Kind.NULL)) {
            return;
        }
        if (decodedData == null) {
            decodedData = CloudEvents.decodeData(base64, source.syntax(), limits);
        }
        if (decodedData != null) {
            found.putAll(decodedData.find(locations));
        } else if (locations.stream().anyMatch(location -> !location.pointer().equals(CloudEvents.DATA))) {
            throw new UnreadableException("The CloudEvent's data_base64 does not hold JSON within the channel's limits;"
                    + " publish JSON data, or map /data_base64 to a string field");
        }
    }

    private void decodeDecimals(List<Location> locations, Map<Location, Value> found) {
        Value schema = found.get(SCHEMA);
        if (schema == null || !"struct".equals(text(found.get(SCHEMA_TYPE)))) {
            return;
        }
        TreeSource decoded = ConnectDecimals.decode(source, schema.json().get().toString());
        if (decoded != null) {
            locations.forEach(found::remove);
            found.putAll(new TreeBody(decoded, limits).find(locations));
        }
    }

    private static @Nullable String text(@Nullable Value value) {
        return value == null ? null : value.text();
    }

    @Override
    void search(FieldSearch search) {
        super.search(search);
        if (decodedData != null) {
            decodedData.search(search);
        }
    }
}
