package io.github.flowablepubsub.starter.manual;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.flowablepubsub.lab.InboxTable;
import io.github.flowablepubsub.lab.Lab;
import io.github.flowablepubsub.lab.Manual;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.lab.Recipes;
import io.github.flowablepubsub.operations.MessageDraft;
import io.github.flowablepubsub.operations.PubSubInboxService;
import io.github.flowablepubsub.server.SubscriptionOptions;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import org.flowable.engine.delegate.JavaDelegate;
import org.flowable.engine.history.HistoricProcessInstance;
import org.flowable.engine.migration.ActivityMigrationMapping;
import org.flowable.engine.runtime.ProcessInstance;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/**
 * Runs the examples of {@code docs/recipes} and {@code docs/modelling.md} under Spring Boot, and checks what their
 * processes book through a fake billing bean. The tests execute async jobs manually, so that a message can arrive while
 * a job is pending.
 */
@Tag("extended")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ModellingRecipesTest {

    private static final String CANCELLATION_BRANCH =
            """
            <sequenceFlow sourceRef="paymentOrRefund" targetRef="cancellation"/>
            <intermediateCatchEvent id="cancellation"><extensionElements>
              <flowable:eventType>orderCancelled</flowable:eventType>
              <flowable:eventCorrelationParameter name="orderId" value="${orderId}"/>
              <flowable:eventOutParameter source="reference" target="reference"/>
            </extensionElements></intermediateCatchEvent>
            <sequenceFlow sourceRef="cancellation" targetRef="cancelled"/>
            <endEvent id="cancelled"/>""";
    private static final String TIMER_BRANCH =
            """
            <sequenceFlow sourceRef="paymentOrRefund" targetRef="timeout"/>
            <intermediateCatchEvent id="timeout">
              <timerEventDefinition><timeDuration>P14D</timeDuration></timerEventDefinition>
            </intermediateCatchEvent>""";

    private final List<String> booked = new CopyOnWriteArrayList<>();
    private final AtomicBoolean listAFails = new AtomicBoolean(true);
    private final JavaDelegate reprice = execution -> {
        if (listAFails.get() && "A".equals(execution.getVariable("priceList"))) {
            throw new IllegalStateException("The list is not available yet");
        }
    };
    private final Lab lab = Lab.start(
            TestDatabase.H2.create(),
            Map.of("booked", booked, "billing", new Billing(booked), "reprice", reprice),
            settings -> settings,
            engine -> engine.setAsyncExecutorActivate(false).setCreateDiagramOnDeploy(false));
    private final PubSubInboxService operator = lab.node.pubsub.inbox();

    /** A fake billing service that records each booking by the example processes. */
    public record Billing(List<String> booked) {
        public void book(String reference, long amount) {
            booked.add(reference + " " + amount);
        }

        public void update(String orderId, long number, String status) {
            booked.add(String.valueOf(number));
        }
    }

    @BeforeAll
    void deployRecipes() {
        List.of("payments", "updates", "batches", "single-orders", "placed-orders")
                .forEach(this::topic);
        for (String folder : List.of(
                "instalments",
                "cancel-order",
                "non-interrupting-event",
                "event-gateway",
                "updates",
                "batch",
                "business-key")) {
            lab.node.redeployEvents(Recipes.eventsAndChannels(folder));
            Recipes.deployModels(lab.node, folder);
        }
    }

    @AfterEach
    void theModelCheckHasNoObjection() {
        booked.clear();
        assertThat(RecipeLab.errorsAndHints(lab)).isEmpty();
    }

    @AfterAll
    void stop() {
        lab.close();
    }

    @Test
    void aLoopBooksEachInstalmentOnce() {
        String order = lab.startProcess("instalments", Map.of("orderId", "I-1", "due", 100));

        String first = "{'orderId': 'I-1', 'reference': 'R-1', 'amount': 30}";
        pay(first, "DONE");
        onPayments("paymentReceived", first);
        pay("{'orderId': 'I-1', 'amount': 30}", "PARKED");
        pay("{'orderId': 'I-1', 'reference': 'R-2'}", "PARKED");
        pay("{'orderId': 'I-1', 'reference': 'R-2', 'amount': 70}", "WAITING");

        assertThat(runToEnd(order)).isEqualTo("paid");
        assertThat(booked).containsExactly("R-1 30", "R-2 70");
    }

    @Test
    void aManuallyEnteredInstalmentIsNotBookedAgainWhenTheRealMessageArrives() {
        String order = lab.startProcess("instalments", Map.of("orderId", "I-2", "due", 100));
        String wait = lab.node
                .engine
                .getRuntimeService()
                .createEventSubscriptionQuery()
                .processInstanceId(order)
                .eventType("paymentReceived")
                .singleResult()
                .getId();
        MessageDraft draft = operator.draft(order, wait, null, Map.of("reference", "R-3", "amount", "30"))
                .orElseThrow();
        operator.enter(draft.channel(), draft.id(), bytes(draft.body()), draft.attributes(), "erika", "by phone");
        lab.inbox.messageInState("entered-" + draft.id(), "DONE");

        String late =
                onPayments("paymentReceived", "{'orderId': 'I-2', 'reference': 'R-3', 'amount': 30, 'bank': 'B'}");
        pay("{'orderId': 'I-2', 'reference': 'R-4', 'amount': 70}", "WAITING");

        assertThat(runToEnd(order)).isEqualTo("paid");
        assertThat(booked).containsExactly("R-3 30", "R-4 70");
        assertThat(lab.inbox.messageInState(late, "PARKED").reason()).isEqualTo("DUPLICATE_CONFLICT");
    }

    @Test
    void withLocalVariablesASecondInstalmentDoesNotOverwriteTheFirstBeforeItsAsyncJobRuns() {
        String order = lab.startProcess("payments", Map.of("orderId", "I-3"));

        pay("{'orderId': 'I-3', 'reference': 'R-5', 'amount': 30}", "DONE");
        pay("{'orderId': 'I-3', 'reference': 'R-6', 'amount': 'seventy'}", "PARKED");
        pay("{'orderId': 'I-3', 'reference': 'R-6', 'amount': 70}", "DONE");
        var tasks = lab.node.engine.getTaskService();
        tasks.complete(
                tasks.createTaskQuery().processInstanceId(order).singleResult().getId());

        runToEnd(order);
        assertThat(booked).containsExactlyInAnyOrder("R-5 30", "R-6 70");
    }

    @Test
    void aBufferedCancellationIsDeliveredAfterEarlierPayments_andALaterPaymentIsNotBooked() {
        pay("{'orderId': 'C-1', 'reference': 'R-7', 'amount': 30}", "WAITING");
        pay("{'orderId': 'C-1', 'reference': 'R-8', 'amount': 20}", "WAITING");
        lab.inbox.messageInState(onPayments("orderCancelled", "{}"), "PARKED");
        lab.inbox.messageInState(onPayments("orderCancelled", "{'orderId': 'C-1', 'reference': 'X-1'}"), "WAITING");
        InboxTable.Row late = pay("{'orderId': 'C-1', 'reference': 'R-9', 'amount': 50}", "WAITING");

        String order = lab.startProcess("cancellableOrder", Map.of("orderId", "C-1", "due", 100));

        assertThat(runToEnd(order)).isEqualTo("cancelled");
        assertThat(booked).containsExactly("R-7 30", "R-8 20");
        lab.inbox.messageInState(late.messageId(), "WAITING");
    }

    @Test
    void aGatewayInALoopKeepsPaymentsAndRefundsApart() {
        deployGatewayLoop(CANCELLATION_BRANCH);
        String order = lab.startProcess("paymentsAndRefunds", Map.of("orderId", "G-1"));
        var runtime = lab.node.engine.getRuntimeService();

        pay("{'orderId': 'G-1', 'reference': 'P-1', 'amount': 100}", "DONE");
        runJobs();
        assertThat(runtime.getVariables(order))
                .containsEntry("paidAmount", 100L)
                .doesNotContainKey("refundAmount");

        refund("{'orderId': 'G-1', 'reference': 'F-1'}", "PARKED");
        refund("{'orderId': 'G-1', 'reference': 'F-1', 'amount': 30, 'reason': 'damaged'}", "DONE");
        assertThat(runtime.getVariables(order))
                .containsAllEntriesOf(Map.of("paidAmount", 100L, "refundAmount", 30L, "reason", "damaged"));
        runJobs();

        pay("{'orderId': 'G-1', 'reference': 'P-2', 'amount': 5}", "DONE");
        runJobs();
        assertThat(runtime.getVariables(order))
                .containsEntry("refundAmount", 30L)
                .containsEntry("reason", null);

        onPayments("orderCancelled", "{'orderId': 'G-1', 'reference': 'X-2'}");
        assertThat(runToEnd(order)).isEqualTo("cancelled");
        assertThat(booked).containsExactly("P-1 100", "F-1 -30", "P-2 5");
    }

    /** Follows {@code docs/migrated-instances.md}. */
    @Test
    void aMigratedInstanceSubscribesToANewBranchOfAGatewayOnceThatBranchGetsAToken() {
        String oldVersion = deployGatewayLoop(TIMER_BRANCH);
        String instanceId = lab.startProcess("paymentsAndRefunds", Map.of("orderId", "G-2"));
        pay("{'orderId': 'G-2', 'reference': 'P-3', 'amount': 100}", "DONE");
        runJobs();
        lab.node
                .engine
                .getProcessMigrationService()
                .createProcessInstanceMigrationBuilder()
                .migrateToProcessDefinition(deployGatewayLoop(TIMER_BRANCH + CANCELLATION_BRANCH))
                .migrateProcessInstances(oldVersion);
        var runtimeService = lab.node.engine.getRuntimeService();
        assertThat(runtimeService.getActiveActivityIds(instanceId))
                .containsExactlyInAnyOrder("payment", "refund", "timeout");
        lab.inbox.messageInState(onPayments("orderCancelled", "{'orderId': 'G-2', 'reference': 'X-3'}"), "WAITING");

        runtimeService
                .createChangeActivityStateBuilder()
                .processInstanceId(instanceId)
                .moveSingleActivityIdToActivityIds("payment", List.of("payment", "cancellation"))
                .changeState();

        assertThat(runToEnd(instanceId)).isEqualTo("cancelled");
        assertThat(booked).containsExactly("P-3 100");
    }

    @Test
    void aBatchMessageStartsOneInstancePerValidOrder_andInvalidOrdersAreParked() {
        String bad = "{'orderId': 'A-4', 'amount': 'six'}, {'orderId': 'A-5'}, {'amount': 1}, null, 'text'";
        publish(
                "batches",
                "{'orders': [{'orderId': 'A-1', 'amount': 5}, " + bad + ", {'orderId': 'A-2', 'amount': 7}]}",
                "DONE");
        publish("batches", "{'orders': []}", "DONE");
        publish("batches", "{'orders': 'A-6, A-7'}", "DONE");
        lab.node.deployEvents(Map.of(
                "batch.event",
                Recipes.read("batch/orderBatch.event").replace("\"json\"", json("'json', 'isFullPayload': true"))));
        publish("batches", "[{'orderId': 'A-2', 'amount': 7}, {'orderId': 'A-3', 'amount': 9}]", "DONE");
        publish("batches", "{'orderId': 'A-8', 'amount': 2}", "DONE");
        publish("batches", "'A-9, A-10'", "DONE");

        Lab.eventually("all batches to be handled", () -> {
            runJobs();
            return finished("splitBatch").size() == 6
                    && lab.server.unacked("single-orders-sub") == 0
                    && lab.inbox
                            .rows("CHANNEL_KEY_ = 'singleOrders' and STATE_ = 'OPEN'")
                            .isEmpty();
        });
        runJobs();
        assertThat(booked).containsExactlyInAnyOrder("A-1 5", "A-2 7", "A-3 9", "A-8 2");
        assertThat(finished("singleOrder")).hasSize(4);

        List<InboxTable.Row> parked = lab.inbox.rows("CHANNEL_KEY_ = 'singleOrders' and STATE_ <> 'DONE'");
        assertThat(parked).extracting(InboxTable.Row::reason).hasSize(7).containsOnly("UNREADABLE");
        byte[] corrected = bytes(json("{'order': {'orderId': 'A-4', 'amount': 6}}"));
        operator.editAndRetry(
                operator.get(parked.get(0).id()).orElseThrow().seen(), corrected, Map.of(), "erika", "typo");
        lab.done(parked.get(0));
        runJobs();
        assertThat(booked).hasSize(5).endsWith("A-4 6");
    }

    @Test
    void aStartMessageSetsTheBusinessKey() {
        publish("placed-orders", "{'orderId': 'K-1', 'amount': 5}", "DONE");

        assertThat(businessKeys()).containsOnlyOnce("K-1");
    }

    @Test
    void anOrderUpdateIsSkippedUnlessItsVersionIsHigherThanTheLastApplied() {
        lab.startProcess("latestUpdate", Map.of("orderId", "V-1", "version", 0));

        update("orderUpdated", "{'orderId': 'V-1'}", "PARKED");
        for (int version : List.of(2, 1, 9, 10, 10, 3)) {
            update("orderUpdated", "{'orderId': 'V-1', 'version': " + version + "}", "DONE");
            runJobs();
        }

        assertThat(booked).containsExactly("2", "9", "10");
    }

    @Test
    void updatesThatArriveOutOfOrderAreAppliedInTheOrderOfTheirSequenceNumbers() {
        lab.startProcess("everyUpdate", Map.of("orderId", "S-1", "applied", 0));

        InboxTable.Row last = update("orderChanged", "{'orderId': 'S-1', 'sequence': 3}", "WAITING");
        update("orderChanged", "{'orderId': 'S-1', 'sequence': 'two'}", "PARKED");
        update("orderChanged", "{'orderId': 'S-1', 'sequence': 2}", "WAITING");
        update("orderChanged", "{'orderId': 'S-1', 'sequence': 1}", "DONE");

        Lab.eventually("three updates", () -> {
            runJobs();
            return booked.size() >= 3;
        });
        lab.done(last);
        assertThat(booked).containsExactly("1", "2", "3");
    }

    @Test
    void aDelayedPriceListDoesNotOverwriteANewerOne() {
        topic("price-list-changed");
        deploy("modelling.md", "priceListChanged.event", "priceListChanged.channel");
        lab.node.deployProcess(Models.definitions(
                "prices",
                startAt("wait")
                        + Manual.block("docs/modelling.md", "file: priceListChanged.bpmn")
                        + Models.flow("wait", "apply")
                        + Models.service("apply", "reprice")
                        + Models.flow("apply", "wait")));
        List<String> orders = List.of(lab.startProcess("prices", Map.of()), lab.startProcess("prices", Map.of()));

        String older = priceList("{'priceList': 'A'}");
        awaitRow(older, "LAST_ERROR_ is not null");
        String newer = priceList("{'priceList': 'B'}");
        // Waits until the newer price list has either overtaken the failing list, or queued behind it.
        awaitRow(newer, "STATE_ = 'DONE' or NEXT_ATTEMPT_ is null");
        listAFails.set(false);
        lab.inbox.messageInState(older, "DONE");
        lab.inbox.messageInState(newer, "DONE");

        assertThat(orders).map(order -> lab.variable(order, "priceList")).containsExactly("B", "B");
        lab.inbox.messageInState(priceList("{}"), "PARKED");
    }

    /**
     * Follows the advice of {@code docs/migration.md} for an application whose own Pub/Sub subscriber used to trigger
     * plain receive tasks.
     */
    @Test
    void anInstanceAtAPlainReceiveTaskGetsItsMessageAfterAMigration() {
        lab.node.deployProcess(Models.chain("plain", "<receiveTask id=\"task\"/>"));
        String order = lab.startProcess("plain", Map.of("orderId", "M-1"));
        topic("order-repriced");
        deploy("modelling.md", "orderRepriced.event", "orderRepriced.channel");
        String wait = Manual.block("docs/modelling.md", "file: orderRepriced.bpmn");
        lab.node.deployProcess(
                Models.definitions("plain", startAt("wait") + wait + book("wait", "${booked.add(priceList)}")));
        publish("order-repriced", "{'orderId': 'M-1', 'priceList': 'B'}", "WAITING");

        lab.node
                .engine
                .getProcessMigrationService()
                .createProcessInstanceMigrationBuilder()
                .migrateToProcessDefinition("plain", 2)
                .addActivityMigrationMapping(ActivityMigrationMapping.createMappingFor("task", "wait"))
                .migrate(order);

        runToEnd(order);
        assertThat(booked).containsExactly("B");
    }

    /** Deploys the gateway's recipe so that a refund leads back to the gateway too, and returns the definition's id. */
    private String deployGatewayLoop(String moreBranches) {
        String loop =
                Recipes.changed(WaitingRecipe.GATEWAY.file(), "targetRef=\"refunded\"", "targetRef='paymentOrRefund'");
        lab.node.deployProcess(Recipes.with(WaitingRecipe.resetBeforeGateway(loop, "amount", "reason"), moreBranches));
        return lab.node
                .engine
                .getRepositoryService()
                .createProcessDefinitionQuery()
                .processDefinitionKey("paymentsAndRefunds")
                .latestVersion()
                .singleResult()
                .getId();
    }

    private List<String> businessKeys() {
        return lab
                .node
                .engine
                .getRuntimeService()
                .createProcessInstanceQuery()
                .processDefinitionKey("businessKey")
                .list()
                .stream()
                .map(ProcessInstance::getBusinessKey)
                .toList();
    }

    private void refund(String body, String state) {
        lab.inbox.messageInState(onPayments("refundIssued", body), state);
    }

    private InboxTable.Row update(String event, String body, String state) {
        return lab.inbox.messageInState(lab.server.publish("updates", json(body), Map.of("eventType", event)), state);
    }

    private String priceList(String body) {
        return lab.server.publish("price-list-changed", bytes(json(body)), Map.of(), "prices");
    }

    private void awaitRow(String message, String condition) {
        String where = "MESSAGE_ID_ = '" + message + "' and (" + condition + ")";
        Lab.eventually(where, () -> !lab.inbox.rows(where).isEmpty());
    }

    private InboxTable.Row pay(String body, String state) {
        return lab.inbox.messageInState(onPayments("paymentReceived", body), state);
    }

    private String onPayments(String event, String body) {
        return lab.server.publish("payments", bytes(json(body)), Map.of("eventType", event), "payments");
    }

    private void runJobs() {
        var jobs = lab.node.engine.getManagementService();
        jobs.createJobQuery().list().forEach(job -> jobs.executeJob(job.getId()));
    }

    /** Runs jobs until the instance has ended, and returns its last activity. */
    private String runToEnd(String instance) {
        var ended = lab.node
                .engine
                .getHistoryService()
                .createHistoricProcessInstanceQuery()
                .processInstanceId(instance)
                .finished();
        Lab.eventually("the instance to end", () -> {
            runJobs();
            return ended.count() == 1;
        });
        return ended.singleResult().getEndActivityId();
    }

    private void topic(String name) {
        lab.server.createTopic(name);
        lab.server.createSubscription(name + "-sub", name, SubscriptionOptions.ordered());
    }

    private void deploy(String page, String... files) {
        for (String file : files) {
            lab.node.deployEvents(Map.of(file, Manual.block("docs/" + page, "file: " + file)));
        }
    }

    private List<HistoricProcessInstance> finished(String process) {
        return lab.node
                .engine
                .getHistoryService()
                .createHistoricProcessInstanceQuery()
                .processDefinitionKey(process)
                .finished()
                .list();
    }

    private static String startAt(String activity) {
        return "<startEvent id='start'/>" + Models.flow("start", activity);
    }

    private static String book(String after, String expression) {
        return Models.flow(after, "book") + "<serviceTask id='book' flowable:expression=\"" + expression + "\"/>";
    }

    private InboxTable.Row publish(String topic, String body, String state) {
        return lab.inbox.messageInState(lab.publish(topic, json(body)), state);
    }

    private static String json(String text) {
        return text.replace('\'', '"');
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }
}
