package io.github.flowablepubsub.guard;

import io.github.flowablepubsub.Internal;
import org.flowable.bpmn.model.FlowNode;
import org.flowable.engine.impl.persistence.entity.ExecutionEntity;
import org.flowable.engine.impl.util.CommandContextUtil;

/**
 * Keeps parallel branches correct during a rolling upgrade from a release that takes no instance locks. If an
 * old and a new node end a scope's last two branches at once, each sees the other branch as active, and the scope never
 * ends. The old node updates the scope's execution row. This class makes the new node update that row too, so that one
 * of the two transactions fails on optimistic locking and is retried.
 */
@Internal
public final class EndedBranches {

    private EndedBranches() {}

    /**
     * Forces an update of the parent execution of each branch that the current command has ended, so that optimistic
     * locking detects a concurrent change.
     */
    public static void updateTheirScopes() {
        for (ExecutionEntity branch : CommandContextUtil.getEntityCache().findInCache(ExecutionEntity.class)) {
            ExecutionEntity scope = hasReachedItsEnd(branch) ? branch.getParent() : null;
            // Skip a multi-instance root: Flowable itself counts its completed instances.
            if (scope != null && !scope.isDeleted() && !scope.isMultiInstanceRoot()) {
                scope.forceUpdate();
            }
        }
    }

    private static boolean hasReachedItsEnd(ExecutionEntity branch) {
        return branch.isDeleted()
                && branch.getCurrentFlowElement() instanceof FlowNode last
                && last.getOutgoingFlows().isEmpty();
    }
}
