package io.github.flowablepubsub.starter.endpoint;

import com.fasterxml.jackson.annotation.JsonRawValue;
import com.fasterxml.jackson.annotation.JsonValue;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.MapperFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.github.flowablepubsub.Internal;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Maps and lists that write their own JSON, so that no setting of the application's mapper changes it. Jackson 2 and 3
 * read the same annotations. To Java code, such as a reader of health details, they are ordinary collections.
 *
 * <p>Returning text instead would not do: an application that puts its Jackson converter first would quote that text.
 * Health uses this class too, so it must load without Actuator's jar.
 */
@Internal
public final class OwnJson {

    private static final ObjectMapper WRITER =
            JsonMapper.builder().disable(MapperFeature.USE_ANNOTATIONS).build();

    private OwnJson() {}

    /** Returns a copy of the details in which each map and list writes its own JSON. */
    public static Map<String, Object> within(Map<String, Object> details) {
        Map<String, Object> copy = new LinkedHashMap<>(details);
        copy.replaceAll((name, value) -> {
            if (value instanceof Map<?, ?> fields) {
                return new Fields(fields);
            }
            return value instanceof List<?> items ? new Items(items) : value;
        });
        return copy;
    }

    private static String write(Object value) {
        try {
            // The writer of bytes escapes surrogates. Jackson would refuse half a pair in a raw value.
            return new String(WRITER.writeValueAsBytes(value), StandardCharsets.UTF_8);
        } catch (JsonProcessingException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** A JSON object. */
    public static class Fields extends LinkedHashMap<Object, Object> {
        Fields(Map<?, ?> fields) {
            super(fields);
        }

        @JsonValue
        @JsonRawValue
        public String json() {
            return write(this);
        }
    }

    /** A JSON array. */
    public static final class Items extends ArrayList<Object> {
        Items(List<?> items) {
            super(items);
        }

        @JsonValue
        @JsonRawValue
        public String json() {
            return write(this);
        }
    }
}
