package io.github.flowablepubsub.channel;

import static io.github.flowablepubsub.channel.ChannelConfigReader.MAPPER;

import com.fasterxml.jackson.core.JsonPointer;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.LongNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import com.google.common.reflect.TypeToken;
import io.github.flowablepubsub.channel.Property.Text;
import io.github.flowablepubsub.support.NearMiss;
import io.github.flowablepubsub.support.Texts;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.xml.xpath.XPathExpressionException;
import javax.xml.xpath.XPathFactory;
import org.jspecify.annotations.Nullable;

/**
 * Validates JSON against the {@link Property} annotations of the records that it will be bound to. It keeps the valid
 * values, with placeholders resolved, and collects the problems to report them all at once.
 */
final class PropertyCheck {

    /** The policy options and sections that may differ by event. */
    static final Set<String> OF_AN_EVENT =
            Set.of("deduplication", "cardinality", "buffer", "retry", "parking", "expectWithin");

    /** The options within those sections that apply to a whole channel. */
    static final List<String> NOT_OF_AN_EVENT =
            List.of("deduplication.window", "deduplication.onConflict", "parking.laterMessages");

    /** The sections of a channel file for which application properties can set defaults. */
    private static final Set<String> OF_APPLICATION = Set.of("policy", "consumer");

    /** The leaf properties of an inbound channel's file, by dotted path such as {@code policy.buffer.timeToLive}. */
    static final Map<String, RecordComponent> PROPERTIES = properties("", ChannelConfig.class);

    private static final String EVENTS = "policy.events.";
    private static final int MAX_REPORTED = 30;
    private static final int MAX_LENGTH = 80;

    private final UnaryOperator<String> placeholders;
    private final UnaryOperator<String> names;
    private final Map<String, String> problems = new LinkedHashMap<>();

    /**
     * Creates a validator with an empty list of problems.
     *
     * @param names maps a property's path to the name under which the user set it, for error messages
     */
    PropertyCheck(UnaryOperator<String> placeholders, UnaryOperator<String> names) {
        this.placeholders = placeholders;
        this.names = names;
    }

    static Map<String, RecordComponent> properties(String prefix, Class<?> section) {
        Map<String, RecordComponent> all = new LinkedHashMap<>();
        for (RecordComponent property : section.getRecordComponents()) {
            String path = prefix + property.getName();
            if (isSection(property.getType())) {
                all.putAll(properties(path + ".", property.getType()));
            } else if (property.getType() != Map.class || !isSection(elementType(property))) {
                all.put(path, property);
            }
        }
        return all;
    }

    /**
     * Returns whether a type maps to a JSON object in the channel file, and not to a single value as {@link ByteSize}
     * does.
     */
    static boolean isSection(Class<?> type) {
        return type.isRecord() && type.getRecordComponents()[0].isAnnotationPresent(Property.class);
    }

    /** Returns the name of the application property that sets the default for a path in the channel file. */
    static String applicationProperty(String path) {
        // Only the last segment is converted to kebab case. An event key before it keeps its spelling.
        int last = path.lastIndexOf('.') + 1;
        return "flowable.pubsub." + path.substring(0, last)
                + path.substring(last).replaceAll("(?<=[a-z])(?=[A-Z])", "-").toLowerCase(Locale.ROOT);
    }

    /** Returns whether an application property may set the default for a path in the channel file. */
    static boolean isOfApplication(String path) {
        return OF_APPLICATION.contains(path.split("\\.", 2)[0]);
    }

    /**
     * Validates the application's channel defaults, and returns the valid ones as JSON. The map's keys are option paths
     * such as {@code policy.buffer.timeToLive}, in any spelling that Spring allows.
     */
    ObjectNode application(Map<String, ?> defaults) {
        ObjectNode json = MAPPER.createObjectNode();
        defaults.forEach((name, value) -> {
            Place place = place(name);
            RecordComponent property = place.property();
            // As in Spring, a duration without a unit is in milliseconds.
            boolean millis = property != null
                    && property.getType() == Duration.class
                    && String.valueOf(value).matches("[0-9]+");
            json.withObject(place.pointer().head())
                    .set(
                            place.pointer().last().getMatchingProperty(),
                            MAPPER.valueToTree(millis ? value + "ms" : value));
        });
        return section("", json, ChannelConfig.class, OF_APPLICATION);
    }

