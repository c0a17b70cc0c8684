package io.github.flowablepubsub.engine.cancellation;

import org.flowable.bpmn.model.EndEvent;
import org.flowable.bpmn.model.Event;
import org.flowable.bpmn.model.FlowElement;
import org.flowable.bpmn.model.SequenceFlow;
import org.flowable.bpmn.model.ThrowEvent;

/** Recognizes the steps that a model makes asynchronous only so that its branches end one at a time. */
final class EmptySteps {

    private EmptySteps() {}

    /** Returns whether the element is a plain end event, or a none throwing event that leads straight to one. */
    static boolean onlyEndsBranch(FlowElement element) {
        return isPlainEnd(element)
                || (element instanceof ThrowEvent event
                        && isPlain(event)
                        && event.getOutgoingFlows().stream().allMatch(EmptySteps::leadsToPlainEnd));
    }

    private static boolean leadsToPlainEnd(SequenceFlow flow) {
        return flow.getExecutionListeners().isEmpty() && isPlainEnd(flow.getTargetFlowElement());
    }

    private static boolean isPlainEnd(FlowElement element) {
        return element instanceof EndEvent end && isPlain(end);
    }

    private static boolean isPlain(Event event) {
        return event.getEventDefinitions().isEmpty()
                && event.getExecutionListeners().isEmpty();
    }
}
