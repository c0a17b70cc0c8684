package io.github.flowablepubsub.system;

import io.github.flowablepubsub.delivery.correlation.EnteredFor;
import io.github.flowablepubsub.inbox.InboxMessage;
import io.github.flowablepubsub.inbox.MessageState;
import io.github.flowablepubsub.inbox.Reason;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Records what the test did to one message and observed about it. The recorded times are earliest or latest possible
 * times, so a slow machine causes no false failure.
 */
final class MessageFacts {
    final ChannelFacts channel;
    final Message message;
    final String id;
    final Instant published;

    /** The message's current body, which differs from the published body after an operator's edit. */
    Content content;

    /** The message's row as last seen; null while it has none. */
    @Nullable
    Row row;

    /**
     * The latest time at which the message can have got its current order key: when the test first saw its row, or when
     * an edit changed the key.
     */
    Instant inLaneBy = Instant.MAX;

    /** When an operator last retried or edited the message. */
    Span reopened = Span.ALWAYS;

    /** The earliest time at which the message's time to live can have begun, ignoring pauses. */
    Instant timeToLiveFrom;

    /** Whether the test has already verified this message's expiry. */
    boolean expiryChecked;

    /**
     * Whether an operator last retried or edited the message while it was parked as a conflict, and so asked
     * for its delivery.
     */
    boolean conflictAccepted;

    /** How often the message was discarded on expiry, and then stored again after a redelivery. */
    int replays;

    /** The value that {@link #replays} must reach, given the Pub/Sub seeks so far. */
    int replaysDue;

    private final List<Content> discardedContents = new ArrayList<>();

    boolean hadDoubleToken;
    boolean replacedByEntry;
    boolean parkedByOperator;
    boolean discardedByOperator;
    boolean deadLettered;

    MessageFacts(ChannelFacts channel, Message message, String id, Instant published) {
        this.channel = channel;
        this.message = message;
        this.id = id;
        this.published = published;
        this.content = message.content();
        this.timeToLiveFrom = published;
    }

    boolean is(MessageState state) {
        return row != null && row.state() == state;
    }

    boolean is(MessageState state, Reason reason) {
        return row != null && row.state() == state && row.reason() == reason;
    }

    /**
     * Returns whether an operator entered this message manually for one specific wait: the first wait of the order's
     * instance.
     */
    boolean wasDrafted() {
        return EnteredFor.namedBy(id) != null;
    }

    boolean wasEdited() {
        return !content.equals(message.content());
    }

    /**
     * Returns the correlation key that the message had when it was published. The test also uses that value as the
     * Pub/Sub ordering key.
     */
    String publishedKey() {
        return message.content().key();
    }

    /**
     * Returns the older messages with this message's current correlation key, oldest first. An unreadable message
     * neither has nor is a predecessor.
     */
    List<MessageFacts> predecessors() {
        return channel.messages.subList(0, channel.messages.indexOf(this)).stream()
                .filter(older -> content.readable()
                        && older.content.readable()
                        && older.content.key().equals(content.key()))
                .toList();
    }

    /** Returns the channel's other messages that have, or once had, the same deduplication key as {@code keyed}. */
    List<MessageFacts> rivalsFor(Content keyed) {
        return channel.messages.stream()
                .filter(other -> channel.spec.deduplicates() && !other.equals(this))
                .filter(other -> other.contents().anyMatch(keyed::sharesKeyWith))
                .toList();
    }

    /** Returns the channel's other messages that have or had this one's body, if an operator has reopened this one. */
    List<MessageFacts> twinsSinceReopening() {
        return channel.messages.stream()
                .filter(other -> !reopened.equals(Span.ALWAYS) && !other.equals(this))
                .filter(other -> other.contents().anyMatch(body -> contents().anyMatch(body::equals)))
                .toList();
    }

    /** Returns whether this may be the first real message for an entered one. */
    boolean followsEntry() {
        return !id.startsWith(InboxMessage.ENTERED)
                && othersOfKey().anyMatch(other -> other.id.startsWith(InboxMessage.ENTERED));
    }

    /** Returns whether an edit has given this message the key of one that may be its corrected resend. */
    boolean wasEditedAfterResend() {
        boolean gotKey = !message.content().readable() || !publishedKey().equals(content.key());
        return wasEdited()
                && gotKey
                && othersOfKey().anyMatch(other -> channel.messages.indexOf(other) > channel.messages.indexOf(this));
    }

    private Stream<MessageFacts> othersOfKey() {
        return channel.messages.stream().filter(other -> !other.equals(this)).filter(other -> other.contents()
                .anyMatch(
                        body -> body.key().equals(content.key()) && body.event().equals(content.event())));
    }

    boolean hasRivals() {
        return !rivalsFor(message.content()).isEmpty();
    }

    /**
     * Returns the bodies that this message has had: as published, as it is now, and as stored in its discarded rows.
     */
    Stream<Content> contents() {
        return Stream.concat(Stream.of(message.content(), content), discardedContents.stream());
    }

    boolean isDiscardedByExpiry() {
        return is(MessageState.DISCARDED, Reason.NO_MATCH) && !discardedByOperator;
    }

    /**
     * Records that Pub/Sub redelivered the message after its expiry. The message starts anew, without an operator's
     * edits.
     */
    void replayed(int times) {
        replays = times;
        discardedContents.add(content);
        content = message.content();
        inLaneBy = Instant.MAX;
        conflictAccepted = false;
    }

    Violation violation(String what) {
        return new Violation(channel.spec, Set.copyOf(List.of(publishedKey(), content.key())), this + " " + what);
    }

    @Override
    public String toString() {
        return message.name() + " (" + content + ", " + (row == null ? "no row" : row) + ")";
    }
}
