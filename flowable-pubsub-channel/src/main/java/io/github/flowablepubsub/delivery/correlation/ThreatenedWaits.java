package io.github.flowablepubsub.delivery.correlation;

import com.google.common.collect.Iterables;
import io.github.flowablepubsub.channel.ChannelConfig;
import io.github.flowablepubsub.delivery.correlation.TriggerChecks.Subject;
import io.github.flowablepubsub.inbox.Keys;
import io.github.flowablepubsub.model.timers.InterruptedWaits;
import io.github.flowablepubsub.store.InboxRow;
import io.github.flowablepubsub.store.TimerMapper;
import io.github.flowablepubsub.store.TimerMapper.PendingTimer;
import io.github.flowablepubsub.store.TimerMapper.Token;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.flowable.engine.impl.persistence.entity.ExecutionEntity;
import org.flowable.eventsubscription.api.EventSubscription;

/**
 * The waits that a message is about to answer, as far as their models have a timer that may end them. A broadcast to
 * several instances has none, because one held timer would hold up all of them.
 */
final class ThreatenedWaits {

    private final List<ExecutionEntity> executions = new ArrayList<>();
    private final Set<String> tokens = new HashSet<>();
    private final Set<String> cases = new HashSet<>();

    /** A look-up names only its instances. It is taken to answer their tokens at the activities of its event. */
    private final List<ExecutionEntity> lookedUp = new ArrayList<>();

    private final List<String> awaitedAt;

    ThreatenedWaits(Subject subject, InboxRow row, Receivers receivers) {
        ChannelConfig channel = subject.channel().config();
        awaitedAt = channel.awaitedAt().entrySet().stream()
                .filter(entry -> Keys.indexed(entry.getKey()).equals(row.eventKey()))
                .flatMap(entry -> entry.getValue().stream())
                .toList();
        for (String id : awaitedAt.isEmpty() ? List.<String>of() : subject.lookedUp()) {
            ExecutionEntity instance = receivers.findExecution(id);
            if (instance != null && InterruptedWaits.mayEnd(instance, awaitedAt)) {
                lookedUp.add(instance);
            }
        }
        List<EventSubscription> found = subject.found().receivers();
        if (!channel.isBroadcast(row.eventKey())
                || found.stream().map(Receivers::instance).distinct().count() == 1) {
            found.forEach(to -> add(to, receivers));
        }
    }

    private void add(EventSubscription to, Receivers receivers) {
        if (Receivers.isCase(to)) {
            if (to.getSubScopeId() != null && InterruptedWaits.mayEndInCase(to.getSubScopeId())) {
                tokens.add(to.getSubScopeId());
                cases.add(to.getScopeId());
            }
        } else if (to.getExecutionId() != null) {
            ExecutionEntity wait = receivers.waitingExecution(to);
            if (wait != null
                    && wait.getActivityId() != null
                    && InterruptedWaits.mayEnd(wait, List.of(wait.getActivityId()))) {
                tokens.add(wait.getId());
                executions.add(wait);
            }
        }
    }

    boolean isEmpty() {
        return tokens.isEmpty() && lookedUp.isEmpty();
    }

    boolean contains(Token wait) {
        return tokens.contains(wait.id())
                || (wait.activity() != null
                        && awaitedAt.contains(wait.activity())
                        && lookedUp.stream()
                                .anyMatch(instance -> instance.getId().equals(wait.instance())));
    }

    /** Returns the timers that were due before a time, and may end one of the waits. Usually one statement finds none. */
    List<PendingTimer> timersBefore(Instant time, TimerMapper mapper) {
        Set<String> instances = new HashSet<>();
        Set<String> callers = new HashSet<>();
        for (ExecutionEntity each : Iterables.concat(executions, lookedUp)) {
            String root = RivalWaits.rootOf(each);
            (root.equals(each.getProcessInstanceId()) ? instances : callers).add(root);
        }
        List<PendingTimer> due = mapper.dueBefore(instances, callers, cases, time);
        if (due.size() < 2 || !lookedUp.isEmpty()) {
            return due;
        }
        // Hundreds of parcels may each have a due timer.
        Set<String> scopes = executions.stream()
                .flatMap(wait -> Stream.iterate(wait, Objects::nonNull, ThreatenedWaits::above))
                .map(ExecutionEntity::getId)
                .collect(Collectors.toSet());
        return due.stream()
                .filter(timer -> timer.scope() == null || scopes.contains(timer.scope()))
                .toList();
    }

    private static ExecutionEntity above(ExecutionEntity execution) {
        return execution.getParentId() == null ? execution.getSuperExecution() : execution.getParent();
    }
}
