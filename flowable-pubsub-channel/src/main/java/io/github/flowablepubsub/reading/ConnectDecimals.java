package io.github.flowablepubsub.reading;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.ArrayDeque;
import java.util.Base64;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Passes on an envelope of Kafka Connect's JSON converter, as Debezium sends it, with its decimals as numbers. Each is
 * Base64 of an unscaled two's complement integer, and its scale is in the schema or beside the value.
 */
final class ConnectDecimals extends TreeVisitor {

    private static final String FIXED_SCALE = "org.apache.kafka.connect.data.Decimal";
    private static final String VARIABLE_SCALE = "io.debezium.data.VariableScaleDecimal";
    private static final ObjectMapper JSON = new ObjectMapper();

    /** A schema of Kafka Connect; {@code elements} is that of an array's items or a map's values. */
    private record Schema(String name, String scale, Map<String, Schema> fields, @Nullable Schema elements) {

        static final Schema UNKNOWN = new Schema("", "", Map.of(), null);

        static Schema of(JsonNode json) {
            Map<String, Schema> fields = new HashMap<>();
            json.path("fields").forEach(field -> fields.put(field.path("field").asText(), of(field)));
            JsonNode elements = json.path(json.has("items") ? "items" : "values");
            return new Schema(
                    json.path("name").asText(),
                    json.at("/parameters/scale").asText(),
                    fields,
                    elements.isObject() ? of(elements) : null);
        }

        Schema member(@Nullable String member) {
            return elements != null ? elements : member == null ? UNKNOWN : fields.getOrDefault(member, UNKNOWN);
        }
    }

    /** A decimal of variable scale, while its members are collected. */
    private static final class Pending {
        final @Nullable String name;
        int depth = 1;
        String scale = "";
        String value = "";

        Pending(@Nullable String name) {
            this.name = name;
        }
    }

    private final Schema envelope;
    private final TreeVisitor target;
    private final Deque<Schema> open = new ArrayDeque<>();
    private @Nullable Pending pending;

    private ConnectDecimals(Schema envelope, TreeVisitor target) {
        super(Limits.NONE); // the target enforces them
        this.envelope = envelope;
        this.target = target;
    }

    /** Returns the envelope with decoded decimals; null if the schema of its payload has none. */
    static @Nullable TreeSource decode(TreeSource source, String schema) {
        if (!schema.contains(FIXED_SCALE) && !schema.contains(VARIABLE_SCALE)) {
            return null;
        }
        try {
            Schema envelope = new Schema("", "", Map.of("payload", Schema.of(JSON.readTree(schema))), null);
            return visitor -> source.accept(new ConnectDecimals(envelope, visitor));
        } catch (JsonProcessingException e) {
            throw undecodable(e);
        }
    }

    @Override
    void onBegin(@Nullable String name, Kind kind) {
        Schema schema = schemaOf(name);
        if (pending != null) {
            pending.depth++;
        } else if (kind == Kind.OBJECT && schema.name().equals(VARIABLE_SCALE)) {
            pending = new Pending(name);
        } else {
            open.push(schema);
            target.begin(name, kind);
        }
    }

    @Override
    void onEnd() {
        Pending decimal = pending;
        if (decimal == null) {
            open.pop();
            target.end();
        } else if (--decimal.depth == 0) {
            pending = null;
            target.scalar(decimal.name, Kind.NUMBER, () -> digits(decimal.value, decimal.scale));
        }
    }

    @Override
    void onScalar(@Nullable String name, Kind kind, Supplier<String> text) {
        Schema schema = schemaOf(name);
        if (pending == null && kind == Kind.TEXT && schema.name().equals(FIXED_SCALE)) {
            target.scalar(name, Kind.NUMBER, () -> digits(text.get(), schema.scale()));
        } else if (pending == null) {
            target.scalar(name, kind, text);
        } else if ("scale".equals(name)) {
            pending.scale = text.get();
        } else if ("value".equals(name) && kind == Kind.TEXT) {
            pending.value = text.get();
        }
    }

    private Schema schemaOf(@Nullable String name) {
        return open.isEmpty() ? envelope : open.element().member(name);
    }

    private static String digits(String base64, String scale) {
        try {
            int places = Integer.parseInt(scale);
            if (base64.length() > FieldTypes.MAX_DIGITS || Math.abs((long) places) > FieldTypes.MAX_DIGITS) {
                throw new NumberFormatException("Too many digits");
            }
            return new BigDecimal(new BigInteger(Base64.getDecoder().decode(base64)), places).toPlainString();
        } catch (IllegalArgumentException e) {
            throw undecodable(e);
        }
    }

    private static UnreadableException undecodable(Exception cause) {
        return new UnreadableException(
                "A decimal can't be decoded with the envelope's schema; set Debezium's decimal.handling.mode to string",
                cause);
    }
}
