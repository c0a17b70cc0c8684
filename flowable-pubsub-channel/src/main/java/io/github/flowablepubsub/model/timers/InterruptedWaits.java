package io.github.flowablepubsub.model.timers;

import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.model.Bpmn;
import io.github.flowablepubsub.model.definitions.Definitions;
import io.github.flowablepubsub.model.definitions.StoredProcesses;
import io.github.flowablepubsub.model.timers.ProcessTimers.Ended;
import io.github.flowablepubsub.store.TimerMapper;
import io.github.flowablepubsub.store.TimerMapper.DueTimer;
import io.github.flowablepubsub.store.TimerMapper.Token;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.flowable.bpmn.model.Process;
import org.flowable.engine.impl.persistence.entity.ExecutionEntity;
import org.flowable.engine.impl.util.CommandContextUtil;
import org.jspecify.annotations.Nullable;

/** Finds the waits that a timer ends when it fires. Needs a command context. */
@Internal
public final class InterruptedWaits {

    private InterruptedWaits() {}

    /**
     * Returns a timer with its waits; empty if the timer is gone. The waits cost one query, or none if the model has no
     * wanted wait for this timer to end. They may include unwanted ones.
     */
    public static Optional<Deadline> of(DueTimer timer, WantedWaits wanted, TimerMapper mapper) {
        if (timer.ofCase()) {
            return Optional.ofNullable(Definitions.hasCases() ? CaseTimers.find(timer.token(), wanted, mapper) : null);
        }
        ExecutionEntity execution =
                CommandContextUtil.getExecutionEntityManager().findById(timer.token());
        if (execution == null || execution.getActivityId() == null) {
            return Optional.empty();
        }
        return StoredProcesses.process(execution.getProcessDefinitionId())
                .map(process -> new Deadline(
                        Objects.requireNonNullElse(
                                execution.getRootProcessInstanceId(), execution.getProcessInstanceId()),
                        execution.getActivityId(),
                        Bpmn.name(process.getFlowElement(execution.getActivityId(), true)),
                        execution.getStartTime() == null
                                ? timer.due()
                                : execution.getStartTime().toInstant(),
                        waits(execution, process, wanted, mapper)));
    }

    private static List<Token> waits(ExecutionEntity timer, Process process, WantedWaits wanted, TimerMapper mapper) {
        Ended ended = ProcessTimers.of(process).byTimer().get(timer.getActivityId());
        String scope = timer.getParentId();
        if (ended == null || scope == null || !mayHave(wanted, ended, process)) {
            return List.of();
        }
        String searched =
                switch (ended.reach()) {
                    case ROOT -> timer.getRootProcessInstanceId();
                    case INSTANCE -> timer.getProcessInstanceId();
                    default -> scope;
                };
        List<Token> tokens = mapper.tokens(ended.reach(), searched);
        Map<String, Token> byId = new HashMap<>();
        tokens.forEach(token -> byId.put(token.id(), token));
        return tokens.stream()
                .filter(token -> token.eventType() != null
                        || (token.activity() != null && wanted.activities().test(token.activity())))
                .filter(token -> ends(ended, token.activity(), scope.equals(token.parent())))
                .filter(token -> Stream.iterate(token, Objects::nonNull, child -> byId.get(child.parent()))
                        .anyMatch(above -> above.id().equals(scope)))
                .toList();
    }

    private static boolean mayHave(WantedWaits wanted, Ended ended, Process process) {
        return ended.callsProcess()
                || ended.events().stream().anyMatch(wanted::mayBeEvent)
                || (ended.messages() && wanted.messagesOf().test(process.getId()))
                || ended.activities().stream().anyMatch(wanted.activities());
    }

    /**
     * Returns whether a timer of a process ends a wait that is at or below the parent of the timer's execution.
     *
     * @param beside whether the executions of both have the same parent
     */
    public static boolean ends(String definition, String timer, @Nullable String wait, boolean beside) {
        return timersOf(definition)
                .map(timers -> timers.byTimer().get(timer))
                .filter(ended -> ends(ended, wait, beside))
                .isPresent();
    }

    private static boolean ends(Ended ended, @Nullable String wait, boolean beside) {
        return !ended.atGateway() || (beside && ended.activities().contains(wait));
    }

    /**
     * Returns false if the models prove that no timer ends a token at these activities, in the execution's process
     * instance. Loads only the root process instance.
     */
    public static boolean mayEnd(ExecutionEntity wait, List<String> activities) {
        Process own = StoredProcesses.process(wait.getProcessDefinitionId()).orElse(null);
        if (own == null) {
            return false;
        } else if (ProcessTimers.of(own).byTimer().values().stream()
                .anyMatch(ended -> activities.stream().anyMatch(ended.activities()::contains))) {
            return true;
        } else if (wait.getProcessInstanceId().equals(wait.getRootProcessInstanceId())) {
            return false;
        }
        // If the root also calls another process, that one may stand between them, and have a timer.
        return Optional.ofNullable(wait.getRootProcessInstance())
                .flatMap(root -> timersOf(root.getProcessDefinitionId()))
                .filter(root -> root.byTimer().values().stream().anyMatch(Ended::callsProcess)
                        || !root.called().equals(Set.of(own.getId())))
                .isPresent();
    }

    /** Returns false if the model proves that no timer ends this event listener of a case. */
    public static boolean mayEndInCase(String planItemInstance) {
        return CaseTimers.mayEnd(planItemInstance);
    }

    /** Returns whether a case no longer awaits this timer. Flowable then leaves an executable job behind. */
    public static boolean isObsolete(DueTimer timer) {
        return timer.ofCase() && Definitions.hasCases() && CaseTimers.hasEnded(timer.token());
    }

    private static Optional<ProcessTimers> timersOf(String definition) {
        return StoredProcesses.process(definition).map(ProcessTimers::of);
    }
}
