package io.github.flowablepubsub.channel;

import com.fasterxml.jackson.core.JsonParseException;
import com.fasterxml.jackson.core.JsonParser;
import io.github.flowablepubsub.support.Texts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Optional;

/** Finds a member that one JSON object has twice. Flowable silently keeps only the last. */
final class RepeatedMembers {

    private RepeatedMembers() {}

    /** Describes the first repeated member of a valid JSON text, with its fix; empty if there is none. */
    static Optional<String> problem(String json) {
        try (JsonParser parser = ChannelConfigReader.MAPPER.createParser(json)) {
            try {
                parser.enable(JsonParser.Feature.STRICT_DUPLICATE_DETECTION).nextToken();
                parser.skipChildren();
                return Optional.empty();
            } catch (JsonParseException repeated) {
                String pointer = parser.getParsingContext().pathAsPointer().toString();
                String path = pointer.substring(1)
                        .replace('/', '.')
                        .replace("~1", "/")
                        .replace("~0", "~");
                return Optional.of("has \""
                        + Texts.printable(path)
                        + "\" twice, again at line " + parser.currentLocation().getLineNr()
                        + ", so the first one has no effect. Merge the two into one");
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
