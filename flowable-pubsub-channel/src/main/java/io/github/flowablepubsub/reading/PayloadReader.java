package io.github.flowablepubsub.reading;

import com.google.common.collect.ImmutableMap;
import com.google.common.collect.Iterables;
import io.github.flowablepubsub.Internal;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.flowable.eventregistry.api.runtime.EventPayloadInstance;
import org.flowable.eventregistry.impl.runtime.EventPayloadInstanceImpl;
import org.flowable.eventregistry.model.EventModel;
import org.flowable.eventregistry.model.EventPayload;
import org.jspecify.annotations.Nullable;

/** Reads the fields of one event from the attributes and the body of one message. */
@Internal
public final class PayloadReader {
    private static final int MAX_DIAGNOSED = 3;

    /** JSON null, or the start of an object, array or string. Other text, such as {@code 007} or {@code 4711}, stays text. */
    private static final Pattern EMBEDDED_JSON = Pattern.compile("null$|\\s*+[{\\[\"]");

    private final EventModel event;
    private final Mapping mapping;
    private final Body body;
    private final Map<String, String> attributes;
    private final Map<String, EventPayloadInstance> payload = new HashMap<>();
    private long embeddedTokens;

    public PayloadReader(EventModel event, Mapping mapping, Body body, Map<String, String> attributes) {
        this.event = event;
        this.mapping = mapping;
        this.body = body;
        this.attributes = attributes;
    }

    /**
     * Reads the selected fields from the attributes. Call it before {@link #readBody}, because an attribute takes
     * precedence.
     */
    public void readAttributes(Predicate<EventPayload> which) {
        for (EventPayload field : missing(which)) {
            String name = mapping.attribute(field, body instanceof RawBody);
            String text = name == null ? null : attributes.get(name);
            if (text != null) {
                put(asHeader(field), FieldTypes.read(event.getKey(), field, shaped(field, Value.ofAttribute(text))));
            }
        }
    }

    /**
     * Marks a field that was read from an attribute as a header, so that deduplication compares it to tell a duplicate
     * from a conflict.
     */
    private static EventPayload asHeader(EventPayload field) {
        if (field.isHeader()) {
            return field;
        }
        EventPayload header = EventPayload.header(field.getName(), field.getType());
        header.setCorrelationParameter(field.isCorrelationParameter());
        return header;
    }

    /** Reads the selected fields that have no value yet from the body. */
    public void readBody(Predicate<EventPayload> which, @Nullable ValueTransformer transformer) {
        Map<EventPayload, Location> wanted = new LinkedHashMap<>();
        for (EventPayload field : missing(which)) {
            Location location = mapping.location(field);
            if (field.isFullPayload() && !mapping.moves(field)) {
                put(field, body instanceof RawBody raw && "bytes".equals(field.getType()) ? raw.bytes() : body.whole());
            } else if (location != null) {
                wanted.put(field, location);
            }
        }
        if (wanted.isEmpty()) {
            body.validate();
            return;
        }
        Map<Location, Value> found = body.find(wanted.values());
        wanted.forEach((field, location) -> {
            Value value = found.get(location);
            if (value != null && transformer != null && body instanceof TreeBody) {
                put(field, transformer.read(event.getKey(), field, shaped(field, value)));
            } else if (value != null) {
                put(field, FieldTypes.read(event.getKey(), field, shaped(field, value)));
            }
        });
    }

    private Value shaped(EventPayload field, Value value) {
        if (value.number() != null && FieldTypes.isNumber(field.getType())) {
            return value.number();
        }
        Value parsed = "json".equals(field.getType()) ? withEmbeddedJson(value) : value;
        return mapping.isList(field) ? parsed.asList() : parsed;
    }

    /** Parses the text of an XML element or an attribute if it is JSON, which is how a {@code json} field is sent there. */
    private Value withEmbeddedJson(Value value) {
        String text = value.text();
        if (text == null
                || !EMBEDDED_JSON.matcher(text).lookingAt()
                || !(value.json().get() instanceof String)) {
            return value;
        }
        JsonSource json = JsonSource.of(text);
        TreeVisitor counter = new TreeVisitor(body.limits());
        if (!json.isValid(counter)) {
            return value;
        }
        embeddedTokens += counter.tokens();
        body.limits().checkTreeTokens(embeddedTokens);
        return new TreeBody(json, body.limits()).find(List.of(TreeBody.TOP)).getOrDefault(TreeBody.TOP, value);
    }

