package io.github.flowablepubsub.operations.monitoring;

import com.google.common.collect.Lists;
import io.github.flowablepubsub.channel.ChannelRegistry;
import io.github.flowablepubsub.model.definitions.Definitions;
import io.github.flowablepubsub.operations.InstanceStatus.StrandedInstance;
import io.github.flowablepubsub.operations.InstanceStatus.TokenCheck;
import io.github.flowablepubsub.operations.instances.InstanceKeys;
import io.github.flowablepubsub.operations.instances.StrandedQuery;
import io.github.flowablepubsub.store.InboxTransactions;
import io.github.flowablepubsub.store.ProgressMapper.StrandedScope;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Has the scopes without a token ended, counts the instances that stay stranded, and warns of further ones. */
final class StrandedCheck implements Check<StrandedCheck.Result> {
    private static final Logger log = LoggerFactory.getLogger(StrandedCheck.class);

    private final InboxTransactions transactions;
    private final ChannelRegistry channels;
    private final Predicate<List<StrandedScope>> repair;

    /** The number of stranded instances, and what operators see of the run that counted them. */
    record Result(long count, @Nullable TokenCheck check) {
        static final Result NONE = new Result(0, null);
    }

    StrandedCheck(InboxTransactions transactions, ChannelRegistry channels, Predicate<List<StrandedScope>> repair) {
        this.transactions = transactions;
        this.channels = channels;
        this.repair = repair;
    }

    @Override
    public Findings<Result> run(Set<String> reported) {
        Instant now = transactions.call(session -> session.inbox().now().toInstant());
        List<StrandedScope> found = find();
        List<StrandedScope> scopes = StrandedQuery.onePerInstance(repair.test(found) ? find() : found);
        List<StrandedInstance> newest =
                describe(scopes.stream().limit(MAX_NAMED).toList());
        List<String> ids = Lists.transform(scopes, StrandedScope::instance);
        report(
                ids.size(),
                ids.stream()
                        .filter(id -> !reported.contains(id))
                        .limit(MAX_NAMED)
                        .toList());
        return new Findings<>(new Result(ids.size(), new TokenCheck(now, newest)), Set.copyOf(ids));
    }

    private List<StrandedScope> find() {
        return transactions.call(session -> StrandedQuery.monitored(session, channels));
    }

    private static void report(int count, List<String> fresh) {
        if (!fresh.isEmpty()) {
            log.warn(
                    "Instances without a token that can move: {}, including {}. The process or a sub-process has no branch left, or waits at a parallel join for a branch that will not arrive. The next steps and any caller are stuck. For the repair, see docs/troubleshooting.md#an-instance-is-stranded",
                    count,
                    String.join(", ", fresh));
        }
    }

    private List<StrandedInstance> describe(List<StrandedScope> scopes) {
        if (scopes.isEmpty()) {
            return List.of();
        }
        Map<String, String> names = transactions.call(
                session -> Definitions.names(session, Lists.transform(scopes, StrandedScope::definition)));
        Map<String, String> keys = transactions.call(session -> new InstanceKeys(session.instances(), channels)
                .displayed(scopes, StrandedScope::instance, StrandedScope::businessKey));
        return scopes.stream()
                .map(scope -> new StrandedInstance(
                        scope.instance(),
                        names.getOrDefault(scope.definition(), scope.definition()),
                        keys.get(scope.instance())))
                .toList();
    }
}
