package io.github.flowablepubsub.delivery.correlation;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.flowablepubsub.inbox.ChannelId;
import io.github.flowablepubsub.inbox.InboxMessage;
import io.github.flowablepubsub.lab.ChannelCleanup;
import io.github.flowablepubsub.lab.InboxTable.Row;
import io.github.flowablepubsub.lab.Lab;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.lab.Node;
import io.github.flowablepubsub.operations.MessageDraft;
import io.github.flowablepubsub.operations.PubSubInboxService;
import io.github.flowablepubsub.operations.RepairResult;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.flowable.engine.delegate.JavaDelegate;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests messages whose receiver reads a field that the event lacks, or takes any order's message. Each test has one name
 * for its channel, event and process.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("extended")
class ModelMismatchTest {

    private static final String BY_ORDER = "<flowable:eventCorrelationParameter name='orderId' value='${orderId}'/>";
    private static final String BOOK = Models.service("book", "book");
    private static final String BOTH_NAMES = ", 'mapping': {'fields': {'amount': ['/total', '/amount']}}";

    private final List<String> booked = new CopyOnWriteArrayList<>();
    private final JavaDelegate book =
            execution -> booked.add(execution.getVariable("orderId") + " " + execution.getVariable("paid"));
    private final Lab lab = Lab.start(
            TestDatabase.H2.create(),
            Map.of("book", book),
            settings -> settings.setModelCheckIgnore(List.of(
                    "UNKNOWN_FIELD:ignoredError/wait",
                    "UNKNOWN_FIELD:ignoredHint/wait.note",
                    "MISSING_CORRELATION:collector/wait")));
    private final PubSubInboxService inbox = lab.node.pubsub.inbox();

    @RegisterExtension
    final ChannelCleanup cleanup = new ChannelCleanup(() -> lab);

    @BeforeEach
    void forgetBookings() {
        booked.clear();
    }

    @AfterAll
    void stop() {
        lab.close();
    }

    @Test
    void paymentsAreParkedIfTheirFieldIsRenamedWhileOrdersWait_andARetryBooksThemAfterTheFix() {
        deploy("renamed", "{}", BY_ORDER + reads("amount"));
        List<String> orders = IntStream.range(0, 10).mapToObj(i -> "A" + i).toList();
        orders.forEach(order -> start("renamed", order));
        deployEvent("renamed", "total");
        deployProcess("renamed", BY_ORDER + reads("total"));
        start("renamed", "new");

        List<Row> parked = orders.stream()
                .map(order -> parked("UNKNOWN_FIELD", pay("renamed", order, "total")))
                .toList();
        done(pay("renamed", "new", "total"));
        assertThat(booked).containsExactly("new 30");
        assertThat(parked.get(0).error())
                .contains("wait", "process renamed", "field amount", "UNKNOWN_FIELD:renamed/wait.amount");
        assertThat(inbox.explain(parked.get(0).id())).anyMatch(line -> line.contains("Add the field to the event"));

        deployEvent("renamed", "total", "amount");
        deployChannel("renamed", "{}", BOTH_NAMES);
        parked.forEach(row -> done(retry(row)));
        assertThat(booked.subList(1, booked.size()))
                .containsExactlyElementsOf(
                        orders.stream().map(order -> order + " 30").toList());
    }

    @Test
    void anEarlyPaymentIsParkedIfItsOrderReadsAMisspeltField() {
        deploy("misspelt", "{}", BY_ORDER + reads("amuont"));
        String payment = pay("misspelt", "A", "amount");
        lab.inbox.messageInState(payment, "WAITING");
        start("misspelt", "A");
        Row row = parked("UNKNOWN_FIELD", payment);
        parked("UNKNOWN_FIELD", retry(row));

        deployEvent("misspelt", "amount", "amuont");
        deployChannel("misspelt", "{}", ", 'mapping': {'fields': {'amuont': '/amount'}}");
        done(retry(row));
        assertThat(booked).containsExactly("A 30");
    }

    @Test
    void aStartEventThatReadsAnUnknownFieldStartsNothing() {
        deploy("starting", "{}", BY_ORDER);
        deployStart("starting", "amuont");
        Row row = parked("UNKNOWN_FIELD", pay("starting", "A", "amount"));

        deployStart("starting", "amount");
        done(retry(row));
        assertThat(booked).containsExactly("A 30");
    }

    @Test
    void aBoundaryEventThatReadsAnUnknownFieldIsNotTriggered() {
        deploy("boundary", "{}", BY_ORDER);
        lab.node.deployProcess(Models.definitions(
                "boundary",
                Models.chainOf(Models.userTask("pack")) + "<boundaryEvent id='paid' attachedToRef='pack'>"
                        + receives("boundary", BY_ORDER + reads("total")) + "</boundaryEvent>" + BOOK
                        + Models.flow("paid", "book")));
        start("boundary", "A");
        Row row = parked("UNKNOWN_FIELD", pay("boundary", "A", "total"));

        deployEvent("boundary", "total");
        done(retry(row));
        assertThat(booked).containsExactly("A 30");
    }

