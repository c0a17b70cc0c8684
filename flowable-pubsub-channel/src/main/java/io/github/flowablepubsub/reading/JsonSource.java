package io.github.flowablepubsub.reading;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonLocation;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.exc.StreamConstraintsException;
import com.google.common.base.Utf8;
import java.io.IOException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Streams JSON text. Numbers keep their digits, because they are never converted here. */
record JsonSource(Parsers parsers) implements TreeSource {

    /** Jackson's limit for the name of a member, since version 2.16. */
    private static final int MAX_NAME = 50_000;

    /** Opens a new parser for each pass over the text. */
    interface Parsers {
        JsonParser open() throws IOException;
    }

    static JsonSource of(String text) {
        return new JsonSource(() -> JsonSyntax.STANDARD.createParser(text));
    }

    static JsonSource of(byte[] body, JsonFactory syntax) {
        if (!isUtf8(body)) {
            throw new UnreadableException(target -> "The body is not valid UTF-8 text, which JSON must be; fix the "
                    + target.or("'s encoding, or set deserializerType"));
        }
        return new JsonSource(() -> syntax.createParser(body));
    }

    /** Jackson does not refuse malformed UTF-8, and takes a NUL in the first two bytes for UTF-16 or UTF-32. */
    static boolean isUtf8(byte[] body) {
        return Utf8.isWellFormed(body) && (body.length < 2 || (body[0] != 0 && body[1] != 0));
    }

    /**
     * Checks the JSON against the limits for in-memory trees, and for repeated members, before a library loads all of it.
     *
     * @param copies how many copies of the tree the library holds at once
     */
    void checkAsTree(Limits limits, int copies) {
        accept(new UniqueNames(limits, tokens -> limits.checkTreeTokens(copies * tokens)));
    }

    @Override
    public void accept(TreeVisitor visitor) {
        accept(null, visitor);
    }

    /** Streams this JSON to the visitor, as the value of an object member with the given name. */
    void accept(@Nullable String name, TreeVisitor visitor) {
        try (JsonParser parser = parsers.open()) {
            if (parser.nextToken() == null) { // a message may have attributes and no body
                visitor.begin(name, Kind.OBJECT);
                visitor.end();
                return;
            }
            stream(parser, name, visitor);
            if (parser.nextToken() != null) {
                throw new UnreadableException("The body has more than one JSON value; publish one message for each");
            }
        } catch (IOException e) {
            throw malformed(e);
        }
    }

    /** Streams the text, and returns whether it is exactly one JSON value. */
    boolean isValid(TreeVisitor visitor) {
        try (JsonParser parser = parsers.open()) {
            if (parser.nextToken() == null) {
                return false;
            }
            stream(parser, null, visitor);
            return parser.nextToken() == null;
        } catch (IOException notJson) {
            return false;
        }
    }

    private static void stream(JsonParser parser, @Nullable String rootName, TreeVisitor visitor) throws IOException {
        Supplier<String> text = () -> currentText(parser);
        String name = rootName;
        do {
            JsonToken token = parser.currentToken();
            switch (token) {
                case START_OBJECT -> visitor.begin(name, Kind.OBJECT);
                case START_ARRAY -> visitor.begin(name, Kind.ARRAY);
                case END_OBJECT, END_ARRAY -> visitor.end();
                case VALUE_STRING -> visitor.scalar(name, Kind.TEXT, text);
                case VALUE_NUMBER_INT, VALUE_NUMBER_FLOAT -> visitor.scalar(name, Kind.NUMBER, text);
                case VALUE_TRUE, VALUE_FALSE -> visitor.scalar(name, Kind.BOOLEAN, text);
                case VALUE_NULL -> visitor.scalar(name, Kind.NULL, text);
                default -> {}
            }
            name = token == JsonToken.FIELD_NAME ? parser.currentName() : null;
        } while (!parser.getParsingContext().inRoot() && parser.nextToken() != null);
    }

    private static String currentText(JsonParser parser) {
        try {
            return parser.getText();
        } catch (IOException e) {
            throw malformed(e);
        }
    }

    private static UnreadableException malformed(IOException e) {
        if (e instanceof StreamConstraintsException) {
            return new UnreadableException(
                    target -> "A number or a name in the body is too long: the JSON parser's limits are "
                            + FieldTypes.MAX_DIGITS + " digits and " + MAX_NAME + " characters. Fix the " + target,
                    e);
        }
        JsonLocation at = e instanceof JsonProcessingException json ? json.getLocation() : null;
        String where = at == null ? "" : " at line " + at.getLineNr() + ", column " + at.getColumnNr();
        return new UnreadableException(
                target -> "The body is not valid JSON" + where + "; fix the "
                        + target.or(", or set deserializerType to the body's format"),
                e);
    }
}
