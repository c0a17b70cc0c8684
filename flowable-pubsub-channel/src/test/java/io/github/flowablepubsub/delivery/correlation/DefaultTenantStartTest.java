package io.github.flowablepubsub.delivery.correlation;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.flowablepubsub.lab.InboxTable;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.lab.Node;
import io.github.flowablepubsub.server.PubSubServer;
import io.github.flowablepubsub.testdb.Database;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.util.List;
import org.flowable.eventregistry.impl.EventRegistryEngineConfiguration;
import org.flowable.eventregistry.impl.cfg.StandaloneEventRegistryEngineConfiguration;
import org.flowable.eventregistry.impl.configurator.EventRegistryEngineConfigurator;
import org.junit.jupiter.api.Test;

/** With a named default tenant, Flowable finds the start events of both the default tenant and the message's tenant. */
class DefaultTenantStartTest {

    private static final String UNIQUE_START =
            """
            <startEvent id="start"><extensionElements><flowable:eventType>ordered</flowable:eventType>
              <flowable:startEventCorrelationConfiguration>storeAsUniqueReferenceId</flowable:startEventCorrelationConfiguration>
            </extensionElements></startEvent>
            """;

    @Test
    void aUniqueStartStartsTheTenantsOwnProcessIfDeployed_andOtherwiseTheDefaultTenantsProcess() {
        Database database = TestDatabase.H2.create();
        try (PubSubServer server = PubSubServer.start();
                Node node = Node.start(database, Node.settings(server.endpoint()), engine -> {
                    EventRegistryEngineConfiguration events = new StandaloneEventRegistryEngineConfiguration();
                    events.setFallbackToDefaultTenant(true).setDefaultTenantValue("shared");
                    engine.setFallbackToDefaultTenant(true).setDefaultTenantValue("shared");
                    engine.setEventRegistryConfigurator(
                            new EventRegistryEngineConfigurator().setEventEngineConfiguration(events));
                })) {
            server.createTopic("orders");
            server.createSubscription("orders-sub", "orders");
            String tenantDetection = ", \"channelEventTenantIdDetection\": {\"jsonPointerExpression\": \"/tenant\"}";
            node.events()
                    .createDeployment()
                    .tenantId("shared")
                    .addEventDefinition("ordered.event", Models.event("ordered"))
                    .addChannelDefinition(
                            "orders.channel",
                            Models.channel(
                                    "orders", "orders-sub", "{}", "{\"fixedValue\": \"ordered\"}", tenantDetection))
                    .deploy();
            for (String tenant : List.of("shared", "north")) {
                node.engine
                        .getRepositoryService()
                        .createDeployment()
                        .tenantId(tenant)
                        .addString(
                                "p.bpmn20.xml",
                                Models.definitions(
                                        "order", UNIQUE_START + Models.flow("start", tenant) + Models.userTask(tenant)))
                        .deploy();
            }

            for (String tenant : List.of("north", "south")) {
                String id = server.publish("orders", "{\"tenant\": \"" + tenant + "\", \"auftragId\": \"A-1\"}");
                new InboxTable(database).messageInState(id, "DONE");
            }

            assertThat(node.engine.getTaskService().createTaskQuery().list())
                    .extracting(task -> task.getTenantId() + " runs " + task.getTaskDefinitionKey())
                    .containsExactlyInAnyOrder("north runs north", "south runs shared");
        }
    }
}