    @Test
    void aBroadcastReachesNobodyWhileOneReceiverReadsAnUnknownField() {
        deploy("partly", "{'cardinality': 'all'}", reads("amount"));
        start("partly", "A");
        deployProcess("partly", reads("total"));
        start("partly", "B");
        Row row = parked("UNKNOWN_FIELD", publish("partly", "{'orderId': 'X', 'amount': 30, 'total': 35}"));
        assertThat(booked).isEmpty();

        deployEvent("partly", "amount", "total");
        done(retry(row));
        assertThat(booked).containsExactlyInAnyOrder("A 30", "B 35");
    }

    @Test
    void aFieldThatAnotherNodeHasJustAddedIsKnown() {
        deploy("added", "{}", BY_ORDER + reads("amount"));
        try (Node other = Node.start(
                lab.database,
                Node.settings(lab.server.endpoint())
                        .setRelayEnabled(false)
                        .setSubscriberEnabled(false)
                        .setSweepInterval(Duration.ofHours(1)))) {
            for (int release = 0; release < 3; release++) {
                String field = "total" + release;
                String payment = pay("added", "A" + release, field);
                lab.inbox.messageInState(payment, "WAITING"); // the node has now cached the old event
                other.deployEvents(Map.of("added.event", event("added", field)));
                deployProcess("added", BY_ORDER + reads(field));
                start("added", "A" + release);
                done(payment);
            }
        }
        assertThat(booked).containsExactly("A0 30", "A1 30", "A2 30");
    }

    @Test
    void aDeclaredFieldMayBeAbsent() {
        deploy("optional", "{}", BY_ORDER + reads("amount"));
        start("optional", "A");
        done(publish("optional", "{'orderId': 'A'}"));
        assertThat(booked).containsExactly("A null");
    }

    @Test
    void aFullPayloadFieldIsKnown() {
        deploy("whole", "{}", BY_ORDER + reads("body"));
        lab.node.deployEvents(Map.of(
                "whole.event", event("whole", "body").replace("\"integer\"", "\"json\", \"isFullPayload\": true")));
        start("whole", "A");
        done(pay("whole", "A", "amount"));
        assertThat(booked).singleElement().asString().contains("\"amount\":30");
    }

    @ParameterizedTest
    @ValueSource(strings = {"ignoredError", "ignoredHint"})
    void anIgnoredUnknownFieldParksNothing(String name) {
        deploy(name, "{}", BY_ORDER + reads("amount") + "<flowable:eventOutParameter source='note' target='note'/>");
        start(name, "A");
        done(pay(name, "A", "amount"));
        assertThat(booked).containsExactly("A 30");
    }

    @Test
    void anIgnoredHintCoversOnlyItsField() {
        deploy("another", "{}", BY_ORDER);
        lab.node.deployProcess(process("ignoredHint", "another", BY_ORDER + reads("note") + reads("amuont")));
        start("ignoredHint", "B");
        assertThat(parked("UNKNOWN_FIELD", pay("another", "B", "amount")).error())
                .contains("amuont")
                .doesNotContain("note");
    }

    @Test
    void eachTenantsOwnEventDecides() {
        createChannel("tenants", "{}", ", 'channelEventTenantIdDetection': {'jsonPointerExpression': '/tenant'}");
        Map.of("north", "amount", "south", "total").forEach((tenant, field) -> {
            deployForTenant(tenant, "tenants.event", event("tenants", field));
            deployForTenant(tenant, "tenants.bpmn", process("tenants", "tenants", BY_ORDER + reads("amount")));
            lab.node
                    .engine
                    .getRuntimeService()
                    .startProcessInstanceByKeyAndTenantId("tenants", Map.of("orderId", tenant), tenant);
        });
        done(publish("tenants", "{'tenant': 'north', 'orderId': 'north', 'amount': 30}"));
        Row row = parked("UNKNOWN_FIELD", publish("tenants", "{'tenant': 'south', 'orderId': 'south', 'amount': 35}"));

        deployForTenant("south", "tenants.event", event("tenants", "amount"));
        done(retry(row));
        assertThat(booked).containsExactly("north 30", "south 35");
    }

    @Test
    void aPlainBpmnMessageNeedsNoCorrelationParameterInTheModel() {
        lab.messageChannel("plain", "plain", "{}").deployMessageReceiver("plain");
        String order = lab.startOrder("plain", "A");
        lab.complete("plain", "A", "DONE");
        assertThat(lab.variable(order, "completedItems")).isEqualTo(7);
    }

