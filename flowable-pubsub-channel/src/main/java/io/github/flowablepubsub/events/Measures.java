package io.github.flowablepubsub.events;

import io.github.flowablepubsub.inbox.ChannelId;
import io.github.flowablepubsub.inbox.Reason;
import java.time.Duration;
import java.util.function.BooleanSupplier;

/**
 * Hears the numbers that metrics are made of, after the commit and on the thread that did the work: must return at once. An
 * exception is logged and changes nothing. Does nothing by default.
 */
public interface Measures {

    Measures NONE = new Measures() {};

    /**
     * Messages were taken from Pub/Sub and acked.
     *
     * @param duplicates those of them that were there already
     */
    default void received(ChannelId channel, int messages, int duplicates) {}

    /**
     * A batch was stored.
     *
     * @param took from its first message in hand to its commit
     */
    default void stored(ChannelId channel, Duration took) {}

    /** Messages were given back to Pub/Sub, which delivers them again. */
    default void nacked(ChannelId channel, int messages) {}

    /** A message without a row was nacked (ack after correlation). */
    default void rejected(ChannelId channel, Reason reason) {}

    /** Messages had the deduplication key of another one with different content, whatever became of them. */
    default void conflicts(ChannelId channel, int messages) {}

    /**
     * A message has reached its receivers.
     *
     * @param took its transaction, from the lock to the commit, tries that failed included
     * @param delay from its publication to the commit, by the clocks of Pub/Sub and the database; never negative
     */
    default void correlated(ChannelId channel, Duration took, Duration delay) {}

    /** The same as listeners hear, but at once and all of it. */
    default void happened(InboxEvent event) {}

    /**
     * This node begins to consume a channel.
     *
     * @param up whether nothing keeps it from getting messages; never blocks
     */
    default void consumes(ChannelId channel, BooleanSupplier up) {}

    /**
     * The same, for those that also want to know about pauses.
     *
     * @param paused whether it has stopped pulling on purpose; never blocks
     */
    default void consumes(ChannelId channel, BooleanSupplier up, BooleanSupplier paused) {
        consumes(channel, up);
    }

    default void consumesNoMore(ChannelId channel) {}
}
