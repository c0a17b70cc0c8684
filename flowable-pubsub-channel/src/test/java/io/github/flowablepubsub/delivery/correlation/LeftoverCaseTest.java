package io.github.flowablepubsub.delivery.correlation;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.flowablepubsub.lab.CaseLab;
import io.github.flowablepubsub.lab.InboxTable.Row;
import io.github.flowablepubsub.lab.Lab;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.operations.PubSubInboxService;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;

/** Checks the leftovers of cases. Needs a CMMN engine. */
@EnabledIf("io.github.flowablepubsub.delivery.correlation.CaseTest#isThere")
class LeftoverCaseTest {

    private static CaseLab lab;
    private static PubSubInboxService operator;
    private static int messages;

    @BeforeAll
    static void start() {
        lab = new CaseLab(Map.of(), Duration.ofMillis(200));
        operator = lab.node.pubsub.inbox();
        lab.server.createTopic("cases");
        lab.server.createSubscription("cases-sub", "cases");
        lab.node.deployEvents(Map.of(
                "cases.channel", Models.channel("cases", "cases-sub", "{}", "{\"fixedValue\": \"paid\"}", ""),
                "paid.event", Models.event("paid")));
        lab.deployCase(CaseTest.waiting("claim", "paid", "<humanTask id=\"afterwards\"/>"));
        lab.deployCase(CaseTest.waiting("appeal", "paid", "<humanTask id=\"afterwards\"/>"));
    }

    @AfterAll
    static void close() {
        lab.close();
    }

    @Test
    void aLeftoverIsParkedAndARetryReachesTheCaseThatTheAdviceNames() {
        String first = paidAndClosed("A");
        Row second = pay("A", "WAITING");

        String next = lab.startCase("claim", "A");

        assertThat(outcome(second).error()).contains(first, next);
        assertThat(lab.isPast(next)).isFalse();
        assertThat(operator.diagnose(second.id()).orElseThrow().nextStep()).contains("to instance " + next);
        operator.retry(operator.get(second.id()).orElseThrow().seen(), "anna");
        lab.inbox.messageInState(second.messageId(), "DONE");
        assertThat(lab.isPast(next)).isTrue();
    }

    @Test
    void aMessageForAnotherCaseIsDelivered() {
        paidAndClosed("B");
        Row early = pay("B", "WAITING");

        String appeal = lab.startCase("appeal", "B");

        assertThat(outcome(early).state()).isEqualTo("DONE");
        assertThat(lab.isPast(appeal)).isTrue();
    }

    @Test
    void theBusinessKeyShowsALeftover() {
        lab.cases().terminateCaseInstance(startWithBusinessKey("C"));
        Row late = pay("C", "WAITING");

        startWithBusinessKey("C");

        assertThat(outcome(late).reason()).isEqualTo("LEFTOVER");
    }

    @Test
    void aMessageForAnEndedCaseIsParkedAtItsAlert() {
        String closed = paidAndClosed("D");
        Row stray = pay("D", "WAITING");
        assertThat(operator.diagnose(stray.id()).orElseThrow().cause())
                .contains("Instance " + closed + " of claim had this key, and ended at 2");

        lab.inbox.age(stray.messageId(), Duration.ofMinutes(61));

        assertThat(outcome(stray).reason()).isEqualTo("LEFTOVER");
    }

    private static String paidAndClosed(String key) {
        String instance = lab.startCase("claim", key);
        pay(key, "DONE");
        lab.cases().terminateCaseInstance(instance);
        return instance;
    }

    private static String startWithBusinessKey(String key) {
        return lab.cases()
                .createCaseInstanceBuilder()
                .caseDefinitionKey("claim")
                .businessKey(key)
                .variable("auftragId", key)
                .start()
                .getId();
    }

    private static Row pay(String key, String state) {
        String id = lab.server.publish("cases", "{\"auftragId\": \"%s\", \"n\": %s}".formatted(key, ++messages));
        ReturningCustomers.awaitNextPublishTime();
        return lab.inbox.messageInState(id, state);
    }

    private static Row outcome(Row row) {
        String ended = "ID_ = " + row.id() + " and STATE_ in ('PARKED', 'DONE')";
        Lab.eventually("it is parked or delivered", () -> !lab.inbox.rows(ended).isEmpty());
        return lab.inbox.rows(ended).get(0);
    }
}
