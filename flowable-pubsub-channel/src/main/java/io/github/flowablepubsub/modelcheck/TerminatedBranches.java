package io.github.flowablepubsub.modelcheck;

import io.github.flowablepubsub.model.Bpmn;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.flowable.bpmn.model.BoundaryEvent;
import org.flowable.bpmn.model.CancelEventDefinition;
import org.flowable.bpmn.model.EndEvent;
import org.flowable.bpmn.model.ErrorEventDefinition;
import org.flowable.bpmn.model.FlowElementsContainer;
import org.flowable.bpmn.model.FlowNode;
import org.flowable.bpmn.model.Gateway;
import org.flowable.bpmn.model.InclusiveGateway;
import org.flowable.bpmn.model.ParallelGateway;
import org.flowable.bpmn.model.Process;
import org.flowable.bpmn.model.SubProcess;
import org.flowable.bpmn.model.TerminateEventDefinition;
import org.flowable.bpmn.model.TimerEventDefinition;

/** Finds the elements at which a token can be when another token reaches a terminate, error or cancel end event. */
final class TerminatedBranches {

    private final Map<FlowNode, FlowNode> endEvents = new HashMap<>();

    /** The elements that lead to such an end event. Branches without one need no search. */
    private final Set<FlowNode> mayEnd;

    private TerminatedBranches(List<FlowNode> nodes) {
        mayEnd = TokenPaths.leadingTo(TerminatedBranches::endsOthers, nodes, TokenPaths::following);
    }

    /** Returns one such end event for each of these elements. */
    static Map<FlowNode, FlowNode> find(Process process, List<FlowNode> nodes) {
        TerminatedBranches search = new TerminatedBranches(nodes);
        if (!search.mayEnd.isEmpty()) {
            nodes.forEach(node -> search.addBranchesOf(node, process));
        }
        return search.endEvents;
    }

    private void addBranchesOf(FlowNode node, Process process) {
        if (forks(node)) {
            addRaces(
                    node,
                    TokenPaths.flows(node).stream().map(TokenPaths::target).toList());
        }
        if (Bpmn.isNonInterrupting(node)) {
            FlowNode fork = node instanceof BoundaryEvent ? node : node.getSubProcess();
            FlowElementsContainer scope = fork.getSubProcess() == null ? process : fork.getSubProcess();
            List<FlowNode> others = node instanceof BoundaryEvent boundary
                    ? Stream.<FlowNode>ofNullable(boundary.getAttachedToRef()).toList()
                    : entries(scope).stream()
                            .filter(start -> !start.equals(node))
                            .toList();
            addRace(fork, List.of(node), others);
            if (!TokenPaths.has(node, TimerEventDefinition.class)) {
                addRepeated(fork, List.of(node));
            }
        }
        if (node instanceof SubProcess scope
                && scope.getLoopCharacteristics() != null
                && !scope.getLoopCharacteristics().isSequential()) {
            addRepeated(scope, entries(scope));
        }
    }

    /** Compares the halves of a fork's branches, because comparing each pair would take quadratic time. */
    private void addRaces(FlowNode fork, List<FlowNode> branches) {
        if (branches.size() > 1) {
            List<FlowNode> some = branches.subList(0, branches.size() / 2);
            List<FlowNode> others = branches.subList(some.size(), branches.size());
            addRace(fork, some, others);
            addRaces(fork, some);
            addRaces(fork, others);
        }
    }

    /** Adds branches that run beside others, up to the joins at which they wait for each other. */
    private void addRace(FlowNode fork, List<FlowNode> some, List<FlowNode> others) {
        if (Stream.concat(some.stream(), others.stream()).noneMatch(mayEnd::contains)) {
            return;
        }
        Set<FlowNode> common = reach(some, fork::equals);
        common.retainAll(reach(others, fork::equals));
        Predicate<FlowNode> stop = node -> node.equals(fork) || (TokenPaths.isJoin(node) && common.contains(node));
        Set<FlowNode> ofSome = reach(some, stop);
        Set<FlowNode> ofOthers = reach(others, stop);
        add(fork, ofSome, ofOthers);
        add(fork, ofOthers, ofSome);
    }

    /** Adds a branch that several tokens take at once. */
    private void addRepeated(FlowNode fork, List<FlowNode> branch) {
        if (branch.stream().anyMatch(mayEnd::contains)) {
            Set<FlowNode> passed = reach(branch, fork::equals);
            add(fork, passed, passed);
        }
    }

    private void add(FlowNode fork, Set<FlowNode> branch, Set<FlowNode> others) {
        others.stream()
                .filter(end -> endsOthers(end) && endsAllBranches((EndEvent) end, fork))
                .findFirst()
                .ifPresent(end -> branch.forEach(node -> endEvents.putIfAbsent(node, end)));
    }

    private static Set<FlowNode> reach(List<FlowNode> roots, Predicate<FlowNode> stop) {
        Set<FlowNode> reached = new LinkedHashSet<>();
        Deque<FlowNode> open = new ArrayDeque<>();
        // A non-interrupting boundary event is both the fork and the root of its branch.
        roots.stream()
                .filter(root -> root instanceof BoundaryEvent || !stop.test(root))
                .forEach(open::add);
        while (!open.isEmpty()) {
            FlowNode node = open.remove();
            if (reached.add(node)) {
                TokenPaths.following(node).stream().filter(stop.negate()).forEach(open::add);
            }
        }
        return reached;
    }

    /** Returns whether the end event ends the scope in which the fork has started its branches. */
    private static boolean endsAllBranches(EndEvent end, FlowNode fork) {
        TerminateEventDefinition terminate =
                end.getEventDefinitions().get(0) instanceof TerminateEventDefinition definition ? definition : null;
        boolean isError = TokenPaths.has(end, ErrorEventDefinition.class);
        if (terminate != null && terminate.isTerminateAll()) {
            return true;
        }
        boolean endsLoop = terminate != null && terminate.isTerminateMultiInstance();
        for (SubProcess scope = end.getSubProcess();
                scope != null && !scope.equals(fork.getSubProcess());
                scope = scope.getSubProcess()) {
            if (isError ? catchesError(scope) : !endsLoop || scope.getLoopCharacteristics() != null) {
                return scope.equals(fork) && (isError || endsLoop);
            }
        }
        return true;
    }

    private static boolean catchesError(SubProcess scope) {
        return Stream.concat(scope.getBoundaryEvents().stream(), TokenPaths.eventSubProcessStarts(scope).stream())
                .anyMatch(event -> TokenPaths.has(event, ErrorEventDefinition.class));
    }

    private static boolean endsOthers(FlowNode node) {
        return node instanceof EndEvent
                && Stream.of(TerminateEventDefinition.class, ErrorEventDefinition.class, CancelEventDefinition.class)
                        .anyMatch(definition -> TokenPaths.has(node, definition));
    }

    /** The conditional flows that leave an activity may exclude each other, so one flow must be taken always. */
    private static boolean forks(FlowNode node) {
        return node.getOutgoingFlows().size() > 1
                && (node instanceof Gateway
                        ? node instanceof ParallelGateway || node instanceof InclusiveGateway
                        : node.getOutgoingFlows().stream().anyMatch(flow -> TokenPaths.isAlwaysTaken(node, flow)));
    }

    /** Returns the start events of the branches that can run side by side in a scope. */
    private static List<FlowNode> entries(FlowElementsContainer scope) {
        return Stream.concat(
                        TokenPaths.starts(scope).stream(),
                        TokenPaths.eventSubProcessStarts(scope).stream().filter(Bpmn::isNonInterrupting))
                .toList();
    }
}
