package io.github.flowablepubsub.modelcheck;

import io.github.flowablepubsub.modelcheck.ModelFinding.Severity;
import io.github.flowablepubsub.reading.FieldTypes;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Judges a constant that a model gives to a field of an event. */
final class Constants {

    /** Matches broken expression syntax: <code>{orderId}</code>, {@code $orderId}, {@code $(orderId)}. */
    private static final Pattern BROKEN =
            Pattern.compile("[$#]?\\s*\\{+\\s*[a-z][\\w.]*\\s*}+[$#]?|[$#]\\([a-z][\\w.]*\\)|\\$[a-z][\\w.]*");

    /** Matches the names that people give to an identifier: {@code orderId}, {@code order_no}, {@code order.number}. */
    private static final Pattern NAMES_AN_ID =
            Pattern.compile("([a-z][\\w.]*[._])?(id|key|number|nr|no)|[a-z][\\w.]*(Id|ID|Key|Number|Nr|No)");

    /** Matches those of these names that are also common values, such as the country {@code no} or {@code defaultKey}. */
    private static final Pattern ALSO_A_VALUE = Pattern.compile("id|number|nr|no|.*[kK]ey");

    private Constants() {}

    /**
     * Returns how sure it is that the constant is a variable's name whose <code>${…}</code> was forgotten; empty if nothing
     * suggests it. It is an error if it is the field's own name, has broken expression syntax, or names an identifier
     * where the field holds one.
     */
    static Optional<Severity> forgottenExpression(String field, String value) {
        boolean likeField = letters(value).equals(letters(field));
        boolean namesAnId = NAMES_AN_ID.matcher(value).matches();
        boolean holdsAnId = NAMES_AN_ID.matcher(field).matches();
        if (value.equals(field)
                || BROKEN.matcher(value).matches()
                || (holdsAnId && likeField)
                || (holdsAnId && namesAnId && !ALSO_A_VALUE.matcher(value).matches())) {
            return Optional.of(Severity.ERROR);
        }
        return likeField || (namesAnId && value.length() > "number".length())
                ? Optional.of(Severity.HINT)
                : Optional.empty();
    }

    /** Returns whether a field of this type holds a number or a boolean. */
    static boolean isTyped(@Nullable String type) {
        return FieldTypes.isStandard(type) && !"string".equals(type) && !"json".equals(type);
    }

    private static String letters(String name) {
        return name.replaceAll("[._\\s-]", "").toLowerCase(Locale.ROOT);
    }
}
