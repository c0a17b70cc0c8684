package io.github.flowablepubsub.events;

/**
 * Receives the plugin's {@link InboxEvent}s. Register it as a Spring bean or with {@code PubSubSettings.setListeners}.
 *
 * <pre>{@code
 * InboxListener alerts = event -> {
 *     if (event instanceof InboxEvent.Parked parked) {
 *         log.warn("Message {} is parked as {}", parked.message().messageId(), parked.reason());
 *     }
 * };
 * }</pre>
 */
@FunctionalInterface
public interface InboxListener {

    /**
     * Handles one event, after the commit and outside any transaction. An exception is logged and has no other effect.
     *
     * <p>All listeners of an engine share one thread, and get events in the order in which this node published them. A
     * listener that blocks delays the other listeners, but no message. Events are lost if more than 10,000 are queued,
     * or if the JVM dies, so query the inbox for anything that must not be missed.
     */
    void on(InboxEvent event);
}
