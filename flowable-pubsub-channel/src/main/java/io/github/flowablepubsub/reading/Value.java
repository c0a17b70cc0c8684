package io.github.flowablepubsub.reading;

import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A value as the message has it.
 *
 * @param text exactly as sent; null for null and for structures
 * @param json builds what a field of type {@code json} gets
 * @param list builds what a field in {@code mapping.lists} gets
 * @param number what a number field gets instead, such as the days since 1970 of a date; mostly null
 */
record Value(Kind kind, @Nullable String text, Supplier<Object> json, Supplier<Object> list, @Nullable Value number) {

    Value(Kind kind, @Nullable String text, Supplier<Object> json, Supplier<Object> list) {
        this(kind, text, json, list, null);
    }

    Value(Kind kind, @Nullable String text, Supplier<Object> json) {
        this(kind, text, json, () -> kind == Kind.ARRAY ? json.get() : listOf(kind, json.get()));
    }

    static Value ofAttribute(String text) {
        return new Value(Kind.TEXT, text, () -> text);
    }

    /** Returns whether this is null or blank text, which is how Protobuf and XML may write a field that is not set. */
    boolean isEmpty() {
        return kind == Kind.NULL || (text != null && text.isBlank());
    }

    Value withNumber(Value published) {
        return new Value(kind, text, json, list, published);
    }

    Value asList() {
        return new Value(Kind.ARRAY, null, list);
    }

    private static Object listOf(Kind kind, Object single) {
        Object array = FlowableJson.array();
        if (kind != Kind.NULL) {
            FlowableJson.add(
                    array, null, single instanceof String text ? FlowableJson.scalar(Kind.TEXT, text) : single);
        }
        return array;
    }
}
