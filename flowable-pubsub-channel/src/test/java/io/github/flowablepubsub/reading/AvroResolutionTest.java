package io.github.flowablepubsub.reading;

import static io.github.flowablepubsub.reading.ReaderLab.json;
import static io.github.flowablepubsub.reading.SchemaFiles.avro;
import static io.github.flowablepubsub.reading.SchemaFiles.resource;
import static io.github.flowablepubsub.reading.SchemasTest.written;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.flowablepubsub.lab.LogLines;
import org.apache.avro.Schema;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests that an Avro message written with another schema revision is read with the field names, defaults and types of
 * the channel's schema.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class AvroResolutionTest {
    private final ReaderLab lab = new ReaderLab();

    @AfterAll
    void stop() {
        lab.close();
    }

    private ReaderLab.Channel channel(String fields, Schema main, Schema old) {
        return lab.channel(
                fields,
                "'deserializerType': 'avro', 'schema': {'resource': '%s', 'revisions': {'old': '%s'}}"
                        .formatted(resource(main), resource(old)));
    }

    private static String read(ReaderLab.Channel channel, String body) {
        return channel.read(json(body).getBytes(UTF_8), written("JSON", "old")).text();
    }

    @Test
    void aliasesAndDefaultsApplyAcrossNamespacesAndInUnions() {
        Schema main = avro(
                "shop.v2",
                """
                {'name': 'id', 'type': 'string', 'aliases': ['no']},
                {'name': 'parts', 'type': {'type': 'array', 'items': ['null',
                  {'type': 'record', 'name': 'Line', 'fields': [{'name': 'unit', 'type': 'string', 'default': 'kg'}]},
                  {'type': 'record', 'name': 'Fee', 'aliases': ['shop.v1.Charge'],
                   'fields': [{'name': 'cents', 'type': 'long', 'aliases': ['price']}]}]}}
                """);
        Schema old = avro(
                "shop.v1",
                """
                {'name': 'no', 'type': 'string'},
                {'name': 'parts', 'type': {'type': 'array', 'items': [
                  {'type': 'record', 'name': 'Line', 'fields': []},
                  {'type': 'record', 'name': 'Charge', 'fields': [{'name': 'price', 'type': 'int'}]},
                  {'type': 'record', 'name': 'Note', 'fields': [{'name': 'text', 'type': 'string'}]}]}}
                """);
        String body = "{'no': 'A', 'parts': [{'shop.v1.Line': {}}, {'shop.v1.Charge': {'price': 5}},"
                + " {'shop.v1.Note': {'text': 'x'}}]}";

        assertThat(read(channel("all::full", main, old), body))
                .isEqualTo("{all={'id':'A','parts':[{'unit':'kg'},{'cents':5},{'text':'x'}]}}");
    }

    @Test
    void aFieldThatChangedBetweenBytesAndStringAcrossSchemaRevisionsIsConverted() {
        Schema main = avro("", "{'name': 'a', 'type': ['null', 'string']}, {'name': 'b', 'type': 'bytes'}");
        Schema old = avro("", "{'name': 'a', 'type': 'bytes'}, {'name': 'b', 'type': 'string'}");

        assertThat(read(channel("a:string b:string", main, old), "{'a': 'A-1', 'b': 'a'}"))
                .isEqualTo("{a=A-1, b=YQ==}");
    }

    @Test
    void aTimestampWhoseUnitDiffersBetweenRevisionsParksTheMessageOnlyIfTheEventUsesIt() {
        String fields = "{'name': 'id', 'type': 'int'}, {'name': 'at', 'type': {'type': 'long', 'logicalType': '%s'}}";
        Schema main = avro("", fields.formatted("timestamp-millis"));
        Schema old = avro("", fields.formatted("timestamp-micros"));

        assertThat(read(channel("id:integer", main, old), "{'id': 1, 'at': 1000}"))
                .isEqualTo("{id=1}");
        assertThat(read(channel("at:long", main, old), "{'id': 1, 'at': 1000}")).contains("another logical type");
    }

    @Test
    void aDefaultThatMayHideARenameParksTheMessageUntilTheSchemaKnowsTheOtherField() {
        String id = "{'name': 'id', 'type': 'string'}, ";
        String amount = id + "{'name': 'amount', 'type': 'long', 'default': 0";
        Schema main = avro("", amount + "}");
        Schema renamed = avro("", id + "{'name': 'total', 'type': 'long'}");
        String body = "{'id': 'A', 'total': 30}";

        assertThat(read(channel("amount:long", main, renamed), body))
                .contains("lacks amount", "If total is", "aliases", "append");
        assertThat(read(channel("amount:long", avro("", amount + ", 'aliases': ['total']}"), renamed), body))
                .isEqualTo("{amount=30}");
        Schema appended = avro("", amount + "}, {'name': 'total', 'type': 'long', 'default': 0}");
        assertThat(read(channel("amount:long", appended, renamed), body)).isEqualTo("{amount=0}");

        assertThat(read(channel("id:string", main, renamed), body)).isEqualTo("{id=A}");
        assertThat(read(channel("amount:long total:long", main, renamed), body)).isEqualTo("{amount=0, total=30}");
        assertThat(read(channel("amount:long", main, avro("", "{'name': 'id', 'type': 'string'}")), "{'id': 'A'}"))
                .isEqualTo("{amount=0}");
    }

    @Test
    void aRenameInsideAJsonFieldParksTheMessage() {
        String lines = "{'name': 'lines', 'type': {'type': 'array', 'items':"
                + " {'type': 'record', 'name': 'Line', 'fields': [{'name': '%s', 'type': 'long', 'default': 0}]}}}";
        var channel = channel("lines:json", avro("", lines.formatted("amount")), avro("", lines.formatted("total")));

        assertThat(read(channel, "{'lines': [{'total': 30}]}")).contains("Field lines", "lacks amount");
        assertThat(read(channel, "{'lines': []}")).isEqualTo("{lines=[]}");
    }

    @Test
    void aDeclaredSizeLargerThanTheBodyIsRejectedWithoutAllocatingIt() {
        Schema main = avro("", "{'name': 'a', 'type': {'type': 'bytes', 'logicalType': 'big-decimal'}}");
        Schema huge = avro("", "{'name': 'a', 'type': {'type': 'fixed', 'name': 'F', 'size': 2000000000}}");
        var channel = channel("a:string", main, huge);

        assertThat(channel.read(new byte[] {1}, written("BINARY", "old")).text())
                .contains("does not match");
        assertThat(read(channel, "{'a': 'x'}")).contains("does not match");
        assertThat(channel.read(new byte[] {14, 2, 1, -2, -1, -1, -1, 14}).text())
                .contains("the limit is 1000 digits");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
            'v', 'type': {'type': 'long', 'logicalType': 'timestamp-millis'} | ['null', DATE] | {'v': 1} | another logical type
            'v', 'type': ['null', DATE] | {'type': 'bytes', 'logicalType': 'big-decimal'} | {'v': {'int': 1}} | another logical type
            'v', 'type': 'long' | DATE | {'v': 1} | has long where the channel's schema has date
            'v', 'type': DATE | 'string' | {'v': 1} | has date where the channel's schema has string
            """)
    void aFieldWhoseLogicalTypeChangedIsReported(String written, String declared, String body, String expected) {
        String date = "{'type': 'int', 'logicalType': 'date'}";
        var channel = channel(
                "v:string",
                avro("", "{'name': 'v', 'type': " + declared.replace("DATE", date) + "}"),
                avro("", "{'name': " + written.replace("DATE", date) + "}"));
        try (LogLines log = new LogLines()) {
            assertThat(read(channel, body) + log.all()).contains(expected);
        }
    }
}
