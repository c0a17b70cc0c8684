package io.github.flowablepubsub.reading;

import com.google.common.base.Strings;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.w3c.dom.Document;
import org.w3c.dom.Node;
import org.xml.sax.Attributes;
import org.xml.sax.ext.DefaultHandler2;

/** An XML body, parsed only as far as the requested paths need. */
final class XmlBody extends Body {
    /** Matches an XPath predicate that selects by position, such as {@code [1]} or {@code [last()]}. */
    private static final Pattern POSITION =
            Pattern.compile("\\[\\s*(?:position\\(\\)\\s*=\\s*)?(?:\\d+|last\\(\\))\\s*]");

    /** The nodes that an XPath selects, or its computed result as a text node. */
    private record Selected(List<Node> nodes, Value.Origin origin) {}

    private final @Nullable XmlParser parser;
    private @Nullable Document whole;
    private boolean valid;

    /** The last partial copy of the document, and the locations for which it was made. */
    private @Nullable Document excerpt;

    private Set<Location> excerpted = Set.of();

    XmlBody(XmlParser parser) {
        this.parser = parser;
    }

    XmlBody(Document whole) {
        this.parser = null;
        this.whole = whole;
    }

    @Override
    public Document whole() {
        if (whole == null) {
            whole = Objects.requireNonNull(parser).whole();
        }
        return whole;
    }

    @Override
    @Nullable
    Value wholeAsValue() {
        Location root = Location.at("/*");
        return find(List.of(root)).get(root);
    }

    @Override
    public void validate() {
        if (!valid) {
            find(List.of());
        }
    }

    /**
     * Returns the text of the first node that matches the location, without surrounding whitespace; null if none does.
     * As in Flowable's detectors, the XPath is first matched against element names as written. If that finds nothing,
     * it is matched against the names without namespace prefixes.
     */
    @Override
    public @Nullable String text(Location location) {
        String text = firstText(documentFor(List.of(location)), location);
        boolean prefixesMayHide = Strings.isNullOrEmpty(text) && XmlPath.parse(location.path()) == null;
        return prefixesMayHide && parser != null ? firstText(parser.withoutPrefixes(), location) : text;
    }

    @Override
    public @Nullable String tenant(Location location) {
        return text(location);
    }

    private static @Nullable String firstText(Document document, Location location) {
        List<Node> nodes = select(document, location.path(), new XmlSelector()).nodes();
        return nodes.isEmpty() ? null : nodes.get(0).getTextContent().strip();
    }

    @Override
    Map<Location, Value> find(Collection<Location> locations) {
        Set<Location> simple = locations.stream()
                .filter(location -> XmlPath.parse(location.path()) != null)
                .collect(Collectors.toSet());
        Document forSteps = documentFor(simple);
        Document forXPath = parser == null || simple.containsAll(locations) ? forSteps : parser.withoutPrefixes();
        valid = true;
        XmlSelector selector = new XmlSelector();
        Map<Location, Value> found = new HashMap<>();
        for (Location location : locations) {
            Selected selected = select(simple.contains(location) ? forSteps : forXPath, location.path(), selector);
            List<Node> nodes = selected.nodes();
            String child = location.child();
            if (child != null && nodes.size() > 1) {
                throw new UnreadableException(
                        "mapping.root " + location.path() + " matches several elements; " + MappingAdvice.SPLIT);
            } else if (child != null && !nodes.isEmpty()) {
                nodes = selector.step(nodes.get(0), child);
            }
            if (!nodes.isEmpty()) {
                found.put(
                        location,
                        value(nodes, location, selector).with(selected.origin(), XmlValues.items(nodes, location)));
            }
        }
        return found;
    }

    private Value value(List<Node> nodes, Location location, XmlSelector selector) {
        Value value = XmlValues.of(nodes, location);
        return new Value(value.kind(), value.text(), withinLimits(value.json()), withinLimits(() -> {
            doubts.computeIfAbsent(location, any -> XmlValues.doubtOfList(nodes, selector));
            return value.list().get();
        }));
    }

