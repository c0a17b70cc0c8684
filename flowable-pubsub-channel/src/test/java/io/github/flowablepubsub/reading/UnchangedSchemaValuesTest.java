package io.github.flowablepubsub.reading;

import static io.github.flowablepubsub.reading.SchemaFiles.avro;
import static io.github.flowablepubsub.reading.SchemaFiles.proto;
import static io.github.flowablepubsub.reading.SchemaFiles.resource;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.Value;
import com.google.protobuf.util.JsonFormat;
import io.github.flowablepubsub.channel.pipeline.SchemaUnavailableException;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.avro.Conversions;
import org.apache.avro.Schema;
import org.apache.avro.generic.GenericData;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/**
 * Tests that each Avro or Protobuf value is either read unchanged or parks its message, even if the publisher uses
 * another schema revision. The Avro and Protobuf libraries encode the random values. {@code -Dschemas.seed=S} sets the
 * random seed.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("extended")
class UnchangedSchemaValuesTest {
    private static final long SEED = Long.getLong("schemas.seed", 1);
    private static final int MESSAGES = 200;
    private static final List<String> ENCODINGS = List.of("BINARY", "JSON");

    private final ReaderLab lab = new ReaderLab();

    /**
     * A value to encode, and the result expected from reading it into a string field.
     *
     * @param expected the exact string; or a float or double, in which case the string must have no exponent and parse
     *     to that number
     */
    private record Sample(Object written, Object expected) {
        static Sample of(Object value) {
            return new Sample(value, value instanceof Float || value instanceof Double ? value : value.toString());
        }
    }

    /**
     * A field's type in the publisher's schema revision ({@code writer}) and in the channel's schema ({@code main}),
     * and a generator of sample values.
     */
    private record Column(String writer, String main, Function<Random, Sample> values) {
        Column(String type, Function<Random, Sample> values) {
            this(type, type, values);
        }
    }

    private static final Schema UUID_ON_FIXED = Schema.createFixed("Id", null, null, 16);

    private static final List<Column> AVRO = List.of(
            new Column("'string'", random -> Sample.of(text(random))),
            new Column("'string'", "['null', 'string']", random -> Sample.of(text(random))),
            new Column("['null', 'long']", "'long'", random -> Sample.of(whole(random))),
            new Column("'int'", "'long'", random -> Sample.of((int) whole(random))),
            new Column("'long'", "'double'", random -> Sample.of(whole(random))),
            new Column("'long'", "'int'", random -> Sample.of(whole(random))),
            new Column("'float'", "'double'", random -> Sample.of(single(random))),
            new Column("'double'", random -> Sample.of(fraction(random))),
            new Column("'boolean'", random -> Sample.of(random.nextBoolean())),
            new Column("'bytes'", random -> bytes(random, ByteBuffer::wrap)),
            new Column("'bytes'", "'string'", random -> {
                String text = text(random);
                return new Sample(ByteBuffer.wrap(text.getBytes(UTF_8)), text);
            }),
            new Column(decimalType(3), decimalType(2), random -> {
                BigDecimal number = BigDecimal.valueOf(whole(random), 3);
                return new Sample(ByteBuffer.wrap(number.unscaledValue().toByteArray()), number.toPlainString());
            }),
            new Column("{'type': 'bytes', 'logicalType': 'big-decimal'}", random -> {
                BigDecimal number = BigDecimal.valueOf(whole(random), random.nextInt(-5, 30));
                return new Sample(
                        new Conversions.BigDecimalConversion().toBytes(number, null, null), number.toPlainString());
            }),
            new Column("{'type': 'fixed', 'name': 'Id', 'size': 16, 'logicalType': 'uuid'}", random -> {
                UUID id = new UUID(random.nextLong(), random.nextLong());
                return new Sample(new Conversions.UUIDConversion().toFixed(id, UUID_ON_FIXED, null), id.toString());
            }));

    private static final List<Column> PROTOBUF = List.of(
            new Column("string", random -> Sample.of(text(random))),
            new Column("bytes", random -> bytes(random, ByteString::copyFrom)),
            new Column("bool", random -> Sample.of(random.nextBoolean())),
            new Column("int32", "int64", random -> Sample.of((int) whole(random))),
            new Column("sint32", random -> Sample.of((int) whole(random))),
            new Column("sfixed64", random -> Sample.of(whole(random))),
            new Column("uint32", random -> {
                int bits = (int) whole(random);
                return new Sample(bits, Integer.toUnsignedString(bits));
            }),
            new Column("uint64", random -> {
                long bits = whole(random);
                return new Sample(bits, Long.toUnsignedString(bits));
            }),
            new Column("float", random -> Sample.of(single(random))),
            new Column("double", random -> Sample.of(fraction(random))),
            new Column(".google.protobuf.Value", random -> {
                double number = fraction(random);
                double finite = Double.isFinite(number) ? number : 4711;
                return new Sample(Value.newBuilder().setNumberValue(finite).build(), finite);
            }),
            // The publisher has widened this field to int64. If the channel's schema.revisions lacks the publisher's
            // revision, a value beyond int32 must park the message.
            new Column("int64", "int32", random -> Sample.of(random.nextInt(8) == 0 ? whole(random) : 7L)));

    @AfterAll
    void stop() {
        lab.close();
    }

    @Test
    void avroValuesOfFetchedRevisionsArriveUnchangedOrAreParked() {
        Random random = new Random(SEED);
        Schema main = avro("shop", join(AVRO, i -> "{'name': 'f%d', 'aliases': ['old%d'], 'type': %s}"
                .formatted(i, i, AVRO.get(i).main())));
        var channel = channel(AVRO, "'deserializerType': 'avro', 'schema': {'resource': '" + resource(main) + "'}");
        for (int revision = 0; revision < MESSAGES / 20; revision++) {
            Schema writer = avroRevision(random);
            lab.schemas = (any, name) -> writer.toString();
            for (int message = 0; message < 20; message++) {
                List<Sample> samples = draw(AVRO, random);
                GenericData.Record order = new GenericData.Record(writer);
                order.put("added", text(random));
                for (int i = 0; i < samples.size(); i++) {
                    order.put(
                            writer.getField("f" + i) == null ? "old" + i : "f" + i,
                            samples.get(i).written());
                }
                for (String encoding : ENCODINGS) {
                    var attributes = attributes(encoding, "r" + revision);
                    var result = await().ignoreException(SchemaUnavailableException.class)
                            .pollInSameThread()
                            .pollDelay(Duration.ZERO)
                            .until(() -> channel.read(SchemasTest.encode(order, encoding), attributes), any -> true);
                    assertUnchanged(result, samples);
                }
            }
        }
    }

    /** Returns a random schema revision with renamed, reordered and added fields, and possibly another namespace. */
    private static Schema avroRevision(Random random) {
        List<String> fields = new ArrayList<>(List.of("{'name': 'added', 'type': 'string'}"));
        for (int i = 0; i < AVRO.size(); i++) {
            fields.add("{'name': '%s%d', 'type': %s}"
                    .formatted(
                            random.nextBoolean() ? "f" : "old", i, AVRO.get(i).writer()));
        }
        Collections.shuffle(fields, random);
        return avro(random.nextBoolean() ? "shop" : "other", String.join(", ", fields));
    }

    @Test
    void protobufValuesOfAnyRevisionArriveUnchangedOrAreParked() throws IOException {
        Random random = new Random(SEED);
        FileDescriptor main = protobufRevision("f", Column::main, "");
        FileDescriptor renamed = protobufRevision("old", Column::writer, "");
        FileDescriptor newer = protobufRevision("f", Column::writer, ", string added 99");
        var channel = channel(
                PROTOBUF,
                "'deserializerType': 'protobuf', 'schema': {'resource': '%s', 'revisions': {'listed': '%s'}}"
                        .formatted(resource(main), resource(renamed)));
        for (int message = 0; message < MESSAGES; message++) {
            List<Sample> samples = draw(PROTOBUF, random);
            long widened = (Long) samples.get(samples.size() - 1).written();
            for (String encoding : ENCODINGS) {
                assertUnchanged(
                        channel.read(encode(renamed, samples, encoding), attributes(encoding, "listed")), samples);
                byte[] body = encode(newer, samples, encoding);
                var unlisted = channel.read(body, attributes(encoding, "unlisted"));
                // JSON leaves out a zero, and has no field numbers to show that "added" is not its new name.
                boolean mayBeRenamed = encoding.equals("JSON")
                        && new ObjectMapper().readTree(body).size() <= samples.size();
                if (widened == (int) widened && mayBeRenamed) {
                    assertThat(unlisted.problem()).contains("has the unknown field added");
                } else if (widened == (int) widened) {
                    assertUnchanged(unlisted, samples);
                } else {
                    assertThat(unlisted.parked()).as("%s in an int32", widened).isTrue();
                }
            }
        }
    }

    private static FileDescriptor protobufRevision(String prefix, Function<Column, String> type, String more) {
        return proto(
                "proto3",
                "Order: " + join(PROTOBUF, i -> type.apply(PROTOBUF.get(i)) + " " + prefix + i + " " + (i + 1)) + more);
    }

    private static byte[] encode(FileDescriptor file, List<Sample> samples, String encoding) throws IOException {
        Descriptor type = file.findMessageTypeByName("Order");
        DynamicMessage.Builder order = DynamicMessage.newBuilder(type);
        for (FieldDescriptor field : type.getFields()) {
            order.setField(
                    field,
                    field.getIndex() < samples.size()
                            ? samples.get(field.getIndex()).written()
                            : "added");
        }
        return encoding.equals("JSON")
                ? JsonFormat.printer().print(order).getBytes(UTF_8)
                : order.build().toByteArray();
    }

    private ReaderLab.Channel channel(List<Column> columns, String options) {
        return lab.channel(join(columns, i -> "f" + i + ":string").replace(",", ""), options);
    }

    private static String join(List<Column> columns, Function<Integer, String> byIndex) {
        return IntStream.range(0, columns.size()).boxed().map(byIndex).collect(Collectors.joining(", "));
    }

    private static List<Sample> draw(List<Column> columns, Random random) {
        return columns.stream().map(column -> column.values().apply(random)).toList();
    }

    private static Map<String, String> attributes(String encoding, String revision) {
        return Map.of(
                "googclient_schemaname", "projects/p/schemas/order",
                "googclient_schemaencoding", encoding,
                "googclient_schemarevisionid", revision);
    }

    private static void assertUnchanged(ReaderLab.Result result, List<Sample> samples) {
        Map<String, Object> values = result.values();
        for (int i = 0; i < samples.size(); i++) {
            Object expected = samples.get(i).expected();
            String actual = (String) values.get("f" + i);
            if (expected instanceof Number number && Double.isFinite(number.doubleValue())) {
                assertThat(actual).as("f%d", i).matches("-?[0-9]+(\\.[0-9]*[1-9])?");
                double parsed = expected instanceof Float ? Float.parseFloat(actual) : Double.parseDouble(actual);
                assertThat(parsed).as("f%d", i).isEqualTo(number.doubleValue());
            } else {
                assertThat(actual).as("f%d", i).isEqualTo(expected.toString());
            }
        }
    }

    private static String decimalType(int scale) {
        return "{'type': 'bytes', 'logicalType': 'decimal', 'precision': 30, 'scale': " + scale + "}";
    }

    /** Returns a random long with a random number of significant bits. */
    private static long whole(Random random) {
        return random.nextLong() >> random.nextInt(Long.SIZE);
    }

    private static double fraction(Random random) {
        return switch (random.nextInt(4)) {
            case 0 -> Double.longBitsToDouble(random.nextLong());
            case 1 -> (double) whole(random);
            case 2 -> random.nextInt() / 100.0;
            default ->
                List.of(0.0, Double.NaN, Double.NEGATIVE_INFINITY, Double.MIN_VALUE, Double.MAX_VALUE)
                        .get(random.nextInt(5));
        };
    }

    private static float single(Random random) {
        return random.nextBoolean() ? Float.intBitsToFloat(random.nextInt()) : (float) fraction(random);
    }

    private static String text(Random random) {
        List<String> pieces = List.of("a", "ö", "\uD83D\uDE00", "\"", "\\", "\0", "\n", " ", "1e5", "null", "\u2028");
        return random.ints(random.nextInt(6), 0, pieces.size())
                .mapToObj(pieces::get)
                .collect(Collectors.joining());
    }

    private static Sample bytes(Random random, Function<byte[], Object> wrap) {
        byte[] bytes = new byte[random.nextInt(8)];
        random.nextBytes(bytes);
        return new Sample(wrap.apply(bytes), Base64.getEncoder().encodeToString(bytes));
    }
}
