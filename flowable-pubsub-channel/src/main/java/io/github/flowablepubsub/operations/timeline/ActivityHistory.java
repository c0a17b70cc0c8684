package io.github.flowablepubsub.operations.timeline;

import com.google.common.collect.ListMultimap;
import com.google.common.collect.Lists;
import com.google.common.collect.Multimaps;
import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.model.Bpmn;
import io.github.flowablepubsub.model.definitions.Definitions;
import io.github.flowablepubsub.operations.Timeline;
import io.github.flowablepubsub.store.InboxSession;
import io.github.flowablepubsub.store.InstanceMapper.InstanceRow;
import io.github.flowablepubsub.store.ProgressMapper.ActivityTable;
import io.github.flowablepubsub.store.ProgressMapper.Run;
import io.github.flowablepubsub.support.version.BpmnElements;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.flowable.bpmn.model.Activity;
import org.flowable.bpmn.model.Event;
import org.flowable.bpmn.model.FlowNode;
import org.flowable.bpmn.model.SequenceFlow;
import org.flowable.bpmn.model.TimerEventDefinition;
import org.flowable.bpmn.model.UserTask;

/**
 * Reads from the engine's history whether the recent activities of one process instance were completed or interrupted.
 * Empty for a CMMN case.
 */
@Internal
public final class ActivityHistory {
    private static final int MAX_RUNS = 2000;

    private final InstanceRow instance;
    private final List<FlowNode> nodes;
    private final ActivityTable table;
    private final List<Run> allRuns;

    /** The activity instances ("runs") of each activity and sequence flow, oldest first. */
    private final ListMultimap<String, Run> runs;

    ActivityHistory(InboxSession session, Definitions definitions, InstanceRow instance) {
        this.instance = instance;
        this.nodes = definitions
                .process(instance.definition())
                .map(process -> process.findFlowElementsOfType(FlowNode.class))
                .orElse(List.of());
        this.table = instance.ended() == null ? ActivityTable.ACT_RU_ACTINST : ActivityTable.ACT_HI_ACTINST;
        this.allRuns = readRuns(session);
        this.runs = Multimaps.index(allRuns, Run::activity);
    }

    InstanceRow instance() {
        return instance;
    }

    List<FlowNode> nodes() {
        return nodes;
    }

    ActivityTable table() {
        return table;
    }

    /** Queries what {@link #runs} would return now. */
    List<Run> readRuns(InboxSession session) {
        return Lists.reverse(session.progress().runs(table, instance.id(), MAX_RUNS));
    }

    /** Returns the recent runs of all activities and sequence flows, oldest first. */
    List<Run> runs() {
        return allRuns;
    }

    /**
     * Returns a timeline entry for each firing of a timer event, or each completion of a user task. Returns an empty
     * list for other BPMN elements.
     */
    List<? extends Timeline.Entry> entries(FlowNode node) {
        if (node instanceof UserTask) {
            return completions(node)
                    .map(at -> new Timeline.Completed(at, instance.id(), node.getId()))
                    .toList();
        } else if (node instanceof Event event
                && event.getEventDefinitions().stream().anyMatch(TimerEventDefinition.class::isInstance)) {
            return completions(node)
                    .map(at -> new Timeline.Fired(at, instance.id(), node.getId()))
                    .toList();
        }
        return List.of();
    }

    /** Returns the BPMN element's activity instances that were interrupted instead of completed, oldest first. */
    List<Run> interrupted(FlowNode node) {
        return ended(node).filter(run -> !wasCompleted(node, run)).toList();
    }

    Stream<Instant> completions(FlowNode node) {
        if (Bpmn.isListener(node)) {
            // A non-interrupting event can fire many times in one activity instance. Each firing takes all outgoing
            // flows, so count how often the first flow was taken.
            return node.getOutgoingFlows().stream().limit(1).flatMap(this::taken);
        }
        return ended(node).filter(run -> wasCompleted(node, run)).map(run -> Objects.requireNonNull(run.ended()));
    }

    private Stream<Run> ended(FlowNode node) {
        return runs.get(node.getId()).stream().filter(run -> run.ended() != null);
    }

    /**
     * Returns whether an activity instance has completed normally. The engine records no delete reason for some
     * interruptions, such as by an error, so this also checks that an outgoing flow was taken, if there is one.
     */
    private boolean wasCompleted(FlowNode node, Run run) {
        if (run.cancelled()) {
            return false;
        } else if (node.getOutgoingFlows().isEmpty()) {
            Timeline.Status status = Timeline.Status.valueOf(instance.status());
            return !Bpmn.isListener(node)
                    && status != Timeline.Status.CANCELLED
                    && status != Timeline.Status.TERMINATED;
        }
        // In a multi-instance activity only the last instance takes the outgoing flows, so the other instances count as
        // completed without a taken flow.
        boolean outlived = node instanceof Activity activity
                && activity.hasMultiInstanceLoopCharacteristics()
                && runs.get(node.getId()).stream().anyMatch(other -> other.ended() == null || other.cancelled());
        return outlived || wasLeftSince(node, run.started());
    }

    boolean wasLeftSince(FlowNode node, Instant time) {
        return node.getOutgoingFlows().stream().flatMap(this::taken).anyMatch(at -> !at.isBefore(time));
    }

    private Stream<Instant> taken(SequenceFlow flow) {
        return BpmnElements.recordedIds(flow)
                .flatMap(id -> runs.get(id).stream())
                .map(Run::started);
    }
}
