package io.github.flowablepubsub.operations;

import io.github.flowablepubsub.channel.ChannelConfig;
import io.github.flowablepubsub.channel.ChannelPolicy;
import io.github.flowablepubsub.channel.RegisteredChannel;
import io.github.flowablepubsub.inbox.FilterVerdict;
import io.github.flowablepubsub.inbox.InboxMessage;
import io.github.flowablepubsub.inbox.MessageState;
import io.github.flowablepubsub.inbox.Reason;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Decides whether a message that was discarded as {@link Reason#FILTERED} can be retried. */
final class FilteredMessages {

    private FilteredMessages() {}

    static boolean includes(InboxMessage row) {
        return row.state() == MessageState.DISCARDED && Reason.named(row.reason()) == Reason.FILTERED;
    }

    /**
     * Returns why a filtered message can't be retried; null if it can.
     *
     * @param channel null if this node does not know the message's channel
     */
    static @Nullable String whyNotRetryable(InboxMessage row, @Nullable RegisteredChannel channel) {
        if (row.cleared()) {
            return "A retry needs its body, which was cleared after the retention period; have the publisher send it again, or replay it with a seek";
        } else if (!FilterVerdict.mayBeRevised(row)) {
            return (row.finishedBy() == null ? "A bean of its channel" : "An operator")
                    + " has discarded it, which is final";
        } else if (row.entered()) {
            // Discarding freed the entered message's deduplication key, so the publisher's message may have been
            // delivered since.
            return "It was entered and then discarded, which is final; enter it again if it is still needed";
        } else if (!FilterVerdict.namesCondition(row)
                && (channel == null || !filtersOnlyByConditions(channel.config()))) {
            return "An earlier release has discarded it, perhaps by a bean's verdict, which is final. A retry needs a channel that has an eventFilter, and no filter or transformer bean";
        }
        return null;
    }

    private static boolean filtersOnlyByConditions(ChannelConfig channel) {
        return !channel.eventFilter().isEmpty()
                && channel.eventFilterDelegateExpression() == null
                && channel.eventTransformerDelegateExpression() == null;
    }

    /** Returns what an operator can do about a filtered message, as full sentences. */
    static String nextStep(InboxMessage row, @Nullable RegisteredChannel channel) {
        String problem = whyNotRetryable(row, channel);
        if (problem != null) {
            return problem + ".";
        }
        String advice = "If it is meant for this channel, correct eventFilter and retry it.";
        if (channel == null || row.finishedAt() == null) {
            return advice;
        }
        ChannelPolicy policy = channel.config().policy();
        Duration kept = Collections.min(
                List.of(policy.retention().payload(), policy.deduplication().window()));
        return advice + " Its body is kept until " + row.finishedAt().plus(kept) + ".";
    }
}
