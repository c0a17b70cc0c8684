package io.github.flowablepubsub.delivery.correlation;

import static io.github.flowablepubsub.delivery.correlation.PaymentLab.BOOK;
import static io.github.flowablepubsub.lab.Models.flow;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.flowablepubsub.lab.InboxTable.Row;
import io.github.flowablepubsub.lab.Lab;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/**
 * Tests an audit process that starts on the event that orders wait for. Each test has one name for its channel, event and
 * order process.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("extended")
class AuditStartTest {

    private static final String BUFFERED = "WAITING NO_MATCH";
    private static final String AMOUNT = "<flowable:eventOutParameter source='amount' target='amount'/>";

    private final PaymentLab shop = new PaymentLab(TestDatabase.H2);

    @BeforeEach
    void forgetBookings() {
        shop.booked.clear();
    }

    @AfterAll
    void stop() {
        shop.close();
    }

    @Test
    void earlyPaymentsStayBuffered_andThenReachTheOrderAndTheAudit() {
        deploy("early", "");
        List<String> orders = IntStream.range(0, 10).mapToObj(i -> "A" + i).toList();
        List<Row> rows = orders.stream()
                .map(order -> shop.expect(BUFFERED, pay("early", order)))
                .toList();
        assertThat(audits("early")).isZero();
        assertThat(shop.inbox().explain(rows.get(0).id()))
                .anyMatch(line -> line.contains("start event of process early-audit matches, but process early waits"));

        orders.forEach(order -> shop.start("early", order));
        rows.forEach(shop.lab::done);
        assertThat(shop.booked)
                .containsExactlyInAnyOrderElementsOf(
                        orders.stream().map(order -> order + " 30").toList());
        assertThat(audits("early")).isEqualTo(10);
    }

    @Test
    void aPaymentWithoutAnOrderExpires_andAnIgnoredFindingGivesItToTheAudit() {
        deploy("stray", "");
        String payment = pay("stray", "A");
        shop.expect(BUFFERED, payment);
        // Ageing the row would end its time to live before the audit process was deployed.
        shop.lab.inbox.sql("update FLW_PUBSUB_INBOX set EXPIRES_AT_ = current_timestamp(6),"
                + " NEXT_ATTEMPT_ = current_timestamp(6) where MESSAGE_ID_ = '" + payment + "'");
        Row row = shop.lab.inbox.messageInState(payment, "PARKED");
        assertThat(row.reason()).isEqualTo("NO_MATCH");

        shop.ignoreAsAdvised(row);
        shop.expect("DONE", shop.retry(row));
        assertThat(audits("stray")).isOne();
    }

    @Test
    void anAuditWithItsOwnEventGetsEveryPaymentAtOnce() {
        deploy("apart", "");
        Row early = shop.expect(BUFFERED, pay("apart", "A"));

        shop.event("apartForAudit", "amount:integer");
        deployAudit("apart", "apartForAudit");
        shop.expect("DONE", shop.publish("apart", "apartForAudit", "A", ""));
        shop.start("apart", "A");
        shop.lab.done(early);
        assertThat(shop.booked).containsExactly("A 30");
        assertThat(audits("apart")).isOne();
    }

    @Test
    void anOrderProcessThatIsDeployedLastIsNoticed() {
        shop.event("last", "amount:integer");
        deployAudit("last", "last");
        shop.channel("last", "");
        shop.expect("DONE", pay("last", "A"));

        deployOrder("last", "");
        shop.expect(BUFFERED, pay("last", "B"));
    }

    @Test
    void withAfterCorrelationAnEarlyPaymentIsNacked() {
        deploy("direct", ", 'policy': {'ack': 'afterCorrelation'}");
        String payment = pay("direct", "A");
        Lab.eventually("an outcome", () -> shop.lab.server.stats("direct").nacks() > 0 || audits("direct") > 0);

        shop.start("direct", "A");
        shop.expect("DONE", payment);
        assertThat(shop.booked).containsExactly("A 30");
    }

    @Test
    void aChannelWithoutABufferStartsTheAuditAtOnce() {
        deploy("unbuffered", ", 'policy': {'buffer': {'timeToLive': 'PT0S'}}");

        shop.expect("DONE", pay("unbuffered", "A"));
        assertThat(audits("unbuffered")).isOne();
    }

    @Test
    void aPaymentThatStartsTheWaitingProcessIsNotEarly() {
        deploy("starting", "");
        shop.node()
                .deployProcess(Models.definitions(
                        "starting",
                        start("starting", "<flowable:eventOutParameter source='auftragId' target='auftragId'/>")
                                + Models.catchEvent("wait", "starting")
                                + flow("start", "wait")));

        shop.expect("DONE", pay("starting", "A"));
        assertThat(audits("starting")).isOne();
    }

    @Test
    void aMessageThatTheWaitCanNeverTakeIsNotKeptForIt() {
        deploy("kinds", "");
        String kind = "{'name': 'kind', 'type': 'string', 'correlationParameter': true}".replace('\'', '"');
        shop.node().deployEvents(Map.of("kinds.event", Models.event("kinds").replaceFirst("\\[", "[" + kind + ", ")));
        deployOrder("kinds", "<flowable:eventCorrelationParameter name='kind' value='card'/>");

        shop.expect("DONE", shop.publish("kinds", "kinds", "A", ", 'kind': 'cash'"));
        shop.expect("DONE", shop.publish("kinds", "kinds", "B", ""));
        shop.expect(BUFFERED, shop.publish("kinds", "kinds", "C", ", 'kind': 'card'"));
    }

    @Test
    void aMessageIsNotKeptForAWaitWhoseKeysBeginDifferently() {
        deploy("prefix", "");
        shop.node()
                .deployProcess(Models.chain(
                        "prefix", Models.catchEvent("wait", "prefix").replace("${auftragId}", "B2B-${auftragId}")));

        shop.expect("DONE", pay("prefix", "A"));
        shop.expect(BUFFERED, pay("prefix", "B2B-A"));
    }

    @Test
    void startMessagesDoNotEachListTheModels() {
        shop.event("many", "amount:integer");
        deployAudit("many", "many");
        shop.channel("many", "");
        shop.expect("DONE", pay("many", "first"));

        var statements =
                shop.statementsOf(() -> IntStream.range(0, 10).forEach(i -> shop.expect("DONE", pay("many", "A" + i))));

        assertThat(statements.stream().filter(each -> each.is("ACT_RE_PROCDEF") && each.is("row_number()")))
                .hasSizeLessThan(5);
        assertThat(audits("many")).isEqualTo(11);
    }

    /** Deploys the channel last, so that no deployment is refused. */
    private void deploy(String name, String options) {
        shop.event(name, "amount:integer");
        deployOrder(name, AMOUNT);
        deployAudit(name, name);
        shop.channel(name, options);
    }

    private void deployOrder(String name, String more) {
        String wait = Models.catchEvent("wait", name).replace("</extensionElements>", more + "</extensionElements>");
        shop.node().deployProcess(Models.chain(name, wait, BOOK));
    }

    private void deployAudit(String name, String event) {
        shop.node()
                .deployProcess(Models.definitions(
                        name + "-audit", start(event, "") + Models.userTask("review") + flow("start", "review")));
    }

    private static String start(String event, String more) {
        return "<startEvent id='start'>" + ModelMismatchTest.receives(event, more) + "</startEvent>";
    }

    private long audits(String name) {
        return shop.runtime()
                .createProcessInstanceQuery()
                .processDefinitionKey(name + "-audit")
                .count();
    }

    private String pay(String name, String order) {
        return shop.publish(name, name, order, ", 'amount': 30");
    }
}
