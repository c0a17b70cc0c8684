package io.github.flowablepubsub.operations.diagram;

import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.model.definitions.StoredProcesses;
import io.github.flowablepubsub.operations.Diagram;
import io.github.flowablepubsub.store.InboxSession;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.flowable.bpmn.model.BpmnModel;
import org.flowable.bpmn.model.EndEvent;
import org.flowable.bpmn.model.Event;
import org.flowable.bpmn.model.FlowElement;
import org.flowable.bpmn.model.FlowNode;
import org.flowable.bpmn.model.Gateway;
import org.flowable.bpmn.model.GraphicInfo;
import org.flowable.bpmn.model.Process;
import org.flowable.bpmn.model.StartEvent;
import org.flowable.bpmn.model.SubProcess;
import org.flowable.engine.impl.persistence.entity.ExecutionEntity;
import org.flowable.engine.impl.util.CommandContextUtil;
import org.flowable.engine.impl.util.ProcessDefinitionUtil;
import org.jspecify.annotations.Nullable;

/**
 * Reads a diagram from the model's layout data. Unlike Flowable's image generator, this needs no AWT or fonts on the
 * server.
 */
@Internal
public final class DiagramReader {
    private final BpmnModel model;
    private final Map<String, Long> tokens;
    private final List<Diagram.Shape> shapes = new ArrayList<>();
    private final List<List<Diagram.Point>> flows = new ArrayList<>();

    private DiagramReader(BpmnModel model, Map<String, Long> tokens) {
        this.model = model;
        this.tokens = tokens;
    }

    /** Reads the diagram of a running instance; empty if its model has no layout, or can't be read. Needs a command context. */
    public static Optional<Diagram> read(InboxSession session, String instanceId) {
        ExecutionEntity instance =
                CommandContextUtil.getExecutionEntityManager().findById(instanceId);
        if (instance == null) {
            return Optional.empty();
        }
        Process process =
                StoredProcesses.process(instance.getProcessDefinitionId()).orElse(null);
        if (process == null) {
            return Optional.empty();
        }
        Map<String, Long> tokens = ProgressReader.byActivity(session.progress().executions(instanceId));
        DiagramReader reader =
                new DiagramReader(ProcessDefinitionUtil.getBpmnModel(instance.getProcessDefinitionId()), tokens);
        process.getLanes().forEach(lane -> reader.addShape(lane.getId(), lane.getName(), Diagram.Kind.CONTAINER));
        process.getFlowElements().forEach(reader::add);
        if (reader.shapes.isEmpty()) {
            return Optional.empty();
        }
        reader.shapes.sort(Comparator.comparingDouble(shape -> -shape.width() * shape.height()));
        return Optional.of(new Diagram(
                Objects.requireNonNullElse(process.getName(), process.getId()), reader.shapes, reader.flows));
    }

    private void add(FlowElement element) {
        List<GraphicInfo> waypoints = model.getFlowLocationGraphicInfo(element.getId());
        if (waypoints != null) {
            flows.add(waypoints.stream()
                    .map(point -> new Diagram.Point(point.getX(), point.getY()))
                    .toList());
        } else if (element instanceof SubProcess subProcess && SubProcessLayout.isExpanded(model, subProcess)) {
            addShape(element.getId(), element.getName(), Diagram.Kind.CONTAINER);
            subProcess.getFlowElements().forEach(this::add);
        } else if (element instanceof FlowNode) {
            addShape(element.getId(), element.getName(), kind(element));
        }
    }

    private void addShape(String id, @Nullable String name, Diagram.Kind kind) {
        GraphicInfo bounds = model.getGraphicInfo(id);
        if (bounds != null) {
            int waiting = kind == Diagram.Kind.CONTAINER
                    ? 0
                    : tokens.getOrDefault(id, 0L).intValue();
            shapes.add(new Diagram.Shape(
                    id, name, kind, bounds.getX(), bounds.getY(), bounds.getWidth(), bounds.getHeight(), waiting));
        }
    }

    private static Diagram.Kind kind(FlowElement element) {
        if (element instanceof StartEvent) {
            return Diagram.Kind.START;
        } else if (element instanceof EndEvent) {
            return Diagram.Kind.END;
        } else if (element instanceof Event) {
            return Diagram.Kind.EVENT;
        } else if (element instanceof Gateway) {
            return Diagram.Kind.GATEWAY;
        }
        return Diagram.Kind.TASK;
    }
}
