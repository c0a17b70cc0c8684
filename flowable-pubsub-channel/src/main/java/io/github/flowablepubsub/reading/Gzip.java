package io.github.flowablepubsub.reading;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.zip.GZIPInputStream;

/** Recognises gzip by its magic number: publishers do not agree on an attribute for it. */
final class Gzip {
    private Gzip() {}

    /** The inflated body; the same array when it is not gzip. */
    static byte[] inflate(byte[] body, Limits limits) {
        if (body.length < 3 || body[0] != 0x1f || body[1] != (byte) 0x8b || body[2] != 8) {
            return body;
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
    private static int measure(byte[] body, Limits limits) throws IOException {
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

    private static InputStream open(byte[] body) throws IOException {
        return new GZIPInputStream(new ByteArrayInputStream(body));
    }
}
