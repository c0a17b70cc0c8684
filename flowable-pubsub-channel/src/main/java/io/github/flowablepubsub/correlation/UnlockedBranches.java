package io.github.flowablepubsub.correlation;

import io.github.flowablepubsub.store.InboxSession;
import io.github.flowablepubsub.store.InstanceLockMapper;
import io.github.flowablepubsub.store.InstanceLockMapper.LockTimeout;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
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
     * Locks each such instance of the current command now, and confirms that its other branches are still alive. It
     * writes none of Flowable's rows, so it disturbs no running job.
     *
     * @throws FlowableOptimisticLockingException if one of those branches has ended meanwhile, or the lock stays busy
     */
    static void check(InstanceLocks locks) {
        List<ExecutionEntity> executions = CommandContextUtil.getEntityCache().findInCache(ExecutionEntity.class);
        List<ExecutionEntity> scopes = executions.stream()
                .filter(UnlockedBranches::hasReachedItsEnd)
                .map(ExecutionEntity::getParent)
                .filter(Objects::nonNull)
                // Flowable itself counts the completed instances of a multi-instance root.
                .filter(scope -> isStoredAndAlive(scope) && !scope.isMultiInstanceRoot())
                .distinct()
                .sorted(Comparator.comparing(ExecutionEntity::getProcessInstanceId))
                .toList();
        for (ExecutionEntity scope : scopes) {
            locks.missingLockOf(scope.getProcessInstanceId()).ifPresent(root -> {
                InboxSession session = InboxSession.of(Context.getCommandContext());
                lock(session, root);
                requireOtherBranches(session, scope, executions);
            });
        }
    }

    private static boolean hasReachedItsEnd(ExecutionEntity branch) {
        return branch.isDeleted()
                && branch.getCurrentFlowElement() instanceof FlowNode last
                && last.getOutgoingFlows().isEmpty();
    }

    private static boolean isStoredAndAlive(ExecutionEntity execution) {
        return !execution.isInserted() && !execution.isDeleted();
    }

    /** Waits for the lock, because a rollback would repeat the delivery's steps. The database ends a deadlock. */
    private static void lock(InboxSession session, String root) {
        try {
            boolean unused = session.lockInstance(root, LockTimeout.LONG);
        } catch (RuntimeException e) {
            throw InstanceLockMapper.isLockedElsewhere(e)
                    ? new FlowableOptimisticLockingException(
                            "This message ends a branch of instance " + root + ", in which another delivery is running")
                    : e;
        }
    }

    private static void requireOtherBranches(InboxSession session, ExecutionEntity scope, List<ExecutionEntity> seen) {
        Set<String> stored = session.engine().childExecutions(scope.getId());
        boolean oneHasEnded = seen.stream()
                .filter(execution -> scope.getId().equals(execution.getParentId()) && isStoredAndAlive(execution))
                .anyMatch(branch -> !stored.contains(branch.getId()));
        if (oneHasEnded) {
            throw new FlowableOptimisticLockingException("Another transaction has ended a branch of instance "
                    + scope.getProcessInstanceId() + " at the same time");
        }
    }
}
