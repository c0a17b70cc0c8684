package io.github.flowablepubsub.operations.diagram;

import java.util.List;
import java.util.Objects;
import org.flowable.bpmn.model.BpmnModel;
import org.flowable.bpmn.model.GraphicInfo;
import org.flowable.bpmn.model.SubProcess;

/** Decides whether a diagram shows the content of a sub-process. */
final class SubProcessLayout {

    private SubProcessLayout() {}

    /**
     * Returns whether the sub-process is drawn around its content.
     *
     * <p>A missing {@code isExpanded} means collapsed in bpmn-js, but expanded in Flowable Modeler. Collapsed content
     * has a plane of its own, but Flowable's parser merges all planes. So the coordinates decide, by majority: one
     * shape may stick out of an expanded sub-process, or lie within a collapsed one by chance.
     */
    static boolean isExpanded(BpmnModel model, SubProcess subProcess) {
        GraphicInfo bounds = model.getGraphicInfo(subProcess.getId());
        List<GraphicInfo> content = subProcess.getFlowElements().stream()
                .map(element -> model.getGraphicInfo(element.getId()))
                .filter(Objects::nonNull)
                .toList();
        if (bounds == null || content.isEmpty()) {
            return false;
        }
        if (bounds.getExpanded() != null) {
            return bounds.getExpanded();
        }
        long inside =
                content.stream().filter(shape -> hasCentreIn(shape, bounds)).count();
        return 2 * inside > content.size();
    }

    private static boolean hasCentreIn(GraphicInfo shape, GraphicInfo bounds) {
        double x = shape.getX() + shape.getWidth() / 2 - bounds.getX();
        double y = shape.getY() + shape.getHeight() / 2 - bounds.getY();
        return x >= 0 && x <= bounds.getWidth() && y >= 0 && y <= bounds.getHeight();
    }
}
