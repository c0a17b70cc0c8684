package io.github.flowablepubsub.delivery.correlation;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.flowablepubsub.lab.InboxTable;
import io.github.flowablepubsub.lab.Lab;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.flowable.engine.RuntimeService;
import org.flowable.engine.delegate.DelegateExecution;
import org.flowable.engine.delegate.JavaDelegate;
import org.flowable.engine.runtime.ProcessInstance;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** Tests channels that deliver BPMN messages: starting instances, and handling messages that have no receiver. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class MessageStartTest {

    private static final String START = "<startEvent id=\"s\"><messageEventDefinition messageRef=\"m\"/></startEvent>";

    private final Gate gate = new Gate();
    private final Lab lab = Lab.start(TestDatabase.H2, Map.of("gate", gate));
    private final RuntimeService runtime = lab.node.engine.getRuntimeService();

    /** Blocks a delivery until the test releases it. */
    private static final class Gate implements JavaDelegate {
        private final CountDownLatch entered = new CountDownLatch(1);
        private final CountDownLatch open = new CountDownLatch(1);

        @Override
        public void execute(DelegateExecution execution) {
            entered.countDown();
            await(open);
        }

        static void await(CountDownLatch latch) {
            try {
                assertThat(latch.await(3, TimeUnit.MINUTES)).isTrue();
            } catch (InterruptedException e) {
                throw new IllegalStateException(e);
            }
        }
    }

    @BeforeAll
    void start() {
        lab.deployMessageReceiver("nobody").messageChannel("free", "nobody", "{}");
    }

    @AfterAll
    void stop() {
        gate.open.countDown();
        lab.close();
    }

    private List<ProcessInstance> instances(String process) {
        return runtime.createProcessInstanceQuery()
                .processDefinitionKey(process)
                .list();
    }

    /** The engine allows only one start event per message name, so all start scenarios share this test. */
    @Test
    void aMessageStartsANewInstance_unlessARunningInstanceWaitsForTheMessage() {
        lab.messageChannel("starting", "starter", "{}");
        InboxTable.Row early = lab.complete("starting", "s1", "WAITING");
        lab.deployWithMessage(
                "starter",
                START
                        + Models.flow("s", "w")
                        + Models.catchMessage("w")
                        + Models.flow("w", "afterwards")
                        + Models.userTask("afterwards"));
        lab.done(early);
        assertThat(instances("starter")).hasSize(1);
        String first = instances("starter").get(0).getId();
        assertThat(lab.variable(first, "auftragId")).isEqualTo("s1");
        assertThat(lab.variable(first, "completedItems")).isEqualTo(7);

        lab.complete("starting", "s1", "DONE");
        assertThat(lab.tasks(first)).as("it waits for the same message").isEqualTo(1);
        assertThat(instances("starter")).hasSize(1);

        lab.complete("starting", "s1", "DONE");
        assertThat(instances("starter")).as("it waits no longer").hasSize(2);

        lab.node.engine.getRepositoryService().suspendProcessDefinitionByKey("starter");
        InboxTable.Row row = lab.complete("starting", "s2", "WAITING");
        assertThat(row.reason()).isEqualTo("SUSPENDED");
        lab.node.engine.getRepositoryService().activateProcessDefinitionByKey("starter");
        assertThat(lab.done(row).attempts()).isEqualTo(2);
        assertThat(instances("starter")).hasSize(3);

        String without = lab.publish("starting", "{\"completedItems\": 1}");
        lab.inbox.messageInState(without, "DONE");
        assertThat(instances("starter"))
                .as("without a value only a start is left")
                .hasSize(4);

        InboxTable.Row other = lab.complete("free", "s1", "WAITING");
        assertThat(other.reason()).as("of another process").isEqualTo("NO_MATCH");
    }

    @Test
    void aMessageWithoutACorrelationValueMatchesNoInstance() {
        String id = lab.publish("free", "{\"completedItems\": 1}");
        InboxTable.Row row = lab.inbox.messageInState(id, "PARKED");
        assertThat(row.reason()).isEqualTo("NO_CORRELATION_VALUE");
        assertThat(row.error())
                .contains("no value for correlation parameter auftragId to compare with variable auftragId")
                .contains("process nobody does not start with message OrderCompleted");
    }

    private InboxTable.Row parked(String event, String payload, String body) {
        lab.node.deployEvents(
                Map.of(event + ".event", "{\"key\": \"%s\", \"payload\": [%s]}".formatted(event, payload)));
        lab.messageChannel(event, "nobody", "auftragId", "{}", "{\"fixedValue\": \"%s\"}".formatted(event));
        return lab.inbox.messageInState(lab.publish(event, body), "PARKED");
    }

    @Test
    void anEventWithoutACorrelationParameterIsParked() {
        InboxTable.Row row =
                parked("without", "{\"name\": \"auftragId\", \"type\": \"string\"}", "{\"auftragId\": \"1\"}");
        assertThat(row.reason()).isEqualTo("NO_CORRELATION_VALUE");
        assertThat(row.error())
                .contains("Event without has no correlation parameter to compare with variable auftragId");
    }

    @Test
    void anEventWithSeveralCorrelationParametersIsParked() {
        String two =
                """
                {"name": "auftragId", "type": "string", "correlationParameter": true},
                {"name": "tranche", "type": "string", "correlationParameter": true}
                """;
        InboxTable.Row row = parked("two", two, "{\"auftragId\": \"1\"}");
        assertThat(row.reason()).isEqualTo("UNREADABLE");
        assertThat(row.error())
                .contains("Event two has 2 correlation parameters (auftragId, tranche)")
                .contains("compares one with variable auftragId");
    }

    @Test
    void aJsonOrOverlongCorrelationValueParksTheMessage() {
        InboxTable.Row json = parked(
                "json",
                "{\"name\": \"auftragId\", \"type\": \"json\", \"correlationParameter\": true}",
                "{\"auftragId\": {\"a\": 1}}");
        assertThat(json.reason()).isEqualTo("UNREADABLE");
        assertThat(json.error()).contains("neither string, integer, long, double nor boolean, but a ");
        String text = "{\"auftragId\": \"" + "x".repeat(4001) + "\"}";
        InboxTable.Row tooLong = lab.inbox.messageInState(lab.publish("free", text), "PARKED");
        assertThat(tooLong.reason()).isEqualTo("UNREADABLE");
        assertThat(tooLong.error()).contains("a text of 4001 characters, at most 4000 are possible");
    }

    /**
     * The correlation value is too long for the inbox's key columns, and has surrounding spaces that those columns do
     * not keep.
     */
    @Test
    void anEarlyMessageWithALongCorrelationValueIsDelivered() {
        String value = " " + "x".repeat(1000) + " ";
        InboxTable.Row row = lab.complete("free", value, "WAITING");
        String instance = lab.startOrder("nobody", value);
        lab.done(row);
        assertThat(lab.tasks(instance)).isEqualTo(1);
    }

    @Test
    void aMessageReachesOnlyInstancesOfItsTenant() {
        lab.server.createTopic("tenant");
        lab.server.createSubscription("tenant-sub", "tenant");
        lab.node
                .events()
                .createDeployment()
                .tenantId("acme")
                .addEventDefinition("m.event", Models.event("tenantEvent"))
                .deploy();
        lab.node.deployEvents(
                Map.of(
                        "tenant.channel",
                        Models.channel(
                                "tenant",
                                "tenant-sub",
                                "{}",
                                "{\"fixedValue\": \"tenantEvent\"}",
                                """
                        , "channelEventTenantIdDetection": {"fixedValue": "acme"}, "correlation":
                        {"messageName": "OrderCompleted", "processDefinitionKey": "nobody", "variable": "auftragId"}
                        """)));
        String ofNobody = lab.startOrder("nobody", "t1");
        InboxTable.Row row = lab.complete("tenant", "t1", "WAITING");
        lab.node
                .engine
                .getRepositoryService()
                .createDeployment()
                .tenantId("acme")
                .addString(
                        "nobody.bpmn20.xml",
                        Models.withMessage("nobody", Models.chainOf(Models.catchMessage("w"), Models.userTask("d"))))
                .deploy();
        String ofAcme = runtime.startProcessInstanceByKeyAndTenantId("nobody", Map.of("auftragId", "t1"), "acme")
                .getId();
        lab.done(row);
        assertThat(lab.tasks(ofNobody)).isZero();
        assertThat(lab.tasks(ofAcme)).isEqualTo(1);
    }

    @Test
    void aMessageWhoseReceiverVanishesDuringDeliveryWaits() {
        lab.deployWithMessage("gone", Models.chainOf(Models.catchMessage("w"), Models.service("step", "gate")));
        lab.messageChannel("gone", "gone", "{}");
        String instance = lab.startOrder("gone", "g1");
        String id = lab.publish("gone", Models.completion("g1", 1));
        Gate.await(gate.entered);
        runtime.deleteProcessInstance(instance, "not needed");
        gate.open.countDown();
        assertThat(lab.inbox.messageInState(id, "WAITING").reason()).isEqualTo("NO_MATCH");
    }
}
