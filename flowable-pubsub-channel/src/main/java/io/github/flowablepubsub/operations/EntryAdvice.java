package io.github.flowablepubsub.operations;

import io.github.flowablepubsub.inbox.InboxMessage;
import io.github.flowablepubsub.inbox.MessageState;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the advice for a message without a receiver, after an operator has entered one with its event and key. The
 * operator decides only whether both report the same event. With the message's expiry, the advice has at most 40 words.
 *
 * @param entered null if the entered message has left the inbox, so that its outcome is unknown
 */
record EntryAdvice(InboxMessage message, @Nullable InboxMessage entered, boolean broadcast) {

    String nextStep() {
        boolean parked = message.state() == MessageState.PARKED;
        String discard = ", discard this message. Otherwise "
                + (parked ? "retry it, and then its conflict." : "retry it once parked.");
        if (entered == null) {
            return "The entered message is no longer in the inbox. If your own systems show that "
                    + (broadcast ? "every listener has this event" : "this event was processed") + discard;
        } else if (entered.state() == MessageState.DONE) {
            return "Entered row " + entered.id() + " was delivered. If this is the same event"
                    + (broadcast ? " and no other listener needs it" : "") + discard;
        }
        return "Entered row " + entered.id() + " is undelivered. If this is the same event, discard that row."
                + " Once that has succeeded, " + (parked ? "retry this message, or edit it" : "edit this message")
                + " if it is wrong.";
    }
}
