package io.github.flowablepubsub.engine.timers;

import static io.github.flowablepubsub.lab.Lab.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.github.flowablepubsub.inbox.ChannelId;
import io.github.flowablepubsub.inbox.ChannelPause;
import io.github.flowablepubsub.lab.CaseLab;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.operations.HeldTimer;
import java.sql.Timestamp;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.condition.EnabledIf;

/** Lets the deadlines of cases pass. A case ends at the human task {@code paid} or {@code cancelled}. */
@Tag("extended")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@EnabledIf("io.github.flowablepubsub.delivery.correlation.CaseTest#isThere")
class CaseTimerTest {

    private static final ChannelId CHANNEL = new ChannelId("payment", "");
    private static final String LISTENER =
            "<eventListener id=\"payment\">" + Models.eventOf("payment") + "</eventListener>";
    private static final String LISTENER_ITEM = "<planItem id=\"paymentItem\" definitionRef=\"payment\"/>";
    private static final String TIMER =
            "<timerEventListener id=\"deadline\" name=\"14 days\"><timerExpression>P14D</timerExpression></timerEventListener>";
    private static final String TIMER_ITEM = "<planItem id=\"deadlineItem\" definitionRef=\"deadline\"/>";
    private static final String EXIT = "<exitCriterion id=\"exit\" sentryRef=\"onDeadline\"/>";

    private CaseLab lab;

    @BeforeAll
    void start() {
        lab = new CaseLab(Map.of(), Duration.ofMillis(200));
        lab.server.createTopic("payment");
        lab.server.createSubscription("payment", "payment");
        lab.node.redeployEvents(Map.of(
                "payment.event",
                Models.event("payment"),
                "payment.channel",
                Models.channel("payment", "payment", "{}", "{\"fixedValue\": \"payment\"}", "")));
        String stage = "<stage id=\"waiting\">%s</stage>";
        deploy(
                "stage",
                "<planItem id=\"stageItem\" definitionRef=\"waiting\">" + EXIT + "</planItem>" + TIMER_ITEM,
                stage.formatted(LISTENER_ITEM + LISTENER) + TIMER);
        deploy(
                "timerInStage",
                "<planItem id=\"stageItem\" definitionRef=\"waiting\">" + EXIT
                        + "<exitCriterion id=\"done\" sentryRef=\"onPayment\"/></planItem>",
                stage.formatted(LISTENER_ITEM + TIMER_ITEM + LISTENER + TIMER));
        deploy(
                "task",
                LISTENER_ITEM + TIMER_ITEM + "<planItem id=\"awaitItem\" definitionRef=\"await\">" + EXIT
                        + "<exitCriterion id=\"done\" sentryRef=\"onPayment\"/></planItem>",
                LISTENER + TIMER + "<humanTask id=\"await\"/>");
        deploy("reminder", LISTENER_ITEM + TIMER_ITEM, LISTENER + TIMER);
        lab.pollOften();
        lab.runJobs();
    }

    @AfterAll
    void stop() {
        lab.close();
    }

    private void deploy(String key, String items, String definitions) {
        lab.deployCase(
                """
                <definitions xmlns="http://www.omg.org/spec/CMMN/20151109/MODEL"
                    xmlns:flowable="http://flowable.org/cmmn" targetNamespace="test">
                  <case id="%s"><casePlanModel id="plan">%s
                    <planItem id="paidItem" definitionRef="paid"><entryCriterion id="a" sentryRef="onPayment"/></planItem>
                    <planItem id="cancelledItem" definitionRef="cancelled"><entryCriterion id="b" sentryRef="onDeadline"/></planItem>
                    <sentry id="onPayment">
                      <planItemOnPart id="c" sourceRef="paymentItem"><standardEvent>occur</standardEvent></planItemOnPart>
                    </sentry>
                    <sentry id="onDeadline">
                      <planItemOnPart id="d" sourceRef="deadlineItem"><standardEvent>occur</standardEvent></planItemOnPart>
                    </sentry>
                    <humanTask id="paid"/><humanTask id="cancelled"/>%s
                  </casePlanModel></case>
                </definitions>
                """
                        .formatted(key, items, definitions));
    }

