package io.github.flowablepubsub.modelcheck;

import static com.google.common.base.Strings.isNullOrEmpty;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.flowable.bpmn.model.Activity;
import org.flowable.bpmn.model.EventGateway;
import org.flowable.bpmn.model.EventSubProcess;
import org.flowable.bpmn.model.ExclusiveGateway;
import org.flowable.bpmn.model.FlowElementsContainer;
import org.flowable.bpmn.model.FlowNode;
import org.flowable.bpmn.model.Gateway;
import org.flowable.bpmn.model.ParallelGateway;
import org.flowable.bpmn.model.SequenceFlow;
import org.flowable.bpmn.model.StartEvent;
import org.flowable.bpmn.model.SubProcess;

/** Follows the sequence flows of a process, as far as the variables of one correlation key keep their values. */
final class TokenPaths {

    private final Set<String> variables;
    private final Map<FlowNode, Set<FlowNode>> alwaysReached = new HashMap<>();

    TokenPaths(Set<String> variables) {
        this.variables = variables;
    }

    /** Returns the nodes that a token passes from this one on, whatever the conditions are. It may miss some in a loop. */
    Set<FlowNode> alwaysReached(FlowNode node) {
        Set<FlowNode> known = alwaysReached.putIfAbsent(node, Set.of()); // the empty set ends a loop
        if (known != null) {
            return known;
        }
        Set<FlowNode> reached = waitingAt(node);
        if (node instanceof EventGateway) {
            reached.addAll(successors(node)); // an event gateway waits for all its events at once
        } else if (!Assignments.mayChange(node, variables)) {
            reached.addAll(alwaysAfter(node));
        }
        alwaysReached.put(node, reached);
        return reached;
    }

    private Set<FlowNode> alwaysAfter(FlowNode node) {
        List<FlowNode> taken = parallelSuccessors(node);
        if (taken.isEmpty()) {
            return onEachPath(successors(node));
        }
        Set<FlowNode> reached = new HashSet<>();
        taken.forEach(next -> reached.addAll(alwaysReached(next)));
        return reached;
    }

    private Set<FlowNode> onEachPath(List<FlowNode> alternatives) {
        Set<FlowNode> common = new HashSet<>(alternatives.isEmpty() ? Set.of() : alwaysReached(alternatives.get(0)));
        alternatives.forEach(alternative -> common.retainAll(alwaysReached(alternative)));
        return common;
    }

    /** Returns the nodes that can hold a subscription while a token is at this one: itself, its boundary events and its content. */
    Set<FlowNode> waitingAt(FlowNode node) {
        Set<FlowNode> waiting = new HashSet<>();
        if (Assignments.mayChangeOnEntry(node, variables)) {
            return waiting;
        }
        waiting.add(node);
        if (node instanceof Activity activity) {
            waiting.addAll(activity.getBoundaryEvents());
        }
        if (node instanceof SubProcess subProcess) {
            waiting.addAll(waitingInside(subProcess));
        }
        return waiting;
    }

    /** Returns the nodes of a process or sub-process that each of its runs subscribes or passes. */
    Set<FlowNode> waitingInside(FlowElementsContainer scope) {
        Set<FlowNode> waiting = onEachPath(starts(scope).toList());
        waiting.addAll(eventSubProcessStarts(scope));
        return waiting;
    }

    static List<FlowNode> eventSubProcessStarts(FlowElementsContainer scope) {
        return scope.getFlowElements().stream()
                .filter(EventSubProcess.class::isInstance)
                .flatMap(eventSubProcess -> starts((EventSubProcess) eventSubProcess))
                .toList();
    }

    private static Stream<FlowNode> starts(FlowElementsContainer scope) {
        return scope.getFlowElements().stream()
                .filter(StartEvent.class::isInstance)
                .map(FlowNode.class::cast);
    }

    /** Returns the successors that each get a token when one leaves the node. */
    static List<FlowNode> parallelSuccessors(FlowNode node) {
        if (node instanceof ExclusiveGateway || node instanceof EventGateway) {
            return List.of();
        }
        String defaultFlow = node instanceof Gateway gateway
                ? gateway.getDefaultFlow()
                : node instanceof Activity activity ? activity.getDefaultFlow() : null;
        return targets(node.getOutgoingFlows().stream()
                .filter(flow -> node instanceof ParallelGateway // it ignores conditions
                        || (isNullOrEmpty(flow.getConditionExpression())
                                && (defaultFlow == null || !defaultFlow.equals(flow.getId())))));
    }

    /** Returns the nodes that a token may reach from the first one, under some conditions, before it returns to the fork. */
    static Set<FlowNode> everReached(FlowNode first, FlowNode fork) {
        Set<FlowNode> reached = new HashSet<>();
        Deque<FlowNode> open = new ArrayDeque<>(List.of(first));
        while (!open.isEmpty()) {
            FlowNode node = open.pop();
            if (!node.equals(fork) && reached.add(node)) {
                open.addAll(successors(node));
                if (node instanceof Activity activity) {
                    open.addAll(activity.getBoundaryEvents());
                }
                if (node instanceof SubProcess subProcess) {
                    open.addAll(starts(subProcess).toList());
                    open.addAll(eventSubProcessStarts(subProcess));
                }
            }
        }
        return reached;
    }

    private static List<FlowNode> successors(FlowNode node) {
        return targets(node.getOutgoingFlows().stream());
    }

    private static List<FlowNode> targets(Stream<SequenceFlow> flows) {
        return flows.map(SequenceFlow::getTargetFlowElement)
                .filter(FlowNode.class::isInstance)
                .map(FlowNode.class::cast)
                .toList();
    }
}
