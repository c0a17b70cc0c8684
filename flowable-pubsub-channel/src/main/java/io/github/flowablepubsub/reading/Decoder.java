package io.github.flowablepubsub.reading;

import com.fasterxml.jackson.core.JsonFactory;
import com.google.common.base.Utf8;
import io.github.flowablepubsub.Internal;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.function.Consumer;

/** Turns the bytes of a message in one format, such as JSON, into a {@link Body}. Thread safe. */
@FunctionalInterface
@Internal
public interface Decoder {

    /** Wraps a message's bytes in a {@link Body}, which is parsed on first use. */
    Body open(byte[] body, Map<String, String> attributes, Limits limits);

    /** Returns a JSON decoder with the syntax extensions that the engine's own deserializer accepts. */
    static Decoder json(Consumer<String> engineDeserializer) {
        JsonFactory syntax = JsonSyntax.acceptedBy(engineDeserializer);
        return (body, attributes, limits) -> JsonBody.of(Compression.inflateText(body, limits), syntax, limits);
    }

    /** Returns an XML decoder that refuses document type declarations. */
    static Decoder xml() {
        return (body, attributes, limits) -> new XmlBody(new XmlParser(Compression.inflateText(body, limits), limits));
    }

    /** Returns a decoder that leaves the body unparsed, as text or bytes. */
    static Decoder raw() {
        return (body, attributes, limits) -> new RawBody(body, limits);
    }

    /** Returns the body as a string if it is valid UTF-8, or else as bytes. */
    static Object textOrBytes(byte[] body) {
        return Utf8.isWellFormed(body) ? new String(body, StandardCharsets.UTF_8) : body;
    }
}
