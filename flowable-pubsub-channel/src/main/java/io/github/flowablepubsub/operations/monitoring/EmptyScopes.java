package io.github.flowablepubsub.operations.monitoring;

import com.google.common.collect.Iterables;
import com.google.common.util.concurrent.Uninterruptibles;
import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.delivery.correlation.Correlator;
import io.github.flowablepubsub.delivery.correlation.InstanceBusyException;
import io.github.flowablepubsub.delivery.correlation.InstanceLocks;
import io.github.flowablepubsub.inbox.ChannelId;
import io.github.flowablepubsub.operations.instances.StrandedQuery;
import io.github.flowablepubsub.store.ActionMapper;
import io.github.flowablepubsub.store.AfterCommit;
import io.github.flowablepubsub.store.InboxSession;
import io.github.flowablepubsub.store.InboxTransactions;
import io.github.flowablepubsub.store.InstanceLockMapper;
import io.github.flowablepubsub.store.LostRaces;
import io.github.flowablepubsub.store.ProgressMapper.StrandedScope;
import io.github.flowablepubsub.support.Causes;
import io.github.flowablepubsub.support.StackFrames;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.flowable.bpmn.model.EndEvent;
import org.flowable.bpmn.model.SubProcess;
import org.flowable.engine.impl.persistence.entity.ExecutionEntity;
import org.flowable.engine.impl.persistence.entity.ExecutionEntityManager;
import org.flowable.engine.impl.util.CommandContextUtil;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Ends the processes and sub-processes that have no token left, as their last branch would have. It changes only
 * instances that a message has reached, and takes the same instance lock as a delivery does. Thread safe.
 */
@Internal
public final class EmptyScopes {

    private static final Logger log = LoggerFactory.getLogger(EmptyScopes.class);

    // Stored format: the audit trail stores this name, and the console reads it. Never rename.
    private static final String ACTION = "END_SCOPE";

    private static final String ACTOR = "Periodic check";

    /** Keeps slow steps from making the check count as hanging. The next check goes on with the rest. */
    private static final Duration TIME_LIMIT = Duration.ofSeconds(30);

    /** Lets the job pass that one repair has left in a caller, before the caller's next child is ended. */
    private static final Duration PAUSE = Duration.ofMillis(500);

    private static final int INSTANCES_PER_QUERY = 500;

    private enum Result {
        ENDED,
        HAS_JOB,
        UNCHANGED
    }

    private final InboxTransactions transactions;
    private final Correlator correlator;

    /** The instances whose last attempt has failed. They are logged once, and go last, so that they hold up no others. */
    private final Set<String> failed = ConcurrentHashMap.newKeySet();

    public EmptyScopes(InboxTransactions transactions, Correlator correlator) {
        this.transactions = transactions;
        this.correlator = correlator;
    }

    /**
     * Ends those of the stranded scopes that it may, in one transaction for each instance. The steps that follow a scope
     * run on this thread.
     *
     * @return whether the list may be outdated now
     */
    public boolean end(List<StrandedScope> stranded) {
        List<String> instances = reached(stranded);
        failed.retainAll(Set.copyOf(instances));
        long deadline = System.nanoTime() + TIME_LIMIT.toNanos();
        List<String> left = instances.stream()
                .sorted(Comparator.comparing(failed::contains))
                .toList();
        while (true) {
            List<String> busy = new ArrayList<>();
            boolean anyEnded = false;
            for (String instance : left) {
                if (deadline - System.nanoTime() < 0 || Thread.currentThread().isInterrupted()) {
                    return true;
                }
                Result result = tryEnd(instance);
                anyEnded |= result == Result.ENDED;
                if (result == Result.HAS_JOB) {
                    busy.add(instance);
                }
            }
            if (!anyEnded || busy.isEmpty()) {
                return !instances.isEmpty();
            }
            left = busy;
            Uninterruptibles.sleepUninterruptibly(PAUSE);
        }
    }

