package io.github.flowablepubsub.pipeline;

import com.google.common.base.Strings;
import com.google.common.collect.Iterables;
import com.google.common.collect.MapMaker;
import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.channel.ChannelConfig;
import io.github.flowablepubsub.channel.ChannelOptions.BodyFormat;
import io.github.flowablepubsub.channel.ClaimCheck;
import io.github.flowablepubsub.channel.DelegateExpressions;
import io.github.flowablepubsub.channel.PubSubInboundChannelModel;
import io.github.flowablepubsub.channel.RegisteredChannel;
import io.github.flowablepubsub.inbox.Incoming;
import io.github.flowablepubsub.reading.Body;
import io.github.flowablepubsub.reading.CloudEvents;
import io.github.flowablepubsub.reading.Decoder;
import io.github.flowablepubsub.reading.FieldTypes;
import io.github.flowablepubsub.reading.FlowableJson;
import io.github.flowablepubsub.reading.JsonVariables;
import io.github.flowablepubsub.reading.Limits;
import io.github.flowablepubsub.reading.Mapping;
import io.github.flowablepubsub.reading.PayloadReader;
import io.github.flowablepubsub.reading.SchemaDecoder;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.flowable.common.engine.api.FlowableException;
import org.flowable.eventregistry.api.EventRegistryEvent;
import org.flowable.eventregistry.api.FlowableEventInfo;
import org.flowable.eventregistry.api.InboundEventFilter;
import org.flowable.eventregistry.api.runtime.EventInstance;
import org.flowable.eventregistry.api.runtime.EventPayloadInstance;
import org.flowable.eventregistry.impl.payload.HeadersPayloadExtractor;
import org.flowable.eventregistry.impl.pipeline.DefaultInboundEventProcessingPipeline;
import org.flowable.eventregistry.impl.runtime.EventInstanceImpl;
import org.flowable.eventregistry.impl.runtime.EventPayloadInstanceImpl;
import org.flowable.eventregistry.model.EventModel;
import org.flowable.eventregistry.model.EventPayload;
import org.jspecify.annotations.Nullable;

/**
 * Turns messages into events, following the steps of Flowable's inbound pipeline and using the beans that the channel
 * file names.
 */
@Internal
public final class MessageReader {

    /** The attribute in which the client library passes the delivery attempt. Publishers can't set this name. */
    private static final String DELIVERY_ATTEMPT = "googclient_deliveryattempt";

    private final EventDefinitions definitions;
    private final DelegateExpressions beans;
    private final SchemaRevisions revisions;

    /** By the identity of the model, so that a redeployed channel warns anew. */
    private final Map<PubSubInboundChannelModel, ChannelWarnings> warnings =
            new MapMaker().weakKeys().makeMap();

    public MessageReader(EventDefinitions definitions, DelegateExpressions beans, SchemaRevisions.Service schemas) {
        this.definitions = definitions;
        this.beans = beans;
        this.revisions = new SchemaRevisions(schemas);
    }

    public SchemaRevisions revisions() {
        return revisions;
    }

    private ChannelWarnings warningsOf(RegisteredChannel channel) {
        return warnings.computeIfAbsent(channel.model(), any -> new ChannelWarnings());
    }

    /** Invalidates the cached event definitions, so that later reads use those that are deployed now. */
    public void refresh() {
        definitions.refresh();
    }

    /**
     * Reads a message into events. An unreadable message is a normal result, not an exception.
     *
     * @throws RuntimeException if the database failed, which says nothing about the message. {@link OutOfMemoryError}
     *     and {@link LinkageError} are thrown for the same reason, even if a bean has wrapped them
     * @throws SchemaUnavailableException if the message's schema revision is not available yet
     */
    public ReadResult read(RegisteredChannel channel, Incoming message) {
        return read(channel, message, eventKey -> {});
    }

    /**
     * Reads a message, and reports the verdict of the channel's filter.
     *
     * @param retained gets the event key as soon as the filter has passed the message; not called without a filter
     */
    public ReadResult read(RegisteredChannel channel, Incoming message, Consumer<String> retained) {
        return readSafely(channel, message, false, retained);
    }

