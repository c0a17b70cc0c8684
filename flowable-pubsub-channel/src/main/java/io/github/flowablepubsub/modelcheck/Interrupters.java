package io.github.flowablepubsub.modelcheck;

import io.github.flowablepubsub.model.Bpmn;
import io.github.flowablepubsub.modelcheck.Step.Interrupter;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.flowable.bpmn.model.Activity;
import org.flowable.bpmn.model.CancelEventDefinition;
import org.flowable.bpmn.model.CompensateEventDefinition;
import org.flowable.bpmn.model.ErrorEventDefinition;
import org.flowable.bpmn.model.EscalationEventDefinition;
import org.flowable.bpmn.model.EventSubProcess;
import org.flowable.bpmn.model.FlowElementsContainer;
import org.flowable.bpmn.model.FlowNode;
import org.flowable.bpmn.model.Process;
import org.flowable.bpmn.model.SendEventServiceTask;
import org.flowable.bpmn.model.TimerEventDefinition;

/** Finds the events of a process that can end a token from outside, the innermost first. */
final class Interrupters {

    private final Process process;
    private final Map<FlowNode, FlowNode> endedByOtherBranch;
    private final Map<FlowElementsContainer, List<Interrupter>> eventSubProcesses = new HashMap<>();

    Interrupters(Process process, List<FlowNode> nodes) {
        this.process = process;
        this.endedByOtherBranch = TerminatedBranches.find(process, nodes);
    }

    /** Returns what can end a token inside the node. The timer of a request only limits the wait for its reply. */
    List<Interrupter> during(FlowNode node) {
        boolean isRequest = node instanceof SendEventServiceTask task && task.isTriggerable();
        List<Interrupter> own = among(boundaryEvents(node)
                .filter(event -> !(isRequest && TokenPaths.has(event, TimerEventDefinition.class))));
        return Stream.concat(own.stream(), around(node).stream()).toList();
    }

    /** Returns what can end a token that enters or leaves the node. The node's own boundary events don't exist then. */
    List<Interrupter> around(FlowNode node) {
        List<Interrupter> found = new ArrayList<>();
        for (FlowNode inner = node; inner != null; inner = inner.getSubProcess()) {
            if (!inner.equals(node)) {
                found.addAll(among(boundaryEvents(inner)));
            }
            if (!hasEndedItsSiblings(inner)) {
                found.addAll(eventSubProcesses.computeIfAbsent(
                        inner.getSubProcess() == null ? process : inner.getSubProcess(),
                        scope -> among(TokenPaths.eventSubProcessStarts(scope).stream())));
            }
        }
        FlowNode end = endedByOtherBranch.get(node);
        if (end != null) {
            found.add(new Interrupter(end.getId(), true));
        }
        return found;
    }

    private static boolean hasEndedItsSiblings(FlowNode node) {
        return node instanceof EventSubProcess scope
                && TokenPaths.starts(scope).stream().allMatch(Bpmn::interrupts);
    }

    private static Stream<? extends FlowNode> boundaryEvents(FlowNode node) {
        return node instanceof Activity activity ? activity.getBoundaryEvents().stream() : Stream.empty();
    }

    private static List<Interrupter> among(Stream<? extends FlowNode> events) {
        return events.filter(event -> Bpmn.interrupts(event) && !isThrownInside(event))
                .map(event -> new Interrupter(event.getId(), false))
                .toList();
    }

    private static boolean isThrownInside(FlowNode event) {
        return Stream.of(
                        ErrorEventDefinition.class,
                        EscalationEventDefinition.class,
                        CancelEventDefinition.class,
                        CompensateEventDefinition.class)
                .anyMatch(definition -> TokenPaths.has(event, definition));
    }
}
