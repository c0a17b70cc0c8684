package io.github.flowablepubsub.operations.timeline;

import com.google.common.base.Strings;
import com.google.common.collect.Lists;
import io.github.flowablepubsub.model.Bpmn;
import io.github.flowablepubsub.operations.Timeline;
import io.github.flowablepubsub.store.InboxSession;
import io.github.flowablepubsub.store.ProgressMapper.Run;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.flowable.bpmn.model.ErrorEventDefinition;
import org.flowable.bpmn.model.EventSubProcess;
import org.flowable.bpmn.model.ExternalWorkerServiceTask;
import org.flowable.bpmn.model.FlowElement;
import org.flowable.bpmn.model.FlowNode;
import org.flowable.bpmn.model.ScriptTask;
import org.flowable.bpmn.model.ServiceTask;
import org.flowable.bpmn.model.StartEvent;
import org.flowable.bpmn.model.Task;
import org.jspecify.annotations.Nullable;

/**
 * Builds the timeline entries for the steps of one process instance that run code, within a transaction.
 *
 * <p>A run was interrupted if it has a delete reason, with two exceptions. The last run of a sequential multi-instance
 * step finishes with the reason {@code MI_END}. An error event sub-process interrupts runs without giving a reason.
 */
final class StepHistory {

    /** The longest time that the engine is assumed to take from ending a run to starting the error's handler. */
    private static final Duration INTERRUPTION_TIME = Duration.ofMinutes(1);

    private final ActivityHistory history;
    private final Map<String, FlowNode> nodes = new HashMap<>();

    StepHistory(ActivityHistory history) {
        this.history = history;
        history.nodes().forEach(node -> nodes.put(node.getId(), node));
    }

    /** Returns one entry for each step and outcome, in the order of their last runs. */
    List<Timeline.Step> read(InboxSession session) {
        String instance = history.instance().id();
        List<String> sequential = history.nodes().stream()
                .filter(StepHistory::isSequential)
                .map(FlowNode::getId)
                .toList();
        return session.progress().steps(history.table(), instance, sequential, hiddenInterruptions()).stream()
                .map(row -> new Timeline.Step(
                        row.last(),
                        instance,
                        row.activity(),
                        row.interrupted(),
                        row.count(),
                        row.first(),
                        isSkippable(nodes.get(row.activity()))))
                .toList();
    }

    /** Returns the ids of the interrupted runs that would count as finished by their delete reason. */
    private Set<String> hiddenInterruptions() {
        Set<String> ids = new HashSet<>();
        List<Run> runs = history.runs();
        for (int i = 0; i < runs.size(); i++) {
            Run run = runs.get(i);
            FlowNode node = nodes.get(run.activity());
            if (node instanceof EventSubProcess handler && catchesErrors(handler)) {
                // If the handler is the first activity of its transaction, no synchronous step was running.
                ids.addAll(runningUntil(
                        run.started(),
                        runs.subList(0, i),
                        step -> isInScopeOf(handler, step) && (waits(step) || !run.firstOfTransaction())));
            } else if (node != null
                    && run.cancelled()
                    && isSequential(node)
                    && waits(node)
                    && hasFlows(node)
                    && !wasLeft(node, run)) {
                // The completion condition of a surrounding sub-process also gives the reason MI_END. It can only
                // interrupt a step that waits.
                ids.add(run.id());
            }
        }
        Instant ended = history.instance().ended();
        if (ended != null) {
            // The handler may belong to a calling instance.
            ids.addAll(runningUntil(ended, runs, step -> waits(step) && hasFlows(step)));
        }
        return ids;
    }

    /**
     * Returns the ids of the runs that ended just before an interruption, with nothing started in between.
     *
     * @param earlier the runs that started before the interruption, oldest first
     * @param affected whether the interruption can have ended a step
     */
    private Set<String> runningUntil(Instant interruption, List<Run> earlier, Predicate<FlowNode> affected) {
        Set<String> ids = new HashSet<>();
        Set<String> executions = new HashSet<>();
        Instant lastStart = null;
        for (Run run : Lists.reverse(earlier)) {
            FlowNode node = nodes.get(run.activity());
            Instant ended = run.ended();
            boolean lastOfExecution = executions.add(run.execution());
            if (lastOfExecution
                    && ended != null
                    && node instanceof Task
                    && affected.test(node)
                    && ended.isAfter(interruption.minus(INTERRUPTION_TIME))) {
                boolean outlastedOthers =
                        lastStart == null || ended.isAfter(lastStart) || (waits(node) && ended.equals(lastStart));
                // In a fast loop, the flow of the previous run can have the same timestamp as the failed run's end.
                boolean threw = lastStart == null && !waits(node);
                if (threw || (outlastedOthers && !wasLeft(node, run))) {
                    ids.add(run.id());
                }
            }
            if (lastStart == null && !Bpmn.isListener(node)) {
                lastStart = run.started();
            }
        }
        return ids;
    }

    private boolean wasLeft(FlowNode node, Run run) {
        Instant ended = run.ended();
        return ended != null && history.wasLeftSince(node, ended);
    }

    private static boolean hasFlows(FlowNode node) {
        return !node.getOutgoingFlows().isEmpty();
    }

    private static boolean catchesErrors(EventSubProcess handler) {
        return handler.getFlowElements().stream()
                .anyMatch(element -> element instanceof StartEvent start
                        && start.getEventDefinitions().stream().anyMatch(ErrorEventDefinition.class::isInstance));
    }

    private static boolean isInScopeOf(EventSubProcess handler, FlowElement step) {
        return Stream.iterate(step, Objects::nonNull, FlowElement::getSubProcess)
                .anyMatch(element -> Objects.equals(element.getSubProcess(), handler.getSubProcess()));
    }

    /** Returns whether a step stays active after the transaction that started it. */
    private static boolean waits(FlowNode step) {
        return step instanceof ExternalWorkerServiceTask || (step instanceof ServiceTask task && task.isTriggerable());
    }

    static boolean isSequential(FlowNode node) {
        return node instanceof Task task
                && task.hasMultiInstanceLoopCharacteristics()
                && task.getLoopCharacteristics().isSequential();
    }

    private static boolean isSkippable(@Nullable FlowNode step) {
        return (step instanceof ServiceTask service && !Strings.isNullOrEmpty(service.getSkipExpression()))
                || (step instanceof ScriptTask script && !Strings.isNullOrEmpty(script.getSkipExpression()));
    }
}
