package io.github.flowablepubsub.channel.pipeline;

import static io.github.flowablepubsub.channel.pipeline.ReadFailures.ifReadable;

import com.google.common.base.Strings;
import com.google.common.collect.Iterables;
import io.github.flowablepubsub.channel.ChannelConfig;
import io.github.flowablepubsub.channel.ChannelOptions.BodyFormat;
import io.github.flowablepubsub.channel.DeduplicationKey;
import io.github.flowablepubsub.channel.DelegateExpressions;
import io.github.flowablepubsub.channel.PubSubInboundChannelModel;
import io.github.flowablepubsub.channel.RegisteredChannel;
import io.github.flowablepubsub.inbox.Incoming;
import io.github.flowablepubsub.reading.Body;
import io.github.flowablepubsub.reading.CloudEvents;
import io.github.flowablepubsub.reading.Decoder;
import io.github.flowablepubsub.reading.FieldHint;
import io.github.flowablepubsub.reading.FieldTypes;
import io.github.flowablepubsub.reading.FixTarget;
import io.github.flowablepubsub.reading.FlowableJson;
import io.github.flowablepubsub.reading.JsonVariables;
import io.github.flowablepubsub.reading.Limits;
import io.github.flowablepubsub.reading.Mapping;
import io.github.flowablepubsub.reading.PayloadReader;
import io.github.flowablepubsub.reading.SchemaDecoder;
import io.github.flowablepubsub.reading.UnreadableException;
import io.github.flowablepubsub.support.NearMiss;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import org.flowable.eventregistry.api.EventRegistryEvent;
import org.flowable.eventregistry.api.InboundEventFilter;
import org.flowable.eventregistry.api.runtime.EventInstance;
import org.flowable.eventregistry.api.runtime.EventPayloadInstance;
import org.flowable.eventregistry.impl.payload.HeadersPayloadExtractor;
import org.flowable.eventregistry.impl.pipeline.DefaultInboundEventProcessingPipeline;
import org.flowable.eventregistry.impl.runtime.EventInstanceImpl;
import org.flowable.eventregistry.model.EventModel;
import org.flowable.eventregistry.model.EventPayload;
import org.jspecify.annotations.Nullable;

/**
 * Takes one message through the steps of Flowable's inbound pipeline. The pipeline's own {@code run} method is avoided,
 * because it would query the database for each message, and read invalid numbers as 0.
 */
final class MessageReading {

    /** The collaborators and settings that are needed to read any message. */
    record Context(
            EventDefinitions definitions, DelegateExpressions beans, SchemaRevisions revisions, FixTarget target) {}

    private final EventDefinitions definitions;
    private final DelegateExpressions beans;
    private final SchemaRevisions revisions;
    private final FixTarget target;
    private final RegisteredChannel channel;
    private final ChannelConfig config;
    private final ChannelWarnings warn;
    private final Incoming message;

    /** Whether a claim check has fetched the body. */
    private final boolean fetched;

    /** Detects the event key and the tenant in the body; null until the body is opened. */
    private @Nullable Detection opened;

    /** Whether the message has passed all of the channel's filters. */
    private boolean accepted;

    /** Whether the result decides the message's keys. A stored message keeps its keys until it is retried. */
    private boolean forKeys;

    MessageReading(
            Context context, RegisteredChannel channel, ChannelWarnings warn, Incoming message, boolean fetched) {
        this.definitions = context.definitions();
        this.beans = context.beans();
        this.revisions = context.revisions();
        this.target = context.target();
        this.channel = channel;
        this.config = channel.config();
        this.warn = warn;
        this.message = message;
        this.fetched = fetched;
    }

