package io.github.flowablepubsub.delivery.correlation;

import static io.github.flowablepubsub.lab.Lab.eventually;
import static io.github.flowablepubsub.lab.Models.flow;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.flowablepubsub.inbox.ChannelId;
import io.github.flowablepubsub.inbox.ChannelPause;
import io.github.flowablepubsub.inbox.InboxFilter;
import io.github.flowablepubsub.inbox.InboxMessage;
import io.github.flowablepubsub.inbox.Reason;
import io.github.flowablepubsub.lab.ChannelCleanup;
import io.github.flowablepubsub.lab.InboxTable.Row;
import io.github.flowablepubsub.lab.Lab;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.lab.StatementHook;
import io.github.flowablepubsub.operations.InboxBulk;
import io.github.flowablepubsub.operations.PubSubInboxService;
import io.github.flowablepubsub.operations.RepairResult;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.flowable.engine.RuntimeService;
import org.flowable.engine.TaskService;
import org.flowable.engine.delegate.JavaDelegate;
import org.flowable.engine.impl.cfg.ProcessEngineConfigurationImpl;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Checks what becomes of a buffered message when its key is used again by a new instance. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class LeftoverContract {

    private static final String BY_TYPE = "{\"jsonField\": \"type\"}";
    private static final String BOOK = Models.service("book", "book");

    /** The instance of each booking. */
    private final List<String> booked = new CopyOnWriteArrayList<>();

    private final StatementHook statements = new StatementHook();
    private final Lab lab;
    private final RuntimeService runtime;
    private final PubSubInboxService operator;

    @RegisterExtension
    final ChannelCleanup cleanup;

    private int tests;

    /** The name of the current test's topic, channel and process, and its customer's key. */
    private String name;

    LeftoverContract(TestDatabase kind) {
        JavaDelegate book = execution -> booked.add(execution.getProcessInstanceId());
        lab = Lab.start(kind, Map.of("book", book));
        cleanup = new ChannelCleanup(() -> lab);
        runtime = lab.node.engine.getRuntimeService();
        operator = lab.node.pubsub.inbox();
        ((ProcessEngineConfigurationImpl) lab.node.engine.getProcessEngineConfiguration())
                .getSqlSessionFactory()
                .getConfiguration()
                .addInterceptor(statements);
        lab.node.deployEvents(Map.of("p.event", Models.event("paid"), "c.event", Models.event("cancelled")));
    }

    @BeforeEach
    void nextCustomer() {
        name = "plan" + ++tests;
        booked.clear();
    }

    @AfterEach
    void endFaults() {
        statements.end();
    }

    @AfterAll
    void close() {
        lab.close();
    }

    @Test
    void aSecondPaymentIsParkedWhenTheCustomerReturnsAndARetryBooksIt() {
        deployPlan("{}");
        String first = paidPlan();
        Row second = publish("paid", "WAITING");

        String next = lab.startOrder(name, name);

        Row parked = leftover(second);
        assertThat(booked).containsExactly(first);
        assertThat(parked.error()).contains(first, next, "policy.parking.onLeftover", "event paid");
        assertThat(operator.diagnose(parked.id()).orElseThrow().nextStep())
                .contains("Discard it", "A retry delivers it")
                .doesNotContainIgnoringCase("fix");

        assertThat(operator.retry(seen(parked), "anna")).isInstanceOf(RepairResult.Done.class);
        lab.done(parked);
        assertThat(booked).containsExactly(first, next);
    }

    @Test
    void anOperatorsChoiceOfTheReceiverBooksALeftover() {
        deployPlan("{}");
        String first = paidPlan();
        // An equal body would be refused as a copy.
        Row second = lab.inbox.messageInState(lab.publish(name, body("paid").replace("}", ", \"n\": 2}")), "WAITING");
        String next = lab.startOrder(name, name);

        assertThat(operator.deliver(seen(leftover(second)), next, "anna")).isInstanceOf(RepairResult.Done.class);
        assertThat(booked).containsExactly(first, next);
    }

    @Test
    void afterADiscardTheNewInstanceBooksItsOwnPaymentOnce() {
        deployPlan("{}");
        String first = paidPlan();
        Row second = publish("paid", "WAITING");
        String next = lab.startOrder(name, name);

        operator.discard(seen(leftover(second)), "anna", "It paid the old plan twice");
        publish("paid", "DONE");

        assertThat(booked).containsExactly(first, next);
    }

    @Test
    void aRetriedLeftoverWaitsForTheNewInstanceIfThatIsBusyElsewhere() {
        lab.channel(name, "{}", BY_TYPE);
        lab.node.deployProcess(Models.definitions(
                name,
                Models.chainOf(Models.catchEvent("wait", "paid"), BOOK, Models.userTask("check"))
                        .replace(flow("check", "end"), flow("check", "wait"))));
        String first = paidPlan();
        Row second = publish("paid", "WAITING");
        runtime.deleteProcessInstance(first, "cancelled");
        String next = lab.startOrder(name, name);
        leftover(second);
        // With an equal body, this would be a copy of the leftover.
        lab.inbox.messageInState(lab.publish(name, body("paid").replace("}", ", \"month\": 2}")), "DONE");

        operator.retry(seen(second), "anna");
        lab.inbox.messageInState(second.messageId(), "WAITING");
        completeTask(next);

        lab.done(second);
        assertThat(booked).containsExactly(first, next, next);
    }

    @Test
    void aSecondCancellationDoesNotCancelTheNextSignUp() {
        deploySignUp(Models.event("signedUp" + name), "cancelled");
        publish("signedUp" + name, "DONE");
        publish("cancelled", "DONE");
        Row second = publish("cancelled", "WAITING");

        publish("signedUp" + name, "DONE");

        leftover(second);
        assertThat(booked).hasSize(1);
        assertThat(running()).isOne();
    }

    @Test
    void aLatePaymentIsParkedIfTheEarlierInstanceGotOnlyAnotherEvent() {
        lab.channel(name, "{}", BY_TYPE);
        String boundary = "<boundaryEvent id=\"cancel\" attachedToRef=\"wait\">%s</boundaryEvent>"
                .formatted(Models.eventOf("cancelled"));
        String wait = "<receiveTask id=\"wait\">%s</receiveTask>".formatted(Models.eventOf("paid"));
        lab.node.deployProcess(Models.definitions(name, Models.chainOf(wait, BOOK) + boundary + flow("cancel", "end")));
        lab.startOrder(name, name);
        publish("cancelled", "DONE");
        Row late = publish("paid", "WAITING");

        lab.startOrder(name, name);

        leftover(late);
        assertThat(booked).isEmpty();
    }

    /** More than the rows that one check reads, so the last ones can't see the earlier delivery. */
    @Test
    void everyHeldBackLeftoverIsParked() {
        deployPlan("{}");
        String first = paidPlan();
        IntStream.range(0, 120).forEach(i -> lab.publish(name, body("paid")));
        eventually("all wait", () -> rows("STATE_ = 'WAITING'").size() == 120);

        lab.startOrder(name, name);

        eventually("all are parked", () -> rows("REASON_ = 'LEFTOVER'").size() == 120 || booked.size() > 1);
        assertThat(booked).containsExactly(first);
    }

    @Test
    void aLeftoverIsParkedEvenIfItBeganToWaitAnewAfterTheNewInstanceBegan() {
        lab.channel(name, "{}", BY_TYPE);
        lab.node.deployProcess(Models.chain(name, Models.userTask("check"), Models.catchEvent("wait", "paid"), BOOK));
        String first = lab.startOrder(name, name);
        completeTask(first);
        publish("paid", "DONE");
        Row second = publish("paid", "WAITING");
        Row heldBack = publish("paid", "WAITING");
        String next = lab.startOrder(name, name);
        operator.discard(seen(second), "anna", "It paid the old plan twice");
        eventually(
                "its own attempt",
                () -> rows("STATE_ = 'WAITING' and REASON_ = 'NO_MATCH'").size() == 1);

        completeTask(next);

        leftover(heldBack);
        assertThat(booked).containsExactly(first);
    }

    @Test
    void aHeldBackLeftoverIsParkedAlthoughItsFirstCheckTimesOut() {
        deployPlan("{}");
        String first = paidPlan();
        Row second = publish("paid", "WAITING");
        Row third = publish("paid", "WAITING");
        AtomicInteger checks = new AtomicInteger();
        statements.begin(StatementHook.Fault.TIMES_OUT, sql -> isCheck(sql) && checks.incrementAndGet() == 2);

        lab.startOrder(name, name);

        leftover(second);
        leftover(third);
        assertThat(checks).hasValue(3);
        assertThat(booked).containsExactly(first);
    }

    @Test
    void aLeftoverBpmnMessageIsParked() {
        lab.messageChannel(name, name, "auftragId", "{}", BY_TYPE);
        lab.deployWithMessage(name, Models.chainOf(Models.catchMessage("wait"), BOOK));
        String first = paidPlan();
        Row second = publish("paid", "WAITING");

        lab.startOrder(name, name);

        leftover(second);
        assertThat(booked).containsExactly(first);
    }

    @Test
    void aLeftoverIsParkedBeforeItReachesACalledProcess() {
        String parent = deployCaller(1);
        lab.startOrder(parent, name);
        publish("paid", "DONE");
        Row second = publish("paid", "WAITING");

        lab.startOrder(parent, name);

        leftover(second);
        assertThat(booked).hasSize(1);
    }

    @Test
    void aBulkRetryTakesALeftoverOnlyByItsReason() {
        deployPlan("{}");
        String first = paidPlan();
        Row second = publish("paid", "WAITING");
        String next = lab.startOrder(name, name);
        leftover(second);
        InboxFilter parked = InboxFilter.PARKED.withChannel(name);

        for (InboxBulk bulk : List.of(
                operator.retryAll(parked, "anna"),
                operator.retrySelected(parked, List.of(second.id()), null, "anna", null))) {
            assertThat(bulk.done()).isZero();
            assertThat(bulk.examples())
                    .singleElement()
                    .isInstanceOfSatisfying(RepairResult.Refused.class, refused -> assertThat(refused.why())
                            .contains("LEFTOVER"));
        }
        assertThat(booked).containsExactly(first);

        assertThat(operator.retryAll(parked.withReason(Reason.LEFTOVER), "anna").done())
                .isOne();
        lab.done(second);
        assertThat(booked).containsExactly(first, next);
    }

    @Test
    void theOptionThatTheParkedMessageNamesTurnsItsEventIntoAQueue() {
        deployPlan("{}");
        String first = paidPlan();
        List<Row> queue = List.of(publish("paid", "WAITING"));
        String second = lab.startOrder(name, name);
        leftover(queue.get(0));

        String policy = "{\"events\": {\"paid\": {\"parking\": {\"onLeftover\": \"deliver\"}}}}";
        lab.node.redeployEvents(Map.of("q.channel", Models.channel(name, name + "-sub", policy, BY_TYPE, "")));
        operator.retry(seen(queue.get(0)), "anna");
        lab.done(queue.get(0));
        queue = List.of(publish("paid", "WAITING"), publish("paid", "WAITING"));
        String third = lab.startOrder(name, name);
        lab.done(queue.get(0));
        String fourth = lab.startOrder(name, name);
        lab.done(queue.get(1));

        assertThat(booked).containsExactly(first, second, third, fourth);
    }

    @Test
    void theOptionOfAnotherEventChangesNothing() {
        deployPlan("{\"events\": {\"cancelled\": {\"parking\": {\"onLeftover\": \"deliver\"}}}}");
        paidPlan();
        Row second = publish("paid", "WAITING");

        lab.startOrder(name, name);

        leftover(second);
    }

    @Test
    void earlyMessagesOfAFirstKeyAreDelivered() {
        lab.channel(name, "{}", BY_TYPE);
        lab.node.deployProcess(
                Models.chain(name, Models.catchEvent("wait", "paid"), Models.catchEvent("again", "paid"), BOOK));
        publish("paid", "WAITING");
        Row second = publish("paid", "WAITING");

        String instance = lab.startOrder(name, name);

        lab.done(second);
        assertThat(booked).containsExactly(instance);
    }

    @Test
    void aMessageThatIsBufferedAfterTheNewInstanceBeganIsDelivered() {
        lab.channel(name, "{}", BY_TYPE);
        lab.node.deployProcess(Models.chain(name, Models.userTask("check"), Models.catchEvent("wait", "paid"), BOOK));
        String first = lab.startOrder(name, name);
        completeTask(first);
        publish("paid", "DONE");
        String next = lab.startOrder(name, name);
        Row early = publish("paid", "WAITING");

        completeTask(next);

        lab.done(early);
        assertThat(booked).containsExactly(first, next);
    }

    @Test
    void aPaymentThatOvertakesTheSignUpOfAReturningCustomerIsDelivered() {
        overtakeTheSecondSignUp(Models.event("signedUp" + name));
    }

    @Test
    void aPaymentThatOvertakesASignUpWithoutACorrelationKeyIsDelivered() {
        overtakeTheSecondSignUp(Models.event("signedUp" + name).replace("true", "false"));
    }

    @Test
    void aLeftoverIsParkedIfItSharesItsPublishTimeWithTheLaterSignUp() {
        deploySignUp(Models.event("signedUp" + name), "cancelled");
        publish("signedUp" + name, "DONE");
        publish("cancelled", "DONE");
        Row second = publish("cancelled", "WAITING");
        ChannelId channel = new ChannelId(name, "");
        operator.pause(channel, ChannelPause.Scope.DELIVERY, "anna", "to forge a batch");
        publish("signedUp" + name, "OPEN");
        lab.inbox.sql("update FLW_PUBSUB_INBOX set PUBLISHED_AT_ = current_timestamp where ID_ >= " + second.id());

        operator.resume(channel, "anna", null);

        leftover(second);
    }

    private void overtakeTheSecondSignUp(String signUp) {
        deploySignUp(signUp, "paid");
        publish("signedUp" + name, "DONE");
        publish("paid", "DONE");
        String late = name + "-late";
        lab.server.createTopic(late);
        lab.server.createSubscription(late + "-sub", late);
        lab.publish(late, body("signedUp" + name));
        awaitNextPublishTime();
        Row payment = publish("paid", "WAITING");

        lab.node.deployEvents(Map.of("late.channel", Models.channel(late, late + "-sub", "{}", BY_TYPE, "")));

        assertThat(outcome(payment).state()).isEqualTo("DONE");
        assertThat(booked).hasSize(2).doesNotHaveDuplicates();
    }

    @Test
    void eachCallOfAProcessGetsTheNextEarlyMessageOfItsCaller() {
        String parent = deployCaller(3);
        List<Row> early = List.of(publish("paid", "WAITING"), publish("paid", "WAITING"), publish("paid", "WAITING"));

        lab.startOrder(parent, name);

        early.forEach(lab::done);
        assertThat(booked).hasSize(3).doesNotHaveDuplicates();
    }

    @Test
    void aMessageForTheNextProcessOfAnOrderIsDelivered() {
        deployPlan("{}");
        lab.node.deployProcess(Models.chain(name + "-refund", Models.catchEvent("wait", "cancelled"), BOOK));
        String plan = paidPlan();
        Row early = publish("cancelled", "WAITING");

        String refund = lab.startOrder(name + "-refund", name);

        lab.done(early);
        assertThat(booked).containsExactly(plan, refund);
    }

    @Test
    void aBufferedBroadcastReachesTheNextInstance() {
        deployPlan("{\"cardinality\": \"all\"}");
        String first = paidPlan();
        Row second = publish("paid", "WAITING");

        String next = lab.startOrder(name, name);

        lab.done(second);
        assertThat(booked).containsExactly(first, next);
    }

    @Test
    void aMessageWhoseReceiverAlreadyWaitsIsNotChecked() {
        deployPlan("{}");
        AtomicInteger checks = new AtomicInteger();
        statements.begin(StatementHook.Fault.TIMES_OUT, sql -> isCheck(sql) && checks.incrementAndGet() > 0);

        List<String> plans = List.of(paidPlan(), paidPlan());

        assertThat(booked).isEqualTo(plans);
        assertThat(checks).hasValue(0);
    }

    /** Publish times have a resolution of one millisecond. */
    private static void awaitNextPublishTime() {
        long last = System.currentTimeMillis();
        eventually("the clock advances", () -> System.currentTimeMillis() > last);
    }

    private static boolean isCheck(String sql) {
        return sql.contains("n.REASON_ = 'LEFTOVER'");
    }

    /** Deploys a process that books one payment, and ends. */
    private void deployPlan(String policy) {
        lab.channel(name, policy, BY_TYPE);
        lab.node.deployProcess(Models.chain(name, Models.catchEvent("wait", "paid"), BOOK));
    }

    /** Deploys a process that calls the plan several times in a row, and returns its key. */
    private String deployCaller(int calls) {
        deployPlan("{}");
        String call = "<callActivity id=\"call%s\" calledElement=\"%s\" flowable:inheritVariables=\"true\"/>";
        lab.node.deployProcess(Models.chain(
                name + "-caller",
                IntStream.range(0, calls).mapToObj(i -> call.formatted(i, name)).toArray(String[]::new)));
        return name + "-caller";
    }

    /** Deploys a process that a message starts, and that books the awaited event. */
    private void deploySignUp(String signUp, String awaited) {
        lab.node.deployEvents(Map.of("s.event", signUp));
        lab.channel(name, "{}", BY_TYPE);
        String start =
                """
                <startEvent id="start"><extensionElements>
                  <flowable:eventType>signedUp%s</flowable:eventType>
                  <flowable:eventOutParameter source="auftragId" target="auftragId"/>
                </extensionElements></startEvent>"""
                        .formatted(name);
        lab.node.deployProcess(Models.chain(name, Models.catchEvent("wait", awaited), BOOK)
                .replace("<startEvent id=\"start\"/>", start));
    }

    private String paidPlan() {
        String instance = lab.startOrder(name, name);
        publish("paid", "DONE");
        return instance;
    }

    private String body(String event) {
        return "{\"type\": \"%s\", \"auftragId\": \"%s\"}".formatted(event, name);
    }

    private Row publish(String event, String state) {
        return lab.inbox.messageInState(lab.publish(name, body(event)), state);
    }

    /** Waits until the message is parked or delivered. */
    private Row outcome(Row row) {
        String ended = "ID_ = " + row.id() + " and STATE_ in ('PARKED', 'DONE')";
        eventually("the message is parked or delivered", () -> !rows(ended).isEmpty());
        return rows(ended).get(0);
    }

    private Row leftover(Row row) {
        Row parked = outcome(row);
        assertThat(parked.state() + " " + parked.reason()).isEqualTo("PARKED LEFTOVER");
        return parked;
    }

    private List<Row> rows(String where) {
        return lab.inbox.rows("CHANNEL_KEY_ = '" + name + "' and " + where);
    }

    private InboxMessage.Seen seen(Row row) {
        return operator.get(row.id()).orElseThrow().seen();
    }

    private long running() {
        return runtime.createProcessInstanceQuery().processDefinitionKey(name).count();
    }

    private void completeTask(String instance) {
        TaskService tasks = lab.node.engine.getTaskService();
        tasks.complete(tasks.createTaskQuery()
                .processInstanceId(instance)
                .singleResult()
                .getId());
    }
}
