package io.github.flowablepubsub.reading;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.w3c.dom.Document;
import org.w3c.dom.Element;
import org.w3c.dom.Node;
import org.xml.sax.Attributes;
import org.xml.sax.ext.DefaultHandler2;

/** A SAX handler that enforces the body limits, and copies only the elements that the requested paths need. */
final class XmlExcerpt extends DefaultHandler2 {

    /**
     * The maximum number of distinct names in a body, because the XML parser keeps every name in memory, even the names
     * of skipped elements.
     */
    private static final int MAX_NAMES = 100_000;

    private final Limits limits;
    /**
     * A stack with one entry for the document and one for each open XML element. Each entry lists the nodes of the
     * requested paths that match that element.
     */
    private final Deque<List<PathTree>> matching = new ArrayDeque<>();

    private final Set<String> names = new HashSet<>();
    private final StringBuilder text = new StringBuilder();
    private final long maxCopiedTokens;
    private final UnaryOperator<String> rename;
    private @Nullable Document document;
    private @Nullable Node current;

    private boolean inText;
    private boolean keepsText;
    private long tokens;
    private long keptTokens;

    /** Creates a handler that only counts parser tokens, and copies nothing. */
    XmlExcerpt(List<XmlPath> paths, Limits limits) {
        this(paths, limits, null, UnaryOperator.identity(), 0);
    }

    /**
     * Creates a handler that copies the needed elements into the document, and applies {@code rename} to their names.
     */
    XmlExcerpt(
            List<XmlPath> paths,
            Limits limits,
            @Nullable Document document,
            UnaryOperator<String> rename,
            long maxCopiedTokens) {
        this.maxCopiedTokens = maxCopiedTokens;
        this.rename = rename;
        this.matching.push(List.of(XmlPath.merge(paths)));
        this.limits = limits;
        this.document = document;
        this.current = document;
    }

    @Override
    public void startElement(String uri, String localName, String name, Attributes attributes) {
        endText();
        limits.checkDepth(matching.size());
        matching.push(PathTree.descend(matching.element(), XmlPath.localName(name)));
        count(2 + 3 * attributes.getLength(), isNeeded());
        countName(name);
        for (int i = 0; i < attributes.getLength(); i++) {
            countName(attributes.getQName(i));
        }
        if (isNeeded() && document != null) {
            Element element = document.createElement(rename.apply(name));
            for (int i = 0; i < attributes.getLength(); i++) {
                element.setAttribute(attributes.getQName(i), attributes.getValue(i));
            }
            current = Objects.requireNonNull(current).appendChild(element);
        }
    }

    @Override
    public void endElement(String uri, String localName, String name) {
        endText();
        if (isNeeded() && current != null) {
            current = current.getParentNode();
        }
        matching.pop();
    }

    @Override
    public void characters(char[] characters, int start, int length) {
        if (!inText) {
            inText = true;
            keepsText = inTarget();
            count(1, keepsText);
        }
        if (keepsText && document != null) {
            text.append(characters, start, length);
        }
    }

    @Override
    public void comment(char[] characters, int start, int length) {
        countOtherNode();
    }

    @Override
    public void startCDATA() {
        countOtherNode();
    }

    @Override
    public void processingInstruction(String target, String data) {
        countName(target);
        countOtherNode();
    }

    /** Returns the copied excerpt; null if it has more than {@code maxCopiedTokens} and was only counted. */
    @Nullable
    Document document() {
        return document;
    }

    /** Returns a hash of all XML names in the body. */
    long names() {
        return names.stream().mapToLong(Body::hash).sum();
    }

    long keptTokens() {
        return keptTokens;
    }

    /**
     * Counts a comment, CDATA section or processing instruction. In a DOM each is a node, and splits a text node in
     * two.
     */
    private void countOtherNode() {
        count(2, inTarget());
    }

    /**
     * Returns whether the current XML element lies on a requested path, or inside an element that such a path selects.
     */
    private boolean isNeeded() {
        return !matching.element().isEmpty();
    }

    private boolean inTarget() {
        return matching.element().stream().anyMatch(PathTree::isTarget);
    }

    private void endText() {
        if (document != null && !text.isEmpty()) {
            Objects.requireNonNull(current).appendChild(document.createTextNode(text.toString()));
            text.setLength(0);
        }
        inText = false;
    }

    private void count(int more, boolean kept) {
        tokens += more;
        limits.checkTokens(tokens);
        if (kept) {
            keptTokens += more;
            limits.checkTreeTokens(keptTokens);
        }
        if (keptTokens > maxCopiedTokens) {
            document = null;
            current = null;
        }
    }

    private void countName(String name) {
        if (names.add(name) && names.size() > MAX_NAMES) {
            throw new UnreadableException(
                    target -> "The body has more than " + MAX_NAMES + " distinct XML names; fix the " + target);
        }
    }
}
