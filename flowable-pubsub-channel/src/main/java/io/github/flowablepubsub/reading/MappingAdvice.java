package io.github.flowablepubsub.reading;

import io.github.flowablepubsub.Internal;
import org.flowable.eventregistry.model.EventPayload;

/**
 * Tells which section of the channel file an error hint should ask the user to change: {@code mapping} or
 * {@code mapping.events.KEY}.
 */
@Internal
public interface MappingAdvice {

    /** The section that applies to all events of a channel. */
    String SHARED = "mapping";

    /** The advice for a message that has several items where the channel expects one event. */
    String SPLIT = "to read each item, see docs/recipes/batch.md";

    /** Returns the channel file section in which the user should set {@code root} for this event. */
    default String sectionOfRoot() {
        return SHARED;
    }

    /** Returns the channel file section in which to set a field's paths without overriding those of another event. */
    default String sectionOfPaths(EventPayload field) {
        return SHARED;
    }

    /** Returns the name of the channel option that sets a field's paths, such as {@code mapping.fields.orderId}. */
    default String optionOfPaths(EventPayload field) {
        return sectionOfPaths(field) + ".fields." + field.getName();
    }

    /** Returns whether the channel reads CloudEvents in structured and in binary mode. */
    default boolean readsBothContentModes() {
        return false;
    }

    /** Returns whether a look-up gets the channel's messages. It may parse the body, and so bypass the mapping. */
    default boolean hasLookup() {
        return false;
    }

    /** Returns whether the channel fills a field from the message's metadata, so that it needs no path. */
    default boolean isMetadata(EventPayload field) {
        return false;
    }

    /** Returns the channel file section that makes a field required. */
    default String sectionOfRequired(EventPayload field) {
        return SHARED;
    }
}
