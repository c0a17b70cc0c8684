package io.github.flowablepubsub.channel.pipeline;

import com.google.common.base.Strings;
import io.github.flowablepubsub.channel.ChannelConfig;
import io.github.flowablepubsub.channel.ChannelConfig.KeyDetection;
import io.github.flowablepubsub.channel.ChannelConfig.TenantDetection;
import io.github.flowablepubsub.channel.ChannelOptions.BodyFormat;
import io.github.flowablepubsub.channel.ChannelPolicy.OnNoMatch;
import io.github.flowablepubsub.inbox.Keys;
import io.github.flowablepubsub.reading.Body;
import io.github.flowablepubsub.reading.CloudEvents;
import io.github.flowablepubsub.reading.Location;
import io.github.flowablepubsub.reading.Source;
import io.github.flowablepubsub.reading.UnreadableException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.flowable.eventregistry.api.FlowableEventInfo;
import org.flowable.eventregistry.api.InboundEventTenantDetector;
import org.flowable.eventregistry.impl.pipeline.DefaultInboundEventProcessingPipeline;
import org.jspecify.annotations.Nullable;

/**
 * Finds the event key and the tenant of a message, with Flowable's order of precedence, but without parsing the whole
 * body into a tree.
 */
record Detection(
        ChannelConfig config,
        BodyFormat format,
        DefaultInboundEventProcessingPipeline<Object> pipeline,
        FlowableEventInfo<Object> message,
        Body body,
        boolean emptyBody) {

    /** The event key of an empty body that names no event, such as a Debezium tombstone. */
    private static final String EMPTY_BODY = "(empty body)";

    /**
     * Returns the event key from a message attribute, or the fixed key from the channel file; null if it must be read
     * from the body.
     */
    static @Nullable String keyWithoutBody(ChannelConfig config, Map<String, String> attributes) {
        String named = config.eventKeyAttribute() == null ? null : attributes.get(config.eventKeyAttribute());
        KeyDetection detection = config.channelEventKeyDetection();
        String key = named == null && detection != null ? detection.fixedValue() : named;
        return key == null || !Keys.column(key.strip()).equals(key.strip()) ? null : key.strip();
    }

    /** Returns where the channel reads the event key and the tenant of this message. */
    List<Source> sources() {
        List<Source> sources = new ArrayList<>();
        KeyDetection key = config.channelEventKeyDetection();
        Location ofKey = key == null ? null : key.location(isXml());
        if (config.eventKeyAttribute() != null && message.getHeaders().containsKey(config.eventKeyAttribute())) {
            sources.add(new Source(config.eventKeyAttribute(), null));
        } else if (ofKey != null) {
            sources.add(new Source(null, ofKey));
        }
        String ofTenant = tenantPath();
        if (namedTenant() != null) {
            sources.add(new Source(config.tenantIdAttribute(), null));
        } else if (ofTenant != null) {
            sources.add(new Source(null, Location.at(ofTenant)));
        }
        return sources;
    }

    /** Returns the locations in the body of the event key and the tenant: the {@link #sources} without attributes. */
    List<Location> locations() {
        return Source.locations(sources());
    }

    boolean asksBeanForTenant() {
        TenantDetection detection = config.channelEventTenantIdDetection();
        return detection != null && detection.delegateExpression() != null;
    }

    private @Nullable String tenantPath() {
        TenantDetection detection = config.channelEventTenantIdDetection();
        if (detection == null) {
            return null;
        }
        return isXml() ? detection.xPathExpression() : detection.jsonPointerExpression();
    }

    String eventKey() {
        String attribute = config.eventKeyAttribute();
        Object named = attribute == null ? null : message.getHeaders().get(attribute);
        String key = named == null ? detectKey() : named.toString();
        if (key == null || key.isBlank() || key.equals("null")) { // Flowable 7.2 reads a JSON null as the text "null"
            // An empty body may be a tombstone. But if the channel expects the event key in an attribute, the key is
            // more likely missing because the attribute's name is wrong.
            if (emptyBody && attribute == null) {
                return keyOfEmptyBody();
            }
            throw new UnreadableException(
                    target -> "No event key was found in the message; fix the " + target.or(", or " + keySources()));
        }
        key = key.strip();
        // PostgreSQL refuses a query with a NUL character, and aborts the whole transaction.
        if (!Keys.column(key).equals(key)) {
            throw new UnreadableException("The event key of the message has " + key.length()
                    + " characters, or ones that no event definition's key can have; check " + keySources());
        }
        return key;
    }

    private String keyOfEmptyBody() {
        if (config.policy().parking().onUnknownEvent() != OnNoMatch.DISCARD) {
            throw new UnreadableException(target -> "No event key was found in the message, whose body is empty"
                    + (target.isOperator()
                            ? "; "
                            : ". If it is a tombstone, set policy.parking.onUnknownEvent to discard; else ")
                    + "fix the " + target.or(", or " + keySources()));
        }
        return EMPTY_BODY;
    }

    private @Nullable String detectKey() {
        KeyDetection detection = config.channelEventKeyDetection();
        if (detection == null) {
            return null;
        }
        if (config.deserializerDelegateExpression() == null) {
            Location location = detection.location(isXml());
            if (detection.fixedValue() != null) {
                return detection.fixedValue();
            } else if (location != null) {
                return body.text(location);
            }
        }
        return pipeline.detectEventDefinitionKey(message);
    }

    private String keySources() {
        List<String> sources = new ArrayList<>();
        if (config.eventKeyAttribute() != null) {
            sources.add("eventKeyAttribute (" + config.eventKeyAttribute() + ", case-sensitive)");
        }
        KeyDetection detection = config.channelEventKeyDetection();
        if (detection != null) {
            Location location = detection.location(isXml());
            sources.add("channelEventKeyDetection"
                    + (location == null
                            ? ""
                            : " (" + Objects.requireNonNullElse(location.child(), location.path()) + ")"));
        }
        return String.join(" or ", sources);
    }

    /**
     * Returns whether the channel accepts CloudEvents in both structured and binary content mode, and the message is in
     * binary mode.
     */
    boolean isBinaryModeOfEnvelope() {
        return readsBothContentModes()
                && message.getHeaders().containsKey(CloudEvents.TYPE)
                && CloudEvents.isBinaryMode(message.getHeaders().keySet(), body);
    }

    boolean readsBothContentModes() {
        KeyDetection detection = config.channelEventKeyDetection();
        return format == BodyFormat.JSON
                && CloudEvents.TYPE.equals(config.eventKeyAttribute())
                && detection != null
                && ("type".equals(detection.jsonField()) || "/type".equals(detection.jsonPointerExpression()));
    }

    @Nullable
    String tenantId() {
        String named = namedTenant();
        String tenantId = named == null ? detectTenant() : named;
        if (Strings.isNullOrEmpty(tenantId) && (config.findsTenantInBody() || config.tenantIdAttribute() != null)) {
            throw new UnreadableException(
                    target -> "No tenant was found; without one, all tenants would get the message. Fix the "
                            + target.or(" or " + tenantSources()));
        } else if (named != null && !Keys.column(named).equals(named)) {
            throw new UnreadableException("The tenant of the message has " + named.length()
                    + " characters, or ones that no tenant id can have; check " + tenantSources());
        }
        return tenantId;
    }

    /**
     * Returns the value of the message attribute that {@code tenantIdAttribute} names; null if that option is not set,
     * or the message lacks the attribute.
     */
    private @Nullable String namedTenant() {
        Object named =
                config.tenantIdAttribute() == null ? null : message.getHeaders().get(config.tenantIdAttribute());
        return named == null ? null : named.toString().strip();
    }

    private String tenantSources() {
        List<String> sources = new ArrayList<>();
        if (config.tenantIdAttribute() != null) {
            sources.add("tenantIdAttribute (" + config.tenantIdAttribute() + ", case-sensitive)");
        }
        if (config.channelEventTenantIdDetection() != null) {
            sources.add("channelEventTenantIdDetection");
        }
        return String.join(" or ", sources);
    }

    private @Nullable String detectTenant() {
        TenantDetection detection = config.channelEventTenantIdDetection();
        if (detection != null && config.deserializerDelegateExpression() == null) {
            String path = tenantPath();
            if (detection.fixedValue() != null) {
                return detection.fixedValue();
            } else if (path != null) {
                return body.tenant(Location.at(path));
            }
        }
        InboundEventTenantDetector<Object> detector = pipeline.getInboundEventTenantDetector();
        return detector == null ? "" : detector.detectTenantId(message);
    }

    private boolean isXml() {
        return format == BodyFormat.XML;
    }
}
