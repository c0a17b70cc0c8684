package io.github.flowablepubsub.support.version;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.github.flowablepubsub.lab.InboxTable;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.lab.Node;
import io.github.flowablepubsub.server.PubSubServer;
import io.github.flowablepubsub.testdb.Database;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.util.List;
import java.util.Map;
import org.flowable.eventregistry.impl.EventRegistryEngineConfiguration;
import org.flowable.eventregistry.impl.cfg.StandaloneEventRegistryEngineConfiguration;
import org.flowable.eventregistry.impl.configurator.EventRegistryEngineConfigurator;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/**
 * Tests that a channel correlates messages as the newest Flowable version does, even on older versions that behave
 * differently.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class SameBehaviourTest {

    private final PubSubServer server = PubSubServer.start();
    private final Database database = TestDatabase.H2.create();
    private final InboxTable inbox = new InboxTable(database);
    private final Node node = Node.start(database, Node.settings(server.endpoint()), engine -> {
        EventRegistryEngineConfiguration events = new StandaloneEventRegistryEngineConfiguration();
        events.setFallbackToDefaultTenant(true);
        engine.setFallbackToDefaultTenant(true);
        engine.setEventRegistryConfigurator(new EventRegistryEngineConfigurator().setEventEngineConfiguration(events));
    });

    @AfterAll
    void stop() {
        node.close();
        server.close();
    }

    /** Deploys a channel for the event of the same name. */
    private void channel(String name, String event, String options) {
        server.createTopic(name);
        server.createSubscription(name, name);
        String channel = Models.channel(name, name, "{}", "{\"fixedValue\": \"" + name + "\"}", options);
        node.deployEvents(Map.of(name + ".event", event, name + ".channel", channel));
    }

    @Test
    void anInstanceCanCorrelateByOnlyTheFirstAndThirdOfThreeCorrelationParameters() {
        channel(
                "packed",
                """
                {"key": "packed", "payload": [
                  {"name": "a", "type": "string", "correlationParameter": true},
                  {"name": "b", "type": "string", "correlationParameter": true},
                  {"name": "c", "type": "string", "correlationParameter": true}]}
                """,
                "");
        node.deployProcess(Models.chain(
                "packing",
                """
                <intermediateCatchEvent id="wait"><extensionElements>
                  <flowable:eventType>packed</flowable:eventType>
                  <flowable:eventCorrelationParameter name="a" value="${first}"/>
                  <flowable:eventCorrelationParameter name="c" value="3"/>
                </extensionElements></intermediateCatchEvent>
                """,
                Models.userTask("ship")));
        node.engine.getRuntimeService().startProcessInstanceByKey("packing", Map.of("first", "1"));

        inbox.messageInState(server.publish("packed", "{\"a\": \"1\", \"b\": \"2\", \"c\": \"3\"}"), "DONE");

        assertThat(tasks("packing")).containsExactly(" runs ship");
    }

    @Test
    void aMessageStartsItsTenantsOwnProcessInsteadOfTheDefaultTenantsProcess() {
        channel(
                "ordered",
                "{\"key\": \"ordered\"}",
                ", \"channelEventTenantIdDetection\": {\"jsonPointerExpression\": \"/tenant\"}");
        Map.of("", "standard", "north", "own").forEach((tenant, task) -> node.engine
                .getRepositoryService()
                .createDeployment()
                .tenantId(tenant)
                .addString(
                        "p.bpmn20.xml",
                        Models.definitions(
                                "order",
                                """
                        <startEvent id="start"><extensionElements>
                          <flowable:eventType>ordered</flowable:eventType>
                        </extensionElements></startEvent>
                        """
                                        + Models.flow("start", task) + Models.userTask(task)))
                .deploy());

        for (String tenant : List.of("north", "south")) {
            inbox.messageInState(server.publish("ordered", "{\"tenant\": \"" + tenant + "\"}"), "DONE");
        }

        assertThat(tasks("order")).containsExactlyInAnyOrder("north runs own", "south runs standard");
    }

    @Test
    void aChannelWithAFilterBeanIsRefusedOnFlowableVersionsWithoutEventFilters() {
        Runnable deployment = () ->
                channel("filtered", "{\"key\": \"filtered\"}", ", \"eventFilterDelegateExpression\": \"${filter}\"");

        if (getClass().getResource("/org/flowable/eventregistry/api/InboundEventFilter.class") == null) {
            assertThatThrownBy(deployment::run).hasStackTraceContaining("needs Flowable 7.0.1 or later");
        } else {
            assertThat(FlowableVersion.hasEventFilters()).isTrue();
        }
    }

    private List<String> tasks(String process) {
        return node.engine.getTaskService().createTaskQuery().processDefinitionKey(process).list().stream()
                .map(task -> task.getTenantId() + " runs " + task.getTaskDefinitionKey())
                .toList();
    }
}
