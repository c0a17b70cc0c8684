package io.github.flowablepubsub.operations;

import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Events that send tasks have not yet published to outbound Pub/Sub channels.
 *
 * @param channels every outbound channel, with its counts
 * @param unsent dead-lettered sends first, then failing and pending ones
 */
public record Sends(List<Channel> channels, List<Send> unsent) {

    public enum State {
        /** Not attempted yet, or its instance is suspended. */
        PENDING,
        /** Failed, and the job executor retries it. */
        FAILING,
        /** Out of retries; it needs an operator. */
        DEAD_LETTERED
    }

    /** The counts of a channel. A task that selects its channel by an expression counts under that expression. */
    public record Channel(String channel, long pending, long failing, long deadLettered) {
        public long count(State state) {
            return switch (state) {
                case PENDING -> pending;
                case FAILING -> failing;
                case DEAD_LETTERED -> deadLettered;
            };
        }
    }

    /**
     * One unsent event.
     *
     * @param job id of the engine's job
     * @param error the job's exception message
     */
    public record Send(
            String job,
            State state,
            String channel,
            String tenant,
            String event,
            String instance,
            String execution,
            @Nullable String businessKey,
            String activity,
            @Nullable Instant since,
            @Nullable Instant nextAttempt,
            @Nullable String error) {}
}
