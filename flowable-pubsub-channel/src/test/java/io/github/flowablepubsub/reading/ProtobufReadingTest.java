package io.github.flowablepubsub.reading;

import static io.github.flowablepubsub.reading.ReaderLab.json;
import static io.github.flowablepubsub.reading.SchemaFiles.message;
import static io.github.flowablepubsub.reading.SchemaFiles.proto;
import static io.github.flowablepubsub.reading.SchemaFiles.resource;
import static io.github.flowablepubsub.reading.SchemasTest.written;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.Message;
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
 * Tests reading Protobuf bodies whose schema revision or message type differs from the channel's, and well-known types
 * such as {@code Any}.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ProtobufReadingTest {
    private static final FileDescriptor TWO_TYPES =
            proto("proto3", "Order: string id 1, string customer 2", "Cancelled: int64 reason 1, string id 2");

    private final ReaderLab lab = new ReaderLab();

    @AfterAll
    void stop() {
        lab.close();
    }

    private static String options(FileDescriptor file, String moreOfSchema) {
        return "'deserializerType': 'protobuf', 'schema': {'resource': '%s', 'messageType': 'shop.Order'%s}"
                .formatted(resource(file), moreOfSchema);
    }

    private ReaderLab.Channel channel(String fields, FileDescriptor file) {
        return lab.channel(fields, options(file, ""));
    }

    /**
     * Encodes an {@code Order} with the writer's schema, and lets the channel read it under the schema revision id
     * "other". Returns the field values or the error as text.
     */
    private static String read(ReaderLab.Channel channel, FileDescriptor writer, String encoding, String order) {
        byte[] body = encoding.equals("JSON")
                ? json(order).getBytes(UTF_8)
                : message(writer, "Order", order).toByteArray();
        return channel.read(body, written(encoding, "other")).text();
    }

    private static List<String> warnings(LogLines log, String text) {
        return log.all().stream()
                .filter(line -> line.startsWith("WARN") && line.contains(text))
                .toList();
    }

    @Test
    void aBodyInJsonEncodingMayHaveAByteOrderMark() {
        FileDescriptor file = proto("proto3", "Order: string id 1");

        assertThat(read(channel("id:string", file), file, "JSON", "\uFEFF{'id': 'Köln'}\r\n"))
                .isEqualTo("{id=Köln}");
    }

    @ParameterizedTest
    @ValueSource(strings = {"BINARY", "JSON"})
    void anUnknownEnumValueParksTheMessageOnlyIfItsFieldIsUsed(String encoding) {
        FileDescriptor main = proto(
                "proto3",
                "enum State: NEW",
                "Line: int32 n 1",
                "Order: string id 1, State state 2, repeated Line lines 3, repeated State earlier 4");
        FileDescriptor newer = proto(
                "proto3",
                "enum State: NEW, PAID",
                "Line: int32 n 1, bool gift 2",
                "Order: string id 1, State state 2, repeated Line lines 3, repeated State earlier 4, Line more 5");
        String order =
                "{'id': 'A', 'state': 'PAID', 'lines': [{'n': 1, 'gift': true}], 'earlier': ['PAID'], 'more': {}}";

        assertThat(read(channel("id:string lines:json", main), newer, encoding, order))
                .isEqualTo("{id=A, lines=[{'n':1}]}");
        assertThat(read(channel("state:string", main), newer, encoding, order))
                .contains("Order.state has an unknown enum");
        assertThat(read(channel("earlier:json", main), newer, encoding, order))
                .contains("Order.earlier has an unknown enum");
    }

    @Test
    void anUnknownProto2EnumValueInAUsedFieldIsAnErrorInsteadOfBeingDefaultedOrSkipped() {
        String order = "Order: required string id 1, required State state 2, repeated State earlier 3";
        FileDescriptor main = proto("proto2", "enum State: NEW", order);
        FileDescriptor newer = proto("proto2", "enum State: NEW, PAID", order);
        String paid = "{'id': 'A', 'state': 'PAID', 'earlier': ['PAID', 'NEW']}";
        var id = channel("id:string", main);

        assertThat(read(id, newer, "BINARY", paid)).isEqualTo("{id=A}");
        assertThat(read(id, newer, "JSON", paid)).contains("unknown enum");
        assertThat(id.read("\20\0").text()).contains("lacks the required", "Order.id");
        assertThat(read(channel("state:string", main), newer, "BINARY", paid)).contains("unknown enum");
        var first = lab.channel("first:string", options(main, "") + ", 'mapping': {'fields': {'first': '/earlier/0'}}");
        assertThat(read(first, newer, "BINARY", paid)).contains("unknown enum");
    }

    @ParameterizedTest
    @ValueSource(strings = {"BINARY", "JSON"})
    void aMessageOfAnOlderRevisionIsReadWithTheNamesAndDefaultsOfTheChannelsSchema(String encoding) {
        FileDescriptor main = proto(
                "proto3",
                "enum State: NEW, SETTLED",
                "Line: int64 cents 1, bool gift 2",
                "Order: State state 1, repeated Line lines 2, int64 total 3, int32 reused 4");
        FileDescriptor old = proto(
                "proto3",
                "enum State: NEW, PAID",
                "Item: int32 price 1",
                "Order: State status 1, repeated Item items 2, int64 amount 3, string removed 4");
        var channel = lab.channel(
                "state:string lines:json total:long amount:long reused:integer removed:string",
                options(main, ", 'revisions': {'other': '" + resource(old) + "'}"));

        assertThat(read(
                        channel,
                        old,
                        encoding,
                        "{'status': 'PAID', 'items': [{'price': 5}], 'amount': 7, 'removed': 'x'}"))
                .isEqualTo("{state=SETTLED, lines=[{'cents':5,'gift':false}], total=7, amount=7, reused=0, removed=x}");
        assertThat(List.of("amount", "removed", "/lines/0/price", "/items/0/cents"))
                .allMatch(field -> channel.registered().canFill("any", field));
    }

    @Test
    void aJsonNameDoesNotApplyToASameNamedFieldOfAnotherMessageType() {
        FileDescriptor file =
                proto("proto3", "Line: string ref 1", "Order: string ref 1 reference, Line first_line 2 head");
        var channel = lab.channel(
                "reference:string ref:string inner:string wrong:string",
                options(file, "") + ", 'mapping': {'fields': {'inner': '/head/ref', 'wrong': '/head/reference'}}");

        assertThat(read(channel, file, "BINARY", "{'ref': 'a', 'head': {'ref': 'b'}}"))
                .isEqualTo("{reference=a, ref=a, inner=b}");
        assertThat(channel.registered().canFill("any", "inner")).isTrue();
        assertThat(channel.registered().canFill("any", "wrong")).isFalse();
    }

    @ParameterizedTest
    @ValueSource(strings = {"BINARY", "JSON"})
    void floatingPointNumbersAreReadAsTextWithoutAnExponent(String encoding) {
        FileDescriptor file = proto(
                "proto3",
                "Order: double d 1, float f 2, .google.protobuf.DoubleValue w 3, .google.protobuf.Struct s 4,"
                        + " .google.protobuf.Value v 5, .google.protobuf.Int64Value l 6");
        String order = "{'d': 2e23, 'f': 1e-5, 'w': 12500000.5, 's': {'a': [4711, 12500000.5, null, 'x', true]},"
                + " 'v': 20260001, 'l': 5}";

        assertThat(read(channel("d:string f:string w:string s:json v:string l:json", file), file, encoding, order))
                .isEqualTo("{d=200000000000000000000000, f=0.00001, w=12500000.5,"
                        + " s={'a':[4711,12500000.5,null,'x',true]}, v=20260001, l='5'}");
    }

    @Test
    void inJsonEncodingALargeIntegerIsNotRounded_andAHugeExponentIsRejected() {
        FileDescriptor file = proto("proto3", "Order: .google.protobuf.Value id 1, uint64 n 2, string text 3");
        var channel = channel("id:string text:string", file);

        assertThat(read(channel, file, "JSON", "{'id': 9007199254740993, 'text': '1e99999'}"))
                .isEqualTo("{id=9007199254740993, text=1e99999}");
        assertThat(read(channel, file, "JSON", "{'n': '1e99999'}")).contains("too long");
    }

    @ParameterizedTest
    @ValueSource(strings = {"BINARY", "JSON"})
    void aProtobufAnyExposesTheFieldsOfItsMessage(String encoding) {
        FileDescriptor file = proto(
                "proto3",
                "Paid: string receipt_id 1, .google.protobuf.Any at 2",
                "Order: .google.protobuf.Any detail 1");
        var channel = lab.channel(
                "receipt:string at:string type:string url:string",
                options(file, "") + ", 'mapping': {'fields': {'receipt': '/detail/receiptId', 'at': '/detail/at/value',"
                        + " 'type': '/detail/@type', 'url': '/detail/type_url'}}");
        String order = "{'detail': {'receiptId': 'R', '@type': 'x/shop.Paid',"
                + " 'at': {'@type': 'x/google.protobuf.Timestamp', 'value': '2026-01-02T03:04:05Z'}}}";

        assertThat(read(channel, file, encoding, order))
                .isEqualTo("{receipt=R, at=2026-01-02T03:04:05Z, type=x/shop.Paid, url=x/shop.Paid}");
    }

    @Test
    void aBinaryProtobufAnyIsReadWithItsTypeUrlAndBytesEvenIfItsTypeIsUnknown() {
        FileDescriptor with = proto("proto3", "Paid: string id 1", "Order: .google.protobuf.Any detail 1");
        FileDescriptor without = proto("proto3", "Order: .google.protobuf.Any detail 1");
        String order = "{'detail': {'@type': 'x/shop.Paid', 'id': 'R'}}";

        assertThat(read(channel("detail:json", with), with, "BINARY", order))
                .isEqualTo("{detail={'type_url':'x/shop.Paid','value':'CgFS','id':'R'}}");
        var unknown = channel("detail:json", without);
        assertThat(read(unknown, with, "BINARY", order))
                .isEqualTo("{detail={'type_url':'x/shop.Paid','value':'CgFS'}}");
        assertThat(read(unknown, with, "JSON", order)).contains("Any", "descriptor set");
    }

    @Test
    void aBodyThatSetsNoKnownFieldDoesNotGetADefaultValueAsItsCorrelationKey() {
        var channel = channel("id:long:key", proto("proto3", "Order: int64 id 1, int64 cents 2"));

        for (String body : List.of("", "\110\1")) {
            assertThat(channel.read(body).text()).contains("empty", "correlation parameter id");
        }
        assertThat(channel.read(json("{'foreign': 1}").getBytes(UTF_8), written("JSON", "a"))
                        .text())
                .contains("sets no field");
        assertThat(channel.read("\20\1").text()).isEqualTo("{id=0}");
    }

    @Test
    void anEmptyBodyIsReadAsDefaultsWithOneWarningIfTheCorrelationKeyIsInAnAttribute() {
        var channel = channel("id:string:key:header rejected:boolean", proto("proto3", "Order: bool rejected 1"));
        try (LogLines log = new LogLines()) {
            for (int i = 0; i < 2; i++) {
                assertThat(channel.read(new byte[0], Map.of("id", "A")).text()).isEqualTo("{id=A, rejected=false}");
            }
            assertThat(warnings(log, "only defaults")).hasSize(1);
        }
    }

    @Test
    void theProtobufMessageTypeCanBeConfiguredPerEvent() {
        String events = ", 'events': {'EVENT': {'messageType': 'shop.Cancelled'}}";
        FileDescriptor older = proto("proto3", "Order: string id 1");
        var channel = lab.channel(
                "id:string reason:long",
                options(TWO_TYPES, events + ", 'revisions': {'old': '" + resource(older) + "'}"));
        byte[] body =
                message(TWO_TYPES, "Cancelled", "{'reason': 3, 'id': 'A'}").toByteArray();

        assertThat(channel.read(body).text()).isEqualTo("{id=A, reason=3}");
        assertThat(channel.read(body, written("BINARY", "old")).text()).isEqualTo("{id=A, reason=3}");
        assertThat(channel.registered().canFill(channel.registered().id().key(), "reason"))
                .isTrue();
        assertThat(channel.registered().canFill("other", "reason")).isFalse();
    }

    @Test
    void deployingAChannelFailsIfAnEventsProtobufMessageTypeIsUnknownMissingOrSetForAvro() {
        assertThatThrownBy(() ->
                        lab.channel("id:string", options(TWO_TYPES, ", 'events': {'e': {'messageType': 'Paid'}}")))
                .hasStackTraceContaining("unknown message type Paid")
                .hasStackTraceContaining("shop.Cancelled");
        assertThatThrownBy(() -> lab.channel("id:string", options(TWO_TYPES, ", 'events': {'e': {}}")))
                .hasStackTraceContaining("schema.events.e.messageType");
        assertThatThrownBy(() -> lab.channel(
                        "id:string",
                        "'deserializerType': 'avro', 'schema': {'resource': 'schemas/order.avsc',"
                                + " 'events': {'e': {'messageType': 'Paid'}}}"))
                .hasStackTraceContaining("is for Protobuf");
    }

    @Test
    void anEventThatAnAttributeNamesIsParkedUntilItHasItsOwnProtobufType() {
        FileDescriptor file =
                proto("proto3", "Order: string id 1, int64 cents 2", "Refund: string id 1, int64 cents 3");
        String event = deployedEvent("id:string cents:long");
        byte[] refund = message(file, "Refund", "{'id': 'A', 'cents': 30}").toByteArray();
        Map<String, String> attributes = Map.of("type", event);

        assertThat(byAttribute(file, "").read(refund, attributes).text())
                .contains("schema.events." + event + ".messageType", "shop.Order");
        assertThat(byAttribute(file, ", 'events': {'" + event + "': {'messageType': 'shop.Refund'}}")
                        .read(refund, attributes)
                        .text())
                .isEqualTo("{id=A, cents=30}");
    }

    @Test
    void oneEventMayUseTheMainTypeWithoutBeingListed_butASecondParksBoth() {
        FileDescriptor oneType = proto("proto3", "Order: string id 1");
        FileDescriptor twoTypes = proto("proto3", "Order: string id 1", "Refund: string id 2");
        String listed = deployedEvent("id:string");
        Map<String, String> first = Map.of("type", deployedEvent("id:string"));
        Map<String, String> second = Map.of("type", deployedEvent("id:string"));
        byte[] body = {10, 1, 'A'};

        for (var channel : List.of(
                byAttribute(oneType, ""),
                byAttribute(twoTypes, ", 'events': {'" + listed + "': {'messageType': 'shop.Refund'}}"))) {
            channel.read(body, Map.of("type", "notDeployed"));
            assertThat(List.of(channel.read(body, first), channel.read(body), channel.read(body, first)))
                    .allSatisfy(result -> assertThat(result.text()).isEqualTo("{id=A}"));

            assertThat(List.of(second, first))
                    .allSatisfy(event -> assertThat(channel.read(body, event).problem())
                            .contains("schema.events." + event.get("type") + ".messageType"));
        }
    }

    @Test
    void listingOnlyTheEventOfTheMainTypeDoesNotReleaseTheOtherEvent() {
        String listed = deployedEvent("id:string");
        String other = deployedEvent("id:string");
        var channel = byAttribute(TWO_TYPES, ", 'events': {'" + listed + "': {'messageType': 'shop.Order'}}");

        assertThat(channel.read(new byte[] {10, 1, 'A'}, Map.of("type", other)).text())
                .contains("schema.events." + other + ".messageType");
    }

    @Test
    void eventsShareAProtobufTypeIfTheChannelOrTheTopicsSchemaSaysSo() {
        FileDescriptor oneType = proto("proto3", "Line: int32 n 1", "Order: string id 1, Line line 2");
        String event = deployedEvent("id:string");
        byte[] body = {10, 1, 'A'};
        Map<String, String> named = Map.of("type", event);
        Map<String, String> validated = Map.of("type", event, "googclient_schemaencoding", "BINARY");
        var unlisted = byAttribute(oneType, "");
        var listed = byAttribute(oneType, ", 'events': {'" + event + "': {'messageType': 'shop.Order'}}");

        Map<String, String> fixed = Map.of("type", unlisted.registered().id().key());
        assertThat(unlisted.read(body, fixed).parked()).isFalse();
        assertThat(unlisted.read(body, named).parked()).isTrue();
        assertThat(byAttribute(TWO_TYPES, "").read(body, validated).parked()).isTrue();
        assertThat(List.of(
                        listed.read(body, named),
                        unlisted.read(body, validated),
                        unlisted.read(body, fixed),
                        unlisted.read(body)))
                .allSatisfy(result -> assertThat(result.text()).isEqualTo("{id=A}"));
    }

    private String deployedEvent(String fields) {
        return lab.channel(fields, "").registered().id().key();
    }

    private ReaderLab.Channel byAttribute(FileDescriptor file, String moreOfSchema) {
        return lab.channel("id:string", options(file, moreOfSchema) + ", 'eventKeyAttribute': 'type'");
    }

    @Test
    void theErrorForABodyInConfluentsWireFormatMentionsConfluent() {
        assertThat(channel("id:string", TWO_TYPES).read("\0\0\0\0\52\0\12\1A").text())
                .contains("Confluent");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
            int32 old 1 | State v 1 | {'old': 1} | {v='PAID'}
            int32 v 1 | State v 1 | {'v': 1} | {v='PAID'}
            int32 old 1 | State v 1 | {'old': 7} | unknown enum value
            State old 1 | int64 v 1 | {'old': 'PAID'} | {v=1}
            bool old 1 | State v 1 | {'old': true} | {v='PAID'}
            uint32 old 1 | bool v 1 | {'old': 2} | another type
            bytes old 1 | string v 1 | {'old': 'QQ=='} | {v='A'}
            bytes old 1 | Line v 1 | {'old': 'CAU='} | {v={'n':5}}
            string old 1 | repeated string v 1 | {'old': 'A'} | {v=['A']}
            repeated int32 old 1 | repeated State v 1 | {'old': [1, 0]} | {v=['PAID','NEW']}
            """)
    void aFieldWhoseTypeChangedIsReadTheSameWithOrWithoutThePublishersSchemaRevision(
            String written, String declared, String order, String expected) {
        FileDescriptor old = proto("proto3", "enum State: NEW, PAID", "Order: " + written);
        FileDescriptor main = proto("proto3", "enum State: NEW, PAID", "Line: int32 n 1", "Order: " + declared);
        var listed = lab.channel("v:json", options(main, ", 'revisions': {'other': '" + resource(old) + "'}"));

        assertThat(read(listed, old, "BINARY", order))
                .contains(expected)
                .isEqualTo(read(listed, old, "JSON", order))
                .isEqualTo(read(channel("v:json", main), old, "BINARY", order));
    }

    @Test
    void inJsonEncodingAFieldThatMayBeRenamedParksTheMessageUntilTheChannelKnowsTheRevision() {
        FileDescriptor main = proto("proto3", "Line: int64 net_cents 1", "Order: string id 1, Line line 2");
        String order = "{'id': 'A', 'line': {'amount': '1999'}}";
        assertThat(read(channel("line:json", main), main, "JSON", order))
                .contains("Field line", "lacks net_cents", "unknown field amount", "schema.revisions");

        Map.of(
                        "int64 amount 1",
                        "{'net_cents':1999}",
                        "int64 net_cents 1, int64 amount 2",
                        "{'net_cents':0,'amount':1999}")
                .forEach((line, expected) -> {
                    FileDescriptor revision = proto("proto3", "Line: " + line, "Order: string id 1, Line line 2");
                    var listed = lab.channel(
                            "line:json", options(main, ", 'revisions': {'other': '" + resource(revision) + "'}"));
                    assertThat(read(listed, revision, "JSON", order)).isEqualTo("{line=" + expected + "}");
                });
        assertThat(read(channel("id:string", main), main, "JSON", order)).isEqualTo("{id=A}");
        assertThat(read(channel("line:json", main), main, "JSON", "{'line': {'netCents': 0, 'more': 1}}"))
                .isEqualTo("{line={'net_cents':0}}");
    }

    @Test
    void aFieldThatIsRenamedAndRetypedParksTheMessageUntilTheChannelReadsBothNames() {
        FileDescriptor main = proto("proto3", "Order: string id 1, int64 net_cents 2");
        FileDescriptor old = proto("proto3", "Order: string id 1, string gross_amount 2");
        String order = "{'id': 'A', 'grossAmount': '1999'}";
        String listed = options(main, ", 'revisions': {'other': '" + resource(old) + "'}");
        String bothPaths = ", 'mapping': {'fields': {'netCents': ['/netCents', '/grossAmount']}}";

        assertThat(read(lab.channel("netCents:long", listed), old, "BINARY", order))
                .contains("gross_amount", "in place of net_cents", "mapping.fields");
        assertThat(read(lab.channel("netCents:long", listed + bothPaths), old, "BINARY", order))
                .isEqualTo("{netCents=1999}");
        assertThat(read(lab.channel("netCents:long grossAmount:string", listed), old, "BINARY", order))
                .isEqualTo("{netCents=0, grossAmount=1999}");
    }

    @Test
    void deeplyNestedMessagesAreReadOrTheErrorNamesTheLimit() {
        FileDescriptor file = proto("proto3", "Order: string id 1, Order inner 2");
        var channel = channel("id:string", file);
        Descriptor type = file.findMessageTypeByName("Order");
        Message order = message(file, "Order", "{'id': 'A'}");
        for (int depth = 1; depth < 500; depth++) {
            order = order.toBuilder()
                    .setField(type.findFieldByName("inner"), order)
                    .buildPartial();
        }

        assertThat(channel.read(order.toByteArray()).text()).isEqualTo("{id=A}");
        for (int depth : List.of(150, 400)) {
            assertThat(read(channel, file, "JSON", "{'inner': ".repeat(depth) + "{}" + "}".repeat(depth)))
                    .contains("100 levels");
        }
    }
}
