package io.github.flowablepubsub.model;

import io.github.flowablepubsub.Internal;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Decides which waits an inbound channel serves, judging only by its file. What a look-up serves is not known.
 *
 * @param tenants accepts the tenants that the channel's messages may reach
 * @param events accepts the keys of the events that it may deliver through the event registry
 * @param process the key of the process to which it delivers BPMN messages; null if it delivers none
 * @param messages the names of those BPMN messages
 */
@Internal
public record ChannelCoverage(
        Predicate<String> tenants, Predicate<String> events, @Nullable String process, Set<String> messages) {

    /**
     * Returns whether the channel may deliver the event or BPMN message of an event subscription.
     *
     * @param processKey is asked only for a BPMN message of this channel, because it may need a query
     */
    public boolean servesWait(String tenant, String eventType, @Nullable String message, Supplier<String> processKey) {
        return tenants.test(tenant)
                && (eventType.equals("message")
                        ? message != null
                                && messages.contains(message)
                                && processKey.get().equals(process)
                        : events.test(eventType));
    }

    /** Returns whether the channel names this process, or may deliver one of the events. A case has no process key. */
    public boolean servesModel(String tenant, @Nullable String processKey, List<String> awaited) {
        return tenants.test(tenant)
                && ((process != null && process.equals(processKey))
                        || awaited.stream().anyMatch(events));
    }
}
