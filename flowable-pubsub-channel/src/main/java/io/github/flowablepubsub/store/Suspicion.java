package io.github.flowablepubsub.store;

import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.inbox.ErrorText;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Why a message that is being delivered may repeat another one. Two real payments can look just as alike, so such a
 * message is parked instead of dropped, and only if it would trigger something.
 *
 * @param original the row of which it may be a publisher's resend; stored in {@code COPY_OF_}
 * @param entry the entered row whose real message it may be; stored in {@code ENTERED_AS_}
 * @param relatives null if the row's {@link InboxRow#lookalikes} have ruled out both, so that no query was needed
 */
@Internal
public record Suspicion(@Nullable Long original, @Nullable Long entry, @Nullable Relatives relatives) {

    /** The way out for a publisher whose equal messages are separate events. The channel's other events may need their key. */
    public static final String OPT_OUT =
            "If an event's equal messages are never resends, set policy.deduplication.key to none for that event";

    /**
     * Judges a row.
     *
     * @param events the row's event key, and the keys of other events that can trigger the same waiting activity
     * @param suspectsResends false if the row's deduplication key is {@code none}
     */
    public static Suspicion of(InboxSession session, InboxRow row, Set<String> events, boolean suspectsResends) {
        if (row.lookalikes() == InboxRow.Lookalikes.NONE
                || (row.lookalikes() == InboxRow.Lookalikes.EQUAL && !suspectsResends)) {
            return new Suspicion(null, null, null);
        }
        Relatives relatives = Relatives.of(session, row, events);
        Long original = suspectsResends ? relatives.original().orElse(null) : null;
        // A resend must not use up an entry, whose real message is still to come.
        boolean mayAnswerEntry = original == null || relatives.own().enteredAs() != null;
        return new Suspicion(original, mayAnswerEntry ? relatives.entry().orElse(null) : null, relatives);
    }

    /**
     * Returns the suspicion of a message that triggers nothing. One of a series, such as a heartbeat, waits like any other
     * message, or all of them would be discarded without an alert.
     */
    public Suspicion unlessSeries() {
        return relatives != null && relatives.isSeries() ? new Suspicion(null, entry, relatives) : this;
    }

    /** Returns the error with which the message is parked; null if it may trigger its receivers. */
    public @Nullable ErrorText objection() {
        if (original != null) {
            return ErrorText.of(resendOf(original) + ". If it is no resend, retry it. " + OPT_OUT);
        }
        return entry == null ? null : realMessageOf(entry);
    }

    public static String resendOf(long original) {
        return "It may be a resend of row " + original + ", which is equal";
    }

    static ErrorText realMessageOf(long entry) {
        return ErrorText.of("It may be the real message for the one that an operator has entered as row " + entry);
    }

    /** Returns {@link Relatives#openInOtherLanes}. */
    public List<Relative> openInOtherLanes() {
        return relatives == null ? List.of() : relatives.openInOtherLanes();
    }

    /**
     * Stores the suspicion on the row of an undelivered message. The entry then stops no further message, and a resend
     * holds up nothing while it waits or is parked. Requires the lock of the row's lane.
     */
    public void record(InboxSession session) {
        if (relatives == null) {
            return;
        }
        Relative own = relatives.own();
        link(session, own, original, entry);
        if (original != null && own.eventKey() != null) {
            session.openHeldBack(own.lane(), own.eventKey());
        }
    }

    static void link(InboxSession session, Relative own, @Nullable Long original, @Nullable Long entry) {
        if (!Objects.equals(own.copyOf(), original) || !Objects.equals(own.enteredAs(), entry)) {
            session.copies().link(own.id(), original, entry);
            if (entry != null) {
                session.copies().closeEntry(entry);
            }
        }
    }
}
