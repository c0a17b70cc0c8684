package compatibility;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import org.flowable.bpmn.converter.BpmnXMLConverter;
import org.flowable.bpmn.model.BpmnModel;
import org.flowable.editor.language.json.converter.BpmnJsonConverter;

/**
 * Flowable Modeler without its web app. Import and export use the Modeler's own converters. Saving happens in the
 * browser, so this class imitates it.
 */
final class Modeler {

    private final ObjectMapper json = new ObjectMapper();

    /** The properties that the editor offers for each kind of shape, with their default values. */
    private final Map<String, Map<String, JsonNode>> stencils = new HashMap<>();

    Modeler() throws IOException {
        JsonNode stencilSet;
        try (InputStream file = Modeler.class.getResourceAsStream("/stencilset_bpmn.json")) {
            stencilSet = json.readTree(file);
        }
        Map<String, JsonNode> packages = new HashMap<>();
        for (JsonNode propertyPackage : stencilSet.get("propertyPackages")) {
            packages.put(propertyPackage.get("name").asText(), propertyPackage.get("properties"));
        }
        for (JsonNode stencil : stencilSet.get("stencils")) {
            Map<String, JsonNode> defaults = new HashMap<>();
            for (JsonNode name : stencil.get("propertyPackages")) {
                for (JsonNode property : packages.getOrDefault(name.asText(), json.createArrayNode())) {
                    defaults.put(property.get("id").asText().toLowerCase(Locale.ROOT), property.get("value"));
                }
            }
            stencils.put(stencil.get("id").asText(), defaults);
        }
    }

    /** Returns the BPMN file that a user gets who imports this one, saves it in the editor, and exports it. */
    String roundTrip(String bpmn) {
        BpmnModel imported = new BpmnXMLConverter()
                .convertToBpmnModel(() -> new ByteArrayInputStream(bpmn.getBytes(UTF_8)), false, false);
        ObjectNode canvas = new BpmnJsonConverter().convertToJson(imported);
        saveShapesOf(canvas);
        BpmnModel exported = new BpmnJsonConverter().convertToBpmnModel(canvas);
        return new String(new BpmnXMLConverter().convertToXML(exported), UTF_8);
    }

    /** The editor saves exactly the properties of a shape's stencil. Those that the import has not set get defaults. */
    private void saveShapesOf(JsonNode parent) {
        for (JsonNode shape : parent.path("childShapes")) {
            Map<String, JsonNode> defaults =
                    stencils.get(shape.at("/stencil/id").asText());
            ObjectNode properties = (ObjectNode) shape.get("properties");
            properties.retain(defaults.keySet());
            defaults.forEach(properties::putIfAbsent);
            saveShapesOf(shape);
        }
    }
}
