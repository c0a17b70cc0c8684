package io.github.flowablepubsub.operations.diagram;

import java.io.StringWriter;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import javax.xml.stream.XMLOutputFactory;
import javax.xml.stream.XMLStreamException;
import javax.xml.stream.XMLStreamWriter;
import org.flowable.bpmn.model.Activity;
import org.flowable.bpmn.model.BoundaryEvent;
import org.flowable.bpmn.model.BpmnModel;
import org.flowable.bpmn.model.Event;
import org.flowable.bpmn.model.EventSubProcess;
import org.flowable.bpmn.model.FlowElement;
import org.flowable.bpmn.model.FlowElementsContainer;
import org.flowable.bpmn.model.FlowNode;
import org.flowable.bpmn.model.Gateway;
import org.flowable.bpmn.model.GraphicInfo;
import org.flowable.bpmn.model.Lane;
import org.flowable.bpmn.model.Pool;
import org.flowable.bpmn.model.Process;
import org.flowable.bpmn.model.SequenceFlow;
import org.flowable.bpmn.model.StartEvent;
import org.flowable.bpmn.model.SubProcess;
import org.jspecify.annotations.Nullable;

/**
 * Writes the BPMN XML that a viewer needs to draw one process: ids, types and layout. The deployed file is not served,
 * because its scripts, expressions and field values are not for everyone who may read the console.
 */
final class BpmnDrawing {
    private static final String MODEL = "http://www.omg.org/spec/BPMN/20100524/MODEL";
    private static final String BPMN_DI = "http://www.omg.org/spec/BPMN/20100524/DI";
    private static final String DC = "http://www.omg.org/spec/DD/20100524/DC";
    private static final String DI = "http://www.omg.org/spec/DD/20100524/DI";

    private final BpmnModel model;
    private final XMLStreamWriter xml;

    /** The name of each shape by its id, with containers before their content. */
    private final Map<String, @Nullable String> shapes = new LinkedHashMap<>();

    private final List<SequenceFlow> flows = new ArrayList<>();

    /**
     * A process as BPMN XML.
     *
     * @param xml null if no element of the process has a layout
     * @param elements the name of each element that is drawn, by its id; null if it has none
     */
    record Result(@Nullable String xml, Map<String, @Nullable String> elements) {}

    private BpmnDrawing(BpmnModel model, XMLStreamWriter xml) {
        this.model = model;
        this.xml = xml;
    }

    static Result of(BpmnModel model, Process process) {
        if (process.getFlowElements().stream().allMatch(element -> model.getGraphicInfo(element.getId()) == null)) {
            return new Result(null, Map.of());
        }
        StringWriter text = new StringWriter();
        try {
            BpmnDrawing drawing =
                    new BpmnDrawing(model, XMLOutputFactory.newDefaultFactory().createXMLStreamWriter(text));
            drawing.writeDefinitions(process);
            Map<String, @Nullable String> elements = new LinkedHashMap<>(drawing.shapes);
            drawing.flows.forEach(flow -> elements.put(flow.getId(), flow.getName()));
            return new Result(text.toString(), elements);
        } catch (XMLStreamException e) {
            throw new IllegalStateException("Can't write the diagram of process " + process.getId(), e);
        }
    }

    private void writeDefinitions(Process process) throws XMLStreamException {
        xml.writeStartElement("definitions");
        xml.writeDefaultNamespace(MODEL);
        xml.writeNamespace("bpmndi", BPMN_DI);
        xml.writeNamespace("dc", DC);
        xml.writeNamespace("di", DI);
        xml.writeAttribute("targetNamespace", MODEL);
        for (Pool pool : model.getPools()) {
            if (process.getId().equals(pool.getProcessRef()) && addShape(pool.getId(), pool.getName())) {
                xml.writeStartElement("collaboration");
                writeEmpty("participant", "id", pool.getId());
                xml.writeAttribute("processRef", process.getId());
                xml.writeEndElement();
            }
        }
        xml.writeStartElement("process");
        xml.writeAttribute("id", process.getId());
        xml.writeStartElement("laneSet");
        for (Lane lane : process.getLanes()) {
            if (addShape(lane.getId(), lane.getName())) {
                writeEmpty("lane", "id", lane.getId());
            }
        }
        xml.writeEndElement();
        writeContent(process);
        xml.writeEndElement();
        writeLayout();
        xml.writeEndDocument();
        xml.close();
    }

    /**
     * Adds an element to the shapes to draw. Returns false, and adds nothing, if the model has no position for the
     * element.
     */
    private boolean addShape(String id, @Nullable String name) {
        if (model.getGraphicInfo(id) == null) {
            return false;
        }
        shapes.put(id, name);
        return true;
    }

