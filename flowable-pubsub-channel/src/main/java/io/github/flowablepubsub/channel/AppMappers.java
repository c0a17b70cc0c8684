package io.github.flowablepubsub.channel;

import com.fasterxml.jackson.annotation.JacksonAnnotation;
import com.fasterxml.jackson.annotation.JacksonAnnotationsInside;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.common.reflect.TypeToken;
import io.github.flowablepubsub.store.transactions.MissingTransactions;
import io.github.flowablepubsub.support.Causes;
import java.lang.annotation.Annotation;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Method;
import java.util.Arrays;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.flowable.common.engine.impl.AbstractEngineConfiguration;
import org.flowable.common.spring.SpringEngineConfiguration;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.context.ApplicationContext;

/**
 * Tells how the app's mappers write a class. These are the engines' mappers and Spring's primary ones, of Jackson 2 or
 * 3, which is why they are asked by reflection.
 */
record AppMappers(AbstractEngineConfiguration registry) {

    private static final Logger log = LoggerFactory.getLogger(AppMappers.class);

    /** Jackson's annotations that do not change what is written. */
    private static final Set<String> FOR_READING = Set.of(
            "JacksonInject",
            "JsonAlias",
            "JsonAnySetter",
            "JsonCreator",
            "JsonDeserialize",
            "JsonEnumDefaultValue",
            "JsonMerge",
            "JsonPOJOBuilder",
            "JsonSetter");

    /** Jackson's serializers that write what the app's code returns, such as a masking {@code toString()}. */
    private static final Set<String> CALLING_THE_APP =
            Set.of("ToStringSerializer", "StdDelegatingSerializer", "StdConvertingSerializer");

    /** A common mix-in hides the properties of Hibernate's proxies in all classes. They are not the app's data. */
    private static final Set<String> OF_PROXY = Set.of("hibernateLazyInitializer", "handler");

    /** Names a mix-in or a registered serializer that changes how the app writes a class; empty if there is none. */
    Optional<String> setupOf(Class<?> type) {
        return Stream.concat(Stream.of(registry), registry.getEngineConfigurations().values().stream())
                .flatMap(AppMappers::mappersOf)
                .distinct()
                .flatMap(mapper -> Stream.ofNullable(setupOf(type, mapper)))
                .findFirst();
    }

    private static Stream<Object> mappersOf(AbstractEngineConfiguration engine) {
        try {
            Method getter = AbstractEngineConfiguration.class.getMethod("getObjectMapper");
            Stream<Object> own = Stream.ofNullable(getter.invoke(engine));
            return MissingTransactions.isSpringEngine(engine)
                    ? Stream.concat(own, SpringMappers.of(engine, getter.getReturnType(), ObjectMapper.class))
                    : own;
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("This version of Flowable is not supported", e);
        }
    }

    private static @Nullable String setupOf(Class<?> type, Object mapper) {
        boolean jackson2 = mapper instanceof ObjectMapper;
        try {
            Object config = get(mapper, jackson2 ? "getSerializationConfig" : "serializationConfig");
            for (Class<?> parent : hierarchy(type)) {
                if (find(config, "findMixInClassFor", parent) instanceof Class<?> mixIn && changesWriting(mixIn)) {
                    return "the mix-in " + mixIn.getName() + " of your mapper";
                }
            }
            Object context = get(mapper, jackson2 ? "getSerializerProviderInstance" : "_serializationContext");
            Class<?> serializer = Objects.requireNonNull(find(context, "findValueSerializer", type))
                    .getClass();
            return isOfJackson(serializer.getName()) && !CALLING_THE_APP.contains(serializer.getSimpleName())
                    ? null
                    : "the serializer " + serializer.getName() + " of your mapper";
        } catch (ReflectiveOperationException e) {
            log.warn(
                    "Can't tell how the app's mapper writes {}, so it is sent as its annotations say: {}",
                    type.getName(),
                    Causes.root(e).toString());
            return null;
        }
    }

    static boolean isOfJackson(String className) {
        return className.startsWith("com.fasterxml.jackson.") || className.startsWith("tools.jackson.");
    }

    private static Set<? extends Class<?>> hierarchy(Class<?> type) {
        return TypeToken.of(type).getTypes().rawTypes();
    }

    /** The annotations of constructors and parameters are left out, because they serve reading. */
    private static boolean changesWriting(Class<?> mixIn) {
        return hierarchy(mixIn).stream()
                .flatMap(type -> Stream.<AnnotatedElement[]>of(
                        new Class<?>[] {type}, type.getDeclaredFields(), type.getDeclaredMethods()))
                .flatMap(Arrays::stream)
                .flatMap(element -> Arrays.stream(element.getDeclaredAnnotations()))
                .anyMatch(AppMappers::changesWriting);
    }

    private static boolean changesWriting(Annotation annotation) {
        Class<?> type = annotation.annotationType();
        if (annotation instanceof JsonIgnoreProperties ignored) {
            Set<String> names = Set.copyOf(Arrays.asList(ignored.value()));
            return !names.isEmpty() && !names.equals(OF_PROXY) && !ignored.allowGetters();
        }
        return type.isAnnotationPresent(JacksonAnnotationsInside.class)
                || (type.isAnnotationPresent(JacksonAnnotation.class) && !FOR_READING.contains(type.getSimpleName()));
    }

    private static Object get(Object target, String method) throws ReflectiveOperationException {
        return target.getClass().getMethod(method).invoke(target);
    }

    private static @Nullable Object find(Object target, String method, Class<?> type)
            throws ReflectiveOperationException {
        return target.getClass().getMethod(method, Class.class).invoke(target, type);
    }

    /** Loaded only for an engine that Spring manages. */
    private static final class SpringMappers {
        static Stream<Object> of(AbstractEngineConfiguration engine, Class<?>... types) {
            ApplicationContext beans = ((SpringEngineConfiguration) engine).getApplicationContext();
            return beans == null
                    ? Stream.empty()
                    : Stream.of(types)
                            .flatMap(type -> Stream.<Object>ofNullable(
                                    beans.getBeanProvider(type).getIfUnique()));
        }
    }
}
