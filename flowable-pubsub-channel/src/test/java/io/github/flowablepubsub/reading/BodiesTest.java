package io.github.flowablepubsub.reading;

import static io.github.flowablepubsub.reading.ReaderLab.gzip;
import static io.github.flowablepubsub.reading.ReaderLab.zlib;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import com.google.protobuf.DescriptorProtos.DescriptorProto.ReservedRange;
import io.github.flowablepubsub.channel.pipeline.ReadResult;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.nio.charset.Charset;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.flowable.eventregistry.api.InboundEventFilter;
import org.flowable.eventregistry.api.InboundEventPayloadExtractor;
import org.flowable.eventregistry.impl.runtime.EventPayloadInstanceImpl;
import org.flowable.eventregistry.model.EventModel;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests how a channel reads JSON, XML and raw bodies, including field mappings, size limits and an application's own
 * beans.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class BodiesTest {
    private static final String XML = "'deserializerType': 'xml'";

    private final ReaderLab lab = new ReaderLab();

    @AfterAll
    void stop() {
        lab.close();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
            a:string | 'fields': {'a': '/l/1/x~1y'} | {'l': [{'x/y': 1}, {'x/y': 2}]} | {a=2}
            a:string | 'root': '/0' | [{'a': 1}] | {a=1}
            a:json b:long | 'fields': {'b': '/a/b'} | {'a': {'b': 2, 'c': 1.10}} | {a={'b':2,'c':1.10}, b=2}
            a:string b:string | 'root': '/d' | {'a': 0, 'd': {'b': 1}} | {b=1}
            a:string b:string | 'root': '/d' | {'d': {'a': 0}, 'd': {'b': 1}} | has the member d twice
            a:string | 'root': '/d', 'events': {'EVENT': {'root': '/'}} | {'a': 1, 'd': {'a': 2}} | {a=1}
            a:string | 'fields': {'a': 'attribute:a'} | {'a': 1} | {}
            a::full | 'fields': {'a': '/d'} | {'d': [1]} | {a=[1]}
            a::full | 'root': '/d' | [1] | {a=[1]}
            a: b: | `` | {'a': 1.0, 'b': [1]} | {a=1.0, b=[1]}
            a:integer | `` | {'a': ''} | {a=null}
            a:string | 'root': '/d' | {'d': 'e30='} | mapping.root /d is text
            a:string | 'root': '/d' | 42 | The body is a number
            a:json b:json c:json d:json | 'lists': ['a', 'b', 'c', 'd'] | {'a': [1], 'b': {'x': 1}, 'c': null} | {a=[1], b=[{'x':1}], c=[], d=[]}
            a:json b:json | 'lists': ['a'], 'events': {'EVENT': {'lists': ['b']}} | {'a': 1.10, 'b': 'x'} | {a=[1.10], b=['x']}
            a:json | `` | {'a': [1e999999999]} | exponent
            a:string | `` | {'a': 1, 'unused': [1,]} | not valid JSON at line 1
            """)
    void aJsonBodyIsReadAtTheMappedPathsOrRejectedWithAnExplanation(
            String fields, String mapping, String body, String expected) {
        assertThat(lab.channel(fields, "'mapping': {" + mapping + "}")
                        .read(body)
                        .text())
                .contains(expected);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
            a:string | 'root': '/o/d' | <o><a>0</a><d><a>1</a></d></o> | {a=1}
            a:string | 'fields': {'a': '/p:o/d/@id'} | <q:o xmlns:q='u'><q:d id='1'/></q:o> | {a=1}
            a:string | 'fields': {'a': '//d[@k=2]'} | <q:o xmlns:q='u'><q:d k='1'>x</q:d><q:d k='2'>y</q:d></q:o> | {a=y}
            a:string | 'fields': {'a': '/o/text()'} | <o>1<![CDATA[2]]>3</o> | {a=123}
            a:integer | 'fields': {'a': 'count(/o/d)'} | <o><d/><d/></o> | {a=2}
            a:string | 'fields': {'a': '/o/d'} | <o><d>1</d><d>2</d></o> | several XML elements
            a:string | 'root': '/o/d' | <o><d/><d/></o> | matches several
            a:string | `` | <o><x:a>1</x:a><a>2</a></o> | {a=2}
            a:string | `` | <o><x:a>1</x:a><y:a>2</y:a></o> | several XML elements
            a:string | `` | <o><a><b>2</b><c>15</c></a></o> | several XML elements
            a:string | `` | <o><a>very <b>good</b></a></o> | {a=very good}
            a:json | `` | <o><a>very <b>good</b></a></o> | mixes text and elements
            a:json | `` | <o><a u='kg'>1</a><a>2</a></o> | {a=[{'@u':'kg','#text':'1'},'2']}
            a:json k:string | 'lists': ['a'] | <o><k>1</k></o> | {a=[], k=1}
            a:json | 'lists': ['a'] | <o><a u='kg'>1</a></o> | {a=[{'@u':'kg','#text':'1'}]}
            a:json | 'lists': ['a'] | <o><a>1</a><a>2</a></o> | {a=['1','2']}
            a:json | 'lists': ['a'], 'fields': {'a': '//l/@id'} | <o><l id='1'/></o> | {a=['1']}
            a:string | 'fields': {'a': '//d/@id'} | <o xmlns:q='u'><q:d q:id='1'/></o> | {a=1}
            a:string | `` | <o><a> <b> 1 </b>  </a></o> | {a= 1 }
            a:string b:boolean | `` | <o><a xsi:nil='true'/><b>0</b></o> | {a=null, b=false}
            a:json | `` | <o><a u='kg'>1</a></o> | {a={'@u':'kg','#text':'1'}}
            a:json | 'fields': {'a': '/o/l/a'} | <o xmlns='u' xmlns:s='u'><l><a>1</a></l><s:l><t:a xmlns:t='u'>2</t:a><a>3</a></s:l></o> | {a=['1','2','3']}
            a:string | `` | <o xmlns='u' xmlns:s='u'><s:a>1</s:a><a>2</a></o> | several XML elements
            a:json | 'lists': ['a'] | <o><a>[1, 2.50]</a></o> | {a=[1,2.50]}
            a:json | `` | <o><a>[1] and more</a></o> | {a=[1] and more}
            """)
    void anXmlBodyIsReadAtTheMappedXPathsOrRejectedWithAnExplanation(
            String fields, String mapping, String body, String expected) {
        assertThat(lab.channel(fields, XML + ", 'mapping': {" + mapping + "}")
                        .read(body)
                        .text())
                .contains(expected);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
            'mapping': {'root': 'data'} | mapping.root: must be a JSON pointer
            'mapping': {'feilds': {}} | did you mean mapping.fields
            'mapping': {'fields': {'a': 'attribute:'}} | needs the attribute
            'deserializerType': 'xml', 'mapping': {'fields': {'a': '/o['}} | must be an XPath
            'deserializerType': 'xml', 'mapping': {'fields': {'a': '//p:a'}} | mapping.fields.a
            'deserializerType': 'raw', 'mapping': {'root': '/a'} | raw body
            'deserializerType': 'avro' | schema: is missing
            'deserializerType': 'avro', 'schema': {'resource': 'gone.avsc'} | not on the class path
            'deserializerType': 'protobuf', 'schema': {'resource': 'schemas/order.avsc'} | --descriptor_set_out
            'deserializerType': 'protobuf', 'schema': {'className': 'java.lang.String'} | not a generated class
            """)
    void deployingAChannelWithAnInvalidMappingOrSchemaOptionFails(String options, String expected) {
        assertThatThrownBy(() -> lab.channel("a:string", options)).hasStackTraceContaining(expected);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
            json | maxDepth | 2 | {'x': []} | {'x': [[]]}
            json | maxTokens | 6 | {'x': [1]} | {'x': [1, 2]}
            json | maxTreeTokens | 3 | {'a': [1], 'x': [1, 2]} | {'a': [1, 2]}
            xml | maxDepth | 2 | <o><x/></o> | <o><x><x/></x></o>
            xml | maxTokens | 4 | <o><x/></o> | <o><x/><x/></o>
            xml | maxTreeTokens | 8 | <o><a/><x/></o> | <o><a><x/></a></o>
            xml | maxDepth | 2 | <o><a>[[]]</a></o> | <o><a>[[[]]]</a></o>
            xml | maxTreeTokens | 10 | <o><a>[1]</a></o> | <o><a>[1,2,3,4,5,6,7,8,9]</a></o>
            """)
    void aBodyBeyondAConfiguredDepthOrTokenLimitIsRejectedWithAnErrorThatNamesTheLimit(
            String format, String limit, int value, String within, String past) {
        var channel = lab.channel(
                "a:json",
                "'deserializerType': '%s', 'consumer': {'limits': {'%s': %d}}".formatted(format, limit, value));
        assertThat(channel.read(within).parked()).isFalse();
        assertThat(channel.read(past).problem()).contains("consumer.limits." + limit + " is " + value);
    }

    private ReaderLab.Channel filtered(String fields, InboundEventFilter<Object> filter) {
        String name = "filter" + lab.beans.size();
        lab.beans.put(name, filter);
        return lab.channel(fields, "'eventFilterDelegateExpression': '${" + name + "}'");
    }

    @Test
    void theDefaultLimitsRejectAJsonBodyWithMillionsOfObjects() {
        var channel = filtered("k:string", (key, message) -> message.getPayload() != null);
        assertThat(channel.read("{'k': 1, 'x': [" + "{},".repeat(3_000_000) + "{}]}")
                        .problem())
                .contains("maxTokens");
        assertThat(channel.read("{'k': 1, 'x': [" + "{},".repeat(2_000_000) + "{}]}")
                        .problem())
                .contains("maxTreeTokens");
    }

    @Test
    @Tag("extended")
    void theDefaultLimitsAcceptAJsonBodyWithNineMegabytesOfLineItems() {
        String body = "{'items':[" + "{'sku':'A-12345','qty':2,'price':19.90},".repeat(225_000) + "{}]}";
        assertThat(lab.channel("all::full", "").read("\uFEFF" + body).text().equals("{all=" + body + "}"))
                .isTrue();
    }

    @Test
    void aGzipBodyIsRejectedIfItIsTruncatedOrInflatesBeyondTheLimit() {
        var channel = lab.channel("a:string", "");
        assertThat(channel.read(gzip(new byte[17 << 20])).problem()).contains("maxInflatedBytes");
        byte[] whole = gzip("{}".getBytes(UTF_8));
        assertThat(channel.read(Arrays.copyOf(whole, whole.length - 1)).problem())
                .contains("truncated");
    }

    @Test
    void smallAndLargeGzipBodiesAreInflatedCompletely_andRejectedIfTruncated() {
        var channel = lab.channel("all::full", "'deserializerType': 'raw'");
        for (int size : List.of((256 << 10) - 1, 256 << 10, (256 << 10) + 1, 1 << 20)) {
            String text = "x".repeat(size - 1) + "!";
            byte[] whole = gzip(text.getBytes(UTF_8));
            assertThat(channel.read(whole).values()).containsEntry("all", text);
            assertThat(channel.read(Arrays.copyOf(whole, whole.length - 1)).problem())
                    .contains("truncated");
        }
    }

    @Test
    void aZlibBodyIsInflated_butRejectedIfItIsTruncatedCorruptOrTooLarge() {
        var channel = lab.channel("a:string", "");
        byte[] whole = zlib(ReaderLab.json("{'a': 1}").getBytes(UTF_8));

        assertThat(channel.read(whole).text()).isEqualTo("{a=1}");
        assertThat(channel.registered().inflatedSize(ByteString.copyFrom(whole)))
                .isEqualTo(8);
        assertThat(channel.read(zlib(new byte[17 << 20])).problem()).contains("maxInflatedBytes");
        assertThat(channel.read(Arrays.copyOf(whole, whole.length - 1)).problem())
                .contains("zlib", "truncated");
        assertThat(channel.read(Arrays.copyOf(whole, whole.length + 1)).problem())
                .contains("zlib", "corrupt");
    }

    @Test
    void aZlibHeaderAloneDoesNotCauseAProtobufOrRawBodyToBeInflated() {
        byte[] fieldOneIs29 = {0x08, 0x1d};
        var protobuf = lab.channel("start:long", SchemasTest.protobuf(ReservedRange.class));
        byte[] compressed = zlib(new byte[] {'a'});

        assertThat(protobuf.read(fieldOneIs29).text()).isEqualTo("{start=29}");
        assertThat(lab.channel("all:bytes:full", "'deserializerType': 'raw'")
                        .read(compressed)
                        .values())
                .containsEntry("all", compressed);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
            json | 'jsonPointerExpression': '/t' | {'t': 4} | 4
            json | 'jsonField': 't' | {'t': ' paid '} | paid
            xml | 'xmlXPathExpression': '//t' | <n:o xmlns:n='u'><n:t> paid </n:t></n:o> | paid
            xml | 'xmlXPathExpression': 'string(//t)' | <n:o xmlns:n='u'><n:t>paid</n:t></n:o> | paid
            xml | 'xmlXPathExpression': '//t' | <o xmlns:n='u'><n:t>other</n:t><t>paid</t></o> | paid
            """)
    void theEventKeyIsReadFromTheConfiguredJsonFieldJsonPointerOrXPath(
            String format, String detection, String body, String key) {
        var channel = lab.channel(
                "a:string", "'deserializerType': '%s', 'channelEventKeyDetection': {%s}".formatted(format, detection));

        assertThat(channel.read(body).reading()).isEqualTo(new ReadResult.UnknownEvent(key, ""));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
            ISO-8859-1 | UTF-8 | `` | Köln
            ISO-8859-1 | UTF-8 | \uFEFF | Köln
            ISO-8859-1 | UTF-8 | `` | Dvořak
            windows-1252 | UTF-8 | `` | Łódź
            ISO-8859-1 | UTF-8 | `` | 5 €
            Shift_JIS | UTF-8 | `` | 東京
            utf-16 | UTF-8 | \uFEFF | Köln
            UTF-8 | UTF-8 | \uFEFF | Köln
            ISO-8859-1 | ISO-8859-1 | `` | Köln
            windows-1252 | windows-1252 | `` | 5 €
            Shift_JIS | Shift_JIS | `` | 東京
            ISO-2022-JP | ISO-2022-JP | `` | 東京
            UTF-16 | UTF-16LE | \uFEFF | Köln
            UTF-16 | UTF-16BE | \uFEFF | Köln
            UTF-16 | UTF-16LE | `` | Bonn
            UTF-16 | UTF-16BE | `` | Bonn
            """)
    void anXmlBodyIsReadAsUtf8IfItIsValidUtf8AndOtherwiseAsDeclared(
            String declared, Charset actual, String mark, String text) {
        String body = mark + "<?xml version='1.0' encoding='" + declared + "'?>\r\n<o><a>" + text + "</a></o>\r\n";

        for (String fields : List.of("a:string", "all::full a:string")) {
            assertThat(lab.channel(fields, XML).read(body.getBytes(actual)).values())
                    .containsEntry("a", text);
        }
    }

    @Test
    void aJsonBodyMayHaveAByteOrderMarkAndWindowsLineEnds() {
        var channel = lab.channel("größe:string", "");

        for (String text : List.of("€", "€".repeat(10_000))) {
            assertThat(channel.read("\uFEFF{\r\n'größe': '" + text + "'\r\n}\r\n")
                            .values())
                    .containsEntry("größe", text);
        }
    }

    /** Python writes such names by default. The UTF-8 parser of Jackson 2.21.0 refuses them. */
    @Test
    void aJsonNameMayHaveAnEscapedSurrogatePair() {
        assertThat(lab.channel("a:string", "")
                        .read("{'\\ud83d\\ude00': 1, 'a': 'x'}")
                        .values())
                .containsEntry("a", "x");
    }

    @Test
    void aJsonBodyThatIsNotUtf8IsParkedWithThatCause() {
        var channel = lab.channel("a:string", "");
        String body = "{\"a\": \"%s\"}";

        assertThat(List.of(
                        body.formatted("Köln").getBytes(ISO_8859_1),
                        body.formatted("\u00C0\u00B1").getBytes(ISO_8859_1), // an overlong form of 1
                        body.formatted("Bonn").getBytes(UTF_16),
                        body.formatted("Bonn").getBytes(UTF_16BE),
                        body.formatted("Bonn").getBytes(UTF_16LE)))
                .allSatisfy(bytes -> assertThat(channel.read(bytes).problem()).contains("not valid UTF-8"));
    }

    /** JDK 24 lowered the XML parser's default limits to 100,000 escaped characters and 200 attributes per element. */
    @Test
    void anXmlBodyBeyondTheDefaultParserLimitsOfJdk24IsStillRead() {
        String attributes =
                IntStream.range(0, 300).mapToObj(i -> " a" + i + "='1'").collect(Collectors.joining());
        String body = "<o" + attributes + "><a>" + "&lt;".repeat(110_000) + "</a></o>";

        for (String fields : List.of("a:string", "all::full a:string")) {
            assertThat(lab.channel(fields, XML).read(body).values().get("a"))
                    .asString()
                    .hasSize(110_000);
        }
    }

    @Test
    void aRawBodyIsReadAsTextUnlessItIsInvalidUtf8OrTheFieldTypeIsBytes() {
        var channel = lab.channel("all::full bytes:bytes:full", "'deserializerType': 'raw'");
        assertThat(channel.read(gzip(new byte[] {'a'})).values())
                .containsEntry("all", "a")
                .containsEntry("bytes", new byte[] {'a'});
        assertThat(channel.read(new byte[] {-1}).values()).containsEntry("all", new byte[] {-1});
    }

    @Test
    void aJvmErrorIsRethrownInsteadOfMarkingTheMessageUnreadable() {
        for (Error error : List.of(new OutOfMemoryError(), new NoSuchMethodError())) {
            var bare = filtered("a:string", (key, message) -> {
                throw error;
            });
            var wrapped = filtered("a:string", (key, message) -> {
                throw new IllegalStateException(error);
            });
            assertThatThrownBy(() -> bare.read("{}")).isSameAs(error);
            assertThatThrownBy(() -> wrapped.read("{}")).isSameAs(error);
        }
    }

    @Test
    void theLoggedPartOfAReadErrorQuotesNoValuesFromTheBody() {
        var failing = filtered("a:string", (key, message) -> {
            throw new IllegalStateException("secret");
        });
        assertThat(failing.read("{}").problem()).doesNotContain("secret");
        assertThat(failing.read("secret").problem()).doesNotContain("secret");
        ReadResult nested = lab.channel("orderId:string:key", "")
                .read("{'secret@example.com': {'order_id': 1}}")
                .reading();
        assertThat(nested.toString())
                .contains("/*/order_id exists. This is a guess: if it is the same value, set mapping.fields.orderId");
    }

    @Test
    void changesThatAFilterBeanMakesToTheParsedBodyShowInTheEventFields() {
        var channel = filtered("a:string b:string", (key, message) -> {
            Iterator<?> members = ((Iterable<?>) message.getPayload()).iterator();
            members.next();
            members.remove();
            return true;
        });
        assertThat(channel.read("{'a': 1, 'b': 2.50}").text()).isEqualTo("{b=2.50}");
    }

    @Test
    void pubSubsDeadLetterAttributesAreCopiedToTheConfiguredEventFields() {
        var channel = lab.channel(
                "a:integer b:string c:string d:string",
                "'deadLetterSourceDeliveryCountOutputName': 'a', 'deadLetterSourceSubscriptionOutputName': 'b',"
                        + "'deadLetterSourceSubscriptionProjectOutputName': 'c',"
                        + "'deadLetterSourceTopicPublishTimeOutputName': 'd'");
        String prefix = "CloudPubSubDeadLetterSource";
        Map<String, String> attributes = Map.of(
                prefix + "DeliveryCount",
                "5",
                prefix + "Subscription",
                "sub",
                prefix + "SubscriptionProject",
                "shop",
                prefix + "TopicPublishTime",
                "2026-01-01T00:00:00Z");
        assertThat(channel.read(new byte[0], attributes).values())
                .isEqualTo(Map.of("a", 5, "b", "sub", "c", "shop", "d", "2026-01-01T00:00:00Z"));
    }

    @Test
    void aPayloadExtractorRegisteredWithTheEngineSuppliesFieldsThatTheBodyLacks() {
        Object extractor = Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {InboundEventPayloadExtractor.class},
                (proxy, method, arguments) -> List.of(
                        new EventPayloadInstanceImpl(((EventModel) arguments[0]).getPayload("b"), "extracted")));
        lab.registry.setInboundEventPayloadExtractorsByChannelType(
                Map.of("pubsub", (InboundEventPayloadExtractor<?>) extractor));
        try {
            assertThat(lab.channel("a:string b:string", "").read("{'a': 1}").text())
                    .isEqualTo("{a=1, b=extracted}");
        } finally {
            lab.registry.setInboundEventPayloadExtractorsByChannelType(Map.of());
        }
    }

    @Test
    void aJsonPayloadValueTransformerConfiguredInFlowable8IsAppliedToEachField() throws ReflectiveOperationException {
        Method setter = Stream.of(lab.registry.getClass().getMethods())
                .filter(method -> method.getName().equals("setJsonPayloadValueTransformer"))
                .findFirst()
                .orElse(null);
        Assumptions.assumeTrue(setter != null, "Flowable 8 only");
        Object stock = lab.registry
                .getClass()
                .getMethod("getJsonPayloadValueTransformer")
                .invoke(lab.registry);
        setter.invoke(
                lab.registry,
                Proxy.newProxyInstance(
                        getClass().getClassLoader(),
                        setter.getParameterTypes(),
                        (proxy, method, arguments) -> arguments[1].equals("integer")
                                ? method.invoke(stock, arguments)
                                : arguments[1] + " " + arguments[0]));
        try {
            var channel = lab.channel("a:string b:money n:integer", "");
            assertThat(channel.read("{'a': [1], 'b': 2.50, 'n': 3}").text())
                    .isEqualTo("{a=string [1], b=money 2.50, n=3}");
            assertThat(channel.read("{'n': 'many'}").problem()).contains("Field n");
        } finally {
            setter.invoke(lab.registry, stock);
        }
    }

    @Test
    void anXmlElementWithThousandsOfChildrenIsReadCompletelyIntoAJsonField() {
        String body = "<o><a>" + "<b>1</b>".repeat(5000) + "</a><k>2</k></o>";
        assertThat(lab.channel("a:json k:string", XML).read(body).text())
                .isEqualTo("{a={'b':[" + "'1',".repeat(4999) + "'1']}, k=2}");
    }

    @Test
    void jsonWithCommentsIsAcceptedOnlyIfTheEnginesObjectMapperAcceptsIt() {
        Decoder lenient = Decoder.json(anythingIsAccepted -> {});
        assertThat(lenient.open("[/* one */ 1]".getBytes(UTF_8), Map.of(), Limits.NONE)
                        .whole())
                .hasToString("[1]");
        assertThat(lab.channel("a::full", "").read("[/* one */ 1]").problem()).contains("not valid JSON");
    }

    @Test
    void aVeryDeeplyNestedJsonFieldIsEitherReadOrRejectedWithAnErrorThatNamesTheDepthLimit() {
        var channel = lab.channel("a:json", "'consumer': {'limits': {'maxDepth': 1000}}");
        ReaderLab.Result deep = channel.read("{'a': " + "[".repeat(501) + "]".repeat(501) + "}");

        assertThat(channel.read("{'a': " + "[".repeat(500) + "]".repeat(500) + "}")
                        .text())
                .startsWith("{a=[[");
        // Whether 501 levels are read or rejected depends on the Jackson version.
        assertThat(deep.text()).containsAnyOf("{a=[[", "Field a is nested more than 500 levels");
    }
}
