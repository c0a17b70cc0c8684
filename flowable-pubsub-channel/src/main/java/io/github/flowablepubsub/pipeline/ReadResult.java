package io.github.flowablepubsub.pipeline;

import io.github.flowablepubsub.Internal;
import java.util.List;
import org.flowable.eventregistry.api.runtime.EventInstance;
import org.jspecify.annotations.Nullable;

/** The result of reading a message through its channel's inbound pipeline. */
@Internal
public sealed interface ReadResult {

    /**
     * The message was read into one or more events.
     *
     * @param hint why fields are missing or suspect, and how to fix that, without values; null when there is nothing to report
     */
    record Events(List<EventInstance> events, @Nullable String hint) implements ReadResult {
        /** Creates a result without a hint about missing fields. */
        public Events(List<EventInstance> events) {
            this(events, null);
        }
    }

    /** The channel's filter dropped the message. */
    record Filtered() implements ReadResult {}

    /**
     * The message's event has no deployed definition yet.
     *
     * @param tenantId the tenant that the channel has detected; empty if there is none
     */
    record UnknownEvent(String eventKey, String tenantId) implements ReadResult {
        /** Creates the result for a message without a tenant. */
        public UnknownEvent(String eventKey) {
            this(eventKey, "");
        }
    }

    /**
     * The message's body or event key can't be read.
     *
     * @param error cause and fix without values, then {@code Reason.MESSAGES}, then exception texts that may quote the
     *     body
     */
    record Unreadable(String error) implements ReadResult {}
}
