package io.github.flowablepubsub.reading;

import static io.github.flowablepubsub.reading.ReaderLab.json;
import static io.github.flowablepubsub.reading.SchemaFiles.avro;
import static io.github.flowablepubsub.reading.SchemaFiles.proto;
import static io.github.flowablepubsub.reading.SchemaFiles.resource;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.github.flowablepubsub.channel.pipeline.KeyReader;
import io.github.flowablepubsub.channel.pipeline.ReadResult;
import io.github.flowablepubsub.lab.LogLines;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests how a channel reads messages after the publisher has renamed a field, sent an invalid value, or added a new
 * kind of message.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class PublisherChangeTest {

    private static final Map<String, String> ATTRIBUTES = Map.of("id", "E-1", "source", "shop", "order", "A-9");

    private final ReaderLab lab = new ReaderLab();

    @AfterAll
    void stop() {
        lab.close();
    }

    private ReaderLab.Channel channel(String fields, String options, String body) {
        String format = body.startsWith("<") ? "'deserializerType': 'xml'" : "'name': 'json'";
        return lab.channel(fields, options == null ? format : format + ", " + options);
    }

    private static byte[] bytes(String body) {
        return json(body).getBytes(UTF_8);
    }

    private static KeyReader.Result keys(ReaderLab.Channel channel, byte[] body) {
        return new KeyReader(channel.reader(), null)
                .read(channel.registered(), ReaderLab.Channel.message(body, ATTRIBUTES), "");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
            a:long k:string:key | | {'a': '1.200,50 EUR', 'k': 'A-1'} | A-1
            a:long k:string:key | | <o><a>x</a><k>A-1</k></o> | A-1
            a:json k:string:key | | <o><a>x<b/></a><k>A-1</k></o> | A-1
            source:long:header k:string:key | | {'k': 'A-1'} | A-1
            source:long order:string:key | 'deserializerType': 'raw' | text | A-9
            k:string:key n:long:key | | {'k': 'A-1', 'n': 'x'} | A-1
            order:string:key:header a:long | | {'a': | A-9
            k:string:key | 'mapping': {'fields': {'k': 'attribute:order'}} | { | A-9
            k:string:key a:long | 'mapping': {'required': ['a']} | {'k': 'A-1'} | A-1
            k:string:key a:long | 'eventFilter': [{'path': '/k'}] | {'k': 'A-1', 'a': 'x'} | A-1
            k:string:key a:double | 'mapping': {'root': '/payload'} | {'schema': {'type': 'struct', 'fields': [{'field': 'a', 'name': 'org.apache.kafka.connect.data.Decimal'}]}, 'payload': {'a': '?', 'k': 'A-1'}} | A-1
            k:long:key | | {'k': 'x'} |
            k:string:key | | {'k': 'A-1' |
            """)
    void anUnreadableMessageStillGetsItsEventAndCorrelationKeys_butNoDeduplicationKey(
            String fields, String options, String body, String key) {
        String deduplication = "'policy': {'deduplication': {'key': 'attribute:id'}}";
        var channel = channel(fields, options == null ? deduplication : options + ", " + deduplication, body);

        KeyReader.Result read = keys(channel, bytes(body));

        assertThat(read.reading()).isInstanceOf(ReadResult.Unreadable.class);
        assertThat(read.keys().eventKey()).isEqualTo(channel.registered().id().key());
        assertThat(read.keys().correlationKey()).isEqualTo(key);
        assertThat(read.keys().orderKey()).isEqualTo(key == null ? "#1" : key);
        assertThat(read.dedupKey()).isNull();
    }

    @ParameterizedTest
    @ValueSource(strings = {"avro", "protobuf"})
    void aJsonBodyThatViolatesItsSchemaIsUnreadable_butStillGetsItsEventAndCorrelationKeys(String format) {
        String schema = format.equals("avro")
                ? resource(
                        avro(
                                "shop",
                                "{'name': 'a', 'type': 'long'}, {'name': 'k', 'type': 'string'}, {'name': 't', 'type': 'string'}"))
                : resource(proto("proto3", "Order: int64 a 1, string k 2, string t 3"));
        var channel = lab.channel(
                "a:long k:string:key",
                "'deserializerType': '%s', 'schema': {'resource': '%s', 'encoding': 'json'},".formatted(format, schema)
                        + " 'channelEventKeyDetection': {'jsonField': 't'}");
        String event = channel.registered().id().key();

        KeyReader.Result read = keys(channel, bytes("{'a': '1.200,50 EUR', 'k': 'A-1', 't': '" + event + "'}"));

        assertThat(read.reading()).isInstanceOf(ReadResult.Unreadable.class);
        assertThat(read.keys().eventKey()).isEqualTo(event);
        assertThat(read.keys().correlationKey()).isEqualTo("A-1");
    }

    @Test
    void aMessageWithAnUndecodableBodyStillGetsItsCorrelationKeyFromAnAttribute() {
        var channel = lab.channel("order:string:key:header", "");

        assertThat(keys(channel, new byte[] {(byte) 0xff}).keys().correlationKey())
                .isEqualTo("A-9");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
            a:long | 'mapping': {'fields': {'a': ['/x', '/y']}} | {'y': 2, 'x': 1} | {a=1}
            a:long | 'mapping': {'fields': {'a': ['/x', '/y']}} | {'x': null, 'y': 2} | {a=2}
            a:string | 'mapping': {'fields': {'a': ['/x', '/y']}} | {'x': '', 'y': 'b'} | {a=b}
            a:string | 'mapping': {'fields': {'a': ['/x', '/y']}} | {'x': '', 'y': null} | {a=}
            a:long | 'mapping': {'fields': {'a': ['/x', '/y']}} | {'x': 'bad', 'y': 2} | a must be a whole number, but the message has text
            a:string | 'mapping': {'fields': {'a': ['/x', 'attribute:order']}} | {'x': 'b'} | {a=b}
            a:string | 'mapping': {'fields': {'a': ['/x', 'attribute:order']}} | {} | {a=A-9}
            a:string | 'mapping': {'fields': {'a': ['attribute:no', '/x']}} | {'x': 'b'} | {a=b}
            a:string | 'mapping': {'fields': {'a': ['/o/x', '//y']}} | <o><x/><y>b</y></o> | {a=b}
            a:string | 'mapping': {'fields': {'a': '/x'}, 'events': {'EVENT': {'fields': {'a': ['/y', '/z']}}}} | {'x': 1, 'z': 3} | {a=3}
            a:long b:boolean | 'mapping': {'required': ['a', 'b']} | {'a': 0, 'b': false} | {a=0, b=false}
            amount:long | 'mapping': {'required': ['amount']} | {'amountEur': 1} | amount is not at the top level, but /amountEur exists. This is a guess: if it is the same value, set mapping.fields.amount to ['/amount', '/amountEur']
            amount:long | 'mapping': {'required': ['amount']} | {'amount': null, 'amountEur': 1} | amount is null, but /amountEur exists
            amount:long | 'mapping': {'required': ['amount']} | {'amount': null} | amount is null; fix
            amount:long | 'mapping': {'required': ['amount']} | <o><amount/></o> | amount is null; fix
            amount:long | 'mapping': {'required': ['amount']} | <o><Amount>1</Amount></o> | to ['/*/amount', '/o/Amount']
            amount:long | 'mapping': {'required': ['amount']} | <DE8937><Amount>1</Amount></DE8937> | to ['/*/amount', '/*/Amount']
            a:long | 'mapping': {'events': {'EVENT': {'required': ['a']}}} | {} | required field a
            a:json | 'mapping': {'required': ['a'], 'lists': ['a']} | {'a': null} | a is null
            a:json | 'mapping': {'required': ['a'], 'lists': ['a']} | {'a': []} | {a=[]}
            a:long | 'mapping': {'required': ['a'], 'fields': {'a': ['/ordr/n', '/m']}} | {'order': {'n': 1}} | to ['/ordr/n', '/m', '/order/n']
            a:json | 'mapping': {'lists': ['a']} | <o><a> </a></o> | {a=[]}
            a:json | 'mapping': {'lists': ['a']} | <o><a n='1'/></o> | {a=[{'@n':'1'}]}
            a:json | 'mapping': {'lists': ['a', 1.5]} | {} | {a=[]}
            a:integer | | {'a': 1.5} | a must be a whole number, but the message has a fraction
            a:integer | | {'a': 3000000000} | has one that type integer
            a:boolean | | {'a': 1} | a must be true or false, but the message has a number
            a:string | | {'a': {}} | a must be a single value, but the message has an object
            a:long | | {'a': 'B88='} | decimal.handling.mode
            a:double | 'mapping': {'root': '/after'} | {'after': {'a': {'scale': 2, 'value': 'B88='}}} | decimal.handling.mode
            """)
    void aFieldIsReadFromItsFirstMappedPathWithAValue_orTheErrorExplainsWhyNot(
            String fields, String options, String body, String expected) {
        assertThat(channel(fields, options, body).read(bytes(body), ATTRIBUTES).text())
                .contains(expected);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
            {'path': '/n'} | {'n': {}} | Events
            {'path': '/n'} | {'n': false} | Events
            {'path': '/n'} | {'n': null} | Filtered
            {'path': '/n'} | {'a': 'no number'} | Filtered
            {'path': '/n'} | [1] | Unreadable
            {'path': '/n'} | {'m': | Unreadable
            {'path': '/n', 'in': [2, true]} | {'n': 2} | Events
            {'path': '/n', 'in': [2, true]} | {'n': '2'} | Events
            {'path': '/n', 'in': [2, true]} | {'n': true} | Events
            {'path': '/n', 'in': [2, true]} | {'n': 2.0} | Filtered
            {'path': '/n', 'in': ['']} | {'n': ''} | Events
            {'path': '/n', 'in': ['x']} | {'n': ['x']} | Events
            {'path': '/n'}, {'path': 'attribute:source', 'in': ['shop']} | {'n': 1} | Events
            {'path': '/n'}, {'path': 'attribute:source', 'in': ['app']} | {'n': 1} | Filtered
            {'path': 'attribute:none'} | { | Unreadable
            {'path': '/o/n'} | <o><n/></o> | Events
            {'path': '/o/n', 'in': ['x']} | <o><n> x </n></o> | Events
            {'path': '/o/@kind', 'in': ['x']} | <o kind='y'><a>bad</a></o> | Filtered
            {'path': '/o/n'} | <o> | Unreadable
            """)
    void theEventFilterAcceptsOnlyMatchingMessages(String conditions, String body, String expected) {
        var channel = channel("a:long", "'eventFilter': [" + conditions + "]", body);

        assertThat(channel.read(bytes(body), ATTRIBUTES).reading().getClass().getSimpleName())
                .isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
            'eventFilter': {'path': '/n'} | must be a list of JSON objects, each with path, in
            'eventFilter': [{'in': ['a']}] | eventFilter.0.path: is missing
            'eventFilter': [{'path': '/n'}, {'path': 'n'}] | eventFilter.1.path: must be a JSON pointer
            'eventFilter': [{'path': '/n', 'not': ['a']}] | unknown property
            'eventFilter': [{'path': '/n', 'in': []}] | must be a list
            'eventFilter': [{'path': '/n', 'in': [null]}] | must be text
            'eventFilter': [{'path': '/n', 'in': [1.10]}] | must be in quotes
            'eventFilter': [{'path': '/n'}], 'deserializerType': 'raw' | raw body
            'eventFilter': [{'path': '/n'}], 'claimCheckDelegateExpression': '${c}' | claim check
            'mapping': {'fields': {'a': []}} | a list of at least one
            'mapping': {'fields': {'a': ['/a', 'b']}} | must be a JSON pointer
            'mapping': {'required': 'a'} | must be a list
            """)
    void invalidMappingAndFilterOptionsAreRefused(String options, String problem) {
        assertThatThrownBy(() -> lab.channel("a:long", options)).hasStackTraceContaining(problem);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
            amount:long | {'k': 1, 'amountEur': 1} | /amountEur exists
            amount:long | {'k': 1, 'total_amount': 1} | /total_amount exists
            amountEur:long | {'k': 1, 'amount': 1} | /amount exists
            amount:long | {'k': 1, 'amuont': 1} | /amuont exists
            dueDate:string | {'k': 1, 'due_dates': 1} | /due_dates exists
            amount:long | <o><k>1</k><amountEur>1</amountEur></o> | /amountEur exists
            sourceApp:string:header | {'k': 1} | attribute source exists
            all:json:full | {'k': 1, 'a': '__debezium_unavailable_value'} | REPLICA IDENTITY
            after:json | {'k': 1, 'after': {'until': '-infinity'}} | infinity
            a:string | {'k': 1, 'a': 9223372036825200000} | infinity
            a:string | {'k': 1, 'a': 'infinity'} |
            note:string | {'k': 1, 'date': 1, 'name': 1} |
            discount:long | {'k': 1, 'account': 1} |
            line2:string | {'k': 1, 'line1': 1} |
            amount:long amountEur:long | {'k': 1, 'amountEur': 1} |
            amount:long | {'k': 1, 'amount': null, 'amountEur': 1} |
            amount:long | {'k': 1, 'lines': [{'amount': 1}]} |
            """)
    void aRenamedFieldOrPlaceholderValueLogsOneWarning(String fields, String body, String expected) {
        var channel = channel("k:string:key " + fields, null, body);
        try (LogLines log = new LogLines()) {
            channel.read(body.startsWith("<") ? "<o><k>1</k></o>" : "{'k': 1}");
            assertThat(warnings(log)).isEmpty();

            channel.read(bytes(body), ATTRIBUTES);
            channel.read(bytes(body), ATTRIBUTES);

            assertThat(warnings(log)).hasSize(expected == null ? 0 : 1).allMatch(line -> line.contains(expected));
        }
    }

    @Test
    void anEmptyXmlListElementIsReadAsAnEmptyListWithoutAWarning() {
        String body = "<o><k>1</k><lines/></o>";
        var channel = channel(
                "k:string:key lines:json",
                "'mapping': {'lists': ['lines'], 'fields': {'lines': '/o/lines/line'}}",
                body);
        try (LogLines log = new LogLines()) {
            assertThat(channel.read(body).text()).isEqualTo("{k=1, lines=[]}");
            assertThat(warnings(log)).isEmpty();
        }
    }

    @Test
    void theErrorForAnInfiniteNumberDoesNotSuggestThatItIsBase64() {
        var channel = lab.channel("a:double", "'mapping': {'root': '/after'}");

        assertThat(channel.read("{'after': {'a': 'Infinity'}}").problem())
                .contains("infinity")
                .doesNotContain("Base64");
    }

    @Test
    void anEmptyBodyLogsOneWarningAboutAMissingField() {
        var channel = lab.channel("a:string b:long", "");
        try (LogLines log = new LogLines()) {
            channel.read("");

            assertThat(warnings(log)).singleElement().asString().contains("a is not at the top level");
        }
    }

    private static List<String> warnings(LogLines log) {
        return log.all().stream().filter(line -> line.startsWith("WARN")).toList();
    }
}
