package io.github.flowablepubsub.reading;

import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.github.flowablepubsub.Internal;
import java.io.IOException;

/** Compares JSON bodies by their values. */
@Internal
public final class JsonValues {

    /** Both bodies are loaded as trees, outside the node's memory budget. */
    private static final int MAX_BYTES = 256 * 1024;

    private static final JsonMapper MAPPER = JsonMapper.builder()
            .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
            .enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS, DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
            .build();

    private JsonValues() {}

    /**
     * Returns whether two bodies differ at most in white space, escapes, the order of members and the notation of
     * numbers. False if one of them is large, or is not JSON.
     */
    public static boolean areEqual(byte[] one, byte[] other) {
        try {
            return Math.max(one.length, other.length) <= MAX_BYTES
                    && MAPPER.readTree(one).equals(JsonValues::compare, MAPPER.readTree(other));
        } catch (IOException | NumberFormatException e) {
            return false;
        }
    }

    private static int compare(JsonNode one, JsonNode other) {
        if (one.isNumber() && other.isNumber()) {
            return one.decimalValue().compareTo(other.decimalValue());
        }
        return one.equals(other) ? 0 : 1;
    }
}
