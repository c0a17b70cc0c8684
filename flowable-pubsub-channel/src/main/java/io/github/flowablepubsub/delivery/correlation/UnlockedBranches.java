package io.github.flowablepubsub.delivery.correlation;

import io.github.flowablepubsub.store.InboxSession;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.flowable.bpmn.model.BoundaryEvent;
import org.flowable.bpmn.model.FlowNode;
import org.flowable.common.engine.api.FlowableOptimisticLockingException;
import org.flowable.common.engine.impl.context.Context;
import org.flowable.engine.impl.persistence.entity.ExecutionEntity;
import org.flowable.engine.impl.util.CommandContextUtil;

/**
 * Checks the branches that a delivery ends in an instance which it has not locked, as by a signal or by a look-up's
 * {@code Delivery.withoutInstance}. Another delivery may be ending the scope's only other branch. Each would see the
 * other's branch as alive, and the scope would never end.
 */
final class UnlockedBranches {

    private UnlockedBranches() {}

    /**
     * Tries to lock each such instance of the current command now, and confirms that the scope still has a token, with
     * or without the lock. It writes none of Flowable's rows, so it disturbs no running job.
     *
     * @throws FlowableOptimisticLockingException if the scope's other branches have ended meanwhile
     */
    static void check(InstanceLocks locks) {
        List<ExecutionEntity> executions = CommandContextUtil.getEntityCache().findInCache(ExecutionEntity.class);
        List<ExecutionEntity> scopes = executions.stream()
                .filter(UnlockedBranches::hasReachedItsEnd)
                .map(ExecutionEntity::getParent)
                .filter(Objects::nonNull)
                .filter(scope -> !scope.isInserted() && !scope.isDeleted())
                .distinct()
                .sorted(Comparator.comparing(ExecutionEntity::getProcessInstanceId))
                .toList();
        for (ExecutionEntity scope : scopes) {
            locks.missingLockOf(scope.getProcessInstanceId())
                    .filter(root -> hasLostStoredBranch(scope, executions))
                    .ifPresent(root -> requireToken(scope, executions, () -> locks.tryLockLate(root)));
        }
    }

    /**
     * No other transaction can count on a branch that began in this command. The stored execution need not be the one
     * that has reached the end, because Flowable replaces it when the branch enters or leaves a sub-process.
     */
    private static boolean hasLostStoredBranch(ExecutionEntity scope, List<ExecutionEntity> seen) {
        return seen.stream()
                .anyMatch(
                        child -> scope.getId().equals(child.getParentId()) && child.isDeleted() && !child.isInserted());
    }

    private static void requireToken(ExecutionEntity scope, List<ExecutionEntity> seen, Runnable tryLock) {
        List<ExecutionEntity> tokens =
                seen.stream().filter(execution -> isTokenOf(scope, execution)).toList();
        if (tokens.isEmpty() || tokens.stream().anyMatch(ExecutionEntity::isInserted)) {
            return; // The scope does not depend on a token that another transaction can end.
        }
        tryLock.run();
        InboxSession session = InboxSession.of(Context.getCommandContext());
        // Also asks for a token by its id, because this command may have moved all of them here, as a boundary event
        // does.
        Set<String> stored = new HashSet<>(
                session.engine().childrenAnd(scope.getId(), tokens.get(0).getId()));
        seen.stream().filter(execution -> !isTokenOf(scope, execution)).forEach(other -> stored.remove(other.getId()));
        if (stored.isEmpty()) {
            throw new FlowableOptimisticLockingException("Another transaction has ended the other branches of instance "
                    + scope.getProcessInstanceId() + " at the same time");
        }
    }

    private static boolean hasReachedItsEnd(ExecutionEntity branch) {
        return branch.isDeleted()
                && branch.getCurrentFlowElement() instanceof FlowNode last
                && last.getOutgoingFlows().isEmpty();
    }

    /** A scope's event scopes and its own boundary events only listen. */
    private static boolean isTokenOf(ExecutionEntity scope, ExecutionEntity execution) {
        return scope.getId().equals(execution.getParentId())
                && !execution.isDeleted()
                && !execution.isEventScope()
                && !(execution.getCurrentFlowElement() instanceof BoundaryEvent event
                        && event.getAttachedToRefId().equals(scope.getActivityId()));
    }
}
