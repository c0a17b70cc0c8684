package io.github.flowablepubsub.reading;

import com.fasterxml.jackson.databind.node.TextNode;
import com.google.common.base.Throwables;
import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.support.version.FlowableVersion;
import java.lang.reflect.Constructor;
import java.lang.reflect.Method;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.Arrays;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.function.Predicate;
import org.flowable.eventregistry.api.FlowableEventInfo;
import org.flowable.eventregistry.api.runtime.EventPayloadInstance;
import org.flowable.eventregistry.impl.EventRegistryEngineConfiguration;
import org.flowable.eventregistry.impl.pipeline.DefaultInboundEventProcessingPipeline;
import org.flowable.eventregistry.impl.serialization.StringToJsonDeserializer;
import org.flowable.eventregistry.model.EventModel;
import org.jspecify.annotations.Nullable;

/** Bridges, by reflection, the differences between Flowable 7 with Jackson 2 and Flowable 8 with Jackson 3. */
@Internal
public final class FlowableJson {

    /**
     * The largest accepted exponent. Expanding a larger exponent would stall any code that calculates with the number.
     */
    private static final int MAX_SCALE = 10_000;

    private static final Class<?> NODE =
            method(StringToJsonDeserializer.class, "deserialize", Object.class).getReturnType();
    private static final boolean JACKSON_3 = FlowableVersion.usesJackson3();
    /** The deepest tree that the engine's Jackson writes and reads by default. */
    static final int MAX_DEPTH = JACKSON_3 ? 500 : 1000;

    private static final Object FACTORY = factory();
    private static final Constructor<?> OBJECT = constructor(nodeType("ObjectNode"), FACTORY.getClass(), Map.class);
    private static final Constructor<?> ARRAY = constructor(nodeType("ArrayNode"), FACTORY.getClass(), int.class);
    private static final Method REPLACE = method(nodeType("ObjectNode"), "replace", String.class, NODE);
    private static final Method ADD = method(nodeType("ArrayNode"), "add", NODE);
    private static final Method AT = method(NODE, "at", String.class);
    private static final Class<?> MISSING = nodeType("MissingNode");
    private static final Method NULL = method(nodeType("NullNode"), "getInstance");
    private static final Method TEXT = method(nodeType(JACKSON_3 ? "StringNode" : "TextNode"), "valueOf", String.class);
    private static final Method BOOLEAN = method(nodeType("BooleanNode"), "valueOf", boolean.class);
    private static final Method INT = method(nodeType("IntNode"), "valueOf", int.class);
    private static final Method LONG = method(nodeType("LongNode"), "valueOf", long.class);
    private static final Method BIG_INTEGER = method(nodeType("BigIntegerNode"), "valueOf", BigInteger.class);
    private static final Method DOUBLE = method(nodeType("DoubleNode"), "valueOf", double.class);
    private static final Method DECIMAL = method(nodeType("DecimalNode"), "valueOf", BigDecimal.class);

    private static final Method TEXT_VALUE = method(NODE, JACKSON_3 ? "stringValue" : "textValue");
    private static final Method DECIMAL_VALUE = method(NODE, "decimalValue");
    private static final Method EXTRACT = named(DefaultInboundEventProcessingPipeline.class, "extractPayload");

    private FlowableJson() {}

    /** Parses an application's JSON text into the engine's tree, without rounding numbers. */
    public static Object parse(String json) {
        TreeSource source = new TreeSource() {
            @Override
            public void accept(TreeVisitor visitor) {
                JsonSource.of(json).accept(visitor);
            }

            @Override
            public boolean lastNameWins() {
                return true; // as with Jackson, which also writes a type id beside a property of its name
            }
        };
        return new TreeBody(source, Limits.NONE).whole();
    }

    /** Returns whether a JSON tree contains a {@code BigDecimal} number that matches the predicate. */
    static boolean anyDecimal(Object tree, Predicate<BigDecimal> matches) {
        return any(
                tree,
                0,
                (node, level) -> DECIMAL.getDeclaringClass().isInstance(node)
                        && call(DECIMAL_VALUE, node) instanceof BigDecimal number
                        && matches.test(number));
    }