    /** Reads a message that has passed the channel's filter before, without asking the filter again. */
    public ReadResult readUnfiltered(RegisteredChannel channel, Incoming message) {
        return readSafely(channel, message, false, null);
    }

    /** Prepares {@link #readUnfiltered} for several uses of its result. Reads nothing yet. */
    public ParsedMessage parseOnce(RegisteredChannel channel, Incoming message) {
        return new ParsedMessage(this, definitions, channel, message);
    }

    @SuppressWarnings("unchecked") // the pipeline's beans take Object: the parsed body in the channel's format
    private ReadResult readSafely(
            RegisteredChannel channel, Incoming message, boolean fetched, @Nullable Consumer<String> retained) {
        try {
            if (channel.config().pipelineDelegateExpression() == null
                    && channel.pipeline() instanceof DefaultInboundEventProcessingPipeline<?> pipeline) {
                return readInSteps(
                        (DefaultInboundEventProcessingPipeline<Object>) pipeline, channel, message, fetched, retained);
            }
            return events(channel.pipeline().run(channel.model(), new LazyEvent(message)), channel, message, null);
        } catch (RuntimeException | StackOverflowError e) {

            return ReadFailures.unreadable(e);
        }
    }

    /**
     * Runs the pipeline's steps one by one. Its own {@code run} would query the database for each message, and read
     * invalid numbers as 0.
     */
    private ReadResult readInSteps(
            DefaultInboundEventProcessingPipeline<Object> pipeline,
            RegisteredChannel channel,
            Incoming message,
            boolean fetched,
            @Nullable Consumer<String> retained) {
        ChannelConfig config = channel.config();
        Detection detection = detection(pipeline, channel, message, fetched, null);
        String key = detection.eventKey();
        SchemaDecoder protobuf = channel.options().format() == BodyFormat.PROTOBUF ? channel.schema() : null;
        if (protobuf != null && protobuf.events().containsKey(key)) {
            detection = detection(pipeline, channel, message, fetched, key);
        }
        Body body = detection.body();
        if (retained != null && config.eventFilterDelegateExpression() != null) {
            body.validate();
            @SuppressWarnings("unchecked")
            InboundEventFilter<Object> filter =
                    beans.find(config.key(), config.eventFilterDelegateExpression(), InboundEventFilter.class);
            if (!filter.retain(key, detection.message())) {
                return new ReadResult.Filtered();
            }
            retained.accept(key);
        }
        String tenantId = detection.tenantId();
        EventDefinitions.Known definition = definitions.find(key, tenantId);
        if (definition == null) {
            body.validate();
            return new ReadResult.UnknownEvent(key, Strings.nullToEmpty(tenantId));
        }
        ChannelWarnings warn = warningsOf(channel);
        if (protobuf != null) {
            warn.protobuf.checkMessageType(channel, protobuf, message, key);
        }
        Mapping configured = config.mapping() == null
                ? Mapping.NONE
                : config.mapping().of(definition.model().getKey());
        Mapping mapping = detection.isBinaryModeOfEnvelope()
                ? CloudEvents.inBinaryMode(configured, definition.model(), body)
                : configured;
        PayloadReader fields = readFields(detection, mapping, message, definition, tenantId);
        JsonVariables.requireExact(fields.payload(), beans.registry());
        if (body.hasOnlyDefaults()) {
            warn.protobuf.checkDefaults(channel, message, key, fields.payload(), fetched);
        }
        Predicate<EventPayload> expected = expectedFields(config, fetched);
        Map<String, String> missing = isFilledByBean(fields, config) ? Map.of() : fields.diagnose(expected);
        if (!missing.isEmpty()) {
            warn.missingFields(channel, definition, message.messageId(), missing);
        }
        Map<String, String> suspect = fields.suspectValues();
        warn.suspectValues(channel, message, suspect);
        String hint = Strings.emptyToNull(String.join(". ", Iterables.concat(missing.values(), suspect.values())));

        EventInstance instance = new EventInstanceImpl(definition.model().getKey(), fields.payload(), tenantId);
        ReadResult reading = events(pipeline.transform(instance), channel, message, hint);
        if (reading instanceof ReadResult.Events read) {
            warn.checkOptions(channel, definition, read.events().get(0));
            warn.emptyFields(channel, message, fields, expected.and(configured::names), reading);
        }
        return reading;
    }

