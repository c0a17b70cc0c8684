package io.github.flowablepubsub.modelcheck.deployments;

import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.channel.ChannelConfig;
import io.github.flowablepubsub.modelcheck.EventFile;
import io.github.flowablepubsub.reading.Location;
import io.github.flowablepubsub.reading.Mapping;
import io.github.flowablepubsub.reading.Source;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.flowable.eventregistry.model.EventPayload;
import org.jspecify.annotations.Nullable;

/**
 * A message with made-up values that a channel reads as one of its events.
 *
 * @param body null if no body can be derived from the channel and event files, as when a schema or a bean reads the
 *     body
 */
@Internal
public record ExampleMessage(String eventKey, Map<String, String> attributes, @Nullable String body) {

    static ExampleMessage of(ChannelConfig channel, EventFile event) {
        String key = event.origin().key();
        boolean xml = channel.deserializerType().equals("xml");
        boolean raw = channel.deserializerType().equals("raw");

        // If several channel options refer to the same attribute or body path, the value that is put last wins.
        Map<Source, Object> values = new LinkedHashMap<>();
        channel.eventFilter().stream()
                .filter(condition -> condition.in() == null)
                .forEach(condition -> values.put(Source.of(condition.path().get(0)), "text"));
        Mapping mapping = channel.mapping(key);
        for (EventPayload field : event.model().getPayload()) {
            if (mapping.isList(field)) {
                // The list is empty, because no file says what its items look like.
                boolean isBody = field.isFullPayload() && !mapping.moves(field);
                values.put(isBody ? new Source(null, ExampleBody.WHOLE) : mapping.firstSource(field, raw), List.of());
            } else if (!field.isFullPayload() && !channel.isMetadata(field.getName())) {
                values.put(mapping.firstSource(field, raw), value(field));
            }
        }
        for (ChannelConfig.FilterCondition condition : channel.eventFilter()) {
            if (condition.in() != null) {
                values.put(Source.of(condition.path().get(0)), condition.in().get(0));
            }
        }
        keySource(channel).ifPresent(source -> values.put(source, key));
        ChannelConfig.TenantDetection tenant = channel.channelEventTenantIdDetection();
        String tenantPath = tenant == null ? null : xml ? tenant.xPathExpression() : tenant.jsonPointerExpression();
        if (channel.tenantIdAttribute() != null) {
            String tenantId = event.origin().tenantId();
            values.put(new Source(channel.tenantIdAttribute(), null), tenantId.isEmpty() ? "TENANT" : tenantId);
        } else if (tenantPath != null && !event.origin().tenantId().isEmpty()) {
            values.put(Source.of(tenantPath), event.origin().tenantId());
        }

        Map<String, String> attributes = new LinkedHashMap<>();
        Map<Location, Object> body = new LinkedHashMap<>();
        values.forEach((source, value) -> {
            if (source.attribute() != null) {
                attributes.put(source.attribute(), value.toString());
            } else if (source.location() != null) {
                body.put(source.location(), value);
            }
        });
        return new ExampleMessage(key, attributes, isReadByBean(channel) ? null : write(channel, body));
    }

    /** Returns whether the channel's filter drops every message with this event key. */
    static boolean isFiltered(ChannelConfig channel, String eventKey) {
        return channel.eventFilter().stream()
                .filter(condition -> condition.in() != null && !condition.in().contains(eventKey))
                .anyMatch(condition -> keySource(channel)
                        .equals(Optional.of(Source.of(condition.path().get(0)))));
    }

    /**
     * Returns the message attribute or body path from which the channel reads the event key. The path is normalized so
     * that it can be compared with the path of a filter condition.
     */
    private static Optional<Source> keySource(ChannelConfig channel) {
        if (channel.eventKeyAttribute() != null) {
            return Optional.of(new Source(channel.eventKeyAttribute(), null));
        }
        return Optional.ofNullable(channel.channelEventKeyDetection())
                .map(detection -> detection.location(channel.deserializerType().equals("xml")))
                .map(location -> location.child() == null
                        ? location
                        : Location.at("/" + location.child().replace("~", "~0").replace("/", "~1")))
                .map(location -> new Source(null, location));
    }

    private static Object value(EventPayload field) {
        return switch (String.valueOf(field.getType())) {
            case "integer", "long", "double" -> 4711;
            case "boolean" -> true;
            case "json" -> Map.of();
            default -> field.isCorrelationParameter() ? "4711" : "text";
        };
    }

    private static boolean isReadByBean(ChannelConfig channel) {
        ChannelConfig.KeyDetection detection = channel.channelEventKeyDetection();
        return Stream.of(
                        channel.pipelineDelegateExpression(),
                        channel.payloadExtractorDelegateExpression(),
                        channel.claimCheckDelegateExpression(),
                        detection == null ? null : detection.delegateExpression())
                .anyMatch(Objects::nonNull);
    }

    private static @Nullable String write(ChannelConfig channel, Map<Location, Object> values) {
        return switch (channel.deserializerType()) {
            case "json" -> ExampleBody.json(values);
            case "xml" -> ExampleBody.xml(values);
            case "raw" -> "text";
            default -> null;
        };
    }
}
