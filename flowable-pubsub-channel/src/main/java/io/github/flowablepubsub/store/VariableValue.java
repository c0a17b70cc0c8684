package io.github.flowablepubsub.store;

import io.github.flowablepubsub.Internal;
import org.jspecify.annotations.Nullable;

/**
 * A value as the engine's variable table stores it. Types are significant: the text 4711 is not the number 4711, and an
 * integer is not a long.
 *
 * @param type the name of the engine's variable type
 * @param text the value of a {@code string}
 * @param number the value of an {@code integer}, {@code long} or {@code boolean} (1 is true)
 * @param decimal the value of a {@code double}
 */
@Internal
public record VariableValue(String type, @Nullable String text, @Nullable Long number, @Nullable Double decimal) {

    /**
     * The longest comparable string. The engine stores longer ones outside the variable table, where queries can't
     * match them.
     */
    public static final int MAX_TEXT = 4000;

    /** Converts a Java value; returns null if a variable with this value can't be compared in the database. */
    public static @Nullable VariableValue of(Object value) {
        if (value instanceof String text) {
            return text.length() > MAX_TEXT ? null : new VariableValue("string", text, null, null);
        } else if (value instanceof Integer number) {
            return new VariableValue("integer", null, number.longValue(), null);
        } else if (value instanceof Long number) {
            return new VariableValue("long", null, number, null);
        } else if (value instanceof Boolean flag) {
            return new VariableValue("boolean", null, flag ? 1L : 0L, null);
        } else if (value instanceof Double decimal) {
            return new VariableValue("double", null, null, decimal);
        }
        return null;
    }

    @Override
    public String toString() {
        return type + ":"
                + switch (type) {
                    case "string" -> text;
                    case "double" -> decimal;
                    default -> number;
                };
    }
}
