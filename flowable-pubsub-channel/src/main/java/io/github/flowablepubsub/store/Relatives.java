package io.github.flowablepubsub.store;

import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.inbox.InboxMessage;
import io.github.flowablepubsub.inbox.MessageState;
import io.github.flowablepubsub.inbox.Reason;
import io.github.flowablepubsub.store.Relative.Kind;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The rows that may report the same event as a message. One query reads them, and every question about copies is a pure
 * function of them.
 *
 * <p>The parameter {@code events} is the message's event key, with the keys of other events that can trigger the same
 * waiting activity.
 */
@Internal
public record Relatives(List<Relative> rows) {

    /** How many equal rows are read. Google's client makes far fewer attempts. */
    private static final int MAX_EQUAL = 50;

    private static final Comparator<Relative> DELIVERED_FIRST = Comparator.<Relative>comparingInt(
                    row -> switch (row.state()) {
                        case DONE -> 0;
                        case OPEN, WAITING -> 1;
                        case PARKED -> 2;
                        case DISCARDED -> 3;
                    })
            .thenComparing(Relative::id);

    /** Which {@link Kind}s are read. Each value includes those before it. */
    public enum Reach {
        /** The kinds up to {@code ENTRY}, whose cost does not grow with the key's messages. */
        LOOKALIKES,
        TWINS,
        KEY
    }

    public static Relatives of(InboxSession session, InboxMessage message, Set<String> events, Reach reach) {
        return new Relatives(
                session.copies().related(message.id(), message.correlationKey(), message.tenantId(), events, reach));
    }

    /** Reads the {@link Reach#LOOKALIKES} of a row that is being delivered. */
    static Relatives of(InboxSession session, InboxRow row, Set<String> events) {
        return new Relatives(session.copies().related(row.id(), row.correlationKey(), "", events, Reach.LOOKALIKES));
    }

    /**
     * Reads the messages of a key.
     *
     * @param row the message that is to get this key; 0 if there is none
     * @param key null selects no message
     * @param tenant an empty one matches every tenant
     */
    public static Relatives ofKey(
            InboxSession session, long row, Set<String> events, @Nullable String key, String tenant) {
        return new Relatives(session.copies().related(row, key, tenant, events, Reach.KEY));
    }

    /** Returns the message's own row. */
    public Relative own() {
        return of(Kind.SELF).findFirst().orElseThrow();
    }

    private Stream<Relative> of(Kind kind) {
        return rows.stream().filter(row -> row.kind() == kind);
    }

    /**
     * Returns the row of which the message may be a publisher's resend: an equal one that was delivered, or that comes
     * first and may still be. A recorded suspicion outlasts that row's retention.
     */
    Optional<Long> original() {
        Relative own = own();
        if (own.isReopened()) {
            return Optional.empty(); // the CopyRule has judged it
        }
        return equalRows()
                .filter(row -> row.state() == MessageState.DONE || Relative.OLDEST_FIRST.compare(row, own) < 0)
                .min(DELIVERED_FIRST)
                .map(Relative::id)
                .or(() -> unlessDiscarded(own.copyOf()));
    }

    /** Returns whether equal messages have come for longer, or more often, than a publisher's client retries. */
    boolean isSeries() {
        return of(Kind.SERIES).findAny().isPresent() || equalRows().count() >= MAX_EQUAL;
    }

    /** Returns the equal rows of other lanes, whose delivery may have begun before the message's row was committed. */
    public List<Relative> openInOtherLanes() {
        Relative own = own();
        return equalRows()
                .filter(row -> row.state() == MessageState.OPEN && !row.lane().equals(own.lane()))
                .filter(row -> !own.isReopened() && row.copyOf() == null)
                .toList();
    }

    private Stream<Relative> equalRows() {
        return own().dedupKey() == null ? of(Kind.EQUAL) : Stream.empty();
    }

    /**
     * Returns the entered row whose real message this may be. An undelivered entry for a wait does not count, because it
     * is parked if the real message answers that wait first.
     */
    Optional<Long> entry() {
        Relative own = own();
        if (own.isEntered() || own.recheck() == Recheck.ACCEPTED) {
            return Optional.empty();
        } else if (own.enteredAs() != null) {
            return unlessDiscarded(own.enteredAs());
        }
        return of(Kind.ENTRY)
                .filter(row -> row.id() < own.id() && shareTenant(row.tenantId(), own.tenantId()))
                .filter(row -> row.state() == MessageState.DONE
                        || (row.state() != MessageState.DISCARDED
                                && !row.messageId().startsWith(InboxMessage.ENTERED + EnteredMessages.FOR_WAIT)))
                .map(Relative::id)
                .min(Comparator.naturalOrder());
    }

    /** A message without a tenant may be meant for any. */
    public static boolean shareTenant(String one, String other) {
        return one.isEmpty() || other.isEmpty() || one.equals(other);
    }

