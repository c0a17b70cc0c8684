package io.github.flowablepubsub.modelcheck;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.flowable.bpmn.model.FlowNode;
import org.flowable.bpmn.model.SubProcess;

/**
 * The innermost parallel multi-instance sub-process around a flow node.
 *
 * @param nesting the flow node, and the sub-processes between it and {@code subProcess}
 */
record ParallelScope(SubProcess subProcess, List<FlowNode> nesting) {

    static Optional<ParallelScope> around(FlowNode node) {
        List<FlowNode> nesting = new ArrayList<>(List.of(node));
        for (SubProcess scope = node.getSubProcess(); scope != null; scope = scope.getSubProcess()) {
            if (scope.getLoopCharacteristics() != null
                    && !scope.getLoopCharacteristics().isSequential()) {
                return Optional.of(new ParallelScope(scope, nesting));
            }
            nesting.add(scope);
        }
        return Optional.empty();
    }
}
