package io.github.flowablepubsub.modelcheck.deployments;

import com.google.common.base.Splitter;
import com.google.common.xml.XmlEscapers;
import com.google.gson.GsonBuilder;
import io.github.flowablepubsub.reading.Location;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Builds the JSON or XML body of an example message, with each value at its JSON pointer or XPath. */
final class ExampleBody {

    /** The place of a value that is the body itself. It is left out if the body has other values. */
    static final Location WHOLE = Location.at("");

    private static final Pattern ELEMENT = Pattern.compile("[\\p{L}_][\\p{L}\\d_.-]*");

    private ExampleBody() {}

    /**
     * Builds a JSON body. An array index in a path, as in {@code /items/0}, becomes an object member named "0", which
     * the same JSON pointer also matches.
     */
    static String json(Map<Location, Object> values) {
        Map<String, Object> root = new LinkedHashMap<>();
        values.forEach((location, value) -> {
            List<String> steps = new ArrayList<>(steps(location.path()));
            steps.replaceAll(step -> step.replace("~1", "/").replace("~0", "~"));
            if (location.child() != null) {
                steps.add(location.child());
            }
            put(root, steps, value);
        });
        Object body = root.isEmpty() && values.get(WHOLE) instanceof List<?> list ? list : root;
        return new GsonBuilder().disableHtmlEscaping().create().toJson(body);
    }

    /** Writes an XML body. Returns null if an XPath is more than a chain of element names. */
    static @Nullable String xml(Map<Location, Object> values) {
        String rootName = values.keySet().stream()
                .flatMap(location -> steps(location.path()).stream().limit(1))
                .findFirst()
                .orElse("message");
        Map<String, Object> document = new LinkedHashMap<>(Map.of(rootName, ""));
        for (Map.Entry<Location, Object> value : values.entrySet()) {
            Location location = value.getKey();
            String path = location.path().isEmpty() ? "/" + rootName : location.path();
            List<String> steps = new ArrayList<>(steps(path.replaceFirst("/text\\(\\)$", "")));
            if (location.child() != null) {
                steps.add(location.child());
            }
            if (!path.startsWith("/" + rootName) || !steps.stream().allMatch(ELEMENT.asMatchPredicate())) {
                return null;
            }
            put(document, steps, value.getValue());
        }
        return document.size() == 1 && ELEMENT.matcher(rootName).matches() ? elements(document) : null;
    }

    private static String elements(Object content) {
        if (content instanceof List<?>) {
            return ""; // XML has no notation for an empty list
        }
        return content instanceof Map<?, ?> children
                ? children.entrySet().stream()
                        .map(child -> "<%1$s>%2$s</%1$s>".formatted(child.getKey(), elements(child.getValue())))
                        .collect(Collectors.joining())
                : XmlEscapers.xmlContentEscaper().escape(content.toString());
    }

    private static List<String> steps(String path) {
        return Splitter.on('/').splitToStream(path).skip(1).toList();
    }

    /** Puts a value into a tree. If one value's path lies below another's, the deeper value wins. */
    private static void put(Map<String, Object> tree, List<String> steps, Object value) {
        if (steps.isEmpty()) {
            return;
        }
        String name = steps.get(0);
        Map<String, Object> below = new LinkedHashMap<>();
        if (tree.get(name) instanceof Map<?, ?> children) {
            children.forEach((child, content) -> below.put(child.toString(), content));
        }
        put(below, steps.subList(1, steps.size()), value);
        tree.put(name, below.isEmpty() ? value : below);
    }
}
