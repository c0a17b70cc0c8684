package compatibility;

import java.io.IOException;
import java.io.StringReader;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.xml.XMLConstants;
import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.parsers.ParserConfigurationException;
import org.w3c.dom.Element;
import org.w3c.dom.NamedNodeMap;
import org.w3c.dom.Node;
import org.w3c.dom.NodeList;
import org.xml.sax.InputSource;
import org.xml.sax.SAXException;

/**
 * Compares what two BPMN files say, apart from their layout. It reads the XML itself, because Flowable's parser would
 * drop from both files whatever it does not know.
 */
final class ModelFacts {

    /** Attributes that the export spells out, and without which the engine does the same. */
    private static final Set<String> DEFAULTS = Set.of(
            "isExecutable=true",
            "cancelActivity=true",
            "isInterrupting=true",
            "formFieldValidation=true",
            "type=tFormalExpression",
            "itemSubjectRef=xsd:string",
            "type=null",
            "sourceType=null");

    /** Elements that say nothing unless they have text: a mere wrapper, and a data object's initial value. */
    private static final Set<String> WRAPPERS = Set.of("extensionElements", "value");

    /** Attributes that the export writes under another name. */
    private static final Map<String, String> SYNONYMS =
            Map.of("sourceExpression", "source", "resultVariableName", "resultVariable");

    private final List<String> facts = new ArrayList<>();

    private ModelFacts(String bpmn) {
        for (Element element : children(parse(bpmn))) {
            if (!element.getLocalName().equals("BPMNDiagram")) {
                add(element, "definitions");
            }
        }
    }

    /** Returns one line for each difference, such as {@code lost: end async=true}. */
    static List<String> differences(String before, String after) {
        ModelFacts first = new ModelFacts(before);
        ModelFacts second = new ModelFacts(after);
        return Stream.concat(
                        first.missingIn(second).map(fact -> "lost: " + fact),
                        second.missingIn(first).map(fact -> "gained: " + fact))
                .toList();
    }

    private Stream<String> missingIn(ModelFacts other) {
        return facts.stream().filter(fact -> !other.facts.contains(fact));
    }

    /** Adds an element and its content. The owner is the id of the nearest enclosing element that has one. */
    private void add(Element element, String owner) {
        String id = element.getAttribute("id");
        String tag = element.getLocalName();
        List<Element> children = children(element);
        String text = children.isEmpty() ? element.getTextContent().strip() : "";
        if (!id.isEmpty()) {
            facts.add("%s is a %s in %s".formatted(id, tag, owner));
            attributes(element).forEach(attribute -> facts.add(id + " " + attribute));
        } else if (!WRAPPERS.contains(tag) || !text.isEmpty()) {
            facts.add("%s %s %s %s"
                    .formatted(owner, tag, attributes(element), text)
                    .strip());
        }
        children.forEach(child -> add(child, id.isEmpty() ? owner : id));
    }

    private static List<String> attributes(Element element) {
        NamedNodeMap attributes = element.getAttributes();
        return IntStream.range(0, attributes.getLength())
                .mapToObj(attributes::item)
                .filter(attribute -> !XMLConstants.XMLNS_ATTRIBUTE_NS_URI.equals(attribute.getNamespaceURI()))
                .map(ModelFacts::describe)
                .filter(attribute -> !DEFAULTS.contains(attribute))
                .sorted()
                .toList();
    }

    private static String describe(Node attribute) {
        String name = attribute.getLocalName();
        return SYNONYMS.getOrDefault(name, name) + "=" + attribute.getNodeValue();
    }

    private static List<Element> children(Element parent) {
        NodeList nodes = parent.getChildNodes();
        return IntStream.range(0, nodes.getLength())
                .mapToObj(nodes::item)
                .filter(Element.class::isInstance)
                .map(Element.class::cast)
                .toList();
    }

    private static Element parse(String bpmn) {
        try {
            return DocumentBuilderFactory.newDefaultNSInstance()
                    .newDocumentBuilder()
                    .parse(new InputSource(new StringReader(bpmn)))
                    .getDocumentElement();
        } catch (IOException | ParserConfigurationException | SAXException e) {
            throw new IllegalArgumentException("Can't read the model", e);
        }
    }
}
