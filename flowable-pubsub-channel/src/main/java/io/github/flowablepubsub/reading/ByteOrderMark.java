package io.github.flowablepubsub.reading;

import io.github.flowablepubsub.Internal;
import java.util.Arrays;

/** The UTF-8 byte-order mark, which Windows tools write. */
@Internal
public final class ByteOrderMark {
    private static final byte[] MARK = {(byte) 0xEF, (byte) 0xBB, (byte) 0xBF};

    private ByteOrderMark() {}

    /** Returns the content without a byte-order mark; the same array if it has none. */
    public static byte[] strip(byte[] content) {
        return length(content) == 0 ? content : Arrays.copyOfRange(content, MARK.length, content.length);
    }

    static int length(byte[] content) {
        boolean marked = content.length >= MARK.length && Arrays.equals(content, 0, MARK.length, MARK, 0, MARK.length);
        return marked ? MARK.length : 0;
    }
}
