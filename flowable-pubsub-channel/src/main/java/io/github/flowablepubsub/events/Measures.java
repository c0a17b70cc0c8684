package io.github.flowablepubsub.events;

import io.github.flowablepubsub.inbox.ChannelId;
import io.github.flowablepubsub.inbox.Reason;
import java.time.Duration;
import java.util.function.BooleanSupplier;

/**
 * Receives the measurements from which metrics are made. Register it as a Spring bean or with
 * {@code PubSubSettings.setMeasures}.
 *
 * <p>Methods are called after the commit, on the thread that did the work, so they must be thread safe and return at
 * once. An exception is logged and has no other effect. By default nothing is recorded.
 */
public interface Measures {

    /** Discards all measurements. */
    Measures NONE = new Measures() {};

    /**
     * Records that messages were received from Pub/Sub and acked.
     *
     * @param messages number of messages, including duplicates
     * @param duplicates how many of them were duplicates
     */
    default void received(ChannelId channel, int messages, int duplicates) {}

    /**
     * Records that a batch of messages was stored.
     *
     * @param took time from the start of work on the batch to its commit
     */
    default void stored(ChannelId channel, Duration took) {}

    /** Records that messages were nacked, so that Pub/Sub redelivers them. */
    default void nacked(ChannelId channel, int messages) {}

    /**
     * Records the time from a message's publication to its nack. This time grows for a message that is nacked again and
     * again.
     */
    default void nackedAfter(ChannelId channel, Duration age) {}

    /**
     * Records that a message of a channel with {@code policy.ack: afterCorrelation} could not be delivered, and was
     * nacked without leaving a row.
     */
    default void rejected(ChannelId channel, Reason reason) {}

    /**
     * Records that messages had the deduplication key of an earlier message but different content, whether they were
     * parked or dropped. Also counts messages that were parked because they may duplicate a message that an operator
     * entered manually.
     */
    default void conflicts(ChannelId channel, int messages) {}

    /**
     * Records that a message has reached its receivers.
     *
     * @param took time from locking the message's order key to the commit, including tries that failed
     * @param delay time from publication to the commit, by the clocks of Pub/Sub and the database; never negative
     */
    default void correlated(ChannelId channel, Duration took, Duration delay) {}

    /** Records that the job of a send task was deleted, so that its event may not have been published. */
    default void sendCancelled() {}

    /** Records that a delivery deleted the job of an asynchronous step, so that the step may not have completed. */
    default void stepCancelled() {}

    /**
     * Records an inbox event. Unlike an {@link InboxListener}, this method is called synchronously and misses no event.
     */
    default void happened(InboxEvent event) {}

    /**
     * Records that this node has started to consume a channel. The plugin calls the overload with {@code paused}, whose
     * default implementation calls this method.
     *
     * @param up returns whether the channel can receive messages; never blocks
     */
    default void consumes(ChannelId channel, BooleanSupplier up) {}

    /**
     * Records that this node has started to consume a channel, with a supplier that tells whether the channel is
     * paused. By default it calls {@link #consumes(ChannelId, BooleanSupplier)}.
     *
     * @param up returns whether the channel can receive messages; never blocks
     * @param paused returns whether pulling is paused on purpose; never blocks
     */
    default void consumes(ChannelId channel, BooleanSupplier up, BooleanSupplier paused) {
        consumes(channel, up);
    }

    /** Records that this node has stopped consuming a channel, so that the channel's gauges can be removed. */
    default void consumesNoMore(ChannelId channel) {}
}
