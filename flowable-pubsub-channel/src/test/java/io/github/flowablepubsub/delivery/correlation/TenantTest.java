package io.github.flowablepubsub.delivery.correlation;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.github.flowablepubsub.inbox.MessageState;
import io.github.flowablepubsub.lab.InboxTable;
import io.github.flowablepubsub.lab.Lab;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.lab.Node;
import io.github.flowablepubsub.operations.MessageDraft;
import io.github.flowablepubsub.operations.PubSubInboxService;
import io.github.flowablepubsub.server.PubSubServer;
import io.github.flowablepubsub.testdb.Database;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.flowable.engine.runtime.ProcessInstance;
import org.flowable.eventregistry.api.InboundEventTransformer;
import org.flowable.eventregistry.impl.EventRegistryEngineConfiguration;
import org.flowable.eventregistry.impl.cfg.StandaloneEventRegistryEngineConfiguration;
import org.flowable.eventregistry.impl.configurator.EventRegistryEngineConfigurator;
import org.flowable.eventregistry.impl.event.FlowableEventRegistryEvent;
import org.flowable.eventregistry.impl.runtime.EventInstanceImpl;
import org.flowable.eventregistry.impl.tenantdetector.InboundEventStaticTenantDetector;
import org.flowable.eventregistry.impl.transformer.DefaultInboundEventTransformer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests multi-tenancy: a tenant that is fixed in the channel or read from the message, channels deployed in a tenant,
 * and the fallback to the default tenant.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("extended")
class TenantTest {

    private static final String DETECTED =
            ", \"channelEventTenantIdDetection\": {\"jsonPointerExpression\": \"/tenant\"}";

    private static final Map<Object, Object> BEANS = Map.of(
            "noTenant",
            new InboundEventStaticTenantDetector<>(""),
            "unchanged",
            new DefaultInboundEventTransformer(),
            "toSouth",
            (InboundEventTransformer) event -> List.of(new FlowableEventRegistryEvent(
                    new EventInstanceImpl(event.getEventKey(), event.getPayloadInstances(), "south"))));

    private final PubSubServer server = PubSubServer.start();
    private final Tenants tenants = new Tenants(server, false);

    /** A node with a database of its own. */
    private static final class Tenants implements AutoCloseable {
        private final PubSubServer server;
        private final Database database = TestDatabase.H2.create();
        private final InboxTable inbox = new InboxTable(database);
        private final Node node;

        Tenants(PubSubServer server, boolean fallback) {
            this(server, fallback, "");
        }

        Tenants(PubSubServer server, boolean fallback, String defaultTenant) {
            this.server = server;
            this.node = Node.start(database, Node.settings(server.endpoint()), configuration -> {
                EventRegistryEngineConfiguration events = new StandaloneEventRegistryEngineConfiguration();
                events.setBeans(new HashMap<>(BEANS));
                configuration.setBeans(new HashMap<>(BEANS));
                events.setFallbackToDefaultTenant(fallback);
                configuration.setFallbackToDefaultTenant(fallback);
                events.setDefaultTenantValue(defaultTenant);
                configuration.setDefaultTenantValue(defaultTenant);
                configuration.setEventRegistryConfigurator(
                        new EventRegistryEngineConfigurator().setEventEngineConfiguration(events));
            });
        }

        void event(String tenant, String key) {
            node.events()
                    .createDeployment()
                    .tenantId(tenant)
                    .addEventDefinition(key + ".event", Models.event(key))
                    .deploy();
        }

        void process(String tenant, String bpmn) {
            node.engine
                    .getRepositoryService()
                    .createDeployment()
                    .tenantId(tenant)
                    .addString("p.bpmn20.xml", bpmn)
                    .deploy();
        }

        void channel(String tenant, String key, String event, String more) {
            server.createTopic(key);
            server.createSubscription(key + "-sub", key);
            channel(tenant, key, key + "-sub", event, more);
        }

