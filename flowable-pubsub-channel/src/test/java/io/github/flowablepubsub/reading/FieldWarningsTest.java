package io.github.flowablepubsub.reading;

import static io.github.flowablepubsub.reading.ReaderLab.json;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.flowablepubsub.lab.LogLines;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests the warning about an event field that is missing from a message or has a suspicious value. The warning is
 * logged once per channel and field, and never quotes the value.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class FieldWarningsTest {

    private final ReaderLab lab = new ReaderLab();

    @AfterAll
    void stop() {
        lab.close();
    }

    private List<String> warnings(String fields, String options, String body) {
        var channel = lab.channel(
                "k:string " + fields, body.startsWith("<") ? "'deserializerType': 'xml', " + options : options);
        try (LogLines log = new LogLines()) {
            for (int i = 0; i < 3; i++) {
                assertThat(channel.read(json(body).getBytes(UTF_8), Map.of("ce-id", "secret"))
                                .parked())
                        .isFalse();
            }
            return log.all().stream().filter(line -> line.startsWith("WARN")).toList();
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
            a:string | 'mapping': {'fields': {'a': '/o/totals'}} | {'k': 1, 'o': {'total': 'secret'}} | a is not at /o/totals, but /o/total exists
            a:string | 'mapping': {'fields': {'a': '/ordr/total'}} | {'k': 1, 'order': {'total': 1}} | but /order/total exists
            a:string | 'mapping': {'fields': {'a': '/l/0/skuu'}} | {'k': 1, 'l': [{'sku': 1}]} | but /l/0/sku exists
            a:string | 'mapping': {'fields': {'a': '/x/y'}} | {'k': 1, 'secret@example.com': {'a': 1}} | but /*/a exists
            a:string | 'mapping': {'fields': {'a': '/total'}} | {'k': 1} | a is not at /total;
            a:string:key | 'mapping': {'fields': {'a': '/ID'}} | {'k': 1, 'id': 1} | but /id exists
            a:string | 'mapping': {'fields': {'a': '/p:o/@curency'}} | <q:o currency='1'><k>1</k></q:o> | but /o/@currency exists
            a:string | 'mapping': {'fields': {'a': '//total'}} | <o><k>1</k></o> | a is not at //total;
            a:string | 'mapping': {'fields': {'a': 'attribute:ce-uid'}} | {'k': 1} | but attribute ce-id exists
            a:json | 'mapping': {'fields': {'a': '/o/lines'}, 'lists': ['a']} | <o><k>1</k><line/></o> | but /o/line exists
            a:string | 'mapping': {'lists': ['a']} | {'k': 1, 'a': 1} | mapping.lists
            eventId:string | 'policy': {'deduplication': {'key': 'payload:eventId'}} | {'k': 1, 'evntId': 1} | not deduplicated: eventId is not at the top level, but /evntId exists
            a:string | 'policy': {'deduplication': {'key': 'attribute:ce-uid'}} | {'k': 1} | but attribute ce-id exists
            a:string:key | 'mapping': {} | {'k': 1, 'a': 'secret '} | a has whitespace
            a:string | 'mapping': {'root': '/after'} | {'after': {'k': 1, 'a': 'B88='}} | decimal.handling.mode
            a:string b:string | 'mapping': {'root': '/data/after'} | {'data': {'after': {'k': 1, 'a': 'AMLs', 'b': 'B88='}}} | decimal.handling.mode
            payload:json | 'mapping': {} | {'k': 1, 'payload': {'before': {'l': ['AMLs']}}} | decimal.handling.mode
            lines:json | 'mapping': {'lists': ['lines']} | <o><k>1</k><lines n='1'><line>secret</line></lines></o> | /o/lines/line
            a:json | 'mapping': {'lists': ['a']} | <o><k>1</k><a><b/><b/></a></o> | /o/a/b
            a:json | 'mapping': {'lists': ['a']} | <o xmlns:x='u'><k>1</k><a>1</a><x:a>2</x:a></o> | another namespace
            """)
    void aMissingOrSuspiciousFieldLogsOneWarning(String fields, String options, String body, String expected) {
        assertThat(warnings(fields, options, body))
                .singleElement()
                .asString()
                .contains(expected)
                .doesNotContain("secret");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
            a:string | 'mapping': {} | {'k': 1}
            part1:string:key part2:string:key | 'mapping': {} | {'k': 1, 'part1': 1}
            a:string | 'mapping': {'fields': {'a': '/x'}} | {'k': 1, 'x': null}
            a:json | 'mapping': {'fields': {'a': '/o/line'}, 'lists': ['a']} | <o><k>1</k></o>
            a:string | 'mapping': {} | {'k': ' 1', 'a': 'B88='}
            a:string | 'mapping': {'root': '/after'} | {'after': {'k': 4711, 'a': 'paid'}}
            a:string | 'mapping': {'root': '/payload/after'} | {'schema': {'type': 'struct'}, 'payload': {'after': {'k': 1, 'a': 'B88='}}}
            line:json | 'mapping': {'lists': ['line']} | <o><k>1</k><line><sku>1</sku></line></o>
            a:string | 'messageIdOutputName': 'a', 'policy': {'deduplication': {'key': 'payload:a'}} | {'k': 1}
            a:string | 'policy': {'deduplication': {'key': 'attribute:ce-id'}} | {'k': 1}
            """)
    void anAbsentOptionalFieldOrAnOrdinaryValueLogsNoWarning(String fields, String options, String body) {
        assertThat(warnings(fields, options, body)).isEmpty();
    }

    @Test
    void twoMissingFieldsLogOneWarningEach() {
        assertThat(warnings("a:string b:string", "'mapping': {'fields': {'a': '/x', 'b': '/y'}}", "{'k': 1}"))
                .satisfiesExactly(first -> assertThat(first).contains("a is not at /x"), second -> assertThat(second)
                        .contains("b is not at /y"));
    }
}
