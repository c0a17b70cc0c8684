package io.github.flowablepubsub.subscriber;

import io.github.flowablepubsub.inbox.ChannelId;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * How a channel's consumer is, from local state: reading it never blocks.
 *
 * @param since when it began to; while it connects, when it was last connected
 * @param error why it can't receive messages; null while it runs, and while it may be connected in a moment
 * @param lastMessage when it last stored a message, null when it has not yet
 * @param stored messages stored since this node started; with {@code afterCorrelation} those that were correlated
 * @param duplicates redeliveries acked since this node started
 * @param nacked messages given back since this node started
 * @param findings what of the subscription's settings does not fit the channel, and how to fix it; one that starts with "not checked" when they
 *     can't be read
 * @param lastStall when a silent stream was last replaced although messages were waiting for it; null for never
 */
public record ConsumerStatus(
        ChannelId channel,
        String subscription,
        State state,
        Instant since,
        @Nullable String error,
        @Nullable Instant lastMessage,
        long stored,
        long duplicates,
        long nacked,
        List<String> findings,
        @Nullable Instant lastStall) {

    /** Of a consumer that has never stalled. */
    public ConsumerStatus(
            ChannelId channel,
            String subscription,
            State state,
            Instant since,
            @Nullable String error,
            @Nullable Instant lastMessage,
            long stored,
            long duplicates,
            long nacked,
            List<String> findings) {
        this(channel, subscription, state, since, error, lastMessage, stored, duplicates, nacked, findings, null);
    }

    /** Whether nothing keeps it from getting messages. */
    public boolean isUp() {
        return error == null && state != State.STOPPED;
    }

    public enum State {
        /** Has no connection, or Pub/Sub refuses it the subscription; goes on trying. */
        CONNECTING,
        /** Connected: gets what is there. */
        RUNNING,
        /** The database takes no messages, or the client library can't start; a new subscriber is started when it can. */
        RESTARTING,
        /** Stopped with the node or the channel. */
        STOPPED,
        /** Does not pull for now, on purpose; it counts as up. */
        PAUSED
    }
}
