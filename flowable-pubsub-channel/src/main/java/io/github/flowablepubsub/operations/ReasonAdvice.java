package io.github.flowablepubsub.operations;

import io.github.flowablepubsub.inbox.ErrorText;
import io.github.flowablepubsub.inbox.FailureText;
import io.github.flowablepubsub.inbox.InboxMessage;
import io.github.flowablepubsub.inbox.Reason;

/**
 * The advice for one message's reason. It differs from the general {@link Reason#advice} if a look-up has failed, because
 * that shares its reason with a failed process.
 */
record ReasonAdvice(String cause, String remedy) {

    private static final ReasonAdvice LOOKUP = new ReasonAdvice(
            "The channel's look-up failed, so no receiver was triggered.",
            "Fix the look-up that the channel's receiverDelegateExpression names, or what it calls.");

    static ReasonAdvice of(InboxMessage message) {
        String reason = message.reason();
        return Reason.named(reason) == Reason.PROCESS_FAILED
                        && FailureText.blamesLookup(ErrorText.parse(reason, message.error()))
                ? LOOKUP
                : new ReasonAdvice(Reason.cause(reason), Reason.remedy(reason));
    }
}
