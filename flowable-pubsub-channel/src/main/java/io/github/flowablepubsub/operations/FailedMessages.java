package io.github.flowablepubsub.operations;

import io.github.flowablepubsub.inbox.ChannelId;
import io.github.flowablepubsub.inbox.InboxMessage;
import io.github.flowablepubsub.inbox.MessageState;
import io.github.flowablepubsub.inbox.Reason;
import java.time.OffsetDateTime;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The messages whose delivery has failed, whether they are still retried or parked, grouped by activity and cause.
 * A cause is the root exception's type and its text, without the ids and numbers in that text.
 *
 * @param groups the groups, largest first
 * @param complete false if more than {@value #MAX_GROUPED} messages failed for the same reason, so that only the oldest
 *     are grouped
 */
public record FailedMessages(List<Group> groups, boolean complete) {

    /** The maximum number of messages that are grouped for each reason. */
    public static final int MAX_GROUPED = 5000;

    /**
     * The messages of one channel and state that have failed at one activity with the same cause.
     *
     * @param activity id of the activity; null if it is not known
     * @param exception class name of the root cause; null if it is not known
     * @param textId tells the groups of one activity and exception apart, without revealing their texts
     * @param texts the number of different texts. Unless the group is mixed, they differ only in ids and numbers
     * @param mixed whether the group collects rare texts that may have different causes
     * @param since the time of the earliest failure in the group
     * @param ids the row ids of all messages in the group, oldest first, for {@link PubSubInboxService#retrySelected}
     * @param versions the version of each of these messages, by which a bulk operation skips those that were repaired
     *     or have another cause
     * @param examples the first ten messages of the group
     */
    public record Group(
            ChannelId channel,
            MessageState state,
            Reason reason,
            @Nullable String activity,
            @Nullable String exception,
            String textId,
            int texts,
            boolean mixed,
            OffsetDateTime since,
            List<Long> ids,
            List<String> versions,
            List<InboxMessage> examples) {}
}
