package io.github.flowablepubsub.store;

import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.inbox.ChannelId;
import io.github.flowablepubsub.inbox.ErrorText;
import io.github.flowablepubsub.inbox.InboxMessage;
import io.github.flowablepubsub.inbox.MessageState;
import io.github.flowablepubsub.inbox.Reason;
import io.github.flowablepubsub.store.CopyMapper.Fingerprint;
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
 * <p>A pending copy counts like a delivered one, because nothing else would stop it. The exception is a reopened copy
 * in the same lane: the lane's lock makes the second of the two find the first. So is a reopened copy in the
 * unread lane, which is checked again after it has left that lane.
 *
 * @param events the message's event key, and the keys of other events that can trigger the same waiting activity
 */
@Internal
public record CopyRule(InboxSession session, InboxMessage message, Set<String> events) {

    /**
     * Returns the change that parks the message as a conflict; null if it may be delivered.
     *
     * @param predecessors the channels whose deduplication keys the message's channel has taken over
     */
    public @Nullable RowChange conflict(List<ChannelId> predecessors) {
        Fingerprint own = session.copies().fingerprint(message.id());
        if (own.recheck() == Recheck.ACCEPTED || Reason.named(message.reason()) == Reason.DUPLICATE_CONFLICT) {
            return null;
        }
        Optional<InboxMessage> copy =
                own.dedupKey() == null ? Optional.empty() : withSameDeduplicationKey(predecessors);
        return copy.or(() -> twin(own, /* onlyRivals= */ true))
                .map(CopyRule::conflictWith)
                .orElseGet(() -> EnteredMessages.conflict(session, message.id(), events));
    }

    /**
     * Returns the change that parks a message which has only now got its correlation key; null if no later message has
     * that key. Until now, nothing could warn the operator that the publisher may have sent a corrected copy.
     */
    public @Nullable RowChange conflictWithResend(boolean hasDeduplicationKey) {
        Long row = message.correlationKey() == null || events.isEmpty()
                ? null
                : session.copies().resend(message, events, hasDeduplicationKey);
        return Optional.ofNullable(row)
                .map(session.operators()::message)
                .map(CopyRule::conflictWith)
                .orElse(null);
    }

    /** Returns a message in any state that has this one's event, key and body. A delivered one takes precedence. */
    public Optional<InboxMessage> twin() {
        return twin(session.copies().fingerprint(message.id()), /* onlyRivals= */ false);
    }

    /** Returns whether two messages have the same event, correlation key and body, now or before an edit. */
    public static boolean areTwins(InboxSession session, InboxMessage one, InboxMessage other) {
        return Objects.equals(one.eventKey(), other.eventKey())
                && Objects.equals(one.correlationKey(), other.correlationKey())
                && !Collections.disjoint(
                        session.copies().fingerprint(one.id()).hashes(),
                        session.copies().fingerprint(other.id()).hashes());
    }

    private Optional<InboxMessage> twin(Fingerprint own, boolean onlyRivals) {
        Long row = events.isEmpty()
                ? null
                : session.copies().twin(message, own, events, onlyRivals, own.recheck() == Recheck.NEW_COPIES);
        return Optional.ofNullable(row).map(session.operators()::message);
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
        Recheck recheck = session.copies().fingerprint(other.id()).recheck();
        return !other.lane().equals(message.lane()) || recheck == null || !recheck.searchesCopies();
    }

    private static RowChange conflictWith(InboxMessage copy) {
        String state = copy.state() == MessageState.DONE ? "was delivered" : "is pending";
        return RowChange.parked(
                Reason.DUPLICATE_CONFLICT, ErrorText.of("It may be a copy of row " + copy.id() + ", which " + state));
    }
}
