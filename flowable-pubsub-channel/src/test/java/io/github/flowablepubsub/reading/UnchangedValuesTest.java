package io.github.flowablepubsub.reading;

import static io.github.flowablepubsub.reading.ReaderLab.gzip;
import static io.github.flowablepubsub.reading.ReaderLab.zlib;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.node.TextNode;
import com.google.pubsub.v1.PubsubMessage;
import io.github.flowablepubsub.channel.pipeline.ReadResult;
import java.io.IOException;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.sql.Timestamp;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Date;
import java.util.GregorianCalendar;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Assume;
import net.jqwik.api.Combinators;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import net.jqwik.api.constraints.IntRange;
import net.jqwik.api.lifecycle.AfterContainer;
import net.jqwik.api.lifecycle.BeforeContainer;
import org.junit.jupiter.api.Tag;

/**
 * Tests that each value is either read unchanged or parks its message. A value may park its message only if the value
 * does not fit the event field's type.
 */
@Tag("extended")
class UnchangedValuesTest {
    private static final Map<String, ReaderLab.Channel> CHANNELS = new HashMap<>();
    private static final Map<String, Function<Object, PubsubMessage>> SENDERS = new HashMap<>();
    private static ReaderLab lab;

    enum Carrier {
        JSON,
        GZIP,
        ZLIB,
        DATA_BASE64,
        XML,
        ATTRIBUTE,
        AVRO,
        AVRO_JSON,
        PROTOBUF
    }

    @BeforeContainer
    static void start() {
        lab = new ReaderLab();
    }

    @AfterContainer
    static void stop() {
        lab.close();
        CHANNELS.clear();
        SENDERS.clear();
    }

    @Provide
    Arbitrary<String> numbers() {
        Arbitrary<BigInteger> boundaries = Combinators.combine(
                        Arbitraries.of(0, 31, 32, 53, 63, 64, 100),
                        Arbitraries.integers().between(-2, 2))
                .as((bits, offset) ->
                        BigInteger.TWO.pow(bits).add(BigInteger.valueOf(offset)).abs());
        Arbitrary<BigInteger> whole =
                Arbitraries.oneOf(boundaries, Arbitraries.bigIntegers().greaterOrEqual(BigInteger.ZERO));
        Arbitrary<String> fraction = Arbitraries.oneOf(
                Arbitraries.of("", ".0", ".10"),
                Arbitraries.strings().numeric().ofMinLength(1).ofMaxLength(25).map(digits -> "." + digits));
        return Combinators.combine(
                        Arbitraries.of("", "-"),
                        whole,
                        fraction,
                        Arbitraries.of("", "", "", "e2", "E-3", "e400", "e-400"))
                .as((sign, digits, decimals, exponent) -> sign + digits + decimals + exponent);
    }

    @Provide
    Arbitrary<String> texts() {
        return Arbitraries.oneOf(
                        Arbitraries.integers().between(0x20, 0xD7FF),
                        Arbitraries.of(9, 10, 13, 32, 34, 38, 60, 92, 0xFEFF, 0x1F600))
                .map(Character::toString)
                .list()
                .ofMaxSize(30)
                .map(parts -> String.join("", parts));
    }

    @Provide
    Arbitrary<String> trees() {
        Arbitrary<String> leaves = Arbitraries.oneOf(
                texts().map(UnchangedValuesTest::quoted),
                numbers().map(number -> new BigDecimal(number).toString()),
                Arbitraries.of("true", "null"));
        return Arbitraries.recursive(
                () -> leaves,
                inner -> Arbitraries.oneOf(
                        inner.list().ofMaxSize(3).map(items -> "[" + String.join(",", items) + "]"),
                        Combinators.combine(texts(), inner, leaves)
                                .as((name, first, second) ->
                                        "{" + quoted(name + "_") + ":" + first + ",\"v\":" + second + "}")),
                1,
                4);
    }

