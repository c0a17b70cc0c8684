package io.github.flowablepubsub.inbox;

import com.google.common.base.Enums;
import com.google.common.base.Strings;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Why a row is in its state; stored in {@code REASON_}. Each says what to fix if the message is parked for it. At the receipt {@code
 * MessageConverter} and {@code MessageStore} find a reason, at a delivery {@code Correlator}; {@code Decision} says what becomes of the
 * row then.
 */
public enum Reason {
    /** No subscription matches, until its time to live ends. */
    NO_MATCH(
            Wording.OURS,
            "Nobody waited for this message in time.",
            "Check whether its instance ended, never started, or has another key."),
    /** A receiver, or the process definition of a start, is suspended; woken by its activation. */
    SUSPENDED(Wording.OURS, "Its receiver was suspended.", "Activate it."),
    /** Waits behind an older message of the same event and order key that waits; not looked up while it is held back. */
    HELD_BACK(Wording.MAY_QUOTE, "It was held back by an older message with its key.", "Check that message."),
    /** More receivers than the cardinality allows. */
    AMBIGUOUS(
            Wording.OURS,
            "Several tokens or instances wait for this message.",
            "Remove all but one, or choose the receiver."),
    /** Body or event key can't be read. */
    UNREADABLE(
            Wording.MAY_QUOTE,
            "The message can't be read.",
            "Edit it, or fix the publisher, the channel or the event definition."),
    /** The registry knows no event definition of this key (yet). */
    NO_EVENT_DEFINITION(Wording.OURS, "Nothing is deployed for this event.", "Deploy its event definition."),
    /** The event has correlation parameters, and all are absent, null or blank. */
    NO_CORRELATION_VALUE(
            Wording.OURS,
            "The message has no correlation value.",
            "Edit it, or have the publisher send a corrected message."),
    /** The same deduplication key as an earlier message, but another event, header field or body. */
    DUPLICATE_CONFLICT(
            Wording.OURS,
            "An earlier message has the same deduplication key and different content.",
            "Compare the two: a retry delivers this one as well."),
    /** Its channel has the messages of a dead-letter topic, which arrive parked. */
    DEAD_LETTERED(
            Wording.OURS,
            "Pub/Sub dead-lettered the message.",
            "Find out why its consumer nacked it: a retry delivers it here."),
    /** Flowable's unique start: an instance with this correlation exists already. */
    UNIQUE_INSTANCE_EXISTS(Wording.MAY_QUOTE, "The instance that it would start exists.", "It can be discarded."),
    /** The channel's event filter dropped it. */
    FILTERED(Wording.MAY_QUOTE, "The channel's filter drops it.", "It can be discarded."),
    /** The process's own code threw; everything was rolled back. */
    PROCESS_FAILED(
            Wording.MAY_QUOTE,
            "The process failed on every delivery attempt, and was rolled back.",
            "Fix the process or what it calls."),
    /** Database, connection, lock or optimistic locking; retried without limit. */
    INFRASTRUCTURE_FAILED(Wording.MAY_QUOTE, "The database failed during delivery.", "Check that it is available."),
    /** Its process has worked on it for a second or more. Found by the next delivery, its node has died over it. */
    IN_WORK(Wording.MAY_QUOTE, "The node died during delivery.", "Check whether the process caused that."),
    /** An operator took it out of the way. */
    PARKED_BY_OPERATOR(Wording.OURS, "An operator parked the message.", "The audit trail has the reason."),
    /** @deprecated no delivery ends with it: a message whose receiver has moved on waits as {@link #NO_MATCH} */
    @Deprecated
    SUBSCRIPTION_GONE(
            Wording.MAY_QUOTE,
            "Its receiver moved on during the delivery.",
            "Check whether the instance still needs it.");

    /** Who writes a row's error text. */
    private enum Wording {
        /** This plugin writes all of it, and never quotes a message: everybody may read it. */
        OURS,
        /** It may have the text of an exception, also of an earlier attempt, which may quote the message. */
        MAY_QUOTE
    }

    /** Of a delivery that failed: the exceptions' names and the activity come first, then, behind this, their messages. */
    public static final String MESSAGES = ErrorText.SEPARATOR;

    private final Wording wording;
    private final String cause;
    private final String remedy;

    Reason(Wording wording, String cause, String remedy) {
        this.wording = wording;
        this.cause = cause;
        this.remedy = remedy;
    }

    /** Finds a reason by its name; null when there is none, as plain SQL may have written anything. */
    public static @Nullable Reason named(@Nullable String name) {
        return name == null ? null : Enums.getIfPresent(Reason.class, name).orNull();
    }

    /** Whether delivering failed; it is tried again until it is given up. */
    public boolean isFailure() {
        return this == PROCESS_FAILED || this == INFRASTRUCTURE_FAILED || this == IN_WORK;
    }

    /** What to fix before a parked message is tried again, for people who may not know this plugin; see {@link #named}. */
    public static String advice(@Nullable String reason) {
        return cause(reason) + " " + remedy(reason);
    }

    /** Why a message with this reason is parked. */
    public static String cause(@Nullable String reason) {
        Reason known = named(reason);
        if (known != null) {
            return known.cause;
        }
        return "Its reason is unknown to this version" + (reason == null ? "" : " (" + Keys.printable(reason) + ")")
                + ".";
    }

    /** What to do about it. */
    public static String remedy(@Nullable String reason) {
        Reason known = named(reason);
        return known == null ? "Find out who parked it, and why." : known.remedy;
    }

    /**
     * What everybody may read of {@code LAST_ERROR_}; null when that is nothing. Exceptions of parsers, processes and drivers may
     * quote the body, and what they said stays when the row goes on without an error of its own.
     */
    public static @Nullable String withoutPayload(@Nullable String reason, @Nullable String error) {
        return Strings.emptyToNull(ErrorText.parse(reason, error).summary());
    }

    boolean mayQuoteBody() {
        return wording == Wording.MAY_QUOTE;
    }

    /** The same, and where to find the rest: for people. */
    public static String reported(long row, @Nullable String reason, @Nullable String error) {
        String shown = withoutPayload(reason, error);
        if (ErrorText.parse(reason, error).details().isEmpty()) {
            return Objects.requireNonNullElse(shown, "no error is known");
        }
        return (shown == null ? "" : shown + ". ") + "The rest may quote the message: see LAST_ERROR_ of row " + row;
    }
}
