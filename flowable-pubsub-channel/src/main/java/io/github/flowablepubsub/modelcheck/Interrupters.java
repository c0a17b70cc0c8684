package io.github.flowablepubsub.modelcheck;

import io.github.flowablepubsub.model.Bpmn;
import io.github.flowablepubsub.modelcheck.Step.Interrupter;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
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
import org.jspecify.annotations.Nullable;

/** Finds an event of a process that can end a token from outside. */
final class Interrupters {

    private final Process process;
    private final Map<FlowNode, FlowNode> endedByOtherBranch;
    private final Map<FlowElementsContainer, Optional<Interrupter>> eventSubProcesses = new HashMap<>();

    Interrupters(Process process, List<FlowNode> nodes) {
        this.process = process;
        this.endedByOtherBranch = TerminatedBranches.find(process, nodes);
    }

    /** Returns what can end a token inside the node. The timer of a request only limits the wait for its reply. */
    @Nullable
    Interrupter during(FlowNode node) {
        boolean isRequest = node instanceof SendEventServiceTask task && task.isTriggerable();
        return first(boundaryEvents(node)
                        .filter(event -> !(isRequest && TokenPaths.has(event, TimerEventDefinition.class))))
                .orElseGet(() -> around(node));
    }

    /** Returns what can end a token that enters or leaves the node. The node's own boundary events don't exist then. */
    @Nullable
    Interrupter around(FlowNode node) {
        for (FlowNode inner = node; inner != null; inner = inner.getSubProcess()) {
            Optional<Interrupter> found = inner.equals(node) ? Optional.empty() : first(boundaryEvents(inner));
            if (found.isEmpty() && !hasEndedItsSiblings(inner)) {
                found = eventSubProcesses.computeIfAbsent(
                        inner.getSubProcess() == null ? process : inner.getSubProcess(),
                        scope -> first(TokenPaths.eventSubProcessStarts(scope).stream()));
            }
            if (found.isPresent()) {
                return found.get();
            }
        }
        FlowNode end = endedByOtherBranch.get(node);
        return end == null ? null : new Interrupter(end.getId(), true);
    }

    private static boolean hasEndedItsSiblings(FlowNode node) {
        return node instanceof EventSubProcess scope
                && TokenPaths.starts(scope).stream().allMatch(Bpmn::interrupts);
    }

    private static Stream<? extends FlowNode> boundaryEvents(FlowNode node) {
        return node instanceof Activity activity ? activity.getBoundaryEvents().stream() : Stream.empty();
    }

    private static Optional<Interrupter> first(Stream<? extends FlowNode> events) {
        return events.filter(event -> Bpmn.interrupts(event) && !isThrownInside(event))
                .findFirst()
                .map(event -> new Interrupter(event.getId(), false));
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
