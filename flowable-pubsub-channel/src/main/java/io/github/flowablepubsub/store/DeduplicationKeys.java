package io.github.flowablepubsub.store;

import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.inbox.ChannelId;
import io.github.flowablepubsub.inbox.InboxContent;
import io.github.flowablepubsub.inbox.InboxMessage;
import io.github.flowablepubsub.inbox.Keys;
import io.github.flowablepubsub.inbox.NewMessage;
import io.github.flowablepubsub.inbox.Reason;
import io.github.flowablepubsub.reading.JsonValues;
import io.github.flowablepubsub.store.InboxMapper.Holder;
import io.github.flowablepubsub.store.MessageStore.Deduplicated;
import io.github.flowablepubsub.store.MessageStore.KeyPolicy;
import io.github.flowablepubsub.support.Micros;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Claims the deduplication keys of one batch of messages within one transaction.
 *
 * <p>A message <em>takes</em> a key by inserting a row into {@code FLW_PUBSUB_DEDUP}, and is then the key's
 * <em>holder</em>. The table's primary key admits only one of two writers. To avoid deadlocks, new messages take their
 * keys in sorted order, before their lanes and inbox rows are inserted. Derived keys block only further copies:
 *
 * <ul>
 *   <li>A message that has the holder's key but different content takes a <em>conflict key</em> instead, so that the
 *       message is parked only once however often it is published.
 *   <li>A message that repeats a discarded holder takes a <em>resend key</em>, so that it is parked once instead of
 *       dropped. The discard may have been a mistake, and the holder's body may be gone.
 *   <li>If an operator's edit has changed a row's key, the row gives up the old key when another message needs it. The
 *       row then takes an <em>original key</em>, which blocks copies of the unedited content.
 *   <li>A {@link LateRepeat} takes a <em>late key</em>, which blocks its publisher's retries for ten minutes.
 * </ul>
 */
@Internal
public final class DeduplicationKeys {

    /** Stands for the body's hash in a resend key, which all resends share. Stored format: never change. */
    private static final String ANY_BODY = "0".repeat(64);

    private final InboxSession session;
    private final List<ChannelId> channels;
    private final KeyPolicy policy;

    /** The stored rows and the earlier messages of this batch, by the deduplication keys that they hold. */
    private final Map<String, Holder> holders = new HashMap<>();

    /** The publish times of the holders, by message id. Read only once a message may be a late repeat. */
    private final Map<String, OffsetDateTime> publishTimes = new HashMap<>();

    /** The derived keys that were looked up for late repeats. */
    private final Set<String> loadedLateKeys = new HashSet<>();

    /**
     * Creates the deduplication for one batch of messages.
     *
     * @param channels the channels whose deduplication keys are compared, with the storing channel last
     */
    DeduplicationKeys(InboxSession session, List<ChannelId> channels, KeyPolicy policy) {
        this.session = session;
        this.channels = channels;
        this.policy = policy;
    }

    /**
     * Filters out duplicates by deduplication key, and claims the keys of the new messages.
     *
     * @param duplicateIds collects, for each duplicate, the id of the earlier message with the same key
     * @return the new messages in their original order. A message that has an earlier message's key but different
     *     content is returned with a derived key and the reason {@code DUPLICATE_CONFLICT}
     */
    Deduplicated take(List<NewMessage> messages, List<String> duplicateIds) {
        return take(messages, duplicateIds, /* parkResends= */ true, /* stored= */ false);
    }

