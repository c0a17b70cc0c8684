package io.github.flowablepubsub.reading;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.math.BigInteger;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Recognises the special values that Debezium sends instead of a column's plain value: the placeholder for an unchanged
 * value, infinite timestamps, and decimals in Base64.
 */
final class DebeziumValues {

    static final String DECIMAL_MODE = "decimal.handling.mode";
    private static final String UNAVAILABLE = "__debezium_unavailable_value";

    static final String PLACEHOLDER_AND_FIX = "Debezium's " + UNAVAILABLE + " in place of a large value that the update"
            + " has not changed. For later messages, set the table's REPLICA IDENTITY to FULL";

    /**
     * Debezium's placeholder for an unchanged column value: as text, in Base64 for a binary column, as the item of a
     * {@code uuid[]} column, and as the JSON of an {@code hstore} column.
     */
    private static final Set<String> PLACEHOLDERS = Set.of(
            UNAVAILABLE,
            Base64.getEncoder().encodeToString(UNAVAILABLE.getBytes(UTF_8)),
            UUID.nameUUIDFromBytes(UNAVAILABLE.getBytes(UTF_8)).toString(),
            "{\"" + UNAVAILABLE + "\":\"" + UNAVAILABLE + "\"}");

    /** The placeholder in an {@code int[]} or {@code bigint[]} column: an array of its bytes. */
    private static final Object PLACEHOLDER_BYTES = FlowableJson.parse(Arrays.toString(UNAVAILABLE.getBytes(UTF_8)));

    /** The numbers that stand for PostgreSQL's infinite timestamps and dates. */
    private static final Set<String> INFINITE_NUMBERS =
            Set.of("9223372036825200000", "-9223372036832400000", "-2147472692", "-2147472691");

    private static final String INFINITY_FIX = "to accept it, declare the field as string";

    /** Matches an infinite timestamp as text, or as the date that one of {@link #INFINITE_NUMBERS} is decoded to. */
    private static final Pattern INFINITE_TEXT = Pattern.compile("(?i)-?infinity|[-+]\\d{6,}-\\d\\d-\\d\\d(T.*)?");

    /**
     * Matches Base64 of up to 18 bytes, except text of only digits or only lower-case letters, which is more likely a
     * number or a word.
     */
    private static final Pattern SHORT_BASE64 =
            Pattern.compile("(?![0-9]+$|[a-z]+$)(?:[A-Za-z0-9+/]{4}){0,5}[A-Za-z0-9+/]{2}[A-Za-z0-9+/=]{2}");

    /** Matches padded Base64 of up to 14 bytes, which leaves out binary UUIDs and hashes. */
    private static final Pattern PADDED_BASE64 =
            Pattern.compile("(?:[A-Za-z0-9+/]{4}){0,4}[A-Za-z0-9+/]{2}[A-Za-z0-9+/=]=");

    /** Matches the part of a JSON pointer that leads from a change event into one of its rows. */
    private static final Pattern INTO_ROW = Pattern.compile("/(after|before)(/.*)?$");

    /** The paths at which a Debezium change event holds the database row before and after the change. */
    private static final List<String> ROWS = List.of("/after", "/before", "/payload/after", "/payload/before");

    private DebeziumValues() {}

    /** Returns whether a field's value contains Debezium's placeholder for a column that an update has not changed. */
    static boolean hasPlaceholder(Object value) {
        Predicate<Object> placeholder = node -> PLACEHOLDER_BYTES.equals(node)
                || (FlowableJson.unquoted(node) instanceof String text && PLACEHOLDERS.contains(text));
        return FlowableJson.isNode(value) ? FlowableJson.anyNode(value, placeholder) : placeholder.test(value);
    }

    /**
     * Checks a value that a process is about to get.
     *
     * @param location where the value was read; null if it is not from the body
     * @throws UnreadableException if the value contains the placeholder or an undecoded decimal, or is a number that
     *     stands for infinity
     */
    static void requireColumnValue(String field, Object value, @Nullable Location location, Body body) {
        if (hasPlaceholder(value)) {
            throw new UnreadableException("Field " + field + " has " + PLACEHOLDER_AND_FIX + ". Edit this message to"
                    + " fill in the column's value. If no process needs it, remove the field from the event instead");
        } else if (value instanceof Number number && isInfinity(number)) {
            throw new UnreadableException(target -> "Field " + field + " has the number that Debezium sends for"
                    + " infinity, which is no real time. Edit this message"
                    + (target.isOperator() ? "" : ", or " + INFINITY_FIX + ", and let the process expect it"));
        } else if (location != null && body instanceof JsonBody json && hasDecimal(value, location, json)) {
            throw new UnreadableException("Field " + field + " has a decimal in Base64, which can't be decoded without"
                    + " a schema. For later messages, set Debezium's " + DECIMAL_MODE + " to string, or"
                    + " binary.handling.mode to hex if the column is binary. Edit this message to fill in the column's"
                    + " value");
        }
    }