    /**
     * Opens a message's body, in which the event key and the tenant are then detected.
     *
     * @param eventKey selects the event's own Protobuf message type; null for the channel's
     */
    private Detection detection(
            DefaultInboundEventProcessingPipeline<Object> pipeline,
            RegisteredChannel channel,
            Incoming message,
            boolean fetched,
            @Nullable String eventKey) {
        ChannelConfig config = channel.config();
        LazyEvent event = new LazyEvent(message);
        Body body = config.deserializerDelegateExpression() == null
                ? open(pipeline, channel, message, fetched, eventKey)
                : Body.deserialized(pipeline.deserialize(event.getBody()));
        FlowableEventInfo<Object> info = event.withPayload(body, channel.model());
        return new Detection(config, channel.options().format(), pipeline, info, body, message.body().length == 0);
    }

    private Body open(
            DefaultInboundEventProcessingPipeline<Object> pipeline,
            RegisteredChannel channel,
            Incoming message,
            boolean fetched,
            @Nullable String eventKey) {
        Decoder decoder = channel.model()
                .decoder(() -> switch (channel.options().format()) {
                    case XML -> Decoder.xml();
                    case RAW -> Decoder.raw();
                    default -> Decoder.json(pipeline::deserialize);
                });
        if (decoder instanceof SchemaDecoder schema) {
            decoder = revisions.decoder(
                    channel, eventKey == null ? schema : schema.ofEvent(eventKey), message.attributes());
        }
        Limits limits = channel.config().readingLimits();
        // Lift the token limits for a fetched body: it may exceed Pub/Sub's size, and the claim check decides how much
        // it fetches.
        return decoder.open(message.body(), message.attributes(), fetched ? limits.withAnyTokens() : limits);
    }

    /**
     * Reads an event's fields from the attributes, then from the body, and the rest with the application's extractors.
     */
    private PayloadReader readFields(
            Detection source,
            Mapping mapping,
            Incoming message,
            EventDefinitions.Known definition,
            @Nullable String tenantId) {
        ChannelConfig config = source.config();
        EventModel event = definition.model();
        boolean channelExtractor = config.payloadExtractorDelegateExpression() != null;
        boolean extractors = channelExtractor || (hasEngineExtractor() && source.format() != BodyFormat.RAW);
        Predicate<EventPayload> readHere =
                field -> !extractors || mapping.moves(field) || FieldTypes.isStandard(field.getType());
        PayloadReader fields = new PayloadReader(event, mapping, source.body(), message.attributes());
        fields.readAttributes(readHere);
        fields.readBody(
                channelExtractor ? mapping::moves : readHere,
                FlowableJson.transformer(beans.registry(), definition.parentDeploymentId(), tenantId));
        if (extractors) {
            EventModel rest = new EventModel();
            rest.setKey(event.getKey());
            fields.missing(field -> channelExtractor || !mapping.moves(field)).forEach(rest::addPayload);
            if (!rest.getPayload().isEmpty()) {
                FlowableJson.extract(
                                source.pipeline(), rest, source.message(), definition.parentDeploymentId(), tenantId)
                        .forEach(fields::add);
            }
        }
        return fields;
    }

    private boolean hasEngineExtractor() {
        Map<String, ?> byType = beans.registry().getInboundEventPayloadExtractorsByChannelType();
        return beans.registry().getDefaultInboundEventPayloadExtractor().getClass() != HeadersPayloadExtractor.class
                || (byType != null && byType.containsKey(PubSubInboundChannelModel.TYPE));
    }

    private static boolean isFilledByBean(PayloadReader fields, ChannelConfig config) {
        // A transformer with the full payload may fill the fields, for example by splitting an array.
        boolean transformed = config.eventTransformerDelegateExpression() != null
                && fields.payload().stream()
                        .anyMatch(field -> field.getEventPayloadDefinition().isFullPayload());
        return transformed || config.payloadExtractorDelegateExpression() != null;
    }

    /** Selects the fields that the message itself should have. The reference of a claim check has only the keys. */
    private static Predicate<EventPayload> expectedFields(ChannelConfig config, boolean fetched) {
        boolean reference = config.claimCheckDelegateExpression() != null && !fetched;
        return field -> !config.isMetadata(field.getName()) && (!reference || field.isCorrelationParameter());
    }