    @Test
    void withAfterCorrelationAMessageForAnUnknownFieldIsNackedUntilTheFix() {
        deploy("direct", "{'ack': 'afterCorrelation'}", BY_ORDER + reads("total"));
        start("direct", "A");
        String payment = pay("direct", "A", "total");
        Lab.eventually("a nack", () -> lab.server.stats("direct").nacks() > 0);
        assertThat(booked).isEmpty();

        deployEvent("direct", "total");
        done(payment);
        assertThat(booked).containsExactly("A 30");
    }

    @Test
    void anOperatorCanNeitherEnterNorDeliverAMessageForAnUnknownField() {
        deploy("manual", "{}", BY_ORDER + reads("total"));
        String order = start("manual", "A");
        MessageDraft draft = draft("manual", order);
        assertThat(inbox.preview(draft.channel(), draft.id(), draft.body().getBytes(UTF_8), draft.attributes())
                        .problem())
                .contains("would be parked as UNKNOWN_FIELD", "field total");
        assertThat(enter(draft)).isInstanceOf(RepairResult.Refused.class);

        Row row = parked("UNKNOWN_FIELD", pay("manual", "A", "total"));
        assertThat(deliver(row, order)).asString().contains("Refused", "field total");
        assertThat(booked).isEmpty();

        deployEvent("manual", "total");
        assertThat(deliver(row, order)).isInstanceOf(RepairResult.Done.class);
        assertThat(booked).containsExactly("A 30");
    }

    @Test
    void strangersPaymentsAreParkedAtAWaitWithoutCorrelation_untilTheirOwnOrdersWait() {
        deploy("anyone", "{}", reads("amount"));
        String order = start("anyone", "A");
        List<String> strangers = IntStream.range(0, 10).mapToObj(i -> "S" + i).toList();
        List<Row> parked = strangers.stream()
                .map(stranger -> parked("MISSING_CORRELATION", pay("anyone", stranger, "amount")))
                .toList();
        Row own = parked("MISSING_CORRELATION", pay("anyone", "A", "amount"));
        assertThat(booked).isEmpty();
        assertThat(own.error()).contains("orderId", order, "MISSING_CORRELATION:anyone/wait");

        deployProcess("anyone", BY_ORDER + reads("amount"));
        strangers.forEach(stranger -> start("anyone", stranger));
        parked.forEach(row -> done(retry(row)));
        assertThat(inbox.candidates(own.id())).hasSize(1);
        assertThat(deliver(own, order)).isInstanceOf(RepairResult.Done.class);

        assertThat(booked).hasSize(11).doesNotHaveDuplicates().contains("A 30").allMatch(each -> each.endsWith(" 30"));
    }

    @Test
    void anOperatorsChoiceOverrulesAMissingCorrelation_butARetryDoesNot() {
        deploy("overruled", "{}", reads("amount"));
        String order = start("overruled", "A");
        Row row = parked("MISSING_CORRELATION", pay("overruled", "A", "amount"));

        parked("MISSING_CORRELATION", retry(row));
        assertThat(booked).isEmpty();

        assertThat(deliver(row, order)).isInstanceOf(RepairResult.Done.class);
        assertThat(booked).containsExactly("A 30");
    }

    @Test
    void aWaitByAConstantAloneTakesNoStrangersPayment() {
        deploy("constant", "{}", "<flowable:eventCorrelationParameter name='amount' value='30'/>" + reads("amount"));
        lab.node.deployEvents(Map.of(
                "constant.event",
                event("constant", "amount").replace("\"integer\"", "\"integer\", \"correlationParameter\": true")));
        start("constant", "A");
        assertThat(parked("MISSING_CORRELATION", pay("constant", "S", "amount")).error())
                .contains("orderId");
        assertThat(booked).isEmpty();
    }

    @Test
    void aMessageThatIsEnteredForAWaitWithoutCorrelationIsDelivered() {
        deploy("entered", "{}", reads("amount"));
        MessageDraft draft = draft("entered", start("entered", "A"));
        assertThat(inbox.preview(draft.channel(), draft.body().getBytes(UTF_8), draft.attributes())
                        .problem())
                .as("a published message")
                .contains("would be parked as MISSING_CORRELATION");

        assertThat(enter(draft)).isInstanceOf(RepairResult.Done.class);
        done(InboxMessage.ENTERED + draft.id());
        assertThat(booked).containsExactly("A 30");
    }

    @Test
    void aWaitNeedsNoCorrelationIfTheFindingIsIgnored() {
        deploy("collector", "{}", reads("amount"));
        start("collector", "A");
        done(pay("collector", "S", "amount"));
        assertThat(booked).containsExactly("A 30");
    }