        void channel(String tenant, String key, String subscription, String event, String more) {
            String json = Models.channel(key, subscription, "{}", "{\"fixedValue\": \"" + event + "\"}", more);
            node.events()
                    .createDeployment()
                    .tenantId(tenant)
                    .addChannelDefinition(key + ".channel", json)
                    .deploy();
        }

        String start(String processKey, String tenant, String auftragId) {
            return node.engine
                    .getRuntimeService()
                    .createProcessInstanceBuilder()
                    .processDefinitionKey(processKey)
                    .tenantId(tenant)
                    .variable("auftragId", auftragId)
                    .start()
                    .getId();
        }

        String publish(String topic, String tenant, String auftragId) {
            String body = "{\"tenant\": \"%s\", \"auftragId\": \"%s\"}".formatted(tenant, auftragId);
            return server.publish(topic, body, Models.newEvent());
        }

        long tasks(String instance) {
            return node.engine
                    .getTaskService()
                    .createTaskQuery()
                    .processInstanceId(instance)
                    .count();
        }

        /** Waits until a message is no longer open. */
        InboxTable.Row attempted(String messageId) {
            return await().pollInterval(Duration.ofMillis(10))
                    .atMost(Duration.ofSeconds(60))
                    .until(
                            () -> inbox.rows("STATE_ <> 'OPEN' and MESSAGE_ID_ = '" + messageId + "'"),
                            rows -> !rows.isEmpty())
                    .get(0);
        }

        /** Earlier releases gave a message no tenant unless its channel detected one. */
        void asStoredEarlier(String messageId) {
            inbox.sql("update FLW_PUBSUB_INBOX set TENANT_ID_ = '' where MESSAGE_ID_ = '" + messageId + "'");
        }

        String tenantOf(String messageId) {
            return String.valueOf(
                    database.strings("select TENANT_ID_ from FLW_PUBSUB_INBOX where MESSAGE_ID_ = '" + messageId + "'")
                            .get(0));
        }

        @Override
        public void close() {
            node.close();
        }
    }

    @AfterAll
    void stop() {
        tenants.close();
        server.close();
    }

    private static String waiting(String processKey, String event) {
        return Models.chain(processKey, Models.catchEvent("wait", event), Models.userTask("afterwards"));
    }

    private void bothTenants(String event) {
        for (String tenant : List.of("north", "south")) {
            tenants.event(tenant, event);
            tenants.process(tenant, waiting(event, event));
        }
    }

    @Test
    void aChannelWithAFixedTenantDeliversOnlyToThatTenant() {
        bothTenants("fixed");
        tenants.channel("", "fixed", "fixed", ", \"channelEventTenantIdDetection\": {\"fixedValue\": \"north\"}");
        String north = tenants.start("fixed", "north", "1");
        String south = tenants.start("fixed", "south", "1");
        String id = tenants.publish("fixed", "whatever", "1");
        tenants.inbox.messageInState(id, "DONE");
        assertThat(tenants.tenantOf(id)).isEqualTo("north");
        assertThat(tenants.tasks(north)).isEqualTo(1);
        assertThat(tenants.tasks(south)).isZero();
    }

    @Test
    void aMessageReachesOnlyTheTenantNamedInItsBody_evenAfterBeingBuffered() {
        bothTenants("detected");
        tenants.channel("", "detected", "detected", DETECTED);
        String south = tenants.publish("detected", "south", "1");
        tenants.inbox.messageInState(south, "WAITING");
        String north = tenants.start("detected", "north", "1");
        String northern = tenants.publish("detected", "north", "1");
        tenants.inbox.messageInState(northern, "DONE");
        assertThat(tenants.tasks(north)).isEqualTo(1);
        assertThat(tenants.inbox.messageInState(south, "WAITING").reason()).isEqualTo("NO_MATCH");
        String instance = tenants.start("detected", "south", "1");
        tenants.inbox.messageInState(south, "DONE");
        assertThat(tenants.tasks(instance)).isEqualTo(1);
    }

