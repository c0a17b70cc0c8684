package io.github.flowablepubsub.operations;

import java.time.Duration;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * A timer that is due, and would end a wait. It does not fire yet, because a message for that wait was, or may have
 * been, published before the due date.
 *
 * @param job id of the engine's job. {@code ManagementService.executeJob} fires the timer despite the hold
 * @param activity id of the timer event
 * @param activityName the timer event's name in the model; null if it has none
 * @param channel key of the channel that the timer waits for; null while this node does not know its channels
 * @param row the inbox row of the message; null unless the cause is {@code MESSAGE} or {@code PARKED}
 */
public record HeldTimer(
        String job,
        String instance,
        String activity,
        @Nullable String activityName,
        Instant due,
        Cause cause,
        @Nullable String channel,
        @Nullable Long row) {

    /** Why a timer is held. */
    public enum Cause {
        /** An open or waiting message for the wait was published before the timer was due. */
        MESSAGE,
        /** An operator has paused the channel, and its messages stay in Pub/Sub. */
        PAUSE,
        /** The channel is catching up with messages that were published before the timer was due. */
        BACKLOG,
        /** A consumer of the channel is silent, stuck or can't reach Pub/Sub, or all its consumers have stopped. */
        CONSUMER,
        /** A parked message for the wait was published before the timer was due. Retry or discard the message. */
        PARKED
    }

    /**
     * Summarizes the held timers of all nodes.
     *
     * @param age how long the oldest of them has been due, by the engine's clock; zero if none is held
     */
    public record Summary(long count, Duration age) {

        /** No timer is held. */
        public static final Summary NONE = new Summary(0, Duration.ZERO);
    }
}
