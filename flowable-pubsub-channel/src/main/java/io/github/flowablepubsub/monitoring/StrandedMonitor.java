package io.github.flowablepubsub.monitoring;

import com.google.common.collect.Lists;
import io.github.flowablepubsub.channel.ChannelRegistry;
import io.github.flowablepubsub.instances.Definitions;
import io.github.flowablepubsub.instances.InstanceKeys;
import io.github.flowablepubsub.instances.StrandedQuery;
import io.github.flowablepubsub.operations.InstanceStatus.StrandedInstance;
import io.github.flowablepubsub.operations.InstanceStatus.TokenCheck;
import io.github.flowablepubsub.store.InboxTransactions;
import io.github.flowablepubsub.store.ProgressMapper.StrandedScope;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.flowable.common.engine.api.FlowableException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Counts the stranded process instances, and logs a warning when it finds further ones. */
final class StrandedMonitor {
    /** Applications may filter on this name. */
    private static final Logger log = LoggerFactory.getLogger("io.github.flowablepubsub.instances.TokenMonitor");

    private final InboxTransactions transactions;
    private final ChannelRegistry channels;
    private final int maxIds;
    private volatile Result last = new Result(List.of(), null);

    /** The ids of all instances that a check has found, newest first, and what operators see of that check. */
    record Result(List<String> ids, @Nullable TokenCheck check) {}

    StrandedMonitor(InboxTransactions transactions, ChannelRegistry channels, int maxIds) {
        this.transactions = transactions;
        this.channels = channels;
        this.maxIds = maxIds;
    }

    /** Returns the result of the last check. Never blocks. */
    Result last() {
        return last;
    }

    synchronized void check() {
        Result found = find();
        Set<String> known = Set.copyOf(last.ids());
        List<String> fresh = found.ids().stream()
                .filter(id -> !known.contains(id))
                .limit(maxIds)
                .toList();
        if (!fresh.isEmpty()) {
            log.warn(
                    "Instances without a token that can move: {}, including {}. The process or a sub-process has no branch left, or waits at a parallel join for a branch that will not arrive. The next steps and any caller are stuck. For the repair, see docs/troubleshooting.md#an-instance-is-stranded",
                    found.ids().size(),
                    String.join(", ", fresh));
        }
        last = found;
    }

    private Result find() {
        Instant now = transactions.call(session -> session.inbox().now().toInstant());
        List<StrandedScope> scopes = transactions.call(session -> StrandedQuery.monitored(session, channels));
        return new Result(
                scopes.stream().map(StrandedScope::instance).toList(),
                new TokenCheck(now, describe(scopes.stream().limit(maxIds).toList())));
    }

    private List<StrandedInstance> describe(List<StrandedScope> scopes) {
        if (scopes.isEmpty()) {
            return List.of();
        }
        Map<String, String> names = transactions.call(
                session -> Definitions.names(session, Lists.transform(scopes, StrandedScope::definition)));
        Map<String, String> keys = correlationKeys(Lists.transform(scopes, StrandedScope::instance));
        return scopes.stream()
                .map(scope -> new StrandedInstance(
                        scope.instance(),
                        names.getOrDefault(scope.definition(), scope.definition()),
                        scope.businessKey() == null ? keys.get(scope.instance()) : scope.businessKey()))
                .toList();
    }

    /** The keys are only shown, so an unreadable event definition must not keep the instances from being reported. */
    private Map<String, String> correlationKeys(List<String> instances) {
        try {
            return transactions.call(
                    session -> new InstanceKeys(session.instances(), channels).keysByInstance(instances));
        } catch (FlowableException e) {
            log.debug("Can't read the correlation keys of the stranded instances", e);
            return Map.of();
        }
    }
}