    @Property(seed = "4711", tries = 1000)
    void aReceivedNumberKeepsItsValue_orParksTheMessageIfItDoesNotFitTheFieldType(
            @ForAll("numbers") String number, @ForAll Carrier carrier) throws IOException {
        BigDecimal sent = new BigDecimal(number);
        boolean whole = sent.stripTrailingZeros().scale() <= 0;
        assertThat(read(carrier, "string", number, number).values()).containsEntry("v", number);
        for (var type : Map.of("integer", 32, "long", 64).entrySet()) {
            var result = read(carrier, type.getKey(), number, number);
            if (whole && sent.toBigInteger().bitLength() < type.getValue()) {
                assertThat(new BigDecimal(result.values().get("v").toString())).isEqualByComparingTo(sent);
            } else {
                assertThat(result.problem()).contains("Field v");
            }
        }
        var result = read(carrier, "double", number, number);
        double nearest = Double.parseDouble(number);
        if (result.parked()) {
            assertThat(whole ? Math.abs(nearest) >= 0x1p53 : nearest == 0).isTrue();
        } else {
            assertThat((double) result.values().get("v")).isFinite().isEqualTo(nearest);
        }
    }

    @Property(seed = "4711", tries = 1000)
    void aReceivedStringIsReadUnchangedFromEveryFormat(@ForAll("texts") String text, @ForAll Carrier carrier)
            throws IOException {
        assertThat(read(carrier, "string", text, quoted(text)).values()).containsEntry("v", text);
    }

    @Property(seed = "4711", tries = 500)
    void jsonTreesArriveUnchanged(@ForAll("trees") String tree) throws IOException {
        ReaderLab.Result full = read(Carrier.JSON, "json:full", tree, tree);
        ReaderLab.Result field = read(Carrier.JSON, "json", tree, tree);
        if (field.reading() instanceof ReadResult.Events) {
            assertThat(full.values().get("v").toString()).endsWith("\"v\":" + tree + "}}");
            assertThat(field.values().get("v")).hasToString(tree);
        } else {
            assertThat(full.problem()).contains("more digits than a double");
            assertThat(field.problem()).contains("more digits than a double");
        }
    }

    @Property(seed = "4711", tries = 200)
    void debeziumDecimalsKeepTheirDigits(@ForAll BigInteger unscaled, @ForAll @IntRange(min = -5, max = 40) int scale) {
        var channel = CHANNELS.computeIfAbsent(
                "Debezium", unused -> lab.channel("d:string v:string", "'mapping': {'root': '/payload/after'}"));
        String base64 = Base64.getEncoder().encodeToString(unscaled.toByteArray());
        String row = "{'d': '%s', 'v': {'scale': %d, 'value': '%s'}}".formatted(base64, scale, base64);

        assertThat(channel.read(EnvelopesTest.change(row)).values())
                .containsEntry("d", new BigDecimal(unscaled, 2).toPlainString())
                .containsEntry("v", new BigDecimal(unscaled, scale).toPlainString());
    }

    @Property(seed = "4711", tries = 60)
    void aNumberSentInAStringFieldKeepsItsValueAndHasNoExponent(
            @ForAll("numbers") String number, @ForAll boolean asDouble) {
        BigDecimal exact = new BigDecimal(number);
        Assume.that(!asDouble || Double.isFinite(exact.doubleValue()));

        assertThat(sendAsText(asDouble ? (Object) exact.doubleValue() : exact)).allSatisfy(text -> {
            assertThat(text).matches("-?\\d+(\\.\\d+)?");
            if (asDouble) {
                assertThat(Double.parseDouble(text)).isEqualTo(exact.doubleValue());
            } else {
                assertThat(new BigDecimal(text)).isEqualByComparingTo(exact);
            }
        });
    }

    @Property(seed = "4711", tries = 60)
    void aNumberSentInALongFieldKeepsItsValue_orFailsTheSendIfItDoesNotFit(@ForAll("numbers") String number) {
        BigDecimal exact = new BigDecimal(number);
        var sender = SENDERS.computeIfAbsent("long", unused -> lab.sender("v:long", "'serializerType': 'json'"));

        if (exact.stripTrailingZeros().scale() <= 0 && exact.toBigInteger().bitLength() < Long.SIZE) {
            assertThat(sender.apply(exact).getData().toStringUtf8()).isEqualTo("{\"v\":" + exact.toBigInteger() + "}");
        } else {
            assertThatThrownBy(() -> sender.apply(exact)).hasMessageContaining("Field v");
        }
    }

    @Provide
    Arbitrary<Instant> instants() {
        return Combinators.combine(Arbitraries.longs().between(0, 100_000_000), Arbitraries.of(0, 1000, 1678))
                .as((minutes, millis) -> Instant.ofEpochMilli(minutes * 60_000 + millis));
    }

