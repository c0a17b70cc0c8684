package io.github.flowablepubsub.channel;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.deser.std.StdDelegatingDeserializer;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.ser.std.ToStringSerializer;
import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.channel.ChannelPolicy.Ack;
import io.github.flowablepubsub.reading.Decoder;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.URISyntaxException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.UnaryOperator;
import org.flowable.common.engine.api.FlowableIllegalArgumentException;
import org.jspecify.annotations.Nullable;

/**
 * Reads {@code .channel} files of type {@code pubsub}, and refuses one with everything that is wrong with it. The nearest value
 * counts: {@code policy.events.KEY}, the file, the application's {@code flowable.pubsub.policy.*} and {@code consumer.*}, then
 * {@code channel-defaults.json}.
 *
 * <p>Every value may be a <code>${property}</code> placeholder, except {@code channelType} and {@code type}, by which Flowable
 * finds this plugin, and Flowable's delegate expressions.
 */
@Internal
public final class ChannelConfigReader {

    /** Jackson 2 on both Flowable lines; on the line of Flowable 8 it lives beside Flowable's Jackson 3. */
    static final ObjectMapper MAPPER = JsonMapper.builder()
            .addModule(new SimpleModule()
                    .addDeserializer(Duration.class, new StdDelegatingDeserializer<>(new Durations()))
                    .addSerializer(Duration.class, ToStringSerializer.instance))
            .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES, DeserializationFeature.ACCEPT_FLOAT_AS_INT)
            .build();

    private final UnaryOperator<String> placeholders;
    private final ObjectNode defaults;

    /**
     * @param placeholders replaces the placeholders in a text, and throws an exception that names a placeholder without
     *     value: {@link SystemPlaceholders}, or Spring's {@code environment::resolveRequiredPlaceholders}. Called only with
     *     texts that contain <code>${</code>.
     * @param applicationDefaults what holds where a file says nothing, such as {@code policy.buffer.timeToLive}; names may be
     *     written as in Spring's properties and environment variables, too
     * @throws IllegalArgumentException naming each application default that is wrong, its value and what is allowed
     */
    public ChannelConfigReader(UnaryOperator<String> placeholders, Map<String, ?> applicationDefaults) {
        this.placeholders = placeholders;
        PropertyCheck check = new PropertyCheck(placeholders, PropertyCheck::applicationProperty);
        this.defaults = merge(builtIn(), check.application(applicationDefaults));
        check.refuse("Defaults of Pub/Sub channels are refused", IllegalArgumentException::new);
    }

    /** What holds for channels whose files say nothing. */
    public ChannelPolicy defaultPolicy() {
        return MAPPER.convertValue(defaults.get("policy"), ChannelPolicy.class);
    }

    /** {@code channel-defaults.json}. */
    static ObjectNode builtIn() {
        try (InputStream json = ChannelConfigReader.class.getResourceAsStream("channel-defaults.json")) {
            return (ObjectNode) MAPPER.readTree(Objects.requireNonNull(json));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /**
     * Reads a channel.
     *
     * @param model as Flowable read it. Flowable's own properties are set on it, as its pipeline takes them from there; nothing is set
     *     when it fails.
     * @throws FlowableIllegalArgumentException naming the channel's key and, for everything wrong with the file, the property's
     *     path, its value, what is allowed, and for unknown names the nearest known one
     */
    public ChannelConfig read(PubSubInboundChannelModel model) {
        PropertyCheck check = new PropertyCheck(placeholders, path -> path);
        ObjectNode file = check.file(model.file(), ChannelConfig.class);
        ObjectNode all = merge(defaults, file);
        if (all.at("/policy/events") instanceof ObjectNode events) {
            ObjectNode channel = ((ObjectNode) all.get("policy")).deepCopy();
            channel.remove("events");
            channel.remove("expectWithin"); // an event's own value also covers its optional waits
            events.properties().forEach(event -> event.setValue(merge(channel, event.getValue())));
        }
        ChannelConfig config = MAPPER.convertValue(all, ChannelConfig.class);
        checkTogether(check, config, file);
        Decoder schemaDecoder = new FormatCheck(check, config).run();
        refuse(check, file);
        model.decoder = schemaDecoder;
        if (FormatCheck.ADDED_FORMATS.contains(config.deserializerType())) {
            all.put("deserializerType", "json");
        }
        all.remove("extension"); // Flowable's property has the type of its own Jackson
        if (all.path("channelEventKeyDetection").isEmpty()) {
            // Flowable builds no pipeline without one. This finds no key.
            all.putObject("channelEventKeyDetection").put("fixedValue", " ");
        }
        update(model, all);
        return config;
    }

    /** The same for a channel that publishes. */
    public OutboundChannelConfig read(PubSubOutboundChannelModel model) {
        PropertyCheck check = new PropertyCheck(placeholders, path -> path);
        Map<String, @Nullable Object> written = new LinkedHashMap<>(model.file());
        if (written.get("orderingKey") instanceof String text) { // as Kafka's recordKey
            written.put("orderingKey", text.isEmpty() ? null : Map.of("fixedValue", text));
        }
        ObjectNode file = check.file(written, OutboundChannelConfig.class);
        checkAttributes(check, file);
        check.require(
                !"expression".equals(file.path("serializerType").asText()) || file.has("serializerDelegateExpression"),
                "serializerDelegateExpression",
                "is missing; needed with serializerType expression");
        check.require(
                !file.has("orderingKey") || file.get("orderingKey").size() == 1,
                "orderingKey",
                "needs one of fixedValue, eventField, delegateExpression");
        refuse(check, file);
        ObjectNode all = merge(builtIn(), file);
        OutboundChannelConfig config = MAPPER.convertValue(all, OutboundChannelConfig.class);
        all.remove("extension");
        update(model, all);
        return config;
    }

    private static void checkAttributes(PropertyCheck check, ObjectNode file) {
        file.path("attributes")
                .properties()
                .forEach(attribute -> checkAttribute(
                        check,
                        "attributes." + attribute.getKey(),
                        attribute.getKey(),
                        attribute.getValue().asText()));
        if (file.has("eventKeyAttribute")) {
            checkAttribute(
                    check, "eventKeyAttribute", file.get("eventKeyAttribute").asText(), "");
        }
        try {
            new URI(file.at("/cloudEvents/source").asText());
        } catch (URISyntaxException e) {
            check.require(false, "cloudEvents.source", "must be a URI reference such as //example.com/orders");
        }
    }

    private static void checkAttribute(PropertyCheck check, String path, String name, String value) {
        String problem = AttributeRules.problem(name, value);
        check.require(problem == null, path, String.valueOf(problem));
    }

    private static void refuse(PropertyCheck check, ObjectNode file) {
        String key = file.has("key") ? file.get("key").toString() : "without key";
        check.refuse("Pub/Sub channel " + key + " is refused", FlowableIllegalArgumentException::new);
    }

    private static ObjectNode merge(ObjectNode below, JsonNode above) {
        return update(below.deepCopy(), above);
    }

    /** Overwrites what is set in the JSON, at any depth. */
    private static <T> T update(T target, JsonNode json) {
        try {
            return MAPPER.updateValue(target, json);
        } catch (JsonMappingException e) {
            throw new IllegalStateException("Checked values don't fit", e);
        }
    }

    /** Rules over more than one property, as far as Flowable has not its own. */
    private static void checkTogether(PropertyCheck check, ChannelConfig config, ObjectNode file) {
        check.require(
                !config.subscriptions().isEmpty(),
                "subscription",
                "is missing; needed: the Pub/Sub subscription to read from, or subscriptions, a list of several");
        check.require(
                !file.has("subscription") || !file.has("subscriptions"),
                "subscriptions",
                "stands beside subscription; remove one of them");
        check.require(
                config.eventKeyAttribute() != null
                        || config.pipelineDelegateExpression() != null
                        || !file.path("channelEventKeyDetection").isEmpty(),
                "channelEventKeyDetection",
                "is missing; needed: how the event key is found, here or by eventKeyAttribute or"
                        + " pipelineDelegateExpression");
        check.require(
                config.claimCheckDelegateExpression() == null
                        || (config.eventFilterDelegateExpression() == null
                                && file.at("/channelEventTenantIdDetection/jsonPointerExpression")
                                        .isMissingNode()
                                && config.deserializerType().equals("json")),
                "claimCheckDelegateExpression",
                "needs deserializerType json, and neither eventFilterDelegateExpression nor"
                        + " channelEventTenantIdDetection.jsonPointerExpression: they would see no body");
        if (config.policy().ack() == Ack.AFTER_CORRELATION) {
            checkWithoutBuffer(check, "policy", file.path("policy"));
            file.at("/policy/events")
                    .properties()
                    .forEach(event -> checkWithoutBuffer(check, "policy.events." + event.getKey(), event.getValue()));
        }
    }

    /** Who sets these counts on a buffer that is not there. */
    private static void checkWithoutBuffer(PropertyCheck check, String path, JsonNode policy) {
        for (String section : List.of("buffer", "retry", "parking")) {
            policy.path(section)
                    .properties()
                    .forEach(set -> check.add(
                            path + "." + section + "." + set.getKey(),
                            set.getValue(),
                            "has no effect with policy.ack afterCorrelation, where a message that is not delivered goes"
                                    + " back to Pub/Sub; remove it, and set retry policy and dead-letter topic of the"
                                    + " subscription"));
        }
    }
}
