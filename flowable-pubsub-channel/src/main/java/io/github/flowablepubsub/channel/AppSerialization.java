package io.github.flowablepubsub.channel;

import com.fasterxml.jackson.databind.JsonSerializable;
import com.fasterxml.jackson.databind.introspect.Annotated;
import com.fasterxml.jackson.databind.introspect.AnnotatedClass;
import com.fasterxml.jackson.databind.introspect.AnnotatedMember;
import com.fasterxml.jackson.databind.introspect.JacksonAnnotationIntrospector;
import com.google.common.reflect.TypeToken;
import java.lang.annotation.Annotation;
import java.util.List;
import java.util.Optional;
import org.flowable.common.engine.api.FlowableIllegalArgumentException;
import org.jspecify.annotations.Nullable;

/**
 * Reads annotations as Jackson 2 always does, and fails for a class that the app writes in a way that the plugin can't
 * follow. Ignoring that could publish what the app hides. The app's mapper can't do the writing either, because Jackson
 * 3 ignores the serializers of Jackson 2. Jackson asks once for each class and property. Thread safe.
 */
final class AppSerialization extends JacksonAnnotationIntrospector {

    /** Says how the app writes a class. Quotes no value. */
    static final class NotAppliedException extends FlowableIllegalArgumentException {
        private static final long serialVersionUID = 1;

        private NotAppliedException(Class<?> type, String setup) {
            super("contains a " + type.getName() + " with " + setup
                    + ", which the plugin can't apply. Convert the value"
                    + " with your own mapper's valueToTree; see docs/sending.md#jackson-annotations");
        }
    }

    private static final long serialVersionUID = 1;

    private static final String JACKSON_2 = "com.fasterxml.jackson.databind.annotation.";
    private static final String JACKSON_3 = "tools.jackson.databind.annotation.";

    /** The annotations of these packages that change what is written. */
    private static final List<String> ANNOTATIONS = List.of(
            "JsonNaming", "JsonSerialize", "EnumNaming", "JsonAppend", "JsonTypeIdResolver", "JsonTypeResolver");

    private final transient AppMappers mappers;

    AppSerialization(AppMappers mappers) {
        this.mappers = mappers;
    }

    @Override
    public @Nullable Object findSerializer(Annotated element) {
        requireNoJackson3Annotation(element);
        Object own = super.findSerializer(element);
        Class<?> type = element.getRawType();
        if (own == null
                && element instanceof AnnotatedClass
                && findSerializationConverter(element) == null
                && !OutboundJson.hasFixedForm(type)) {
            Optional<String> setup = writesItselfOnlyForJackson3(type)
                    ? Optional.of("Jackson 3's JacksonSerializable")
                    : mappers.setupOf(type);
            if (setup.isPresent()) {
                throw new NotAppliedException(type, setup.get());
            }
        }
        return own;
    }

    @Override
    public @Nullable Object findKeySerializer(Annotated element) {
        requireNoJackson3Annotation(element);
        return super.findKeySerializer(element);
    }

    private static boolean writesItselfOnlyForJackson3(Class<?> type) {
        return !JsonSerializable.class.isAssignableFrom(type)
                && TypeToken.of(type).getTypes().rawTypes().stream()
                        .anyMatch(parent -> parent.getName().equals("tools.jackson.databind.JacksonSerializable"));
    }

    private static void requireNoJackson3Annotation(Annotated element) {
        Class<?> owner = element instanceof AnnotatedMember member ? member.getDeclaringClass() : element.getRawType();
        for (String name : ANNOTATIONS) {
            if (has(element, JACKSON_3 + name, owner) && !has(element, JACKSON_2 + name, owner)) {
                throw new NotAppliedException(owner, "Jackson 3's @" + name);
            }
        }
    }

    private static boolean has(Annotated element, String annotation, Class<?> owner) {
        try {
            return element.hasAnnotation(
                    Class.forName(annotation, false, owner.getClassLoader()).asSubclass(Annotation.class));
        } catch (ClassNotFoundException notOnTheClassPath) {
            return false;
        }
    }
}
