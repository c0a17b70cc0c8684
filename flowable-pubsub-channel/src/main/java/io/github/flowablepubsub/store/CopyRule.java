package io.github.flowablepubsub.store;

import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.inbox.ChannelId;
import io.github.flowablepubsub.inbox.ErrorText;
import io.github.flowablepubsub.inbox.InboxMessage;
import io.github.flowablepubsub.inbox.MessageState;
import io.github.flowablepubsub.inbox.Reason;
import io.github.flowablepubsub.store.Relatives.Reach;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a copy has taken the place of a reopened message. A copy has the message's deduplication key, or its
 * event, correlation key and body, or was entered after it had arrived. Two real payments can look just as alike, so
 * the message is parked as a conflict, and the operator decides.
 *
 * <p>A pending copy counts like a delivered one, unless that copy will notice this message and be parked itself.
 *
 * @param events the message's event key, and the keys of other events that can trigger the same waiting activity
 */
@Internal
public record CopyRule(InboxSession session, InboxMessage message, Set<String> events) {

    /**
     * Returns the change that parks the message as a conflict; null if it may be delivered.
     *
     * @param predecessors the channels whose deduplication keys the message's channel has taken over
     * @param suspectsResends whether the message's channel stops a publisher's resend
     */
    public @Nullable RowChange conflict(List<ChannelId> predecessors, boolean suspectsResends) {
        Relatives relatives = Relatives.of(session, message, events, Reach.TWINS);
        Relative own = relatives.own();
        if (own.recheck() == Recheck.ACCEPTED || Reason.named(message.reason()) == Reason.DUPLICATE_CONFLICT) {
            return null;
        }
        Optional<InboxMessage> sameKey =
                own.dedupKey() == null ? Optional.empty() : withSameDeduplicationKey(predecessors);
        return sameKey.map(copy -> conflictWith(copy.id(), copy.state()))
                .or(() -> relatives.rivalTwin(suspectsResends).map(copy -> conflictWith(copy.id(), copy.state())))
                .or(() -> relatives.entry().map(entry -> conflictWithEntry(own, entry)))
                .orElseGet(() -> EnteredMessages.conflict(session, message.id(), events));
    }

    private RowChange conflictWithEntry(Relative own, long entry) {
        Suspicion.link(session, own, own.copyOf(), entry);
        return RowChange.parked(Reason.DUPLICATE_CONFLICT, Suspicion.realMessageOf(entry));
    }

    /**
     * Returns the change that parks a message which has only now got its correlation key; null if no later message has
     * that key. Until now, nothing could warn the operator that the publisher may have sent a corrected copy.
     */
    public @Nullable RowChange conflictWithResend(boolean hasDeduplicationKey) {
        return Relatives.of(session, message, events, Reach.KEY)
                .correctedResend(hasDeduplicationKey)
                .map(copy -> conflictWith(copy.id(), copy.state()))
                .orElse(null);
    }

    /** Returns whether two messages have the same event, correlation key and body, now or before an edit. */
    public static boolean areTwins(InboxSession session, InboxMessage one, InboxMessage other) {
        return Objects.equals(one.eventKey(), other.eventKey())
                && Objects.equals(one.correlationKey(), other.correlationKey())
                && !Collections.disjoint(
                        rowOf(session, one).hashes().toList(),
                        rowOf(session, other).hashes().toList());
    }

    private static Relative rowOf(InboxSession session, InboxMessage message) {
        return Relatives.of(session, message, Set.of(), Reach.LOOKALIKES).own();
    }

    private Optional<InboxMessage> withSameDeduplicationKey(List<ChannelId> predecessors) {
        return ContestedKey.around(session, message, predecessors).rows().stream()
                .flatMap(row -> Stream.ofNullable(session.operators().message(row)))
                .filter(this::isRival)
                .findFirst();
    }

    private boolean isRival(InboxMessage other) {
        if (other.state().isOutOfQueue()) {
            return other.state() == MessageState.DONE;
        }
        return !other.lane().equals(message.lane()) || !rowOf(session, other).searchesCopies();
    }

    private static RowChange conflictWith(long copy, MessageState state) {
        String fate = state == MessageState.DONE ? "was delivered" : "is pending";
        return RowChange.parked(
                Reason.DUPLICATE_CONFLICT, ErrorText.of("It may be a copy of row " + copy + ", which " + fate));
    }
}
