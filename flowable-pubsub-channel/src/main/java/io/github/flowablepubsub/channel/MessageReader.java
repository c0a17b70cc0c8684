package io.github.flowablepubsub.channel;

import com.google.common.base.Strings;
import com.google.common.base.Utf8;
import io.github.flowablepubsub.inbox.DatabaseFailures;
import io.github.flowablepubsub.inbox.Incoming;
import io.github.flowablepubsub.inbox.Keys;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.xml.XMLConstants;
import javax.xml.parsers.DocumentBuilder;
import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.parsers.ParserConfigurationException;
import org.flowable.common.engine.api.FlowableException;
import org.flowable.common.engine.api.FlowableIllegalArgumentException;
import org.flowable.eventregistry.api.EventRegistryEvent;
import org.flowable.eventregistry.api.FlowableEventInfo;
import org.flowable.eventregistry.api.InboundEvent;
import org.flowable.eventregistry.api.InboundEventFilter;
import org.flowable.eventregistry.api.InboundEventTenantDetector;
import org.flowable.eventregistry.api.runtime.EventInstance;
import org.flowable.eventregistry.api.runtime.EventPayloadInstance;
import org.flowable.eventregistry.impl.FlowableEventInfoImpl;
import org.flowable.eventregistry.impl.pipeline.DefaultInboundEventProcessingPipeline;
import org.flowable.eventregistry.impl.runtime.EventInstanceImpl;
import org.flowable.eventregistry.impl.runtime.EventPayloadInstanceImpl;
import org.flowable.eventregistry.model.EventModel;
import org.flowable.eventregistry.model.EventPayload;
import org.jspecify.annotations.Nullable;
import org.w3c.dom.Document;
import org.xml.sax.SAXException;
import org.xml.sax.helpers.DefaultHandler;

/** Makes events of messages, in the steps of Flowable's inbound pipeline and with the parts that the channel's file names. */
public record MessageReader(EventDefinitions definitions, DelegateExpressions beans) {

    private static final int MAX_ERROR = 1000;

    /** More than this the DOM's own methods, which call themselves, may not survive. */
    private static final String MAX_XML_DEPTH = "500";

    /** The client library has it among the attributes; publishers can't set such a name. */
    private static final String DELIVERY_ATTEMPT = "googclient_deliveryattempt";

    /**
     * A message as Flowable's pipeline sees it. Attributes are headers; the body is text where it is valid UTF-8, else bytes.
     * The components are named as {@link InboundEvent}'s methods.
     */
    private record Event(Object getRawEvent, Object getBody, Map<String, Object> getHeaders) implements InboundEvent {

        /** Never the payload: Flowable logs events. */
        @Override
        public String toString() {
            return "Pub/Sub message with attributes " + getHeaders.keySet();
        }
    }

    /** What is read from now on is read with the definitions that are deployed now. */
    public void refresh() {
        definitions.refresh();
    }

    /**
     * Reads a message. A bad message is a normal result, not an exception.
     *
     * @throws RuntimeException when the database failed: nothing is known about the message then
     */
    public Reading read(RegisteredChannel channel, Incoming message) {
        return read(channel, message, eventKey -> {});
    }

    /**
     * Reads a message, and reports the verdict of the channel's filter.
     *
     * @param retained gets the event key as soon as the filter has passed the message; not called without a filter
     */
    public Reading read(RegisteredChannel channel, Incoming message, Consumer<String> retained) {
        return readSafely(channel, message, retained);
    }

    /** Reads a message that has passed the channel's filter before, without asking the filter again. */
    public Reading readUnfiltered(RegisteredChannel channel, Incoming message) {
        return readSafely(channel, message, null);
    }

    private Reading readSafely(RegisteredChannel channel, Incoming message, @Nullable Consumer<String> retained) {
        try {
            byte[] body = message.body();
            Event event = new Event(
                    body,
                    Utf8.isWellFormed(body) ? new String(body, StandardCharsets.UTF_8) : body,
                    Collections.unmodifiableMap(message.attributes()));
            if (channel.config().pipelineDelegateExpression() == null
                    && channel.pipeline() instanceof DefaultInboundEventProcessingPipeline<?> pipeline) {
                return read(pipeline, channel, event, message, retained);
            }
            return events(channel.pipeline().run(channel.model(), event), channel, message);
        } catch (RuntimeException | StackOverflowError e) {
            if (DatabaseFailures.isDatabasesFault(e)) {
                throw e;
            }
            // Parsers quote the message's content only where Flowable configures it.
            String causes = Stream.iterate(e, Objects::nonNull, Throwable::getCause)
                    .limit(5)
                    .map(cause -> cause.getClass().getSimpleName() + ": " + cause.getMessage())
                    .collect(Collectors.joining(", caused by "));
            return new Reading.Unreadable(Keys.text(causes, MAX_ERROR));
        }
    }

