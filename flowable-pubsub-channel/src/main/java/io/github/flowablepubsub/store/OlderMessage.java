package io.github.flowablepubsub.store;

import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.inbox.ChannelId;
import io.github.flowablepubsub.inbox.Lane;
import io.github.flowablepubsub.inbox.MessageState;
import org.jspecify.annotations.Nullable;

/**
 * An unfinished message, and the wait that would take it.
 *
 * @param execution the waiting execution, or a case's plan item instance. Null if the row has no match key yet, so that
 *     it may be meant for any wait that its channel serves
 * @param suspended whether that execution is suspended
 */
@Internal
public record OlderMessage(
        @Nullable String execution,
        Boolean suspended,
        Long row,
        String channelKey,
        String channelTenantId,
        String orderKey,
        @Nullable String eventKey,
        MessageState state,
        @Nullable String reason,
        Long bodyBytes) {

    /** The unfinished messages that a search tells apart. */
    public enum Kind {
        OPEN(MessageState.OPEN),
        NO_MATCH(MessageState.WAITING),
        HELD_BACK(MessageState.WAITING),
        SUSPENDED(MessageState.WAITING),
        PARKED(MessageState.PARKED);

        private final MessageState state;

        Kind(MessageState state) {
            this.state = state;
        }

        public MessageState state() {
            return state;
        }

        /** Returns the reason that a row of this kind has; null if any will do. */
        public @Nullable String reason() {
            return state == MessageState.WAITING ? name() : null;
        }
    }

    public ChannelId channel() {
        return new ChannelId(channelKey, channelTenantId);
    }

    public Lane lane() {
        return new Lane(channel(), orderKey);
    }
}
