package io.github.flowablepubsub.reading;

import com.google.common.collect.Iterables;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A value from a message, before it is converted to the type of an event field.
 *
 * @param text the text exactly as sent; null for a null value, an object or an array
 * @param json builds the value for a field of type {@code json}
 * @param list builds the value for a field that is listed in {@code mapping.lists}
 * @param number the value to use instead if the event field is numeric, such as a date's days since 1970; usually null
 * @param items describes an array or repeated XML elements; null for other values
 */
record Value(
        Kind kind,
        @Nullable String text,
        Supplier<Object> json,
        Supplier<Object> list,
        @Nullable Value number,
        Origin origin,
        @Nullable Items items) {

    /** Where a value comes from. */
    enum Origin {
        SENT,
        /** The schema's default for a field that was not sent. */
        DEFAULT,
        /**
         * The result of an XPath expression that XPath counts as false, such as a failed comparison or a count of 0.
         */
        FALSE_XPATH
    }

    /**
     * A summary of a list, collected without loading the list's items into memory.
     *
     * @param found those of the {@link Location#soughtItems} that the list contains
     */
    record Items(int count, Set<String> found) {}

    Value(Kind kind, @Nullable String text, Supplier<Object> json, Supplier<Object> list) {
        this(kind, text, json, list, null, Origin.SENT, null);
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

    /**
     * Returns the given texts that equal this value or one of its items. The texts must have been requested as {@link
     * Location#soughtItems}.
     */
    List<String> among(Collection<String> texts) {
        return texts.stream().filter(this::isOrHas).toList();
    }

    private boolean isOrHas(String sought) {
        if (items != null) {
            return items.found().contains(sought);
        }
        // The whitespace around the text of an XML element is usually indentation.
        boolean xml = kind == Kind.XML_TEXT || kind == Kind.ELEMENTS;
        return text != null && (sought.equals(text) || (xml && sought.equals(text.strip())));
    }

    Value withNumber(Value published) {
        return new Value(kind, text, json, list, published, origin, items);
    }

    Value with(Origin from, @Nullable Items ofList) {
        return new Value(kind, text, json, list, number, from, ofList);
    }

    Value asList() {
        return new Value(Kind.ARRAY, null, list);
    }

    private static Object listOf(Kind kind, Object single) {
        Object array = FlowableJson.array();
        // An empty body is read as {}, and some publishers write a list without items that way.
        boolean emptyObject =
                kind == Kind.OBJECT && single instanceof Iterable<?> members && Iterables.isEmpty(members);
        if (kind != Kind.NULL && !emptyObject) {
            FlowableJson.add(
                    array, null, single instanceof String text ? FlowableJson.scalar(Kind.TEXT, text) : single);
        }
        return array;
    }
}
