package io.github.flowablepubsub.delivery.correlation;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.flowablepubsub.lab.InboxTable;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.lab.Node;
import io.github.flowablepubsub.server.PubSubServer;
import io.github.flowablepubsub.testdb.Database;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.util.List;
import java.util.Map;
import org.flowable.engine.runtime.ProcessInstance;
import org.flowable.eventregistry.impl.EventRegistryEngineConfiguration;
import org.flowable.eventregistry.impl.cfg.StandaloneEventRegistryEngineConfiguration;
import org.flowable.eventregistry.impl.configurator.EventRegistryEngineConfigurator;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/**
 * Tests multi-tenancy: a tenant that is fixed in the channel or read from the message, channels deployed in a tenant,
 * and the fallback to the default tenant.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class TenantTest {

    private static final String DETECTED =
            ", \"channelEventTenantIdDetection\": {\"jsonPointerExpression\": \"/tenant\"}";

    private final PubSubServer server = PubSubServer.start();
    private final Tenants tenants = new Tenants(server, false);

    /** A node with a database of its own. */
    private static final class Tenants implements AutoCloseable {
        private final PubSubServer server;
        private final Database database = TestDatabase.H2.create();
        private final InboxTable inbox = new InboxTable(database);
        private final Node node;

        Tenants(PubSubServer server, boolean fallback) {
            this.server = server;
            this.node = Node.start(database, Node.settings(server.endpoint()), configuration -> {
                EventRegistryEngineConfiguration events = new StandaloneEventRegistryEngineConfiguration();
                events.setFallbackToDefaultTenant(fallback);
                configuration.setFallbackToDefaultTenant(fallback);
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
    void channelsWithTheSameKeyInTwoTenantsAreIndependent() {
        tenants.event("", "shared");
        tenants.process("", waiting("shared", "shared"));
        for (String tenant : List.of("north", "south")) {
            server.createTopic("shared-" + tenant);
            server.createSubscription("shared-" + tenant + "-sub", "shared-" + tenant);
            tenants.channel(tenant, "shared", "shared-" + tenant + "-sub", "shared", "");
        }
        for (String tenant : List.of("north", "south")) {
            String instance = tenants.start("shared", "", tenant);
            String id = tenants.publish("shared-" + tenant, "", tenant);
            tenants.inbox.messageInState(id, "DONE");
            assertThat(tenants.tasks(instance)).isEqualTo(1);
            assertThat(tenants.database.strings(
                            "select CHANNEL_TENANT_ID_ from FLW_PUBSUB_INBOX where MESSAGE_ID_ = '" + id + "'"))
                    .containsExactly(tenant);
        }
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
