package io.github.flowablepubsub.reading;

import java.lang.management.ManagementFactory;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.xml.namespace.QName;
import javax.xml.xpath.XPath;
import javax.xml.xpath.XPathExpression;
import javax.xml.xpath.XPathExpressionException;
import javax.xml.xpath.XPathFactory;
import javax.xml.xpath.XPathNodes;
import org.jspecify.annotations.Nullable;
import org.w3c.dom.Attr;
import org.w3c.dom.Document;
import org.w3c.dom.Element;
import org.w3c.dom.NamedNodeMap;
import org.w3c.dom.Node;

/**
 * Evaluates an XPath with the JDK, and bounds the work. The JDK has no such limit and can't be interrupted, so it gets
 * a view of the document that counts what it reads.
 */
final class BoundedXPath {

    private static final long MAX_VISITS = 5_000_000;
    private static final int MORE_VISITS_PER_ELEMENT = 50;

    /**
     * The JDK sorts each match into the earlier ones by a linear search, which reads nothing and so can't be counted.
     * The time is generous, so that the visits decide all other cases, also on a slow machine.
     */
    private static final int MAX_SECONDS = 30;

    private static final int ELEMENTS_PER_FURTHER_SECOND = 20_000;

    /** Reading the processor time costs many times as much as a visit. */
    private static final int VISITS_PER_TIME_CHECK = 64;

    /** The JDK indexes elements by name, at a cost that grows with the square of their number. */
    private static final int MAX_OF_ONE_NAME = 250_000;

    /** A variable that is always true, and counts a visit when it is read. */
    private static final QName VISIT = new QName("pubsub-visit");

    private static final String NAMELESS = "(?:\\*|text\\(\\)|node\\(\\))";

    /**
     * Matches a string literal; a step such as {@code /line[last()]}, with its name as group 1; or, as group 2, a step
     * without a name that may pass over a list for each item, by {@code last()} or by its axis.
     */
    private static final Pattern COSTLY_STEP = Pattern.compile("'[^']*+'|\"[^\"]*+\""
            + "|/(\\*|[\\p{L}_][\\p{L}\\p{N}_.-]*+)\\[\\s*last\\(\\)\\s*]"
            + "|(" + NAMELESS + "(?=\\[[^]]*last\\()"
            + "|(?<=(?:sibling|following|preceding|ancestor)::|\\.\\./|//)" + NAMELESS + "(?!\\s*\\[))");

    private final String expression;
    private final Object root;
    private final Map<String, Integer> elementsByName = new HashMap<>();
    private final long startedAt = System.nanoTime();
    private final long processorTimeAtStart = processorTime();
    private final @Nullable QuickRead quick = QuickRead.current();
    private long visits;
    private long allowedVisits = MAX_VISITS;
    private long allowedNanos = quick == null ? TimeUnit.SECONDS.toNanos(MAX_SECONDS) : quick.allowedNanos();
    private @Nullable UnreadableException refusal;

    private BoundedXPath(Document document, String expression) {
        this.expression = expression;
        this.root = view(document, Document.class);
    }

    /**
     * Returns a list of the selected nodes, or the computed {@code String}, {@code Double} or {@code Boolean}.
     *
     * @throws UnreadableException if the XPath is invalid, or takes too much work
     */
    static Object evaluate(Document document, String expression) {
        return new BoundedXPath(document, expression).evaluate();
    }

    private Object evaluate() {
        try {
            Object result = compile().evaluateExpression(root).value();
            if (result instanceof XPathNodes matches) {
                List<Object> nodes = new ArrayList<>();
                // A namespace node is the JDK's own, and no view.
                matches.forEach(node -> nodes.add(
                        Proxy.isProxyClass(node.getClass()) ? ((View) Proxy.getInvocationHandler(node)).target : node));
                return nodes;
            }
            return result;
        } catch (XPathExpressionException | RuntimeException e) {
            throw refusal != null // the JDK has wrapped it
                    ? refusal
                    : new UnreadableException(
                            "XPath " + expression + " can't be evaluated; fix it in the channel file", e);
        } finally {
            if (quick != null) {
                quick.spend(processorTime() - processorTimeAtStart);
            }
        }
    }

    private XPathExpression compile() throws XPathExpressionException {
        XPath xpath = XPathFactory.newDefaultInstance().newXPath();
        xpath.setXPathVariableResolver(name -> {
            countVisit();
            return name.equals(VISIT) ? true : null;
        });
        try {
            return xpath.compile(COSTLY_STEP.matcher(expression).replaceAll(BoundedXPath::bounded));
        } catch (XPathExpressionException e) {
            return xpath.compile(expression); // the added predicates count towards the JDK's limit of operators
        }
    }

