package io.github.flowablepubsub.channel.pipeline;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * An unusual message and its expected outcome.
 *
 * @param name describes what is unusual about the message
 * @param topic the topic, which is also the channel's key
 * @param body the body to publish
 * @param attributes the Pub/Sub attributes to publish
 * @param state the expected final state of the inbox row
 * @param reason the expected reason for that state, such as {@code UNREADABLE}
 */
record UnusualInput(
        String name,
        String topic,
        ByteString body,
        Map<String, String> attributes,
        String state,
        @Nullable String reason) {

    /** The key of a channel that reads every message as the event {@code orderCompleted}. */
    static final String FIXED = "fixed";

    /** The key of a channel that reads the event key from the field {@code type}. */
    static final String FIELD = "field";

    private static final String NUL = "\0";

    @Override
    public String toString() {
        return name;
    }

    private static UnusualInput fixed(String name, String body, String state, @Nullable String reason) {
        return new UnusualInput(name, FIXED, ByteString.copyFromUtf8(body), Map.of(), state, reason);
    }

    private static UnusualInput field(String name, String body, String state, @Nullable String reason) {
        return new UnusualInput(name, FIELD, ByteString.copyFromUtf8(body), Map.of(), state, reason);
    }

    private static UnusualInput unreadable(String name, String body) {
        return fixed(name, body, "PARKED", "UNREADABLE");
    }

    private static UnusualInput waits(String name, String body) {
        return fixed(name, body, "WAITING", "NO_MATCH");
    }

    private static UnusualInput withoutKey(String name, String body) {
        return fixed(name, body, "PARKED", "NO_CORRELATION_VALUE");
    }

    private static String order(String auftragId) {
        return "{\"auftragId\": \"" + auftragId + "\"}";
    }

    private static String number(String auftragId, String positions) {
        return "{\"auftragId\": \"" + auftragId + "\", \"completedItems\": " + positions + "}";
    }

    static List<UnusualInput> all() {
        return List.of(
                unreadable("not JSON", "hello"),
                unreadable("trailing garbage", order("garbage") + " garbage"),
                unreadable("two documents", order("doubled") + order("doubled")),
                unreadable("half an object", "{\"auftragId\": \"4711\""),
                unreadable("NUL character in the body", "{\"auftragId\": \"47" + NUL + "11\"}"),
                new UnusualInput(
                        "invalid UTF-8",
                        FIXED,
                        ByteString.copyFrom(new byte[] {'{', (byte) 0xC3, (byte) 0x28, '}', (byte) 0xFF, 0}),
                        Map.of("source", "binär"),
                        "PARKED",
                        "UNREADABLE"),
                unreadable("deep nesting", "[".repeat(100_000)),
                unreadable("deep nesting in a field", "{\"a\":".repeat(100_000)),
                waits("byte order mark", "\uFEFF" + order("bom")),
                new UnusualInput(
                        "no body but attributes",
                        FIXED,
                        ByteString.EMPTY,
                        Map.of("eventType", "x", "empty", ""),
                        "PARKED",
                        "NO_CORRELATION_VALUE"),
                new UnusualInput(
                        "attributes with NUL, quotes, emoji, newline",
                        FIXED,
                        ByteString.copyFromUtf8(order("attribute")),
                        Map.of("a" + NUL + "b", "c" + NUL, "\"'\\", "😀\r\n</x>", "ü", "\u2028"),
                        "WAITING",
                        "NO_MATCH"),
                unreadable("JSON array", "[1, 2]"),
                unreadable("JSON number", "42"),
                unreadable("JSON string", "\"4711\""),
                unreadable("JSON null", "null"),
                withoutKey("missing field", "{\"others\": 1}"),
                withoutKey("null field", "{\"auftragId\": null}"),
                withoutKey("empty field", order("")),
                withoutKey("blank field", order(" \\t\u2003")),
                unreadable("key is an object", "{\"auftragId\": {\"a\": 1}}"),
                unreadable("key is an array", "{\"auftragId\": [1]}"),
                unreadable("number is a text", number("t1", "\"many\"")),
                unreadable("number is an object", number("t2", "{}")),
                unreadable("huge number", number("t3", "9".repeat(900_000))),
                unreadable("huge exponent", number("t4", "1e999999999")),
                unreadable("too large for an integer", number("t6", "99999999999")),
                unreadable("fraction", number("t7", "1.5")),
                waits("NUL escape in the key", order("nul\\u0000nul")),
                waits("lone surrogate escape in the key", order("lonely\\ud800")),
                waits("another lone surrogate", order("lonely\\udc00")),
                waits("10 MB body", "{\"auftragId\": \"large\", \"filler\": \"" + "ü".repeat(4_900_000) + "\"}"),
                waits("1 MB key", order("long".repeat(250_000))),
                waits("emoji", order("😀👩‍👩‍👧")),
                waits("CRLF", "{\r\n\"auftragId\":\r\n\"crlf\"\r\n}\r\n"),
                unreadable("duplicate keys", "{\"auftragId\": \"one\", \"auftragId\": \"two\"}"),
                waits("leading blank", order(" 4711")),
                waits("trailing blank", order("4711 ")),
                waits("other case", order("case-a")),
                waits("SQL metacharacters", order("'; drop table FLW_PUBSUB_INBOX; -- %_\\\\\\\" ${prefix} #{x}")),
                waits("expression", order("${runtimeService.deleteProcessInstance()}")),
                waits("key is a number", "{\"auftragId\": 1234567890123456789012345678901234567890}"),
                field("unknown event", "{\"type\": \"doesNotExist\"}", "WAITING", "NO_EVENT_DEFINITION"),
                field("1 MB event key", "{\"type\": \"" + "long".repeat(250_000) + "\"}", "PARKED", "UNREADABLE"),
                field("NUL in event key", "{\"type\": \"a\\u0000b\"}", "PARKED", "UNREADABLE"),
                field("lone surrogate in event key", "{\"type\": \"a\\ud800b\"}", "PARKED", "UNREADABLE"),
                field("no event key", "{\"auftragId\": \"4711\"}", "PARKED", "UNREADABLE"),
                field("null event key", "{\"type\": null}", "PARKED", "UNREADABLE"),
                field("empty event key", "{\"type\": \"\"}", "PARKED", "UNREADABLE"),
                field("event key is an object", "{\"type\": {\"a\": 1}}", "PARKED", "UNREADABLE"),
                new UnusualInput(
                        "no body where the event key should be",
                        FIELD,
                        ByteString.EMPTY,
                        Map.of("a", "b"),
                        "PARKED",
                        "UNREADABLE"));
    }

    /** Inputs that the JSON library may accept or reject. They must be stored either way. */
    static List<UnusualInput> allowedEitherWay() {
        return List.of(
                fixed("tiny exponent", "{\"auftragId\": \"t5\", \"completedItems\": 1e-999999999}", "?", null),
                new UnusualInput("blanks only", FIXED, ByteString.copyFrom("  \n", UTF_8), Map.of(), "?", null));
    }
}