    private ReadResult events(
            Collection<EventRegistryEvent> events, RegisteredChannel channel, Incoming message, @Nullable String hint) {
        if (events.isEmpty()) {
            return new ReadResult.Filtered();
        }
        warningsOf(channel).checkDeduplicationAttribute(channel, message);
        return new ReadResult.Events(
                events.stream()
                        .map(event -> withMetadata((EventInstance) event.getEventObject(), channel.config(), message))
                        .toList(),
                hint);
    }

    /**
     * Adds Pub/Sub's metadata to the payload fields that the channel names, as Flowable's Kafka channel does with
     * topic, partition and offset. It runs after the pipeline, so that it also works with a custom one. A field that
     * the definition lacks is left out; a value from the pipeline is replaced.
     */
    private EventInstance withMetadata(EventInstance event, ChannelConfig channel, Incoming message) {
        Map<@Nullable String, @Nullable Object> values = new HashMap<>();
        values.put(channel.messageIdOutputName(), message.messageId());
        values.put(channel.publishTimeOutputName(), message.publishedAt().toInstant());
        values.put(channel.orderingKeyOutputName(), message.orderingKey());
        values.put(channel.deliveryAttemptOutputName(), message.attributes().get(DELIVERY_ATTEMPT));
        values.put(
                channel.deadLetterSourceDeliveryCountOutputName(),
                message.attributes().get("CloudPubSubDeadLetterSourceDeliveryCount"));
        values.put(
                channel.deadLetterSourceSubscriptionOutputName(),
                message.attributes().get("CloudPubSubDeadLetterSourceSubscription"));
        values.put(
                channel.deadLetterSourceSubscriptionProjectOutputName(),
                message.attributes().get("CloudPubSubDeadLetterSourceSubscriptionProject"));
        values.put(
                channel.deadLetterSourceTopicPublishTimeOutputName(),
                message.attributes().get("CloudPubSubDeadLetterSourceTopicPublishTime"));
        values.remove(null); // metadata for which the channel names no field
        EventModel model = values.isEmpty() ? null : definitions.modelOf(event);
        if (model == null) {
            return event;
        }
        List<EventPayloadInstance> payload = new ArrayList<>(event.getPayloadInstances());
        values.forEach((field, value) -> {
            EventPayload definition = model.getPayload(field);
            Object typed = definition == null || value == null ? null : metadata(definition.getType(), value);
            if (typed != null) {
                payload.removeIf(there -> there.getDefinitionName().equals(field));
                payload.add(new EventPayloadInstanceImpl(definition, typed));
            }
        });
        return new EventInstanceImpl(event.getEventKey(), payload, event.getTenantId());
    }

    /**
     * Converts metadata to its field's type. A publish time becomes ISO 8601 text, or milliseconds since 1970 for a
     * long.
     */
    private static @Nullable Object metadata(@Nullable String type, Object value) {
        return value instanceof Instant time && "long".equals(type)
                ? time.toEpochMilli()
                : FieldTypes.exact(Objects.requireNonNullElse(type, "string"), value.toString());
    }

    /**
     * Reads a message that has passed the filter, with the body that it refers to if its channel has a {@link ClaimCheck}.
     *
     * @throws FlowableException if the body can't be fetched now
     */
    public ReadResult readWithBody(RegisteredChannel channel, Incoming message) {
        String expression = channel.config().claimCheckDelegateExpression();
        return expression == null
                ? readUnfiltered(channel, message)
                : readSafely(channel, fetch(channel, expression, message), true, null);
    }

    private Incoming fetch(RegisteredChannel channel, String claimCheck, Incoming message) {
        try {
            byte[] body = beans.find(channel.id().key(), claimCheck, ClaimCheck.class)
                    .fetch(message.body(), message.attributes());
            return new Incoming(
                    body, message.attributes(), message.messageId(), message.orderingKey(), message.publishedAt());
        } catch (IOException | RuntimeException e) {
            throw new FlowableException(
                    "The body that message " + message.messageId() + " of channel " + channel.id()
                            + " refers to can't be fetched",
                    e);
        }
    }
}
