package io.github.flowablepubsub.delivery.correlation;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.flowablepubsub.lab.CaseLab;
import io.github.flowablepubsub.lab.InboxTable.Row;
import io.github.flowablepubsub.lab.Lab;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.operations.PubSubInboxService;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.condition.EnabledIf;

/** Like {@link ModelMismatchTest}, for cases. Each test has one name for its event and its case. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@EnabledIf("io.github.flowablepubsub.delivery.correlation.CaseTest#isThere")
class CaseModelMismatchTest {

    private CaseLab lab;
    private PubSubInboxService inbox;

    @BeforeAll
    void start() {
        lab = new CaseLab(
                Map.of(), settings -> settings.setModelCheckIgnore(List.of("MISSING_CORRELATION:collector/wait")));
        inbox = lab.node.pubsub.inbox();
        lab.server.createSubscription("cases", lab.server.createTopic("cases"));
        lab.node.deployEvents(
                Map.of("c.channel", Models.channel("cases", "cases", "{}", "{\"jsonField\": \"type\"}", "")));
    }

    @AfterAll
    void stop() {
        lab.close();
    }

    @Test
    void aListenerThatReadsARenamedFieldGetsItsValueAfterTheFix() {
        deployEvent("renamed", "text");
        lab.deployCase(waiting("renamed"));
        String instance = lab.startCase("renamed", "A");
        deployEvent("renamed", "words");

        Row row = publish("renamed", "A");
        assertThat(row.reason()).isEqualTo("UNKNOWN_FIELD");
        assertThat(row.error()).contains("case renamed", "UNKNOWN_FIELD:renamed/wait.text");

        deployEvent("renamed", "text");
        retry(row);
        assertThat(lab.cases().getVariable(instance, "text")).isEqualTo("paid");
    }

    @Test
    void anAuditProcessLeavesAnEarlyMessageForTheCaseThatWaitsForIt() {
        deployEvent("audited", "text");
        lab.deployCase(waiting("audited"));
        lab.node.deployProcess(Models.definitions(
                "audit", "<startEvent id='start'>" + ModelMismatchTest.receives("audited", "") + "</startEvent>"));
        String early = lab.server.publish("cases", "{\"type\": \"audited\", \"auftragId\": \"A\", \"text\": \"paid\"}");
        assertThat(lab.inbox.messageInState(early, "WAITING").error()).contains("case audited waits");

        String instance = lab.startCase("audited", "A");
        lab.inbox.messageInState(early, "DONE");
        assertThat(lab.cases().getVariable(instance, "text")).isEqualTo("paid");
    }

    @Test
    void aCaseWhoseStartReadsAnUnknownFieldStartsOnceAfterTheFix() {
        deployEvent("opened", "words");
        lab.deployCase(waiting("opened")
                .replace("<flowable:eventType>opened", "<flowable:eventType>other")
                .replace(
                        "<casePlanModel",
                        ModelMismatchTest.receives("opened", ModelMismatchTest.reads("text") + reference())
                                + "<casePlanModel"));

        Row row = publish("opened", "A");
        assertThat(row.reason()).isEqualTo("UNKNOWN_FIELD");

        deployEvent("opened", "text");
        retry(row);
        assertThat(lab.cases("opened")).isEqualTo(1);
        assertThat(lab.cases()
                        .createCaseInstanceQuery()
                        .variableValueEquals("paid", "paid")
                        .count())
                .isEqualTo(1);
    }

    @Test
    void aListenerWithoutCorrelationGetsOnlyWhatAnOperatorDelivers() {
        String instance = startWithoutCorrelation("anyone");

        assertThat(publish("anyone", "stranger").reason()).isEqualTo("MISSING_CORRELATION");
        Row own = publish("anyone", "A");
        assertThat(lab.isPast(instance)).isFalse();

        inbox.deliver(inbox.get(own.id()).orElseThrow().seen(), instance, "operator");
        assertThat(lab.isPast(instance)).isTrue();
    }

    @Test
    void aListenerNeedsNoCorrelationIfTheFindingIsIgnored() {
        String instance = startWithoutCorrelation("collector");

        assertThat(publish("collector", "stranger").state()).isEqualTo("DONE");
        assertThat(lab.isPast(instance)).isTrue();
    }

    private String startWithoutCorrelation(String name) {
        deployEvent(name, "text");
        lab.deployCase(waiting(name).replaceFirst("<flowable:eventCorrelationParameter[^>]*>", ""));
        return lab.startCase(name, "A");
    }

    private static String waiting(String name) {
        return CaseTest.waiting(name, name, "<humanTask id=\"afterwards\"/>");
    }

    private static String reference() {
        return "<flowable:eventOutParameter source='auftragId' target='auftragId'/>";
    }

    private void deployEvent(String name, String field) {
        lab.node.deployEvents(Map.of(name + ".event", Models.event(name).replace("text", field)));
    }

    /** Publishes a message, and returns its row as soon as it is delivered or parked. */
    private Row publish(String event, String order) {
        String id = lab.server.publish(
                "cases", "{\"type\": \"%s\", \"auftragId\": \"%s\", \"text\": \"paid\"}".formatted(event, order));
        String settled = "MESSAGE_ID_ = '" + id + "' and STATE_ in ('DONE', 'PARKED')";
        Lab.eventually("delivered or parked", () -> !lab.inbox.rows(settled).isEmpty());
        return lab.inbox.rows(settled).get(0);
    }

    private void retry(Row row) {
        inbox.retry(inbox.get(row.id()).orElseThrow().seen(), "operator");
        lab.inbox.messageInState(row.messageId(), "DONE");
    }
}
