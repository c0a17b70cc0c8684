package io.github.flowablepubsub.operations.timeline;

import com.google.common.base.Suppliers;
import com.google.common.collect.Iterables;
import com.google.common.collect.ListMultimap;
import com.google.common.collect.Multimaps;
import io.github.flowablepubsub.inbox.WaitingInstance;
import io.github.flowablepubsub.operations.LoopItem;
import io.github.flowablepubsub.operations.Timeline;
import io.github.flowablepubsub.operations.instances.VariableText;
import io.github.flowablepubsub.store.InboxSession;
import io.github.flowablepubsub.store.ProgressMapper.Run;
import io.github.flowablepubsub.store.VariableMapper.VariableRow;
import io.github.flowablepubsub.support.Texts;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.flowable.bpmn.model.Activity;
import org.flowable.bpmn.model.FlowElement;
import org.flowable.bpmn.model.MultiInstanceLoopCharacteristics;
import org.flowable.bpmn.model.StartEvent;
import org.flowable.bpmn.model.SubProcess;
import org.flowable.engine.impl.cfg.ProcessEngineConfigurationImpl;
import org.flowable.engine.impl.util.CommandContextUtil;
import org.jspecify.annotations.Nullable;

/**
 * Finds the item of a multi-instance activity to which an execution belongs, within a transaction. Flowable gives each
 * item an execution, whose local variables hold its index and its element.
 */
final class LoopItems {
    private static final int MAX_VALUE = 100;

    private final ProcessEngineConfigurationImpl engine = CommandContextUtil.getProcessEngineConfiguration();
    private final InboxSession session;
    private final Supplier<Set<String>> keys;
    private final Set<String> indexVariables = new HashSet<>();
    private final Set<String> elementVariables = new HashSet<>();

    /** The parents of the executions that have started a multi-instance sub-process, even if those are gone. */
    private final Map<String, String> recordedParents = new HashMap<>();

    /**
     * Prepares to name the items of these instances.
     *
     * @param keys returns the keys by which an item may be named
     */
    LoopItems(InboxSession session, List<ActivityHistory> histories, Supplier<Set<String>> keys) {
        this.session = session;
        this.keys = Suppliers.memoize(keys::get);
        for (ActivityHistory history : histories) {
            for (Activity activity : Iterables.filter(history.nodes(), Activity.class)) {
                MultiInstanceLoopCharacteristics loop = activity.getLoopCharacteristics();
                if (loop != null) {
                    indexVariables.add(Objects.requireNonNullElse(loop.getElementIndexVariable(), "loopCounter"));
                    Stream.ofNullable(loop.getElementVariable()).forEach(elementVariables::add);
                    if (activity instanceof SubProcess subProcess) {
                        pairRuns(history, subProcess);
                    }
                }
            }
        }
    }

    /** Returns the keys of a timeline's messages and waits, except those of the whole order. */
    static Set<String> keysOf(
            List<Timeline.Entry> entries, List<WaitingInstance> waits, List<Timeline.Instance> instances) {
        Set<String> keys = new HashSet<>();
        Iterables.filter(entries, Timeline.Received.class)
                .forEach(message -> Stream.ofNullable(message.correlationKey()).forEach(keys::add));
        waits.forEach(wait -> Stream.ofNullable(wait.correlationKey()).forEach(keys::add));
        for (Timeline.Instance instance : instances) {
            if (instance.caller() == null) {
                keys.remove(instance.businessKey());
                keys.remove(instance.correlationKey());
            }
        }
        return keys;
    }

    /**
     * The history has no parents of executions. But Flowable runs the items' start events in the sequence in which it
     * has begun the items, unless jobs come between.
     */
    private void pairRuns(ActivityHistory history, SubProcess subProcess) {
        StartEvent start = Iterables.getFirst(Iterables.filter(subProcess.getFlowElements(), StartEvent.class), null);
        if (start == null || start.isAsynchronous() || (subProcess.isAsynchronous() && subProcess.isNotExclusive())) {
            return;
        }
        List<String> items = executionsAt(history, subProcess);
        List<String> tokens = executionsAt(history, start);
        for (int i = 0; items.size() == tokens.size() && i < items.size(); i++) {
            recordedParents.put(tokens.get(i), items.get(i));
        }
    }