    /**
     * Replaces {@code line[last()]}, for which the JDK counts the lines again at each line, with a form that looks only
     * as far as the next line. The {@code [1]} keeps the step positional: without it, the JDK would treat namespace
     * prefixes differently after {@code //}.
     *
     * <p>A step without a name reads nothing from the document. It gets a predicate that always holds, so that its work
     * is counted. Without {@code boolean()}, the JDK would take the variable for a position, and search more slowly.
     */
    private static String bounded(MatchResult match) {
        if (match.group(1) != null) {
            return "/$1[not(following-sibling::$1)][1]";
        }
        return Matcher.quoteReplacement(match.group() + (match.group(2) == null ? "" : "[boolean($" + VISIT + ")]"));
    }

    private Object view(Object target, Class<?> type) {
        return Proxy.newProxyInstance(BoundedXPath.class.getClassLoader(), new Class<?>[] {type}, new View(target));
    }

    private void countVisit() {
        if (++visits > allowedVisits) {
            throw refuse("exceeds the limit of " + MAX_VISITS + " visits of nodes, plus " + MORE_VISITS_PER_ELEMENT
                    + " per element, because it passes over a list again for each item. In the channel file, put"
                    + " the list in parentheses before a position, as in (/o/line)[last() - 1]/n, and use no path"
                    + " in a predicate that leaves the item");
        }
        // Processor time decides, so that a busy node parks nothing. The clock is cheaper to read.
        if (visits % VISITS_PER_TIME_CHECK == 0
                && System.nanoTime() - startedAt > allowedNanos
                && processorTime() - processorTimeAtStart > allowedNanos) {
            throw refuse("exceeds the limit of " + MAX_SECONDS + " seconds of processor time, plus one per "
                    + ELEMENTS_PER_FURTHER_SECOND + " elements. In the channel file, select a list directly, as in"
                    + " /o/line/n, and go to siblings or ancestors only from a single item");
        }
    }

    /** A virtual thread has no processor time, so the clock stands in. */
    private static long processorTime() {
        long nanos = ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
        return nanos < 0 ? System.nanoTime() : nanos;
    }

    private void countElement(Element element) {
        allowedVisits += MORE_VISITS_PER_ELEMENT;
        allowedNanos +=
                quick == null ? TimeUnit.SECONDS.toNanos(1) / ELEMENTS_PER_FURTHER_SECOND : QuickRead.NANOS_PER_ELEMENT;
        if (elementsByName.merge(element.getNodeName(), 1, Integer::sum) > MAX_OF_ONE_NAME) {
            throw refuse("exceeds the limit of " + MAX_OF_ONE_NAME + " elements with one name. In the channel file,"
                    + " use a path of plain steps such as /o/line/n, and let the process count or add the values");
        }
    }

    private UnreadableException refuse(String causeAndFix) {
        refusal = new UnreadableException("XPath " + expression + " " + causeAndFix);
        return refusal;
    }

    /** Stands in for a node, or for the attributes of an element. */
    private final class View implements InvocationHandler {

        private final Object target;

        View(Object target) {
            this.target = target;
        }

        @Override
        public @Nullable Object invoke(Object proxy, Method method, Object @Nullable [] arguments) throws Throwable {
            // The JDK asks for the attributes when it first meets an element, and for the name at each test of it.
            String name = method.getName();
            if (name.equals("getAttributes") && target instanceof Element element) {
                countElement(element);
            } else if (name.equals("getNodeName") || name.equals("getNodeValue")) {
                countVisit();
            }
            try {
                return viewOf(method.invoke(target, arguments));
            } catch (InvocationTargetException e) {
                throw e.getTargetException();
            }
        }

        private @Nullable Object viewOf(@Nullable Object result) {
            if (result instanceof Node node) {
                return switch (node.getNodeType()) {
                    case Node.DOCUMENT_NODE -> root;
                    case Node.ELEMENT_NODE -> view(node, Element.class);
                    case Node.ATTRIBUTE_NODE -> view(node, Attr.class);
                    case Node.DOCUMENT_TYPE_NODE -> node;
                    default -> view(node, Node.class);
                };
            }
            return result instanceof NamedNodeMap ? view(result, NamedNodeMap.class) : result;
        }
    }
}
