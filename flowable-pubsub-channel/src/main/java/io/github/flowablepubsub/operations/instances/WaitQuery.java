package io.github.flowablepubsub.operations.instances;

import com.google.common.collect.Comparators;
import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.channel.ChannelRegistry;
import io.github.flowablepubsub.channel.RegisteredChannel;
import io.github.flowablepubsub.inbox.WaitingInstance;
import io.github.flowablepubsub.model.definitions.Definitions;
import io.github.flowablepubsub.operations.InstanceQueries.Awaited;
import io.github.flowablepubsub.operations.Waits;
import io.github.flowablepubsub.store.InboxSession;
import io.github.flowablepubsub.store.InstanceMapper;
import io.github.flowablepubsub.store.InstanceMapper.Cutoff;
import io.github.flowablepubsub.store.InstanceMapper.InstanceCount;
import io.github.flowablepubsub.store.InstanceMapper.WaitCursor;
import io.github.flowablepubsub.store.InstanceMapper.WaitGroup;
import io.github.flowablepubsub.store.InstanceMapper.WaitRow;
import io.github.flowablepubsub.support.Texts;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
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
import org.flowable.engine.impl.util.CommandContextUtil;
import org.jspecify.annotations.Nullable;

/** One query for the waiting instances that match a filter, within a transaction. */
@Internal
public final class WaitQuery {

    /** The tolerance for event subscriptions dated in the future, because another node's clock may be ahead. */
    private static final Duration CLOCK_SKEW = Duration.ofDays(1);

    /**
     * Matches a paging cursor, {@code seconds.nanos_id}: the creation time and the id of the page's last event
     * subscription.
     */
    private static final Pattern CURSOR = Pattern.compile("(\\d{1,11})\\.(\\d{1,9})_(.+)");

    /** The maximum number of an instance's event subscriptions that are read to find one by its id. */
    private static final int MAX_OF_INSTANCE = 10_000;

    private final InstanceMapper mapper;
    private final ChannelRegistry channels;
    private final @Nullable Collection<String> instances;
    private final Set<String> awaitedAt;
    private final Waits.Filter filter;
    private final WaitGroups groups;

    private final Instant now = now();

    /** Creates a query for all waits of the given instances, or of all instances if {@code instances} is null. */
    public WaitQuery(InboxSession session, ChannelRegistry channels, @Nullable Collection<String> instances) {
        this(session, channels, instances, Waits.Filter.ALL);
    }

    public WaitQuery(
            InboxSession session,
            ChannelRegistry channels,
            @Nullable Collection<String> instances,
            Waits.Filter filter) {
        this.mapper = session.instances();
        this.channels = channels;
        this.instances = instances;
        this.awaitedAt = WaitGroups.awaitedAt(channels);
        this.filter = filter;
        this.groups = new WaitGroups(session, channels, instances, now, filter);
    }

    /** Returns the time by the engine's clock, which also dates event subscriptions and jobs. */
    public static Instant now() {
        return CommandContextUtil.getProcessEngineConfiguration()
                .getClock()
                .getCurrentTime()
                .toInstant();
    }

    /** Returns the longest waits. */
    public Waits waiting(int limit) {
        return page(null, limit);
    }

    /** Returns a page of waits, longest first, with the totals of all pages. */
    public Waits page(@Nullable WaitCursor cursor, int limit) {
        List<Expectation> matching = matching();
        if (matching.isEmpty()) {
            return new Waits(Map.of(), List.of(), 0, 0, byActivity(0), null, WaitGroups.notCounted(channels), Map.of());
        }
        Map<String, Long> byChannel = new TreeMap<>();
        matching.forEach(group -> byChannel.merge(group.channel(), count(group), Long::sum));
        InstanceCount total = countInstances(matching);
        // One extra row reveals whether there is another page.
        List<WaitRow> rows =
                mapper.waits(cutoffs(matching), instances, awaitedAt, cursor, Definitions.hasCases(), false, limit + 1);
        List<WaitingInstance> waits = describe(rows.subList(0, Math.min(limit, rows.size())), Map.of());
        return new Waits(
                byChannel,
                waits,
                total.instances(),
                total.overdue(),
                byActivity(total.overdue()),
                rows.size() > limit ? cursor(rows.get(limit - 1)) : null,
                WaitGroups.notCounted(channels),
                ModelVersions.byInstance(mapper, waits, WaitingInstance::instance, WaitingInstance::definition));
    }