    /**
     * Returns whether a row of a change event has a decimal in Base64. Without padding, a decimal can't be told from a
     * word: 39326.75 is sent as {@code PAID}. {@link #mayHaveDecimal} covers that case.
     */
    private static boolean hasDecimal(Object value, Location location, JsonBody body) {
        if (body.hasConnectSchema() || !hasTextInRow(value, location, DebeziumValues::isPaddedInteger)) {
            return false;
        }
        // Other publishers also have a member "after", as for a paging cursor, but no operation beside it.
        String event = INTO_ROW.matcher(location.pointer()).replaceFirst("");
        return !body.find(List.of(Location.at(event + "/op"), Location.at(event + "/payload/op")))
                .isEmpty();
    }

    /** Returns whether text is exactly what Kafka Connect writes for some unscaled decimal, and has padding. */
    private static boolean isPaddedInteger(String text) {
        return PADDED_BASE64.matcher(text).matches()
                && text.equals(Base64.getEncoder()
                        .encodeToString(new BigInteger(Base64.getDecoder().decode(text)).toByteArray()));
    }

    private static boolean isInfinity(Number number) {
        // The bound spares ordinary numbers the conversion.
        return Math.abs(number.doubleValue()) > 2e9
                && Double.isFinite(number.doubleValue())
                && INFINITE_NUMBERS.contains(FieldTypes.plainDigits(number));
    }

    static boolean hasInfinity(Object value, Location location, JsonBody body) {
        Predicate<String> infinite = INFINITE_TEXT.asMatchPredicate();
        if (value instanceof String && INFINITE_NUMBERS.contains(value)) {
            return true;
        }
        return body.hasConnectSchema() ? hasText(value, infinite) : hasTextInRow(value, location, infinite);
    }

    static boolean mayHaveDecimal(Object value, Location location, JsonBody body) {
        return !body.hasConnectSchema() && hasTextInRow(value, location, SHORT_BASE64.asMatchPredicate());
    }

    /**
     * Returns a Debezium-specific hint for a number field with a non-numeric value; null if the value does not look
     * like Debezium's.
     */
    static @Nullable String whyNoNumber(Value value, Location location, JsonBody body) {
        String text = value.text();
        if (text != null && hasPlaceholder(text)) {
            return "The text is " + PLACEHOLDER_AND_FIX;
        } else if (text != null && INFINITE_TEXT.matcher(text).matches()) {
            return "The text stands for infinity; " + INFINITY_FIX;
        }
        // A flattened Debezium change event has no "before" or "after" in its paths. For such a path, only a trailing
        // "=" suggests Base64.
        boolean decimal = (value.kind() == Kind.TEXT && text != null)
                ? SHORT_BASE64.matcher(text).matches() && (isInRow(location) || text.endsWith("="))
                : value.kind() == Kind.OBJECT && FlowableJson.at(value.json().get(), Location.at("/scale")) != null;
        return decimal && !body.hasConnectSchema()
                ? "It may be a decimal in Base64, which can't be decoded without a schema; if so, set Debezium's "
                        + DECIMAL_MODE + " to string"
                : null;
    }

    private static boolean isInRow(Location location) {
        return location.hasStep("after") || location.hasStep("before");
    }

    private static boolean hasTextInRow(Object value, Location location, Predicate<String> matches) {
        if (isInRow(location)) {
            return hasText(value, matches);
        }
        return FlowableJson.isNode(value)
                && ROWS.stream().anyMatch(row -> hasText(FlowableJson.at(value, Location.at(row)), matches));
    }

    private static boolean hasText(@Nullable Object value, Predicate<String> matches) {
        return value instanceof String text
                ? matches.test(text)
                : value != null && FlowableJson.isNode(value) && FlowableJson.anyText(value, matches);
    }
}
