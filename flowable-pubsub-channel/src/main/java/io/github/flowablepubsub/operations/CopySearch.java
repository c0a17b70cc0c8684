package io.github.flowablepubsub.operations;

import com.google.common.collect.Lists;
import io.github.flowablepubsub.channel.ChannelRegistry;
import io.github.flowablepubsub.channel.KeySource;
import io.github.flowablepubsub.channel.RegisteredChannel;
import io.github.flowablepubsub.inbox.ChannelId;
import io.github.flowablepubsub.inbox.MessageState;
import io.github.flowablepubsub.inbox.Reason;
import io.github.flowablepubsub.store.InboxSession;
import io.github.flowablepubsub.store.InstanceMapper;
import io.github.flowablepubsub.store.InstanceMapper.LatestDelivered;
import io.github.flowablepubsub.store.OperatorMapper.KeyedMatch;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Finds the parked messages of a selection that may be copies, within a transaction and without a query per message. */
final class CopySearch {
    private static final int KEYS_PER_QUERY = 1000;

    /** A table scan reads about this many rows in the time of one key's index lookup. */
    private static final long SCANNED_ROWS_PER_KEY = 20;

    /** What the messages of one query have in common. */
    private record Kind(ChannelId channel, String tenant, @Nullable String event) {
        static Kind of(KeyedMatch message) {
            return new Kind(message.channel(), message.tenant(), message.event());
        }
    }

    private CopySearch() {}

    static InboxSelection.Copies among(InboxSession session, ChannelRegistry channels, List<KeyedMatch> selected) {
        Instant now = session.inbox().now().toInstant();
        List<Long> conflicts = new ArrayList<>();
        List<Long> deliveredLater = new ArrayList<>();
        List<Long> unchecked = new ArrayList<>();
        Map<Kind, List<KeyedMatch>> parked = selected.stream()
                .filter(message -> message.state() == MessageState.PARKED)
                .collect(Collectors.groupingBy(Kind::of));
        parked.forEach((kind, messages) -> {
            RegisteredChannel channel = channels.find(kind.channel()).orElse(null);
            Set<Long> followed = followedByDelivery(session, channel, kind, messages);
            Set<Long> repeated = deduplicates(channel) ? Set.of() : followedByAnother(messages);
            for (KeyedMatch message : messages) {
                if (Reason.DUPLICATE_CONFLICT.name().equals(message.reason())) {
                    conflicts.add(message.id());
                } else if (followed.contains(message.id())) {
                    deliveredLater.add(message.id());
                } else if (repeated.contains(message.id()) || mayHaveUnseenCopy(channel, message, now)) {
                    unchecked.add(message.id());
                }
            }
        });
        return new InboxSelection.Copies(sorted(conflicts), sorted(deliveredLater), sorted(unchecked));
    }

    /**
     * Returns the rows after which a message with their event and key was delivered, unless a retry would be
     * deduplicated against that message. It would not if the channel got its deduplication key only afterwards.
     */
    private static Set<Long> followedByDelivery(
            InboxSession session, @Nullable RegisteredChannel channel, Kind kind, List<KeyedMatch> messages) {
        if (kind.event() == null) {
            return Set.of();
        }
        Set<String> events =
                channel == null ? Set.of(kind.event()) : channel.config().equivalentEvents(kind.event());
        Map<String, LatestDelivered> byKey = new HashMap<>();
        for (String event : events) {
            // Most deduplication keys are compared only within one event.
            boolean deduplicated = deduplicates(channel) && event.equals(kind.event());
            deliveries(session.instances(), kind, messages, event, deduplicated)
                    .forEach(each -> byKey.merge(each.key(), each, LatestDelivered::merge));
        }
        return messages.stream()
                .filter(message -> {
                    LatestDelivered latest = byKey.get(message.key());
                    return latest != null && latest.isAfter(message);
                })
                .map(KeyedMatch::id)
                .collect(Collectors.toSet());
    }

    /**
     * Looks up the deliveries of the messages' keys. If the messages are a large part of the table, one scan is faster,
     * unless it finds too many deliveries of other keys.
     */
    private static List<LatestDelivered> deliveries(
            InstanceMapper mapper, Kind kind, List<KeyedMatch> messages, String event, boolean deduplicated) {
        List<String> keys = messages.stream()
                .map(KeyedMatch::key)
                .filter(Objects::nonNull)
                .distinct()
                .toList();
        if (keys.size() > KEYS_PER_QUERY && mapper.idSpan() <= keys.size() * SCANNED_ROWS_PER_KEY) {
            long row = messages.stream().mapToLong(KeyedMatch::id).min().orElseThrow();
            long published =
                    messages.stream().mapToLong(KeyedMatch::publishedAt).min().orElseThrow();
            int limit = 2 * keys.size();
            List<LatestDelivered> scanned =
                    mapper.deliveredAfter(row, published, event, kind.tenant(), kind.channel(), deduplicated, limit);
            if (scanned.size() < limit) {
                return scanned;
            }
        }
        return Lists.partition(keys, KEYS_PER_QUERY).stream()
                .flatMap(some ->
                        mapper.latestDelivered(some, event, kind.tenant(), kind.channel(), deduplicated).stream())
                .toList();
    }

    /** Returns the rows whose key a later one of these messages has too. The retry would deliver both. */
    private static Set<Long> followedByAnother(List<KeyedMatch> oldestFirst) {
        Set<@Nullable String> laterKeys = new HashSet<>();
        Set<Long> followed = new HashSet<>();
        for (KeyedMatch message : Lists.reverse(oldestFirst)) {
            if (!laterKeys.add(message.key())) {
                followed.add(message.id());
            }
        }
        return followed;
    }

    /** A copy can't be found without any key, or after retention has removed it at the end of the window. */
    private static boolean mayHaveUnseenCopy(@Nullable RegisteredChannel channel, KeyedMatch message, Instant now) {
        if (channel == null || (message.key() == null && !deduplicates(channel))) {
            return true;
        }
        Duration window = channel.config().policy().deduplication().window();
        return Instant.EPOCH.plus(message.publishedAt(), ChronoUnit.MICROS).isBefore(now.minus(window));
    }

    private static boolean deduplicates(@Nullable RegisteredChannel channel) {
        return channel != null && channel.options().deduplication().type() != KeySource.Type.NONE;
    }

    private static List<Long> sorted(List<Long> rows) {
        return rows.stream().sorted().toList();
    }
}
