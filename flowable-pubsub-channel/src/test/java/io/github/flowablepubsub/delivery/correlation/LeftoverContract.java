package io.github.flowablepubsub.delivery.correlation;

import static io.github.flowablepubsub.lab.Lab.eventually;
import static io.github.flowablepubsub.lab.Models.flow;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.flowablepubsub.inbox.ChannelPause;
import io.github.flowablepubsub.inbox.InboxFilter;
import io.github.flowablepubsub.inbox.Reason;
import io.github.flowablepubsub.lab.InboxTable.Row;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.lab.StatementHook;
import io.github.flowablepubsub.operations.InboxBulk;
import io.github.flowablepubsub.operations.RepairResult;
import io.github.flowablepubsub.server.SubscriptionOptions;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.time.Duration;
import java.time.Instant;
import java.util.Date;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.flowable.common.engine.impl.history.HistoryLevel;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks what becomes of an undelivered message when its key is used again by a new instance. */
abstract class LeftoverContract extends ReturningCustomers {

    LeftoverContract(TestDatabase kind) {
        super(kind, HistoryLevel.AUDIT);
    }

    @Test
    void aSecondPaymentIsParkedWhenTheCustomerReturnsAndARetryBooksIt() {
        deployPlan("{\"deduplication\": {\"key\": \"none\"}}");
        String payment = body("paid");
        String first = lab.startOrder(name, name);
        lab.inbox.messageInState(lab.publish(name, payment), "DONE");
        Row second = lab.inbox.messageInState(lab.publish(name, payment), "WAITING");

        String next = lab.startOrder(name, name);

        Row parked = leftover(second);
        assertThat(booked).containsExactly(first);
        assertThat(parked.error()).contains(first, next, "policy.parking.onLeftover", "event paid");
        assertThat(operator.diagnose(parked.id()).orElseThrow().nextStep())
                .contains("refund", "Discard it", "A retry delivers it to instance " + next)
                .doesNotContainIgnoringCase("fix");

        assertThat(operator.retry(seen(parked), "anna")).isInstanceOf(RepairResult.Done.class);
        lab.done(parked);
        assertThat(booked).containsExactly(first, next);
    }

