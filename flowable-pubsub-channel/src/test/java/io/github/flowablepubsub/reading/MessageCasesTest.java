package io.github.flowablepubsub.reading;

import static io.github.flowablepubsub.reading.ReaderLab.event;
import static io.github.flowablepubsub.reading.ReaderLab.gzip;
import static io.github.flowablepubsub.reading.ReaderLab.json;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.entry;

import com.google.pubsub.v1.PubsubMessage;
import io.github.flowablepubsub.channel.ClaimCheck;
import io.github.flowablepubsub.lab.Lab;
import io.github.flowablepubsub.lab.LogLines;
import io.github.flowablepubsub.lab.Manual;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.time.Instant;
import java.time.LocalDateTime;
import java.util.Date;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.TestInstance;

/** End-to-end tests of common message formats, and of the example configurations in {@code docs/message-formats.md}. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("extended")
class MessageCasesTest {
    private static final String ID = "orderId:string:key";
    private static final String XML = "'deserializerType': 'xml'";
    private static final String RAW = "'deserializerType': 'raw'";
    private static final String BY_TYPE = "'channelEventKeyDetection': {'jsonField': 'type'}";
    private static final String ORDER = "{'orderId':'A-1'}";
    private static final String MONEY = "{'orderId':'A-1','v':12500000.50}";
    private static final String CLOUD_EVENT =
            "{'specversion': '1.0', 'type': 'EVENT', 'id': 'e-5', 'source': '/shop', 'data': {'orderId': 'A-1', 'n': 3}}";
    private static final Map<String, String> ID_ATTRIBUTE = Map.of("orderId", "A-1");

    private final Lab lab = Lab.start(TestDatabase.H2, Map.of("fetch", (ClaimCheck)
            (body, attributes) -> json(CLOUD_EVENT).getBytes(UTF_8)));

    @AfterAll
    void stop() {
        lab.close();
    }

    private DynamicTest row(String name, Consumer<Scenario> steps) {
        return DynamicTest.dynamicTest(name, () -> {
            try (LogLines log = new LogLines()) {
                steps.accept(new Scenario(lab, log));
            }
        });
    }

    private static String xml(String more) {
        return "<o><orderId>A-1</orderId>" + more + "</o>";
    }

    @TestFactory
    List<DynamicTest> commonFormatsSuchAsCloudEventsDebeziumAndXmlAreDeliveredOrRejectedWithAReason() {
        return List.of(
                row("channel file with a byte-order mark", s -> s.deploy(
                                "\uFEFF" + event(s.key, ID), "\uFEFF" + s.channelFile(""))
                        .waiting()
                        .publish(ORDER)
                        .delivered()),
                row("full payload without type", s -> s.inbound(ID + " all::full", "")
                        .waiting()
                        .publish(ORDER)
                        .deliveredJson("all", ORDER)),
                row("gzip", s -> s.inbound(ID, "")
                        .waiting()
                        .publish(gzip(json(ORDER).getBytes(UTF_8)), Map.of("content-encoding", "gzip"))
                        .delivered()),
                row("structured CloudEvent", s -> s.inbound(ID, BY_TYPE + ", 'mapping': {'root': '/data'}")
                        .waiting()
                        .publish(CLOUD_EVENT)
                        .delivered()),
                row("Debezium change", s -> s.inbound(
                                ID,
                                "'channelEventKeyDetection': {'jsonPointerExpression': '/payload/op'},"
                                        + "'mapping': {'events': {'EVENT': {'fields': {'orderId': '/payload/after/id'}}}}")
                        .waiting()
                        .publish("{'payload': {'before': null, 'after': {'id': 'A-1'}, 'op': 'EVENT'}}")
                        .delivered()),
                row("nested XML", s -> s.inbound(ID, XML + ", 'mapping': {'fields': {'orderId': '/order/head/id'}}")
                        .waiting()
                        .publish("<order><head><id>A-1</id></head></order>")
                        .delivered()),
                row("binary body, id in an attribute", s -> s.inbound(ID + ":header", RAW)
                        .waiting()
                        .publish("\n\3A-1\20\3", ID_ATTRIBUTE)
                        .delivered()),
                row("a word as the body", s -> s.inbound("job:string:header", RAW)
                        .starting()
                        .publish("run", Map.of("job", "nightly"))
                        .delivered("job", "nightly")),
                row("text as full payload", s -> s.inbound(ID + ":header all:string:full", RAW)
                        .waiting()
                        .publish("A-1;3;19,90", ID_ATTRIBUTE)
                        .delivered("all", "A-1;3;19,90")),
                row("XML prefixes", s -> s.inbound(ID, XML)
                        .waiting()
                        .publish("<ns2:o xmlns:ns2='urn:shop'><ns2:orderId>A-1</ns2:orderId></ns2:o>")
                        .delivered()),
                row("array for a start event", s -> s.inbound("orderId:string n:integer", "")
                        .starting()
                        .publish("[" + ORDER + "]")
                        .ends("PARKED", "is an array")),
                row("18 decimals in a json field", s -> s.inbound(ID + " v:json", "")
                        .waiting()
                        .publish("{'orderId':'A-1','v':{'x':1.123456789012345678}}")
                        .ends("PARKED", "Field v")),
                row("decimals that a double keeps, in a json field", s -> s.inbound(ID + " v:json", "")
                        .waiting()
                        .publish("{'orderId':'A-1','v':[12500000.50,0.10000000000000001]}")
                        .deliveredJson("v", "[12500000.50,0.10000000000000001]")),
                row("decimal as a string key", s -> s.inbound("pos:string:key", "")
                        .waiting("pos", "4711.10", "4711.1")
                        .publish("{'pos':4711.10}")
                        .delivered()),
                row("undeclared deduplication field", s -> s.inbound(
                                "orderId:string", "'policy': {'deduplication': {'key': 'payload:eventId'}}")
                        .starting()
                        .publish("{'orderId':'A-1','eventId':'e-5'}")
                        .publish("{'orderId':'A-1','eventId':'e-5'}")
                        .warnsOnce("payload:eventId")),
                row("envelope for a start event", s -> s.inbound(ID + " n:integer", BY_TYPE)
                        .starting()
                        .publish(CLOUD_EVENT)
                        .warnsOnce("/data/orderId exists. This is a guess: if it is the same value, set mapping.root")),
                row("JSON lines", s -> s.inbound(ID, "")
                        .waiting()
                        .publish(ORDER + "\n{'orderId':'A-2'}\n")
                        .ends("PARKED", "more than one JSON value")),
                row("money as string", s -> s.inbound(ID + " v:string", "")
                        .waiting()
                        .publish(MONEY)
                        .delivered("v", "12500000.50")),
                row("a type that Flowable lacks", s -> s.inbound(ID + " v:decimal", "")
                        .waiting()
                        .publish(MONEY)
                        .delivered("v", "12500000.50")),
                row("XML children in a json field", s -> s.inbound(ID + " line:json", XML)
                        .waiting()
                        .publish(xml("<line><qty>2</qty><price>15</price></line>"))
                        .deliveredJson("line", "{'qty':'2','price':'15'}")),
                row("sending a reserved attribute", s -> s.outbound("googclient_deliveryattempt:string:header", "")
                        .send(Map.of("googclient_deliveryattempt", "2"))
                        .fails("googclient_deliveryattempt starts with goog")),
                row("array for waiting instances", s -> s.inbound(ID, "")
                        .waiting()
                        .publish("[" + ORDER + ", {'orderId':'A-2'}]")
                        .ends("PARKED", "is an array")),
                row("attribute not marked as header", s -> s.inbound(ID, "")
                        .waiting()
                        .publish("{}", ID_ATTRIBUTE)
                        .ends("PARKED", "attribute orderId exists")),
                row("syntax error in a channel file", s -> assertThatThrownBy(() -> s.inbound(ID, "\n\n"))
                        .hasMessageContainingAll("in.channel", "line 3")),
                row("event key attribute absent", s -> s.inbound(ID, "'eventKeyAttribute': 'eventType'")
                        .waiting()
                        .publish(ORDER, Map.of("eventtype", s.key))
                        .ends("PARKED", "eventType")),
                row(
                        "nested id without mapping",
                        s -> s.inbound(ID, BY_TYPE)
                                .waiting()
                                .publish(CLOUD_EVENT)
                                .ends(
                                        "PARKED",
                                        "orderId is not at the top level, but /data/orderId exists. This is a guess: if it is the same value, set mapping.root")),
                row("correlation parameter not marked", s -> s.inbound("orderId:string", "")
                        .waiting()
                        .publish(ORDER)
                        .ends("WAITING", "no correlation parameter")),
                row("sending too large a number", s -> s.outbound("amount:integer", "")
                        .send(Map.of("amount", 3_000_000_000L))
                        .fails("Field amount")),
                row("misspelt ordering field", s -> s.outbound(
                                "orderId:string", "'orderingKey': {'eventField': 'orderID'}")
                        .send(Map.of("orderId", "A-1"))
                        .warnsOnce("orderID")),
                row("sending null in XML", s -> s.outbound("v:string n:integer", "'serializerType': 'xml'")
                        .send(Map.of("v", "Größe"))
                        .sent("<v>Größe</v></" + s.key + ">")),
                row("JSON with a byte-order mark", s -> s.inbound(ID, "")
                        .waiting()
                        .publish("\uFEFF" + ORDER)
                        .delivered()),
                row("1 as XML boolean", s -> s.inbound(ID + " ok:boolean", XML)
                        .waiting()
                        .publish(xml("<ok>1</ok>"))
                        .delivered("ok", true)),
                row("UTF-16 declared on UTF-8", s -> s.inbound(ID, XML)
                        .waiting()
                        .publish("<?xml version='1.0' encoding='utf-16'?>" + xml(""))
                        .delivered()),
                row("empty optional number", s -> s.inbound(ID + " n:integer", XML)
                        .waiting()
                        .publish(xml("<n/>"))
                        .delivered("n", null)),
                row(
                        "sending a fraction as long",
                        s -> s.outbound("n:long", "").send(Map.of("n", 1.5)).fails("Field n")),
                row("sending a word as boolean", s -> s.outbound("ok:boolean", "")
                        .send(Map.of("ok", "yes"))
                        .fails("Field ok")),
                row("sending JSON text", s -> s.outbound("v:json", "")
                        .send(Map.of("v", "[1.123456789012345678]"))
                        .sent("{'v':[1.123456789012345678]}")),
                row("reserved fixed attribute", s -> assertThatThrownBy(
                                () -> s.outbound(ID, "'attributes': {'google': 'x'}"))
                        .hasStackTraceContaining("attributes.google: starts with goog")),
                row("a date and a double as attribute, subject and ordering key", s -> {
                    PubsubMessage sent = s.outbound(
                                    "n:string at:string ce-time:string:header",
                                    "'orderingKey': {'eventField': 'n'}, 'cloudEvents': {'source': '/s', 'subjectField': 'at'}")
                            .send(Map.of(
                                    "n",
                                    1.25e7,
                                    "at",
                                    Date.from(Instant.EPOCH),
                                    "ce-time",
                                    LocalDateTime.of(2026, 1, 2, 3, 4)))
                            .sent();
                    assertThat(sent.getOrderingKey()).isEqualTo("12500000");
                    assertThat(sent.getAttributesOrThrow("ce-subject")).isEqualTo("1970-01-01T00:00:00Z");
                    assertThat(sent.getAttributesOrThrow("ce-time"))
                            .matches("2026-01-02T03:04:00(Z|[+-]\\d\\d:\\d\\d)");
                }),
                row("ordering key as text", s -> assertThat(s.outbound(ID, "'orderingKey': 'all'")
                                .send(Map.of())
                                .sent()
                                .getOrderingKey())
                        .isEqualTo("all")),
                row("undeclared ordering parameter", s -> s.inbound(ID, "'policy': {'order': 'parameter:orderID'}")
                        .waiting()
                        .publish(ORDER)
                        .warnsOnce("parameter:orderID")),
                row("undeclared mapped field", s -> s.inbound(ID, "'mapping': {'fields': {'orderID': '/id'}}")
                        .waiting()
                        .publish(ORDER)
                        .warnsOnce("mapping of field orderID")));
    }

    @TestFactory
    List<DynamicTest> mappedFieldsWorkForOrderingDeduplicationClaimChecksAndBpmnMessages() {
        return List.of(
                row("ordering and deduplication", s -> {
                    s.inbound(
                                    ID + " n:integer:key eventId:string",
                                    "'mapping': {'root': '/data', 'fields': {'eventId': '/id'}},"
                                            + "'policy': {'order': 'parameter:orderId', 'deduplication': {'key': 'payload:eventId'}}")
                            .starting();
                    assertThat(s.publish(CLOUD_EVENT).row().orderKey()).isEqualTo("A-1");
                    assertThat(s.publish(CLOUD_EVENT.replace("A-1", "A-2"))
                                    .row()
                                    .reason())
                            .isEqualTo("DUPLICATE_CONFLICT");
                }),
                row("claim check", s -> s.inbound(
                                ID + " n:integer",
                                "'claimCheckDelegateExpression': '${fetch}',"
                                        + "'mapping': {'root': '/data', 'fields': {'orderId': 'attribute:order'}}")
                        .waiting()
                        .publish("'orders/1.json'", Map.of("order", "A-1"))
                        .delivered("n", 3)),
                row("BPMN message", s -> {
                    s.inbound(
                            ID,
                            "'mapping': {'root': '/data'}, 'correlation':"
                                    + "{'messageName': 'done', 'processDefinitionKey': 'EVENT', 'variable': 'auftragId'}");
                    lab.node.deployProcess(Models.chain(
                                    s.key,
                                    "<intermediateCatchEvent id=\"wait\"><messageEventDefinition messageRef='m'/>"
                                            + "</intermediateCatchEvent>",
                                    Models.userTask("moved"))
                            .replace("<process ", "<message id='m' name='done'/><process "));
                    lab.startOrder(s.key, "A-2");
                    String right = lab.startOrder(s.key, "A-1");
                    assertThat(s.publish(CLOUD_EVENT).delivered()).isEqualTo(right);
                }));
    }

    @TestFactory
    List<DynamicTest> theDocumentedFormatRecipesWork() {
        return List.of(
                row("structured CloudEvents", s -> recipe(s, "structured")
                        .waiting()
                        .publish(CLOUD_EVENT.replace("EVENT", "com.example.order.done"))
                        .delivered("eventId", "e-5")),
                row("binary mode on the structured channel", s -> recipe(s, "structured")
                        .waiting("orderId", "C-1", "C-2")
                        .publish(
                                "{'orderId': 'C-1', 'id': 1}",
                                Map.of("ce-type", "com.example.order.done", "ce-id", "e-7"))
                        .delivered("eventId", "e-7")),
                row("binary CloudEvents", s -> recipe(s, "binary", "structured")
                        .waiting("orderId", "B-1", "B-2")
                        .publish("{'orderId': 'B-1'}", Map.of("ce-type", "com.example.order.done", "ce-id", "e-6"))
                        .delivered("eventId", "e-6")),
                row("Cloud Storage", s -> recipe(s, "storage")
                        .waiting()
                        .publish(
                                "{'kind': 'storage#object', 'size': '3000000000', 'metadata': {'orderId': 'A-1'}}",
                                Map.of("eventType", "OBJECT_FINALIZE", "bucketId", "scans", "objectId", "1.pdf"))
                        .delivered("size", 3_000_000_000L)),
                row("Cloud Scheduler", s -> recipe(s, "scheduler")
                        .starting()
                        .publish("run", Map.of("job", "nightly"))
                        .delivered("job", "nightly")),
                row("Debezium", s -> recipe(s, "debezium")
                        .waiting()
                        .publish("{'payload': {'op': 'u', 'before': null, 'after': {'id': 'A-1', 'status': 'paid'}}}")
                        .delivered("status", "paid")),
                row("Debezium delete", s -> s.deploy(
                                snippet("debezium.event").replace("\"u\"", "\"d\""), channel(s, "debezium"))
                        .waiting()
                        .publish("{'payload': {'op': 'd', 'before': {'id': 'A-1', 'status': 'new'}, 'after': null}}")
                        .delivered("status", "new")),
                row("topic with a schema", s -> recipe(s, "avro")
                        .waiting()
                        .publish("\6A-1\6", s.committed("schemas/order-v1.avsc"))
                        .delivered("quantity", 3)),
                row("sending CloudEvents", s -> {
                    s.deploy(event(s.key, ID), snippet("cloudevents.channel").replace("order-events", s.key))
                            .send(Map.of("orderId", "A-1"))
                            .sent(ORDER);
                    String id = s.sent().getAttributesOrThrow("flowable-event-id");
                    assertThat(s.sent().getAttributesMap())
                            .containsOnly(
                                    entry("flowable-event-id", id),
                                    entry("ce-id", id),
                                    entry("ce-specversion", "1.0"),
                                    entry("ce-type", s.key),
                                    entry("ce-source", "//example.com/billing"),
                                    entry("ce-subject", "A-1"),
                                    entry("ce-datacontenttype", "application/json"),
                                    entry("content-type", "application/json"),
                                    entry("region", "eu"));
                }));
    }

    private static Scenario recipe(Scenario scenario, String name) {
        return recipe(scenario, name, name);
    }

    private static Scenario recipe(Scenario scenario, String channel, String event) {
        return scenario.deploy(snippet(event + ".event"), channel(scenario, channel));
    }

    private static String channel(Scenario scenario, String name) {
        return snippet(name + ".channel").replaceAll("\\w+-sub", scenario.key + "-sub");
    }

    private static String snippet(String file) {
        return Stream.of("docs/message-formats.md", "docs/sending.md")
                .flatMap(page -> Manual.blocks(page).stream())
                .filter(block -> block.marker().equals("file: " + file))
                .findFirst()
                .orElseThrow()
                .text();
    }
}
