package io.github.flowablepubsub.guard;

import io.github.flowablepubsub.Internal;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.flowable.bpmn.model.FlowElement;
import org.flowable.bpmn.model.FlowNode;
import org.flowable.bpmn.model.IntermediateCatchEvent;
import org.flowable.bpmn.model.ReceiveTask;
import org.flowable.bpmn.model.ServiceTask;
import org.flowable.engine.impl.persistence.CountingExecutionEntity;
import org.flowable.engine.impl.persistence.entity.ExecutionEntityImpl;
import org.flowable.engine.impl.util.CountingEntityUtil;
import org.jspecify.annotations.Nullable;

/**
 * Notes the tokens that a look-up's queries return, and tells whether its receiver only seems to wait. A query finds a
 * token at an asynchronous wait before the wait's job has run. A trigger would move it on, and the job would then run
 * the next steps again.
 */
@Internal
public final class PendingContinuations {

    private final Tokens tokens;
    private final List<ExecutionEntityImpl> seen = new ArrayList<>();

    public PendingContinuations(Tokens tokens) {
        this.tokens = tokens;
    }

    /** Notes the tokens in a call's result, and returns that result. */
    public @Nullable Object noteAll(@Nullable Object result) {
        if (result instanceof List<?> results) {
            results.forEach(this::note);
        } else {
            note(result);
        }
        return result;
    }

    private void note(@Nullable Object result) {
        if (result instanceof ExecutionEntityImpl token
                && token.getActivityId() != null
                && !token.isScope()
                && !token.isMultiInstanceRoot()) {
            seen.add(token);
        }
    }

    /**
     * Returns the activity whose job must run before the message is delivered to this instance; null if there is none.
     *
     * <p>A delivery does not name its token. If the look-up has also seen tokens without a job, it is therefore asked
     * again with those hidden. If it no longer finds the instance, the message is for one of them, and need not wait.
     *
     * @param findsInstance asks the look-up again, with the given change to each result
     */
    public @Nullable String activityToWaitFor(
            String instance, Predicate<UnaryOperator<@Nullable Object>> findsInstance) {
        var byPending = seen.stream()
                .filter(token -> instance.equals(token.getProcessInstanceId())
                        || instance.equals(token.getRootProcessInstanceId()))
                .collect(Collectors.partitioningBy(token -> isAtWait(token) && isPending(token, tokens)));
        List<ExecutionEntityImpl> pending = byPending.getOrDefault(true, List.of());
        List<String> others = byPending.getOrDefault(false, List.of()).stream()
                .map(ExecutionEntityImpl::getId)
                .toList();
        boolean mustWait = !pending.isEmpty() && (others.isEmpty() || findsInstance.test(new Hidden(others)));
        return mustWait ? pending.get(0).getActivityId() : null;
    }

    /** Returns whether the token's job has yet to finish, at any kind of node. */
    static boolean isPending(ExecutionEntityImpl token, Tokens tokens) {
        return mayHaveJob(token) && !tokens.isResting(token);
    }

    /** Saves the statement for most tokens. */
    private static boolean mayHaveJob(ExecutionEntityImpl token) {
        if (CountingEntityUtil.isExecutionRelatedEntityCountEnabled((CountingExecutionEntity) token)) {
            return token.getJobCount() + token.getTimerJobCount() + token.getDeadLetterJobCount() > 0;
        }
        return token.getCurrentFlowElement() instanceof FlowNode node
                && (node.isAsynchronous() || node.isAsynchronousLeave());
    }

    /** The job of any other step must not hold a message back, which may be a cancellation. */
    private static boolean isAtWait(ExecutionEntityImpl token) {
        FlowElement node = token.getCurrentFlowElement();
        return node instanceof ReceiveTask
                || node instanceof IntermediateCatchEvent
                || (node instanceof ServiceTask task && task.isTriggerable());
    }

    /** Removes the executions with these ids from the results of queries. */
    private record Hidden(List<String> ids) implements UnaryOperator<@Nullable Object> {
        @Override
        public @Nullable Object apply(@Nullable Object result) {
            if (result instanceof List<?> results && results.stream().anyMatch(this::hides)) {
                return results.stream().filter(one -> !hides(one)).collect(Collectors.toCollection(ArrayList::new));
            }
            return hides(result) ? null : result;
        }

        private boolean hides(@Nullable Object result) {
            return result instanceof ExecutionEntityImpl execution && ids.contains(execution.getId());
        }
    }
}
