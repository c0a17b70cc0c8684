package io.github.flowablepubsub.events;

import io.github.flowablepubsub.inbox.ChannelId;
import io.github.flowablepubsub.inbox.Incoming;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/**
 * Adds the delivery of a message to the trace of its publisher, and passes the trace of a process on to the messages
 * that it publishes. Register it as a Spring bean or with {@code PubSubSettings.setTracing}. Implementations must be
 * thread safe.
 */
@FunctionalInterface
public interface Tracing {

    /** Runs the work without tracing it. */
    Tracing NONE = new Tracing() {
        @Override
        public <T> T correlate(ChannelId channel, String messageId, Map<String, String> attributes, Supplier<T> work) {
            return work.get();
        }
    };

    /**
     * Traces one delivery attempt. The work begins once the receivers have been searched for and their instances
     * locked, so a message that waits for a busy instance is not traced. It runs inside the transaction of the
     * delivery; the commit follows later. A span that is current during the work is also current in the process steps
     * that the message triggers.
     *
     * @param attributes the Pub/Sub attributes, including the publisher's trace context
     * @param work the delivery attempt; run it exactly once, on the calling thread, and let its exceptions propagate
     * @return the result of the work
     */
    <T> T correlate(ChannelId channel, String messageId, Map<String, String> attributes, Supplier<T> work);

    /**
     * Traces one delivery attempt, with access to the whole message and its Pub/Sub subscriptions. The plugin calls
     * this method. The default implementation calls {@link #correlate(ChannelId, String, Map, Supplier)}.
     *
     * @param subscriptions the Pub/Sub subscriptions that the channel file names; the message came from one of them
     */
    default <T> T correlate(ChannelId channel, List<String> subscriptions, Incoming message, Supplier<T> work) {
        return correlate(channel, message.messageId(), message.attributes(), work);
    }

    /**
     * Traces the publishing of one event. For a synchronous send, the work only queues the message until the commit.
     * The default implementation only runs the work.
     *
     * @param channel key of the outbound channel
     * @param attributes the mutable Pub/Sub attributes; entries added before the work runs are sent with the message
     * @param work publishes the message; run it exactly once, on the calling thread, and let its exceptions propagate
     */
    default void publish(String channel, Map<String, String> attributes, Runnable work) {
        work.run();
    }

    /**
     * Traces the publishing of one event, with its destination. The plugin calls this method. The default
     * implementation calls {@link #publish(String, Map, Runnable)}.
     *
     * @param topic the topic as the channel file names it
     * @param orderingKey the Pub/Sub ordering key; empty if there is none
     */
    default void publish(
            String channel, String topic, String orderingKey, Map<String, String> attributes, Runnable work) {
        publish(channel, attributes, work);
    }
}
