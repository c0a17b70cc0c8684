package io.github.flowablepubsub.operations.timeline;

import com.google.common.collect.ImmutableMultiset;
import com.google.common.collect.Lists;
import com.google.common.collect.Multiset;
import io.github.flowablepubsub.operations.Timeline;
import io.github.flowablepubsub.store.InboxSession;
import io.github.flowablepubsub.store.ProgressMapper.Run;
import io.github.flowablepubsub.support.version.BpmnElements;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import org.flowable.bpmn.model.Activity;
import org.flowable.bpmn.model.FlowNode;
import org.flowable.bpmn.model.SubProcess;
import org.jspecify.annotations.Nullable;

/**
 * Finds the asynchronous steps of one process instance whose jobs were deleted before they ran, within a transaction.
 *
 * <p>Flowable records the sequence flow into such a step when it creates the job, and the step only when the job
 * commits. A deleted job therefore leaves a flow as the last record of its execution.
 */
final class DroppedSteps {
    private final ActivityHistory history;

    /** The target of each sequence flow, by the id under which the flow is recorded. */
    private final Map<String, String> targets = new HashMap<>();

    private final Map<String, FlowNode> nodes = new HashMap<>();

    DroppedSteps(ActivityHistory history) {
        this.history = history;
        for (FlowNode node : history.nodes()) {
            nodes.put(node.getId(), node);
            node.getIncomingFlows().stream()
                    .flatMap(BpmnElements::recordedIds)
                    .forEach(flow -> targets.put(flow, node.getId()));
        }
    }

    /** A step, and the executions that lack their run. Those are empty if the history can't tell them from others. */
    record Dropped(Timeline.DroppedStep step, List<String> executions) {}

    /** Returns each such step once. The history must have all activities and flows that have run. */
    @SuppressWarnings("MixedMutabilityReturnType")
    List<Dropped> read(InboxSession session) {
        List<Run> suspects = unansweredFlows(history.runs());
        if (suspects.isEmpty()) {
            return List.of();
        }
        String instance = history.instance().id();
        Map<String, Long> jobs = new HashMap<>();
        List<Run> runs = history.runs();
        if (history.instance().ended() == null) {
            session.progress().continuationJobCounts(instance).forEach(row -> jobs.put(row.activity(), row.count()));
            // A job that has finished since the history was read is in neither result, so read the history again.
            runs = history.readRuns(session);
            suspects.retainAll(unansweredFlows(runs));
        }
        Multiset<String> reached = reached(runs);
        Multiset<String> ran = ImmutableMultiset.copyOf(Lists.transform(runs, Run::activity));
        if (!fitsModel(reached, ran.elementSet())) {
            return List.of();
        }
        List<Dropped> dropped = new ArrayList<>();
        for (FlowNode node : history.nodes()) {
            String step = node.getId();
            List<Run> flows = suspects.stream()
                    .filter(flow -> step.equals(targets.get(flow.activity())))
                    .toList();
            // A migration can run a pending step in a new execution, which leaves the old one's flow unanswered.
            long count = Math.min(flows.size(), reached.count(step) - ran.count(step)) - jobs.getOrDefault(step, 0L);
            if (count > 0) {
                Instant last = flows.get(flows.size() - 1).started();
                dropped.add(new Dropped(
                        new Timeline.DroppedStep(last, instance, step, count, List.of()),
                        withoutJob(session, flows, count)));
            }
        }
        return dropped;
    }

    private static List<String> withoutJob(InboxSession session, List<Run> flows, long count) {
        List<String> executions = new ArrayList<>(Lists.transform(flows, Run::execution));
        if (executions.size() > count) {
            // The others still have their jobs, and so their executions.
            session.progress().executionsById(List.copyOf(executions)).forEach(row -> executions.remove(row.id()));
        }
        return executions.size() == count ? executions : List.of();
    }

    /** Returns the flows into an asynchronous step after which their execution has recorded nothing later. */
    private List<Run> unansweredFlows(List<Run> runs) {
        // Runs of one millisecond have no reliable order, so each of them may be the last.
        Map<String, Instant> lastStarts = new HashMap<>();
        runs.forEach(run -> lastStarts.put(run.execution(), run.started()));
        return runs.stream()
                .filter(run -> run.started().equals(lastStarts.get(run.execution())))
                .filter(run -> isSingleJob(nodes.get(targets.get(run.activity()))))
                .collect(Collectors.toCollection(ArrayList::new));
    }

    /**
     * Returns whether each token that arrives creates one job in its own execution. A sub-process and a multi-instance
     * activity get new executions, and the history does not say how many items the latter had.
     */
    private static boolean isSingleJob(@Nullable FlowNode node) {
        return node instanceof Activity activity
                && activity.isAsynchronous()
                && !activity.hasMultiInstanceLoopCharacteristics()
                && !(activity instanceof SubProcess);
    }

    private Multiset<String> reached(List<Run> runs) {
        return runs.stream()
                .map(run -> targets.get(run.activity()))
                .filter(Objects::nonNull)
                .collect(ImmutableMultiset.toImmutableMultiset());
    }

    /**
     * Returns whether the current model explains everything that has run. After a migration it may not, and a recorded
     * flow may then have led somewhere else.
     */
    private boolean fitsModel(Multiset<String> reached, Collection<String> recorded) {
        return recorded.stream().filter(id -> !targets.containsKey(id)).allMatch(id -> {
            FlowNode node = nodes.get(id);
            return node != null && (node.getIncomingFlows().isEmpty() || reached.contains(id));
        });
    }
}