    /** Returns the instances that have a scope without a token, and that a message has reached. */
    private List<String> reached(List<StrandedScope> stranded) {
        List<String> instances = stranded.stream()
                .filter(scope -> scope.join() == null)
                .map(StrandedScope::instance)
                .distinct()
                .toList();
        Set<String> reached = new HashSet<>();
        for (List<String> some : Iterables.partition(instances, INSTANCES_PER_QUERY)) {
            reached.addAll(transactions.call(
                    session -> session.progress().reachedByMessages(some, InstanceLockMapper.CHANNEL)));
        }
        return instances.stream().filter(reached::contains).toList();
    }

    private Result tryEnd(String instance) {
        try (InstanceLocks locks = correlator.newOperatorLocks()) {
            return transactions.call(
                    session -> endUnderLock(session, instance, locks),
                    (session, result) ->
                            StrandedQuery.withoutToken(session, instance).isEmpty(),
                    () -> "instance " + instance);
        } catch (RuntimeException | Error failure) {
            log.debug("A scope could not be ended", failure);
            boolean isBusy = failure instanceof InstanceBusyException || LostRaces.isLost(failure);
            if (!isBusy && failed.add(instance)) {
                log.warn(
                        "Scope not ended (instance {}): {}. The next check tries again. See docs/troubleshooting.md#an-instance-has-no-token{}",
                        instance,
                        Causes.names(failure),
                        StackFrames.of(failure));
            }
            return Result.UNCHANGED;
        }
    }

    private static Result endUnderLock(InboxSession session, String id, InstanceLocks locks) {
        boolean unused = locks.lockProcessInstances(List.of(id));
        ExecutionEntityManager executions = CommandContextUtil.getExecutionEntityManager();
        ExecutionEntity instance = executions.findById(id);
        // Another node may have ended the scopes before this one got the lock.
        List<String> scopes = StrandedQuery.withoutToken(session, id);
        if (instance == null || scopes.isEmpty() || hasSuspendedCaller(instance)) {
            return Result.UNCHANGED;
        } else if (session.progress().hasJob(Objects.requireNonNullElse(instance.getRootProcessInstanceId(), id))) {
            return Result.HAS_JOB; // it would race the next steps, and the loser would repeat its step
        }
        for (String scopeId : scopes) {
            ExecutionEntity scope = executions.findById(scopeId);
            if (scope != null) {
                String place = scope.isProcessInstanceType() ? "the process" : "sub-process " + scope.getActivityId();
                planEnd(scope);
                session.actions()
                        .auditAll(List.of(new ActionMapper.NewEntry(
                                ActionMapper.Subject.of(new ChannelId("", ""), id), ACTION, ACTOR, null, place, null)));
                AfterCommit.run(() -> log.info("Scope without a token ended (instance {}): {}", id, place));
            }
        }
        return Result.ENDED;
    }

    private static boolean hasSuspendedCaller(ExecutionEntity instance) {
        return Stream.iterate(instance, Objects::nonNull, each -> each.getProcessInstance()
                        .getSuperExecution())
                .anyMatch(ExecutionEntity::isSuspended);
    }

    private static void planEnd(ExecutionEntity scope) {
        ExecutionEntityManager executions = CommandContextUtil.getExecutionEntityManager();
        executions.findChildExecutionsByParentExecutionId(scope.getId()).stream()
                .filter(ExecutionEntity::isEventScope)
                .forEach(listener -> executions.deleteExecutionAndRelatedData(listener, null, false));
        ExecutionEntity ending = scope;
        if (!scope.isProcessInstanceType()) {
            // Flowable leaves a sub-process only when a token ends in it.
            EndEvent end = new EndEvent();
            end.setId("repair");
            end.setParentContainer((SubProcess) scope.getCurrentFlowElement());
            ending = executions.createChildExecution(scope);
            ending.setCurrentFlowElement(end);
        }
        CommandContextUtil.getAgenda().planEndExecutionOperation(ending);
    }
}
