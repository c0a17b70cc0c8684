package io.github.flowablepubsub.delivery.correlation;

import static io.github.flowablepubsub.lab.Lab.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.github.flowablepubsub.lab.InboxTable.Row;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.operations.Diagnosis;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.flowable.common.engine.impl.history.HistoryLevel;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks what becomes of a message whose instance has ended, while no other instance waits for it. */
abstract class EndedInstanceContract extends ReturningCustomers {

    static final String STAYS = "WAITING NO_MATCH";
    static final String PARKED = "PARKED LEFTOVER";

    private final boolean hasHistory;

    EndedInstanceContract(TestDatabase kind, HistoryLevel history) {
        super(kind, history);
        hasHistory = history != HistoryLevel.NONE;
    }

    @Test
    void aWaitingMessageNamesTheEndedInstance() {
        deployPlan("{}");
        String plan = paidPlan();

        Diagnosis diagnosis = diagnosis(publish("paid", "WAITING"));

        assertThat(diagnosis.cause()).contains("Instance " + plan + " of " + name + " had this key");
        assertThat(diagnosis.nextStep())
                .contains("refund", "parked as a leftover")
                .doesNotContain("delivered as soon as");
        if (hasHistory) {
            Instant end = lab.node
                    .engine
                    .getHistoryService()
                    .createHistoricProcessInstanceQuery()
                    .processInstanceId(plan)
                    .singleResult()
                    .getEndTime()
                    .toInstant();
            assertThat(diagnosis.cause()).contains("ended at " + end + ", at activity end");
        }
    }

    @Test
    void aMessageThatCameWhileItsInstanceRanSaysSo() {
        assumeTrue(hasHistory, "Only the history knows an instance that got no message");
        deployCheckedPlan("{}");
        String plan = startWithBusinessKey(name);
        Row unused = publish("paid", "WAITING");

        runtime.deleteProcessInstance(plan, "withdrawn");

        assertThat(diagnosis(unused).cause())
                .contains(plan, "was deleted at 2", "(withdrawn)", "published before that");
        assertThat(afterAlert(unused)).isEqualTo(PARKED);
    }

    @Test
    void aFirstTimeKeyStaysBufferedAndIsBooked() {
        deployPlan("{}");
        Row early = publish("paid", "WAITING");
        assertThat(diagnosis(early).nextStep()).startsWith("It is delivered as soon as");

        assertThat(afterAlert(early)).isEqualTo(STAYS);

        String plan = lab.startOrder(name, name);
        lab.done(early);
        assertThat(booked).containsExactly(plan);
    }

    @Test
    void atItsAlertItIsParkedAndAfterADiscardTheNextInstanceBooksItsOwnPayment() {
        deployPlan("{}");
        String first = paidPlan();
        Row stray = publish("paid", "WAITING");

        assertThat(afterAlert(stray)).isEqualTo(PARKED);

        assertThat(leftover(stray).error()).contains(first, "policy.parking.onLeftover");
        assertThat(diagnosis(stray).cause()).contains(first);
        assertThat(diagnosis(stray).nextStep()).contains("refund", "Discard it", "No instance is known");
        operator.discard(seen(stray), "anna", "Refunded");
        String next = paidPlan();
        assertThat(booked).containsExactly(first, next);
    }

    @Test
    void theAdviceNamesTheInstanceThatARetryReaches() {
        deployCheckedPlan("{}");
        String first = checkedAndPaid();
        Row prepaid = publish("paid", "WAITING");
        assertThat(afterAlert(prepaid)).isEqualTo(PARKED);

        String next = lab.startOrder(name, name);

        assertThat(diagnosis(prepaid).nextStep()).contains("A retry delivers it to instance " + next);
        operator.retry(seen(prepaid), "anna");
        lab.inbox.messageInState(prepaid.messageId(), "WAITING");
        completeTask(next);
        lab.done(prepaid);
        assertThat(booked).containsExactly(first, next);
    }

    @Test
    void atItsExpiryAMessageIsALeftoverUnlessItIsASuspectedResend() {
        deployPlan("{\"buffer\": {\"timeToLive\": \"PT0S\"}}");
        lab.startOrder(name, name);
        String payment = body("paid");
        lab.inbox.messageInState(lab.publish(name, payment), "DONE");

        assertThat(lab.inbox
                        .messageInState(lab.publish(name, payment), "DISCARDED")
                        .reason())
                .isNull();
        leftover(publish("paid", "PARKED"));
    }

    @Test
    void aLookupsMessageIsParkedToo() {
        deployLookup();
        paidPlan();

        assertThat(afterAlert(publish("paid", "WAITING"))).isEqualTo(PARKED);
    }

