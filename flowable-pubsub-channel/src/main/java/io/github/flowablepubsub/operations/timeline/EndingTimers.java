package io.github.flowablepubsub.operations.timeline;

import com.google.common.collect.Lists;
import io.github.flowablepubsub.inbox.WaitingInstance;
import io.github.flowablepubsub.model.definitions.Definitions;
import io.github.flowablepubsub.model.timers.InterruptedWaits;
import io.github.flowablepubsub.operations.instances.WaitQuery;
import io.github.flowablepubsub.store.ProgressMapper;
import io.github.flowablepubsub.store.ProgressMapper.ExecutionRow;
import io.github.flowablepubsub.store.ProgressMapper.TimerRow;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the timers that would end waits, within a transaction. It follows the execution tree, because each token at an
 * activity may have timers of its own.
 */
final class EndingTimers {
    private final Definitions definitions;
    private final Map<String, ExecutionRow> tokensByWait = new HashMap<>();

    /** The waiting executions and their ancestors, including those in calling instances, by id. */
    private final Map<String, ExecutionRow> executions = new HashMap<>();

    private final List<TimerRow> timers;

    EndingTimers(ProgressMapper mapper, Definitions definitions, List<WaitingInstance> waits) {
        this.definitions = definitions;
        List<ExecutionRow> level = waits.isEmpty()
                ? List.of()
                : mapper.waitingExecutions(Lists.transform(waits, WaitingInstance::subscription));
        level.forEach(token -> tokensByWait.put(Objects.requireNonNull(token.subscription()), token));
        while (!level.isEmpty()) {
            level.forEach(execution -> executions.put(execution.id(), execution));
            List<String> parents = level.stream()
                    .map(ExecutionRow::parent)
                    .filter(parent -> parent != null && !executions.containsKey(parent))
                    .distinct()
                    .toList();
            level = parents.isEmpty() ? List.of() : mapper.executionsById(parents);
        }
        this.timers = executions.isEmpty() ? List.of() : mapper.timersBelow(executions.keySet());
    }

    /** Returns the next timer that would end a wait; null if there is none, and for a case. */
    WaitingInstance.@Nullable EndingTimer of(WaitingInstance wait) {
        ExecutionRow token = tokensByWait.get(wait.subscription());
        if (token == null) {
            return null;
        }
        List<String> scopes = Stream.iterate(token, Objects::nonNull, child -> executions.get(child.parent()))
                .map(ExecutionRow::id)
                .toList();
        return timers.stream()
                .filter(timer -> scopes.contains(timer.parent()) && ends(timer, wait, token))
                .findFirst()
                .map(timer -> new WaitingInstance.EndingTimer(
                        timer.activity(),
                        definitions.activityName(timer.definition(), timer.activity()),
                        timer.due(),
                        !timer.due().isAfter(WaitQuery.now())))
                .orElse(null);
    }

    private boolean ends(TimerRow timer, WaitingInstance wait, ExecutionRow token) {
        return InterruptedWaits.ends(
                timer.definition(),
                timer.activity(),
                wait.activity(),
                timer.parent().equals(token.parent()));
    }
}
