package io.github.flowablepubsub.guard;

import io.github.flowablepubsub.Internal;
import java.util.List;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.flowable.bpmn.model.FlowNode;
import org.flowable.engine.impl.persistence.entity.ExecutionEntity;
import org.flowable.engine.impl.util.CommandContextUtil;
import org.jspecify.annotations.Nullable;

/**
 * Stands in for the instance lock, which a look-up's {@code Delivery.withoutInstance} lacks. If such an action and another
 * delivery ended a scope's last two branches at once, each would see the other branch as alive, and the scope would never
 * end. So both update the scope's row: one fails on optimistic locking, and is retried.
 *
 * @param hasLookups whether any channel has a look-up. Otherwise every delivery holds the lock, and nothing is updated
 */
@Internal
public record UnlockedBranches(Tokens tokens, BooleanSupplier hasLookups) {

    /** Forces an update of the scope of each branch that the current command has ended. */
    public void updateScopes() {
        if (!hasLookups.getAsBoolean()) {
            return;
        }
        List<ExecutionEntity> scopes = CommandContextUtil.getEntityCache().findInCache(ExecutionEntity.class).stream()
                .filter(UnlockedBranches::hasReachedItsEnd)
                .map(ExecutionEntity::getParent)
                .filter(Objects::nonNull)
                .distinct()
                .toList();
        for (ExecutionEntity scope : scopes) {
            // Flowable itself counts the completed instances of a multi-instance root.
            if (!scope.isDeleted() && !scope.isMultiInstanceRoot() && !hasJobInside(scope)) {
                scope.forceUpdate();
            }
        }
    }

    private static boolean hasReachedItsEnd(ExecutionEntity branch) {
        return branch.isDeleted()
                && branch.getCurrentFlowElement() instanceof FlowNode last
                && last.getOutgoingFlows().isEmpty();
    }

    /**
     * Beside a running job, the update does harm. Either it waits for the job's commit, so that neither ends the scope,
     * or it makes the job fail and repeat its step.
     */
    private boolean hasJobInside(ExecutionEntity scope) {
        return tokens.withDueJob(scope.getRootProcessInstanceId()).stream()
                .map(tokens::find)
                .flatMap(token -> Stream.iterate(token, Objects::nonNull, UnlockedBranches::parentOrCaller))
                .anyMatch(around -> around.getId().equals(scope.getId()));
    }

    private static @Nullable ExecutionEntity parentOrCaller(ExecutionEntity execution) {
        return execution.isProcessInstanceType() ? execution.getSuperExecution() : execution.getParent();
    }
}
