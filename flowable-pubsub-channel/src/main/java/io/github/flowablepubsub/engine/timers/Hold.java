package io.github.flowablepubsub.engine.timers;

import io.github.flowablepubsub.inbox.ChannelId;
import io.github.flowablepubsub.operations.HeldTimer.Cause;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * Why a timer must not fire yet.
 *
 * @param channel null while the node does not know its channels
 * @param row the message's inbox row; null if the channel's state is the cause
 * @param graceUntil the hold lasts at least until this time of the node's clock; null unless the timer is just due
 */
record Hold(Cause cause, @Nullable ChannelId channel, @Nullable Long row, @Nullable Instant graceUntil) {

    Hold(Cause cause, @Nullable ChannelId channel, @Nullable Long row) {
        this(cause, channel, row, null);
    }

    boolean isInGrace() {
        return graceUntil != null && Instant.now().isBefore(graceUntil);
    }
}
