package io.github.flowablepubsub.channel;

import io.github.flowablepubsub.Internal;
import java.util.Locale;
import java.util.function.UnaryOperator;
import org.apache.ibatis.parsing.GenericTokenParser;
import org.jspecify.annotations.Nullable;

/**
 * Placeholders of an engine without Spring: <code>${name}</code> and <code>${name:default}</code> are replaced by the system
 * property, else by the environment variable of that name, else by the one of the name in capitals with {@code _} for dots
 * and hyphens ({@code orders.time-to-live}: {@code ORDERS_TIME_TO_LIVE}), else by the default. Values are taken as they are.
 */
@Internal
public final class SystemPlaceholders implements UnaryOperator<String> {

    /**
     * @throws IllegalArgumentException naming a placeholder that has neither value nor default, or that does not end
     */
    @Override
    public String apply(String text) {
        if (text.lastIndexOf("${") > text.lastIndexOf('}')) {
            throw new IllegalArgumentException("Placeholder without closing brace in \"" + text + "\"");
        }
        return new GenericTokenParser("${", "}", SystemPlaceholders::value).parse(text);
    }

    private static String value(String placeholder) {
        String[] nameAndDefault = placeholder.split(":", 2);
        String value = nameAndDefault[0].isBlank() ? null : systemValue(nameAndDefault[0]);
        if (value != null) {
            return value;
        } else if (nameAndDefault.length == 1) {
            throw new IllegalArgumentException("Could not resolve placeholder '" + placeholder + "'");
        } else if (placeholder.contains("${")) {
            throw new IllegalArgumentException("Placeholder in the default of placeholder '" + nameAndDefault[0] + "'");
        }
        return nameAndDefault[1];
    }

    private static @Nullable String systemValue(String name) {
        String property = System.getProperty(name);
        String variable = property == null ? System.getenv(name) : property;
        return variable != null
                ? variable
                : System.getenv(name.replace('.', '_').replace('-', '_').toUpperCase(Locale.ROOT));
    }
}
