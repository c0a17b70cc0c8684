package io.github.flowablepubsub.reading;

import static io.github.flowablepubsub.reading.ReaderLab.json;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Iterables;
import java.util.List;
import org.flowable.eventregistry.api.InboundEventTransformer;
import org.flowable.eventregistry.api.runtime.EventPayloadInstance;
import org.flowable.eventregistry.impl.event.FlowableEventRegistryEvent;
import org.flowable.eventregistry.impl.runtime.EventInstanceImpl;
import org.flowable.eventregistry.impl.runtime.EventPayloadInstanceImpl;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests which values are known to be wrong, and which similar ones are delivered. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class WrongValuesTest {

    private final ReaderLab lab = new ReaderLab();

    @AfterAll
    void stop() {
        lab.close();
    }

    private ReaderLab.Result read(String fields, String mapping, String body) {
        String format = body.startsWith("<") ? "xml" : "json";
        return lab.channel(fields, "'deserializerType': '%s', 'mapping': %s".formatted(format, mapping))
                .read(json(body).getBytes(UTF_8));
    }

    @Test
    void aTransformerBeanMayReplaceAPlaceholder() {
        InboundEventTransformer replacing = event -> {
            EventPayloadInstance sent = Iterables.getOnlyElement(event.getPayloadInstances());
            var known = new EventPayloadInstanceImpl(sent.getEventPayloadDefinition(), "from the table");
            return List.of(new FlowableEventRegistryEvent(new EventInstanceImpl(event.getEventKey(), List.of(known))));
        };
        lab.beans.put("replacing", replacing);

        var channel = lab.channel("a:string", "'eventTransformerDelegateExpression': '${replacing}'");

        assertThat(channel.read("{'a': '__debezium_unavailable_value'}").text()).isEqualTo("{a=from the table}");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
            a:long | {} | <o><a>30</a><a>70</a></o> | a must be a single value, but the message has several XML elements for it
            a:string | {} | <o><a>secret</a><a>secret</a><a/></o> | several XML elements for it
            a:string:key | {} | <o><a>1</a><a>2</a></o> | several XML elements for it
            a: | {} | <o><a>1</a><a>2</a></o> | several XML elements for it
            a:long | {'fields': {'a': '/o/a'}} | <o><a>1</a><a>2</a></o> | several XML elements for it
            a:string | {} | {'a': '__debezium_unavailable_value'} | REPLICA IDENTITY
            a:string | {} | {'a': 'X19kZWJleml1bV91bmF2YWlsYWJsZV92YWx1ZQ=='} | REPLICA IDENTITY
            a:long | {} | {'a': '__debezium_unavailable_value'} | REPLICA IDENTITY
            after:json | {} | {'after': {'b': 'secret', 'l': ['__debezium_unavailable_value']}} | REPLICA IDENTITY
            a:json | {'lists': ['a']} | {'a': '__debezium_unavailable_value'} | REPLICA IDENTITY
            a:string | {'root': '/after'} | {'op': 'c', 'after': {'a': 'B88='}} | decimal.handling.mode
            a:string | {'root': '/before'} | {'before': {'a': '+DE='}, 'op': 'd'} | decimal.handling.mode
            a:string | {'fields': {'a': '/data/after/a'}} | {'data': {'op': 'c', 'after': {'a': 'AA=='}}} | decimal.handling.mode
            after:json | {} | {'op': 'c', 'after': {'b': 'secret', 'a': {'scale': 2, 'value': 'B88='}}} | decimal.handling.mode
            payload:json | {} | {'payload': {'op': 'c', 'after': {'a': 'BfXhAA=='}}} | decimal.handling.mode
            """)
    void aWrongValueIsParkedWithItsCause(String fields, String mapping, String body, String expected) {
        assertThat(read(fields, mapping, body).problem()).contains(expected).doesNotContain("secret");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
            a:long | {} | <o><a>30</a><b>1</b><b>2</b></o> | {a=30}
            a:long | {} | <o xmlns:x='u'><a>30</a><x:a>70</x:a></o> | {a=30}
            a:json | {} | <o><a>30</a><a>70</a></o> | {a=['30','70']}
            a:string | {} | {'a': 'x', 'unread': '__debezium_unavailable_value'} | {a=x}
            a:string | {} | {'a': 'we saw __debezium_unavailable_value'} | {a=we saw __debezium_unavailable_value}
            all:json:full | {} | {'a': '__debezium_unavailable_value'} | {all={'a':'__debezium_unavailable_value'}}
            all:json:full | {} | {'op': 'c', 'after': {'a': 'B88='}} | {all={'op':'c','after':{'a':'B88='}}}
            a:string | {'root': '/after'} | {'op': 'c', 'after': {'a': '19.99', 'unread': 'B88='}} | {a=19.99}
            a:string | {'root': '/after'} | {'op': 'c', 'after': {'a': 'PAID'}} | {a=PAID}
            a:string | {'root': '/after'} | {'op': 'c', 'after': {'a': 'EjRWeBI0VngSNFZ4EjRWeA=='}} | {a=EjRWeBI0VngSNFZ4EjRWeA==}
            a:string | {'root': '/after'} | {'op': 'c', 'after': {'a': 'AAAAAAAAB9E='}} | {a=AAAAAAAAB9E=}
            a:string | {'root': '/after'} | {'op': 'c', 'after': {'a': 'key='}} | {a=key=}
            a:string | {'fields': {'a': '/paging/after'}} | {'paging': {'after': 'MTA='}} | {a=MTA=}
            a:string | {'root': '/payload/after'} | {'schema': {'type': 'struct'}, 'payload': {'op': 'c', 'after': {'a': 'B88='}}} | {a=B88=}
            a:json | {'lists': ['a']} | {'a': {}} | {a=[]}
            a:json | {'lists': ['a']} | <o><a>{}</a></o> | {a=[]}
            a:json | {'lists': ['a']} | {'a': {'b': null}} | {a=[{'b':null}]}
            a:json | {'lists': ['a']} | {'a': [{}]} | {a=[{}]}
            a:json | {} | {'a': {}} | {a={}}
            """)
    void aSimilarValueIsDelivered_andAnEmptyObjectIsAnEmptyList(
            String fields, String mapping, String body, String expected) {
        assertThat(read(fields, mapping, body).text()).isEqualTo(expected);
    }
}