    /**
     * Reads the message. See {@link MessageReader#read} for what it throws.
     *
     * @param filter whether to apply {@code eventFilter}, and to check the deduplication attribute
     * @param retained gets the event key if the filter bean accepts the message; null to skip that bean
     */
    ReadResult run(boolean filter, @Nullable Consumer<String> retained) {
        forKeys = filter;
        try {
            if (config.pipelineDelegateExpression() == null
                    && channel.pipeline() instanceof DefaultInboundEventProcessingPipeline<?>) {
                return readInSteps(
                        filter && !config.eventFilter().isEmpty(),
                        config.eventFilterDelegateExpression() == null ? null : retained);
            }
            return events(channel.pipeline().run(channel.model(), new LazyEvent(message)), null, null);
        } catch (RuntimeException | StackOverflowError e) {
            ReadResult.Unreadable unreadable = ReadFailures.unreadable(e, target);
            return accepted ? withKeys(unreadable) : unreadable;
        }
    }

    @SuppressWarnings("unchecked") // the pipeline's beans take Object: the parsed body in the channel's format
    private DefaultInboundEventProcessingPipeline<Object> pipeline() {
        return (DefaultInboundEventProcessingPipeline<Object>) channel.pipeline();
    }

    private ReadResult readInSteps(boolean filter, @Nullable Consumer<String> retained) {
        accepted = !filter && retained == null;
        String named = Detection.keyWithoutBody(config, message.attributes());
        Detection detection = open(named);
        String failed =
                filter ? new FilterStep(channel, definitions, warn, message, detection).failedCondition(named) : null;
        if (failed != null) {
            return new ReadResult.Filtered(failed);
        }
        accepted = retained == null;

        String key = detection.eventKey();
        SchemaDecoder protobuf = channel.options().format() == BodyFormat.PROTOBUF ? channel.schema() : null;
        if (protobuf != null && protobuf.events().containsKey(key) && !key.equals(named)) {
            detection = open(key);
        }
        if (retained != null) {
            if (!isRetainedByBean(detection, key)) {
                return new ReadResult.Filtered();
            }
            retained.accept(key);
            accepted = true;
        }

        String tenantId = detection.tenantId();
        EventDefinitions.Known definition = definitions.find(channel, key, tenantId);
        if (definition == null) {
            detection.body().validate();
            return new ReadResult.UnknownEvent(
                    key, orImplied(tenantId), !channel.impliedTenant().isEmpty());
        }
        if (protobuf != null) {
            warn.protobuf.checkMessageType(channel, protobuf, message, key);
        }
        return readEvent(detection, definition, tenantId);
    }

    /** Returns the message's tenant, given the one that the channel has detected; empty if there is none. */
    private String orImplied(@Nullable String detected) {
        return Strings.isNullOrEmpty(detected) ? channel.impliedTenant() : detected;
    }

    private boolean isRetainedByBean(Detection detection, String eventKey) {
        detection.body().validate();
        @SuppressWarnings("unchecked")
        InboundEventFilter<Object> filter = beans.find(
                config.key(), Objects.requireNonNull(config.eventFilterDelegateExpression()), InboundEventFilter.class);
        return filter.retain(eventKey, detection.message());
    }

    private ReadResult readEvent(Detection detection, EventDefinitions.Known definition, @Nullable String tenantId) {
        String key = definition.model().getKey();
        PayloadReader fields = readFields(detection, definition.model(), definition, tenantId);
        if (detection.body().hasOnlyDefaults()) {
            warn.protobuf.checkDefaults(channel, message, key, fields.payload(), fetched);
        }
        Predicate<EventPayload> expected = this::isExpected;
        boolean filledByBean = isFilledByBean(fields);
        if (!filledByBean) {
            fields.checkNoBatch();
        }
        Map<String, FieldHint> missing = filledByBean ? Map.of() : fields.diagnose(expected);
        fields.checkRenames(expected);
        fields.checkRequired(expected);
        String respeltKey = filledByBean ? null : checkSpelling(definition, fields);
        Map<String, String> suspect = fields.suspectValues();
        warn.missingFields(channel, definition, message.messageId(), missing);
        Collection<EventRegistryEvent> transformed =
                pipeline().transform(new EventInstanceImpl(key, fields.payload(), tenantId));
        for (EventRegistryEvent event : transformed) {
            Collection<EventPayloadInstance> delivered = ((EventInstance) event.getEventObject()).getPayloadInstances();
            JsonVariables.requireExact(delivered, beans.registry());
            fields.checkValues(delivered);
        }
        warn.suspectValues(channel, message, suspect);
        List<String> hints =
                new ArrayList<>(missing.values().stream().map(FieldHint::text).toList());
        hints.addAll(suspect.values());
        String hint = Strings.emptyToNull(String.join(". ", hints));

        ReadResult reading = events(transformed, hint, respeltKey);
        if (reading instanceof ReadResult.Events read) {
            warn.checkOptions(channel, definition, read.events().get(0));
            // An entry's form shows each blank field, but an edit can lose one unseen.
            boolean everyField = target == FixTarget.EDIT && !filledByBean;
            warn.emptyFields(
                    channel,
                    message,
                    fields,
                    everyField ? expected : expected.and(config.mapping(key)::names),
                    read.events().get(0));
            if (!filledByBean) {
                warn.renamedFields(channel, definition, message, fields, expected, field -> isRenamable(key, field));
            }
        }
        return reading;
    }

