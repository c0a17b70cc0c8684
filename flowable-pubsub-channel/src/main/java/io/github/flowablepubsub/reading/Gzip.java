package io.github.flowablepubsub.reading;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.github.flowablepubsub.Internal;
import java.io.IOException;
import java.io.InputStream;
import java.util.zip.GZIPInputStream;

/** Recognises gzip by its magic number: publishers do not agree on an attribute for it. */
@Internal
public final class Gzip {
    private static final ByteString MAGIC = ByteString.copyFrom(new byte[] {0x1f, (byte) 0x8b, 8});

    private Gzip() {}

    /** The bytes that inflating allocates: none if the body is not gzip, is corrupt, or is past the limit. */
    public static int inflatedSize(ByteString body, Limits limits) {
        try {
            return body.startsWith(MAGIC) ? measure(body, limits) : 0;
        } catch (IOException | UnreadableException e) {
            return 0; // reading the body reports it
        }
    }

    /** The inflated body; the same array when it is not gzip. */
    static byte[] inflate(byte[] bytes, Limits limits) {
        ByteString body = UnsafeByteOperations.unsafeWrap(bytes);
        if (!body.startsWith(MAGIC)) {
            return bytes;
        }
        try (InputStream in = open(body)) {
            byte[] inflated = new byte[measure(body, limits)];
            in.readNBytes(inflated, 0, inflated.length);
            return inflated;
        } catch (IOException e) {
            throw new UnreadableException("The gzip body is truncated or corrupt; fix the publisher", e);
        }
    }

    /** A pass of its own, so that a body past the limit allocates nothing. It also verifies the checksum. */
    private static int measure(ByteString body, Limits limits) throws IOException {
        try (InputStream in = open(body)) {
            byte[] buffer = new byte[8192];
            long size = 0;
            for (int read = in.read(buffer); read >= 0; read = in.read(buffer)) {
                size += read;
                limits.checkInflatedBytes(size);
            }
            return Math.toIntExact(size);
        }
    }

    private static InputStream open(ByteString body) throws IOException {
        return new GZIPInputStream(body.newInput());
    }
}
