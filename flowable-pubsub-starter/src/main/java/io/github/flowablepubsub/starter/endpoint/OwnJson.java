package io.github.flowablepubsub.starter.endpoint;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.json.JsonGeneratorImpl;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.MapperFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.annotation.JsonSerialize;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.jsontype.TypeSerializer;
import io.github.flowablepubsub.Internal;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import tools.jackson.core.json.JsonGeneratorBase;
import tools.jackson.databind.SerializationContext;
import tools.jackson.databind.ValueSerializer;

/**
 * Maps and lists that write their own JSON, so that no setting of the application's mapper changes it. To Java code, such as a reader of health details, they are ordinary collections.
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
    @JsonSerialize(using = ForJackson2.class)
    @tools.jackson.databind.annotation.JsonSerialize(using = ForJackson3.class)
    static class Fields extends LinkedHashMap<Object, Object> {
        Fields(Map<?, ?> fields) {
            super(fields);
        }
    }

    /** A JSON array. */
    @JsonSerialize(using = ForJackson2.class)
    @tools.jackson.databind.annotation.JsonSerialize(using = ForJackson3.class)
    static final class Items extends ArrayList<Object> {
        Items(List<?> items) {
            super(items);
        }
    }

    /** Returns an ordinary copy for a mapper that converts the value instead of writing JSON, as for JMX. */
    private static Object ordinary(Object value) {
        return value instanceof Map<?, ?> fields ? new LinkedHashMap<>(fields) : new ArrayList<>((List<?>) value);
    }

    /** The serializer for Jackson 2. */
    public static final class ForJackson2 extends JsonSerializer<Object> {
        @Override
        public void serialize(Object value, JsonGenerator target, SerializerProvider mapper) throws IOException {
            if (target instanceof JsonGeneratorImpl) {
                target.writeRawValue(write(value));
            } else {
                mapper.defaultSerializeValue(ordinary(value), target);
            }
        }

        @Override
        public void serializeWithType(
                Object value, JsonGenerator target, SerializerProvider mapper, TypeSerializer typeIds)
                throws IOException {
            serialize(value, target, mapper);
        }
    }

    /** The serializer for Jackson 3. Without that library, the JVM ignores the annotations that name it. */
    public static final class ForJackson3 extends ValueSerializer<Object> {
        @Override
        public void serialize(Object value, tools.jackson.core.JsonGenerator target, SerializationContext mapper) {
            if (target instanceof JsonGeneratorBase) {
                target.writeRawValue(write(value));
            } else {
                mapper.writeValue(target, ordinary(value));
            }
        }

        @Override
        public void serializeWithType(
                Object value,
                tools.jackson.core.JsonGenerator target,
                SerializationContext mapper,
                tools.jackson.databind.jsontype.TypeSerializer typeIds) {
            serialize(value, target, mapper);
        }
    }
}