    /**
     * Checks that no field would be null only because the message spells its name differently.
     *
     * @return the {@link ReadResult.Events#respeltKey}
     * @throws UnreadableException if the message has such a field, and is not parked for lack of a correlation value
     */
    private @Nullable String checkSpelling(EventDefinitions.Known definition, PayloadReader fields) {
        List<EventPayload> absent = fields.missing(this::isExpected);
        if (absent.isEmpty() || warn.searchOnce(definition.id(), fields.otherNames(), fields::otherSpelling) == null) {
            return null;
        }
        String key = definition.model().getKey();
        Map<EventPayload, String> respelt = fields.explainRespelt(
                absent.stream().filter(field -> isRenamable(key, field)).toList());
        if (respelt.isEmpty()) {
            return null;
        }
        String error = String.join(". ", Iterables.limit(respelt.values(), PayloadReader.MAX_DIAGNOSED))
                + (target.isOperator() ? "; fix the " + target : ". If it is another value, add it to event " + key);
        Collection<EventPayload> keys = definition.model().getCorrelationParameters();
        if (keys.containsAll(respelt.keySet()) && absent.containsAll(keys) && !config.hasLookup()) {
            return error;
        }
        throw new UnreadableException(error);
    }

    /** Returns whether an absent field may have another name. If the schema has the field, it was only left unset. */
    private boolean isRenamable(String eventKey, EventPayload field) {
        return channel.schema() == null || field.isHeader() || !channel.canFill(eventKey, field.getName());
    }

    /**
     * Prepares the body for reading, and returns the detector of the event key and the tenant.
     *
     * @param eventKey the event whose Protobuf message type to use; null to use the channel's main message type
     */
    private Detection open(@Nullable String eventKey) {
        LazyEvent event = new LazyEvent(message);
        opened = detection(
                event,
                config.deserializerDelegateExpression() == null
                        ? decode(eventKey)
                        : Body.deserialized(pipeline().deserialize(event.getBody())));
        return opened;
    }

    private Detection detection(LazyEvent event, Body body) {
        return new Detection(
                config,
                channel.options().format(),
                pipeline(),
                event.withPayload(body, channel.model()),
                body,
                message.body().length == 0);
    }

    private Body decode(@Nullable String eventKey) {
        Decoder decoder = channel.model()
                .decoder(() -> switch (channel.options().format()) {
                    case XML -> Decoder.xml();
                    case RAW -> Decoder.raw();
                    default -> Decoder.json(pipeline()::deserialize);
                });
        if (decoder instanceof SchemaDecoder schema) {
            decoder = revisions.decoder(
                    channel, eventKey == null ? schema : schema.ofEvent(eventKey), message.attributes());
        }
        Limits limits = config.readingLimits();
        // Lift the parser's token limits for a body that a claim check has fetched. Such a body may exceed Pub/Sub's
        // size limit, and the claim check decides how much to fetch.
        return decoder.open(message.body(), message.attributes(), fetched ? limits.withAnyTokens() : limits);
    }

