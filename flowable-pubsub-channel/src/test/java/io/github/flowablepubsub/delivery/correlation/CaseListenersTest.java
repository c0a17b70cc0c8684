package io.github.flowablepubsub.delivery.correlation;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.util.concurrent.Uninterruptibles;
import io.github.flowablepubsub.inbox.ChannelId;
import io.github.flowablepubsub.inbox.ChannelPause;
import io.github.flowablepubsub.lab.CaseLab;
import io.github.flowablepubsub.lab.InboxTable;
import io.github.flowablepubsub.lab.Lab;
import io.github.flowablepubsub.lab.Models;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.condition.EnabledIf;

/**
 * Tests CMMN cases with two event listeners. The sweep is off, so it can't hide a failure to wake up a waiting message.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@EnabledIf("io.github.flowablepubsub.delivery.correlation.CaseTest#isThere")
class CaseListenersTest {

    private volatile CountDownLatch both = new CountDownLatch(0);
    private CaseLab lab;

    /** A bean that a case calls when one of its event listeners is triggered, to make two deliveries overlap. */
    public final class Meeting {
        /** Waits up to 500 ms for the delivery to the other event listener to call this method too. */
        public void await() {
            both.countDown();
            var unused = Uninterruptibles.awaitUninterruptibly(both, Duration.ofMillis(500));
        }
    }

    @BeforeAll
    void start() {
        lab = new CaseLab(Map.of("meeting", new Meeting()));
        for (String name : List.of("paid", "shipped")) {
            lab.server.createTopic(name);
            lab.server.createSubscription(name, name);
            lab.node.deployEvents(Map.of(
                    name + ".event",
                    Models.event(name),
                    name + ".channel",
                    Models.channel(name, name, "{}", "{\"jsonField\": \"type\"}", "")));
        }
        lab.deployCase(twoListeners("ends", "", "", ""));
        lab.deployCase(twoListeners(
                "needsBoth",
                "",
                """
                <planItem id="next" definitionRef="afterwards"><entryCriterion id="entry" sentryRef="sentry"/></planItem>
                <sentry id="sentry"><ifPart><condition>${vars:exists(paid) and vars:exists(shipped)}</condition></ifPart></sentry>
                """,
                "<humanTask id=\"afterwards\"/>"));
        lab.deployCase(twoListeners("paidFirst", "flowable:availableCondition=\"${vars:exists(paid)}\"", "", ""));
    }

    @AfterAll
    void stop() {
        lab.close();
    }

    private static String twoListeners(String key, String shippedAttributes, String items, String definitions) {
        return """
                <definitions xmlns="http://www.omg.org/spec/CMMN/20151109/MODEL"
                    xmlns:flowable="http://flowable.org/cmmn" targetNamespace="test">
                  <case id="%s"><casePlanModel id="plan">
                    <planItem id="first" definitionRef="paid"/><planItem id="second" definitionRef="shipped"/>%s%s%s%s
                  </casePlanModel></case>
                </definitions>
                """
                .formatted(key, items, listener("paid", ""), listener("shipped", shippedAttributes), definitions);
    }

    private static String listener(String event, String attributes) {
        return """
                <eventListener id="%1$s" %2$s><extensionElements>
                  <flowable:eventType>%1$s</flowable:eventType>
                  <flowable:eventCorrelationParameter name="auftragId" value="${auftragId}"/>
                  <flowable:eventOutParameter source="text" target="%1$s"/>
                  <flowable:planItemLifecycleListener targetState="completed" expression="${meeting.await()}"/>
                </extensionElements></eventListener>
                """
                .formatted(event, attributes);
    }

    private String publish(String topic, String event, String order) {
        return lab.server.publish(
                topic,
                "{\"type\": \"%s\", \"auftragId\": \"%s\", \"text\": \"yes\"}".formatted(event, order),
                Models.newEvent());
    }

    private void deliverBothAtOnce(String order) {
        both = new CountDownLatch(2);
        List.of(publish("paid", "paid", order), publish("shipped", "shipped", order))
                .forEach(message -> lab.inbox.messageInState(message, "DONE"));
    }

    @Test
    @Tag("one-per-instance")
    void aCaseEndsAfterTwoSimultaneousEvents() {
        lab.startCase("ends", "c1");

        deliverBothAtOnce("c1");

        assertThat(lab.cases("ends")).isZero();
    }

    @Test
    @Tag("one-per-instance")
    void aConditionSeesTheFieldsOfTwoSimultaneousEvents() {
        String instance = lab.startCase("needsBoth", "c2");

        deliverBothAtOnce("c2");

        assertThat(lab.isPast(instance)).isTrue();
    }

    @Test
    void aMessageYieldsToAnOlderOneForAnotherListener() {
        ChannelId payments = new ChannelId("paid", "");
        lab.startCase("ends", "c5");
        lab.node.pubsub.inbox().pause(payments, ChannelPause.Scope.DELIVERY, "erika", "a test");
        String shipment;
        try {
            long payment = lab.inbox
                    .messageInState(publish("paid", "paid", "c5"), "OPEN")
                    .id();
            shipment = publish("shipped", "shipped", "c5");
            String row = "MESSAGE_ID_ = '" + shipment + "'";
            Lab.eventually("an attempt", () -> !lab.inbox
                    .rows(row + " and (STATE_ = 'DONE' or YIELDS_TO_ = " + payment + ")")
                    .isEmpty());
            assertThat(lab.inbox.rows(row).get(0).reason()).isEqualTo("YIELDING");
        } finally {
            lab.node.pubsub.inbox().resume(payments, "erika", null);
        }

        publish("paid", "paid", "c5"); // the sweep is off, so only a new message brings its lane back
        lab.inbox.messageInState(shipment, "DONE");
    }

    @Test
    @Tag("no-missed-wake-up")
    void aMessageForAnUnavailableCaseListenerWaitsUntilALaterMessageMakesTheListenerAvailable() {
        lab.startCase("paidFirst", "c3");
        String early = publish("paid", "shipped", "c3");
        InboxTable.Row waiting = lab.inbox.messageInState(early, "WAITING");
        assertThat(waiting.reason()).isEqualTo("NO_MATCH");

        publish("paid", "paid", "c3");

        lab.inbox.messageInState(early, "DONE");
        assertThat(lab.cases("paidFirst")).isZero();
    }

    @Test
    @Tag("no-missed-wake-up")
    void aBufferedMessageIsDeliveredOnceAVariableChangeMakesItsCaseListenerAvailable() {
        String instance = lab.startCase("paidFirst", "c4");
        String early = publish("shipped", "shipped", "c4");
        lab.inbox.messageInState(early, "WAITING");

        lab.cases().setVariable(instance, "paid", "in cash");

        lab.inbox.messageInState(early, "DONE");
        lab.cases().terminateCaseInstance(instance);
    }
}
