package io.github.flowablepubsub.channel.pipeline;

import io.github.flowablepubsub.channel.ChannelConfig;
import io.github.flowablepubsub.channel.RegisteredChannel;
import io.github.flowablepubsub.inbox.Incoming;
import io.github.flowablepubsub.reading.EventFilter;
import io.github.flowablepubsub.reading.Location;
import io.github.flowablepubsub.reading.Mapping;
import io.github.flowablepubsub.reading.SchemaDecoder;
import io.github.flowablepubsub.reading.Source;
import io.github.flowablepubsub.reading.UnreadableException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Applies the channel's {@code eventFilter} to a message. Discards a message only if a condition shows that it is
 * foreign. A message that merely lacks a compared value is parked, because the publisher may have renamed the value.
 */
record FilterStep(
        RegisteredChannel channel,
        EventDefinitions definitions,
        ChannelWarnings warn,
        Incoming message,
        Detection detection) {

    /**
     * Describes the filter condition that the message fails, without quoting the message's value. Returns null if the
     * message passes the filter.
     *
     * @param namedEvent the event key, if it is known without the body
     * @throws UnreadableException if the message fails a condition, but may be the channel's own
     */
    @Nullable
    String failedCondition(@Nullable String namedEvent) {
        // To save a pass over the body, the filter also looks up the values that are needed next: the event key and the
        // tenant, or else the event's fields.
        List<Location> next = detection.locations();
        if (next.isEmpty()) {
            next = fields(namedEvent);
        }
        EventFilter filter = new EventFilter(
                conditions(), detection.body(), message.attributes(), detection.isBinaryModeOfEnvelope());
        List<EventFilter.Rejection> rejections = filter.rejections(next);
        if (rejections.isEmpty()) {
            return null;
        }
        return rejections.stream()
                .filter(rejection -> showsForeign(filter, rejection))
                .findFirst()
                .orElseThrow(() -> filter.undecided(rejections.get(0)))
                .text();
    }

    private boolean showsForeign(EventFilter filter, EventFilter.Rejection rejection) {
        EventFilter.Condition condition = rejection.condition();
        if (rejection.doubt() != null) {
            return false;
        } else if (!rejection.absent() || isInSchema(condition)) {
            return true;
        } else if (condition.in() == null) {
            // Foreign messages often have similar names, so only another spelling of the same name counts.
            return warn.searchOnce(condition.option(), filter.names(), () -> filter.respelt(condition)) == null;
        }
        // An empty body, such as a tombstone, has no member that could be the renamed one.
        return detection.emptyBody() && condition.paths().stream().noneMatch(path -> path.startsWith(Source.ATTRIBUTE));
    }

    private List<EventFilter.Condition> conditions() {
        List<EventFilter.Condition> conditions = new ArrayList<>();
        for (ChannelConfig.FilterCondition condition : channel.config().eventFilter()) {
            conditions.add(
                    new EventFilter.Condition("eventFilter." + conditions.size(), condition.path(), condition.in()));
        }
        return conditions;
    }

    /**
     * Returns whether the channel's schema declares all paths of a filter condition. If so, a field that a message
     * lacks was merely left unset, and not renamed.
     */
    private boolean isInSchema(EventFilter.Condition condition) {
        SchemaDecoder schema = channel.schema();
        return schema != null
                && condition.paths().stream().allMatch(path -> path.startsWith("/") && schema.anyTypeHas(path));
    }

    /**
     * Returns the locations of an event's fields. Calls no bean, because beans must not see messages that the filter
     * discards.
     */
    private List<Location> fields(@Nullable String eventKey) {
        if (eventKey == null || detection.asksBeanForTenant()) {
            return List.of();
        }
        Mapping mapping = channel.config().mapping(eventKey);
        return ReadFailures.ifReadable(() -> definitions.find(channel, eventKey, detection.tenantId())).stream()
                .flatMap(definition -> definition.model().getPayload().stream())
                .flatMap(field -> mapping.locations(field).stream())
                .toList();
    }
}