    private Mapping mapping(Detection detection, EventDefinitions.Known definition) {
        Mapping configured = config.mapping(definition.model().getKey());
        return detection.isBinaryModeOfEnvelope()
                ? CloudEvents.inBinaryMode(configured, definition.model(), detection.body())
                : configured;
    }

    /**
     * Reads fields from the attributes, then from the body, and the rest with the application's extractors.
     *
     * @param event a model with the fields to read, which may be a subset of the definition's fields
     */
    private PayloadReader readFields(
            Detection source, EventModel event, EventDefinitions.Known definition, @Nullable String tenantId) {
        Mapping mapping = mapping(source, definition);
        boolean channelExtractor = config.payloadExtractorDelegateExpression() != null;
        boolean extractors = channelExtractor || (hasEngineExtractor() && source.format() != BodyFormat.RAW);
        Predicate<EventPayload> readHere =
                field -> !extractors || mapping.moves(field) || FieldTypes.isStandard(field.getType());
        PayloadReader fields = new PayloadReader(
                event,
                mapping,
                new SectionsInEffect(config, event.getKey(), definitions, source.readsBothContentModes()),
                source.sources(),
                source.body(),
                message.attributes(),
                target);
        fields.readHeaders(readHere);
        fields.read(
                channelExtractor ? mapping::moves : readHere,
                FlowableJson.transformer(beans.registry(), definition.parentDeploymentId(), tenantId));
        if (extractors) {
            EventModel rest = withOnly(event, fields.missing(field -> channelExtractor || !mapping.moves(field)));
            if (!rest.getPayload().isEmpty()) {
                FlowableJson.extract(pipeline(), rest, source.message(), definition.parentDeploymentId(), tenantId)
                        .forEach(fields::add);
            }
        }
        return fields;
    }

    private static EventModel withOnly(EventModel event, List<EventPayload> fields) {
        EventModel part = new EventModel();
        part.setKey(event.getKey());
        fields.forEach(part::addPayload);
        return part;
    }

    private boolean hasEngineExtractor() {
        Map<String, ?> byType = beans.registry().getInboundEventPayloadExtractorsByChannelType();
        return beans.registry().getDefaultInboundEventPayloadExtractor().getClass() != HeadersPayloadExtractor.class
                || (byType != null && byType.containsKey(PubSubInboundChannelModel.TYPE));
    }

    private boolean isFilledByBean(PayloadReader fields) {
        // A transformer bean that receives the full payload may fill the fields, for example by splitting an array.
        boolean transformed = config.eventTransformerDelegateExpression() != null
                && fields.payload().stream()
                        .anyMatch(field -> field.getEventPayloadDefinition().isFullPayload());
        return transformed || config.payloadExtractorDelegateExpression() != null;
    }

    /**
     * Returns whether a field should be present in the message. Metadata fields are never expected. With a claim check,
     * only correlation parameters are expected until the real body has been fetched.
     */
    private boolean isExpected(EventPayload field) {
        boolean reference = config.claimCheckDelegateExpression() != null && !fetched;
        return !config.isMetadata(field.getName()) && (!reference || field.isCorrelationParameter());
    }

    private ReadResult events(
            Collection<EventRegistryEvent> events, @Nullable String hint, @Nullable String respeltKey) {
        if (events.isEmpty()) {
            return new ReadResult.Filtered();
        }
        MetadataFields metadata = new MetadataFields(definitions, config, message);
        List<EventInstance> instances = events.stream()
                .map(event -> EventOfChannelTenant.unlessNamed((EventInstance) event.getEventObject(), channel))
                .map(metadata::addTo)
                .toList();
        String eventKey = instances.get(0).getEventKey();
        DeduplicationKey key = channel.options().deduplication(eventKey);
        if (forKeys) {
            checkSpelling(key, eventKey);
            warn.checkDeduplicationAttribute(channel, key, message, target);
        }
        return new ReadResult.Events(
                instances,
                hint,
                respeltKey,
                opened != null && key.type() == DeduplicationKey.Type.AUTO
                        ? opened.body().cloudEventIdentity()
                        : null);
    }