    /**
     * The position in a channel file for which an application property sets the default.
     *
     * @param property the channel option at that position; null if the application property matches no option
     */
    private record Place(JsonPointer pointer, @Nullable RecordComponent property) {}

    private static Place place(String name) {
        if (!name.startsWith(EVENTS)) {
            return pathOf(name)
                    .map(path -> new Place(pointer(path), PROPERTIES.get(path)))
                    .orElseGet(() -> new Place(JsonPointer.empty().appendProperty(name), null));
        }
        // An event key may contain dots, so it ends where the name of a policy option begins.
        for (int dot = name.indexOf('.', EVENTS.length()); dot > 0; dot = name.indexOf('.', dot + 1)) {
            String path = pathOf("policy" + name.substring(dot)).orElse(null);
            if (path != null && OF_AN_EVENT.contains(path.split("\\.", 3)[1])) {
                JsonPointer event = pointer("policy.events").appendProperty(name.substring(EVENTS.length(), dot));
                return new Place(event.append(pointer(path).tail()), PROPERTIES.get(path));
            }
        }
        return new Place(JsonPointer.empty().appendProperty(name), null);
    }

    private static Optional<String> pathOf(String name) {
        return PROPERTIES.keySet().stream()
                .filter(path -> isOfApplication(path) && letters(path).equals(letters(name)))
                .findFirst();
    }

    private static JsonPointer pointer(String path) {
        return JsonPointer.compile("/" + path.replace('.', '/'));
    }

    /** Validates a channel file, and returns its valid properties. */
    ObjectNode file(Map<String, @Nullable Object> file, Class<?> type) {
        ObjectNode json = MAPPER.valueToTree(file);
        json.remove("$schema"); // $schema is only a hint for editors
        return section("", json, type, Set.of());
    }

    /**
     * Validates one JSON object against a record type, and returns its valid properties.
     *
     * @param only the properties that may be set; empty for all
     */
    private ObjectNode section(String path, JsonNode json, Class<?> type, Set<String> only) {
        Map<String, RecordComponent> known = new TreeMap<>();
        for (RecordComponent property : type.getRecordComponents()) {
            if (only.isEmpty() || only.contains(property.getName())) {
                known.put(property.getName(), property);
            }
        }
        String prefix = path.isEmpty() ? "" : path + ".";
        String available = "available " + (path.isEmpty() ? "at the top: " : "in " + path + ": ")
                + String.join(", ", known.keySet());
        ObjectNode good = MAPPER.createObjectNode();
        if (!json.isObject()) {
            add(path, json, "must be a JSON object; " + available);
            return good;
        }
        json.properties().forEach(entry -> {
            String name = entry.getKey();
            RecordComponent property = known.get(name);
            if (property == null) {
                String hint = nearest(name, known.keySet())
                        .map(prefix::concat)
                        .or(() -> nearest(name, PROPERTIES.keySet()))
                        .map(meant -> ", did you mean " + names.apply(meant) + "? ")
                        .orElse("; ");
                add(prefix + name, entry.getValue(), "unknown property" + hint + available);
            } else if (!entry.getValue().isNull()) {
                JsonNode right = read(prefix + name, entry.getValue(), property);
                if (right != null) {
                    good.set(name, right);
                }
            }
        });
        known.forEach((name, property) -> require(
                !rules(property).required() || good.has(name),
                prefix + name,
                "is missing; needed: " + rules(property).value()));
        return good;
    }