    static boolean anyText(Object tree, Predicate<String> matches) {
        return anyNode(tree, node -> unquoted(node) instanceof String text && matches.test(text));
    }

    static boolean anyNode(Object tree, Predicate<Object> matches) {
        return any(tree, 0, (node, level) -> matches.test(node));
    }

    static boolean isTooDeep(Object tree) {
        return any(
                tree,
                0,
                (node, level) -> level == MAX_DEPTH
                        && (OBJECT.getDeclaringClass().isInstance(node)
                                || ARRAY.getDeclaringClass().isInstance(node)));
    }

    private static boolean any(Object node, int level, BiPredicate<Object, Integer> matches) {
        if (matches.test(node, level)) {
            return true;
        }
        for (Object child : (Iterable<?>) node) {
            if (any(child, level + 1, matches)) {
                return true;
            }
        }
        return false;
    }

    /** Returns the string of a JSON text node, and any other value as it is. */
    public static Object unquoted(Object value) {
        if (value instanceof TextNode ofJackson2) { // Flowable 8 takes these too
            return ofJackson2.textValue();
        }
        return TEXT.getDeclaringClass().isInstance(value) ? Objects.requireNonNull(call(TEXT_VALUE, value)) : value;
    }

    /** Returns the class {@code JsonNode} of the engine's Jackson version. */
    public static Class<?> nodeClass() {
        return NODE;
    }

    /** Returns whether the value is a node of the engine's Jackson version. */
    public static boolean isNode(Object value) {
        return NODE.isInstance(value);
    }

    /** Creates an object node with a small hash table, because large bodies consist of many small objects. */
    static Object object() {
        return create(OBJECT, FACTORY, new LinkedHashMap<>(4));
    }

    static Object array() {
        return create(ARRAY, FACTORY, 0);
    }

    /**
     * Adds a member to an object or, without a name, an element to an array.
     *
     * @return the member that was replaced; usually null
     */
    static @Nullable Object add(Object parent, @Nullable String name, Object child) {
        if (name != null) {
            return call(REPLACE, parent, name, child);
        }
        call(ADD, parent, child);
        return null;
    }

    static @Nullable Object at(Object tree, Location location) {
        Object node = call(AT, tree, location.pointer());
        return MISSING.isInstance(node) ? null : node;
    }

    static Object scalar(Kind kind, String text) {
        return switch (kind) {
            case NULL -> node(NULL);
            case BOOLEAN -> node(BOOLEAN, Boolean.valueOf(text));
            case NUMBER ->
                text.chars().skip(text.startsWith("-") ? 1 : 0).allMatch(Character::isDigit)
                        ? integer(text)
                        : decimal(text);
            default -> node(TEXT, text);
        };
    }

    private static Object integer(String text) {
        BigInteger number = new BigInteger(text);
        if (number.bitLength() < Integer.SIZE) {
            return node(INT, number.intValue());
        }
        return number.bitLength() < Long.SIZE ? node(LONG, number.longValue()) : node(BIG_INTEGER, number);
    }

    /**
     * Creates the node of a decimal: a double, as in Flowable, if that keeps the digits, or else a {@code BigDecimal}.
     */
    private static Object decimal(String text) {
        double nearest = Double.parseDouble(text);
        if (Double.toString(nearest).equals(text)) {
            return node(DOUBLE, nearest);
        }
        Function<FixTarget, String> problem =
                target -> "The exponent of a number in the body is out of range: the limit is " + MAX_SCALE
                        + " either way. Fix the " + target;
        try {
            BigDecimal number = new BigDecimal(text);
            if (Math.abs((long) number.scale()) > MAX_SCALE) {
                throw new UnreadableException(problem);
            }
            return node(DECIMAL, number);
        } catch (NumberFormatException e) {
            throw new UnreadableException(problem, e);
        }
    }

