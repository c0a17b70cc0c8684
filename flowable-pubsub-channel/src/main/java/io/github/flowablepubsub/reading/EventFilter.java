package io.github.flowablepubsub.reading;

import io.github.flowablepubsub.Internal;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Applies a channel's {@code eventFilter} to one message. */
@Internal
public record EventFilter(List<Condition> conditions, Body body, Map<String, String> attributes) {

    /**
     * What a message must have.
     *
     * @param path a {@linkplain Source#of path} that must have a value
     * @param in the texts of which the value must be one; null for any value
     */
    public record Condition(String path, @Nullable List<String> in) {}

    /**
     * Returns the first condition that the message fails, in words and without its value; null if it meets all.
     *
     * @param binaryMode whether the paths are those of a CloudEvents envelope, and the message is in binary mode
     * @param next what will be read if the message passes, which is looked up in the same pass
     * @throws UnreadableException if the message would be filtered, but its body can't be parsed
     */
    public @Nullable String rejection(boolean binaryMode, Collection<Location> next) {
        Function<Condition, List<Source>> sources = condition ->
                binaryMode ? CloudEvents.inBinaryMode(condition.path()) : List.of(Source.of(condition.path()));
        Map<Location, Value> inBody = find(
                conditions.stream()
                        .flatMap(condition -> sources.apply(condition).stream())
                        .map(Source::location)
                        .filter(Objects::nonNull)
                        .toList(),
                next);
        for (Condition condition : conditions) {
            Value value = sources.apply(condition).stream()
                    .map(source -> source.value(attributes, inBody))
                    .filter(found -> found != null && found.kind() != Kind.NULL)
                    .findFirst()
                    .orElse(null);
            if (value == null || !isIn(value, condition.in())) {
                body.validate();
                return condition.path() + (value == null ? " has no value" : " is none of " + condition.in());
            }
        }
        return null;
    }

    private Map<Location, Value> find(List<Location> locations, Collection<Location> next) {
        if (locations.isEmpty()) {
            return Map.of();
        } else if (!body.hasPaths()) {
            throw new UnreadableException("eventFilter can't look into what the deserializer returns; return a JSON or"
                    + " XML tree, or filter by attribute:NAME");
        }
        List<Location> all = new ArrayList<>(locations);
        all.addAll(next);
        body.prefetch(all);
        return body.find(locations);
    }

    private static boolean isIn(Value value, @Nullable List<String> texts) {
        String text = value.text();
        // The whitespace around the text of an XML element is usually indentation.
        return texts == null
                || (text != null
                        && (texts.contains(text) || (value.kind() == Kind.XML_TEXT && texts.contains(text.strip()))));
    }
}