    /** Validates a property's value, and returns it without its invalid elements; null if nothing is valid. */
    private @Nullable JsonNode read(String path, JsonNode value, RecordComponent property) {
        Class<?> type = property.getType();
        if (isSection(type)) {
            return section(path, value, type, Set.of());
        } else if (type == Map.class) {
            Class<?> values = elementType(property);
            return isSection(values) ? events(path, value, values) : texts(path, value, property);
        } else if (rules(property).oneOrList()) {
            return oneOrList(path, value, property);
        } else if (type == List.class) {
            Class<?> elements = elementType(property);
            return isSection(elements) ? sections(path, value, elements) : list(path, value, property);
        }
        return value(path, value, property);
    }

    /** Returns the type of a list's elements or of a map's values. */
    static Class<?> elementType(RecordComponent property) {
        Type[] arguments = ((ParameterizedType) property.getGenericType()).getActualTypeArguments();
        return TypeToken.of(arguments[arguments.length - 1]).getRawType();
    }

    /**
     * Returns the names of the properties that can be set per event in a section, as under {@code policy.events.KEY}.
     */
    static Set<String> ofAnEvent(Class<?> section) {
        if (section == SchemaSettings.Event.class) {
            return Set.of("messageType");
        }
        return section == ChannelPolicy.class ? OF_AN_EVENT : Set.of("root", "fields", "lists", "required");
    }

    private ObjectNode texts(String path, JsonNode json, RecordComponent property) {
        ObjectNode good = MAPPER.createObjectNode();
        if (!json.isObject()) {
            add(path, json, "must be a JSON object of names and texts");
        }
        json.properties().forEach(entry -> {
            String name = entry.getKey();
            if (name.isBlank() || name.contains("${")) {
                add(path + "." + name, entry.getValue(), "needs a name; placeholders are for values only");
            } else if (!entry.getValue().isNull()) {
                JsonNode right = elementType(property) == List.class
                        ? oneOrList(path + "." + name, entry.getValue(), property)
                        : exactText(path + "." + name, entry.getValue(), property);
                if (right != null) {
                    good.set(name, right);
                }
            }
        });
        return good;
    }

    private ObjectNode events(String path, JsonNode json, Class<?> type) {
        ObjectNode good = MAPPER.createObjectNode();
        if (!json.isObject()) {
            add(
                    path,
                    json,
                    "must be a JSON object with a " + path.substring(0, path.indexOf('.'))
                            + " for each of some event keys");
        }
        json.properties().forEach(event -> {
            String key = event.getKey();
            if (key.isBlank() || key.contains("${")) {
                add(path + "." + key, event.getValue(), "is not the key of an event; placeholders are for values only");
            } else if (!event.getValue().isNull()) {
                good.set(key, section(path + "." + key, event.getValue(), type, ofAnEvent(type)));
                for (String option : NOT_OF_AN_EVENT) {
                    JsonNode value = event.getValue().at(pointer(option));
                    require(
                            value.isMissingNode() || value.isNull(),
                            path + "." + key + "." + option,
                            "can't differ between events; set policy." + option);
                }
            }
        });
        return good;
    }

    /**
     * Validates a list of JSON objects, and returns it; empty if any element is invalid. Errors name an element by its
     * index, as in {@code eventFilter.0}.
     */
    private ArrayNode sections(String path, JsonNode json, Class<?> type) {
        ArrayNode good = MAPPER.createArrayNode();
        if (!json.isArray() || json.isEmpty()) {
            add(
                    path,
                    json,
                    "must be a list of JSON objects, each with "
                            + String.join(", ", properties("", type).keySet()));
            return good;
        }
        int before = problems.size();
        for (int i = 0; i < json.size(); i++) {
            good.add(section(path + "." + i, json.get(i), type, Set.of()));
        }
        return problems.size() == before ? good : good.removeAll();
    }