    private Deduplicated take(
            List<NewMessage> messages, List<String> duplicateIds, boolean parkResends, boolean stored) {
        List<LateRepeat> lateRepeats = new ArrayList<>();
        loadHolders(messages);
        List<String> ignoredConflicts = new ArrayList<>();
        List<NewMessage> fresh = new ArrayList<>();
        Map<String, NewMessage> taken = new TreeMap<>();
        for (NewMessage message : messages) {
            NewMessage own = message;
            Holder first = firstHolder(message);
            closeEntry(first, message);
            String ignored = null;
            if (first != null
                    && difference(message, first) != null
                    && policy.ignoreConflicts()
                    && !isBroadcastAfterEntry(message, first)) {
                ignored = conflict(message, first);
            } else if (first != null && difference(message, first) != null) {
                own = parked(message, conflictKey(message), conflict(message, first));
                first = conflictHolder(message);
            }
            if (parkResends && first != null && isResend(message, first)) {
                String repeated = first.dedupKey().equals(conflictKey(message)) ? first.dedupKey() : own.dedupKey();
                own = parked(message, resendKey(repeated, message.eventKey()), resend(first));
                first = holders.get(own.dedupKey());
            }
            if (first != null && ignored == null && isLateRepeat(message, first)) {
                Holder repeated = first;
                String lateKey = LateRepeat.key(message);
                first = lateHolder(message);
                // A suspicion needs an original that counts, and an operator's retry is not checked for one.
                if (stored || repeated.abandoned() || own.reason() == Reason.DUPLICATE_CONFLICT) {
                    own = parked(message, lateKey, LateRepeat.error(repeated));
                } else if (first == null) {
                    own = NewMessages.with(message, message.messageId(), lateKey, message.reason(), message.error());
                    lateRepeats.add(new LateRepeat(lateKey, repeated));
                }
            }
            String key = own.dedupKey();
            if (first != null) {
                Optional.ofNullable(ignored).ifPresent(ignoredConflicts::add);
                duplicateIds.add(first.messageId());
            } else {
                fresh.add(own);
                if (key != null) {
                    holders.put(
                            key,
                            new Holder(
                                    key,
                                    own.messageId(),
                                    null,
                                    own.bodyHash(),
                                    own.eventKey(),
                                    own.tenantId(),
                                    /* original= */ false,
                                    /* free= */ false,
                                    /* abandoned= */ false));
                    taken.put(key, own);
                    publishTimes.put(own.messageId(), own.publishedAt());
                }
            }
        }
        if (!taken.isEmpty()) {
            session.inbox().takeKeys(taken.values());
        }
        return new Deduplicated(fresh, duplicateIds, ignoredConflicts, lateRepeats);
    }

    /** An entry is made for one event, so its id proves a duplicate at any time. */
    private boolean isLateRepeat(NewMessage message, Holder first) {
        return !first.messageId().startsWith(InboxMessage.ENTERED)
                && !message.messageId().startsWith(InboxMessage.ENTERED)
                && policy.mayReuseId().test(message)
                && !mayBeRetryOf(message, first);
    }

    private boolean mayBeRetryOf(NewMessage message, Holder other) {
        if (!publishTimes.containsKey(other.messageId())) {
            Set<String> ids = new TreeSet<>();
            holders.values().stream()
                    .map(Holder::messageId)
                    .filter(id -> !publishTimes.containsKey(id))
                    .forEach(ids::add);
            for (ChannelId channel : channels) {
                session.inbox()
                        .known(channel, ids)
                        .forEach(row -> publishTimes.put(row.messageId(), row.publishedAt()));
            }
        }
        OffsetDateTime published = publishTimes.get(other.messageId());
        return published == null || LateRepeat.isWithinRetries(message, published);
    }

    /** Returns the late repeat of which this one is a publisher's retry; null if there is none. */
    private @Nullable Holder lateHolder(NewMessage message) {
        List<String> keys = LateRepeat.nearbyKeys(message);
        List<String> unknown = keys.stream().filter(loadedLateKeys::add).toList();
        if (!unknown.isEmpty()) {
            loadHolders(unknown, Map.of());
        }
        return keys.stream()
                .flatMap(key -> Stream.ofNullable(holders.get(key)))
                .filter(holder -> holder.dedupKey().equals(keys.get(0)) || mayBeRetryOf(message, holder))
                .findFirst()
                .orElse(null);
    }

    /** Records that the key has identified the real message of an entry, which therefore stops no other. */
    private void closeEntry(@Nullable Holder first, NewMessage message) {
        if (first != null
                && first.rowId() != null
                && first.messageId().startsWith(InboxMessage.ENTERED)
                && !message.messageId().startsWith(InboxMessage.ENTERED)) {
            session.copies().closeEntry(first.rowId());
        }
    }

    /** Returns whether a duplicate repeats a discarded message that was no resend itself. */
    private static boolean isResend(NewMessage message, Holder first) {
        return first.abandoned()
                && message.reason() != Reason.FILTERED
                && !resendKeys(message).contains(first.dedupKey());
    }

    private static NewMessage parked(NewMessage message, String key, String error) {
        return NewMessages.with(message, message.messageId(), key, Reason.DUPLICATE_CONFLICT, error);
    }

    /**
     * Deduplicates a message that is already stored. The message does not count as a duplicate of its own row.
     *
     * @param parkResends whether a repeat of a discarded message takes a resend key, or counts as a duplicate
     */
    Deduplicated takeAgain(NewMessage message, boolean parkResends) {
        if (message.dedupKey() == null) {
            return Deduplicated.of(message);
        }
        Deduplicated result = take(List.of(message), new ArrayList<>(), parkResends, /* stored= */ true);
        if (!result.duplicateIds().contains(message.messageId())) {
            return result;
        }
        String own = Stream.concat(
                        Stream.of(conflictKey(message), LateRepeat.key(message)), resendKeys(message).stream())
                .filter(key -> holders.containsKey(key) && isOwn(holders.get(key), message))
                .findFirst()
                .orElse(message.dedupKey());
        return Deduplicated.of(NewMessages.with(message, message.messageId(), own, null, null));
    }

