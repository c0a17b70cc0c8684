package io.github.flowablepubsub.store;

import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.inbox.ChannelId;
import io.github.flowablepubsub.inbox.InboxMessage;
import io.github.flowablepubsub.inbox.Lane;
import io.github.flowablepubsub.inbox.MessageState;
import java.util.Comparator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One of a message's {@link Relatives}. {@link InboxMessage} documents the columns that the two records share.
 *
 * @param publishedAt in microseconds since 1970
 * @param nextAttempt in microseconds since 1970. For a delivered row it is the end of the delivery, which neither the id
 *     nor {@code FINISHED_AT_} tells
 * @param originalHash the hash of the body before the first edit; null if there was none
 * @param copyOf the row of which this one is a suspected resend
 * @param enteredAs the entered row whose real message this one may be
 */
@Internal
public record Relative(
        Kind kind,
        Long id,
        String channelKey,
        String channelTenantId,
        String tenantId,
        String messageId,
        @Nullable String eventKey,
        String orderKey,
        MessageState state,
        @Nullable String reason,
        Long publishedAt,
        @Nullable Long nextAttempt,
        String bodyHash,
        @Nullable String originalHash,
        @Nullable String dedupKey,
        @Nullable Recheck recheck,
        @Nullable Long copyOf,
        @Nullable Long enteredAs) {

    /** The sequence of a lane. */
    static final Comparator<Relative> OLDEST_FIRST =
            Comparator.comparing(Relative::publishedAt).thenComparing(Relative::id);

    /** What a row has in common with the message. */
    public enum Kind {
        /** It is the message's own row. */
        SELF,
        /** The message's {@code copyOf} or {@code enteredAs} names it. */
        LINKED,
        /** It has the same channel, body, attributes and ordering key, and was published within ten minutes. */
        EQUAL,
        /** It is equal, and was published ten to twenty minutes earlier. */
        SERIES,
        /** An operator has entered it with the message's event and key, and its real message has not come. */
        ENTRY,
        /**
         * It has the message's event and key, and its body or deduplication key, on any channel. A row that the channel's
         * deduplication tells apart is no twin.
         */
        TWIN,
        /** It has the message's event and key, on any channel. Of a busy key, only the newest rows are read. */
        SAME_KEY
    }

    public Lane lane() {
        return new Lane(new ChannelId(channelKey, channelTenantId), orderKey);
    }

    boolean isDelivered() {
        return state == MessageState.DONE && reason == null;
    }

    boolean isPending() {
        return !state.isOutOfQueue();
    }

    boolean isEntered() {
        return messageId.startsWith(InboxMessage.ENTERED);
    }

    /** Returns whether an operator has reopened the row, so that it must pass the {@link CopyRule}. */
    boolean searchesCopies() {
        return recheck != null && recheck.searchesCopies();
    }

    boolean isReopened() {
        return recheck != null && recheck != Recheck.KEYS;
    }

    Stream<String> hashes() {
        return Stream.concat(Stream.of(bodyHash), Stream.ofNullable(originalHash));
    }
}
