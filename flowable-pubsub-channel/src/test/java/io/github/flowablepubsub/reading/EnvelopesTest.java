package io.github.flowablepubsub.reading;

import static io.github.flowablepubsub.reading.ReaderLab.json;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.flowablepubsub.channel.pipeline.ReadResult;
import java.util.Base64;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests reading fields from CloudEvents and Debezium change events, including encoded values such as Base64 decimals.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class EnvelopesTest {

    static final String BOTH_MODES =
            "'eventKeyAttribute': 'ce-type', 'channelEventKeyDetection': {'jsonField': 'type'}";

    private static final String DECIMAL =
            "'name': 'org.apache.kafka.connect.data.Decimal', 'parameters': {'scale': '2'}";

    /**
     * The Debezium schema of a table row with a decimal {@code d}, a variable-scale decimal {@code v}, a list of
     * decimals {@code l}, and bytes {@code b}.
     */
    private static final String SCHEMA =
            "{'type': 'struct', 'fields': [{'field': 'after', 'type': 'struct', 'fields': ["
                    + "{'field': 'd', " + DECIMAL
                    + "}, {'field': 'v', 'name': 'io.debezium.data.VariableScaleDecimal'},"
                    + "{'field': 'l', 'type': 'array', 'items': {" + DECIMAL
                    + "}}, {'field': 'b', 'type': 'bytes'}]}]}";

    private final ReaderLab lab = new ReaderLab();

    @AfterAll
    void stop() {
        lab.close();
    }

    static String change(String row) {
        return "{'payload': {'after': " + row + "}, 'schema': " + SCHEMA + "}";
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
            d:string | {'d': 'B88='} | {d=19.99}
            d:double | {'d': '+DE='} | {d=-19.99}
            d:string | {'d': 'AA=='} | {d=0.00}
            d:string | {'d': 19.99} | {d=19.99}
            d:string | {'d': null} | {d=null}
            v:string b:string | {'v': {'value': 'B88=', 'scale': 3}, 'b': 'B88='} | {v=1.999, b=B88=}
            v:long | {'v': {'scale': -2, 'value': 'B88='}} | {v=199900}
            l:json | {'l': ['B88=', null, 'ZA==']} | {l=[19.99,null,1.00]}
            b:string | {'d': '?', 'b': 'x'} | {b=x}
            d:string | {'d': '?'} | decimal.handling.mode
            v:string | {'v': {'scale': 2000000000, 'value': 'B88='}} | decimal.handling.mode
            v:string | {'v': {'scale': [2], 'value': 'B88='}} | decimal.handling.mode
            all::full d:string | {'d': 'B88='} | {all={'payload':{'after':{'d':'B88='}}
            """)
    void debeziumDecimalsAreDecodedByTheSchema(String fields, String row, String expected) {
        var channel = lab.channel(fields, "'mapping': {'root': '/payload/after'}");

        assertThat(channel.read(change(row)).text()).contains(expected);
    }

    @Test
    void decimalsOfADebeziumRowAreDecodedInsideAJsonField() {
        var channel = lab.channel("all::full row:json", "'mapping': {'fields': {'row': '/payload/after'}}");

        assertThat(channel.read(change("{'d': 'B88=', 'v': {'scale': 0, 'value': 'Bw=='}}"))
                        .text())
                .endsWith("row={'d':19.99,'v':7}}");
    }

    @Test
    void anEmptyBodyIsParkedAsAPossibleDebeziumTombstoneUnlessUnknownEventsAreDiscarded() {
        String byOperation = "'channelEventKeyDetection': {'jsonPointerExpression': '/op'}";
        String discard = "'policy': {'parking': {'onUnknownEvent': 'discard'}}";
        var discarding = lab.channel("a:string", byOperation + ", " + discard);

        assertThat(lab.channel("a:string", byOperation).read("").problem()).contains("tombstone", "onUnknownEvent");
        assertThat(discarding.read("").reading()).isInstanceOf(ReadResult.UnknownEvent.class);
        assertThat(lab.channel("a:string", byOperation + ", 'eventKeyAttribute': 'op', " + discard)
                        .read("")
                        .problem())
                .contains("eventKeyAttribute");
        assertThat(discarding.read("{'a': 1}").problem()).contains("No event key");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
            a:string id:string | 'root': '/data', 'fields': {'id': '/id'} | {'a': 1.10, 'id': 2} | {a=1.10, id=e-1}
            data:json | `` | [1] | {data=[1]}
            a:string | 'fields': {'a': '/data/l/1'} | {'l': [1, 2]} | {a=2}
            data:json data_base64:string | `` | no | {data_base64=bm8=}
            a:string | 'root': '/data' | no | data_base64
            a:string | 'root': '/data' | [1] | /data is an array
            """)
    void cloudEventDataIsDecodedFromBase64(String fields, String mapping, String data, String expected) {
        String base64 = Base64.getEncoder().encodeToString(json(data).getBytes(UTF_8));
        var channel = lab.channel(fields, "'mapping': {" + mapping + "}");

        assertThat(channel.read("{'specversion': '1.0', 'id': 'e-1', 'data_base64': '" + base64 + "'}")
                        .text())
                .contains(expected);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
            a:string e:string | 'root': '/data', 'fields': {'e': '/id'} | {'a': 1, 'id': 2} | {a=1, e=e-1}
            a:string id:string | 'fields': {'a': '/data/o/a'} | {'o': {'a': 1}, 'id': 2} | {a=1, id=e-1}
            a:string | 'root': '/data/o' | {'o': {'a': 1}} | {a=1}
            data:json | `` | {'a': 1} | {data={'a':1}}
            a:string id:string | `` | {'a': 1, 'id': 2} | {a=1, id=2}
            a:string | 'root': '/data' | {'a': 0, 'data': {'a': 1}} | {a=1}
            """)
    void theMappingForStructuredCloudEventsAlsoReadsBinaryMode(
            String fields, String mapping, String body, String expected) {
        var channel = lab.channel(fields, BOTH_MODES + ", 'mapping': {" + mapping + "}");
        Map<String, String> context =
                Map.of("ce-type", channel.registered().id().key(), "ce-id", "e-1");

        assertThat(channel.read(json(body).getBytes(UTF_8), context).text()).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
            'root': '/data', 'fields': {'e': '/id'} | {'a': 1, 'id': 2, 'data': {'a': 3}} | {a=1, e=e-1}
            'root': '/data', 'fields': {'e': '/id'} | {'id': 2, 'data': {'a': 3}} | {a=3, e=e-1}
            'root': '/data', 'fields': {'e': '/id'} | {'specversion': '1.0', 'id': 2, 'data': {'a': 3}} | {a=3, e=2}
            'fields': {'a': '/data/data/a', 'e': '/id'} | {'id': 2, 'data': {'a': 3}} | {a=3, e=e-1}
            """)
    void aBinaryModeCloudEventKeepsItsIdWhateverItsBodyContains(String mapping, String body, String expected) {
        var channel = lab.channel("a:string e:string", BOTH_MODES + ", 'mapping': {" + mapping + "}");
        Map<String, String> context =
                Map.of("ce-type", channel.registered().id().key(), "ce-id", "e-1", "ce-specversion", "1.0");

        assertThat(channel.read(json(body).getBytes(UTF_8), context).text()).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
            /data/payload/after | {'specversion': '1.0', 'data': CHANGE}
            /data/payload/after | {'specversion': '1.0', 'data_base64': 'BASE64'}
            /changes/1/payload/after | {'changes': [{'payload': 1}, CHANGE]}
            /changes | {'changes': [CHANGE]}
            """)
    void aDebeziumRecordIsDecodedEvenInsideACloudEventOrAnArray(String path, String body) {
        String change = change("{'d': 'B88='}");
        String base64 = Base64.getEncoder().encodeToString(json(change).getBytes(UTF_8));
        var channel = lab.channel("v:json", "'mapping': {'fields': {'v': '" + path + "'}}");

        assertThat(channel.read(body.replace("CHANGE", change).replace("BASE64", base64))
                        .text())
                .contains("{'d':19.99}");
    }

    @ParameterizedTest
    @CsvSource({
        "io.debezium.time.Date, 20455, 2026-01-02",
        "org.apache.kafka.connect.data.Date, -1, 1969-12-31",
        "io.debezium.time.Timestamp, 1767323040000, 2026-01-02T03:04:00",
        "io.debezium.time.MicroTimestamp, 1767323045678001, 2026-01-02T03:04:05.678001",
        "io.debezium.time.NanoTimestamp, 1767323045000000001, 2026-01-02T03:04:05.000000001",
        "io.debezium.time.Time, 60000, 00:01:00",
        "io.debezium.time.MicroTime, 108000000000, PT30H"
    })
    void aDebeziumTimeBecomesIsoTextUnlessItsFieldIsNumeric(String type, long number, String text) {
        var channel = lab.channel(
                "t:string n:long payload:json", "'mapping': {'fields': {'t': '/payload/t', 'n': '/payload/t'}}");
        String body = "{'schema': {'type': 'struct', 'fields': [{'field': 't', 'name': '%s'}]}, 'payload': {'t': %d}}";

        assertThat(channel.read(body.formatted(type, number)).text())
                .isEqualTo("{t=%s, n=%d, payload={'t':'%s'}}", text, number, text);
    }
}
