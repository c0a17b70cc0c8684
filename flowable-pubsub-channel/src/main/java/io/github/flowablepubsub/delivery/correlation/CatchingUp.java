package io.github.flowablepubsub.delivery.correlation;

import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.inbox.ChannelId;
import java.time.Instant;

/** Tells which channels are still storing a backlog, on any node. */
@Internal
public interface CatchingUp {

    /**
     * Returns whether the channel will soon bring messages that may have been published before this time. One whose
     * consumption is paused does not count, or two channels at their backlog limit would wait for each other. Runs no
     * SQL.
     */
    boolean isCatchingUp(ChannelId channel, Instant before);
}
