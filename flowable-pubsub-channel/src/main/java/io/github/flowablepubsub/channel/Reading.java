package io.github.flowablepubsub.channel;

import io.github.flowablepubsub.Internal;
import java.util.List;
import org.flowable.eventregistry.api.runtime.EventInstance;
import org.jspecify.annotations.Nullable;

/** What came out of reading a message through the channel's inbound pipeline. */
@Internal
public sealed interface Reading {

    /**
     * The events in it, at least one.
     *
     * @param hint why fields are missing and how to fix that, without values; null when there is nothing to report
     */
    record Events(List<EventInstance> events, @Nullable String hint) implements Reading {
        /** Without a hint. */
        public Events(List<EventInstance> events) {
            this(events, null);
        }
    }

    /** The channel's filter dropped it. */
    record Filtered() implements Reading {}

    /** The registry has no definition of this event (yet). */
    record UnknownEvent(String eventKey) implements Reading {}

    /**
     * Body or event key can't be read.
     *
     * @param error cause and fix without values, then {@code Reason.MESSAGES}, then exception texts that may quote the body
     */
    record Unreadable(String error) implements Reading {}
}
