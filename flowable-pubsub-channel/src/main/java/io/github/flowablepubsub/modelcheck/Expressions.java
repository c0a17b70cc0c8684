package io.github.flowablepubsub.modelcheck;

import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Tells from its text what a value in a model is. Nothing is evaluated. */
final class Expressions {

    /** Matches broken expression syntax: <code>{orderId}</code>, {@code $orderId}, {@code $(orderId)}. */
    private static final Pattern BROKEN =
            Pattern.compile("[$#]?\\s*\\{+\\s*[a-z][\\w.]*\\s*}+[$#]?|[$#]\\([a-z][\\w.]*\\)|\\$[a-z][\\w.]*");

    /** Matches the names that people give to an identifier: {@code orderId}, {@code order_no}, {@code order.number}. */
    private static final Pattern NAMES_AN_ID =
            Pattern.compile("([a-z][\\w.]*[._])?(id|key|number|nr|no)|[a-z][\\w.]*(Id|ID|Key|Number|Nr|No)");

    private static final Pattern READS_VARIABLE = Pattern.compile("[$#]\\{\\s*(\\w+)((?:\\.\\w+)*)\\s*}");

    /** Matches the properties of {@code execution} that are the same for all tokens of an instance. */
    private static final Pattern OF_INSTANCE = Pattern.compile("\\.(root)?[pP]rocessInstance(Id|BusinessKey)");

    private Expressions() {}

    static boolean isExpression(String text) {
        return text.contains("${") || text.contains("#{");
    }

    /**
     * Returns whether a constant is probably a variable's name whose <code>${…}</code> was forgotten: it repeats the parameter's name,
     * has broken expression syntax, or names an identifier where the parameter expects one.
     */
    static boolean looksForgotten(String parameter, String value) {
        return letters(value).equals(letters(parameter))
                || BROKEN.matcher(value).matches()
                || (NAMES_AN_ID.matcher(parameter).matches()
                        && NAMES_AN_ID.matcher(value).matches());
    }

    /** Returns the text without expression syntax, such as {@code orderId} for <code>{orderId}</code>. */
    static String bare(String value) {
        return value.replaceAll("[$#{}()\\s]", "");
    }

    /** Returns whether two tokens of an instance get the same value from this text, as long as its variable does not change. */
    static boolean isSameForAllTokens(String value) {
        Matcher read = READS_VARIABLE.matcher(value);
        if (!read.matches()) {
            return !isExpression(value);
        }
        return switch (read.group(1)) {
            case "execution" -> OF_INSTANCE.matcher(read.group(2)).matches();
            case "planItemInstance" -> false;
            default -> true;
        };
    }

    /** Returns the variable that a plain expression such as <code>${order.id}</code> reads. */
    static Optional<String> variable(String value) {
        Matcher read = READS_VARIABLE.matcher(value);
        return read.matches() && !read.group(1).equals("execution") ? Optional.of(read.group(1)) : Optional.empty();
    }

    /** Returns a plain expression in one spelling, so that <code>#{ a }</code> equals <code>${a}</code>. */
    static String normalized(String value) {
        return READS_VARIABLE.matcher(value).matches() ? "${" + bare(value) + "}" : value;
    }

    private static String letters(String name) {
        return name.replaceAll("[._\\s-]", "").toLowerCase(Locale.ROOT);
    }
}
