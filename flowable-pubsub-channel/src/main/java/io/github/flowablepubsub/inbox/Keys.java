package io.github.flowablepubsub.inbox;

import com.google.common.base.Joiner;
import com.google.common.hash.Hashing;
import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.support.Texts;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Keys and texts in the form that the columns hold. Values come from foreign messages: of any length, with characters
 * that a database refuses. A key that does not fit as it is keeps a readable beginning and gets the hash of the
 * whole, so that different keys stay different.
 */
@Internal
public final class Keys {

    /** Length of the key columns, in characters. */
    public static final int MAX_LENGTH = 255;

    /** Length of order and event keys: with it the indexes fit into every database. */
    public static final int MAX_INDEXED_LENGTH = 100;

    private static final int HASH_LENGTH = 65;

    private Keys() {}

    /**
     * Readable correlation key: the value alone when there is one parameter, else {@code a=1,b=2} sorted by name.
     *
     * @return null when there are no parameters
     */
    public static @Nullable String correlationKey(Map<String, ?> parameters) {
        if (parameters.isEmpty()) {
            return null;
        } else if (parameters.size() == 1) {
            return column(parameters.values().iterator().next().toString());
        }
        return column(Joiner.on(",").withKeyValueSeparator("=").join(new TreeMap<>(parameters)));
    }

    /** Order key of a message that shares its lane with no other one. */
    public static String ownLane(String messageId) {
        return indexed("#" + messageId);
    }

    /** A key as a key column can hold it. */
    public static String column(String key) {
        return column(key, MAX_LENGTH);
    }

    /** An order or event key as the columns for these can hold it. */
    public static String indexed(String key) {
        return column(key, MAX_INDEXED_LENGTH);
    }

    private static String column(String key, int maxLength) {
        String readable = Texts.storable(key).strip();
        if (readable.equals(key) && !key.isEmpty() && key.length() <= maxLength) {
            return key;
        }
        String begin = readable.substring(0, Math.min(maxLength - HASH_LENGTH, readable.length()));
        return Texts.storable(begin) + "#" + sha256(chars(key)); // the cut may have left half of a character
    }

    /** All characters as they are; an encoding would make lone surrogates equal. */
    private static byte[] chars(String key) {
        ByteBuffer bytes = ByteBuffer.allocate(2 * key.length());
        bytes.asCharBuffer().put(key);
        return bytes.array();
    }

    /** SHA-256 in hexadecimal, 64 characters. */
    public static String sha256(byte[] bytes) {
        return Hashing.sha256().hashBytes(bytes).toString();
    }
}
