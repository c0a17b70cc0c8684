package io.github.flowablepubsub.reading;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonFactoryBuilder;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.json.JsonReadFeature;
import java.util.Map;
import java.util.function.Consumer;
import org.flowable.common.engine.api.FlowableException;

/** The JSON syntax that bodies may use. Flowable 8 parses with the application's mapper, which may be lenient. */
final class JsonSyntax {
    static final JsonFactory STANDARD = builder().build();

    private static final Map<JsonReadFeature, String> EXAMPLES = Map.of(
            JsonReadFeature.ALLOW_JAVA_COMMENTS,
            "[/**/]",
            JsonReadFeature.ALLOW_YAML_COMMENTS,
            "[#\n]",
            JsonReadFeature.ALLOW_SINGLE_QUOTES,
            "['a']",
            JsonReadFeature.ALLOW_UNQUOTED_FIELD_NAMES,
            "{a:1}",
            JsonReadFeature.ALLOW_UNESCAPED_CONTROL_CHARS,
            "[\"\t\"]",
            JsonReadFeature.ALLOW_BACKSLASH_ESCAPING_ANY_CHARACTER,
            "[\"\\q\"]",
            JsonReadFeature.ALLOW_LEADING_ZEROS_FOR_NUMBERS,
            "[01]",
            JsonReadFeature.ALLOW_LEADING_DECIMAL_POINT_FOR_NUMBERS,
            "[.1]",
            JsonReadFeature.ALLOW_NON_NUMERIC_NUMBERS,
            "[NaN]",
            JsonReadFeature.ALLOW_TRAILING_COMMA,
            "{\"a\":1,}");

    private JsonSyntax() {}

    static JsonFactory acceptedBy(Consumer<String> deserializer) {
        JsonFactoryBuilder builder = builder();
        EXAMPLES.forEach((feature, example) -> builder.configure(feature, accepts(deserializer, example)));
        return builder.build();
    }

    private static boolean accepts(Consumer<String> deserializer, String example) {
        try {
            deserializer.accept(example);
            return true;
        } catch (FlowableException refused) {
            return false;
        }
    }

    /**
     * Returns a parser builder without Jackson's depth and string limits. Depth is left to {@link Limits}, whose error
     * names the option.
     *
     * <p>Without canonical names, Jackson decodes bytes with a {@code Reader}, which {@link JsonFiles} uses. Its other
     * parser counts columns in bytes, and in 2.21.0 refuses a name with an escaped emoji.
     */
    private static JsonFactoryBuilder builder() {
        return new JsonFactoryBuilder()
                .disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES)
                .streamReadConstraints(StreamReadConstraints.defaults()
                        .rebuild()
                        .maxNestingDepth(Integer.MAX_VALUE)
                        .maxStringLength(Integer.MAX_VALUE)
                        .build());
    }
}