    @Test
    void anOperatorsChoiceOfTheReceiverBooksALeftover() {
        deployPlan("{}");
        String first = paidPlan();
        Row second = publish("paid", "WAITING");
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
        publish("paid", "DONE");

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
    void aLeftoverIsParkedAfterAReleaseHasRenamedItsActivity() {
        deployPlan("{}");
        String first = paidPlan();
        Row second = publish("paid", "WAITING");
        lab.node.deployProcess(Models.chain(name, Models.catchEvent("renamed", "paid"), BOOK));

        lab.startOrder(name, name);

        leftover(second);
        assertThat(booked).containsExactly(first);
    }

    @Test
    void ofTwoPausedMessagesOnlyTheOneFromBeforeTheNewInstanceIsParked() {
        deployPlan("{}");
        String first = paidPlan();
        operator.pause(channel(), ChannelPause.Scope.DELIVERY, "anna", "maintenance");
        Row stray = publish("paid", "OPEN");
        String next = lab.startOrder(name, name);
        Row own = publish("paid", "OPEN");

        operator.resume(channel(), "anna", null);

        leftover(stray);
        lab.done(own);
        assertThat(booked).containsExactly(first, next);
    }

    @Test
    void aMessageThatFailedInTheEarlierInstanceIsParked() {
        lab.channel(name, "{\"retry\": {\"initialDelay\": \"PT1H\", \"maxDelay\": \"PT1H\"}}", BY_TYPE);
        String check = "<serviceTask id=\"check\" flowable:expression=\"${checked}\"/>";
        lab.node.deployProcess(Models.chain(name, Models.catchEvent("wait", "paid"), check, BOOK));
        Map<String, Object> healthy = Map.of("auftragId", name, "checked", true);
        String first = lab.startProcess(name, healthy);
        publish("paid", "DONE");
        String broken = lab.startOrder(name, name);
        String failing = lab.publish(name, body("paid"));
        eventually("it fails", () -> !rows("REASON_ = 'PROCESS_FAILED'").isEmpty());
        runtime.deleteProcessInstance(broken, "cancelled");
        lab.startProcess(name, healthy);

        lab.inbox.age(failing, Duration.ofHours(1));

        leftover(rows("MESSAGE_ID_ = '" + failing + "'").get(0));
        assertThat(booked).containsExactly(first);
    }

    @Test
    void aLookupsLeftoverIsParkedAndARetryBooksIt() {
        deployLookup();
        String first = paidPlan();
        Row second = publish("paid", "WAITING");

        String next = lab.startOrder(name, name);

        leftover(second);
        assertThat(booked).containsExactly(first);
        assertThat(diagnosis(second).nextStep()).contains("A retry delivers it to instance " + next);
        operator.retry(seen(second), "anna");
        lab.done(second);
        assertThat(booked).containsExactly(first, next);
    }

    @Test
    void aLookupDeliversWhatWasPublishedAfterTheMessageThatStartedTheNewInstance() {
        deployLookup();
        paidPlan();
        operator.pause(channel(), ChannelPause.Scope.DELIVERY, "anna", "maintenance");
        publish("placed", "OPEN");
        Row payment = publish("paid", "OPEN");

        operator.resume(channel(), "anna", null);

        assertThat(outcome(payment).state()).isEqualTo("DONE");
        assertThat(booked).hasSize(2).doesNotHaveDuplicates();
    }

    @Test
    void theBusinessKeyShowsALeftoverAfterRetention() {
        deployPlan("{}");
        String first = startWithBusinessKey(name);
        Row delivered = publish("paid", "DONE");
        Row second = publish("paid", "WAITING");
        lab.inbox.sql("delete from FLW_PUBSUB_INBOX where ID_ = " + delivered.id());

        startWithBusinessKey(name);

        assertThat(leftover(second).error()).contains(first);
        assertThat(booked).containsExactly(first);
    }

    @Test
    void theBusinessKeyShowsALeftoverOfAnInstanceThatGotNoMessage() {
        deployPlan("{}");
        runtime.deleteProcessInstance(startWithBusinessKey(name), "cancelled");
        Row late = publish("paid", "WAITING");

        startWithBusinessKey(name);

        leftover(late);
        assertThat(booked).isEmpty();
    }

    @Test
    void theBusinessKeyOfAnotherProcessOrOfOwnCallsShowsNoLeftover() {
        lab.node.deployProcess(Models.chain(name + "-quote"));
        startWithBusinessKey(name + "-quote");
        String parent = deployCaller(2);
        List<Row> early = List.of(publish("paid", "WAITING"), publish("paid", "WAITING"));

        startWithBusinessKey(parent);

        early.forEach(row -> assertThat(outcome(row).state()).isEqualTo("DONE"));
        assertThat(booked).hasSize(2);
    }

    @Test
    void aMessageThatIsPublishedJustAfterTheStartIsDeliveredHoweverOldItsRowSeems() {
        deployCheckedPlan("{}");
        String first = lab.startOrder(name, name);
        completeTask(first);
        publish("paid", "DONE");
        String next = lab.startOrder(name, name);
        Row own = publish("paid", "WAITING");
        lab.inbox.age(own.messageId(), Duration.ofMinutes(1));

        completeTask(next);

        assertThat(outcome(own).state()).isEqualTo("DONE");
        assertThat(booked).containsExactly(first, next);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aMessageForAnotherProcessWithTheSameActivityIsDelivered(boolean rowOfEarlierRelease) {
        deployPlan("{}");
        lab.node.deployProcess(Models.chain(name + "-invoice", Models.catchEvent("wait", "paid"), BOOK));
        String plan = paidPlan();
        if (rowOfEarlierRelease) {
            forgetDefinitionOf(plan);
        }
        Row early = publish("paid", "WAITING");

        String invoice = lab.startOrder(name + "-invoice", name);

        assertThat(outcome(early).state()).isEqualTo("DONE");
        assertThat(booked).containsExactly(plan, invoice);
    }

    @Test
    void aRowOfAnEarlierReleaseShowsALeftover() {
        deployPlan("{}");
        forgetDefinitionOf(paidPlan());
        Row second = publish("paid", "WAITING");

        lab.startOrder(name, name);

        leftover(second);
    }

    private void forgetDefinitionOf(String instance) {
        lab.inbox.sql("update FLW_PUBSUB_INBOX set TRIGGERED_ = '[[\"%s\",\"wait\"]]' where INSTANCE_ID_ = '%1$s'"
                .formatted(instance));
    }

    @Test
    void aTestsClockNeitherMakesNorHidesALeftover() {
        deployPlan("{}");
        String first = paidPlan();
        Row stray = publish("paid", "WAITING");
        clock.setCurrentTime(Date.from(Instant.now().plus(Duration.ofDays(30))));
        try {
            String next = lab.startOrder(name, name);

            leftover(stray);
            publish("paid", "DONE");
            assertThat(booked).containsExactly(first, next);
        } finally {
            clock.reset();
        }
    }

    /** The delivering node is the one that has started the instance, or has the right time. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aNodeClockThatIsAheadParksTheStrayPaymentButNotTheFastReply(boolean onSameNode) {
        deployPlan("{}");
        String first = paidPlan();
        Row stray = publish("paid", "WAITING");
        lab.inbox.sql("update FLW_PUBSUB_INBOX set PUBLISHED_AT_ = PUBLISHED_AT_ - interval '1' minute where ID_ <= "
                + stray.id() + " and CHANNEL_KEY_ = '" + name + "'");
        clock.lead = Duration.ofSeconds(30);
        String next = lab.startOrder(name, name);
        leftover(stray);
        clock.lead = onSameNode ? Duration.ofSeconds(50) : Duration.ZERO; // to that node, the reply takes 20 seconds

        String reply = lab.publish(name, body("paid"));

        eventually("it is attempted", () -> !rows("MESSAGE_ID_ = '" + reply + "' and STATE_ <> 'OPEN'")
                .isEmpty());
        assertThat(booked).containsExactly(first, next);
    }

    @Test
    void aLeftoverIsDiscardedIfThePolicySaysSo() {
        deployPlan("{\"parking\": {\"onLeftover\": \"discard\"}}");
        String first = paidPlan();
        Row second = publish("paid", "WAITING");

        String next = lab.startOrder(name, name);

        assertThat(lab.inbox.messageInState(second.messageId(), "DISCARDED").reason())
                .isEqualTo("LEFTOVER");
        publish("paid", "DONE");
        assertThat(booked).containsExactly(first, next);
    }

    @Test
    void withAfterCorrelationALeftoverIsParkedAndARetryBooksIt() {
        String first = strayWithAfterCorrelation("");
        String next = lab.startOrder(name, name);

        operator.resume(channel(), "anna", null);

        eventually("it is gone", () -> lab.server.stats(name + "-sub").unacked() == 0);
        assertThat(lab.server.stats(name + "-sub").deadLettered()).isZero();
        Row parked = leftover(rows("true").get(1));
        assertThat(booked).containsExactly(first);
        assertThat(diagnosis(parked).nextStep()).contains("A retry delivers it to instance " + next);
        operator.retry(seen(parked), "anna");
        lab.done(parked);
        assertThat(booked).containsExactly(first, next);
    }

    @ParameterizedTest
    @CsvSource({"discard, DISCARDED, 1", "deliver, DONE, 2"})
    void withAfterCorrelationThePolicyAcksALeftover(String onLeftover, String state, int bookings) {
        strayWithAfterCorrelation(", \"parking\": {\"onLeftover\": \"" + onLeftover + "\"}");
        lab.startOrder(name, name);

        operator.resume(channel(), "anna", null);

        eventually("it is gone", () -> lab.server.stats(name + "-sub").unacked() == 0);
        assertThat(rows("true")).extracting(Row::state).containsExactly("DONE", state);
        assertThat(booked).hasSize(bookings);
    }

    /** Returns an instance that has ended, and leaves a further payment for it in the paused channel. */
    private String strayWithAfterCorrelation(String morePolicy) {
        lab.server.createTopic(name + "-dead");
        lab.server.createSubscription(name + "-dead-sub", name + "-dead");
        SubscriptionOptions options = SubscriptionOptions.DEFAULT.withDeadLetterTopic(name + "-dead", 5);
        lab.channel(name, "{\"ack\": \"afterCorrelation\"" + morePolicy + "}", BY_TYPE, options);
        lab.node.deployProcess(Models.chain(name, Models.catchEvent("wait", "paid"), BOOK));
        String first = paidPlan();
        operator.pause(channel(), ChannelPause.Scope.DELIVERY, "anna", "maintenance");
        lab.publish(name, body("paid"));
        awaitNextPublishTime();
        return first;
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
        operator.pause(channel(), ChannelPause.Scope.DELIVERY, "anna", "to forge a batch");
        publish("signedUp" + name, "OPEN");
        lab.inbox.sql("update FLW_PUBSUB_INBOX set PUBLISHED_AT_ = current_timestamp where ID_ >= " + second.id());
        awaitNextPublishTime();

        operator.resume(channel(), "anna", null);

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

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aMessageWhoseReceiverAlreadyWaitsIsNotChecked(boolean byLookup) {
        if (byLookup) {
            deployLookup();
        } else {
            deployPlan("{}");
        }
        AtomicInteger checks = new AtomicInteger();
        statements.begin(StatementHook.Fault.TIMES_OUT, sql -> isCheck(sql) && checks.incrementAndGet() > 0);

        List<String> plans = List.of(paidPlan(), paidPlan());

        assertThat(booked).isEqualTo(plans);
        assertThat(checks).hasValue(0);
    }

    private long running() {
        return runtime.createProcessInstanceQuery().processDefinitionKey(name).count();
    }

    private static boolean isCheck(String sql) {
        return sql.contains("n.REASON_ = 'LEFTOVER'");
    }

    /** Deploys a process that calls the plan several times in a row, and returns its key. */
    private String deployCaller(int calls) {
        deployPlan("{}");
        String call = "<callActivity id=\"call%s\" calledElement=\"%s\" flowable:inheritVariables=\"true\""
                + " flowable:inheritBusinessKey=\"true\"/>";
        lab.node.deployProcess(Models.chain(
                name + "-caller",
                IntStream.range(0, calls).mapToObj(i -> call.formatted(i, name)).toArray(String[]::new)));
        return name + "-caller";
    }
}
