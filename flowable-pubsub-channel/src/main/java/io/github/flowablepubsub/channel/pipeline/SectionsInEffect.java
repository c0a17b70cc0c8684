package io.github.flowablepubsub.channel.pipeline;

import io.github.flowablepubsub.channel.ChannelConfig;
import io.github.flowablepubsub.channel.MappingSettings;
import io.github.flowablepubsub.reading.CloudEvents;
import io.github.flowablepubsub.reading.MappingAdvice;
import java.util.Optional;
import org.flowable.eventregistry.model.EventPayload;

/**
 * Tells which section of a channel's {@code mapping} an error hint should name: the shared section, or the event's own
 * section under {@code mapping.events}.
 */
record SectionsInEffect(
        ChannelConfig config, String eventKey, EventDefinitions definitions, boolean readsBothContentModes)
        implements MappingAdvice {

    @Override
    public String sectionOfRoot() {
        return own().filter(own -> own.root() != null).isPresent() ? ofEvent() : SHARED;
    }

    @Override
    public String sectionOfPaths(EventPayload field) {
        if (shared().filter(section -> section.needsOwnPaths(eventKey, field.getName()))
                .isPresent()) {
            return ofEvent();
        }
        // Adding a /data path to the shared mapping would change the meaning of the other events' paths for CloudEvents
        // in binary mode.
        if (readsBothContentModes && !CloudEvents.readsFromData(config.mapping(eventKey), field)) {
            return ofEvent();
        }
        boolean byName = !config.mapping(eventKey).fields().containsKey(field.getName());
        return byName && isDeclaredDifferently(field) ? ofEvent() : SHARED;
    }

    /**
     * Returns whether another event declares a field of the same name with a different source: header, full payload or
     * body field. A path in the shared mapping would override that source too.
     */
    private boolean isDeclaredDifferently(EventPayload field) {
        return config.onlyEvent() == null
                && definitions
                        .deployed()
                        .map(event -> event.getPayload(field.getName()))
                        .anyMatch(other -> other != null
                                && (other.isHeader() != field.isHeader()
                                        || other.isFullPayload() != field.isFullPayload()));
    }

    @Override
    public String sectionOfRequired(EventPayload field) {
        return shared().filter(section -> section.required().contains(field.getName()))
                        .isPresent()
                ? SHARED
                : ofEvent();
    }

    @Override
    public boolean isMetadata(EventPayload field) {
        return config.isMetadata(field.getName());
    }

    @Override
    public boolean hasLookup() {
        return config.hasLookup();
    }

    private Optional<MappingSettings> shared() {
        return Optional.ofNullable(config.mapping());
    }

    private Optional<MappingSettings> own() {
        return shared().map(section -> section.events().get(eventKey));
    }

    private String ofEvent() {
        return SHARED + ".events." + eventKey;
    }
}
