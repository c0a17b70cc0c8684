package io.github.flowablepubsub.channel;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationConfig;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.ser.BeanSerializerFactory;
import com.fasterxml.jackson.databind.ser.Serializers;
import com.google.common.base.Suppliers;
import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.reading.FlowableJson;
import java.io.IOException;
import java.util.Set;
import java.util.function.Supplier;
import org.flowable.eventregistry.impl.EventRegistryEngineConfiguration;
import org.jspecify.annotations.Nullable;

/**
 * Writes the maps and collections of outbound events as JSON. Jackson 2 does the work, and this class adds the values
 * that a field takes but Jackson 2 does not know: Flowable 8's JSON trees, times and suppliers. Thread safe.
 */
@Internal
public final class OutboundJson {

    /** Flowable has variable types for both libraries. */
    private static final Set<String> TIME_PACKAGES = Set.of("java.time", "org.joda.time");

    private final Supplier<ObjectMapper> mapper;

    /** Creates the writer for the events of this registry's app. */
    public OutboundJson(EventRegistryEngineConfiguration registry) {
        mapper = Suppliers.memoize(() -> new ObjectMapper()
                .disable(SerializationFeature.WRITE_DATES_AS_TIMESTAMPS)
                .setAnnotationIntrospector(new AppSerialization(new AppMappers(registry)))
                .setSerializerFactory(BeanSerializerFactory.instance
                        .withAdditionalSerializers(new Values())
                        .withAdditionalKeySerializers(new Keys())));
    }

    String write(Object value) throws JsonProcessingException {
        return mapper.get().writeValueAsString(value);
    }

    /** Returns whether the manual says how a type is sent, whatever the app's mapper does with it. */
    static boolean hasFixedForm(Class<?> type) {
        return type.isArray()
                || TIME_PACKAGES.contains(type.getPackageName())
                || type.getName().startsWith("java.")
                || type.getClassLoader() == null // primitives and the JDK's other classes
                || AppMappers.isOfJackson(type.getName());
    }

    private static final class Values extends Serializers.Base {
        @Override
        public @Nullable JsonSerializer<?> findSerializer(
                SerializationConfig config, JavaType type, BeanDescription bean) {
            if (type.isTypeOrSubTypeOf(FlowableJson.nodeClass()) && !type.isTypeOrSubTypeOf(JsonNode.class)) {
                return serializer((tree, out) -> {
                    String json = tree.toString();
                    out.writeRawValue(json.isEmpty() ? "null" : json); // a missing node has no text
                });
            } else if (TIME_PACKAGES.contains(type.getRawClass().getPackageName()) && !type.isEnumType()) {
                return serializer((time, out) -> out.writeString(OutboundText.of(time)));
            } else if (type.isTypeOrSubTypeOf(Supplier.class) && !hasOwnJson(type, bean)) {
                return serializer((supplier, out) -> out.writeObject(((Supplier<?>) supplier).get()));
            }
            return null;
        }

        private static boolean hasOwnJson(JavaType type, BeanDescription bean) {
            return type.isEnumType()
                    || type.isTypeOrSubTypeOf(Iterable.class)
                    || bean.findAnyGetter() != null
                    || bean.findJsonValueAccessor() != null
                    || !bean.findProperties().isEmpty();
        }
    }

    private static final class Keys extends Serializers.Base {
        @Override
        public @Nullable JsonSerializer<?> findSerializer(
                SerializationConfig config, JavaType type, BeanDescription bean) {
            return type.isTypeOrSubTypeOf(FlowableJson.nodeClass()) || type.isTypeOrSubTypeOf(JsonNode.class)
                    ? serializer((key, out) -> out.writeFieldName(OutboundText.of(key)))
                    : null;
        }
    }

    private interface Writer {
        void write(Object value, JsonGenerator out) throws IOException;
    }

    private static JsonSerializer<Object> serializer(Writer writer) {
        return new JsonSerializer<>() {
            @Override
            public void serialize(Object value, JsonGenerator out, SerializerProvider provider) throws IOException {
                writer.write(value, out);
            }
        };
    }
}
