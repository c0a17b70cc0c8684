package io.github.flowablepubsub.reading;

import com.google.common.base.Splitter;
import com.google.common.collect.Iterables;
import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import com.google.gson.stream.JsonReader;
import io.github.flowablepubsub.Internal;
import java.io.IOException;
import java.io.StringReader;
import java.math.BigDecimal;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.flowable.eventregistry.model.EventPayload;

/** Writes a JSON body and attributes, with each value where a channel would read it. */
@Internal
public final class JsonMessageWriter {
    private static final Gson GSON =
            new GsonBuilder().disableHtmlEscaping().setPrettyPrinting().create();

    private final JsonObject body = new JsonObject();
    private final Map<String, String> attributes = new TreeMap<>();

    /**
     * Writes a field. Text that does not fit its type is written as text, so that the channel reports the type error
     * when it reads the message.
     *
     * @throws IllegalArgumentException if the text of a {@code json} field is not JSON, or a whole number has
     *     more than digits: a person may mean 1000 by {@code 1.000}
     */
    public void field(Mapping mapping, EventPayload field, String text) {
        Source first = mapping.firstSource(field, false);
        if (first.location() == null) {
            text(first, text);
        } else {
            put(first.location(), typed(field, text));
        }
    }

    public void text(Source source, String text) {
        if (source.attribute() != null) {
            attribute(source.attribute(), text);
        } else if (source.location() != null) {
            text(source.location(), text);
        }
    }

    public void attribute(String name, String text) {
        attributes.put(name, text);
    }

    public void text(Location location, String text) {
        put(location, new JsonPrimitive(text));
    }

    private void put(Location location, JsonElement value) {
        List<String> steps = Splitter.on('/')
                .splitToStream(location.pointer())
                .skip(1)
                .map(step -> step.replace("~1", "/").replace("~0", "~"))
                .toList();
        if (steps.isEmpty()) {
            return;
        }
        JsonObject parent = body;
        for (String step : steps.subList(0, steps.size() - 1)) {
            if (!(parent.get(step) instanceof JsonObject)) {
                parent.add(step, new JsonObject());
            }
            parent = parent.getAsJsonObject(step);
        }
        parent.add(Iterables.getLast(steps), value);
    }

    private static JsonElement typed(EventPayload field, String text) {
        if ("json".equals(field.getType())) {
            return parse(field, text);
        } else if (("integer".equals(field.getType()) || "long".equals(field.getType()))
                && !text.matches("[+-]?\\d+")) {
            throw new IllegalArgumentException(
                    "The field " + field.getName() + " must be a whole number without separators, such as 1000");
        }
        Object exact = FieldTypes.isStandard(field.getType()) ? FieldTypes.exact(field.getType(), text) : null;
        if (exact instanceof Number) {
            return new JsonPrimitive(new BigDecimal(text.strip()));
        }
        return exact instanceof Boolean truth ? new JsonPrimitive(truth) : new JsonPrimitive(text);
    }

    private static JsonElement parse(EventPayload field, String text) {
        try {
            JsonReader reader = new JsonReader(new StringReader(text));
            JsonElement value = GSON.getAdapter(JsonElement.class).read(reader);
            var unused = reader.peek(); // fails if more text follows
            return value;
        } catch (IOException e) {
            throw new IllegalArgumentException(
                    "The field " + field.getName() + " must be JSON, such as {\"a\": 1}, [1, 2] or \"text\"", e);
        }
    }

    public String body() {
        return GSON.toJson(body);
    }

    public Map<String, String> attributes() {
        return attributes;
    }
}