    @Test
    void aTimerThatEndsAListenerIsHeldAndAReminderIsNot() {
        lab.node.pubsub.inbox().pause(CHANNEL, ChannelPause.Scope.DELIVERY, "operator", "maintenance");
        List<String> held = List.of(paidCase("stage"), paidCase("timerInStage"), paidCase("task"));
        String reminded = paidCase("reminder");
        String unpaid = lab.startCase("stage", "unpaid");

        held.forEach(this::pass);
        pass(reminded);
        pass(unpaid);

        assertThat(outcome(reminded)).containsExactly("cancelled");
        assertThat(outcome(unpaid)).containsExactly("cancelled");
        for (String instance : held) {
            eventually(
                    "the timer to be held or fired",
                    () -> holds(instance).stream().anyMatch(timer -> timer.row() != null)
                            || !tasks(instance).isEmpty());
            assertThat(holds(instance))
                    .extracting(HeldTimer::instance, HeldTimer::activity, HeldTimer::activityName)
                    .containsExactly(tuple(instance, "deadline", "14 days"));
        }
        lab.node.pubsub.inbox().resume(CHANNEL, "operator", null);
        held.forEach(instance -> eventually("the payment", () -> tasks(instance).contains("paid")));
        // The payment has ended this timer's listener, whose job would fail.
        String ofEndedListener = "SCOPE_ID_ = '" + held.get(1) + "'";
        eventually("no job to be left", () -> lab.database.count("ACT_RU_JOB", ofEndedListener) == 0);
        assertThat(lab.database.count("ACT_RU_TIMER_JOB", ofEndedListener)).isZero();
        assertThat(tasks(held.get(1))).containsExactly("paid");
    }

    @Test
    void aLatePaymentYieldsToTheTimerThatEndsItsListener() {
        String late = lab.startCase("stage", "late");
        String reminded = lab.startCase("reminder", "reminded");
        // As if a busy executor had locked the timers.
        String ofBoth = " where SCOPE_ID_ in ('" + late + "', '" + reminded + "')";
        lab.database.update("update ACT_RU_TIMER_JOB set LOCK_OWNER_ = 'busy', DUEDATE_ = '"
                + new Timestamp(System.currentTimeMillis() - 1) + "'" + ofBoth);

        String payment = "MESSAGE_ID_ = '" + pay("late") + "'";
        pay("reminded");

        assertThat(outcome(reminded)).containsExactly("paid");
        eventually(
                "an attempt",
                () -> !lab.inbox.rows(payment + " and ATTEMPTS_ > 0").isEmpty());
        lab.database.update("update ACT_RU_TIMER_JOB set LOCK_OWNER_ = null" + ofBoth);
        assertThat(outcome(late)).containsExactly("cancelled");
    }

    private List<HeldTimer> holds(String instance) {
        return lab.node.pubsub.inbox().search(instance).heldTimers();
    }

    private String paidCase(String key) {
        String instance = lab.startCase(key, key);
        lab.inbox.messageInState(pay(key), "OPEN");
        return instance;
    }

    private String pay(String order) {
        return lab.server.publish("payment", Models.completion(order, 1));
    }

    private void pass(String instance) {
        Timestamp due = new Timestamp(System.currentTimeMillis() + 2);
        lab.database.update(
                "update ACT_RU_TIMER_JOB set DUEDATE_ = '" + due + "' where SCOPE_ID_ = '" + instance + "'");
    }

    private List<String> outcome(String instance) {
        eventually("the case to be paid or cancelled", () -> !tasks(instance).isEmpty());
        return tasks(instance);
    }

    private List<String> tasks(String instance) {
        return lab.database.strings("select TASK_DEF_KEY_ from ACT_RU_TASK where SCOPE_ID_ = '" + instance
                + "' and TASK_DEF_KEY_ in ('paid', 'cancelled')");
    }
}