    /** Reads a text or a list of texts, and always returns it as a list; null if nothing is valid. */
    private @Nullable JsonNode oneOrList(String path, JsonNode json, RecordComponent property) {
        if (json.isArray() && json.isEmpty()) {
            add(path, json, "must be " + allowed(property) + ", or a list of at least one");
            return null;
        }
        JsonNode list =
                list(path, json.isArray() ? json : MAPPER.createArrayNode().add(json), property);
        return list == null || list.isEmpty() ? null : list;
    }

    private @Nullable JsonNode list(String path, JsonNode json, RecordComponent property) {
        if (!json.isArray() || json.isEmpty()) {
            add(path, json, "must be a list; in it, each is " + allowed(property));
            return null;
        }
        ArrayNode good = MAPPER.createArrayNode();
        boolean free = text(property) == Text.FREE;
        for (JsonNode element : json) {
            JsonNode right = free ? exactText(path, element, property) : value(path, element, property);
            if (right != null) {
                good.add(right);
            } else if (free) {
                good.add(""); // in a free-text list, an empty string is a value and does not mean unset
            }
        }
        return good;
    }

    private @Nullable JsonNode exactText(String path, JsonNode value, RecordComponent property) {
        require(!value.isFloatingPointNumber(), path, "must be in quotes, so that its digits are kept");
        return value(path, value, property);
    }

    /**
     * Returns a value with its placeholders resolved; null if it is invalid, or an empty text, which Flowable treats as
     * unset.
     */
    private @Nullable JsonNode value(String path, JsonNode value, RecordComponent property) {
        JsonNode resolved = value;
        if (value.isTextual() && value.textValue().contains("${") && text(property) != Text.EXPRESSION) {
            try {
                resolved = TextNode.valueOf(placeholders.apply(value.textValue()));
            } catch (RuntimeException e) {
                add(path, value, "has a placeholder without a value: " + printed(e.getMessage(), 200));
                return null;
            }
        }
        String text = resolved.asText();
        if (isText(property) && resolved.isTextual() && text.isEmpty()) {
            return null;
        }
        JsonNode normal = withoutZeroFraction(resolved, property.getType());
        if (isRight(normal, property)) {
            return normal;
        }
        String origin = resolved.equals(value) ? "" : "(resolved to " + printed(resolved, MAX_LENGTH) + ") ";
        String hint = nearest(text, words(property))
                .map(word -> "is unknown, did you mean " + word + "? It ")
                .orElse("");
        add(path, value, origin + hint + "must be " + allowed(property));
        return null;
    }

    /** Normalizes a whole number written as {@code 2.0} or {@code 1e3}, as JSON generators may do. */
    private static JsonNode withoutZeroFraction(JsonNode value, Class<?> type) {
        if ((type != int.class && type != long.class) || value.asText().length() > MAX_LENGTH) {
            return value;
        }
        try {
            return LongNode.valueOf(new BigDecimal(value.asText()).longValueExact());
        } catch (ArithmeticException | NumberFormatException notWhole) {
            return value;
        }
    }

    private static boolean isRight(JsonNode value, RecordComponent property) {
        Class<?> type = property.getType();
        List<String> words = words(property);
        String text = value.asText();
        if (type == Object.class || value.isContainerNode() || value.isNull()) {
            return type == Object.class;
        } else if (!words.isEmpty()) {
            return words.stream().anyMatch(word -> text.matches("(?s)" + word.replace("NAME", "\\s*\\S.*")));
        } else if (isText(property)) {
            return text.matches(text(property).pattern) && (text(property) != Text.XPATH || isXPath(text));
        }
        try {
            Object bound = MAPPER.convertValue(value, type);
            Property rules = rules(property);
            return type == ByteSize.class || (compare(bound, rules.min()) >= 0 && compare(bound, rules.max()) <= 0);
        } catch (IllegalArgumentException e) {
            return false;
        }
    }

    @SuppressWarnings("unchecked") // the limit is converted to the value's class
    private static int compare(Object value, String limit) {
        return ((Comparable<Object>) value).compareTo(MAPPER.convertValue(limit, value.getClass()));
    }