    /** If the message were delivered without a tenant, matching instances of every tenant would receive it. */
    @Test
    void aMessageWhoseTenantCannotBeDetectedReachesNobody() {
        try (Tenants shared = new Tenants(server, true)) {
            shared.event("", "number");
            shared.process("north", waiting("number", "number"));
            shared.channel("", "number", "number", DETECTED);
            String north = shared.start("number", "north", "1");
            String id = server.publish("number", "{\"tenant\": 42, \"auftragId\": \"1\"}", Map.of());
            assertThat(shared.inbox.messageInState(id, "PARKED").error()).contains("No tenant was found");
            assertThat(shared.tasks(north)).isZero();
        }
    }

    /** An event without a tenant may start an instance in each tenant. */
    @Test
    void eachTenantStartsItsOwnUniqueInstance() {
        String start =
                """
                <startEvent id="begin"><extensionElements><flowable:eventType>everyone</flowable:eventType>
                  <flowable:startEventCorrelationConfiguration>storeAsUniqueReferenceId</flowable:startEventCorrelationConfiguration>
                </extensionElements></startEvent><userTask id="afterwards"/>
                """
                        + Models.flow("begin", "afterwards");
        tenants.event("", "everyone");
        tenants.channel("", "everyone", "everyone", "");
        tenants.process("north", Models.definitions("everyone", start));
        tenants.inbox.messageInState(tenants.publish("everyone", "whatever", "1"), "DONE");
        tenants.process("south", Models.definitions("everyone", start));
        tenants.inbox.messageInState(tenants.publish("everyone", "whatever", "1"), "DONE");
        assertThat(tenants.node
                        .engine
                        .getRuntimeService()
                        .createProcessInstanceQuery()
                        .processDefinitionKey("everyone")
                        .list())
                .extracting(ProcessInstance::getTenantId)
                .containsExactlyInAnyOrder("north", "south");
    }

    @Test
    void theTenantOfXmlIsDetectedByXPath() {
        bothTenants("xml");
        tenants.channel(
                "",
                "xml",
                "xml",
                ", \"deserializerType\": \"xml\","
                        + " \"channelEventTenantIdDetection\": {\"xPathExpression\": \"/m/@tenant\"}");
        String north = tenants.start("xml", "north", "1");
        String south = tenants.start("xml", "south", "1");
        String id = server.publish("xml", "<m tenant=\"south\"><auftragId>1</auftragId></m>", Map.of());
        tenants.inbox.messageInState(id, "DONE");
        assertThat(tenants.tenantOf(id)).isEqualTo("south");
        assertThat(tenants.tasks(south)).isEqualTo(1);
        assertThat(tenants.tasks(north)).isZero();
    }

    /** As in Flowable, an event without a tenant is not restricted to any tenant. */
    @Test
    void anEventWithoutTenantReachesEveryTenant() {
        tenants.event("", "without");
        tenants.process("north", waiting("without", "without"));
        tenants.process("", waiting("without", "without"));
        tenants.channel("", "without", "without", "");
        String north = tenants.start("without", "north", "1");
        String without = tenants.start("without", "", "1");
        String id = tenants.publish("without", "north", "1");
        tenants.inbox.messageInState(id, "DONE");
        assertThat(tenants.tenantOf(id)).isEmpty();
        assertThat(tenants.tasks(north)).isEqualTo(1);
        assertThat(tenants.tasks(without)).isEqualTo(1);
    }

    /** The event is already deployed for the tenant north, but that definition does not apply to the tenant west. */
    @Test
    void aMessageWaitsUntilItsEventDefinitionIsDeployedInItsTenant() {
        tenants.event("north", "late");
        tenants.channel("", "late", "late", DETECTED);
        String id = tenants.publish("late", "west", "1");
        assertThat(tenants.inbox.messageInState(id, "WAITING").reason()).isEqualTo("NO_EVENT_DEFINITION");
        tenants.event("west", "late");
        tenants.process("west", waiting("late", "late"));
        String instance = tenants.start("late", "west", "1");
        tenants.inbox.messageInState(id, "DONE");
        assertThat(tenants.tasks(instance)).isEqualTo(1);
    }

