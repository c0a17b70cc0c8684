package io.github.flowablepubsub.server;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Shows how a channel would read a message, and who would receive it now. Returned by {@link TestInbox#preview}.
 *
 * @param problem why the message would be parked or filtered; null if it would be delivered, or wait
 * @param warning names fields that are missing, renamed or suspect; null if there is nothing to report
 * @param correlationKey null if the message has no correlation key, or can't be read
 * @param events the events in the message; empty if the message can't be read, or is filtered
 */
public record MessagePreview(
        @Nullable String problem, @Nullable String warning, @Nullable String correlationKey, List<Event> events) {

    /**
     * Describes one event that the message would produce.
     *
     * @param fields the fields that have a value, converted to their types and then written as text
     * @param receivers up to ten matching receivers; always empty for a channel with
     *     {@code receiverDelegateExpression}, because a preview does not call the look-up
     */
    public record Event(String key, Map<String, String> fields, List<Receiver> receivers) {}

    /**
     * Describes a waiting instance or a start event that matches the event.
     *
     * @param definition the id of the receiver's process or case definition
     * @param instance the id of the waiting instance; null for a start event
     * @param activity the id of the element that waits; null if it is unknown
     */
    public record Receiver(String definition, @Nullable String instance, @Nullable String activity) {}
}
