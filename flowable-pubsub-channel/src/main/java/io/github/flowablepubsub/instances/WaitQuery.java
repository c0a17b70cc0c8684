package io.github.flowablepubsub.instances;

import io.github.flowablepubsub.channel.ChannelRegistry;
import io.github.flowablepubsub.inbox.ChannelId;
import io.github.flowablepubsub.inbox.WaitingInstance;
import io.github.flowablepubsub.operations.Waits;
import io.github.flowablepubsub.store.InboxSession;
import io.github.flowablepubsub.store.InstanceMapper;
import io.github.flowablepubsub.store.InstanceMapper.Cutoff;
import io.github.flowablepubsub.store.InstanceMapper.WaitCount;
import io.github.flowablepubsub.store.InstanceMapper.WaitCursor;
import io.github.flowablepubsub.store.InstanceMapper.WaitRow;
import io.github.flowablepubsub.support.Texts;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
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

    /** How many of a channel's messages are read to find out which events it brings. */
    private static final int RECENT_MESSAGES = 1000;

    /** A page's cursor: the creation time in seconds and nanoseconds, and the id of its last subscription. */
    private static final Pattern CURSOR = Pattern.compile("(\\d{1,11})\\.(\\d{1,9})_(.+)");

    private final InstanceMapper mapper;
    private final @Nullable Collection<String> instances;
    private final Map<String, Expectation> expectations = new TreeMap<>();

    /** The engine's clock, which also dates its subscriptions. */
    private final Instant now = CommandContextUtil.getProcessEngineConfiguration()
            .getClock()
            .getCurrentTime()
            .toInstant();

    /** Creates a query for the given instances, or for all of them if {@code instances} is null. */
    WaitQuery(InboxSession session, ChannelRegistry channels, @Nullable Collection<String> instances) {
        this.mapper = session.instances();
        this.instances = instances;
        Map<ChannelId, Set<String>> recent = new HashMap<>();
        Function<ChannelId, Set<String>> recentEvents = channel -> recent.computeIfAbsent(
                channel, id -> Set.copyOf(session.operators().recentEvents(id, RECENT_MESSAGES)));
        for (InstanceMapper.WaitGroup group : mapper.waitGroups(instances)) {
            Expectation.find(channels.all(), WaitPoint.of(group), recentEvents)
                    .ifPresent(expectation -> expectations.put(group.id(), expectation));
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

    /** Returns the longest waits. */
    Waits waiting(int limit) {
        return page(Waits.Filter.ALL, null, limit);
    }

    /** Returns a page of waits, longest first, with the totals of the filter. */
    Waits page(Waits.Filter filter, @Nullable String after, int limit) {
        WaitCursor cursor = after == null ? null : cursor(after);
        List<Cutoff> cutoffs = cutoffs(filter);
        Map<String, WaitCount> byChannel = count(cutoffs, Expectation::channel);
        if (byChannel.isEmpty()) {
            return NONE;
        }
        // An instance can wait for several channels, so their counts do not add up.
        Collection<WaitCount> total = (byChannel.size() == 1 ? byChannel : count(cutoffs, any -> "")).values();
        Map<String, Long> subscriptions = new TreeMap<>();
        byChannel.forEach((channel, count) -> subscriptions.put(channel, count.subscriptions()));
        // One extra row reveals whether there is another page.
        List<WaitRow> rows = mapper.waits(cutoffs, instances, cursor, hasCases(), false, limit + 1);
        return new Waits(
                subscriptions,
                describe(rows.subList(0, Math.min(limit, rows.size())), Map.of()),
                total.stream().mapToLong(WaitCount::instances).sum(),
                total.stream().mapToLong(WaitCount::overdue).sum(),
                rows.size() > limit ? cursor(rows.get(limit - 1)) : null);
    }

    /** Counts the instances by process, activity and event, largest group first. */
    List<Waits.Group> groups(Waits.Filter filter) {
        Map<List<String>, Expectation> examples = new HashMap<>();
        expectations.values().forEach(each -> examples.merge(place(each), each, WaitQuery::laterVersion));
        List<Waits.Group> groups = new ArrayList<>();
        count(cutoffs(filter), WaitQuery::place).forEach((place, count) -> {
            Expectation example = Objects.requireNonNull(examples.get(place));
            WaitPoint point = example.point();
            groups.add(new Waits.Group(
                    point.process(),
                    point.processName(),
                    point.activity(),
                    point.activityName(),
                    example.event(),
                    count.instances(),
                    count.overdue()));
        });
        groups.sort(Comparator.comparingLong(Waits.Group::instances).reversed());
        return groups;
    }

    private static List<String> place(Expectation expectation) {
        return List.of(expectation.point().process(), expectation.point().activity(), expectation.event());
    }

    private static Expectation laterVersion(Expectation one, Expectation other) {
        return other.point().version() > one.point().version() ? other : one;
    }

    /** Counts the overdue instances by channel. */
    Map<String, Long> overdueByChannel() {
        Map<String, Long> overdue = new TreeMap<>();
        count(cutoffs(Waits.Filter.OVERDUE), Expectation::channel)
                .forEach((channel, count) -> overdue.put(channel, count.instances()));
        return overdue;
    }

    /** Returns the most recent of the overdue waits, oldest first. */
    List<WaitRow> newestOverdue(int limit) {
        return newest(cutoffs(Waits.Filter.OVERDUE), limit);
    }

    List<WaitRow> newest(List<Cutoff> cutoffs, int limit) {
        return cutoffs.isEmpty() ? List.of() : mapper.waits(cutoffs, instances, null, hasCases(), true, limit);
    }

    /** Returns the groups of subscriptions that a channel can serve, optional waits included. */
    Collection<Expectation> expectations() {
        return expectations.values();
    }

    /** Selects all subscriptions of the given groups. */
    List<Cutoff> allOf(List<Expectation> groups) {
        return List.of(new Cutoff(groups.stream().map(Expectation::id).toList(), now.plus(CLOCK_SKEW)));
    }

    /** Translates a filter into the time by which each group's subscriptions must have been created. */
    private List<Cutoff> cutoffs(Waits.Filter filter) {
        Map<Instant, List<String>> groups = new TreeMap<>();
        for (Expectation expectation : expectations.values()) {
            Instant createdBy = filter.olderThan() == null ? now.plus(CLOCK_SKEW) : now.minus(filter.olderThan());
            Duration within = expectation.within();
            if (filter.overdue() && within != null && now.minus(within).isBefore(createdBy)) {
                createdBy = now.minus(within);
            }
            if (matches(expectation, filter)
                    && !expectation.point().group().oldest().isAfter(createdBy)) {
                groups.computeIfAbsent(createdBy, time -> new ArrayList<>()).add(expectation.id());
            }
        }
        return groups.entrySet().stream()
                .map(entry -> new Cutoff(entry.getValue(), entry.getKey()))
                .toList();
    }

    /** Optional waits are left out unless they have a time limit, or the query is for particular instances. */
    private boolean matches(Expectation expectation, Waits.Filter filter) {
        WaitPoint point = expectation.point();
        if (expectation.within() == null && (filter.overdue() || (point.isOptional() && instances == null))) {
            return false;
        }
        return (filter.process() == null || filter.process().equals(point.process()))
                && (filter.activity() == null || filter.activity().equals(point.activity()))
                && (filter.event() == null || filter.event().equals(expectation.event()));
    }

    /** Counts the selected waits by a property of their groups, in one statement. */
    private <K> Map<K, WaitCount> count(List<Cutoff> cutoffs, Function<Expectation, K> property) {
        if (cutoffs.isEmpty()) {
            return Map.of();
        }
        Map<K, List<String>> buckets = cutoffs.stream()
                .flatMap(cutoff -> cutoff.groups().stream())
                .collect(Collectors.groupingBy(
                        group -> property.apply(expectation(group)), LinkedHashMap::new, Collectors.toList()));
        List<K> keys = new ArrayList<>(buckets.keySet());
        Map<K, WaitCount> counts = new LinkedHashMap<>();
        mapper.waitCounts(cutoffs, instances, new ArrayList<>(buckets.values()), cutoffs(Waits.Filter.OVERDUE)).stream()
                .sorted(Comparator.comparing(WaitCount::bucket))
                .forEach(count -> counts.put(keys.get(count.bucket()), count));
        return counts;
    }

    /**
     * Adds what models, policies and variables know about these subscriptions.
     *
     * @param keysByHash correlation keys that the caller already knows
     */
    List<WaitingInstance> describe(List<WaitRow> rows, Map<String, String> keysByHash) {
        Map<String, String> keys = new SubscriptionKeys(mapper, row -> expectation(row.group())).of(rows);
        List<WaitingInstance> described = new ArrayList<>();
        for (WaitRow row : rows) {
            Expectation expected = expectation(row.group());
            Instant by = expected.within() == null ? null : row.since().plus(expected.within());
            String known = row.configuration() == null ? null : keysByHash.get(row.configuration());
            described.add(new WaitingInstance(
                    row.id(),
                    row.instance(),
                    row.definition(),
                    row.businessKey(),
                    row.activity(),
                    expected.event(),
                    expected.channel(),
                    row.since(),
                    expected.point().isOptional(),
                    by,
                    by != null && !by.isAfter(now),
                    known == null ? keys.get(row.id()) : known,
                    expected.point().activityName()));
        }
        return described;
    }

    private Expectation expectation(String group) {
        return Objects.requireNonNull(expectations.get(group));
    }

    private static String cursor(WaitRow last) {
        Instant since = last.since();
        return since.getEpochSecond() + "." + since.getNano() + "_" + last.id();
    }

    private static WaitCursor cursor(String text) {
        Matcher parts = CURSOR.matcher(text);
        if (!parts.matches()) {
            throw new IllegalArgumentException(
                    "after is " + Texts.printable(text) + ", allowed: the next of the previous page");
        }
        return new WaitCursor(
                Instant.ofEpochSecond(Long.parseLong(parts.group(1)), Long.parseLong(parts.group(2))),
                Texts.inBasicPlane(parts.group(3)));
    }
}