    /** Not by the pipeline's {@code run}: it would ask the database each time, and read wrong values as 0. */
    private <T> Reading read(
            DefaultInboundEventProcessingPipeline<T> pipeline,
            RegisteredChannel channel,
            Event event,
            Incoming message,
            @Nullable Consumer<String> retained) {
        ChannelConfig config = channel.config();
        FlowableEventInfo<T> info =
                new FlowableEventInfoImpl<>(event, parse(pipeline, config, event.getBody()), channel.model());
        String key = eventKey(pipeline, config.eventKeyAttribute(), info);
        if (retained != null && config.eventFilterDelegateExpression() != null) {
            @SuppressWarnings("unchecked")
            InboundEventFilter<T> filter =
                    beans.find(config.key(), config.eventFilterDelegateExpression(), InboundEventFilter.class);
            if (!filter.retain(key, info)) {
                return new Reading.Filtered();
            }
            retained.accept(key);
        }
        InboundEventTenantDetector<T> tenants = pipeline.getInboundEventTenantDetector();
        String tenantId = tenants == null ? "" : tenants.detectTenantId(info);
        if (Strings.isNullOrEmpty(tenantId) && config.findsTenantInBody()) {
            throw new FlowableIllegalArgumentException(
                    "No tenant was found; without one, all tenants would get the message");
        }
        EventDefinitions.Known definition = definitions.find(key, tenantId);
        if (definition == null) {
            return new Reading.UnknownEvent(key);
        }
        boolean ownExtractor = config.payloadExtractorDelegateExpression() != null;
        EventInstance instance = new EventInstanceImpl(
                definition.model().getKey(),
                PayloadReader.read(pipeline, info, definition, tenantId, ownExtractor),
                tenantId);
        return events(pipeline.transform(instance), channel, message);
    }

    @SuppressWarnings("unchecked") // a pipeline for XML has documents
    private static <T> T parse(DefaultInboundEventProcessingPipeline<T> pipeline, ChannelConfig channel, Object body) {
        if (channel.deserializerDelegateExpression() != null) {
            return pipeline.deserialize(body);
        } else if (channel.deserializerType().equals("xml")) {
            return (T)
                    xml(body instanceof byte[] bytes ? bytes : body.toString().getBytes(StandardCharsets.UTF_8));
        } else if (body instanceof String text) {
            return pipeline.deserialize(text.isEmpty() ? "{}" : text); // attributes without a body are legal
        }
        throw new FlowableIllegalArgumentException("The body is not valid UTF-8 text, which JSON must be");
    }

    /**
     * Parses XML that strangers have written with the JDK's own parser. Flowable 7.2 reads the files and calls the hosts that a message
     * names; without document types XML can name none, nor grow.
     */
    private static Document xml(byte[] body) {
        try {
            DocumentBuilderFactory factory = DocumentBuilderFactory.newDefaultInstance();
            factory.setFeature(XMLConstants.FEATURE_SECURE_PROCESSING, true);
            factory.setFeature("http://apache.org/xml/features/disallow-doctype-decl", true);
            factory.setAttribute("http://www.oracle.com/xml/jaxp/properties/maxElementDepth", MAX_XML_DEPTH);
            DocumentBuilder parser = factory.newDocumentBuilder();
            parser.setErrorHandler(new DefaultHandler()); // the default one prints
            return parser.parse(new ByteArrayInputStream(body));
        } catch (IOException | SAXException | ParserConfigurationException e) {
            throw new FlowableIllegalArgumentException("The body can't be read as XML", e);
        }
    }

    /** Finds the event key in the attribute that the channel names, else as Flowable does. */
    private static <T> String eventKey(
            DefaultInboundEventProcessingPipeline<T> pipeline,
            @Nullable String attribute,
            FlowableEventInfo<T> message) {
        Object named = attribute == null ? null : message.getHeaders().get(attribute);
        String key = named != null ? named.toString() : pipeline.detectEventDefinitionKey(message);
        if (key == null || key.isBlank() || key.equals("null")) { // what Flowable 7.2 makes of JSON null
            throw new FlowableIllegalArgumentException("No event key was found in the message");
        }
        // PostgreSQL refuses to look for a NUL character, and with it the whole transaction.
        if (!Keys.column(key).equals(key)) {
            throw new FlowableIllegalArgumentException("The event key of the message has " + key.length()
                    + " characters, or ones that no event definition's key can have");
        }
        return key;
    }

    private Reading events(Collection<EventRegistryEvent> events, RegisteredChannel channel, Incoming message) {
        return events.isEmpty()
                ? new Reading.Filtered()
                : new Reading.Events(events.stream()
                        .map(event -> withMetadata((EventInstance) event.getEventObject(), channel.config(), message))
                        .toList());
    }

    /**
     * Adds what Pub/Sub says about the message, in the payload fields that the channel names, as Flowable's Kafka channel does with topic,
     * partition and offset. Behind the pipeline, so that it is there with every pipeline of the app. A field that the definition does not
     * have is left out; one that the pipeline has is replaced.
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
        values.remove(null); // what the channel does not name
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

    /** In the type of its field; a publish time is text in ISO 8601, or a long of milliseconds since 1970. */
    private static @Nullable Object metadata(String type, Object value) {
        return value instanceof Instant time && type.equals("long")
                ? time.toEpochMilli()
                : PayloadReader.exact(type, value.toString());
    }

    /**
     * The message with the body that it refers to; the same message where its channel has no {@link ClaimCheck}.
     *
     * @throws FlowableException when it can't be had now
     */
    public Incoming withBody(RegisteredChannel channel, Incoming message) {
        String expression = channel.config().claimCheckDelegateExpression();
        if (expression == null) {
            return message;
        }
        try {
            byte[] body = beans.find(channel.id().key(), expression, ClaimCheck.class)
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
