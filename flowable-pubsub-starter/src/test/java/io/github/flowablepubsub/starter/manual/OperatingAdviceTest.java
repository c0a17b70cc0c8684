package io.github.flowablepubsub.starter.manual;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.flowablepubsub.lab.InboxTable;
import io.github.flowablepubsub.lab.Lab;
import io.github.flowablepubsub.lab.LogLines;
import io.github.flowablepubsub.lab.Manual;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.lab.Node;
import io.github.flowablepubsub.modelcheck.Snippets;
import io.github.flowablepubsub.operations.PubSubInboxService;
import io.github.flowablepubsub.subscriber.ConsumerStatus;
import io.github.flowablepubsub.testdb.Database;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.ibatis.datasource.pooled.PooledDataSource;
import org.flowable.engine.ProcessEngine;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/**
 * Tests the manual's advice on releases and capacity. The tests follow the advice, run the process instances to their
 * end, and check the calls to a fake billing service.
 */
@Tag("extended")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class OperatingAdviceTest {

    private final List<String> booked = new CopyOnWriteArrayList<>();
    private final LogLines log = new LogLines();
    private final Lab lab = Lab.start(TestDatabase.POSTGRES, Map.of("billing", new Billing(booked)));
    private final ProcessEngine processEngine = lab.node.engine;
    private final PubSubInboxService operator = lab.node.pubsub.inbox();

    /** A fake billing service that records each booking by the test's processes. */
    public record Billing(List<String> booked) {
        public void book(String orderId, Object amount) {
            booked.add(orderId + " " + amount);
        }
    }

    @AfterEach
    void reset() {
        booked.clear();
    }

    @AfterAll
    void stop() {
        lab.close();
        log.close();
    }

    @Test
    void aCorrectedModelHelpsRunningInstancesOnlyAfterTheirMigration() {
        createChannel("typo", ", 'policy': {'retry': {'giveUpAfter': 'PT0S'}}");
        deploy(process("typo", "amount").replace("billing.", "biling."));
        List<String> chosenInstanceIds = List.of(
                lab.startProcess("typo", Map.of("orderId", "A")), lab.startProcess("typo", Map.of("orderId", "B")));
        InboxTable.Row parked = pay("typo", "{'orderId': 'A', 'amount': 1}", "PARKED");
        String correctedDefinitionId = deploy(process("typo", "amount"));
        retry(parked, "PARKED");

        for (String instanceId : chosenInstanceIds) {
            processEngine
                    .getProcessMigrationService()
                    .createProcessInstanceMigrationBuilder()
                    .migrateToProcessDefinition(correctedDefinitionId)
                    .migrate(instanceId);
        }
        retry(parked, "DONE");
        pay("typo", "{'orderId': 'B', 'amount': 2}", "DONE");

        assertThat(bookedAtTheEnd("typo")).containsExactly("A 1", "B 2");
    }

    @Test
    void aFixedCorrelationExpressionAppliesOnceAMigratedInstanceReentersItsReceiveTask() {
        createChannel("key", "");
        String corrected = process("key", "amount").replace("intermediateCatchEvent", "receiveTask");
        deploy(corrected.replace("${orderId}", "orderId"));
        String order = lab.startProcess("key", Map.of("orderId", "A"));
        processEngine
                .getProcessMigrationService()
                .createProcessInstanceMigrationBuilder()
                .migrateToProcessDefinition(deploy(corrected))
                .migrate(order);
        pay("key", "{'orderId': 'A', 'amount': 1}", "WAITING");

        processEngine
                .getRuntimeService()
                .createChangeActivityStateBuilder()
                .processInstanceId(order)
                .moveActivityIdTo("wait", "wait")
                .changeState();

        assertThat(bookedAtTheEnd("key")).containsExactly("A 1");
    }

    @Test
    void renamingAnEventFieldOverTwoReleasesKeepsOldAndNewInstancesWorking() throws IOException {
        createChannel("renamed", "");
        deploy(process("renamed", "amount"));
        start("renamed", "A", "B");

        deployEvent("renamed", "amount", "total");
        deployChannel("renamed", "," + Manual.block("docs/model-check.md", "json: renamed-field"));
        deploy(process("renamed", "total"));
        assertThat(operator.checkModels()).isEmpty();
        start("renamed", "C", "D");
        pay("renamed", "{'orderId': 'A', 'amount': 1}", "DONE");
        pay("renamed", "{'orderId': 'B', 'total': 2}", "DONE");
        pay("renamed", "{'orderId': 'C', 'amount': 3}", "DONE");

        deployChannel("renamed", ", 'mapping': {'fields': {'total': ['/total', '/amount']}}");
        deployEvent("renamed", "total");
        assertThat(operator.checkModels()).isEmpty();
        pay("renamed", "{'orderId': 'D', 'total': 4}", "DONE");

        assertThat(bookedAtTheEnd("renamed")).containsExactly("A 1", "B 2", "C 3", "D 4");
    }

    @Test
    void aChannelPausedByItsBacklogLimitResumesWhenRedeployedWithAHigherLimit() {
        createChannel("backlog", ", 'consumer': {'pauseAtBacklog': 1}");
        deploy(process("backlog", "amount"));
        pay("backlog", "{'orderId': 'A', 'amount': 1}", "WAITING");
        pay("backlog", "{'orderId': 'B', 'amount': 2}", "WAITING");
        Lab.eventually("the pause", () -> log.all().stream().anyMatch(line -> line.contains("pauses consuming")));
        assertThat(log.all()).anyMatch(line -> line.contains("deploy the channel with a higher limit"));
        start("backlog", "C");
        String later = lab.publish("backlog", "{\"orderId\": \"C\", \"amount\": 3}");

        deployChannel("backlog", ", 'consumer': {'pauseAtBacklog': 10}");

        Lab.eventually("the resume", () -> lab.node.pubsub.consumers().stream()
                .noneMatch(consumer -> consumer.state() == ConsumerStatus.State.PAUSED));
        lab.inbox.messageInState(later, "DONE");
        start("backlog", "A", "B");
        assertThat(bookedAtTheEnd("backlog")).containsExactlyInAnyOrder("A 1", "B 2", "C 3");
    }

    @Test
    void noWarningAboutASmallConnectionPoolIsLoggedInASpringApplication() {
        Database database = TestDatabase.H2.create();
        PooledDataSource pool = database.pool();
        pool.setPoolMaximumActiveConnections(10);

        try (Node node =
                Node.start(database, Node.settings(lab.server.endpoint()), engine -> engine.setDataSource(pool))) {
            assertThat(node.pubsub.isRunning()).isTrue();
        }

        assertThat(log.all()).noneMatch(line -> line.contains("Enlarge the pool"));
    }

    /** Creates a topic, a channel and an event with this key. The event has the field {@code amount}. */
    private void createChannel(String key, String options) {
        lab.server.createTopic(key);
        lab.server.createSubscription("in-" + key + "-sub", key);
        deployEvent(key, "amount");
        deployChannel(key, options);
    }

    private void deployChannel(String key, String options) {
        lab.node.redeployEvents(Map.of(key + ".channel", Snippets.fixed(key, options)));
    }

    private void deployEvent(String key, String... fields) {
        var event = lab.node
                .events()
                .createEventModelBuilder()
                .key(key)
                .resourceName(key + ".event")
                .correlationParameter("orderId", "string");
        List.of(fields).forEach(field -> event.payload(field, "long"));
        event.deploy();
    }

    /**
     * Returns the BPMN XML of a process that waits for an event, and passes the event's {@code field} to the billing
     * bean. The process and the event both use {@code key}.
     */
    private static String process(String key, String field) {
        String read = "<flowable:eventOutParameter source='" + field + "' target='paid'/>";
        return Models.definitions(
                key,
                "<startEvent id='start'/>"
                        + Models.flow("start", "wait")
                        + Snippets.waitFor("wait", key, Snippets.BY_ORDER + read)
                        + Models.flow("wait", "book")
                        + "<serviceTask id='book' flowable:expression='${billing.book(orderId, paid)}'/>");
    }

    /** Deploys a process, and returns the id of its definition. */
    private String deploy(String process) {
        var repository = processEngine.getRepositoryService();
        var deployment =
                repository.createDeployment().addString("order.bpmn", process).deploy();
        return repository
                .createProcessDefinitionQuery()
                .deploymentId(deployment.getId())
                .singleResult()
                .getId();
    }

    private void start(String process, String... orders) {
        List.of(orders).forEach(order -> lab.startProcess(process, Map.of("orderId", order)));
    }

    private InboxTable.Row pay(String topic, String body, String state) {
        return lab.inbox.messageInState(lab.publish(topic, body.replace('\'', '"')), state);
    }

    private void retry(InboxTable.Row row, String state) {
        operator.retry(operator.get(row.id()).orElseThrow().seen(), "operator");
        lab.inbox.messageInState(row.messageId(), state);
    }

    private List<String> bookedAtTheEnd(String process) {
        var running =
                processEngine.getRuntimeService().createProcessInstanceQuery().processDefinitionKey(process);
        Lab.eventually("all instances to end", () -> running.count() == 0);
        return booked;
    }
}