    /** Runs the pipeline's extractors. Flowable 8 passes them two more arguments. */
    public static List<EventPayloadInstance> extract(
            DefaultInboundEventProcessingPipeline<?> pipeline,
            EventModel event,
            FlowableEventInfo<?> message,
            @Nullable String parentDeploymentId,
            @Nullable String tenantId) {
        Object extracted = FlowableVersion.hasPayloadTransformers()
                ? call(EXTRACT, pipeline, event, message, parentDeploymentId, tenantId)
                : call(EXTRACT, pipeline, event, message);
        if (extracted instanceof Collection<?> fields) {
            return fields.stream().map(EventPayloadInstance.class::cast).toList();
        }
        return List.of();
    }

    /**
     * Returns the application's {@code JsonPayloadValueTransformer}; null if the application has none, as always on
     * Flowable 7.
     */
    public static @Nullable ValueTransformer transformer(
            EventRegistryEngineConfiguration registry, @Nullable String parentDeploymentId, @Nullable String tenantId) {
        Object custom = FlowableVersion.hasPayloadTransformers() ? call(Flowable8.GET_TRANSFORMER, registry) : null;
        if (custom == null || custom.getClass() == Flowable8.DEFAULT_TRANSFORMER.getClass()) {
            return null;
        }
        return new ValueTransformer(
                (field, node) ->
                        call(Flowable8.TRANSFORM, custom, node, field.getType(), field, parentDeploymentId, tenantId),
                (field, node) -> call(
                        Flowable8.TRANSFORM,
                        Flowable8.DEFAULT_TRANSFORMER,
                        node,
                        field.getType(),
                        field,
                        parentDeploymentId,
                        tenantId));
    }

    /** Holds the members that only Flowable 8 has, in a class that Flowable 7 never loads. */
    private static final class Flowable8 {
        static final Method GET_TRANSFORMER =
                method(EventRegistryEngineConfiguration.class, "getJsonPayloadValueTransformer");
        static final Method TRANSFORM = named(GET_TRANSFORMER.getReturnType(), "transformValue");
        static final Object DEFAULT_TRANSFORMER =
                create(constructor(type("org.flowable.eventregistry.impl.DefaultJsonPayloadValueTransformer")));
    }

    private static Class<?> nodeType(String name) {
        return type(NODE.getPackageName() + ".node." + name);
    }

    private static Class<?> type(String name) {
        try {
            return Class.forName(name);
        } catch (ClassNotFoundException e) {
            throw failure(e);
        }
    }

    private static Method named(Class<?> type, String name) {
        return Arrays.stream(type.getMethods())
                .filter(method -> method.getName().equals(name))
                .findFirst()
                .orElseThrow();
    }

    private static Method method(Class<?> type, String name, Class<?>... parameters) {
        try {
            return type.getMethod(name, parameters);
        } catch (NoSuchMethodException e) {
            throw failure(e);
        }
    }

    private static Constructor<?> constructor(Class<?> type, Class<?>... parameters) {
        try {
            return type.getConstructor(parameters);
        } catch (NoSuchMethodException e) {
            throw failure(e);
        }
    }

    private static Object factory() {
        try {
            return nodeType("JsonNodeFactory").getField("instance").get(null);
        } catch (ReflectiveOperationException e) {
            throw failure(e);
        }
    }

    private static Object create(Constructor<?> constructor, Object... arguments) {
        try {
            return constructor.newInstance(arguments);
        } catch (ReflectiveOperationException e) {
            throw failure(e);
        }
    }

    private static Object node(Method factory, Object... arguments) {
        return Objects.requireNonNull(call(factory, null, arguments));
    }

    private static @Nullable Object call(Method method, @Nullable Object target, @Nullable Object... arguments) {
        try {
            return method.invoke(target, arguments);
        } catch (ReflectiveOperationException e) {
            throw failure(e);
        }
    }

    private static RuntimeException failure(ReflectiveOperationException e) {
        Throwable cause = e.getCause();
        if (cause == null) {
            return new IllegalStateException("This version of Flowable is not supported", e);
        }
        Throwables.throwIfUnchecked(cause);
        return new IllegalStateException(cause);
    }
}