    private static List<String> executionsAt(ActivityHistory history, FlowElement element) {
        return history.runs().stream()
                .filter(run -> run.activity().equals(element.getId()))
                .map(Run::execution)
                .toList();
    }

    /** Returns the innermost item of each job, by job id. Leaves out the jobs whose item is not known. */
    Map<String, LoopItem> ofJobs(List<String> jobs) {
        Map<String, LoopItem> found = new HashMap<>();
        if (!indexVariables.isEmpty() && !jobs.isEmpty()) {
            var rows = session.variables().executionsOfJobs(jobs);
            Map<String, LoopItem> items =
                    of(rows.stream().map(row -> row.execution()).toList());
            rows.forEach(row -> found.compute(row.job(), (job, none) -> items.get(row.execution())));
        }
        return found;
    }

    /** Returns the innermost item of each execution, by execution id. Leaves out those whose item is not known. */
    Map<String, LoopItem> of(Collection<String> executions) {
        Map<String, LoopItem> found = new HashMap<>();
        if (indexVariables.isEmpty() || executions.isEmpty()) {
            return found;
        }
        Map<String, String> parents = new HashMap<>(recordedParents);
        Set<String> scopes = new HashSet<>(executions);
        List<String> level = List.copyOf(scopes);
        while (!level.isEmpty()) {
            session.progress()
                    .executionsById(level)
                    .forEach(row -> parents.compute(row.id(), (id, old) -> row.parent()));
            List<String> above = new ArrayList<>();
            for (String execution : level) {
                String parent = parents.get(execution);
                if (parent != null && scopes.add(parent)) {
                    above.add(parent);
                }
            }
            level = above;
        }
        ListMultimap<String, VariableRow> running = variablesOf(scopes, false);
        scopes.removeAll(running.keySet());
        ListMultimap<String, VariableRow> ended = variablesOf(engine.isDbHistoryUsed() ? scopes : Set.of(), true);
        for (String execution : executions) {
            Stream.iterate(execution, Objects::nonNull, parents::get)
                    .map(scope -> running.containsKey(scope) ? running.get(scope) : ended.get(scope))
                    .flatMap(variables -> Stream.ofNullable(item(variables)))
                    .findFirst()
                    .ifPresent(item -> found.put(execution, item));
        }
        return found;
    }

    private ListMultimap<String, VariableRow> variablesOf(Set<String> executions, boolean history) {
        List<VariableRow> rows =
                executions.isEmpty() ? List.of() : session.variables().localTo(executions, history);
        return Multimaps.index(rows, row -> Objects.requireNonNull(row.execution()));
    }

    /** Returns null if these are not the variables of an item's execution. */
    private @Nullable LoopItem item(List<VariableRow> variables) {
        VariableRow index = Iterables.find(variables, row -> indexVariables.contains(row.name()), null);
        if (index == null || index.number() == null) {
            return null;
        }
        VariableRow element = Iterables.find(variables, row -> elementVariables.contains(row.name()), null);
        String value = element == null ? null : text(element);
        List<String> ownKeys = value != null && keys.get().contains(value)
                ? List.of(value)
                : variables.stream()
                        .filter(row -> !row.equals(index))
                        .flatMap(row -> Stream.ofNullable(text(row)))
                        .filter(keys.get()::contains)
                        .distinct()
                        .toList();
        return new LoopItem(
                index.number() + 1,
                ownKeys.size() == 1 ? ownKeys.get(0) : null,
                element == null || value == null ? null : element.name(),
                value == null ? null : Texts.storable(value, MAX_VALUE));
    }

    private @Nullable String text(VariableRow row) {
        return VariableText.of(row, engine.getVariableTypes());
    }
}
