package io.github.flowablepubsub.reading;

import com.fasterxml.jackson.core.JsonParser;
import com.google.common.base.Utf8;
import com.google.common.io.CharStreams;
import io.github.flowablepubsub.Internal;
import java.io.IOException;
import java.io.Reader;
import java.util.Optional;

/** Decodes an application's JSON files. Jackson recognizes a byte-order mark and UTF-16. */
@Internal
public final class JsonFiles {

    /** The cause and the fix for a file that {@link #text} can't decode. */
    public static final String NOT_UTF8 = "is not valid UTF-8; save it as UTF-8";

    private JsonFiles() {}

    /** Returns a file's text without its byte-order mark; empty if the file is neither UTF-8 nor UTF-16. */
    public static Optional<String> text(byte[] file) {
        try (JsonParser parser = JsonSyntax.STANDARD.createParser(file)) {
            String text = CharStreams.toString((Reader) parser.getInputSource());
            boolean hasReplacedBytes = text.contains("\uFFFD") && !Utf8.isWellFormed(file);
            return hasReplacedBytes ? Optional.empty() : Optional.of(text);
        } catch (IOException undecodable) {
            return Optional.empty();
        }
    }
}