    /**
     * Counts the waits by process, activity and event, largest group first. Process and activity names come from the
     * latest process version in each group.
     *
     * @param overdueInstances the number of instances that are overdue in the groups that match the filter
     */
    private List<Waits.Group> byActivity(long overdueInstances) {
        // Usually no instance has two overdue waits, which saves a query for each group.
        boolean oneEach = listed().mapToLong(this::countOverdue).sum() == overdueInstances;
        Map<List<String>, List<Expectation>> versions = listed().collect(Collectors.groupingBy(
                group -> List.of(group.point().process(), group.point().activity(), group.event()),
                LinkedHashMap::new,
                Collectors.toList()));
        return versions.values().stream()
                .map(group -> sum(group, oneEach))
                .sorted(Comparator.comparingLong(Waits.Group::waits).reversed())
                .toList();
    }

    private Waits.Group sum(List<Expectation> versions, boolean oneEach) {
        Expectation latest = Collections.max(
                versions, Comparator.comparingInt(group -> group.point().version()));
        WaitPoint point = latest.point();
        long overdue = versions.stream().mapToLong(this::countOverdue).sum();
        return new Waits.Group(
                point.process(),
                point.processName(),
                point.activity(),
                point.activityName(),
                latest.event(),
                versions.stream().mapToLong(this::count).sum(),
                overdue,
                versions.stream()
                        .flatMap(group ->
                                overdue(group).map(part -> part.oldest().plus(groups.limit(group, part.hash()))))
                        .min(Comparator.naturalOrder())
                        .orElse(null),
                overdue < 2 || oneEach ? overdue : countInstances(versions).overdue());
    }

    /**
     * Counts the waiting instances that match the filter, by the key of the channel that delivers the awaited event.
     */
    public Map<String, Long> instancesByChannel() {
        Map<String, Long> counts = new TreeMap<>();
        matching().stream()
                .collect(Collectors.groupingBy(Expectation::channel))
                .forEach((channel, some) ->
                        counts.put(channel, countInstances(some).instances()));
        return counts;
    }

    /** Returns the most recent waits, oldest first. */
    public List<WaitRow> newest(int limit) {
        return newest(cutoffs(matching()), limit);
    }

    public List<WaitRow> newest(List<Cutoff> cutoffs, int limit) {
        return cutoffs.isEmpty()
                ? List.of()
                : known(mapper.waits(cutoffs, instances, awaitedAt, null, Definitions.hasCases(), true, limit));
    }

    /**
     * Returns the event and correlation values that an event subscription waits for, or null if none of the query's
     * instances has an event subscription with this id.
     */
    @Nullable
    public Awaited awaited(String subscription) {
        List<WaitRow> rows = newest(MAX_OF_INSTANCE).stream()
                .filter(row -> row.id().equals(subscription))
                .toList();
        if (rows.isEmpty()) {
            return null;
        }
        Expectation expected = groups.get(rows.get(0).group());
        List<RegisteredChannel> sources = expected.sources(channels.all());
        return new Awaited(
                describe(rows, Map.of()).get(0),
                expected.point().group().tenantId(),
                keys().valuesOf(rows).getOrDefault(subscription, Map.of()),
                sources,
                expected.point().isOptional() || expected.point().group().processDefinition() == null,
                groups.recentEvents(sources));
    }

    public SubscriptionKeys keys() {
        return new SubscriptionKeys(mapper, row -> groups.get(row.group()));
    }

    public List<WaitRow> known(List<WaitRow> rows) {
        return rows.stream().filter(row -> groups.has(row.group())).toList();
    }

    /**
     * Returns the groups of event subscriptions whose event a channel can deliver, and that meet the filter's minimum
     * age.
     */
    public Collection<Expectation> expectations() {
        return groups.all();
    }

    /** Returns query conditions for the event subscriptions of these groups that are old enough for the filter. */
    public List<Cutoff> cutoffs(List<Expectation> some) {
        return filter.overdue() ? overdueCutoffs(some) : cutoffs(some, group -> oldEnoughIfCreatedBy(), null);
    }

