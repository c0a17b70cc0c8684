package io.github.flowablepubsub.reading;

import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A value as the message has it.
 *
 * @param text exactly as sent; null for null and for structures
 * @param json builds what a field of type {@code json} gets
 */
record Value(Kind kind, @Nullable String text, Supplier<Object> json) {
    static Value ofAttribute(String text) {
        return new Value(Kind.TEXT, text, () -> text);
    }
}
