package io.github.flowablepubsub.operations.instances;

import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.channel.ChannelPolicy;
import io.github.flowablepubsub.channel.ChannelRegistry;
import io.github.flowablepubsub.channel.RegisteredChannel;
import io.github.flowablepubsub.delivery.correlation.NullKeys;
import io.github.flowablepubsub.inbox.ChannelId;
import io.github.flowablepubsub.operations.Waits;
import io.github.flowablepubsub.store.InboxSession;
import io.github.flowablepubsub.store.InstanceMapper.Cutoff;
import io.github.flowablepubsub.store.InstanceMapper.WaitGroup;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Counts the event subscriptions of waiting instances with one SQL statement, grouped by activity and age. The grouping
 * lets models and channel policies be looked up once per activity instead of once per instance.
 *
 * <p>A token at an activity that a channel's {@code awaitedAt} lists is read as if it were an event subscription.
 */
@Internal
public final class WaitGroups {

    /** How many of a channel's messages are read to find out which events it delivers. */
    private static final int RECENT_MESSAGES = 1000;

    private final Map<String, List<WaitGroup>> partsByGroup;
    private final Map<String, Expectation> expectations = new TreeMap<>();
    private final Function<ChannelId, Set<String>> recentEvents;

    /** For each group in which instances are overdue because they wait with a null key, the hash of that key. */
    private final Map<String, String> nullKeys = new HashMap<>();

    /**
     * Reads the grouped event subscriptions of the given instances, or of all instances if {@code instances} is null.
     * Event subscriptions that are too recent for the filter are left out. The counts are bucketed by age, so
     * {@link #count} is exact only for the filter's minimum age and for the channels' {@code expectWithin} limits.
     */
    WaitGroups(
            InboxSession session,
            ChannelRegistry channels,
            @Nullable Collection<String> instances,
            Instant now,
            Waits.Filter filter) {
        List<Instant> times = Stream.concat(limits(channels), Stream.ofNullable(filter.olderThan()))
                .distinct()
                .map(now::minus)
                .toList();
        Map<ChannelId, Set<String>> recent = new HashMap<>();
        recentEvents = channel -> recent.computeIfAbsent(
                channel, id -> Set.copyOf(session.operators().recentEvents(id, RECENT_MESSAGES)));
        Set<String> hashes = hashesOfNullKeys(session, channels, instances);
        if (filter.overdue() && hashes.isEmpty() && !anyLimit(channels)) {
            partsByGroup = Map.of();
            return;
        }
        Instant createdBy = filter.overdue() && !anyLimit(channels)
                ? Instant.EPOCH // only null keys count, and their subscriptions are read whatever their age
                : minimumAge(channels, filter).map(now::minus).orElse(null);
        partsByGroup = session.instances().waitGroups(instances, awaitedAt(channels), createdBy, times, hashes).stream()
                .collect(Collectors.groupingBy(WaitGroup::id));
        partsByGroup.forEach((id, parts) -> Expectation.find(channels.all(), WaitPoint.of(parts.get(0)), recentEvents)
                .ifPresent(expectation -> expectations.put(id, expectation)));
        expectations.values().forEach(this::noteNullKey);
    }

    /** Returns only hashes that an event subscription has. Usually there is none, which makes the grouping faster. */
    private static Set<String> hashesOfNullKeys(
            InboxSession session, ChannelRegistry channels, @Nullable Collection<String> instances) {
        Set<String> possible = session.instances().keyedWaits(instances).stream()
                .filter(wait -> channels.all().stream()
                        .anyMatch(channel -> channel.config().mayBring(wait.eventType())))
                .flatMap(wait -> Stream.ofNullable(WaitPoint.hashOfNullKey(wait)))
                .collect(Collectors.toSet());
        return possible.isEmpty() ? possible : Set.copyOf(session.instances().subscribedConfigurations(possible));
    }

    /** An optional event may have no key on purpose, so it counts only if it has a time limit of its own. */
    private void noteNullKey(Expectation group) {
        if (group.within() != null || !group.point().isOptional()) {
            parts(group)
                    .map(WaitGroup::hash)
                    .filter(hash ->
                            !hash.isEmpty() && NullKeys.isNullKey(group.point().parameters(), hash))
                    .forEach(hash -> nullKeys.put(group.id(), hash));
        }
    }

