package io.github.flowablepubsub.lab;

import javax.xml.parsers.DocumentBuilder;
import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.parsers.ParserConfigurationException;

/**
 * The JDK's XML parser, which leaves out the DTD for MyBatis. Otherwise each engine reads that DTD again for each mapper
 * file. The sample and the compatibility checks run without this class, and so validate the plugin's mappers.
 */
public final class MapperDocumentBuilderFactory extends DocumentBuilderFactory {

    static {
        // Otherwise each further mapper file searches all jars for a factory.
        System.setProperty(DocumentBuilderFactory.class.getName(), MapperDocumentBuilderFactory.class.getName());
    }

    private final DocumentBuilderFactory jdk = DocumentBuilderFactory.newDefaultInstance();

    @Override
    public DocumentBuilder newDocumentBuilder() throws ParserConfigurationException {
        jdk.setNamespaceAware(isNamespaceAware());
        jdk.setIgnoringComments(isIgnoringComments());
        jdk.setIgnoringElementContentWhitespace(isIgnoringElementContentWhitespace());
        jdk.setCoalescing(isCoalescing());
        jdk.setExpandEntityReferences(isExpandEntityReferences());
        if (isValidating() && !isNamespaceAware()) { // as only MyBatis asks here
            jdk.setFeature("http://apache.org/xml/features/nonvalidating/load-external-dtd", false);
        } else {
            jdk.setValidating(isValidating());
        }
        return jdk.newDocumentBuilder();
    }

    @Override
    public void setXIncludeAware(boolean state) {
        jdk.setXIncludeAware(state);
    }

    @Override
    public void setAttribute(String name, Object value) {
        jdk.setAttribute(name, value);
    }

    @Override
    public Object getAttribute(String name) {
        return jdk.getAttribute(name);
    }

    @Override
    public void setFeature(String name, boolean value) throws ParserConfigurationException {
        jdk.setFeature(name, value);
    }

    @Override
    public boolean getFeature(String name) throws ParserConfigurationException {
        return jdk.getFeature(name);
    }
}