    @Test
    void heldBackMessagesDoNotWaitForAnAlertEach() {
        deployPlan("{}");
        paidPlan();
        List<Row> strays = List.of(publish("paid", "WAITING"), publish("paid", "WAITING"), publish("paid", "WAITING"));

        lab.inbox.ageRows("CHANNEL_KEY_ = '" + name + "' and STATE_ = 'WAITING'", Duration.ofMinutes(61));

        strays.forEach(this::leftover);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "{'parking': {'onLeftover': 'discard'}}                         | DISCARDED LEFTOVER",
                "{'events': {'paid': {'parking': {'onLeftover': 'discard'}}}}   | DISCARDED LEFTOVER",
                "{'events': {'placed': {'parking': {'onLeftover': 'discard'}}}} | PARKED LEFTOVER",
                "{'buffer': {'timeToLive': 'PT30M'}}                            | PARKED LEFTOVER",
                "{'parking': {'onLeftover': 'deliver'}}                         | WAITING NO_MATCH",
                "{'parking': {'onNoMatch': 'discard'}}                          | WAITING NO_MATCH",
                "{'cardinality': 'all'}                                         | WAITING NO_MATCH"
            })
    void thePolicyDecides(String policy, String outcome) {
        deployPlan(policy.replace('\'', '"'));
        paidPlan();

        assertThat(afterAlert(publish("paid", "WAITING"))).isEqualTo(outcome);
    }

    /** The new instance shows its key by a variable alone, or by a wait for another event alone. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void itStaysBufferedWhileANewInstanceWithItsKeyRuns(boolean bySubscription) {
        deployPlan("{}");
        String first = paidPlan();
        String before = bySubscription ? Models.catchEvent("before", "placed") : Models.userTask("check");
        lab.node.deployProcess(Models.chain(name, before, Models.catchEvent("wait", "paid"), BOOK)
                .replace("${auftragId}", bySubscription ? "${customer.trim()}" : "${customer}"));
        String next = lab.startProcess(name, Map.of("customer", bySubscription ? " " + name : name));
        Row early = publish("paid", "WAITING");
        assertThat(diagnosis(early).nextStep()).startsWith("It is delivered as soon as");

        assertThat(afterAlert(early)).isEqualTo(STAYS);

        if (bySubscription) {
            publish("placed", "DONE");
        } else {
            completeTask(next);
        }
        lab.done(early);
        assertThat(booked).containsExactly(first, next);
    }

    @Test
    void itStaysBufferedForANewInstanceThatHasItsKeyInAnObject() {
        String first = paidPlanWithKeyInObject(null);
        String next = lab.startProcess(name, orderObject(name));
        Row early = publish("paid", "WAITING");
        assertThat(diagnosis(early).nextStep()).contains("If a new instance has this key", "refund");

        assertThat(afterAlert(early)).isEqualTo(STAYS);

        completeTask(next);
        lab.done(early);
        assertThat(booked).containsExactly(first, next);
    }

    @Test
    void withAKeyInAnObjectItIsParkedAtItsAlertIfNothingRuns() {
        paidPlanWithKeyInObject(null);

        assertThat(afterAlert(publish("paid", "WAITING"))).isEqualTo(PARKED);
    }

    @Test
    void withAKeyInAnObjectItIsParkedAtItsAlertIfThatIsTheBusinessKey() {
        assumeTrue(hasHistory, "Only the history knows the business key of an ended instance");
        paidPlanWithKeyInObject(name);
        lab.startProcess(name, orderObject("another"));

        assertThat(afterAlert(publish("paid", "WAITING"))).isEqualTo(PARKED);
    }

    @Test
    void withAKeyInAnObjectItIsALeftoverAtItsExpiry() {
        paidPlanWithKeyInObject(null);
        lab.startProcess(name, orderObject("another"));
        Row stray = publish("paid", "WAITING");

        lab.inbox.age(stray.messageId(), Duration.ofDays(8));
        lab.inbox.sql("update FLW_PUBSUB_INBOX set FINISHED_AT_ = FINISHED_AT_ - interval '8' day,"
                + " NEXT_ATTEMPT_ = NEXT_ATTEMPT_ - interval '8' day where STATE_ = 'DONE' and CHANNEL_KEY_ = '" + name
                + "'");

        leftover(stray);
    }

    private String paidPlanWithKeyInObject(@Nullable String businessKey) {
        lab.channel(name, "{}", BY_TYPE);
        lab.node.deployProcess(Models.chain(name, Models.userTask("check"), Models.catchEvent("wait", "paid"), BOOK)
                .replace("${auftragId}", "${order.id}"));
        String plan = runtime.startProcessInstanceByKey(name, businessKey, orderObject(name))
                .getId();
        completeTask(plan);
        publish("paid", "DONE");
        return plan;
    }

    private static Map<String, Object> orderObject(String id) {
        return Map.of("order", new HashMap<>(Map.of("id", id)));
    }

    @Test
    void ifExpiredMessagesAreDiscardedTheAdviceKeepsTheRefundAndTheNextInstanceIsSpared() {
        deployPlan("{\"parking\": {\"onNoMatch\": \"discard\"}}");
        String first = paidPlan();
        Row stray = publish("paid", "WAITING");

        assertThat(diagnosis(stray).nextStep())
                .contains("refund", "It is discarded at")
                .doesNotContain("delivered as soon as");

        lab.startOrder(name, name);
        leftover(stray);
        assertThat(booked).containsExactly(first);
    }

    @Test
    void itStaysBufferedForTheNextProcessIfTheEndedOneNeverAwaitsItsEvent() {
        deployPlan("{}");
        lab.node.deployProcess(Models.chain(name + "-refund", Models.catchEvent("wait", "cancelled"), BOOK));
        String plan = paidPlan();
        Row early = publish("cancelled", "WAITING");

        assertThat(afterAlert(early)).isEqualTo(STAYS);

        String refund = lab.startOrder(name + "-refund", name);
        lab.done(early);
        assertThat(booked).containsExactly(plan, refund);
    }

    @ParameterizedTest
    @CsvSource({"paid, " + PARKED, "cancelled, " + STAYS})
    void aCallerAwaitsOnlyWhatItsCalledProcessDoes(String event, String outcome) {
        deployPlan("{}");
        String call = "<callActivity id=\"call\" calledElement=\"%s\" flowable:inheritVariables=\"true\"/>";
        lab.node.deployProcess(Models.chain(name + "-caller", call.formatted(name)));
        lab.startOrder(name + "-caller", name);
        publish("paid", "DONE");

        assertThat(afterAlert(publish(event, "WAITING"))).isEqualTo(outcome);
    }

    @Test
    void aKeyOfSeveralPartsNamesAnInstanceThatHadOnePartAndStaysBuffered() {
        deployPlan("{}");
        String parcel = "{\"name\": \"n\", \"type\": \"integer\", \"correlationParameter\": true},";
        lab.node.deployEvents(Map.of("s.event", Models.event("scanned").replace("[", "[" + parcel)));
        String plan = paidPlan();
        Row scan = publish("scanned", "WAITING");

        assertThat(diagnosis(scan).cause()).contains(plan, "had auftragId=" + name + ", a part of this key");
        assertThat(afterAlert(scan)).isEqualTo(STAYS);
    }

    @Test
    void theAppsNonMatchingEventConsumerStillGetsIt() {
        List<String> unmatched = new CopyOnWriteArrayList<>();
        lab.node.registry().setNonMatchingEventConsumer((event, info) -> unmatched.add(event.getType()));
        try {
            deployPlan("{}");
            paidPlan();

            assertThat(afterAlert(publish("paid", "WAITING"))).isEqualTo(PARKED);

            assertThat(unmatched).containsExactly("paid");
        } finally {
            lab.node.registry().setNonMatchingEventConsumer(null);
        }
    }

    @Test
    void aLeftoverHoldsBackNoMessageOfTheNewInstance() {
        deployPlan("{\"parking\": {\"laterMessages\": \"wait\"}}");
        String first = paidPlan();
        Row stray = publish("paid", "WAITING");
        String next = lab.startOrder(name, name);
        leftover(stray);

        String own = lab.publish(name, body("paid"));

        eventually("it is attempted", () -> !rows("MESSAGE_ID_ = '" + own + "' and STATE_ <> 'OPEN'")
                .isEmpty());
        assertThat(booked).containsExactly(first, next);
    }

    private String checkedAndPaid() {
        String plan = lab.startOrder(name, name);
        completeTask(plan);
        publish("paid", "DONE");
        return plan;
    }

    /** Lets the time until the message's alert pass, and returns its state and reason after the attempt. */
    String afterAlert(Row row) {
        lab.inbox.age(row.messageId(), Duration.ofMinutes(61));
        String judged = "ID_ = " + row.id()
                + " and (STATE_ in ('PARKED', 'DISCARDED') or STATE_ = 'WAITING' and ALARMED_AT_ is not null)";
        eventually("its alert is due", () -> !rows(judged).isEmpty());
        Row after = rows(judged).get(0);
        return after.state() + " " + after.reason();
    }
}