    /** Returns query conditions for the event subscriptions that are past their time limit, or have a null key. */
    private List<Cutoff> overdueCutoffs(List<Expectation> some) {
        List<Expectation> limited =
                some.stream().filter(group -> group.within() != null).toList();
        List<Cutoff> all = new ArrayList<>(
                cutoffs(limited, group -> overdueIfCreatedBy(Objects.requireNonNull(group.within())), null));
        some.stream()
                .filter(group -> groups.nullKey(group) != null)
                .collect(Collectors.groupingBy(group -> Objects.requireNonNull(groups.nullKey(group))))
                .forEach((hash, keyless) ->
                        all.addAll(cutoffs(keyless, group -> overdueIfCreatedBy(Duration.ZERO), hash)));
        return all;
    }

    private List<Cutoff> cutoffs(
            List<Expectation> some, Function<Expectation, Instant> createdBy, @Nullable String hash) {
        return some.stream()
                .collect(Collectors.groupingBy(createdBy, TreeMap::new, Collectors.toList()))
                .entrySet()
                .stream()
                .map(sameTime -> groups.cutoff(sameTime.getValue(), sameTime.getKey(), hash))
                .toList();
    }

    /**
     * Returns the groups of event subscriptions that meet the filter's age and overdue criteria. Boundary events and
     * event sub-processes are left out, unless they have a time limit or the query is for particular instances.
     */
    private Stream<Expectation> listed() {
        return groups.all().stream()
                .filter(group -> group.within() != null
                        || instances != null
                        || !group.point().isOptional())
                .filter(group -> count(group) > 0);
    }

    private List<Expectation> matching() {
        return listed().filter(group -> filter.process() == null
                        || filter.process().equals(group.point().process()))
                .filter(group -> filter.activity() == null
                        || filter.activity().equals(group.point().activity()))
                .filter(group -> filter.event() == null || filter.event().equals(group.event()))
                .toList();
    }

    private Instant oldEnoughIfCreatedBy() {
        return filter.olderThan() == null ? now.plus(CLOCK_SKEW) : now.minus(filter.olderThan());
    }

    private Instant overdueIfCreatedBy(Duration limit) {
        return Comparators.min(now.minus(limit), oldEnoughIfCreatedBy());
    }

    private long count(Expectation group) {
        return filter.overdue() ? countOverdue(group) : groups.count(group, oldEnoughIfCreatedBy());
    }

    private long countOverdue(Expectation group) {
        return overdue(group).mapToLong(WaitGroup::subscriptions).sum();
    }

    private Stream<WaitGroup> overdue(Expectation group) {
        return groups.parts(group).filter(part -> {
            Duration limit = groups.limit(group, part.hash());
            return limit != null && !part.oldest().isAfter(overdueIfCreatedBy(limit));
        });
    }

    private InstanceCount countInstances(List<Expectation> some) {
        List<Expectation> overdue =
                some.stream().filter(group -> countOverdue(group) > 0).toList();
        return mapper.countInstances(cutoffs(some), instances, awaitedAt, overdueCutoffs(overdue));
    }

    /**
     * Converts event subscription rows to waiting instances, adding the activity name, the overdue time and the
     * correlation key.
     *
     * @param keysByHash correlation keys that the caller already knows, by their hash
     */
    public List<WaitingInstance> describe(List<WaitRow> found, Map<String, String> keysByHash) {
        List<WaitRow> rows = known(found);
        SubscriptionKeys subscriptions = keys();
        Map<String, String> keys = subscriptions.of(rows);
        List<WaitingInstance> described = new ArrayList<>();
        for (WaitRow row : rows) {
            Expectation expected = groups.get(row.group());
            Duration limit = groups.limit(expected, row.configuration());
            Instant by = limit == null ? null : row.since().plus(limit);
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
                    expected.point().activityName(),
                    subscriptions.isNullKey(row),
                    expected.point().isOfLookup(),
                    expected.events(),
                    expected.point().group().tenantId(),
                    null,
                    List.of(),
                    expected.channelKeys()));
        }
        return described;
    }

    private static String cursor(WaitRow last) {
        Instant since = last.since();
        return since.getEpochSecond() + "." + since.getNano() + "_" + last.id();
    }

    /** Parses a cursor. Call it outside a transaction, which would wrap the refusal in another exception. */
    public static WaitCursor cursor(String text) {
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
