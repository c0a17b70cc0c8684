package io.github.flowablepubsub.operations;

import com.google.common.collect.Lists;
import io.github.flowablepubsub.channel.ChannelRegistry;
import io.github.flowablepubsub.channel.RegisteredChannel;
import io.github.flowablepubsub.delivery.LaneOrder;
import io.github.flowablepubsub.inbox.ChannelId;
import io.github.flowablepubsub.inbox.InboxMessage;
import io.github.flowablepubsub.inbox.MessageState;
import io.github.flowablepubsub.inbox.Reason;
import io.github.flowablepubsub.store.InboxSession;
import io.github.flowablepubsub.store.InstanceMapper;
import io.github.flowablepubsub.store.InstanceMapper.Latest;
import io.github.flowablepubsub.store.OperatorMapper.KeyedMatch;
import io.github.flowablepubsub.store.Relatives;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Finds the parked messages that may be copies, within a transaction. A selection takes no query per message. */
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

    /** The latest delivered and the latest pending messages of each correlation key. */
    private static final class LaterMessages {
        private final Map<String, Latest> delivered = new HashMap<>();
        private final Map<String, Latest> pending = new HashMap<>();

        void add(Latest latest) {
            (latest.state() == MessageState.DONE ? delivered : pending).merge(latest.key(), latest, Latest::merge);
        }

        boolean deliveredAfter(KeyedMatch message) {
            return isAfter(delivered.get(message.key()), message);
        }

        boolean pendingAfter(KeyedMatch message) {
            return isAfter(pending.get(message.key()), message);
        }

        private static boolean isAfter(@Nullable Latest latest, KeyedMatch message) {
            return latest != null && latest.isAfter(message);
        }
    }

    private CopySearch() {}

    /**
     * Returns the later message because of which {@link #among} would list this parked one; empty if there is none. If
     * the parked message has no value for the deduplication key, a later message with one counts too.
     */
    static Optional<InboxMessage> laterCopy(
            InboxSession session, @Nullable RegisteredChannel channel, InboxMessage parked) {
        String event = parked.eventKey();
        String key = parked.correlationKey();
        return event == null || key == null
                ? Optional.empty()
                : Relatives.of(session, parked, equivalentEvents(channel, event), Relatives.Reach.KEY)
                        .laterCopy(deduplicates(channel, event) && !lacksDeduplicationValue(session, parked))
                        .map(later -> session.operators().message(later.id()));
    }

    /** A retry delivers such a message as new. An unreadable message gets its key only when a retry can read it. */
    private static boolean lacksDeduplicationValue(InboxSession session, InboxMessage parked) {
        return !Reason.UNREADABLE.name().equals(parked.reason())
                && session.actions().dedupKeys(parked.id()).current() == null;
    }

    static Set<String> equivalentEvents(@Nullable RegisteredChannel channel, @Nullable String event) {
        return channel == null ? Collections.singleton(event) : channel.config().equivalentEvents(event);
    }

    static InboxSelection.Copies among(InboxSession session, ChannelRegistry channels, List<KeyedMatch> selected) {
        Instant now = session.inbox().now().toInstant();
        List<Long> conflicts = new ArrayList<>();
        List<Long> deliveredLater = new ArrayList<>();
        List<Long> unchecked = new ArrayList<>();
        List<Long> pendingLater = new ArrayList<>();
        List<Long> holdingBack = new ArrayList<>();
        Map<Kind, List<KeyedMatch>> parked = selected.stream()
                .filter(message -> message.state() == MessageState.PARKED)
                .collect(Collectors.groupingBy(Kind::of));
        parked.forEach((kind, messages) -> {
            RegisteredChannel channel = channels.find(kind.channel()).orElse(null);
            LaterMessages later = laterMessages(session, channel, kind, messages);
            Set<Long> repeated = deduplicates(channel, kind.event()) ? Set.of() : followedByAnother(messages);
            boolean holdsBack = channel != null && LaneOrder.waitsForParked(channel);
            for (KeyedMatch message : messages) {
                if (Reason.DUPLICATE_CONFLICT.name().equals(message.reason())) {
                    conflicts.add(message.id());
                    continue;
                }
                boolean delivered = later.deliveredAfter(message);
                if (delivered || later.pendingAfter(message)) {
                    (delivered ? deliveredLater : pendingLater).add(message.id());
                    if (holdsBack) {
                        holdingBack.add(message.id());
                    }
                }
                if (!delivered
                        && (repeated.contains(message.id())
                                || mayHaveUnseenCopy(channel, kind.event(), message, now))) {
                    unchecked.add(message.id());
                }
            }
        });
        boolean withoutDeduplicationKey = parked.keySet().stream()
                .anyMatch(kind -> !deduplicates(channels.find(kind.channel()).orElse(null), kind.event()));
        return new InboxSelection.Copies(
                sorted(Stream.of(conflicts, deliveredLater, pendingLater)
                        .flatMap(List::stream)
                        .toList()),
                sorted(conflicts),
                sorted(deliveredLater),
                sorted(unchecked),
                sorted(pendingLater),
                sorted(holdingBack),
                withoutDeduplicationKey);
    }

    /**
     * Finds the delivered and pending messages with these messages' event and keys, except those against which a retry
     * would be deduplicated. It would not be if the channel got its deduplication key only afterwards.
     */
    private static LaterMessages laterMessages(
            InboxSession session, @Nullable RegisteredChannel channel, Kind kind, List<KeyedMatch> messages) {
        LaterMessages later = new LaterMessages();
        if (kind.event() == null) {
            return later;
        }
        for (String event : equivalentEvents(channel, kind.event())) {
            // Most deduplication keys are compared only within one event.
            boolean deduplicated = deduplicates(channel, event) && event.equals(kind.event());
            latest(session.instances(), kind, messages, event, deduplicated).forEach(later::add);
        }
        return later;
    }

    /**
     * Looks up the messages' keys in the index. If the messages are a large part of the table, one scan is faster,
     * unless it finds too many messages.
     */
    private static List<Latest> latest(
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
            List<Latest> scanned = mapper.scanLater(
                    keys.toArray(String[]::new),
                    row,
                    published,
                    event,
                    kind.tenant(),
                    kind.channel(),
                    deduplicated,
                    limit);
            if (scanned.size() < limit) {
                return scanned;
            }
        }
        return Lists.partition(keys, KEYS_PER_QUERY).stream()
                .flatMap(some -> mapper.latestOfKeys(some, event, kind.tenant(), kind.channel(), deduplicated).stream())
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
    private static boolean mayHaveUnseenCopy(
            @Nullable RegisteredChannel channel, @Nullable String event, KeyedMatch message, Instant now) {
        if (channel == null || (message.key() == null && !deduplicates(channel, event))) {
            return true;
        }
        Duration window = channel.config().policy().deduplication().window();
        return Instant.EPOCH.plus(message.publishedAt(), ChronoUnit.MICROS).isBefore(now.minus(window));
    }

    private static boolean deduplicates(@Nullable RegisteredChannel channel, @Nullable String event) {
        return channel != null && channel.options().deduplication(event).isNamed();
    }

    private static List<Long> sorted(List<Long> rows) {
        return rows.stream().sorted().toList();
    }
}
