package io.github.flowablepubsub.inbox;

import com.google.common.base.Enums;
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
            ErrorText.OURS,
            "Nobody waited for this message in time. See whether its instance ended, never started, or has another key, and"
                    + " bring it to where it waits for the message; tried again before that, the message waits once more."),
    /** A receiver, or the process definition of a start, is suspended; woken by its activation. */
    SUSPENDED(ErrorText.OURS, "Its receiver was suspended. Activate it."),
    /** Waits behind an older message of the same event and order key that waits; not looked up while it is held back. */
    HELD_BACK(ErrorText.MAY_QUOTE, "It was behind an older message with its key. See what became of that one."),
    /** More receivers than the cardinality allows. */
    AMBIGUOUS(
            ErrorText.OURS,
            "More tokens or instances wait for this message than may have it. Remove all but one of those that are named:"
                    + " a token left by a repair, a second instance of the same case."),
    /** Body or event key can't be read. */
    UNREADABLE(
            ErrorText.MAY_QUOTE,
            "The message can't be read. Fix the publisher, the channel or the event definition; what the publisher sends"
                    + " again comes as a new message."),
    /** The registry knows no event definition of this key (yet). */
    NO_EVENT_DEFINITION(ErrorText.OURS, "Nothing is deployed for this event. Deploy its event definition."),
    /** The event has correlation parameters, and all are absent, null or blank. */
    NO_CORRELATION_VALUE(
            ErrorText.OURS,
            "The message does not say which process it is for. Fix the publisher and have it send the message"
                    + " again, as a new one; this one can be discarded."),
    /** The same deduplication key as an earlier message, but another event, header field or body. */
    DUPLICATE_CONFLICT(
            ErrorText.OURS,
            "An earlier message has the same deduplication key and another content. Compare the two. Tried again, this"
                    + " one is delivered as well."),
    /** Its channel has the messages of a dead-letter topic, which arrive parked. */
    DEAD_LETTERED(
            ErrorText.OURS,
            "Pub/Sub gave it up, as the app that it was for did not take it. See why that was; tried again, it is"
                    + " delivered here."),
    /** Flowable's unique start: an instance with this correlation exists already. */
    UNIQUE_INSTANCE_EXISTS(ErrorText.MAY_QUOTE, "The instance that it would start exists. It can be discarded."),
    /** The channel's event filter dropped it. */
    FILTERED(ErrorText.MAY_QUOTE, "The channel's filter drops it. It can be discarded."),
    /** The process's own code threw; everything was rolled back. */
    PROCESS_FAILED(
            ErrorText.MAY_QUOTE,
            "The process took the message and failed, again and again; all was rolled back. Fix the process or what it"
                    + " calls."),
    /** Database, connection, lock or optimistic locking; retried without limit. */
    INFRASTRUCTURE_FAILED(
            ErrorText.MAY_QUOTE, "The database failed while the message was delivered. See whether it is well again."),
    /** Its process has worked on it for a second or more. Found by the next delivery, its node has died over it. */
    IN_WORK(ErrorText.MAY_QUOTE, "Its process was at work when the node died. See whether the process was the cause."),
    /** An operator took it out of the way. */
    PARKED_BY_OPERATOR(ErrorText.OURS, "A person took it out of the way. Ask whether its time has come."),
    /** @deprecated no delivery ends with it: a message whose receiver has moved on waits as {@link #NO_MATCH} */
    @Deprecated
    SUBSCRIPTION_GONE(
            ErrorText.MAY_QUOTE,
            "Its receiver moved on during the delivery. Check whether the instance still needs it.");

    /** Who writes a row's error text. */
    private enum ErrorText {
        /** This plugin writes all of it, and never quotes a message: everybody may read it. */
        OURS,
        /** It may have the text of an exception, also of an earlier attempt, which may quote the message. */
        MAY_QUOTE
    }

    /** Of a delivery that failed: the exceptions' names and the activity come first, then, behind this, their messages. */
    public static final String MESSAGES = ". Messages of the exceptions: ";

    private final ErrorText errorText;
    private final String advice;

    Reason(ErrorText errorText, String advice) {
        this.errorText = errorText;
        this.advice = advice;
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
        Reason known = named(reason);
        return known != null
                ? known.advice
                : "Its reason is unknown to this version" + (reason == null ? "" : " (" + Keys.printable(reason) + ")")
                        + ". Find out who parked it, and why.";
    }

    /**
     * What everybody may read of {@code LAST_ERROR_}; null when that is nothing. Exceptions of parsers, processes and drivers may
     * quote the body, and what they said stays when the row goes on without an error of its own.
     */
    public static @Nullable String withoutPayload(@Nullable String reason, @Nullable String error) {
        Reason known = named(reason);
        if (error == null || (known != null && known.errorText == ErrorText.OURS)) {
            return error;
        }
        int end = known != null && (known.isFailure() || known == UNREADABLE) ? error.indexOf(MESSAGES) : -1;
        return end < 0 ? null : error.substring(0, end);
    }

    /** The same, and where to find the rest: for people. */
    public static String reported(long row, @Nullable String reason, @Nullable String error) {
        String shown = withoutPayload(reason, error);
        if (Objects.equals(shown, error)) {
            return error == null ? "no error is known" : error;
        }
        return (shown == null ? "" : shown + ". ") + "The rest may quote the message: see LAST_ERROR_ of row " + row;
    }
}