    @Test
    void withTheFallback_aMessageIsNotReadByAnotherTenantsDefinition() {
        try (Tenants fallback = new Tenants(server, true)) {
            fallback.event("north", "foreign");
            fallback.process("west", waiting("foreign", "foreign"));
            fallback.channel("", "foreign", "foreign", DETECTED);
            String instance = fallback.start("foreign", "west", "1");

            String id = fallback.publish("foreign", "west", "1");
            assertThat(fallback.attempted(id).reason()).isEqualTo("NO_EVENT_DEFINITION");

            fallback.event("", "foreign");
            fallback.inbox.messageInState(id, "DONE");
            assertThat(fallback.tasks(instance)).isOne();
        }
    }

    @Test
    void aChannelOfANamedDefaultTenantReachesEveryTenant_butAnotherTenantsChannelDoesNot() {
        try (Tenants fallback = new Tenants(server, true, "common")) {
            fallback.event("common", "common");
            fallback.process("common", waiting("common", "common"));
            fallback.channel("common", "of-common", "common", "");
            fallback.channel("north", "of-north", "common", "");
            String north = fallback.start("common", "north", "1");
            String south = fallback.start("common", "south", "2");

            assertThat(fallback.attempted(fallback.publish("of-common", "", "1"))
                            .state())
                    .isEqualTo("DONE");
            assertThat(fallback.attempted(fallback.publish("of-north", "", "2")).reason())
                    .isEqualTo("NO_MATCH");
            assertThat(List.of(north, south)).map(fallback::tasks).containsExactly(1L, 0L);
        }
    }

