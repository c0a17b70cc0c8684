package io.github.flowablepubsub.store;

import com.google.common.collect.Maps;
import io.github.flowablepubsub.inbox.ChannelId;
import io.github.flowablepubsub.inbox.InboxContent;
import io.github.flowablepubsub.inbox.NewMessage;
import io.github.flowablepubsub.store.CleanupMapper.Finished;
import io.github.flowablepubsub.support.Micros;
import java.time.Duration;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detects redelivered messages by their Pub/Sub id, for one batch within one transaction.
 *
 * <p>An id is unique only within a topic, and an emulator reuses ids after a restart. A redelivery must therefore also
 * have the same publish time. If the content is equal, a nearly equal time is enough, because Pub/Sub's internal
 * publish retries share the id but not the time. A different message with a known id is stored as {@code ID#MICROS}.
 *
 * <p>A row that was discarded for lack of a receiver is ignored, so that a Pub/Sub seek can replay its message. So is a
 * filtered row without a deduplication key, once its body is cleared. The new row gets the id, and the old row stays as {@code ID#discarded-ROW} until its retention ends.
 */
final class Redeliveries {
    private static final Logger log = LoggerFactory.getLogger(MessageStore.class);

    private final InboxMapper inbox;
    private final List<ChannelId> channels;
    private final Duration tolerance;

    /** The publish time for each message id that a stored row or an earlier message of this batch uses. */
    private final Map<String, OffsetDateTime> taken = new HashMap<>();

    private final List<NewMessage> fresh = new ArrayList<>();
    private final List<String> duplicateIds = new ArrayList<>();

    private Redeliveries(InboxMapper inbox, List<ChannelId> channels, Duration tolerance) {
        this.inbox = inbox;
        this.channels = channels;
        this.tolerance = tolerance;
    }

    /**
     * Separates new messages from redelivered ones.
     *
     * @param channels the channels whose rows are compared, with the storing channel last
     */
    static MessageStore.Deduplicated separate(
            InboxSession session, List<ChannelId> channels, Duration tolerance, List<NewMessage> messages) {
        MessageStore.Deduplicated result = new Redeliveries(session.inbox(), channels, tolerance).separate(messages);
        if (result.duplicateIds().isEmpty()) {
            return result;
        }
        boolean released = false;
        for (ChannelId channel : channels) {
            released |= releaseUnreceived(session, channel, Set.copyOf(result.duplicateIds()));
        }
        return released ? new Redeliveries(session.inbox(), channels, tolerance).separate(messages) : result;
    }

    /**
     * Releases the message ids and deduplication keys of the rows whose messages may be replayed. Returns
     * whether there were any.
     */
    private static boolean releaseUnreceived(InboxSession session, ChannelId channel, Set<String> messageIds) {
        List<Finished> rows = session.inbox().unreceived(channel, messageIds);
        if (rows.isEmpty()) {
            return false;
        }
        session.inbox().releaseMessageIds(rows);
        List<Finished> keys = new ArrayList<>(rows);
        keys.addAll(
                session.actions().originalKeys(rows.stream().map(Finished::id).toList()));
        session.inbox().releaseKeys(channel, keys);
        return true;
    }

    private MessageStore.Deduplicated separate(List<NewMessage> messages) {
        Set<String> ids = messages.stream().map(NewMessage::messageId).collect(Collectors.toSet());
        for (ChannelId channel : channels) {
            inbox.known(channel, ids).forEach(row -> taken.put(row.messageId(), row.publishedAt()));
        }
        for (NewMessage message : messages) {
            OffsetDateTime published = taken.putIfAbsent(message.messageId(), message.publishedAt());
            if (published == null) {
                fresh.add(message);
            } else if (published.isEqual(message.publishedAt())) {
                duplicateIds.add(message.messageId());
            } else {
                original(message).ifPresentOrElse(duplicateIds::add, () -> fresh.add(withOwnId(message)));
            }
        }
        return new MessageStore.Deduplicated(fresh, duplicateIds, new ArrayList<>(), List.of());
    }

    /** Returns the id of the message that the given message is a copy of. Searches the inbox and the current batch. */
    private Optional<String> original(NewMessage message) {
        String id = message.messageId();
        String first = ownId(id, message.publishedAt().minus(tolerance));
        String last = ownId(id, message.publishedAt().plus(tolerance));
        Stream<InboxMapper.Publication> stored =
                channels.stream().flatMap(channel -> inbox.publications(channel, id, first, last).stream());
        Stream<InboxMapper.Publication> inBatch = fresh.stream()
                .map(other -> new InboxMapper.Publication(
                        other.messageId(),
                        other.publishedAt(),
                        other.bodyHash(),
                        other.content().attributes(),
                        /* cleared= */ false));
        return Stream.concat(inBatch, stored)
                .filter(other ->
                        other.messageId().equals(id) || other.messageId().startsWith(id + "#"))
                .filter(other -> repeats(message, other))
                .map(InboxMapper.Publication::messageId)
                .findFirst();
    }

    private boolean repeats(NewMessage message, InboxMapper.Publication other) {
        Duration apart =
                Duration.between(message.publishedAt(), other.publishedAt()).abs();
        if (apart.isZero()) {
            return true;
        }
        return apart.compareTo(tolerance) <= 0
                && NewMessages.haveSameBody(message.bodyHash(), other.bodyHash())
                && (other.cleared() || published(message.content().attributes()).equals(published(other.attributes())));
    }

    /** Returns the publisher's attributes, without those that Google's client adds, such as the delivery attempt. */
    static Map<String, String> published(String attributes) {
        return Maps.filterKeys(
                new InboxContent(null, null, attributes).attributeMap(), name -> !name.startsWith("googclient_"));
    }

    private static NewMessage withOwnId(NewMessage message) {
        String own = ownId(message.messageId(), message.publishedAt());
        log.warn(
                "Channel {} has stored another message with id {}; this one is stored as {}",
                message.channel(),
                message.messageId(),
                own);
        return NewMessages.with(message, own, message.dedupKey(), message.reason(), message.error());
    }

    private static String ownId(String id, OffsetDateTime published) {
        return id + "#" + Micros.of(published);
    }
}