    @Override
    Limits limits() {
        return parser == null ? Limits.NONE : parser.limits();
    }

    private Supplier<Object> withinLimits(Supplier<Object> json) {
        return () -> {
            if (parser != null) {
                parser.checkRoomForJson();
            }
            return json.get();
        };
    }

    private Document documentFor(Collection<Location> locations) {
        if (whole != null) {
            return whole;
        } else if (excerpt != null && excerpted.containsAll(locations)) {
            return excerpt;
        }
        List<XmlPath> paths = new ArrayList<>();
        for (Location location : locations) {
            XmlPath path = XmlPath.parse(location.path());
            if (path == null) {
                return whole();
            }
            paths.add(path.child(location.child()));
        }
        excerpt = Objects.requireNonNull(parser).excerpt(paths);
        excerpted = Set.copyOf(locations);
        return excerpt;
    }

    @Override
    long otherNames() {
        return parser == null ? 0 : parser.names();
    }

    @Override
    Map<String, String> positions(String path) {
        Map<String, String> positions = new HashMap<>();
        POSITION.matcher(path).results().forEach(position -> {
            String list = lastArgument(path.substring(0, position.start()));
            if (selectsSeveral(list)) {
                positions.put(list, position.group());
            }
        });
        return positions;
    }

    @Override
    boolean mayDifferByItem(Location location, String list, String position) {
        Location inEach = new Location(location.path().replace(list + position, list), location.child());
        XmlPath path = XmlPath.parse(inEach.path());
        if (path == null) {
            return true;
        }
        List<Node> nodes = new XmlSelector().select(documentFor(List.of(inEach)), path.child(inEach.child()));
        return differ(nodes.stream().map(Node::getTextContent));
    }

    /** Strips unclosed functions from the start of an XPath: {@code concat(/a, /b} gives {@code /b}. */
    private static String lastArgument(String start) {
        int depth = 0;
        for (int i = start.length() - 1; i >= 0; i--) {
            char c = start.charAt(i);
            if (depth == 0 && (c == '(' || c == ',')) {
                return start.substring(i + 1).strip();
            } else if (c == ')' || c == ']') {
                depth++;
            } else if (c == '(' || c == '[') {
                depth--;
            }
        }
        return start;
    }

    private boolean selectsSeveral(String steps) {
        Document document = parser == null ? whole() : parser.withoutPrefixes();
        try {
            return select(document, steps, new XmlSelector()).nodes().size() > 1;
        } catch (UnreadableException incomplete) {
            return false; // The XPath was cut off inside a predicate, so it can't be evaluated.
        }
    }

    private static Selected select(Document document, String expression, XmlSelector selector) {
        XmlPath simple = XmlPath.parse(expression);
        if (simple != null) {
            return new Selected(selector.select(document, simple), Value.Origin.SENT);
        }
        Object result = BoundedXPath.evaluate(document, expression);
        if (result instanceof List<?> matches) {
            return new Selected(
                    matches.stream()
                            .map(node -> node instanceof Document ? document.getDocumentElement() : (Node) node)
                            .toList(),
                    Value.Origin.SENT);
        }
        String text = result.toString();
        boolean isTrue = !result.equals(false) && !text.isEmpty();
        if (result instanceof Double number) {
            text = Double.isFinite(number) ? FieldTypes.plainDigits(number) : text;
            isTrue = number != 0 && !number.isNaN();
        }
        return new Selected(
                List.of(document.createTextNode(text)), isTrue ? Value.Origin.SENT : Value.Origin.FALSE_XPATH);
    }

    @Override
    void list(MessagePaths paths) {
        if (parser == null) {
            return;
        }
        paths.enter(null);
        parser.scan(new DefaultHandler2() {
            @Override
            public void startElement(String uri, String localName, String name, Attributes attributes) {
                paths.enter(XmlPath.localName(name));
                for (int i = 0; i < attributes.getLength(); i++) {
                    paths.enter("@" + XmlPath.localName(attributes.getQName(i)));
                    paths.leave();
                }
            }

            @Override
            public void endElement(String uri, String localName, String name) {
                paths.leave();
            }
        });
    }
}