    /**
     * Returns whether a broadcast from Pub/Sub has the deduplication key of a message that an operator entered
     * manually. The entered message reached only one receiver, so the other receivers still need the broadcast.
     */
    private boolean isBroadcastAfterEntry(NewMessage message, Holder first) {
        return first.messageId().startsWith(InboxMessage.ENTERED + EnteredMessages.FOR_WAIT)
                && !message.messageId().startsWith(InboxMessage.ENTERED)
                && policy.isBroadcast().test(message);
    }

    /** Returns the earlier message that the given message duplicates or conflicts with; null if there is none. */
    private @Nullable Holder firstHolder(NewMessage message) {
        String key = message.dedupKey();
        if (key == null) {
            return null;
        }
        Holder original = holders.get(originalKey(key, message.bodyHash()));
        if (original != null && !isOwn(original, message)) {
            return original;
        }
        Holder first = holder(key, message);
        // An earlier copy of this message may still hold a derived key, even though the deduplication key itself has
        // since been released.
        first = first != null ? first : conflictHolder(message);
        return first != null ? first : holders.get(resendKey(key, message.eventKey()));
    }

    /** Returns the earlier message with this content that was parked as a conflict, or else its resend. */
    private @Nullable Holder conflictHolder(NewMessage message) {
        Holder conflict = holder(conflictKey(message), message);
        return conflict != null ? conflict : holders.get(resendKey(conflictKey(message), message.eventKey()));
    }

    /**
     * Returns the message that holds a deduplication key, or null. Also finds a row of the same tenant whose key was
     * stored without the tenant prefix.
     */
    private @Nullable Holder holder(String key, NewMessage message) {
        if (holders.containsKey(key)) {
            return holders.get(key);
        }
        Holder earlier = holders.get(withoutTenant(key, message));
        return earlier != null && message.tenantId().equals(earlier.tenantId()) && !isOwn(earlier, message)
                ? earlier
                : null;
    }

    /**
     * Strips the tenant prefix from a deduplication key. Earlier releases stored the key without the prefix if the
     * message arrived before its event was deployed.
     */
    static String withoutTenant(String key, NewMessage message) {
        return withoutTenant(key, message.tenantId());
    }

    static String withoutTenant(String key, String tenant) {
        String prefix = TenantPrefix.of(tenant);
        return key.startsWith(prefix) ? key.substring(prefix.length()) : key;
    }

    private static boolean isOwn(Holder holder, NewMessage message) {
        return holder.messageId().equals(message.messageId());
    }

    /**
     * Loads the rows that hold these messages' deduplication keys, and releases those keys of the storing channel that
     * no longer block duplicates.
     */
    private void loadHolders(List<NewMessage> messages) {
        Set<String> keys = new TreeSet<>();
        Map<String, NewMessage> wanted = new HashMap<>();
        for (NewMessage message : messages) {
            String key = message.dedupKey();
            if (key != null) {
                wanted.put(key, message);
                keys.add(originalKey(key, message.bodyHash()));
                keys.addAll(resendKeys(message));
                for (String each : List.of(key, conflictKey(message))) {
                    keys.add(each);
                    keys.add(withoutTenant(each, message));
                }
            }
        }
        loadHolders(keys, wanted);
    }

    private void loadHolders(Collection<String> keys, Map<String, NewMessage> wanted) {
        long window = TimeUnit.MICROSECONDS.convert(policy.window());
        ChannelId storing = channels.get(channels.size() - 1);
        List<Holder> free = new ArrayList<>();
        for (ChannelId channel : channels) {
            for (Holder holder : session.inbox().keyHolders(channel, keys, window)) {
                NewMessage asking = wanted.get(holder.dedupKey());
                if (!holder.free() || (asking != null && heldWhenPublished(channel, holder, asking))) {
                    boolean moves = asking != null && !isOwn(holder, asking) && isEditedToOtherKey(holder);
                    holders.put(moves ? moveToOriginalKey(channel, holder) : holder.dedupKey(), holder);
                } else if (channel.equals(storing)) {
                    free.add(holder);
                }
            }
        }
        if (!free.isEmpty()) {
            session.inbox().releaseKeys(storing, free);
        }
    }

