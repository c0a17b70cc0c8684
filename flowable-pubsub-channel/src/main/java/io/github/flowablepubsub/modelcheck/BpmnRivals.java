package io.github.flowablepubsub.modelcheck;

import com.google.common.collect.Sets;
import io.github.flowablepubsub.modelcheck.Model.Rivals;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.flowable.bpmn.model.Activity;
import org.flowable.bpmn.model.FlowElementsContainer;
import org.flowable.bpmn.model.FlowNode;
import org.flowable.bpmn.model.Process;
import org.flowable.bpmn.model.SubProcess;

/**
 * Finds the receivers of a process that wait for one key side by side: on parallel branches, or as a boundary event or event
 * sub-process beside a receiver in its scope. Only receivers that are reached under any conditions count.
 */
final class BpmnRivals {

    private final Map<FlowNode, Receiver> receivers;
    private final List<Receiver> sameKey;
    private final TokenPaths paths;
    private final Set<Rivals> found = new LinkedHashSet<>();

    private BpmnRivals(Map<FlowNode, Receiver> receivers, List<Receiver> sameKey) {
        this.receivers = receivers;
        this.sameKey = sameKey;
        this.paths = new TokenPaths(WaitKey.of(sameKey.get(0)).variables());
    }

    static List<Rivals> find(Process process, Map<FlowNode, Receiver> receivers) {
        List<Rivals> rivals = new ArrayList<>();
        for (List<Receiver> sameKey : WaitKey.shared(receivers.values())) {
            BpmnRivals search = new BpmnRivals(receivers, sameKey);
            search.inScope(process);
            for (FlowNode node : process.findFlowElementsOfType(FlowNode.class, true)) {
                search.onBranchesOf(node);
                if (node instanceof Activity activity) {
                    search.atBoundaryOf(activity);
                }
                if (node instanceof SubProcess subProcess) {
                    search.inScope(subProcess);
                }
            }
            rivals.addAll(search.found);
        }
        return rivals;
    }

    /** Leaves out the nodes that both branches lead to: they lie behind a join, and so come after the others. */
    private void onBranchesOf(FlowNode fork) {
        List<FlowNode> branches = TokenPaths.parallelSuccessors(fork);
        for (int i = 0; i < branches.size(); i++) {
            for (FlowNode other : branches.subList(i + 1, branches.size())) {
                FlowNode one = branches.get(i);
                pair(
                        Sets.difference(paths.alwaysReached(one), TokenPaths.everReached(other, fork)),
                        Sets.difference(paths.alwaysReached(other), TokenPaths.everReached(one, fork)));
            }
        }
    }

    private void atBoundaryOf(Activity activity) {
        pair(activity.getBoundaryEvents(), paths.waitingAt(activity));
    }

    private void inScope(FlowElementsContainer scope) {
        pair(TokenPaths.eventSubProcessStarts(scope), paths.waitingInside(scope));
    }

    private void pair(Collection<? extends FlowNode> some, Collection<? extends FlowNode> others) {
        for (int one : positions(some)) {
            for (int other : positions(others)) {
                if (one != other) {
                    found.add(new Rivals(sameKey.get(Math.min(one, other)), sameKey.get(Math.max(one, other))));
                }
            }
        }
    }

    /** Returns the places in {@link #sameKey} of those nodes that wait for the key. */
    private List<Integer> positions(Collection<? extends FlowNode> nodes) {
        return nodes.stream()
                .map(node -> sameKey.indexOf(receivers.get(node)))
                .filter(position -> position >= 0)
                .sorted()
                .toList();
    }
}