    @Property(seed = "4711", tries = 20)
    void sentTimesAreRfc3339(@ForAll("instants") Instant instant) {
        ZonedDateTime zoned = instant.atZone(ZoneId.of("Asia/Kolkata"));
        for (Object time : List.of(
                instant,
                Date.from(instant),
                Timestamp.from(instant),
                GregorianCalendar.from(zoned),
                zoned,
                zoned.toOffsetDateTime())) {
            assertThat(sendAsText(time)).allSatisfy(text -> {
                assertThat(text).matches("[\\d-]{10}T[\\d:]{8}(\\.\\d+)?(Z|\\+05:30)");
                assertThat(OffsetDateTime.parse(text).toInstant()).isEqualTo(instant);
            });
        }
    }

    @Property(seed = "4711", tries = 60)
    void aSentStringIsUnchangedInTheBodyTheAttributesAndTheOrderingKey(@ForAll("texts") String text) {
        assertThat(sendAsText(text)).containsOnly(text);
    }

    /**
     * Sends the value in a string field through a JSON and an XML channel. Returns the strings that arrive in each
     * message's body, attribute and ordering key.
     */
    private static List<String> sendAsText(Object value) {
        List<String> received = new ArrayList<>();
        for (String format : List.of("json", "xml")) {
            PubsubMessage message = SENDERS.computeIfAbsent(
                            format,
                            unused -> lab.sender(
                                    "v:string h:string:header",
                                    "'serializerType': '" + format + "', 'orderingKey': {'eventField': 'v'}"))
                    .apply(value);
            var receiver = CHANNELS.computeIfAbsent(
                    "sent " + format, unused -> lab.channel("v:string", "'deserializerType': '" + format + "'"));
            received.add((String)
                    receiver.read(message.getData().toByteArray()).values().get("v"));
            received.add(message.getAttributesOrThrow("h"));
            received.add(message.getOrderingKey());
        }
        return received;
    }

    private static String quoted(String text) {
        return TextNode.valueOf(text).toString();
    }

    private static ReaderLab.Result read(Carrier carrier, String type, String text, String literal) throws IOException {
        var channel = CHANNELS.computeIfAbsent(carrier + type, unused -> lab.channel("v:" + type, options(carrier)));
        byte[] body = ("{\"v\": 1, \"d\": {\"x\": [{\"v\": 2}], \"v\": " + literal + "}}").getBytes(UTF_8);
        String encoding = carrier == Carrier.AVRO_JSON ? "JSON" : "BINARY";
        return switch (carrier) {
            case JSON -> channel.read(body);
            case GZIP -> channel.read(gzip(body));
            case ZLIB -> channel.read(zlib(body));
            case DATA_BASE64 ->
                channel.read("{'specversion': '1.0', 'data_base64': '"
                        + Base64.getEncoder().encodeToString(body) + "'}");
            case XML ->
                channel.read(text.codePoints()
                        .mapToObj(point -> "&#" + point + ";")
                        .collect(Collectors.joining("", "<o><v>", "</v></o>")));
            case ATTRIBUTE -> channel.read(body, Map.of("v", text));
            case AVRO, AVRO_JSON ->
                channel.read(
                        SchemasTest.encode(
                                SchemasTest.order("order-v1.avsc")
                                        .set("id", text)
                                        .set("quantity", 1)
                                        .build(),
                                encoding),
                        SchemasTest.written(encoding, "old"));
            case PROTOBUF ->
                channel.read(
                        PubsubMessage.newBuilder().setMessageId(text).build().toByteArray());
        };
    }

    private static String options(Carrier carrier) {
        return switch (carrier) {
            case JSON, GZIP, ZLIB -> "'mapping': {'root': '/d'}";
            case DATA_BASE64 -> "'mapping': {'root': '/data/d'}";
            case XML -> "'deserializerType': 'xml'";
            case ATTRIBUTE -> "'deserializerType': 'raw'";
            case AVRO, AVRO_JSON -> SchemasTest.AVRO + ", 'mapping': {'fields': {'v': '/orderId'}}";
            case PROTOBUF -> SchemasTest.PROTOBUF + ", 'mapping': {'fields': {'v': '/message_id'}}";
        };
    }
}