    /** Throws if the message would escape deduplication only because it spells the key's attribute differently. */
    private void checkSpelling(DeduplicationKey key, String eventKey) {
        if (key.type() != DeduplicationKey.Type.ATTRIBUTE
                || message.attributes().containsKey(key.name())) {
            return;
        }
        for (String name : message.attributes().keySet()) {
            if (NearMiss.normalize(name).equals(NearMiss.normalize(key.name()))) {
                String option = "policy." + (key.ofEvent() ? "events." + eventKey + "." : "") + "deduplication.key";
                throw new UnreadableException("A repeat would not be recognized: attribute " + key.name()
                        + " is absent, but attribute " + name + " exists; fix the "
                        + target.or(" and edit this message. If all messages have that spelling, set " + option
                                + " to attribute:" + name + " instead"));
            }
        }
    }

    /**
     * Adds the event key, tenant and correlation values that can still be read from an unreadable message, so that the
     * message can still be found and ordered by its correlation key.
     */
    private ReadResult.Unreadable withKeys(ReadResult.Unreadable unreadable) {
        List<Detection> sources = sourcesOfKeys();
        String key = firstReadable(sources, Detection::eventKey).orElse(null);
        String tenantId = firstReadable(sources, source -> Strings.nullToEmpty(source.tenantId()))
                .orElse(null);
        if (key == null) {
            return new ReadResult.Unreadable(unreadable.problem(), orImplied(tenantId), null);
        }
        // Read no correlation key if the tenant is unknown: the key could match another tenant's instance.
        EventDefinitions.Known definition = tenantId == null
                ? null
                : ifReadable(() -> definitions.find(channel, key, tenantId)).orElse(null);
        List<EventPayloadInstance> keys = new ArrayList<>();
        if (definition != null) {
            for (EventPayload field : definition.model().getCorrelationParameters()) {
                firstReadable(sources, source -> readAlone(field, source, definition, tenantId))
                        .ifPresent(keys::add);
            }
        }
        EventInstance event = EventOfChannelTenant.unlessNamed(
                new EventInstanceImpl(key, keys, Strings.nullToEmpty(tenantId)), channel);
        MetadataFields metadata = new MetadataFields(definitions, config, message);
        return new ReadResult.Unreadable(
                unreadable.problem(),
                orImplied(tenantId),
                definition == null
                        ? event
                        : ifReadable(() -> metadata.addTo(event)).orElse(event));
    }

    /** Returns the ways to decode an unreadable message that may still reveal its keys, the best first. */
    private List<Detection> sourcesOfKeys() {
        List<Detection> sources = new ArrayList<>();
        Detection decoded = opened;
        // The default values of unset Protobuf fields must not become keys.
        if (decoded != null
                && ifReadable(() -> !decoded.body().hasOnlyDefaults()).orElse(false)) {
            sources.add(decoded);
        }
        // A body in the JSON encoding of Avro or Protobuf is still JSON if it violates its schema.
        if (channel.schema() != null) {
            ifReadable(() -> Decoder.json(pipeline()::deserialize)
                            .open(message.body(), message.attributes(), config.readingLimits()))
                    .ifPresent(json -> sources.add(detection(new LazyEvent(message), json)));
        }
        sources.add(detection(new LazyEvent(message), Body.unopened()));
        return sources;
    }

    /** Reads one field in isolation, so that an invalid value in another field does not prevent reading it. */
    private @Nullable EventPayloadInstance readAlone(
            EventPayload field, Detection source, EventDefinitions.Known definition, @Nullable String tenantId) {
        EventModel alone = withOnly(definition.model(), List.of(field));
        return readFields(source, alone, definition, tenantId).payload().stream()
                .filter(found -> found.getDefinitionName().equals(field.getName()))
                .findFirst()
                .orElse(null);
    }

    private static <T> Optional<T> firstReadable(List<Detection> sources, Function<Detection, @Nullable T> step) {
        for (Detection source : sources) {
            Optional<T> found = ifReadable(() -> step.apply(source));
            if (found.isPresent()) {
                return found;
            }
        }
        return Optional.empty();
    }
}