    /** Adds what an application's extractor has found. */
    public void add(EventPayloadInstance field) {
        payload.put(field.getDefinitionName(), field);
    }

    private void put(EventPayload field, @Nullable Object value) {
        add(new EventPayloadInstanceImpl(field, value));
    }

    /** Returns the fields that were found, and an empty array for each list that was not, in the order of the event definition. */
    public List<EventPayloadInstance> payload() {
        Map<String, EventPayloadInstance> rest = new LinkedHashMap<>(payload);
        List<EventPayloadInstance> ordered = new ArrayList<>();
        for (EventPayload field : event.getPayload()) {
            EventPayloadInstance found = rest.remove(field.getName());
            if (found != null) {
                ordered.add(found);
            } else if (mapping.isList(field)) {
                ordered.add(new EventPayloadInstanceImpl(field, FlowableJson.array()));
            }
        }
        ordered.addAll(rest.values());
        return ordered;
    }

    /** Returns the selected fields that have not been found so far. */
    public List<EventPayload> missing(Predicate<EventPayload> which) {
        return event.getPayload().stream()
                .filter(field -> !payload.containsKey(field.getName()) && which.test(field))
                .toList();
    }

    /**
     * Explains missing fields where that suggests a wrong mapping: the body has none of its fields, or a correlation
     * parameter is somewhere else.
     *
     * @param expected the fields that the message itself should have
     * @return cause and fix without values, by field; empty when there is nothing to report
     * @throws UnreadableException if the body is not an object with fields
     */
    public Map<String, String> diagnose(Predicate<EventPayload> expected) {
        Set<EventPayload> missing = new LinkedHashSet<>(missing(expected));
        if (missing.isEmpty()) {
            return Map.of();
        }
        List<EventPayload> ofBody =
                event.getPayload().stream().filter(expected.and(this::isOfBody)).toList();
        List<EventPayload> byName = ofBody.stream()
                .filter(field -> !mapping.fields().containsKey(field.getName()))
                .toList();
        boolean noneByName = !byName.isEmpty() && missing.containsAll(byName);
        boolean none = !ofBody.isEmpty() && missing.containsAll(ofBody);
        if (none || (noneByName && !mapping.root().isEmpty())) {
            body.requireObject(noneByName ? mapping.root() : "");
        }
        List<EventPayload> suspects = missing.stream()
                .filter(field -> field.isCorrelationParameter() || ((none || noneByName) && isOfBody(field)))
                .toList();
        boolean noKey =
                !event.getCorrelationParameters().isEmpty() && missing.containsAll(event.getCorrelationParameters());
        Map<String, String> hints =
                missingFields().describe(suspects, field -> (none || noKey) && !mapping.isList(field));
        return ImmutableMap.copyOf(Iterables.limit(hints.entrySet(), MAX_DIAGNOSED));
    }

    /**
     * Explains each of the selected fields that was not found, by field. A list may be empty, so it is reported only if
     * the message has something like it.
     */
    public Map<String, String> explainMissing(Predicate<EventPayload> which) {
        return missingFields().describe(missing(which), field -> !mapping.isList(field));
    }

    private MissingFields missingFields() {
        return new MissingFields(mapping, body, attributes.keySet(), payload.keySet());
    }

    /** Explains values that may not be what the publisher means, without quoting them. Each key deserves one warning. */
    public Map<String, String> suspectValues() {
        Map<String, String> hints = new LinkedHashMap<>();
        for (EventPayload field : event.getPayload()) {
            EventPayloadInstance found = payload.get(field.getName());
            SuspectValues.describe(
                    field, found == null ? null : found.getValue(), mapping.location(field), body, hints);
        }
        return hints;
    }

    private boolean isOfBody(EventPayload field) {
        return mapping.fields().containsKey(field.getName()) ? mapping.location(field) != null : !field.isNotForBody();
    }
}
