package io.github.flowablepubsub.reading;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonFactory;
import com.google.common.primitives.Bytes;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A JSON body, whose fields may be encoded in an envelope: a CloudEvent's {@code data_base64}, or Debezium's decimals
 * and times. Only individual fields are decoded; {@code whole()} returns the body as it was published.
 */
final class JsonBody extends TreeBody {

    private static final Location DATA = Location.at(CloudEvents.DATA);
    private static final Location DATA_BASE64 = Location.at("/data_base64");
    private static final Location SOURCE = Location.at("/source");
    private static final Location ID = Location.at("/id");
    private static final byte[] SPEC_VERSION = "\"specversion\"".getBytes(UTF_8);

    private final TreeSource source;

    /** Spares other bodies the pass that looks for a CloudEvent's envelope. */
    private final boolean mayBeCloudEvent;

    private final JsonFactory syntax;
    private boolean searchesEnvelopes;
    private @Nullable TreeBody decodedValues;
    private @Nullable JsonBody decodedData;
    private boolean opaqueData;
    private String exceededLimit = "";

    static JsonBody of(byte[] json, JsonFactory syntax, Limits limits) {
        return new JsonBody(JsonSource.of(json, syntax), json, syntax, limits);
    }

    private JsonBody(TreeSource source, byte[] json, JsonFactory syntax, Limits limits) {
        super(source, limits);
        this.source = source;
        this.searchesEnvelopes = ConnectEnvelopes.mayBeIn(json);
        this.mayBeCloudEvent = Bytes.indexOf(json, SPEC_VERSION) >= 0;
        this.syntax = syntax;
    }

    /** Returns whether fields were read with the schema of Kafka Connect. */
    boolean hasConnectSchema() {
        return decodedValues != null || (decodedData != null && decodedData.hasConnectSchema());
    }

    @Override
    public @Nullable String cloudEventIdentity() {
        List<Location> members = List.of(CloudEvents.SPEC_VERSION, SOURCE, ID);
        return mayBeCloudEvent && prefetch(members).containsAll(members)
                ? CloudEvents.identity(text(SOURCE), text(ID))
                : null;
    }

    @Override
    Map<Location, Value> find(Collection<Location> locations) {
        // Skip decoding: an application bean that has changed the body may already have decoded the values.
        if (locations.isEmpty() || isChangedByBean()) {
            return super.find(locations);
        }
        List<Location> inData = locations.stream()
                .filter(location -> location.isWithin(CloudEvents.DATA))
                .toList();
        if (inData.isEmpty()) {
            return findDecoded(locations);
        }
        // Look for data_base64 in the same pass, so that bodies without it are read only once.
        List<Location> wanted = new ArrayList<>(locations);
        wanted.addAll(List.of(CloudEvents.SPEC_VERSION, DATA_BASE64));
        Map<Location, Value> found = findDecoded(wanted);
        Value base64 = found.get(DATA_BASE64);
        if (base64 != null && base64.text() != null && found.containsKey(CloudEvents.SPEC_VERSION) && lacksData()) {
            found.putAll(findInBase64(base64.text(), inData));
        }
        found.keySet().retainAll(new HashSet<>(locations));
        return found;
    }

    private Map<Location, Value> findDecoded(Collection<Location> locations) {
        if (searchesEnvelopes) {
            TreeSource decoded = ConnectEnvelopes.decode(source, limits());
            decodedValues = decoded == null ? null : new TreeBody(decoded, limits());
            searchesEnvelopes = false;
        }
        if (decodedValues == null) {
            return super.find(locations);
        }
        Map<Location, Value> found = new HashMap<>(decodedValues.find(locations));
        super.find(locations).forEach((location, published) -> {
            if (published.kind() == Kind.NUMBER) {
                found.computeIfPresent(location, (any, value) -> value.withNumber(published));
            }
        });
        return found;
    }

    private boolean lacksData() {
        Value data = super.find(List.of(DATA)).get(DATA);
        return data == null || data.kind() == Kind.NULL;
    }

    private Map<Location, Value> findInBase64(String base64, List<Location> locations) {
        if (decodedData == null) {
            decodedData = decodeData(base64);
        }
        if (decodedData != null) {
            return decodedData.findDecoded(locations);
        } else if (locations.stream().anyMatch(location -> !location.pointer().equals(CloudEvents.DATA))) {
            throw new UnreadableException("The CloudEvent's data_base64 does not hold JSON within the channel's limits;"
                    + " publish JSON data, or map /data_base64 to a string field" + exceededLimit);
        }
        return Map.of();
    }

    /**
     * Decodes a CloudEvent's {@code data_base64}, and returns a body with the result as its {@code data} member.
     * Returns null if the decoded bytes are not JSON, or exceed the limits.
     */
    private @Nullable JsonBody decodeData(String base64) {
        try {
            byte[] json = Base64.getDecoder().decode(base64);
            if (json.length > 0
                    && !(JsonSource.isUtf8(json) && JsonSource.of(json, syntax).isValid(new TreeVisitor(limits())))) {
                // Malformed JSON that starts like an object is not opaque data: it may have the fields that a filter
                // tests.
                opaqueData = !new String(json, UTF_8).stripLeading().startsWith("{");
                return null;
            }
            JsonSource data = JsonSource.of(json, syntax);
            TreeSource event = visitor -> {
                visitor.begin(null, Kind.OBJECT);
                data.accept("data", visitor);
                visitor.end();
            };
            return new JsonBody(event, json, syntax, limits());
        } catch (IllegalArgumentException notBase64) {
            return null;
        } catch (UnreadableException tooLarge) {
            exceededLimit = ". " + tooLarge.getMessage();
            return null;
        }
    }

    @Override
    boolean isOpaque(Source place) {
        return opaqueData && place.location() != null && place.location().isWithin(CloudEvents.DATA);
    }

    @Override
    long otherNames() {
        return super.otherNames() + (decodedData == null ? 0 : decodedData.otherNames());
    }

    @Override
    void list(MessagePaths paths) {
        super.list(paths);
        if (decodedData != null) {
            decodedData.list(paths);
        }
    }
}
