package io.github.flowablepubsub.reading;

import static io.github.flowablepubsub.reading.ReaderLab.json;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Iterables;
import java.util.List;
import java.util.Map;
import org.flowable.eventregistry.api.InboundEventTransformer;
import org.flowable.eventregistry.api.runtime.EventPayloadInstance;
import org.flowable.eventregistry.impl.event.FlowableEventRegistryEvent;
import org.flowable.eventregistry.impl.runtime.EventInstanceImpl;
import org.flowable.eventregistry.impl.runtime.EventPayloadInstanceImpl;
import org.flowable.eventregistry.model.EventPayload;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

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
            a:json | {} | {'a': [95,95,100,101,98,101,122,105,117,109,95,117,110,97,118,97,105,108,97,98,108,101,95,118,97,108,117,101]} | REPLICA IDENTITY
            after:json | {} | {'after': {'b': 'secret', 'a': [95,95,100,101,98,101,122,105,117,109,95,117,110,97,118,97,105,108,97,98,108,101,95,118,97,108,117,101]}} | REPLICA IDENTITY
            a:json | {} | {'a': ['b68a35a7-17ad-35b3-af2a-ae46edb4545a']} | REPLICA IDENTITY
            a:json | {} | {'a': '{\\'__debezium_unavailable_value\\':\\'__debezium_unavailable_value\\'}'} | REPLICA IDENTITY
            a:long | {} | {'a': 9223372036825200000} | infinity
            a:double | {} | {'a': -9223372036832400000} | infinity
            a:integer | {'root': '/after'} | {'after': {'a': -2147472692}} | infinity
            a:long | {'root': '/payload'} | {'schema': {'type': 'struct', 'fields': [{'field': 'a', 'name': 'io.debezium.time.Date'}]}, 'payload': {'a': -2147472691}} | infinity
            all:json:full | {} | {'b': 'secret', 'a': [12345678901234567.89]} | USE_BIG_DECIMAL_FOR_FLOATS
            a:long | {} | {'a': 30, 'a': 70} | has the member a twice
            a:string | {} | {'a': 'secret', 'b': 1, 'a': null} | has the member a twice
            a:string | {} | {'a': 1, '\\u0061': '1'} | has the member a twice
            a:long | {'root': '/o'} | {'o': {'a': 30}, 'o': {'a': 70}} | has the member o twice
            a:json | {} | {'a': [{'n': 30, 'n': 70}]} | has the member n twice
            a:json | {} | {'a': {'n': {}, 'n': {'b': 1}}} | has the member n twice
            a:json | {} | {'a': {'secret@example.com': 30, 'secret@example.com': 70}} | has a member twice
            all:json:full | {} | {'a': 30, 'a': 70} | has the member a twice
            a:json | {} | <o><a>{'n': 30, 'n': 70}</a></o> | has the member n twice
            a:long | {'root': '/data'} | {'specversion': '1.0', 'data_base64': 'eyJhIjozMCwiYSI6NzB9'} | has the member a twice
            a:long | {'root': '/payload'} | {'schema': {'type': 'struct'}, 'payload': {'a': 30, 'a': 70}} | has the member a twice
            amount:long | {} | {'Amount': 30} | set mapping.fields.amount to ['/amount', '/Amount']
            k:string:key dueDate:string | {} | {'k': 1, 'due_date': 'secret'} | /due_date exists
            k:string:key line10:string | {} | {'k': 1, 'Line10': 'secret'} | /Line10 exists
            k:string:key größe:string | {} | {'k': 1, 'Größe': 'secret'} | /Größe exists
            k:string:key lineNo:long:key | {} | {'k': 1, 'line_no': 2} | /line_no exists
            k:string:key lines:json | {'lists': ['lines']} | {'k': 1, 'Lines': [1]} | /Lines exists
            k:string:key a:long | {'fields': {'a': '/order/sum'}} | {'k': 1, 'Order': {'sum': 30}} | /Order/sum exists
            k:string:key amount:long | {} | <o><k>1</k><Amount>30</Amount></o> | /o/Amount exists
            a:long | {'root': '/orders/0'} | {'orders': [{'a': 1}, {'a': 2}]} | docs/recipes/batch.md
            a:long all:json:full | {'root': '/orders/0'} | {'orders': [{'a': 1}, {'a': 2}]} | docs/recipes/batch.md
            """)
    void aWrongValueIsParkedWithItsCause(String fields, String mapping, String body, String expected) {
        assertThat(read(fields, mapping, body).problem())
                .contains(json(expected))
                .doesNotContain("secret");
    }

    @Test
    void anotherSpellingIsFoundAfterAMessageWithTheSameNamesWasDelivered() {
        var channel = lab.channel("k:string:key amount:long", "'deserializerType': 'xml'");

        assertThat(channel.read("<o><k>1</k><l><Amount>3</Amount></l></o>").text())
                .isEqualTo("{k=1}");
        assertThat(channel.read("<o><k>1</k><Amount>3</Amount><l/></o>").problem())
                .contains("/o/Amount exists");
    }

    @ParameterizedTest
    @ValueSource(strings = {"avro", "protobuf"})
    void aRepeatedMemberIsParkedInTheJsonEncodingOfASchema(String format) {
        String schema = format.equals("avro")
                ? SchemaFiles.resource(SchemaFiles.avro("shop", "{'name': 'a', 'type': 'long'}"))
                : SchemaFiles.resource(SchemaFiles.proto("proto3", "Order: int64 a 1"));
        var channel = lab.channel(
                "a:long",
                "'deserializerType': '%s', 'schema': {'resource': '%s', 'encoding': 'json'}".formatted(format, schema));

        assertThat(channel.read("{'a': 30, 'a': 70}").problem()).contains("has the member a twice");
        assertThat(channel.read("{'a': 30}").text()).isEqualTo("{a=30}");
    }

    @Test
    void jsonThatTheAppSendsMayRepeatAMember() {
        assertThat(FlowableJson.parse(json("{'type': 'a', 'type': 'b'}"))).hasToString(json("{'type':'b'}"));
    }

    @Test
    void aLookupGetsNoMessageWithARespeltKey() {
        var channel = lab.channel("orderId:string:key", "'receiverDelegateExpression': '${orders}'");

        assertThat(channel.read("{'order_id': 1}").problem()).contains("/order_id exists");
    }

    @Test
    void aTransformerBeanGetsAllDigitsOfAFullPayloadThatItReplaces() {
        InboundEventTransformer printing = event -> {
            Object body = Iterables.getOnlyElement(event.getPayloadInstances()).getValue();
            var text = new EventPayloadInstanceImpl(new EventPayload("text", "string"), body.toString());
            return List.of(new FlowableEventRegistryEvent(new EventInstanceImpl(event.getEventKey(), List.of(text))));
        };
        lab.beans.put("printing", printing);

        var channel = lab.channel("all:json:full", "'eventTransformerDelegateExpression': '${printing}'");

        assertThat(channel.read("[12345678901234567.89]").text()).isEqualTo("{text=[12345678901234567.89]}");
    }

    @Test
    void aRespeltDeduplicationAttributeParksANewMessage_butNotOneThatHasItsKey() {
        var channel = lab.channel(
                "a:long", "'policy': {'events': {'EVENT': {'deduplication': {'key': 'attribute:eventId'}}}}");
        byte[] body = json("{'a': 1}").getBytes(UTF_8);
        Map<String, String> respelt = Map.of("eventID", "secret");

        assertThat(channel.read(body, respelt).problem())
                .contains(channel.registered().id().key() + ".deduplication.key to attribute:eventID")
                .doesNotContain("secret");
        assertThat(List.of(
                        channel.read(body, Map.of("eventId", "1", "eventID", "2")),
                        channel.read(body, Map.of("eventIds", "1")),
                        new ReaderLab.Result(channel.reader()
                                .readUnfiltered(channel.registered(), ReaderLab.Channel.message(body, respelt)))))
                .extracting(ReaderLab.Result::text)
                .containsOnly("{a=1}");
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
            a:json | {} | {'a': [95, 95, 100]} | {a=[95,95,100]}
            a:json | {} | {'a': ['b68a35a7-17ad-35b3-af2a-ae46edb4545b']} | {a=['b68a35a7-17ad-35b3-af2a-ae46edb4545b']}
            a:long | {} | {'a': 9223372036825200001} | {a=9223372036825200001}
            a:string | {} | {'a': 9223372036825200000} | {a=9223372036825200000}
            all:json:full | {} | [1234567890123456789012, 19.90, 0.10000000000000001] | {all=[1234567890123456789012,19.90,0.10000000000000001]}
            a:long | {} | {'a': 30, 'a': 30} | {a=30}
            a:long | {} | {'//': 'one', 'a': 30, '//': 'two', 'o': {'a': 1, 'a': 2}} | {a=30}
            a:json | {} | {'a': [{'n': 1, 'n': 1}, {'n': 2}]} | {a=[{'n':1},{'n':2}]}
            amount:long | {} | {'amount': 30, 'Amount': 70} | {amount=30}
            amount:long | {} | {'amount': null, 'Amount': 70} | {amount=null}
            id:long _id:long | {} | {'_id': 30} | {_id=30}
            k:long amount:long | {} | {'k': 1, 'amounts': 30, 'tax': {'Amount': 3}} | {k=1}
            amount:long | {'fields': {'amount': ['/amount', '/Amount']}} | {'Amount': 30} | {amount=30}
            a:long l:json | {'root': '/l/0', 'fields': {'l': '/l'}} | {'l': [{'a': 1}, {}]} | {a=1, l=[{'a':1},{}]}
            a:long l:json | {'root': '/o/l[1]', 'fields': {'l': '/o/l'}} | <o><l><a>1</a></l><l>2</l></o> | {a=1, l=[{'a':'1'},'2']}
            a:long all:json:full | {'root': '/0'} | [{'a': 1}, {}] | {a=1, all=[{'a':1},{}]}
            """)
    void aSimilarValueIsDelivered_andAnEmptyObjectIsAnEmptyList(
            String fields, String mapping, String body, String expected) {
        assertThat(read(fields, mapping, body).text()).isEqualTo(expected);
    }
}
