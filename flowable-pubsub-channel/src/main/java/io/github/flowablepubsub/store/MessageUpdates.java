package io.github.flowablepubsub.store;

import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.inbox.ChannelId;
import io.github.flowablepubsub.inbox.InboxMessage;
import io.github.flowablepubsub.inbox.Lane;
import io.github.flowablepubsub.inbox.NewMessage;
import io.github.flowablepubsub.store.MessageStore.Deduplicated;
import io.github.flowablepubsub.store.MessageStore.KeyPolicy;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Gives a stored message new keys or new content, and deduplicates it again. Thread safe. */
@Internal
public final class MessageUpdates {

    private final Function<ChannelId, List<ChannelId>> predecessors;

    public MessageUpdates(Function<ChannelId, List<ChannelId>> predecessors) {
        this.predecessors = predecessors;
    }

    /**
     * Returns whether {@link #rekey} would change the row's deduplication key or body hash. The hash changes if the row
     * was stored before its event definition named the header fields.
     */
    public boolean hasOutdatedKey(InboxSession session, InboxRow row, NewMessage message) {
        return lacksKey(row, message)
                || (holdsKey(row, message)
                        && !message.bodyHash()
                                .equals(session.actions().dedupKeys(row.id()).bodyHash()));
    }

    /**
     * Returns whether the message has a deduplication key, but the row was stored either without a key or with that key
     * minus its tenant prefix.
     */
    private static boolean lacksKey(InboxRow row, NewMessage message) {
        String key = message.dedupKey();
        return key != null
                && !holdsKey(row, message)
                && (row.dedupKey() == null || row.dedupKey().equals(DeduplicationKeys.withoutTenant(key, message)));
    }

    private static boolean holdsKey(InboxRow row, NewMessage message) {
        return row.dedupKey() != null && row.dedupKey().equals(message.dedupKey());
    }

    /**
     * Replaces the event, correlation and order keys of an open row with the keys just read from its message. An
     * existing deduplication key is kept, unless it lacks the tenant prefix. Requires the lock of the row's current
     * lane.
     *
     * @return the message with its new keys, or the id of the message that it duplicates
     */
    public Deduplicated rekey(InboxSession session, InboxRow row, KeyedMessage read, KeyPolicy policy) {
        NewMessage message = read.message();
        Deduplicated result;
        if (lacksKey(row, message)) {
            release(session, message, row.id(), row.dedupKey());
            result = keys(session, message.channel(), policy).takeAgain(message, /* parkResends= */ true);
        } else {
            result = Deduplicated.of(holdsKey(row, message) ? message : withKey(message, null));
        }
        result.fresh().forEach(keyed -> move(session, row.id(), row.lane(), row.eventKey(), keyed, read.keys()));
        return result;
    }

    private static void release(InboxSession session, NewMessage message, long row, @Nullable String dedupKey) {
        if (dedupKey != null) {
            session.inbox()
                    .releaseKeys(
                            message.channel(), List.of(new CleanupMapper.Finished(row, message.messageId(), dedupKey)));
        }
    }

    /**
     * Replaces a row's content, and derives its keys as for a new message. An exact copy of the original content is
     * still a duplicate. Requires the lock of the row's current lane.
     *
     * @return the message with its new keys, or the id of the message that it duplicates
     */
    public Deduplicated edit(InboxSession session, InboxMessage row, KeyedMessage read, KeyPolicy policy) {
        NewMessage edited = read.message();
        ActionMapper actions = session.actions();
        actions.keepOriginal(
                row.id(),
                Objects.requireNonNull(session.operators().content(row.id())).body());
        ActionMapper.DedupKeys held = actions.dedupKeys(row.id());
        String current = held.current();
        if (!Objects.equals(current, held.original())) {
            release(session, edited, row.id(), current);
        }
        actions.edit(row.id(), edited);

        // Don't park an edited row for a deduplication conflict with its own original content, or for the conflict that
        // it was already parked for.
        String wanted = edited.dedupKey();
        boolean keepsKey = wanted != null && wanted.equals(held.original());
        boolean resent = current != null
                && DeduplicationKeys.resendKeys(wanted, held.bodyHash(), row.eventKey())
                        .contains(current);
        boolean accepted = keepsKey
                || resent
                || (wanted != null
                        && DeduplicationKeys.conflictKey(wanted, held.bodyHash(), row.eventKey())
                                .equals(current));
        Deduplicated result = keys(
                        session,
                        row.channel(),
                        accepted
                                ? new KeyPolicy(policy.window(), /* ignoreConflicts= */ false, policy.isBroadcast())
                                : policy)
                .takeAgain(edited, resent);
        if (accepted && !result.fresh().isEmpty()) {
            result = Deduplicated.of(withKey(edited, result.fresh().get(0).dedupKey()));
        }
        NewMessage keyed = result.fresh().isEmpty()
                ? withKey(edited, keepsKey ? wanted : null)
                : result.fresh().get(0);
        move(session, row.id(), row.lane(), row.eventKey(), keyed, read.keys());
        return result;
    }

    private static NewMessage withKey(NewMessage message, @Nullable String dedupKey) {
        return NewMessages.with(message, message.messageId(), dedupKey, null, null);
    }

    /**
     * Writes a row's new event, correlation, order and deduplication keys. If the row's lane or event changes, the next
     * message that the row was holding back becomes due.
     */
    private static void move(
            InboxSession session,
            long id,
            Lane from,
            @Nullable String fromEvent,
            NewMessage keyed,
            List<String> matchKeys) {
        MessageStore.createLanes(session, keyed.channel(), List.of(keyed));
        session.inbox().rekey(id, keyed);
        session.setMatchKeys(id, matchKeys);
        session.yields().releaseIfAwaited(id);
        if (fromEvent != null && !(from.equals(keyed.lane()) && fromEvent.equals(keyed.eventKey()))) {
            session.openHeldBack(from, fromEvent);
        }
    }

    private DeduplicationKeys keys(InboxSession session, ChannelId channel, KeyPolicy policy) {
        return new DeduplicationKeys(session, MessageStore.withPredecessors(channel, predecessors), policy);
    }
}
