package io.github.flowablepubsub.reading;

/** A body that is passed on unparsed, as text or bytes. */
final class RawBody extends Body {
    private final byte[] body;
    private final Limits limits;

    RawBody(byte[] body, Limits limits) {
        this.body = body;
        this.limits = limits;
    }

    byte[] bytes() {
        return Compression.inflateGzip(body, limits);
    }

    @Override
    public Object whole() {
        return Decoder.textOrBytes(bytes());
    }
}
