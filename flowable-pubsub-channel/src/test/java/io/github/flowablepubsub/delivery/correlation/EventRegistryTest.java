package io.github.flowablepubsub.delivery.correlation;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.github.flowablepubsub.delivery.BufferingTest;
import io.github.flowablepubsub.lab.InboxTable;
import io.github.flowablepubsub.lab.Lab;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.flowable.eventregistry.api.FlowableEventInfo;
import org.flowable.eventregistry.api.InboundEventKeyDetector;
import org.flowable.eventregistry.api.InboundEventTenantDetector;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** Tests that correlation parameters, headers, JSON and XML work as they do in Flowable's other channel types. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class EventRegistryTest {

    private static final String WAREHOUSE_EVENT =
            """
            {"key": "warehouse", "payload": [
              {"name": "customer", "type": "string", "correlationParameter": true},
              {"name": "auftragId", "type": "string", "correlationParameter": true},
              {"name": "part", "type": "integer", "correlationParameter": true}]}
            """;

    private final Lab lab = Lab.start(
            TestDatabase.H2,
            Map.of("kindDetector", new KeyOfAttribute(), "tenantDetector", (InboundEventTenantDetector<Object>)
                    payload -> "north"));

    /** Reads the event key from the Pub/Sub message attribute {@code kind}. */
    private static final class KeyOfAttribute implements InboundEventKeyDetector<Object> {
        @Override
        public String detectEventDefinitionKey(Object payload) {
            throw new IllegalStateException("asked without the attributes");
        }

        @Override
        public String detectEventDefinitionKey(FlowableEventInfo<Object> event) {
            return String.valueOf(event.getHeaders().get("kind"));
        }
    }

    @AfterAll
    void stop() {
        lab.close();
    }

    private String start(String processKey, Map<String, Object> variables) {
        return lab.node
                .engine
                .getRuntimeService()
                .startProcessInstanceByKey(processKey, variables)
                .getId();
    }

    private InboxTable.Row done(String messageId) {
        return lab.inbox.messageInState(messageId, "DONE");
    }

    /** Returns a catch event that correlates each of these parameters with the variable of the same name. */
    private static String catchEvent(String event, String... parameters) {
        StringBuilder correlation = new StringBuilder();
        for (String name : parameters) {
            correlation.append(
                    "<flowable:eventCorrelationParameter name=\"%s\" value=\"${%s}\"/>".formatted(name, name));
        }
        return "<intermediateCatchEvent id=\"wait\"><extensionElements><flowable:eventType>%s</flowable:eventType>%s"
                        .formatted(event, correlation)
                + "</extensionElements></intermediateCatchEvent>";
    }

    @Test
    void aReceiverMayCorrelateByAnySubsetOfTheParameters() {
        lab.node.deployEvents(Map.of("warehouse.event", WAREHOUSE_EVENT));
        lab.channel("warehouse", "{}", "{\"fixedValue\": \"warehouse\"}");
        for (String process : new String[] {"after-customer", "after-part", "after-all"}) {
            String[] parameters =
                    switch (process) {
                        case "after-customer" -> new String[] {"customer"};
                        case "after-part" -> new String[] {"part", "auftragId"};
                        default -> new String[] {"auftragId", "customer", "part"};
                    };
            lab.node.deployProcess(
                    Models.chain(process, catchEvent("warehouse", parameters), Models.userTask("afterwards")));
        }
        String byCustomer = start("after-customer", Map.of("customer", "k1"));
        String byPart = start("after-part", Map.of("part", 7, "auftragId", "l1"));
        String byAll = start("after-all", Map.of("customer", "k1", "auftragId", "l1", "part", 7));
        String otherCustomer = start("after-all", Map.of("customer", "k2", "auftragId", "l1", "part", 7));
        InboxTable.Row row = done(
                lab.publish("warehouse", "{\"customer\": \"k1\", \"auftragId\": \"l1\", \"part\": 7, \"more\": 1}"));
        assertThat(row.correlationKey()).isEqualTo("auftragId=l1,customer=k1,part=7");
        assertThat(lab.tasks(byCustomer)).isEqualTo(1);
        assertThat(lab.tasks(byPart)).isEqualTo(1);
        assertThat(lab.tasks(byAll)).isEqualTo(1);
        assertThat(lab.tasks(otherCustomer)).isZero();
    }

    /**
     * An event subscription may use any subset of the event's correlation parameters, but all values in that subset
     * must match.
     */
    @Test
    void aBufferedMessageReachesALaterReceiverThatUsesOnlySomeOfTheCorrelationParameters() {
        lab.node.deployEvents(Map.of("goods.event", WAREHOUSE_EVENT.replace("warehouse", "goods")));
        lab.channel("goods", "{}", "{\"fixedValue\": \"goods\"}");
        lab.node.deployProcess(
                Models.chain("waits", catchEvent("goods", "part", "customer"), Models.userTask("afterwards")));
        String id = lab.publish("goods", "{\"customer\": \"k1\", \"auftragId\": \"w1\", \"part\": 3}");
        lab.inbox.messageInState(id, "WAITING");
        assertThat(lab.inbox.count(
                        "select count(*) from FLW_PUBSUB_MATCH_KEY where EVENT_KEY_ <> '#part' and INBOX_ID_ = "
                                + lab.inbox
                                        .rows("MESSAGE_ID_ = '" + id + "'")
                                        .get(0)
                                        .id()))
                .as("seven subsets, and none")
                .isEqualTo(8);
        String other = start("waits", Map.of("customer", "k1", "part", 4));
        String right = start("waits", Map.of("customer", "k1", "part", 3));
        done(id);
        assertThat(lab.tasks(right)).isEqualTo(1);
        assertThat(lab.tasks(other)).isZero();

        String incomplete = lab.publish("goods", "{\"customer\": \"k2\", \"part\": 5}");
        assertThat(lab.inbox.messageInState(incomplete, "WAITING").error()).contains("no value", "auftragId");
        String late = start("waits", Map.of("customer", "k2", "part", 5));
        done(incomplete);
        assertThat(lab.tasks(late)).isEqualTo(1);
    }

    /**
     * A receiver may use any of the 1,023 non-empty subsets of ten correlation parameters. {@link BufferingTest} checks
     * that an event with more parameters is refused.
     */
    @Test
    void anEventMayHaveTenCorrelationParameters() {
        String payload = IntStream.range(0, 10)
                .mapToObj(i -> "{\"name\": \"p" + i + "\", \"type\": \"string\", \"correlationParameter\": true}")
                .collect(Collectors.joining(","));
        String body = IntStream.range(0, 10)
                .mapToObj(i -> "\"p" + i + "\": \"v" + i + "\"")
                .collect(Collectors.joining(",", "{", "}"));
        lab.node.deployEvents(Map.of("z.event", "{\"key\": \"ten\", \"payload\": [" + payload + "]}"));
        lab.channel("ten", "{}", "{\"fixedValue\": \"ten\"}");
        lab.node.deployProcess(Models.chain("ten", catchEvent("ten", "p9", "p3"), Models.userTask("afterwards")));
        String early = lab.publish("ten", body);
        lab.inbox.messageInState(early, "WAITING");
        String instance = start("ten", Map.of("p9", "v9", "p3", "v3"));
        done(early);
        assertThat(lab.tasks(instance)).isEqualTo(1);
    }

    @Test
    void attributesFillEventFields_evenWithoutABody() {
        lab.node.deployEvents(
                Map.of(
                        "s.event",
                        """
                {"key": "parcel", "payload": [
                  {"name": "auftragId", "type": "string", "correlationParameter": true, "header": true},
                  {"name": "carrier", "type": "string", "header": true},
                  {"name": "weight", "type": "integer"}]}
                """));
        lab.channel("parcel", "{}", "{\"fixedValue\": \"parcel\"}");
        String receive =
                """
                <receiveTask id="wait"><extensionElements>
                  <flowable:eventType>parcel</flowable:eventType>
                  <flowable:eventCorrelationParameter name="auftragId" value="${auftragId}"/>
                  <flowable:eventOutParameter source="carrier" target="who"/>
                  <flowable:eventOutParameter source="weight" target="kilo"/>
                </extensionElements></receiveTask>
                """;
        lab.node.deployProcess(Models.chain("shipping", receive, Models.userTask("afterwards")));
        String first = lab.startOrder("shipping", "h1");
        String second = lab.startOrder("shipping", "h2");
        done(lab.publish(
                "parcel",
                ByteString.copyFromUtf8("{\"weight\": 12, \"carrier\": \"from the body\"}"),
                Map.of("auftragId", "h1", "carrier", "Müller & Söhne")));
        done(lab.publish("parcel", ByteString.EMPTY, Map.of("auftragId", "h2", "carrier", "Maier")));
        assertThat(variable(first, "who")).isEqualTo("Müller & Söhne");
        assertThat(variable(first, "kilo")).isEqualTo(12);
        assertThat(variable(second, "who")).isEqualTo("Maier");
        assertThat(variable(second, "kilo")).isNull();
    }

    private Object variable(String instance, String name) {
        return lab.node.engine.getRuntimeService().getVariable(instance, name);
    }

    @Test
    void theEventKeyAndTheEventFieldsAreExtractedFromAnXmlBody() {
        lab.server.createTopic("path");
        lab.server.createSubscription("path-sub", "path");
        lab.node.deployEvents(Map.of(
                "p.channel",
                Models.channel(
                        "path",
                        "path-sub",
                        "{}",
                        "{\"xmlXPathExpression\": \"/notice/@kind\"}",
                        ", \"deserializerType\": \"xml\"")));
        lab.node.deployProcess(Models.process("xml", Models.catchEvent("wait"), ""));
        String instance = lab.startOrder("xml", "x1");
        String id = lab.publish(
                "path",
                "<notice kind=\"orderCompleted\"><auftragId>x1</auftragId>"
                        + "<completedItems>42</completedItems></notice>");
        assertThat(done(id).eventKey()).isEqualTo("orderCompleted");
        assertThat(variable(instance, "completedItems")).isEqualTo(42);
        String nothing = lab.publish("path", "<notice><auftragId>x1</auftragId></notice>");
        assertThat(lab.inbox.messageInState(nothing, "PARKED").reason()).isEqualTo("UNREADABLE");
        lab.server.awaitEmpty("path-sub", Duration.ofSeconds(60));
    }

    @Test
    void applicationBeansCanDetectTheEventKeyAndTheTenant() {
        lab.server.createTopic("bean");
        lab.server.createSubscription("bean-sub", "bean");
        lab.node
                .events()
                .createDeployment()
                .tenantId("north")
                .addEventDefinition("m.event", Models.event("reminder"))
                .deploy();
        lab.node.deployEvents(Map.of(
                "b.channel",
                Models.channel(
                        "bean",
                        "bean-sub",
                        "{}",
                        "{\"delegateExpression\": \"${kindDetector}\"}",
                        ", \"channelEventTenantIdDetection\": {\"delegateExpression\": \"${tenantDetector}\"}")));
        lab.node
                .engine
                .getRepositoryService()
                .createDeployment()
                .tenantId("north")
                .addString(
                        "m.bpmn20.xml",
                        Models.chain("remind", Models.catchEvent("wait", "reminder"), Models.userTask("afterwards")))
                .deploy();
        String instance = lab.node
                .engine
                .getRuntimeService()
                .startProcessInstanceByKeyAndTenantId("remind", Map.of("auftragId", "d1"), "north")
                .getId();
        ByteString body = ByteString.copyFromUtf8("{\"auftragId\": \"d1\"}");
        InboxTable.Row row = done(lab.publish("bean", body, Map.of("kind", "reminder")));
        assertThat(row.eventKey()).isEqualTo("reminder");
        assertThat(row.orderKey()).isEqualTo("north/d1");
        assertThat(lab.tasks(instance)).isEqualTo(1);
    }

    /**
     * If a message lacks the attribute, {@code channelEventKeyDetection} applies. If the channel doesn't set that
     * option, the message is parked as unreadable.
     */
    @Test
    void theEventKeyComesFromAnAttribute() {
        for (String key : List.of("attribute", "both")) {
            lab.server.createTopic(key);
            lab.server.createSubscription(key + "-sub", key);
            lab.node.deployEvents(Map.of(
                    key + ".channel",
                    Models.channel(
                            key,
                            key + "-sub",
                            "{}",
                            key.equals("both") ? "{\"jsonField\": \"type\"}" : "null",
                            ", \"eventKeyAttribute\": \"eventType\"")));
        }
        ByteString body = ByteString.copyFromUtf8(Models.completion("e1", 1));
        InboxTable.Row waiting = lab.inbox.messageInState(
                lab.publish("attribute", body, Map.of("eventType", "orderCompleted")), "WAITING");
        assertThat(waiting.eventKey()).isEqualTo("orderCompleted");
        InboxTable.Row without =
                lab.inbox.messageInState(lab.publish("attribute", body, Map.of("other", "x")), "PARKED");
        assertThat(without.reason()).isEqualTo("UNREADABLE");
        assertThat(without.error()).contains("No event key was found in the message");
        String other = lab.publish("both", "{\"type\": \"orderCompleted\", \"auftragId\": \"e2\"}");
        assertThat(lab.inbox.messageInState(other, "WAITING").correlationKey()).isEqualTo("e2");
    }
}
