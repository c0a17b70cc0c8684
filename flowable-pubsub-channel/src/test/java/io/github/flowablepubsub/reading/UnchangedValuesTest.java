package io.github.flowablepubsub.reading;

import static io.github.flowablepubsub.reading.ReaderLab.gzip;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.TextNode;
import com.google.pubsub.v1.PubsubMessage;
import io.github.flowablepubsub.pipeline.ReadResult;
import java.io.IOException;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Collectors;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Combinators;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import net.jqwik.api.lifecycle.AfterContainer;
import net.jqwik.api.lifecycle.BeforeContainer;

/** Every value arrives unchanged, or its message is parked; and it is only parked if it does not fit its type. */
class UnchangedValuesTest {
    private static final Map<String, ReaderLab.Channel> CHANNELS = new HashMap<>();
    private static ReaderLab lab;

    enum Carrier {
        JSON,
        GZIP,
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
    void numbersKeepTheirValue(@ForAll("numbers") String number, @ForAll Carrier carrier) throws IOException {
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
    void textsStayTheSame(@ForAll("texts") String text, @ForAll Carrier carrier) throws IOException {
        assertThat(read(carrier, "string", text, quoted(text)).values()).containsEntry("v", text);
    }

    @Property(seed = "4711", tries = 500)
    void treesStayTheSame(@ForAll("trees") String tree) throws IOException {
        assertThat(read(Carrier.JSON, "json:full", tree, tree).values().get("v").toString())
                .endsWith("\"v\":" + tree + "}}");
        ReaderLab.Result field = read(Carrier.JSON, "json", tree, tree);
        if (field.reading() instanceof ReadResult.Events) {
            assertThat(field.values().get("v")).hasToString(tree);
        } else {
            assertThat(field.problem()).contains("more digits than a double");
        }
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
            case JSON, GZIP -> "'mapping': {'root': '/d'}";
            case XML -> "'deserializerType': 'xml'";
            case ATTRIBUTE -> "'deserializerType': 'raw'";
            case AVRO, AVRO_JSON -> SchemasTest.AVRO + ", 'mapping': {'fields': {'v': '/orderId'}}";
            case PROTOBUF -> SchemasTest.PROTOBUF + ", 'mapping': {'fields': {'v': '/message_id'}}";
        };
    }
}
