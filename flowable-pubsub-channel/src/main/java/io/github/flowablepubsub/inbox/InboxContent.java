package io.github.flowablepubsub.inbox;

import com.google.common.base.Utf8;
import com.google.common.primitives.Bytes;
import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import com.google.gson.reflect.TypeToken;
import java.nio.charset.StandardCharsets;
import java.time.OffsetDateTime;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The body and attributes of a message as its row stores them: as text where possible, and without losing a byte. Both
 * are empty after retention has cleared them.
 *
 * @param text the body as text; null if it is stored as bytes, as when it is not valid UTF-8 or has NUL characters
 * @param bytes the body as bytes; may be null if {@code text} holds it
 * @param attributes the Pub/Sub attributes as a JSON object, sorted by name
 */
@SuppressWarnings("ArrayRecordComponent") // the array is never compared, and copying a body of 10 MB is costly
public record InboxContent(@Nullable String text, byte @Nullable [] bytes, String attributes) {

    private static final Gson GSON = new GsonBuilder().disableHtmlEscaping().create();
    private static final TypeToken<Map<String, String>> ATTRIBUTES = new TypeToken<>() {};
    private static final Pattern LONE_SURROGATE = Pattern.compile("\\p{Cs}");

    /**
     * Creates the content of a message, with the body as text if it is valid UTF-8 without NUL characters, and as bytes
     * otherwise.
     */
    public static InboxContent of(byte[] body, Map<String, String> attributes) {
        return Utf8.isWellFormed(body) && Bytes.indexOf(body, (byte) 0) < 0
                ? new InboxContent(new String(body, StandardCharsets.UTF_8), null, json(attributes))
                : raw(body, attributes);
    }

    /**
     * Creates the content of a message with the body as bytes, which every database accepts. The array is not copied.
     */
    public static InboxContent raw(byte[] body, Map<String, String> attributes) {
        return new InboxContent(null, body, json(attributes));
    }

    /** Writes attributes as JSON. Gson escapes NUL characters, but not lone surrogates, which databases also refuse. */
    private static String json(Map<String, String> attributes) {
        return LONE_SURROGATE
                .matcher(GSON.toJson(new TreeMap<>(attributes)))
                .replaceAll(found -> "\\\\u" + Integer.toHexString(found.group().charAt(0)));
    }

    /**
     * Returns the bytes of the body; empty if it was cleared. The array may be this record's own, so do not change it.
     */
    public byte[] body() {
        if (bytes != null) {
            return bytes;
        }
        return text == null ? new byte[0] : text.getBytes(StandardCharsets.UTF_8);
    }

    /** Parses the Pub/Sub attributes into a map; empty if their column was emptied by SQL. */
    public Map<String, String> attributeMap() {
        Map<String, String> map = GSON.fromJson(attributes, ATTRIBUTES);
        return map == null ? Map.of() : map;
    }

    /** Combines this content with a message's metadata into the input of a channel's pipeline. */
    public Incoming incoming(String messageId, @Nullable String orderingKey, OffsetDateTime publishedAt) {
        return new Incoming(body(), attributeMap(), messageId, orderingKey, publishedAt);
    }
}
