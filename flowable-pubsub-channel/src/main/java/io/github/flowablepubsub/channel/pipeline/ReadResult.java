package io.github.flowablepubsub.channel.pipeline;

import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.inbox.ErrorText;
import java.util.List;
import org.flowable.eventregistry.api.runtime.EventInstance;
import org.jspecify.annotations.Nullable;

/** The result of reading a message through its channel's inbound pipeline. */
@Internal
public sealed interface ReadResult {

    /**
     * The message was read into one or more events.
     *
     * @param hint why fields are missing or suspect, and how to fix that, without quoting values; null when there is
     *     nothing to report
     * @param respeltKey the error of a message that has no correlation value only because it spells the key's name
     *     differently. No receiver may get such a message. Usually null
     * @param envelopeId the source and id of a structured CloudEvent, if the channel deduplicates by them; else null
     */
    record Events(
            List<EventInstance> events, @Nullable String hint, @Nullable String respeltKey, @Nullable String envelopeId)
            implements ReadResult {}

    /**
     * The channel's filter dropped the message.
     *
     * @param condition the condition of {@code eventFilter} that the message fails; null if a bean dropped the message
     */
    record Filtered(@Nullable String condition) implements ReadResult {
        /** Creates the result for a message that a bean dropped. */
        public Filtered() {
            this(null);
        }
    }

    /**
     * The message's event has no deployed definition yet.
     *
     * @param tenantId the message's tenant; empty if there is none
     * @param impliedTenant whether the channel has not detected that tenant, but is deployed in it
     */
    record UnknownEvent(String eventKey, String tenantId, boolean impliedTenant) implements ReadResult {
        /** Creates the result for a message whose tenant, if any, the channel has detected. */
        public UnknownEvent(String eventKey, String tenantId) {
            this(eventKey, tenantId, false);
        }
    }

    /**
     * The message's body, its event key or a field can't be read.
     *
     * @param problem has the cause and the fix as its summary, and the exception texts as its details
     * @param tenantId empty if the message has no tenant, or the tenant can't be read
     * @param event a partial event with only the readable correlation parameters; null if the event key is unreadable
     */
    record Unreadable(ErrorText problem, String tenantId, @Nullable EventInstance event) implements ReadResult {
        /** Creates the result for a message of which nothing can be read. */
        public Unreadable(ErrorText problem) {
            this(problem, "", null);
        }
    }
}