    @Test
    void aWaitNeedsNoCorrelationIfItsEventHasNone() {
        deploy("keyless", "{}", reads("amount"));
        lab.node.deployEvents(Map.of("keyless.event", event("keyless", "amount").replace("true", "false")));
        start("keyless", "A");
        done(pay("keyless", "S", "amount"));
        assertThat(booked).containsExactly("A 30");
    }

    @Test
    void aWaitNeedsNoCorrelationForABroadcast() {
        deploy("news", "{'events': {'news': {'cardinality': 'all'}}}", reads("amount"));
        start("news", "A");
        start("news", "B");
        done(pay("news", "S", "amount"));
        assertThat(booked).containsExactlyInAnyOrder("A 30", "B 30");
    }

    /** Deploys a channel, an event with the field {@code amount}, and a process that waits with these parameters. */
    private void deploy(String name, String policy, String parameters) {
        deployEvent(name, "amount");
        createChannel(name, policy, "");
        deployProcess(name, parameters);
    }

    private void createChannel(String name, String policy, String more) {
        lab.server.createSubscription(name, lab.server.createTopic(name));
        deployChannel(name, policy, more);
    }

    private void deployChannel(String name, String policy, String more) {
        String channel = Models.channel(name, name, policy, "{'fixedValue': '" + name + "'}", more);
        lab.node.redeployEvents(Map.of(name + ".channel", channel.replace('\'', '"')));
    }

    private void deployEvent(String name, String... fields) {
        lab.node.deployEvents(Map.of(name + ".event", event(name, fields)));
    }

    static String event(String name, String... fields) {
        StringBuilder payload =
                new StringBuilder("{'name': 'orderId', 'type': 'string', 'correlationParameter': true}");
        List.of(fields).forEach(field -> payload.append(", {'name': '" + field + "', 'type': 'integer'}"));
        return ("{'key': '" + name + "', 'payload': [" + payload + "]}").replace('\'', '"');
    }

    private void deployProcess(String name, String parameters) {
        lab.node.deployProcess(process(name, name, parameters));
    }

    private static String process(String name, String event, String parameters) {
        return Models.chain(name, "<receiveTask id=\"wait\">" + receives(event, parameters) + "</receiveTask>", BOOK);
    }

    private void deployStart(String name, String field) {
        String parameters = "<flowable:eventOutParameter source='orderId' target='orderId'/>" + reads(field);
        lab.node.deployProcess(Models.definitions(
                name,
                "<startEvent id='start'>" + receives(name, parameters) + "</startEvent>" + BOOK
                        + Models.flow("start", "book")));
    }

    private void deployForTenant(String tenant, String file, String content) {
        lab.node
                .engine
                .getRepositoryService()
                .createDeployment()
                .tenantId(tenant)
                .addString(file, content)
                .deploy();
    }

    static String receives(String event, String parameters) {
        return "<extensionElements><flowable:eventType>" + event + "</flowable:eventType>" + parameters
                + "</extensionElements>";
    }

    static String reads(String field) {
        return "<flowable:eventOutParameter source='" + field + "' target='paid'/>";
    }

    private String start(String process, String order) {
        return lab.startProcess(process, Map.of("orderId", order));
    }

    private String pay(String topic, String order, String field) {
        return publish(topic, "{'orderId': '" + order + "', '" + field + "': 30}");
    }

    private String publish(String topic, String body) {
        return lab.publish(topic, body.replace('\'', '"'));
    }

    private Row parked(String reason, String messageId) {
        Row row = settled(messageId);
        assertThat(row.state() + " " + row.reason()).as("%s", row).isEqualTo("PARKED " + reason);
        return row;
    }

    private void done(String messageId) {
        Row row = settled(messageId);
        assertThat(row.state()).as("%s", row).isEqualTo("DONE");
    }

    private Row settled(String messageId) {
        String settled = "MESSAGE_ID_ = '" + messageId + "' and STATE_ in ('DONE', 'PARKED')";
        Lab.eventually("delivered or parked", () -> !lab.inbox.rows(settled).isEmpty());
        return lab.inbox.rows(settled).get(0);
    }

    private String retry(Row row) {
        assertThat(inbox.retry(inbox.get(row.id()).orElseThrow().seen(), "operator"))
                .isInstanceOf(RepairResult.Done.class);
        return row.messageId();
    }

    private RepairResult deliver(Row row, String instance) {
        return inbox.deliver(inbox.get(row.id()).orElseThrow().seen(), instance, "operator");
    }

    private MessageDraft draft(String channel, String instance) {
        String wait = inbox.search(instance).waiting().get(0).subscription();
        return inbox.draft(instance, wait, new ChannelId(channel, ""), Map.of("orderId", "A", "amount", "30"))
                .orElseThrow();
    }

    private RepairResult enter(MessageDraft draft) {
        return inbox.enter(
                draft.channel(), draft.id(), draft.body().getBytes(UTF_8), draft.attributes(), "operator", "by phone");
    }
}
