package io.github.flowablepubsub.operations;

import io.github.flowablepubsub.inbox.Subscription;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * How an edited message would be read, and who would match it now. It quotes the body.
 *
 * @param problem why the edit would be refused; null if it would be accepted
 */
public record EditPreview(@Nullable String problem, @Nullable String correlationKey, List<Event> events) {

    /**
     * One event of the message.
     *
     * @param fields the fields that have a value, as text
     * @param receivers up to ten matching subscriptions; one without an instance is a start event
     */
    public record Event(String key, Map<String, String> fields, List<Subscription> receivers) {}
}
