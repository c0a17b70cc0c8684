package io.github.flowablepubsub.delivery.correlation;

import io.github.flowablepubsub.channel.ChannelConfig;
import io.github.flowablepubsub.channel.RegisteredChannel;
import io.github.flowablepubsub.delivery.correlation.Fanout.Target;
import io.github.flowablepubsub.delivery.correlation.Outcome.Undelivered;
import io.github.flowablepubsub.delivery.correlation.ReceiverSearch.Found;
import io.github.flowablepubsub.inbox.ErrorText;
import io.github.flowablepubsub.inbox.Reason;
import io.github.flowablepubsub.store.InboxRow;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The checks between the search for a message's receivers and their trigger. They park a message whose delivery would
 * be wrong. They are no part of the search, because such a message must still be woken and take its turn. Use it only
 * inside an engine command.
 */
final class TriggerChecks {

    /** Judges one receiver. It must run no SQL if the message finds its receiver waiting, and fits it. */
    interface Check {
        /**
         * Returns why the receiver must not get the message; null if it may.
         *
         * @param row the message's inbox row; null in a preview
         */
        @Nullable
        Undelivered of(Target target, ChannelConfig channel, @Nullable InboxRow row);
    }

    private final List<Check> checks;

    /** Takes the checks in the order in which they run. The first objection counts. */
    TriggerChecks(Check... checks) {
        this.checks = List.of(checks);
    }

    /** Returns why a message can't be delivered now to the receivers that were found; null if it can. */
    @Nullable
    Undelivered beforeDelivery(PendingMessage message, Found found) {
        RegisteredChannel channel = message.parsed().channel();
        String messageId = message.parsed().incoming().messageId();
        EnteredFor wait = EnteredFor.namedBy(messageId);
        if (wait != null && (found.lacks(wait) || wait.wasAnswered(channel, messageId))) {
            return Outcome.undelivered(
                    Reason.SUBSCRIPTION_GONE, ErrorText.ofDetails("It was entered for one wait, and answers no other"));
        }
        return rejection(found, channel.config(), message.row(), wait);
    }

    /** Like {@link #beforeDelivery}, for a message that would arrive now. */
    @Nullable
    Undelivered inPreview(RegisteredChannel channel, Found found, @Nullable EnteredFor wait) {
        return rejection(found, channel.config(), null, wait);
    }

    private @Nullable Undelivered rejection(
            Found found, ChannelConfig channel, @Nullable InboxRow row, @Nullable EnteredFor wait) {
        for (Check check : checks) {
            for (Target target : found.targets()) {
                Undelivered objection = check.of(target, channel, row);
                if (objection != null && !isOverruled(objection, target, wait)) {
                    return objection;
                }
            }
        }
        return found.rejection(); // a rejected search has no targets
    }

    /** An operator who enters a message for a wait has decided whose message it is. */
    private static boolean isOverruled(Undelivered objection, Target target, @Nullable EnteredFor wait) {
        return objection.reason() == Reason.MISSING_CORRELATION && wait != null && wait.is(target.to());
    }
}
