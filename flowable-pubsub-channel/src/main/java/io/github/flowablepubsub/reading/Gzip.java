package io.github.flowablepubsub.reading;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.github.flowablepubsub.Internal;
import java.io.IOException;
import java.io.InputStream;
import java.util.zip.GZIPInputStream;

/** Inflates gzip bodies. They are recognised by their magic number, because publishers do not agree on an attribute. */
@Internal
public final class Gzip {
    private static final ByteString MAGIC = ByteString.copyFrom(new byte[] {0x1f, (byte) 0x8b, 8});

    private Gzip() {}

    /** Returns the bytes that inflating the body allocates; 0 if it is not gzip, is corrupt, or exceeds the limit. */
    public static int inflatedSize(ByteString body, Limits limits) {
        try {
            return body.startsWith(MAGIC) ? measure(body, limits) : 0;
        } catch (IOException | UnreadableException e) {
            return 0; // the failure is reported when the body is read
        }
    }

    /** Returns the inflated body; the same array if it is not gzip. */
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

    /**
     * Measures the inflated size in a separate pass, so that an oversized body allocates nothing. Also verifies the
     * checksum.
     */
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
