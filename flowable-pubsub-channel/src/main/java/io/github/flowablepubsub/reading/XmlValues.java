package io.github.flowablepubsub.reading;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.w3c.dom.Element;
import org.w3c.dom.Node;
import org.w3c.dom.Text;

/** Converts XML nodes to field values. */
final class XmlValues {
    private XmlValues() {}

    /** Converts the XML nodes found at a location in the body to one field value. The list must not be empty. */
    static Value of(List<Node> nodes, Location location) {
        String where = Objects.requireNonNullElse(location.child(), location.path());
        Supplier<Object> list = () -> array(nodes, where);
        if (nodes.size() == 1) {
            Value only = of(nodes.get(0), where);
            Supplier<Object> items = isEmptyElement(nodes.get(0)) ? FlowableJson::array : list;
            return only.kind() == Kind.NULL ? only : new Value(only.kind(), only.text(), only.json(), items);
        }
        return new Value(Kind.ELEMENTS, null, list, list);
    }

    /**
     * Returns the number of repeated XML nodes, and which of the location's sought values they contain. Returns null
     * for a single node.
     */
    static Value.@Nullable Items items(List<Node> nodes, Location location) {
        if (nodes.size() == 1) {
            return null;
        }
        Set<String> found = new HashSet<>();
        for (Node node : nodes) {
            found.addAll(of(node, location.path()).among(location.soughtItems()));
        }
        return new Value.Items(nodes.size(), found);
    }

    /** Recognises {@code <lines/>}, which is how a list without items is written. */
    private static boolean isEmptyElement(Node node) {
        return node instanceof Element
                && XmlPath.children(node).isEmpty()
                && XmlPath.attributes(node).isEmpty()
                && !hasOwnText(node);
    }

    /**
     * Returns a warning if a list field's mapping seems to select the wrong elements: a wrapper instead of its items,
     * or the items of only one of several namespaces. Otherwise returns null.
     */
    static @Nullable String doubtOfList(List<Node> nodes, XmlSelector selector) {
        if (!(nodes.get(0) instanceof Element first)) {
            return null;
        }
        String name = XmlPath.localName(first.getNodeName());
        Set<String> taken = nodes.stream().map(Node::getNodeName).collect(Collectors.toSet());
        if (selector.children(first.getParentNode(), name).stream()
                .anyMatch(sibling -> !taken.contains(sibling.getNodeName()))) {
            return "elements named " + name + " of another namespace are left out. To include them, map the field to "
                    + path(first.getParentNode()) + "/*[local-name()='" + name + "']";
        }
        List<Node> children = nodes.size() == 1 ? XmlPath.children(first) : List.of();
        boolean repeated = children.size() > 1
                && children.stream()
                                .map(child -> XmlPath.localName(child.getNodeName()))
                                .distinct()
                                .count()
                        == 1;
        return children.stream()
                .filter(child -> repeated || containsIgnoringCase(name, XmlPath.localName(child.getNodeName())))
                .findFirst()
                .map(item -> "its only item is the element " + name
                        + ", which looks like a wrapper. If it is one, map the field to " + path(item))
                .orElse(null);
    }

    private static boolean containsIgnoringCase(String name, String part) {
        return name.toLowerCase(Locale.ROOT).contains(part.toLowerCase(Locale.ROOT));
    }

    private static String path(@Nullable Node node) {
        return node instanceof Element ? path(node.getParentNode()) + "/" + XmlPath.localName(node.getNodeName()) : "";
    }

    private static Value of(Node node, String where) {
        Supplier<Object> structure = () -> json(node, where);
        if (isNil(node)) {
            return new Value(Kind.NULL, null, structure);
        } else if (XmlPath.children(node).isEmpty()) {
            String text = node instanceof Text part ? part.getWholeText() : node.getTextContent();
            return new Value(Kind.XML_TEXT, text, XmlPath.attributes(node).isEmpty() ? () -> text : structure);
        }
        return new Value(Kind.ELEMENTS, oneText(node), structure);
    }

    /**
     * Returns an element's text, including the text of inline markup. An element that only wraps one child yields the
     * child's text, without the surrounding indentation. Returns null if the element only wraps several children.
     */
    private static @Nullable String oneText(Node node) {
        List<Node> children = XmlPath.children(node);
        if (children.isEmpty() || hasOwnText(node)) {
            return node.getTextContent();
        }
        return children.size() == 1 ? oneText(children.get(0)) : null;
    }

    private static boolean hasOwnText(Node node) {
        for (Node child = node.getFirstChild(); child != null; child = child.getNextSibling()) {
            if (child instanceof Text text && !text.getData().isBlank()) {
                return true;
            }
        }
        return false;
    }

    private static boolean isNil(Node node) {
        return !node.hasChildNodes()
                && XmlPath.attributes(node).stream()
                        .anyMatch(attribute -> attribute.getNodeName().endsWith(":nil")
                                && attribute.getNodeValue().matches("true|1"));
    }

    private static Object json(List<Node> nodes, String where) {
        return nodes.size() == 1 ? json(nodes.get(0), where) : array(nodes, where);
    }

    private static Object array(List<Node> nodes, String where) {
        Object array = FlowableJson.array();
        for (Node node : nodes) {
            FlowableJson.add(array, null, json(node, where));
        }
        return array;
    }

    private static Object json(Node node, String where) {
        List<Node> children = XmlPath.children(node);
        List<Node> attributes = XmlPath.attributes(node);
        if (isNil(node)) {
            return FlowableJson.scalar(Kind.NULL, "null");
        } else if (children.isEmpty() && attributes.isEmpty()) {
            return FlowableJson.scalar(Kind.TEXT, node.getTextContent());
        } else if (!children.isEmpty() && hasOwnText(node)) {
            throw new UnreadableException("The XML at " + where
                    + " mixes text and elements, which JSON can't represent; declare the field as string");
        }
        Map<String, List<Node>> members = new LinkedHashMap<>();
        attributes.forEach(attribute -> group(members, "@" + XmlPath.localName(attribute.getNodeName()), attribute));
        children.forEach(child -> group(members, XmlPath.localName(child.getNodeName()), child));
        Object object = FlowableJson.object();
        members.forEach((name, nodes) -> FlowableJson.add(object, name, json(nodes, where)));
        if (hasOwnText(node)) {
            FlowableJson.add(object, "#text", FlowableJson.scalar(Kind.TEXT, node.getTextContent()));
        }
        return object;
    }

    private static void group(Map<String, List<Node>> members, String name, Node node) {
        members.computeIfAbsent(name, unused -> new ArrayList<>()).add(node);
    }
}