    /**
     * Returns whether a key that is free now was held when an old message was published. A duplicate has no row of its
     * own, so only its key identifies it when a seek replays it.
     */
    private boolean heldWhenPublished(ChannelId channel, Holder holder, NewMessage message) {
        if (holder.rowId() == null) {
            return false;
        }
        long window = TimeUnit.MICROSECONDS.convert(policy.window());
        long age = session.watermarks().clock() - Micros.of(message.publishedAt());
        return age > window
                && session.inbox().keyHolders(channel, List.of(holder.dedupKey()), window + age).stream()
                        .anyMatch(then -> !then.free());
    }

    /**
     * Returns whether an operator's edit has changed the row's deduplication key, so that the held key belongs only to
     * the original content. Never true for a key made from an event id, because that id is independent of the content.
     */
    private boolean isEditedToOtherKey(Holder holder) {
        String key = holder.dedupKey();
        Long id = holder.rowId();
        InboxMessage row = id == null || !holder.original() || key.startsWith(NewMessage.EVENT_ID_KEY)
                ? null
                : session.operators().message(id);
        if (row == null) {
            return false;
        }
        ActionMapper.DedupKeys now = session.actions().dedupKeys(row.id());
        return !key.equals(now.current())
                && !conflictKey(key, now.bodyHash(), row.eventKey()).equals(now.current());
    }

    /**
     * Frees the deduplication key that a row had before an operator edited it, and returns the substitute key that the
     * row holds instead.
     */
    private String moveToOriginalKey(ChannelId channel, Holder holder) {
        String key = originalKey(holder.dedupKey(), Objects.requireNonNull(holder.bodyHash()));
        session.inbox().setOriginalKey(Objects.requireNonNull(holder.rowId()), key);
        session.inbox().replaceKey(channel, holder, key);
        return key;
    }

    private static String originalKey(String dedupKey, String bodyHash) {
        return Keys.column(dedupKey + "#" + bodyHash);
    }

    private static String resendKey(@Nullable String repeated, @Nullable String eventKey) {
        return conflictKey(repeated, ANY_BODY, eventKey);
    }

    private static List<String> resendKeys(NewMessage message) {
        return resendKeys(message.dedupKey(), message.bodyHash(), message.eventKey());
    }

    /** Returns the keys of a message that repeats the discarded holder of its key, or a discarded conflict with it. */
    static List<String> resendKeys(@Nullable String dedupKey, String bodyHash, @Nullable String eventKey) {
        return List.of(resendKey(dedupKey, eventKey), resendKey(conflictKey(dedupKey, bodyHash, eventKey), eventKey));
    }

    private static String resend(Holder discarded) {
        return "It was sent again after row " + discarded.rowId()
                + ", which has the same deduplication key, was discarded. Retry it if it is still needed, or else discard it too";
    }

    private static String conflictKey(NewMessage message) {
        return conflictKey(message.dedupKey(), message.bodyHash(), message.eventKey());
    }

    static String conflictKey(@Nullable String dedupKey, String bodyHash, @Nullable String eventKey) {
        return Keys.column(dedupKey + "#" + bodyHash + "#" + eventKey);
    }

    /**
     * Names the part, such as "body" or "event", in which a message differs from the earlier message with the same
     * deduplication key. Returns null for a true duplicate. Event keys are compared only if both are known. Messages
     * that are deduplicated by event id are duplicates whatever their content.
     */
    private @Nullable String difference(NewMessage message, Holder first) {
        String event = message.eventKey();
        if (isBroadcastAfterEntry(message, first)) {
            return "set of receivers";
        } else if (first.dedupKey().startsWith(NewMessage.EVENT_ID_KEY)) {
            return null;
        } else if (event != null && first.eventKey() != null && !event.equals(first.eventKey())) {
            return "event";
        }
        String hash = comparableHash(message, first);
        if (!NewMessages.haveSameBody(hash, first.bodyHash())) {
            return "body";
        }
        return hash.equals(first.bodyHash()) ? null : "header payload";
    }

    /** An operator can't match the publisher's layout, so an entered message is compared by its JSON values. */
    private String comparableHash(NewMessage message, Holder first) {
        Long row = first.rowId();
        if (row == null
                || !(first.messageId().startsWith(InboxMessage.ENTERED)
                        || message.messageId().startsWith(InboxMessage.ENTERED))) {
            return message.bodyHash();
        }
        InboxContent held = session.operators().content(row);
        return held != null
                        && JsonValues.areEqual(held.body(), message.content().body())
                ? NewMessages.hashWith(message, held.body())
                : message.bodyHash();
    }

    private String conflict(NewMessage message, Holder first) {
        String holder = first.rowId() == null ? "an earlier message" : "row " + first.rowId();
        return "Same deduplication key as " + holder + ", but another " + difference(message, first) + ". Message "
                + message.messageId() + " conflicts with message " + first.messageId();
    }
}