    private void writeContent(FlowElementsContainer container) throws XMLStreamException {
        for (FlowElement element : container.getFlowElements()) {
            if (element instanceof FlowNode node && addShape(node.getId(), node.getName())) {
                writeNode(node);
            }
        }
        for (FlowElement element : container.getFlowElements()) {
            if (element instanceof SequenceFlow flow
                    && model.getFlowLocationGraphicInfo(flow.getId()) != null
                    && shapes.containsKey(flow.getSourceRef())
                    && shapes.containsKey(flow.getTargetRef())) {
                flows.add(flow);
                writeEmpty("sequenceFlow", "id", flow.getId());
                xml.writeAttribute("sourceRef", flow.getSourceRef());
                xml.writeAttribute("targetRef", flow.getTargetRef());
            }
        }
    }

    private void writeNode(FlowNode node) throws XMLStreamException {
        xml.writeStartElement(BpmnSymbols.element(node));
        xml.writeAttribute("id", node.getId());
        if (node instanceof Event event) {
            writeEvent(event);
        } else if (node instanceof Gateway gateway) {
            writeAttribute("default", gateway.getDefaultFlow());
        } else if (node instanceof Activity activity) {
            writeActivity(activity);
        }
        xml.writeEndElement();
    }

    private void writeEvent(Event event) throws XMLStreamException {
        if (event instanceof BoundaryEvent boundary) {
            writeAttribute("attachedToRef", boundary.getAttachedToRefId());
            writeAttribute("cancelActivity", boundary.isCancelActivity());
        } else if (event instanceof StartEvent start && start.getParentContainer() instanceof EventSubProcess) {
            writeAttribute("isInterrupting", start.isInterrupting());
        }
        String definition = BpmnSymbols.eventDefinition(event);
        if (definition != null) {
            xml.writeEmptyElement(definition);
        }
    }

    private void writeActivity(Activity activity) throws XMLStreamException {
        writeAttribute("default", activity.getDefaultFlow());
        if (activity instanceof EventSubProcess) {
            writeAttribute("triggeredByEvent", true);
        }
        if (activity.getLoopCharacteristics() != null) {
            xml.writeEmptyElement("multiInstanceLoopCharacteristics");
            writeAttribute("isSequential", activity.getLoopCharacteristics().isSequential());
        }
        if (activity instanceof SubProcess subProcess && SubProcessLayout.isExpanded(model, subProcess)) {
            writeContent(subProcess);
        }
    }

    private void writeLayout() throws XMLStreamException {
        xml.writeStartElement("bpmndi", "BPMNDiagram", BPMN_DI);
        xml.writeStartElement("bpmndi", "BPMNPlane", BPMN_DI);
        for (String id : shapes.keySet()) {
            GraphicInfo bounds = model.getGraphicInfo(id);
            xml.writeStartElement("bpmndi", "BPMNShape", BPMN_DI);
            writeAttribute("bpmnElement", id);
            FlowElement element = model.getFlowElement(id);
            if (element instanceof SubProcess subProcess) {
                writeAttribute("isExpanded", SubProcessLayout.isExpanded(model, subProcess));
            } else if (element == null) { // a BPMN pool or swimlane; Flowable drops its orientation
                writeAttribute("isHorizontal", bounds.getWidth() >= bounds.getHeight());
            }
            writeBounds(bounds);
            if (!(element instanceof Activity)) {
                writeLabel(id);
            }
            xml.writeEndElement();
        }
        for (SequenceFlow flow : flows) {
            xml.writeStartElement("bpmndi", "BPMNEdge", BPMN_DI);
            writeAttribute("bpmnElement", flow.getId());
            for (GraphicInfo point : model.getFlowLocationGraphicInfo(flow.getId())) {
                xml.writeEmptyElement("di", "waypoint", DI);
                writeAttribute("x", point.getX());
                writeAttribute("y", point.getY());
            }
            writeLabel(flow.getId());
            xml.writeEndElement();
        }
    }

    private void writeLabel(String id) throws XMLStreamException {
        GraphicInfo bounds = model.getLabelGraphicInfo(id);
        if (bounds != null && bounds.getWidth() > 0) {
            xml.writeStartElement("bpmndi", "BPMNLabel", BPMN_DI);
            writeBounds(bounds);
            xml.writeEndElement();
        }
    }

    private void writeBounds(GraphicInfo bounds) throws XMLStreamException {
        xml.writeEmptyElement("dc", "Bounds", DC);
        writeAttribute("x", bounds.getX());
        writeAttribute("y", bounds.getY());
        writeAttribute("width", bounds.getWidth());
        writeAttribute("height", bounds.getHeight());
    }

    private void writeEmpty(String element, String attribute, String value) throws XMLStreamException {
        xml.writeEmptyElement(element);
        xml.writeAttribute(attribute, value);
    }

    private void writeAttribute(String name, @Nullable Object value) throws XMLStreamException {
        if (value != null) {
            xml.writeAttribute(name, value.toString());
        }
    }
}