    private Optional<Long> unlessDiscarded(@Nullable Long linked) {
        return Optional.ofNullable(linked).filter(id -> of(Kind.LINKED)
                .noneMatch(row -> row.id().equals(id) && row.state() == MessageState.DISCARDED));
    }

    /** Returns a twin in any state. A delivered one takes precedence. */
    public Optional<Relative> twin() {
        return twins().min(DELIVERED_FIRST);
    }

    /**
     * Returns a twin that was delivered, or will be without noticing the reopened message.
     *
     * @param suspectsResends whether the message's channel stops a publisher's resend
     */
    Optional<Relative> rivalTwin(boolean suspectsResends) {
        return twins().filter(row -> row.isDelivered()
                        || (row.isPending() && !checksLater(row) && !(suspectsResends && isOwnResend(row))))
                .min(DELIVERED_FIRST);
    }

    /** The messages that an earlier instance got are the reason why a leftover was parked, so they don't count again. */
    private Stream<Relative> twins() {
        Relative own = own();
        boolean leftover = own.recheck() == Recheck.NEW_COPIES || Reason.named(own.reason()) == Reason.LEFTOVER;
        // A late repeat has a key of its own, so only its link leads to the original.
        Stream<Relative> original =
                of(Kind.LINKED).filter(row -> row.id().equals(own.copyOf()) && own.dedupKey() != null);
        return Stream.concat(of(Kind.TWIN), original)
                .filter(row -> !leftover || row.id() > own.id() || row.recheck() != null);
    }

    /**
     * Returns whether a reopened row will find the message. The lane's lock makes the second of two find the first, and a
     * row in the unread lane is checked again after it has left that lane.
     */
    private boolean checksLater(Relative row) {
        Relative own = own();
        return row.searchesCopies()
                && row.lane().channel().equals(own.lane().channel())
                && (row.orderKey().equals(own.orderKey()) || row.orderKey().equals(InboxRow.UNREAD_LANE));
    }

    private boolean isOwnResend(Relative row) {
        Relative own = own();
        return !row.isReopened()
                && Relative.OLDEST_FIRST.compare(own, row) < 0
                && (row.copyOf() != null || row.lane().equals(own.lane()))
                && equalRows().anyMatch(equal -> equal.id().equals(row.id()));
    }

    /** Returns the first delivered message of the key that was stored or published later, or else the first pending one. */
    public Optional<Relative> later() {
        return later(row -> true);
    }

    /**
     * Returns what {@link #later} does, but only a message that may be a corrected copy.
     *
     * @param deduplicated whether the channel's deduplication key would have recognized a copy
     */
    public Optional<Relative> laterCopy(boolean deduplicated) {
        return later(row -> !(deduplicated && isToldApart(row)));
    }

    /** Returns a {@link #laterCopy} that was published later, and was not reopened too, as by the same bulk retry. */
    Optional<Relative> correctedResend(boolean deduplicated) {
        Relative own = own();
        return later(row -> Relative.OLDEST_FIRST.compare(row, own) > 0
                && !(row.isPending() && row.searchesCopies())
                && !(deduplicated && isToldApart(row)));
    }

    private Optional<Relative> later(Predicate<Relative> counts) {
        Relative own = own();
        return of(Kind.SAME_KEY)
                .filter(row -> row.isDelivered() || row.isPending())
                .filter(row -> row.id() > own.id() || row.publishedAt() > own.publishedAt())
                .filter(counts)
                .min(DELIVERED_FIRST);
    }

    /** Most deduplication keys are compared only within one event. */
    private boolean isToldApart(Relative row) {
        Relative own = own();
        return row.dedupKey() != null
                && Objects.equals(row.eventKey(), own.eventKey())
                && row.lane().channel().equals(own.lane().channel());
    }

    /** Returns the key's newest message that is neither delivered nor discarded. */
    public Optional<Relative> unfinished() {
        return newest(row -> !row.state().successors().isEmpty());
    }

    public Optional<Relative> enteredAndDiscarded() {
        return newest(row -> row.isEntered() && row.state() == MessageState.DISCARDED);
    }

    private Optional<Relative> newest(Predicate<Relative> counts) {
        return of(Kind.SAME_KEY).filter(counts).max(Comparator.comparing(Relative::id));
    }

    /** Returns when the key's last delivery ended, in microseconds since 1970; 0 if there was none. */
    public long lastDelivery() {
        return deliveredSince(0L).map(Relatives::deliveredAt).orElse(0L);
    }

    /** Returns the key's last delivered message, if that was after a time in microseconds; empty for null. */
    public Optional<Relative> deliveredSince(@Nullable Long time) {
        return of(Kind.SAME_KEY)
                .filter(row -> time != null && row.isDelivered() && deliveredAt(row) > time)
                .max(Comparator.comparing(Relatives::deliveredAt));
    }

    private static long deliveredAt(Relative row) {
        return Objects.requireNonNullElse(row.nextAttempt(), 0L);
    }
}