    private static boolean anyLimit(ChannelRegistry channels) {
        return limits(channels).anyMatch(limit -> !limit.isZero());
    }

    /** Returns the events that each channel has received lately, if there are several to choose from. */
    Map<ChannelId, Set<String>> recentEvents(List<RegisteredChannel> channels) {
        return channels.size() < 2
                ? Map.of()
                : channels.stream().map(RegisteredChannel::id).collect(Collectors.toMap(id -> id, recentEvents));
    }

    private static Optional<Duration> minimumAge(ChannelRegistry channels, Waits.Filter filter) {
        Optional<Duration> shortestLimit = filter.overdue()
                ? limits(channels).filter(limit -> !limit.isZero()).min(Comparator.naturalOrder())
                : Optional.empty();
        return Stream.concat(shortestLimit.stream(), Stream.ofNullable(filter.olderThan()))
                .max(Comparator.naturalOrder());
    }

    /**
     * Returns all {@code expectWithin} time limits that are configured for the channels or for their individual events.
     */
    private static Stream<Duration> limits(ChannelRegistry channels) {
        return channels.all().stream()
                .map(channel -> channel.config().policy())
                .flatMap(policy -> Stream.concat(Stream.of(policy), policy.events().values().stream()))
                .map(ChannelPolicy::expectWithin)
                .filter(Objects::nonNull);
    }

    /** Returns the ids of the activities at which instances wait for a channel with a look-up. */
    static Set<String> awaitedAt(ChannelRegistry channels) {
        return channels.all().stream()
                .flatMap(channel -> channel.config().awaitedAt().values().stream())
                .flatMap(List::stream)
                .collect(Collectors.toSet());
    }

    /** Returns the keys of the channels whose waits are unknown, because they have a look-up but no {@code awaitedAt}. */
    public static List<String> notCounted(ChannelRegistry channels) {
        return channels.all().stream()
                .filter(channel -> channel.config().hasLookup()
                        && channel.config().awaitedAt().isEmpty())
                .map(channel -> channel.id().key())
                .distinct()
                .sorted()
                .toList();
    }

    /** Returns the groups of event subscriptions whose event a Pub/Sub channel can deliver. */
    Collection<Expectation> all() {
        return expectations.values();
    }

    /**
     * Returns whether a group of event subscriptions with this id was read. False if no channel delivers the group's
     * event, or if the group's first event subscription was created after the query.
     */
    boolean has(String group) {
        return expectations.containsKey(group);
    }

    Expectation get(String group) {
        return Objects.requireNonNull(expectations.get(group));
    }

    /** Returns how many event subscriptions of the group were created at or before the given time. */
    long count(Expectation group, Instant createdBy) {
        return parts(group)
                .filter(part -> !part.oldest().isAfter(createdBy))
                .mapToLong(WaitGroup::subscriptions)
                .sum();
    }

    /** Returns the group's event subscriptions, split by age, and with those that have a null key apart. */
    Stream<WaitGroup> parts(Expectation group) {
        return partsByGroup.getOrDefault(group.id(), List.of()).stream();
    }

    /** Returns the hash of the null key with which instances of the group are overdue; null if there are none. */
    @Nullable
    String nullKey(Expectation group) {
        return nullKeys.get(group.id());
    }

    /** Returns how long an event subscription with this correlation hash may wait; null if it never becomes overdue. */
    @Nullable
    Duration limit(Expectation group, @Nullable String hash) {
        return hash != null && hash.equals(nullKey(group)) ? Duration.ZERO : group.within();
    }

    /**
     * Returns a query condition that selects the groups' event subscriptions created at or before the given time.
     *
     * @param hash their correlation hash; null for any
     */
    Cutoff cutoff(List<Expectation> groups, Instant createdBy, @Nullable String hash) {
        Set<String> eventTypes =
                groups.stream().map(group -> group.point().group().eventType()).collect(Collectors.toSet());
        Set<String> activities = groups.stream()
                .map(group -> group.point().group().subscribedAt())
                .collect(Collectors.toSet());
        long admitted = partsByGroup.values().stream()
                .map(parts -> parts.get(0))
                .filter(group -> eventTypes.contains(group.eventType()) && activities.contains(group.subscribedAt()))
                .count();
        List<String> ids = groups.stream().map(Expectation::id).toList();
        return new Cutoff(eventTypes, activities, admitted == ids.size() ? null : ids, createdBy, hash);
    }
}
