package io.github.flowablepubsub.delivery.correlation;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.flowablepubsub.inbox.ChannelId;
import io.github.flowablepubsub.inbox.ChannelPause;
import io.github.flowablepubsub.lab.InboxTable;
import io.github.flowablepubsub.lab.Lab;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.operations.PubSubInboxService;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.util.List;
import java.util.Map;
import org.flowable.engine.runtime.ProcessInstance;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** Two tenants use the same keys for their channels, events, processes and orders, and do not affect each other. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class TenantIsolationTest {

    private final Lab lab = Lab.start(TestDatabase.H2);
    private final PubSubInboxService service = lab.node.pubsub.inbox();

    @AfterAll
    void stop() {
        lab.close();
    }

    @Test
    void aBpmnMessageStartsOnlyTheProcessOfItsTenant() {
        String process = "<startEvent id=\"start\"><messageEventDefinition messageRef=\"m\"/></startEvent>"
                + Models.flow("start", "review") + Models.userTask("review");
        String correlation =
                """
                , "correlation": {"messageName": "%s", "processDefinitionKey": "placed", "variable": "auftragId"}
                """
                        .formatted(Models.MESSAGE);
        deployInBothTenants("placed", Models.withMessage("placed", process), correlation);

        lab.complete("placed-south", "4711", "DONE");

        assertThat(lab.node
                        .engine
                        .getRuntimeService()
                        .createProcessInstanceQuery()
                        .processDefinitionKey("placed")
                        .list())
                .extracting(ProcessInstance::getTenantId)
                .containsExactly("south");
    }

    @Test
    void pausingAChannelDoesNotPauseAnotherTenantsChannelWithTheSameKey() {
        deployInBothTenants("shipped", waitingFor("shipped"), "");
        String north = startOrder("shipped", "north");
        String south = startOrder("shipped", "south");

        service.pause(new ChannelId("shipped", "north"), ChannelPause.Scope.DELIVERY, "operator", "maintenance");
        lab.complete("shipped-north", "4711", "OPEN");
        lab.complete("shipped-south", "4711", "DONE");

        assertThat(lab.tasks(north)).isZero();
        assertThat(lab.tasks(south)).isOne();
    }

    /** An operator who is shown another tenant's message as a possible copy may discard a real payment. */
    @Test
    void aParkedMessageIsNotReportedAsAPossibleDuplicateOfAnotherTenantsMessage() {
        deployInBothTenants("paid", waitingFor("paid"), "");
        InboxTable.Row parked = lab.complete("paid-north", "4711", "PARKED");

        startOrder("paid", "south");
        lab.complete("paid-south", "4711", "DONE");
        assertThat(service.diagnose(parked.id()).orElseThrow().mayRepeat()).isNull();

        startOrder("paid", "north");
        InboxTable.Row copy = lab.complete("paid-north", "4711", "DONE");
        assertThat(service.diagnose(parked.id()).orElseThrow().mayRepeat()).isEqualTo(copy.id());
    }

    /**
     * Deploys the process, an event and a channel in each tenant. The channel does not buffer messages, and gets them
     * from the topic {@code KEY-TENANT}, such as {@code paid-north}.
     */
    private void deployInBothTenants(String key, String process, String channelOptions) {
        for (String tenant : List.of("north", "south")) {
            String topic = key + "-" + tenant;
            lab.server.createTopic(topic);
            lab.server.createSubscription(topic + "-sub", topic);
            String channel = Models.channel(
                    key,
                    topic + "-sub",
                    "{\"buffer\": {\"timeToLive\": \"PT0S\"}}",
                    "{\"fixedValue\": \"" + key + "\"}",
                    ", \"channelEventTenantIdDetection\": {\"fixedValue\": \"" + tenant + "\"}" + channelOptions);
            lab.node
                    .events()
                    .createDeployment()
                    .tenantId(tenant)
                    .addEventDefinition(key + ".event", Models.event(key))
                    .addChannelDefinition(key + ".channel", channel)
                    .deploy();
            lab.node
                    .engine
                    .getRepositoryService()
                    .createDeployment()
                    .tenantId(tenant)
                    .addString(key + ".bpmn20.xml", process)
                    .deploy();
            Lab.eventually("the channel", () -> service.inboundChannels().contains(new ChannelId(key, tenant)));
        }
    }

    private static String waitingFor(String event) {
        return Models.chain(event, Models.catchEvent("wait", event), Models.userTask("invoice"));
    }

    private String startOrder(String process, String tenant) {
        return lab.node
                .engine
                .getRuntimeService()
                .startProcessInstanceByKeyAndTenantId(process, Map.of("auftragId", "4711"), tenant)
                .getId();
    }
}
