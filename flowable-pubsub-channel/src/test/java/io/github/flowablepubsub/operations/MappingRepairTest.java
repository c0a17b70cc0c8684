package io.github.flowablepubsub.operations;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.flowablepubsub.inbox.ChannelId;
import io.github.flowablepubsub.inbox.InboxFilter;
import io.github.flowablepubsub.inbox.InboxMessage;
import io.github.flowablepubsub.inbox.MessageState;
import io.github.flowablepubsub.inbox.Reason;
import io.github.flowablepubsub.lab.Lab;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.server.SubscriptionOptions;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.flowable.engine.ProcessEngine;
import org.flowable.eventregistry.api.InboundEventTransformer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests how operators recover from a wrong event filter or field mapping. The inbox row records what was filtered,
 * and a retry uses the newly deployed channel file.
 */
@Tag("spring-boot")
@Tag("extended")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class MappingRepairTest {

    private static final int RENAMED = 200;
    private static final String OLD_FILTER =
            "'eventFilter': [{'path': '/salesChannel'}, {'path': '/salesChannel', 'in': ['shop']}]";
    private static final String NEW_FILTER = OLD_FILTER.replace("'/salesChannel'", "['/salesChannel', '/storefront']");
    private static final InboxFilter FILTERED =
            InboxFilter.UNFINISHED.withStates(List.of(MessageState.DISCARDED)).withReason(Reason.FILTERED);

    private final Lab lab = Lab.start(TestDatabase.H2, Map.of("dropAll", (InboundEventTransformer) event -> List.of()));
    private final PubSubInboxService operator = lab.node.pubsub.inbox();

    @BeforeAll
    void deployProcess() {
        lab.node.deployProcess(
                Models.definitions(
                        "booking",
                        """
                <startEvent id="start"><extensionElements>
                  <flowable:eventType>orderCompleted</flowable:eventType>
                  <flowable:eventOutParameter source="auftragId" target="order"/>
                </extensionElements></startEvent>
                <sequenceFlow sourceRef="start" targetRef="booked"/><userTask id="booked"/>
                """));
    }

    @AfterAll
    void close() {
        lab.close();
    }

    @Test
    void messagesFilteredDueToARenamedFieldAreDeliveredOnceAfterAFilterFixAndABulkRetry() {
        String policy = "{'deduplication': {'key': 'correlationKey'}}";
        create("renamed", policy, OLD_FILTER);
        List<String> orders =
                IntStream.range(0, RENAMED).mapToObj(i -> "R-" + i).toList();
        orders.forEach(order -> publish("renamed", renamed(order)));
        InboxMessage copy = message(publish("renamed", renamed("R-0")), "DISCARDED");
        String foreign = publish("renamed", renamed("R-pos").replace("shop", "pos"));
        Lab.eventually("all to be filtered", () -> rows("renamed", "DISCARDED") == RENAMED + 2);
        assertThat(Reason.withoutPayload(copy.reason(), copy.error())).contains("/salesChannel has no value");
        InboxFilter anyState = InboxFilter.UNFINISHED.withChannel("renamed").withStates(List.of(MessageState.values()));
        assertThat(operator.retryAll(anyState, "erika").done()).isZero();

        deploy("renamed", policy, NEW_FILTER);
        assertThat(operator.retryAll(FILTERED.withChannel("renamed"), "erika").done())
                .isEqualTo(RENAMED + 2);

        Lab.eventually("all to be handled", () -> rows("renamed", "OPEN") == 0);
        assertThat(bookings("R-")).containsExactlyInAnyOrderElementsOf(orders);
        assertThat(operator.select(FILTERED.withChannel("renamed"), false).ids())
                .containsExactly(message(foreign, "DISCARDED").id());
    }

    @ParameterizedTest
    @ValueSource(strings = {"afterStore", "afterCorrelation"})
    void aRetriedFilteredMessageIsADuplicateIfThePublisherResentItMeanwhile(String ack) {
        String policy = "{'ack': '" + ack + "', 'deduplication': {'key': 'correlationKey'}}";
        create(ack, policy, OLD_FILTER);
        InboxMessage resent = message(publish(ack, renamed(ack + "1")), "DISCARDED");
        InboxMessage other = message(publish(ack, renamed(ack + "2")), "DISCARDED");
        deploy(ack, policy, NEW_FILTER);

        assertThat(operator.retry(other.seen(), "erika")).isInstanceOf(RepairResult.Done.class);
        message(other.messageId(), "DONE");
        message(publish(ack, renamed(ack + "1")), "DONE");
        operator.retry(resent.seen(), "erika");

        assertThat(message(resent.messageId(), "DISCARDED").error()).contains("Duplicate of message");
        assertThat(operator.retry(other.seen(), "erika")).isInstanceOf(RepairResult.NotAsSeen.class);
        assertThat(bookings(ack)).containsExactlyInAnyOrder(ack + "1", ack + "2");
    }

    @Test
    void aMessageDroppedByATransformerBeanCannotBeRetried_evenIfItWasFilteredBefore() {
        create("bean", "{}", OLD_FILTER);
        String id = publish("bean", renamed("B-1"));
        InboxMessage filtered = message(id, "DISCARDED");
        deploy("bean", "{}", NEW_FILTER + ", 'eventTransformerDelegateExpression': '${dropAll}'");

        assertThat(operator.retry(filtered.seen(), "erika")).isInstanceOf(RepairResult.Done.class);

        for (String each : List.of(id, publish("bean", renamed("B-2")))) {
            assertThat(operator.retry(message(each, "DISCARDED").seen(), "erika")
                            .toString())
                    .contains("A bean");
        }
        assertThat(operator.count(FILTERED.withChannel("bean"))).isEmpty();
    }

    @Test
    void aMessageFilteredForAnUnrecordedReasonCannotBeRetriedIfItsChannelHasATransformer() {
        create("earlier", "{}", OLD_FILTER);
        InboxMessage row = message(publish("earlier", renamed("E-1")), "DISCARDED");
        lab.inbox.sql("update FLW_PUBSUB_INBOX set LAST_ERROR_ = null where ID_ = " + row.id());

        deploy("earlier", "{}", NEW_FILTER + ", 'eventTransformerDelegateExpression': '${dropAll}'");
        assertThat(operator.retry(row.seen(), "erika")).isInstanceOf(RepairResult.Refused.class);
        deploy("earlier", "{}", NEW_FILTER);
        assertThat(operator.retry(row.seen(), "erika")).isInstanceOf(RepairResult.Done.class);

        message(row.messageId(), "DONE");
    }

    @Test
    void filteredMessagesDoNotBlockALaterMessageWithTheSameOrderingKey() {
        lab.server.createSubscription("mixed-sub", lab.server.createTopic("mixed"), SubscriptionOptions.ordered());
        deploy(
                "mixed",
                "{'ack': 'afterCorrelation'}",
                "'mapping': {'root': '/data'}, 'eventFilter': [{'path': '/data/auftragId'}]");

        for (String body :
                List.of("{'data': [{'sku': 1}]}", "{'data': 'text'}", "null", "{'data': {'auftragId': 'MIX-1'}}")) {
            lab.server.publish("mixed", json(body).getBytes(UTF_8), Map.of(), "shop");
        }

        Lab.eventually("our message to be delivered", () -> rows("mixed", "DONE") == 1);
        assertThat(bookings("MIX-")).containsExactly("MIX-1");
        assertThat(rows("mixed", "PARKED")).isZero();
    }

    @ParameterizedTest
    @ValueSource(strings = {"PT0S", "PT1S"})
    void theErrorOfAMessageWithAnUnknownEventOrNoReceiverNamesItsTenant(String timeToLive) {
        String channel = "spelt" + timeToLive;
        lab.node
                .events()
                .createDeployment()
                .tenantId("east")
                .addEventDefinition("e.event", Models.event("weighed"))
                .deploy();
        create(
                channel,
                "{'buffer': {'timeToLive': '" + timeToLive + "'}}",
                "'eventKeyAttribute': 'type', 'tenantIdAttribute': 'tenant'");
        String body = json("{'auftragId': 'W-1'}");

        String unknown = lab.server.publish(channel, body, Map.of("type", "weighed", "tenant", "East"));
        String unmatched = lab.server.publish(channel, body, Map.of("type", "weighed", "tenant", "east"));

        assertThat(message(unknown, "PARKED").error()).contains("no event definition with key weighed in tenant East");
        assertThat(message(unmatched, "PARKED").error()).contains("Nothing is known of key W-1 in tenant east");
    }

    @Test
    void theNoteThatAnEarlierBuildStoredForADeliveredBatchIsShown() {
        create("batch", "{}", "'mapping': {'root': '/orders/0'}");
        InboxMessage row = message(publish("batch", "{'orders': [{'auftragId': 'I-1'}]}"), "DONE");
        assertThat(row.error()).isNull();

        lab.inbox.sql("update FLW_PUBSUB_INBOX set LAST_ERROR_ = 'Note: Read at /orders/0 ‖ ' where ID_ = " + row.id());

        assertThat(operator.diagnose(row.id()).orElseThrow().nextStep()).contains("/orders/0");
    }

    @Test
    void aBatchCannotBeDeliveredToAChosenReceiver() {
        lab.node.deployEvents(Map.of("picked.event", Models.event("picked")));
        lab.node.deployProcess(Models.chain("picking", Models.catchEvent("wait", "picked"), Models.userTask("pack")));
        create(
                "chosen",
                "{'parking': {'onArrival': true}}",
                "'eventKeyAttribute': 'type', 'mapping': {'root': '/orders/0'}");
        String instance = lab.startOrder("picking", "C-1");
        String body = json("{'orders': [{'auftragId': 'C-1'}, {'auftragId': 'C-2'}]}");
        InboxMessage parked = message(lab.server.publish("chosen", body, Map.of("type", "picked")), "PARKED");

        assertThat(operator.deliver(parked.seen(), instance, "erika").toString())
                .contains("not read as one event");
        assertThat(lab.tasks(instance)).isZero();
    }

    @Test
    void aPreviewUsesTheFieldMappingOfAChannelVersionThatWasJustDeployed() {
        lab.server.createSubscription("fresh-sub", lab.server.createTopic("fresh"));
        for (int version = 0; version < 20; version++) {
            deploy("fresh", "{}", "'mapping': {'fields': {'auftragId': '/v" + version + "'}}");
            byte[] body = json("{'v" + version + "': 'P-1'}").getBytes(UTF_8);

            assertThat(operator.preview(new ChannelId("fresh", ""), body, Map.of())
                            .correlationKey())
                    .isEqualTo("P-1");
        }
    }

    @Test
    void aMessageReachesTheTenantInItsTenantAttribute_andIsParkedIfTheAttributeIsMissing() {
        ProcessEngine engine = lab.node.engine;
        Map<String, String> instances = new HashMap<>();
        for (String tenant : List.of("north", "south")) {
            lab.node
                    .events()
                    .createDeployment()
                    .tenantId(tenant)
                    .addEventDefinition("e.event", Models.event("packed"))
                    .deploy();
            engine.getRepositoryService()
                    .createDeployment()
                    .tenantId(tenant)
                    .addString(
                            "p.bpmn",
                            Models.chain("packing", Models.catchEvent("wait", "packed"), Models.userTask("packed")))
                    .deploy();
            instances.put(
                    tenant,
                    engine.getRuntimeService()
                            .startProcessInstanceByKeyAndTenantId("packing", Map.of("auftragId", "T-1"), tenant)
                            .getId());
        }
        create(
                "tenants",
                "{'deduplication': {'key': 'correlationKey'}}",
                "'eventKeyAttribute': 'ce-type', 'tenantIdAttribute': 'ce-tenant'");
        String body = json("{'auftragId': 'T-1'}");

        assertThat(message(lab.server.publish("tenants", body, Map.of("ce-type", "packed")), "PARKED")
                        .error())
                .contains("ce-tenant");
        instances.forEach((tenant, instance) -> {
            assertThat(lab.tasks(instance)).isZero();
            message(lab.server.publish("tenants", body, Map.of("ce-type", "packed", "ce-tenant", tenant)), "DONE");
            assertThat(lab.tasks(instance)).isOne();
        });
    }

    private void create(String channel, String policy, String options) {
        lab.server.createSubscription(channel + "-sub", lab.server.createTopic(channel));
        deploy(channel, policy, options);
    }

    private void deploy(String channel, String policy, String options) {
        lab.node.deployEvents(Map.of(
                channel + ".channel",
                json(Models.channel(channel, channel + "-sub", policy, Lab.FIXED, ", " + options))));
    }

    private static String renamed(String order) {
        return "{'auftragId': '" + order + "', 'storefront': 'shop'}";
    }

    private String publish(String topic, String body) {
        return lab.publish(topic, json(body));
    }

    private InboxMessage message(String id, String state) {
        return operator.get(lab.inbox.messageInState(id, state).id()).orElseThrow();
    }

    private long rows(String channel, String state) {
        return lab.database.count("FLW_PUBSUB_INBOX", "CHANNEL_KEY_ = '" + channel + "' and STATE_ = '" + state + "'");
    }

    private List<Object> bookings(String prefix) {
        return lab
                .node
                .engine
                .getRuntimeService()
                .createProcessInstanceQuery()
                .variableValueLike("order", prefix + "%")
                .list()
                .stream()
                .map(instance -> lab.variable(instance.getId(), "order"))
                .toList();
    }

    private static String json(String text) {
        return text.replace('\'', '"');
    }
}
