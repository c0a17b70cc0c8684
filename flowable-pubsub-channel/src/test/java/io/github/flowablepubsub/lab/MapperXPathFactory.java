package io.github.flowablepubsub.lab;

import com.google.common.base.Splitter;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import javax.xml.xpath.XPath;
import javax.xml.xpath.XPathConstants;
import javax.xml.xpath.XPathFactory;
import javax.xml.xpath.XPathFactoryConfigurationException;
import javax.xml.xpath.XPathFunctionResolver;
import javax.xml.xpath.XPathVariableResolver;
import org.w3c.dom.Document;
import org.w3c.dom.Element;
import org.w3c.dom.Node;
import org.w3c.dom.NodeList;

/**
 * The JDK's XPath, with a shortcut for the child elements in MyBatis' mapper files. The JDK indexes the whole file again
 * for each statement, which is half of the time that an engine needs to start, and the tests start hundreds.
 */
public final class MapperXPathFactory extends XPathFactory {

    /** Such as {@code select|insert} or {@code /mapper/sql}. */
    private static final Pattern CHILD_PATH = Pattern.compile("[\\w-]+(\\|[\\w-]+)*|(/[\\w-]+)+");

    static {
        // Otherwise each further mapper file searches all jars for a factory.
        System.setProperty(DEFAULT_PROPERTY_NAME + ":" + DEFAULT_OBJECT_MODEL_URI, MapperXPathFactory.class.getName());
    }

    private final XPathFactory jdk = XPathFactory.newDefaultInstance();

    private record Nodes(List<Node> nodes) implements NodeList {
        @Override
        public Node item(int index) {
            return index < nodes.size() ? nodes.get(index) : null;
        }

        @Override
        public int getLength() {
            return nodes.size();
        }
    }

    @Override
    public XPath newXPath() {
        XPath xpath = jdk.newXPath();
        return (XPath) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {XPath.class}, (proxy, method, arguments) -> {
                    if (method.getName().equals("evaluate")
                            && arguments.length == 3
                            && arguments[0] instanceof String path
                            && arguments[1] instanceof Node context
                            && isMapper(document(context))
                            && CHILD_PATH.matcher(path).matches()) {
                        if (XPathConstants.NODESET.equals(arguments[2])) {
                            return select(context, path);
                        }
                        if (XPathConstants.NODE.equals(arguments[2])) {
                            return select(context, path).item(0);
                        }
                    }
                    try {
                        return method.invoke(xpath, arguments);
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                });
    }

    private static Document document(Node node) {
        return node instanceof Document document ? document : node.getOwnerDocument();
    }

    private static boolean isMapper(Document document) {
        return document.getDoctype() != null && document.getDoctype().getName().equals("mapper");
    }

    private static NodeList select(Node context, String path) {
        List<Node> found = List.of(path.startsWith("/") ? document(context) : context);
        for (String step : Splitter.on('/').omitEmptyStrings().split(path)) {
            found = children(found, Splitter.on('|').splitToList(step));
        }
        return new Nodes(found);
    }

    private static List<Node> children(List<Node> parents, List<String> names) {
        List<Node> found = new ArrayList<>();
        for (Node parent : parents) {
            for (Node child = parent.getFirstChild(); child != null; child = child.getNextSibling()) {
                if (child instanceof Element && names.contains(child.getNodeName())) {
                    found.add(child);
                }
            }
        }
        return found;
    }

    @Override
    public boolean isObjectModelSupported(String objectModel) {
        return jdk.isObjectModelSupported(objectModel);
    }

    @Override
    public void setFeature(String name, boolean value) throws XPathFactoryConfigurationException {
        jdk.setFeature(name, value);
    }

    @Override
    public boolean getFeature(String name) throws XPathFactoryConfigurationException {
        return jdk.getFeature(name);
    }

    @Override
    public void setXPathVariableResolver(XPathVariableResolver resolver) {
        jdk.setXPathVariableResolver(resolver);
    }

    @Override
    public void setXPathFunctionResolver(XPathFunctionResolver resolver) {
        jdk.setXPathFunctionResolver(resolver);
    }
}
