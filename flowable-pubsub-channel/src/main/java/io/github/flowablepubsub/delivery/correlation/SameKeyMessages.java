package io.github.flowablepubsub.delivery.correlation;

import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.inbox.InboxMessage;
import io.github.flowablepubsub.inbox.MessageState;
import io.github.flowablepubsub.store.InboxSession;
import io.github.flowablepubsub.store.InstanceMapper.Rival;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The stored messages of all channels that have the same event and correlation key as a given manually entered or
 * parked message. Any of them may be a duplicate of that message. Each method runs one query for one row.
 *
 * @param events the message's event key, and the keys of other events that can trigger the same waiting activity
 * @param key null selects no message
 * @param tenant an empty one matches every tenant
 */
@Internal
public record SameKeyMessages(InboxSession session, Set<String> events, @Nullable String key, String tenant) {

    public Optional<InboxMessage> unfinished() {
        return find(Rival.UNFINISHED, 0);
    }

    public Optional<InboxMessage> enteredAndDiscarded() {
        return find(Rival.ENTERED_AND_DISCARDED, 0);
    }

    /** Returns when the last of these messages was delivered, in microseconds since 1970; 0 if none was delivered. */
    public long lastDelivery() {
        return find(Rival.DELIVERED_LAST, 0).map(SameKeyMessages::deliveredAt).orElse(0L);
    }

    /**
     * Returns one of these messages that was delivered after the operator drafted a manually entered message. Always
     * empty for a wait that ends with its first message.
     */
    public Optional<InboxMessage> deliveredSince(EnteredFor draft) {
        Long seen = draft.seenUntil();
        return seen == null ? Optional.empty() : find(Rival.DELIVERED_LAST, 0).filter(row -> deliveredAt(row) > seen);
    }

    /** Returns the first delivered message that was published or stored after the given one. */
    public Optional<InboxMessage> deliveredAfter(InboxMessage message) {
        return laterThan(message).filter(later -> later.state() == MessageState.DONE);
    }

    /** Returns the first delivered message after the given one, or else the first open or waiting one. */
    public Optional<InboxMessage> laterThan(InboxMessage message) {
        return find(Rival.LATER, message.id());
    }

    private Optional<InboxMessage> find(Rival which, long row) {
        return key == null || events.isEmpty()
                ? Optional.empty()
                : session.instances().rival(which, events, key, tenant, row);
    }

    /**
     * Returns when a row's delivery ended, which is stored in {@code NEXT_ATTEMPT_}. Neither row ids nor
     * {@code FINISHED_AT_} reflect the order of deliveries.
     */
    private static long deliveredAt(InboxMessage row) {
        return row.seen().micros();
    }
}