    /** Returns whether the text compiles as XPath, using the same calls as Flowable's detectors. */
    static boolean isXPath(String text) {
        try {
            return XPathFactory.newInstance().newXPath().compile(text) != null;
        } catch (XPathExpressionException | RuntimeException e) {
            return false;
        }
    }

    private static Property rules(RecordComponent property) {
        return property.getAnnotation(Property.class);
    }

    /** Returns whether a property holds a text, or a list or map of texts. */
    private static boolean isText(RecordComponent property) {
        return property.getType() == String.class
                || property.getType() == List.class
                || property.getType() == Map.class;
    }

    private static Text text(RecordComponent property) {
        return property.getName().toLowerCase(Locale.ROOT).endsWith("delegateexpression")
                ? Text.EXPRESSION
                : rules(property).text();
    }

    /** Returns the values from which a property must be chosen; empty if it is not a choice. */
    static List<String> words(RecordComponent property) {
        Class<?> type = property.getType();
        if (type.isEnum()) {
            return Stream.of(type.getEnumConstants())
                    .map(word -> MAPPER.convertValue(word, String.class))
                    .toList();
        }
        return type == boolean.class
                ? List.of("true", "false")
                : List.of(rules(property).words());
    }

    /** Describes the values that a property accepts, for error messages and the documentation. */
    static String allowed(RecordComponent property) {
        Class<?> type = property.getType();
        List<String> words = words(property);
        if (!words.isEmpty()) {
            return words.size() == 1 ? words.get(0) : "one of " + String.join(", ", words);
        } else if (isText(property)) {
            return text(property).allowed;
        } else if (type == Object.class) {
            return "any JSON";
        } else if (type == ByteSize.class) {
            return "a number of bytes above 0, plain or with one of the units B, KB, MB, GB, such as 100MB";
        }
        String kind = type == Duration.class
                ? "a duration such as PT30S, PT5M or P7D"
                : type == double.class ? "a number" : "a whole number";
        return kind + ", from " + rules(property).min() + " to "
                + rules(property).max();
    }

    /** Records a problem with the value at a path. */
    void add(String path, JsonNode value, String message) {
        String shown = printed(names.apply(path), MAX_LENGTH);
        problems.put(path, shown + " = " + printed(value, MAX_LENGTH) + ": " + message);
    }

    /**
     * Records a problem if the condition is false, unless this path, an ancestor or a descendant already has a problem.
     */
    void require(boolean condition, String path, String message) {
        if (!condition
                && problems.keySet().stream()
                        .noneMatch(reported ->
                                (reported + ".").startsWith(path + ".") || path.startsWith(reported + "."))) {
            problems.put(path, names.apply(path) + ": " + message);
        }
    }

    /** Throws one exception that lists the recorded problems under the title; does nothing if there are none. */
    void refuse(String title, Function<String, RuntimeException> exception) {
        if (!problems.isEmpty()) {
            String count = problems.size() == 1 ? ":" : " for " + problems.size() + " reasons:";
            throw exception.apply(problems.values().stream()
                    .limit(MAX_REPORTED)
                    .collect(Collectors.joining("\n - ", title + count + "\n - ", "")));
        }
    }

    /** Formats an untrusted value as one line of limited length. */
    private static String printed(@Nullable Object value, int maxLength) {
        return Texts.storable(Texts.printable(String.valueOf(value)), maxLength);
    }

    private static String lastName(String path) {
        return path.substring(path.lastIndexOf('.') + 1);
    }

    private static String letters(String name) {
        return name.replaceAll("[^A-Za-z0-9]", "").toLowerCase(Locale.ROOT);
    }

    /**
     * Finds the known name that a misspelled one probably means. Compares only the last segment of a path, and ignores
     * anything after a colon, as in {@code payload:NAME}.
     */
    private static Optional<String> nearest(String name, Collection<String> known) {
        return NearMiss.closest(name, known, one -> lastName(one).split(":", 2)[0]);
    }
}
