package io.github.flowablepubsub.delivery.correlation;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.github.flowablepubsub.inbox.InboxMessage;
import io.github.flowablepubsub.inbox.Reason;
import io.github.flowablepubsub.inbox.WaitingInstance;
import io.github.flowablepubsub.lab.InboxTable.Row;
import io.github.flowablepubsub.lab.Lab;
import io.github.flowablepubsub.lab.LogLines;
import io.github.flowablepubsub.lab.MessageOrder;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.lab.Node;
import io.github.flowablepubsub.modelcheck.ModelFinding;
import io.github.flowablepubsub.operations.MessageDraft;
import io.github.flowablepubsub.operations.PubSubInboxService;
import io.github.flowablepubsub.operations.RepairResult;
import io.github.flowablepubsub.operations.Timeline;
import io.github.flowablepubsub.server.SubscriptionOptions;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.flowable.engine.RuntimeService;
import org.flowable.engine.delegate.JavaDelegate;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks the channel options {@code correlation.messageNames} and {@code correlation.businessKey}. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class MessageNamesContract {

    private static final String NAMES = "'messageNames': {'placed': 'START', 'paid': 'Paid', 'paidCash': 'Paid',"
            + " 'declined': 'Declined', 'cancelled': 'Cancelled', 'paidByNumber': 'Paid'}";
    private static final String BY_BUSINESS_KEY = NAMES + ", 'businessKey': true";

    private final List<String> outcomes = new CopyOnWriteArrayList<>();
    private final List<String> channelDeployments = new ArrayList<>();
    private final Lab lab;
    private final RuntimeService runtime;
    private final PubSubInboxService operator;

    /** So long that the first node never sweeps. A sweep could hide a failure to wake up a waiting message. */
    private Duration sweepInterval = Duration.ofHours(1);

    private int tests;

    /** The name of the current test's topic, channel, process and start message. */
    private String name;

    MessageNamesContract(TestDatabase kind) {
        JavaDelegate setKey = execution -> setBusinessKey(execution.getProcessInstanceId(), "set-by-step");
        lab = Lab.start(
                kind.create(),
                Map.of("outcomes", outcomes, "setKey", setKey),
                settings -> settings.setSweepInterval(sweepInterval));
        runtime = lab.node.engine.getRuntimeService();
        operator = lab.node.pubsub.inbox();
        List.of("placed", "paid", "paidCash", "declined", "cancelled", "chargedBack")
                .forEach(event -> lab.node.deployEvents(Map.of(event + ".event", Models.event(event))));
        lab.node.deployEvents(Map.of("n.event", Models.event("paidByNumber").replaceFirst("string", "long")));
    }

    @BeforeEach
    void deployProcess() {
        name = "shop" + ++tests;
        outcomes.clear();
        lab.server.createTopic(name);
        lab.server.createSubscription(name, name, SubscriptionOptions.DEFAULT.withRetryPolicy(Duration.ofMillis(50)));
        lab.node.deployProcess(MessageOrder.process(name, name));
    }

    @AfterEach
    void undeployChannel() {
        channelDeployments.forEach(lab.node.events()::deleteDeployment);
        channelDeployments.clear();
    }

    @AfterAll
    void stop() {
        lab.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"afterStore", "afterCorrelation"})
    void eachEventIsDeliveredAsItsMappedBpmnMessage_evenIfItArrivesBeforeTheInstanceStarts(String ack) {
        channel(BY_BUSINESS_KEY, "{'ack': '" + ack + "'}", "");
        List<String> events = List.of("paid", "paidCash", "declined", "cancelled");
        List<String> early =
                events.stream().map(event -> publish(event, "for-" + event)).toList();

        events.forEach(event -> send("placed", "for-" + event, "DONE"));

        early.forEach(message -> lab.inbox.messageInState(message, "DONE"));
        assertThat(outcomes)
                .containsExactlyInAnyOrder(
                        "billed for-paid", "billed for-paidCash", "declined for-declined", "cancelled for-cancelled");
    }

    @Test
    void anEventBasedGatewayTakesTheBranchOfTheOlderOfTwoBufferedMessages() {
        channel(BY_BUSINESS_KEY);
        Row declined = send("declined", "raced", "WAITING");
        send("paid", "raced", "WAITING");

        start("raced");

        lab.done(declined);
        assertThat(outcomes).containsExactly("declined raced");
    }

    @Test
    void businessKeysAreComparedExactly_asText_andWithinTheProcess() {
        channel(BY_BUSINESS_KEY);
        lab.node.deployProcess(MessageOrder.process("other", "other"));
        runtime.startProcessInstanceByMessage("other", "ab-1");
        List.of("AB-1", "ab-1 ", "áb-1", "04711", "4711").forEach(this::start);

        assertThat(send("paid", "ab-1", "WAITING").error()).contains("message Paid", "as business key");
        send("paid", "ab-1 ", "DONE");
        lab.inbox.messageInState(lab.publish(name, "{\"type\": \"paidByNumber\", \"auftragId\": 4711}"), "DONE");

        assertThat(outcomes).containsExactly("billed ab-1 ", "billed 4711");
    }

    @Test
    void twoInstancesWithOneBusinessKeyParkTheMessage() {
        channel(BY_BUSINESS_KEY);
        start("twice");
        start("twice");

        assertThat(send("paid", "twice", "PARKED").reason()).isEqualTo("AMBIGUOUS");
        assertThat(outcomes).isEmpty();
    }

    @Test
    void ifBusinessKeyAndVariableAreBothConfigured_startsSetTheKeyButMessagesMatchByVariable() {
        channel(BY_BUSINESS_KEY + ", 'variable': 'number'");
        start("old");
        runtime.startProcessInstanceByMessage(name, "by-variable", Map.of("number", "old"));
        send("placed", "new", "DONE");

        send("paid", "old", "DONE");
        send("paid", "new", "DONE");

        assertThat(outcomes).containsExactly("billed by-variable", "billed new");
    }

    @Test
    void anInstanceStartedByAMessageGetsNoBusinessKeyByDefault() {
        channel(NAMES + ", 'variable': 'number'");

        send("placed", "keyless", "DONE");

        assertThat(runtime.createProcessInstanceQuery()
                        .processDefinitionKey(name)
                        .singleResult()
                        .getBusinessKey())
                .isNull();
    }

    @Test
    void anEventWithoutAMappedBpmnMessageIsParked_andARetryDeliversItOnceItIsMapped() {
        channel(BY_BUSINESS_KEY);
        start("unlisted");
        Row row = send("chargedBack", "unlisted", "PARKED");
        assertThat(Reason.withoutPayload(row.reason(), row.error()))
                .contains("Event chargedBack is not listed", "correlation.messageNames", "retry");

        channel(BY_BUSINESS_KEY.replace("{", "{'chargedBack': 'Cancelled', "));
        operator.retry(seen(row), "operator");

        lab.done(row);
        assertThat(outcomes).containsExactly("cancelled unlisted");
    }

    @Test
    void aValueThatCannotBeABusinessKeyIsParked_andStartsNothing() {
        channel(BY_BUSINESS_KEY);

        assertThat(send("placed", "x".repeat(256), "PARKED").error()).contains("256 characters, at most 255");
        assertThat(send("paid", "x".repeat(5000), "PARKED").error()).contains("5000 characters, at most 255");
        assertThat(send("placed", "a\\u0000b", "PARKED").reason()).isEqualTo("UNREADABLE");
        assertThat(send("placed", " ", "PARKED").reason()).isEqualTo("NO_CORRELATION_VALUE");
        assertThat(runtime.createProcessInstanceQuery()
                        .processDefinitionKey(name)
                        .count())
                .isZero();
    }

    @Test
    void aStartEventWithoutACorrelationParameterIsParked_insteadOfStartingWithoutBusinessKey() {
        lab.node.deployEvents(Map.of("k.event", Models.event("keyless").replace("true", "false")));
        channel("'messageNames': {'keyless': 'START'}, 'businessKey': true");

        String message = publish("keyless", "forgotten");

        assertThat(lab.inbox.messageInState(message, "PARKED").error())
                .contains("no correlation parameter to use as business key");
    }

    @Test
    void aMessageWithAnEmojiInItsBusinessKeyIsParkedOnlyOnMySqlAndMariaDb() {
        channel(BY_BUSINESS_KEY);
        boolean mySql = lab.node
                .engine
                .getProcessEngineConfiguration()
                .getDatabaseType()
                .equals("mysql");

        assertThat(send("placed", "📦", mySql ? "PARKED" : "DONE").reason()).isEqualTo(mySql ? "UNREADABLE" : null);
    }

    @Test
    @Tag("no-missed-wake-up")
    void anEarlyMessageWithABusinessKeyOfMaximumLengthIsDeliveredOnceItsInstanceWaits() {
        channel(BY_BUSINESS_KEY);
        String key = "é".repeat(255);
        Row early = send("paid", key, "WAITING");

        send("placed", key, "DONE");

        lab.done(early);
        assertThat(outcomes).containsExactly("billed " + key);
    }

    @Test
    @Tag("no-missed-wake-up")
    void aBufferedMessageIsDeliveredToAnInstanceWhoseServiceTaskSetsTheMatchingBusinessKey() {
        lab.node.deployProcess(Models.withMessage(
                        name,
                        Models.chainOf(
                                Models.service("set", "setKey"), Models.catchMessage("wait"), Models.userTask("next")))
                .replace(Models.MESSAGE, "Paid"));
        channel("'messageNames': {'paid': 'Paid'}, 'businessKey': true");
        Row early = send("paid", "set-by-step", "WAITING");

        String instance = lab.startProcess(name, Map.of());

        lab.done(early);
        assertThat(lab.tasks(instance)).isOne();
    }

    @Test
    @Tag("no-missed-wake-up")
    void activatingASuspendedInstanceDeliversItsBufferedMessage() {
        channel(BY_BUSINESS_KEY);
        String instance = start("suspended");
        runtime.suspendProcessInstanceById(instance);
        Row row = send("paid", "suspended", "WAITING");

        runtime.activateProcessInstanceById(instance);

        lab.done(row);
        assertThat(outcomes).containsExactly("billed suspended");
    }

    /**
     * Changing a business key by SQL notifies no listener. That simulates a node that crashes after a commit, before it
     * can wake up the waiting message.
     */
    @Test
    @Tag("no-missed-wake-up")
    void thePeriodicScanDeliversBufferedMessagesToWaitingInstancesWhoseBusinessKeyHasChanged() {
        channel(BY_BUSINESS_KEY);
        String keyless = start(null);
        start("before-crash");
        Row late = send("paid", "late-key", "WAITING");
        Row lost = send("declined", "crashed", "WAITING");

        setBusinessKey(keyless, "late-key");
        lab.database.update(
                "update ACT_RU_EXECUTION set BUSINESS_KEY_ = 'crashed' where BUSINESS_KEY_ = 'before-crash'");

        withSweep(() -> List.of(late, lost).forEach(lab::done));
        assertThat(outcomes).containsExactlyInAnyOrder("billed late-key", "declined crashed");
    }

    @Test
    void aBusinessKeyMatchesOnlyWithinTheMessagesTenant() {
        for (String tenant : List.of("north", "south")) {
            lab.node
                    .engine
                    .getRepositoryService()
                    .createDeployment()
                    .tenantId(tenant)
                    .addString("p.bpmn", MessageOrder.process(name, name))
                    .deploy();
            lab.node
                    .events()
                    .createDeployment()
                    .tenantId(tenant)
                    .addEventDefinition("a.event", Models.event("placed"))
                    .addEventDefinition("b.event", Models.event("paid"))
                    .deploy();
        }
        channel(BY_BUSINESS_KEY, "{}", ", 'tenantIdAttribute': 'tenant'");
        sendFor("north", "placed", "DONE");
        Row early = sendFor("south", "paid", "WAITING");

        sendFor("south", "placed", "DONE");

        lab.done(early);
        assertThat(outcomes).containsExactly("billed shared");
        assertThat(runtime.createProcessInstanceQuery()
                        .processInstanceBusinessKey("shared")
                        .singleResult()
                        .getTenantId())
                .isEqualTo("north");
    }

    @Test
    void aSearchByBusinessKeyShowsTheNamesOfAwaitedAndReceivedBpmnMessages() {
        channel(BY_BUSINESS_KEY);
        send("placed", "Order-77", "DONE");
        Row mistyped = send("declined", "order-77", "WAITING");

        assertThat(operator.search("Order-77").waiting())
                .extracting(WaitingInstance::event, WaitingInstance::correlationKey, WaitingInstance::channel)
                .containsExactlyInAnyOrder(
                        tuple("Paid", "Order-77", name),
                        tuple("Declined", "Order-77", name),
                        tuple("Cancelled", "Order-77", name));
        assertThat(operator.waiting(100).instances())
                .extracting(WaitingInstance::event)
                .containsExactlyInAnyOrder("Paid", "Declined");
        assertThat(operator.similar(mistyped.id()))
                .extracting(WaitingInstance::event)
                .containsExactly("Declined");

        send("declined", "Order-77", "DONE");
        assertThat(operator.search("Order-77").entries())
                .filteredOn(Timeline.Received.class::isInstance)
                .map(entry -> ((Timeline.Received) entry).messageName())
                .containsExactly(name, "Declined");
    }

    @Test
    void anEventsExpectWithinOptionMarksOnlyWaitsForItsMappedBpmnMessageAsOverdue() {
        try (LogLines log = new LogLines()) {
            channel(BY_BUSINESS_KEY, "{'events': {'paidCash': {'expectWithin': 'PT1S'}}}", "");
            withSweep(() -> {
                String instance = start("unpaid");
                Lab.eventually("the alert", () -> log.all().stream()
                        .anyMatch(line -> line.contains(instance) && line.contains("Paid")));
            });
        }
        assertThat(operator.overdue(100).instances())
                .extracting(WaitingInstance::event, WaitingInstance::correlationKey)
                .containsExactly(tuple("Paid", "unpaid"));
    }

    @Test
    void aManuallyEnteredMessageArrivesAsTheBpmnMessageThatTheChosenActivityExpects() {
        channel(BY_BUSINESS_KEY);
        for (String message : List.of("Paid", "Declined", "Cancelled")) {
            start("enter-" + message);
            MessageDraft draft = draft("enter-" + message, message);
            assertThat(enter(draft, draft.body())).isInstanceOf(RepairResult.Done.class);
            lab.inbox.messageInState(InboxMessage.ENTERED + draft.id(), "DONE");
        }
        assertThat(outcomes)
                .containsExactly("billed enter-Paid", "declined enter-Declined", "cancelled enter-Cancelled");
    }

    @Test
    void enteringAMessageIsRefusedIfTheChosenActivityExpectsAnotherBpmnMessage() {
        channel(BY_BUSINESS_KEY);
        start("swapped");

        assertThat(enter(draft("swapped", "Declined"), body("paid", "swapped")))
                .isInstanceOf(RepairResult.Refused.class);
        assertThat(lab.inbox.rows("CORRELATION_KEY_ = 'swapped'")).isEmpty();
    }

    @Test
    void anOperatorCannotEnterAMessageWhileAnEventMappedToTheSameBpmnMessageIsParked() {
        channel(BY_BUSINESS_KEY, "{'buffer': {'timeToLive': 'PT0S'}, 'deduplication': {'key': 'correlationKey'}}", "");
        send("paidCash", "arrived", "PARKED");
        start("arrived");
        MessageDraft draft = draft("arrived", "Paid");

        assertThat(draft.event()).isEqualTo("paid");
        assertThat(draft.ifRealMessageComes()).contains("as event paid,");
        assertThat(enter(draft, draft.body())).asString().contains("has already arrived");
    }

    @Test
    void anEditedMessageIsParkedIfAnOperatorAlreadyEnteredTheSameBpmnMessage() {
        channel(BY_BUSINESS_KEY);
        start("replaced");
        Row real = send("paidCash", "", "PARKED");
        MessageDraft draft = draft("replaced", "Paid");
        enter(draft, draft.body());
        lab.inbox.messageInState(InboxMessage.ENTERED + draft.id(), "DONE");

        operator.editAndRetry(seen(real), body("paidCash", "replaced").getBytes(UTF_8), Map.of(), "operator", "key");

        assertThat(operator.get(real.id()).orElseThrow().reason()).isEqualTo("DUPLICATE_CONFLICT");
    }

    @Test
    void mappingAllDetectedEventsToOneBpmnMessageIsAnError_unlessAFilterLeavesOneEvent() {
        String oneName = "'messageName': 'Paid', 'businessKey': true";
        String entry = "INEFFECTIVE_OPTION:" + name + "/correlation.messageName";
        channel(oneName, "{}", ", 'eventFilter': [{'path': '/type', 'in': ['paid']}]");
        assertThat(operator.checkModels()).extracting(ModelFinding::ignoreEntry).doesNotContain(entry);

        channel(oneName);
        assertThat(operator.checkModels()).extracting(ModelFinding::ignoreEntry).contains(entry);
    }

    private void channel(String correlation) {
        channel(correlation, "{}", "");
    }

    private void channel(String correlation, String policy, String more) {
        String section = ", 'correlation': {'processDefinitionKey': '%s', %s}"
                .formatted(name, correlation.replace("START", name));
        String file = Models.channel(name, name, policy, "{'jsonField': 'type'}", section + more);
        channelDeployments.add(lab.node
                .events()
                .createDeployment()
                .addChannelDefinition(name + ".channel", file.replace('\'', '"'))
                .deploy()
                .getId());
    }

    private void withSweep(Runnable checks) {
        sweepInterval = Duration.ofMillis(100);
        Node sweeping = lab.anotherNode();
        try (sweeping) {
            checks.run();
        }
    }

    private String start(String businessKey) {
        return runtime.startProcessInstanceByMessage(name, businessKey).getId();
    }

    private void setBusinessKey(String instance, String key) {
        runtime.updateBusinessKey(instance, key);
    }

    private static String body(String event, String key) {
        return "{\"type\": \"%s\", \"auftragId\": \"%s\"}".formatted(event, key);
    }

    private String publish(String event, String key) {
        return lab.publish(name, body(event, key));
    }

    private Row send(String event, String key, String state) {
        return lab.inbox.messageInState(publish(event, key), state);
    }

    private Row sendFor(String tenant, String event, String state) {
        return lab.inbox.messageInState(
                lab.server.publish(name, body(event, "shared").getBytes(UTF_8), Map.of("tenant", tenant), ""), state);
    }

    private InboxMessage.Seen seen(Row row) {
        return operator.get(row.id()).orElseThrow().seen();
    }

    private MessageDraft draft(String key, String message) {
        Lab.eventually("the channel", () -> !operator.search(key).waiting().isEmpty());
        WaitingInstance wait = operator.search(key).waiting().stream()
                .filter(each -> each.event().equals(message))
                .findFirst()
                .orElseThrow();
        return operator.draft(wait.instance(), wait.subscription(), null, Map.of())
                .orElseThrow();
    }

    private RepairResult enter(MessageDraft draft, String body) {
        return operator.enter(
                draft.channel(), draft.id(), body.getBytes(UTF_8), draft.attributes(), "operator", "confirmed");
    }
}
