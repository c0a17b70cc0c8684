package io.github.flowablepubsub.channel;

import com.google.common.base.Splitter;
import io.github.flowablepubsub.Internal;
import java.util.Collection;
import java.util.List;
import org.flowable.eventregistry.model.EventPayload;

/**
 * What identifies an event: the parsed value of {@code deduplication.key}.
 *
 * @param name the attribute's name, or the names of the fields as they are written; empty for the other types
 * @param ofEvent whether {@code policy.events} has set this key in place of another one of the channel
 */
@Internal
public record DeduplicationKey(Type type, String name, boolean ofEvent) {

    public enum Type {
        /** The event id that the publisher has set, if there is one. */
        AUTO,
        NONE,
        CONTENT,
        CORRELATION_KEY,
        ATTRIBUTE,
        PAYLOAD
    }

    /** Parses a value that {@link PropertyCheck} has accepted. */
    public static DeduplicationKey parse(String option, boolean ofEvent) {
        int colon = option.indexOf(':');
        Type type =
                switch (colon < 0 ? option : option.substring(0, colon)) {
                    case "auto" -> Type.AUTO;
                    case "none" -> Type.NONE;
                    case "content" -> Type.CONTENT;
                    case "correlationKey" -> Type.CORRELATION_KEY;
                    case "attribute" -> Type.ATTRIBUTE;
                    case "payload" -> Type.PAYLOAD;
                    default -> throw new IllegalArgumentException("Unknown deduplication key: " + option);
                };
        return new DeduplicationKey(type, colon < 0 ? "" : option.substring(colon + 1), ofEvent);
    }

    /** Returns whether each message is expected to have this key. With {@code auto}, a repeat may have none. */
    public boolean isNamed() {
        return type != Type.AUTO && type != Type.NONE;
    }

    /**
     * Returns the names of the fields that form the key, sorted; empty unless the type is {@code PAYLOAD}. Commas
     * separate them, unless the event declares one field with that whole name.
     */
    public List<String> fields(Collection<EventPayload> declared) {
        if (type != Type.PAYLOAD) {
            return List.of();
        }
        List<String> names = Splitter.on(',')
                .trimResults()
                .omitEmptyStrings()
                .splitToStream(name)
                .distinct()
                .sorted()
                .toList();
        return names.isEmpty() || declares(declared, name) ? List.of(name) : names;
    }

    /** Returns those of the key's {@link #fields} that an event does not declare. */
    public List<String> undeclared(Collection<EventPayload> declared) {
        return fields(declared).stream()
                .filter(field -> !declares(declared, field))
                .toList();
    }

    /** Returns whether an event with these fields can have this key. */
    public boolean appliesTo(Collection<EventPayload> declared) {
        return type == Type.CORRELATION_KEY
                ? declared.stream().anyMatch(EventPayload::isCorrelationParameter)
                : undeclared(declared).isEmpty();
    }

    private static boolean declares(Collection<EventPayload> declared, String name) {
        return declared.stream().anyMatch(field -> name.equals(field.getName()));
    }
}
