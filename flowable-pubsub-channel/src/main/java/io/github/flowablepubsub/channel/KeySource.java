package io.github.flowablepubsub.channel;

import io.github.flowablepubsub.Internal;

/**
 * Where a message's order key comes from: the parsed value of {@code policy.order}.
 *
 * @param name the name of the correlation parameter; empty for the other types
 */
@Internal
public record KeySource(Type type, String name) {

    public enum Type {
        NONE,
        CORRELATION_KEY,
        ORDERING_KEY,
        PARAMETER
    }

    /** Parses an option's value that {@link PropertyCheck} has accepted. */
    public static KeySource parse(String option) {
        int colon = option.indexOf(':');
        Type type =
                switch (colon < 0 ? option : option.substring(0, colon)) {
                    case "none" -> Type.NONE;
                    case "correlationKey", "strict" -> Type.CORRELATION_KEY;
                    case "orderingKey" -> Type.ORDERING_KEY;
                    case "parameter" -> Type.PARAMETER;
                    default -> throw new IllegalArgumentException("Unknown source of a key: " + option);
                };
        return new KeySource(type, colon < 0 ? "" : option.substring(colon + 1));
    }
}
