package io.github.flowablepubsub.correlation;

import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.inbox.Reason;
import io.github.flowablepubsub.store.MatchKeys;
import io.github.flowablepubsub.store.Triggered;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * What happened when a message was correlated.
 *
 * @param reason why it was not delivered; null when every receiver that the cardinality allows was moved
 * @param detail for whoever has to deal with it
 * @param awaited what wakes it if it waits; null when it was not looked up, or need not wait
 * @param receiverPending its receiver is there but not ready, so the message does not expire
 */
@Internal
public record Outcome(
        @Nullable Reason reason,
        String detail,
        @Nullable MatchKeys awaited,
        boolean receiverPending,
        Triggered triggered) {

    /** Nothing was done, because an older message of its key goes first. */
    public static final Outcome NOT_NEXT = new Outcome(Reason.HELD_BACK, "an older message of its key goes first");

    /** Every receiver that the cardinality allows was moved. */
    public static final Outcome DELIVERED = new Outcome(null, "", null);

    public Outcome(@Nullable Reason reason, String detail, @Nullable MatchKeys awaited) {
        this(reason, detail, awaited, false, Triggered.NONE);
    }

    /** Of a message that does not wait. */
    public Outcome(Reason reason, String detail) {
        this(reason, detail, null);
    }

    /**
     * No subscription matches.
     *
     * @param what one would be for, such as {@code event orderDone}
     */
    public static Outcome noMatch(String what, @Nullable MatchKeys awaited) {
        return new Outcome(Reason.NO_MATCH, "No subscription for " + what + " that matches", awaited);
    }

    /** The event registry has no definition of this event yet. */
    public static Outcome unknownEvent(String eventKey) {
        return new Outcome(
                Reason.NO_EVENT_DEFINITION,
                "The event registry has no event definition with key " + eventKey,
                new MatchKeys(eventKey, Set.of(MatchKeys.ANY)));
    }

    Outcome withHint(String hint) {
        return new Outcome(reason, detail + ". " + hint, awaited, receiverPending, triggered);
    }

    static Outcome delivered(Triggered receivers) {
        return new Outcome(null, "", null, false, receivers);
    }
}
