package io.github.flowablepubsub.delivery.correlation;

import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.channel.pipeline.ReadResult;
import io.github.flowablepubsub.inbox.ErrorText;
import io.github.flowablepubsub.inbox.Reason;
import io.github.flowablepubsub.store.MatchKeys;
import io.github.flowablepubsub.store.OlderMessage;
import io.github.flowablepubsub.store.Triggered;
import io.github.flowablepubsub.support.Texts;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The result of a delivery attempt. */
@Internal
public sealed interface Outcome {

    /** Every receiver that the cardinality allows was triggered. */
    record Delivered(Triggered receivers) implements Outcome {}

    /** Nothing was done, because an older message with the same order key must be delivered first. */
    record NotNext() implements Outcome {}

    /**
     * No receiver was triggered.
     *
     * @param error the cause, for an operator
     * @param awaited identifies the event subscriptions whose creation wakes the waiting message; null if no receiver
     *     was searched for, or the message need not wait
     * @param yieldsTo the older message whose end wakes a yielding message; null if it must ask again by itself
     */
    record Undelivered(
            Reason reason, ErrorText error, @Nullable MatchKeys awaited, Detail detail, @Nullable OlderMessage yieldsTo)
            implements Outcome {

        public Undelivered(Reason reason, ErrorText error, @Nullable MatchKeys awaited, Detail detail) {
            this(reason, error, awaited, detail, null);
        }

        Undelivered withHint(String hint) {
            ErrorText text = reason == Reason.UNREADABLE ? error.withDetails(hint) : error.withSuffix(". " + hint);
            return new Undelivered(reason, text, awaited, detail, yieldsTo);
        }
    }

    /** Tells apart outcomes that have the same reason. */
    enum Detail {
        NONE,
        /** The receiver exists but is not ready, so the message does not expire. */
        RECEIVER_PENDING,
        /** A suspended receiver also blocks delivery to active receivers, which raises an alert at once. */
        HOLDS_UP_OTHERS,
        /** The process has failed in a way that no retry can fix. */
        PERMANENT,
        /** The message must be offered again with backoff, because no event subscription can wake it. */
        POLLED,
        /** The message yields to a timer that will end its wait. */
        BEHIND_TIMER
    }

    /**
     * Returns the outcome of an undelivered message that a new receiver would not wake, such as an unreadable message.
     */
    static Undelivered undelivered(Reason reason, ErrorText error) {
        return undelivered(reason, error, null);
    }

    static Undelivered undelivered(Reason reason, ErrorText error, @Nullable MatchKeys awaited) {
        return new Undelivered(reason, error, awaited, Detail.NONE);
    }

    /**
     * Returns the outcome of a message that has a receiver, but lets something earlier go first.
     *
     * @param older null if that is not a stored message; the message then asks again within seconds
     */
    static Undelivered yielding(String why, @Nullable OlderMessage older) {
        return new Undelivered(Reason.YIELDING, ErrorText.of(why), null, Detail.NONE, older);
    }

    static Undelivered yieldingToTimer(String why) {
        return new Undelivered(Reason.YIELDING, ErrorText.of(why), null, Detail.BEHIND_TIMER);
    }

    static Undelivered failedPermanently(ErrorText error) {
        return new Undelivered(Reason.PROCESS_FAILED, error, null, Detail.PERMANENT);
    }

    /**
     * Returns the outcome of a message that no event subscription matches.
     *
     * @param what describes the missing subscription, such as {@code event orderDone}
     */
    static Undelivered noMatch(String what, @Nullable MatchKeys awaited) {
        return undelivered(Reason.NO_MATCH, ErrorText.of("No subscription for " + what + " that matches"), awaited);
    }

    /** Returns the outcome of a message that was not read into events. */
    static Undelivered withoutEvents(ReadResult reading) {
        if (reading instanceof ReadResult.UnknownEvent unknown) {
            return unknownEvent(unknown.eventKey(), unknown.tenantId());
        } else if (reading instanceof ReadResult.Unreadable unreadable) {
            return undelivered(Reason.UNREADABLE, unreadable.problem());
        }
        return undelivered(Reason.FILTERED, ErrorText.of(""));
    }

    /** Returns the outcome of a message whose event has no definition yet. */
    static Undelivered unknownEvent(String eventKey, String tenantId) {
        return undelivered(
                Reason.NO_EVENT_DEFINITION,
                ErrorText.of(
                        "The event registry has no event definition with key " + eventKey + Texts.inTenant(tenantId)),
                new MatchKeys(eventKey, Set.of(MatchKeys.ANY)));
    }
}
