package io.github.flowablepubsub.reading;

import static io.github.flowablepubsub.reading.ReaderLab.json;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.github.flowablepubsub.channel.pipeline.ReadResult;
import io.github.flowablepubsub.lab.LogLines;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests that an event filter or field mapping never drops a message, an array item or a value without a recorded
 * reason.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class SilentLossTest {

    private final ReaderLab lab = new ReaderLab();

    @AfterAll
    void stop() {
        lab.close();
    }

    private ReaderLab.Channel channel(String fields, String options, String body) {
        return lab.channel(fields, (body.startsWith("<") ? "'deserializerType': 'xml', " : "") + options);
    }

    private static String outcome(ReaderLab.Result read) {
        if (read.reading() instanceof ReadResult.Filtered filtered) {
            return "filtered: " + filtered.condition().replace('"', '\'');
        }
        return (read.parked() ? "parked: " : "passed: ") + read.text();
    }

    private static List<String> warnings(LogLines log) {
        return log.all().stream().filter(line -> line.startsWith("WARN")).toList();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
            {'path': '/n', 'in': ['x', 2]} | {'n': [null, 'y', 2]} | passed
            {'path': '/n', 'in': ['x']}, {'path': '/n', 'in': ['y']} | {'n': ['y', 'x']} | passed
            {'path': '/n', 'in': ['x']}, {'path': '/n', 'in': ['y']} | {'n': ['x']} | filtered: /n is none of [y]
            {'path': '/n', 'in': ['x']} | {'n': []} | filtered
            {'path': '/n', 'in': ['x']} | {'n': [['x']]} | filtered
            {'path': '/n', 'in': ['x']} | {'n': {'code': 'x'}} | filtered
            {'path': '/d/n', 'in': ['x']} | {'d': {'m': ['x'], 'n': ['y']}} | filtered
            {'path': '/data/n', 'in': ['x']} | {'specversion': '1.0', 'data_base64': 'eyJuIjpbIngiXX0='} | passed
            {'path': '/o/n', 'in': ['x']} | <o><n>y</n><n> x </n></o> | passed
            {'path': '//n/@t', 'in': ['x']} | <o><n t='y'/><n t='x'/></o> | passed
            {'path': '/o/n', 'in': ['x']} | <o><n>y</n><n>z</n></o> | filtered
            {'path': '/o/n', 'in': ['x']} | <o><n><i>x</i><i>z</i></n></o> | filtered
            {'path': '/n'} | 'text' | parked
            {'path': '/d/n'} | [{'d': {'n': 1}}] | parked: The filter can't check /d/n, because the body is an array
            {'path': ['/n', '/0/n']} | [{'m': 1}] | filtered
            {'path': '/d/n'} | null | filtered
            {'path': '/d/n'} | 7 | filtered
            {'path': '/d/n'} | {'d': null} | filtered
            {'path': ['/d/n', '/d/m']} | {'d': [{'n': 1}]} | filtered
            {'path': '/data/n'} | {'specversion': '1.0', 'data_base64': 'WzFd'} | filtered
            {'path': '/data/n'} | {'specversion': '1.0', 'data_base64': 'aGVsbG8='} | filtered
            {'path': '/data/n'} | {'specversion': '1.0', 'data_base64': '//4='} | filtered
            {'path': '/data/n'} | {'specversion': '1.0', 'data_base64': '?'} | parked
            {'path': ['count(/o/m)', 'count(/o/n)']} | <o><n>1</n></o> | passed
            {'path': ['count(/o/m)', '/o/n'], 'in': [0]} | <o><n>1</n></o> | passed
            {'path': ['/o/paid = 1', '/o/paidAt']} | <o><paid>0</paid><paidAt/></o> | filtered
            {'path': '/orders/n'} | {'orders': [{'n': 1}]} | filtered: /orders/n has no value
            {'path': '/d/n'} | {'d': 'e30='} | filtered
            {'path': '/customer/n'} | {'customer': 'c-1'} | filtered
            {'path': '/metadata/n'} | {'metadata': []} | filtered
            {'path': '/0/n'} | [{'m': 1}] | filtered
            {'path': '/n'}, {'path': 'attribute:ours'} | [1] | filtered: attribute:ours
            {'path': '/o/n > 1'} | <o><n>1</n></o> | filtered: /o/n > 1 is false
            {'path': '/o/n > 1', 'in': [false]} | <o><n>1</n></o> | passed
            {'path': 'count(/o/m)'} | <o><n>1</n></o> | filtered
            {'path': 'normalize-space(/o/m)'} | <o><n>1</n></o> | filtered
            {'path': '/o/n'} | <o><n>false</n></o> | passed
            {'path': ['/o/m = 1', '/o/n = 1']} | <o><n>1</n></o> | passed
            {'path': ['/m', '/n'], 'in': ['x']} | {'m': '', 'n': 'x'} | passed
            {'path': ['/m', '/n'], 'in': ['x']} | {'m': 'y', 'n': 'x'} | filtered: /m or /n is none of [x]
            {'path': '/status', 'in': ['PAID']} | {'state': 'PAID'} | parked: The filter can't check /status, because the message lacks it, but /state exists. If that is its new name, set eventFilter.0.path to ['/status', '/state']. If such messages are not yours, add {'path': ['/status']} to eventFilter
            {'path': '/status', 'in': ['PAID']} | {'sku': 1} | parked: The filter can't check /status, because the message lacks it; fix the publisher or eventFilter.0.path. If such
            {'path': '/o/status', 'in': ['PAID']} | <o><state>PAID</state></o> | parked
            {'path': 'attribute:kind', 'in': ['x']} | `` | parked
            {'path': '/status', 'in': ['PAID']} | `` | filtered
            {'path': '/status', 'in': ['PAID']} | {'status': null} | filtered
            {'path': '/status', 'in': ['PAID']}, {'path': '/status'} | {'state': 'PAID'} | filtered: /status has no value
            {'path': '/status', 'in': ['PAID']}, {'path': '/type', 'in': ['paid']} | {'type': 'stock'} | filtered: /type
            {'path': '/status'}, {'path': '/type', 'in': ['paid']} | {'Status': 1, 'type': 'stock'} | filtered: /type
            {'path': '/n'}, {'path': '/n', 'in': [1]} | {'N': 1} | parked: The filter can't check /n, because the message lacks it, but /N exists. If that is its new name, set eventFilter.0.path to ['/n', '/N'] and eventFilter.1.path to ['/n', '/N']. If such messages are not yours, add {'path': ['/n', '/N']} to eventFilter
            {'path': '/n'}, {'path': '/n', 'in': [1]}, {'path': ['/n', '/N']} | {'N': 1} | filtered
            {'path': '/n', 'in': [1]} | {'n': 1, 'n': 2} | parked: The body has the member n twice
            {'path': '/n', 'in': [1]} | {'n': 2, 'd': {'a': 1, 'a': 2}} | filtered
            """)
    void anEventFilterPassesAMessageOrRecordsWhyItWasFilteredOrParked(String conditions, String body, String expected) {
        var channel = channel("a:long", "'mapping': {'root': '/d'}, 'eventFilter': [" + conditions + "]", body);

        assertThat(outcome(channel.read(body))).startsWith(expected);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
            /salesChannel | {'sales_channel': 'secret'} | set eventFilter.0.path to ['/salesChannel', '/sales_channel']
            /o/salesChannel | <o><SalesChannel>secret</SalesChannel></o> | /o/SalesChannel exists
            /metaData/shop | {'meta_data': {'shop': 1}} | '/meta_data/shop']
            attribute:sourceApp | {} | attribute source_app exists
            /orderId | {'order_id': 1} | /order_id exists
            /order | {'orderId': 1} |
            /paidAt | {'paid': false} |
            /paid | {'paidAt': 1, 'pid': 1} |
            /state | {'stage': 1} |
            /orderData/id | {'order': {'id': 1}} |
            /o/paidAt | <o><paid>false</paid></o> |
            attribute:source | {} |
            attribute:source.app | {} | attribute source_app exists
            /salesChannel | {'salesChannel': null, 'sales_channel': 1} |
            /subscriptionNotification | {'testNotification': {}} |
            """)
    void aFilterPathThatMissesOnlyByCaseOrSeparatorsParksTheMessage(String path, String body, String expected) {
        var channel = channel(
                "orderId:string",
                "'mapping': {'fields': {'orderId': ['/orderId', '/order_id']}}, 'eventFilter': [{'path': '" + path
                        + "'}]",
                body);
        try (LogLines log = new LogLines()) {
            channel.read(body.startsWith("<") ? "<o/>" : "{}");
            for (int i = 0; i < 2; i++) {
                assertThat(outcome(channel.read(json(body).getBytes(UTF_8), Map.of("source_app", "secret"))))
                        .startsWith(expected == null ? "filtered" : "parked")
                        .contains(expected == null ? path : expected)
                        .doesNotContain("secret");
            }
            assertThat(warnings(log)).isEmpty();
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
            'root': '/orders/0' | {'orders': [{'k': 1, 'a': 2}, {}]} | 1
            'root': '/orders/0' | {'orders': [{'k': 1, 'a': 2}]} | 0
            'root': '/0/order' | [{'order': {'k': 1, 'a': 2}}, {}] | 1
            'root': '/orders/0' | {'orders': {'0': {'k': 1, 'a': 2}, '1': {}}} | 0
            'root': '/all/o[1]' | <all><o><k>1</k><a>2</a></o><o/></all> | 1
            'root': '(//o)[last()]' | <all><o/><o><k>1</k><a>2</a></o></all> | 1
            'root': '/all/o[1]' | <all><o><k>1</k><a>2</a></o><sum/></all> | 0
            'root': '/all/o[@main]' | <all><o main='1'><k>1</k><a>2</a></o><o/></all> | 0
            'fields': {'k': '/orders/0/id', 'a': '/orders/0/sum'} | {'orders': [{'id': 1, 'sum': 2}, {}]} | 1
            'fields': {'k': '/all/o[1]/k', 'a': '/all/o[1]/a'} | <all><o><k>1</k><a>2</a></o><o/></all> | 1
            'fields': {'a': '/lines/0/sum'} | {'k': 1, 'lines': [{'sum': 2}, {}]} | 0
            'fields': {'k': '/0', 'a': '/1'} | [1, 2] | 0
            'fields': {'k': '/cells/0/v', 'a': '/cells/1/v'} | {'cells': [{'v': 1}, {'v': 2}]} | 0
            'fields': {'k': '/r/c[1]', 'a': '/r/c[2]'} | <r><c>1</c><c>2</c></r> | 0
            'fields': {'k': '/0', 'a': '/1/sum'} | [1, {'sum': 2}] | 0
            'fields': {'k': '/rows/0/0', 'a': '/rows/0/1'} | {'rows': [[1, 2]]} | 0
            'fields': {'k': '/rows/0/0', 'a': '/rows/0/1'} | {'rows': [[1, 2], [3, 4]]} | 1
            'fields': {'k': '/t/r[1]/c[1]', 'a': '/t/r[1]/c[2]'} | <t><r><c>1</c><c>2</c></r><r/></t> | 1
            'root': '/all/o[1]', 'fields': {'k': 'concat(/all/x, /all/o[1]/k)'} | <all><o><k>1</k><a>2</a></o><o/></all> | 1
            'fields': {'k': 'string((//o[contains(k, 1)])[1]/k)'} | <all><a>2</a><o><k>1</k></o><o><k>12</k></o></all> | 1
            'fields': {'k': '/orders/0/id'} | {'a': 2, 'orders': [{'id': 1}, {}, {'id': 3}]} | 1
            'fields': {'k': '/lines/0/id'} | {'a': 2, 'lines': [{'id': 1}, {}, {'id': 1}]} | 0
            'fields': {'k': '/o/l[1]/@k'} | <o><a>2</a><l k='1'/><l/><l k='1'/></o> | 0
            'root': '/1' | ['paid', {'k': 1, 'a': 2}] | 0
            'root': '/r/c[2]' | <r><c/><c><k>1</k><a>2</a></c></r> | 0
            'root': '/parts/0' | {'parts': [{'k': 1, 'a': 2}, {'k': 1, 'a': 3}]} | 1
            'fields': {'k': '/ids/0'} | {'a': 2, 'ids': [1, 3]} | 1
            'fields': {'k': ['/k', '/orders/0/id']} | {'a': 2, 'orders': [{'id': 1}, {'id': 3}]} | 1
            'fields': {'k': ['/k', '/orders/0/id']} | {'k': 1, 'a': 2, 'orders': [{'id': 3}, {}]} | 0
            'root': '/d', 'fields': {'k': '/d/orders/0/id'} | {'d': {'a': 2, 'orders': [{'id': 1}, {'id': 3}]}} | 1
            'root': '/history/0', 'fields': {'k': '/k'} | {'k': 1, 'history': [{'a': 2}, {}]} | 0
            'root': '/o/h[1]', 'fields': {'k': '/o/k'} | <o><k>1</k><h><a>2</a></h><h/></o> | 0
            'fields': {'k': '/all/o[1]/@k'} | <all><a>2</a><o k='1'/><o k='3'/></all> | 1
            'fields': {'k': 'normalize-space(/all/o[1]/k)'} | <all><a>2</a><o><k>1</k></o><o/></all> | 1
            'fields': {'k': '/all/o[n[1] = 5]/k'} | <all><a>2</a><o><k>1</k><n>5</n><n/></o></all> | 0
            'fields': {'k': 'concat(/o/x, /o/k[1])'} | <o><a>2</a><k>1</k></o> | 0
            """)
    void aMessageIsParkedIfItsEventIsOneOfSeveralItems(String mapping, String body, int parked) {
        var channel = channel("k:string:key a:long", "'mapping': {" + mapping + "}", body);
        try (LogLines log = new LogLines()) {
            assertThat(channel.read(body).text()).contains(parked == 1 ? "docs/recipes/batch.md" : "{k=1, a=2}");
            assertThat(warnings(log)).isEmpty();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"[{'sku': 1}]", "'text'", "null"})
    void aCloudEventWhoseDataIsNotAnObjectIsFilteredOutInStructuredAndBinaryMode(String data) {
        var channel = lab.channel(
                "k:string:key",
                """
                'eventKeyAttribute': 'ce-type', 'channelEventKeyDetection': {'jsonField': 'type'},
                'mapping': {'root': '/data'}, 'eventFilter': [{'path': '/data/k'}]
                """);

        assertThat(List.of(
                        channel.read("{'type': 'stock', 'data': " + data + "}"),
                        channel.read(json(data).getBytes(UTF_8), Map.of("ce-type", "stock"))))
                .allSatisfy(read -> assertThat(outcome(read)).isEqualTo("filtered: /data/k has no value"));
    }

    @Test
    void aCloudEventWhoseBase64DataIsNestedTooDeeplyIsParkedRatherThanFiltered() {
        var channel = lab.channel("a:long", "'eventFilter': [{'path': '/data/n'}]");
        String deep = Base64.getEncoder().encodeToString(("[".repeat(600) + "]".repeat(600)).getBytes(UTF_8));

        assertThat(channel.read("{'specversion': '1.0', 'data_base64': '" + deep + "'}")
                        .problem())
                .contains("limits");
    }

    @ParameterizedTest
    @ValueSource(strings = {"{'n': 1", " {'n': 1} {'n': 2}", "{'n': 'Größe'}"})
    void aCloudEventWithMalformedJsonInItsBase64DataIsParkedRatherThanFiltered(String data) {
        var channel = lab.channel("a:long", "'eventFilter': [{'path': '/data/n'}]");
        String encoded = Base64.getEncoder().encodeToString(json(data).getBytes(ISO_8859_1));

        assertThat(outcome(channel.read("{'specversion': '1.0', 'data_base64': '" + encoded + "'}")))
                .startsWith("parked: The CloudEvent's data_base64 does not hold JSON");
    }

    @Test
    void aMessageIsFilteredOutIfItsAvroUnionHoldsAListWhereTheFilterExpectsAMap() {
        String schema = SchemaFiles.resource(
                SchemaFiles.avro(
                        "shop",
                        """
                {'name': 'data', 'type': [{'type': 'map', 'values': 'long'}, {'type': 'array', 'items': 'long'}]}
                """));
        var channel = lab.channel(
                "a:long",
                """
                'deserializerType': 'avro', 'schema': {'resource': '%s', 'encoding': 'json'},
                'mapping': {'root': '/data'}, 'eventFilter': [{'path': '/data/a'}]
                """
                        .formatted(schema));

        assertThat(outcome(channel.read("{'data': {'array': [1]}}"))).startsWith("filtered");
        assertThat(outcome(channel.read("{'data': {'map': {'a': 1}}}"))).isEqualTo("passed: {a=1}");
    }

    @ParameterizedTest
    @CsvSource({
        "sum(/o/due), 0",
        "count(/o/none), 0",
        "/o/total - 900, 0",
        "-/o/due, 0",
        "number(/o/none), 900",
        "string(/o/none), 900"
    })
    void anXPathResultOfZeroIsUsedInsteadOfTheFallbackPath(String xpath, long expected) {
        String body = "<o><due>0</due><total>900</total></o>";
        var channel = channel("a:long", "'mapping': {'fields': {'a': ['" + xpath + "', '/o/total']}}", body);

        assertThat(channel.read(body).values()).containsEntry("a", expected);
    }

    @Test
    void theErrorForAMissingFieldSaysThatTheSuggestedMappingPathIsAGuess() {
        var channel = lab.channel("amount:long", "'mapping': {'required': ['amount']}");

        assertThat(channel.read("{'taxAmount': 19, 'totalAmount': 119}").problem())
                .contains("/taxAmount exists. This is a guess: if it is the same value, set mapping.fields.amount");
    }

    @ParameterizedTest
    @ValueSource(strings = {"{'orders': [{'k': 1}]}", "[{'k': 1}]", "<all><o><k>1</k></o><o><k>2</k></o></all>"})
    void theErrorForABodyWithSeveralEventsPointsToTheDocumentation(String body) {
        var channel = channel("k:string:key", "'mapping': {'required': ['k']}", body);

        assertThat(channel.read(body).problem())
                .contains("docs/recipes/batch.md")
                .doesNotContain("mapping.");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
            {'k': '', 'a': 'x'} | parked: The required field k is empty; fix the publisher or mapping.events.
            <o><k> </k><a>x</a></o> | parked: The required field k is empty
            {'k': '1', 'a': ''} | passed: {k=1, a=}
            """)
    void aRequiredFieldMayBeEmptyUnlessItIsACorrelationParameter(String body, String expected) {
        var channel =
                channel("k:string:key a:string", "'mapping': {'events': {'EVENT': {'required': ['k', 'a']}}}", body);

        assertThat(outcome(channel.read(body))).startsWith(expected);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
            {'cents': 900, 'items': ['x'], 'settled': true} | {a=900, b=['x'], c=true}
            {'amount': 7, 'cents': 900, 'lines': ['y'], 'items': ['x']} | {a=7, b=['y'], c=false}
            {'settled': true} | {a=0, b=[], c=true}
            """)
    void aFallbackMappingPathOverridesAProtobufDefault(String body, String expected) {
        String schema = SchemaFiles.resource(
                SchemaFiles.proto(
                        "proto3",
                        "Order: int64 amount 1, int64 cents 2, repeated string lines 3, repeated string items 4, bool paid 5, bool settled 6"));
        var channel = lab.channel(
                "a:long b:json c:boolean",
                """
                'deserializerType': 'protobuf', 'schema': {'resource': '%s', 'encoding': 'json'},
                'mapping': {'required': ['a'],
                  'fields': {'a': ['/amount', '/cents'], 'b': ['/lines', '/items'], 'c': ['/paid', '/settled']}}
                """
                        .formatted(schema));

        assertThat(channel.read(body).text()).isEqualTo(expected);
    }

    @Test
    void aFallbackMappingPathOverridesAnAvroDefault_butNotAnExplicitZero() {
        String cents = "{'name': 'cents', 'type': 'long'}";
        String main = SchemaFiles.resource(
                SchemaFiles.avro("shop", "{'name': 'amount', 'type': 'long', 'default': 0}, " + cents));
        var channel = lab.channel(
                "a:long",
                """
                'deserializerType': 'avro', 'mapping': {'fields': {'a': ['/amount', '/cents']}},
                'schema': {'resource': '%s', 'encoding': 'json', 'revisionId': 'r1', 'revisions': {'r2': '%s'}}
                """
                        .formatted(main, SchemaFiles.resource(SchemaFiles.avro("shop", cents))));

        assertThat(channel.read(json("{'cents': 9}").getBytes(UTF_8), Map.of("googclient_schemarevisionid", "r2"))
                        .text())
                .isEqualTo("{a=9}");
        assertThat(channel.read("{'amount': 0, 'cents': 9}").text()).isEqualTo("{a=0}");
    }

    @Test
    void theTenantAttributeTakesPrecedence_andAMessageWithoutATenantIsUnreadable() {
        var channel = lab.channel(
                "a:long",
                "'tenantIdAttribute': 'shop', 'channelEventTenantIdDetection': {'jsonPointerExpression': '/t'}");
        String event = channel.registered().id().key();
        byte[] body = json("{'t': 'south'}").getBytes(UTF_8);

        assertThat(channel.read(body, Map.of("shop", "north")).reading())
                .isEqualTo(new ReadResult.UnknownEvent(event, "north"));
        assertThat(channel.read(body).reading()).isEqualTo(new ReadResult.UnknownEvent(event, "south"));
        assertThat(List.of(
                        channel.read("{}"),
                        channel.read(body, Map.of("shop", " ")),
                        channel.read(body, Map.of("shop", "a\0b"))))
                .allSatisfy(read -> assertThat(read.problem()).contains("tenantIdAttribute (shop"));
        assertThatThrownBy(() ->
                        lab.channel("a:long", "'tenantIdAttribute': 'shop', 'pipelineDelegateExpression': '${p}'"))
                .hasStackTraceContaining("tenantIdAttribute: has no effect");
    }
}