    @Test
    void channelsWithTheSameKeyInTwoTenantsAreIndependent() {
        tenants.event("", "shared");
        for (String tenant : List.of("north", "south")) {
            tenants.process(tenant, waiting("shared", "shared"));
            server.createTopic("shared-" + tenant);
            server.createSubscription("shared-" + tenant + "-sub", "shared-" + tenant);
            tenants.channel(tenant, "shared", "shared-" + tenant + "-sub", "shared", "");
        }
        for (String tenant : List.of("north", "south")) {
            String instance = tenants.start("shared", tenant, tenant);
            String id = tenants.publish("shared-" + tenant, "", tenant);
            tenants.inbox.messageInState(id, "DONE");
            assertThat(tenants.tasks(instance)).isEqualTo(1);
            assertThat(tenants.database.strings(
                            "select CHANNEL_TENANT_ID_ from FLW_PUBSUB_INBOX where MESSAGE_ID_ = '" + id + "'"))
                    .containsExactly(tenant);
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
            ownEvent | north | ``
            sharedEvent | `` | , "messageIdOutputName": "text"
            direct | `` | , "policy": {"ack": "afterCorrelation"}
            transformed | north | , "eventTransformerDelegateExpression": "${unchanged}"
            """)
    void aTenantsChannelWithoutDetectionReachesOnlyThatTenant(String key, String tenantOfEvent, String options) {
        tenants.event(tenantOfEvent, key);
        List.of("north", "south", "").forEach(tenant -> tenants.process(tenant, waiting(key, key)));
        tenants.channel("north", key, key, options);
        List<String> orders = Stream.of("north", "south", "")
                .map(tenant -> tenants.start(key, tenant, "1"))
                .toList();

        String id = tenants.publish(key, "south", "1");

        assertThat(tenants.attempted(id).state()).isEqualTo("DONE");
        assertThat(orders).map(tenants::tasks).containsExactly(1L, 0L, 0L);
        assertThat(tenants.tenantOf(id)).isEqualTo("north");
    }

    @Test
    void aTenantsChannelWaitsForItsOwnEvent_andThenForItsOwnOrder() {
        tenants.event("south", "awaited");
        List.of("north", "south").forEach(tenant -> tenants.process(tenant, waiting("awaited", "awaited")));
        tenants.channel("north", "awaited", "awaited", "");
        String south = tenants.start("awaited", "south", "1");

        String id = tenants.publish("awaited", "", "1");
        assertThat(tenants.attempted(id).reason()).isEqualTo("NO_EVENT_DEFINITION");
        assertThat(tenants.attempted(id).error()).contains("in tenant north");

        tenants.event("north", "awaited");
        String north = tenants.start("awaited", "north", "1");
        tenants.inbox.messageInState(id, "DONE");
        assertThat(List.of(north, south)).map(tenants::tasks).containsExactly(1L, 0L);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
            inBody | "channelEventTenantIdDetection": {"jsonPointerExpression": "/tenant"} | 0 | south/1
            byBean | "eventTransformerDelegateExpression": "${toSouth}" | 0 | south/1
            forAll | "channelEventTenantIdDetection": {"delegateExpression": "${noTenant}"} | 1 | 1
            """)
    void aTenantsChannelCanNameAnotherTenantOrNone(String key, String option, long ofNorth, String lane) {
        bothTenants(key);
        tenants.event("", key);
        tenants.channel("north", key, key, ", " + option);
        String north = tenants.start(key, "north", "1");
        String south = tenants.start(key, "south", "1");

        assertThat(tenants.attempted(tenants.publish(key, "south", "1")).orderKey())
                .isEqualTo(lane);
        assertThat(List.of(north, south)).map(tenants::tasks).containsExactly(ofNorth, 1L);
    }

    /** Nodes of an earlier release may still run, and use these keys. */
    @ParameterizedTest
    @CsvSource({"attribute:serial, 7", "payload:auftragId, KEY/1"})
    void aTenantsChannelKeepsTheKeysOfItsStoredMessages(String deduplication, String stored) {
        String key = deduplication.replace(':', '-');
        List.of("north", "south").forEach(tenant -> tenants.process(tenant, waiting(key, key)));
        tenants.channel("north", key, key, ", \"policy\": {\"deduplication\": {\"key\": \"" + deduplication + "\"}}");
        Supplier<String> payment = () -> server.publish(key, "{\"auftragId\": \"1\"}", Map.of("serial", "7"));
        String id = payment.get();
        tenants.attempted(id);
        tenants.event("", key);
        Lab.eventually("its keys", () -> "NO_MATCH".equals(tenants.attempted(id).reason()));
        assertThat(tenants.attempted(id).orderKey()).isEqualTo("1");
        assertThat(tenants.database.strings(
                        "select DEDUP_KEY_ from FLW_PUBSUB_DEDUP where CHANNEL_KEY_ = '" + key + "'"))
                .containsExactly(stored.replace("KEY", key));
        tenants.asStoredEarlier(id);

        String south = tenants.start(key, "south", "1");
        assertThat(payment.get()).isNotEqualTo(id);
        Lab.eventually("the duplicate", () -> tenants.attempted(id).duplicates() == 1);
        String north = tenants.start(key, "north", "1");

        tenants.inbox.messageInState(id, "DONE");
        assertThat(List.of(north, south)).map(tenants::tasks).containsExactly(1L, 0L);
    }

    @Test
    void aDeliveryOfAnEarlierReleaseStillRevealsALeftover() {
        bothTenants("surplus");
        tenants.channel("north", "surplus", "surplus", "");
        String first = tenants.start("surplus", "north", "1");
        String delivered = tenants.publish("surplus", "", "1");
        tenants.inbox.messageInState(delivered, "DONE");
        tenants.asStoredEarlier(delivered);
        String surplus = tenants.publish("surplus", "", "1");
        tenants.inbox.messageInState(surplus, "WAITING");
        tenants.node.engine.getRuntimeService().deleteProcessInstance(first, "paid");

        String next = tenants.start("surplus", "north", "1");

        Lab.eventually("its end", () -> !tenants.attempted(surplus).state().equals("WAITING"));
        assertThat(tenants.attempted(surplus).reason()).isEqualTo("LEFTOVER");
        assertThat(tenants.tasks(next)).isZero();
    }

    @Test
    void anEntryOfAnEarlierReleaseStillStopsTheRepairedMessage() {
        PubSubInboxService service = tenants.node.pubsub.inbox();
        tenants.event("", "entered");
        tenants.process(
                "north",
                Models.chain(
                        "entered",
                        Models.catchEvent("first", "entered"),
                        Models.catchEvent("second", "entered"),
                        Models.userTask("paidTwice")));
        tenants.channel("north", "entered", "entered", "");
        String order = tenants.start("entered", "north", "E-1");
        InboxTable.Row real = tenants.attempted(tenants.publish("entered", "", "misspelt"));
        String wait = service.search(order).waiting().get(0).subscription();
        MessageDraft draft = service.draft(order, wait, null, Map.of()).orElseThrow();
        assertThat(draft.problem()).isNull();
        long entry = service.enter(
                        draft.channel(), draft.id(), draft.body().getBytes(UTF_8), Map.of(), "erika", "by phone")
                .id();
        Lab.eventually("the entry", () -> service.get(entry).orElseThrow().state() == MessageState.DONE);
        tenants.inbox.sql("delete from FLW_PUBSUB_INBOX where ID_ = " + entry); // the audit trail outlives the row
        tenants.inbox.sql("update FLW_PUBSUB_AUDIT set DETAIL_ = 'event entered' where INBOX_ID_ = " + entry);

        byte[] repaired = real.payload().replace("misspelt", "E-1").getBytes(UTF_8);
        service.editAndRetry(service.get(real.id()).orElseThrow().seen(), repaired, Map.of(), "erika", "typo");

        assertThat(tenants.attempted(real.messageId()).reason()).isEqualTo("DUPLICATE_CONFLICT");
        assertThat(tenants.tasks(order)).isZero();
    }

    @Test
    void theDefaultTenantsDefinitionAppliesUntilATenantDeploysItsOwn() {
        String start =
                """
                <startEvent id="begin"><extensionElements><flowable:eventType>inbound</flowable:eventType>
                  <flowable:eventOutParameter source="auftragId" target="auftragId"/>
                </extensionElements></startEvent>
                """
                        + Models.flow("begin", "wait")
                        + Models.catchEvent("wait", "next")
                        + Models.flow("wait", "afterwards")
                        + "<userTask id=\"afterwards\"/>";
        try (Tenants fallback = new Tenants(server, true)) {
            fallback.event("", "inbound");
            fallback.event("", "next");
            fallback.process("", Models.definitions("edit", start));
            fallback.channel("", "inbound", "inbound", DETECTED);
            fallback.channel("", "next", "next", DETECTED);
            String first = fallback.publish("inbound", "north", "1");
            fallback.inbox.messageInState(first, "DONE");
            assertThat(fallback.tenantOf(first)).isEqualTo("north");
            assertThat(instance(fallback, "north").getProcessDefinitionKey()).isEqualTo("edit");
            String other = fallback.publish("next", "south", "1");
            assertThat(fallback.inbox.messageInState(other, "WAITING").reason()).isEqualTo("NO_MATCH");
            fallback.inbox.messageInState(fallback.publish("next", "north", "1"), "DONE");
            assertThat(fallback.tasks(instance(fallback, "north").getId())).isEqualTo(1);

            // A tenant's own process definition overrides the default tenant's definition with the same key.
            fallback.process("east", Models.definitions("edit", start.replace("afterwards", "different")));
            fallback.inbox.messageInState(fallback.publish("inbound", "east", "2"), "DONE");
            fallback.inbox.messageInState(fallback.publish("next", "east", "2"), "DONE");
            assertThat(fallback.node
                            .engine
                            .getTaskService()
                            .createTaskQuery()
                            .processInstanceId(instance(fallback, "east").getId())
                            .singleResult()
                            .getTaskDefinitionKey())
                    .isEqualTo("different");
        }
    }

    private static ProcessInstance instance(Tenants of, String tenant) {
        return of.node
                .engine
                .getRuntimeService()
                .createProcessInstanceQuery()
                .processInstanceTenantId(tenant)
                .singleResult();
    }
}
