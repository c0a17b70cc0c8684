package io.github.flowablepubsub.instances;

import io.github.flowablepubsub.channel.ChannelRegistry;
import io.github.flowablepubsub.inbox.WaitingInstance;
import io.github.flowablepubsub.operations.Waits;
import io.github.flowablepubsub.store.InboxSession;
import io.github.flowablepubsub.store.InstanceMapper;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.flowable.common.engine.impl.interceptor.EngineConfigurationConstants;
import org.flowable.engine.impl.util.CommandContextUtil;
import org.jspecify.annotations.Nullable;

/**
 * One query for waiting instances, within a transaction. The database groups the subscriptions by activity, so models and
 * policies are consulted once per activity, not per instance.
 */
final class WaitQuery {

    static final Waits NONE = new Waits(Map.of(), List.of());
    /** The tolerance for subscriptions dated in the future, because another node's clock may be ahead. */
    private static final Duration CLOCK_SKEW = Duration.ofDays(1);

    private final InstanceMapper mapper;
    private final @Nullable Collection<String> instances;
    private final List<InstanceMapper.WaitGroup> groups = new ArrayList<>();
    private final Map<String, Expectation> expectations = new HashMap<>();

    /** The engine's clock, which also dates its subscriptions. */
    private final Instant now = CommandContextUtil.getProcessEngineConfiguration()
            .getClock()
            .getCurrentTime()
            .toInstant();

    /** Creates a query for the given instances, or for all of them if {@code instances} is null. */
    WaitQuery(InboxSession session, ChannelRegistry channels, @Nullable Collection<String> instances) {
        this.mapper = session.instances();
        this.instances = instances;
        for (InstanceMapper.WaitGroup group : mapper.waitGroups(null, instances)) {
            Expectation.find(channels.all(), group).ifPresent(expectation -> {
                groups.add(group);
                expectations.put(group.id(), expectation);
            });
        }
    }

    static boolean anyLimit(ChannelRegistry channels) {
        return channels.all().stream()
                .map(channel -> channel.config().policy())
                .flatMap(policy -> Stream.concat(Stream.of(policy), policy.events().values().stream()))
                .anyMatch(policy -> policy.expectWithin() != null);
    }

    static boolean hasCases() {
        return CommandContextUtil.getProcessEngineConfiguration()
                .getEngineConfigurations()
                .containsKey(EngineConfigurationConstants.KEY_CMMN_ENGINE_CONFIG);
    }

    /**
     * Returns the longest waits. Optional waits are left out unless they have a time limit, or the query is for
     * particular instances.
     */
    Waits waiting(int limit) {
        List<InstanceMapper.WaitGroup> listed = groups.stream()
                .filter(group -> instances != null
                        || !expectation(group.id()).optional()
                        || expectation(group.id()).within() != null)
                .toList();
        List<String> ids = listed.stream().map(InstanceMapper.WaitGroup::id).toList();
        return read(listed, List.of(new InstanceMapper.Cutoff(ids, now.plus(CLOCK_SKEW))), false, limit);
    }

    /** Returns the overdue waits. With {@code newest}, the limit keeps the most recent ones instead of the longest. */
    Waits overdue(boolean newest, int limit) {
        Map<Instant, List<String>> byCutoff = new HashMap<>();
        for (InstanceMapper.WaitGroup group : groups) {
            Duration within = expectation(group.id()).within();
            if (within != null && !group.oldest().plus(within).isAfter(now)) {
                byCutoff.computeIfAbsent(now.minus(within), cutoff -> new ArrayList<>())
                        .add(group.id());
            }
        }
        if (byCutoff.isEmpty()) {
            return NONE;
        }
        List<InstanceMapper.Cutoff> cutoffs = byCutoff.entrySet().stream()
                .map(entry -> new InstanceMapper.Cutoff(entry.getValue(), entry.getKey()))
                .toList();
        return read(mapper.waitGroups(cutoffs, instances), cutoffs, newest, limit);
    }

    private Waits read(
            List<InstanceMapper.WaitGroup> counted, List<InstanceMapper.Cutoff> cutoffs, boolean newest, int limit) {
        if (counted.isEmpty()) {
            return NONE;
        }
        Map<String, Long> byChannel = new TreeMap<>();
        counted.forEach(group -> byChannel.merge(expectation(group.id()).channel(), group.subscriptions(), Long::sum));
        return new Waits(
                byChannel,
                mapper.waits(cutoffs, instances, hasCases(), newest, limit).stream()
                        .map(this::instance)
                        .toList());
    }

    private WaitingInstance instance(InstanceMapper.WaitRow row) {
        Expectation expected = expectation(row.group());
        Instant by = expected.within() == null ? null : row.since().plus(expected.within());
        return new WaitingInstance(
                row.id(),
                row.instance(),
                row.definition(),
                row.businessKey(),
                row.activity(),
                expected.event(),
                expected.channel(),
                row.since(),
                expected.optional(),
                by,
                by != null && !by.isAfter(now));
    }

    private Expectation expectation(String group) {
        return Objects.requireNonNull(expectations.get(group));
    }
}
