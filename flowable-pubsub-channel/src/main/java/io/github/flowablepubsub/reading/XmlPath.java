package io.github.flowablepubsub.reading;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.w3c.dom.Document;
import org.w3c.dom.Element;
import org.w3c.dom.NamedNodeMap;
import org.w3c.dom.Node;

/** An XPath of child steps alone, such as {@code /order/head/@id}. It can be matched while streaming. Prefixes are ignored. */
record XmlPath(List<String> steps) {
    private static final String NAME = "(?:[\\p{L}_][\\p{L}\\p{N}_.-]*+:)?[\\p{L}_][\\p{L}\\p{N}_.-]*+";
    private static final Pattern SIMPLE = Pattern.compile("(?:/(?:\\*|" + NAME + "))++(?:/@" + NAME + ")?");

    /**
     * Parses an XPath of plain child steps; null if the expression needs an XPath engine, and with it the whole
     * document.
     */
    static @Nullable XmlPath parse(String expression) {
        if (expression.isEmpty()) {
            return new XmlPath(List.of("*"));
        }
        return SIMPLE.matcher(expression).matches()
                ? new XmlPath(List.of(expression.substring(1).split("/")))
                : null;
    }

    XmlPath child(@Nullable String name) {
        return name == null
                ? this
                : new XmlPath(Stream.concat(steps.stream(), Stream.of(name)).toList());
    }

    /** Returns whether an element, given by its names from the root, lies on this path or within its target. */
    boolean needs(List<String> names) {
        for (int i = 0; i < Math.min(names.size(), steps.size()); i++) {
            if (!matches(steps.get(i), names.get(i))) {
                return false;
            }
        }
        return true;
    }

    List<Node> select(Document document) {
        List<Node> nodes = List.of(document);
        for (String step : steps) {
            nodes = nodes.stream().flatMap(node -> step(node, step).stream()).toList();
        }
        return nodes;
    }

    /**
     * Returns the children or attributes that match a step. If some have exactly the step's prefix, only those of
     * their namespace are returned.
     */
    static List<Node> step(Node parent, String step) {
        boolean attribute = step.startsWith("@");
        String name = attribute ? step.substring(1) : step;
        List<Node> candidates = (attribute ? attributes(parent) : children(parent))
                .stream().filter(node -> matches(name, node.getNodeName())).toList();
        Node exact = candidates.stream()
                .filter(node -> node.getNodeName().equals(name))
                .findFirst()
                .orElse(null);
        if (exact == null) {
            return candidates;
        } else if (attribute) {
            return List.of(exact);
        }
        String namespace = namespace(exact);
        return candidates.stream()
                .filter(node ->
                        node.getNodeName().equals(name) || namespace(node).equals(namespace))
                .toList();
    }

    /** Returns an element's namespace, or its prefix if that is not declared. The parser is not namespace aware. */
    private static String namespace(Node element) {
        String prefix = element.getNodeName()
                .substring(0, Math.max(0, element.getNodeName().indexOf(':')));
        String declaration = prefix.isEmpty() ? "xmlns" : "xmlns:" + prefix;
        for (Node node = element; node instanceof Element scope; node = node.getParentNode()) {
            if (scope.hasAttribute(declaration)) {
                return scope.getAttribute(declaration);
            }
        }
        return prefix;
    }

    static List<Node> children(Node parent) {
        List<Node> elements = new ArrayList<>();
        for (Node child = parent.getFirstChild(); child != null; child = child.getNextSibling()) {
            if (child instanceof Element) {
                elements.add(child);
            }
        }
        return elements;
    }

    /** Returns an element's attributes, without namespace declarations. */
    static List<Node> attributes(Node element) {
        if (!element.hasAttributes()) {
            return List.of();
        }
        NamedNodeMap all = element.getAttributes();
        return IntStream.range(0, all.getLength())
                .mapToObj(all::item)
                .filter(node -> !(node.getNodeName() + ":").startsWith("xmlns:"))
                .toList();
    }

    static String localName(String name) {
        return name.substring(name.indexOf(':') + 1);
    }

    private static boolean matches(String step, String name) {
        return step.equals("*") || localName(step).equals(localName(name));
    }
}
