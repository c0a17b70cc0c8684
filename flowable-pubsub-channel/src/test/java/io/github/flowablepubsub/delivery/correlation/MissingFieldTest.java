package io.github.flowablepubsub.delivery.correlation;

import static io.github.flowablepubsub.delivery.correlation.PaymentLab.BOOK;
import static io.github.flowablepubsub.lab.Models.catchMessage;
import static io.github.flowablepubsub.lab.Models.flow;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.flowablepubsub.lab.InboxTable.Row;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.operations.RepairResult;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests plain BPMN messages that lack a field. Each test has one name for its channel and process. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("extended")
class MissingFieldTest {

    private static final String PARKED = "PARKED MISSING_FIELD";
    private static final String START = "<startEvent id='start'/>" + flow("start", "wait");
    private static final String LOOP = catchMessage("wait") + BOOK + flow("wait", "book") + flow("book", "wait");

    private final PaymentLab shop = new PaymentLab(TestDatabase.H2);

    @BeforeAll
    void deployEvents() {
        shop.event("paid", "amount:integer", "note:string", "lines:json");
        shop.event("refunded", "amount:integer");
        shop.event("placed", "amount:integer");
    }

    @BeforeEach
    void forgetBookings() {
        shop.booked.clear();
    }

    @AfterAll
    void stop() {
        shop.close();
    }

    @ParameterizedTest
    @CsvSource({"valued, 70", "nulled, null"})
    void aPaymentWithoutAnAmountIsParked_untilItIsEdited(String name, String amount) {
        String order = start(name, START + LOOP);
        shop.expect("DONE", pay(name, ", 'amount': 30"));
        Row row = shop.expect(PARKED, pay(name, ""));
        assertThat(row.error()).contains("field amount", order).doesNotContain("note");
        assertThat(shop.inbox().explain(row.id())).anyMatch(line -> line.contains("Edit the message"));
        assertThat(shop.runtime().getVariables(order)).containsOnlyKeys("auftragId", "amount");

        shop.expect(PARKED, shop.retry(row));
        var seen = shop.inbox().get(row.id()).orElseThrow().seen();
        assertThat(shop.inbox().deliver(seen, order, "operator")).asString().contains("Refused", "field amount");
        byte[] body = PaymentLab.body("paid", "A", ", 'amount': " + amount).getBytes(UTF_8);
        assertThat(shop.inbox().editAndRetry(seen, body, Map.of(), "operator", "asked the provider"))
                .isInstanceOf(RepairResult.Done.class);

        shop.expect("DONE", row.messageId());
        assertThat(shop.booked).containsExactly("A 30", "A " + amount);
    }

    @Test
    void anIgnoredFindingLetsTheValueOfThatFieldLast() {
        start("lasting", START + LOOP);
        shop.expect("DONE", pay("lasting", ", 'amount': 30, 'note': 'first'"));
        Row row = shop.expect(PARKED, pay("lasting", ", 'note': 'second'"));

        shop.ignoreAsAdvised(row);
        shop.expect("DONE", shop.retry(row));
        assertThat(shop.expect(PARKED, pay("lasting", "")).error())
                .contains("field note")
                .doesNotContain("amount");
        assertThat(shop.booked).containsExactly("A 30", "A 30");
    }

    @Test
    void oneReleaseIgnoresAllFieldsThatAMessageLacks() {
        start("several", START + LOOP);
        shop.expect("DONE", pay("several", ", 'amount': 30, 'note': 'first', 'lines': [1]"));
        Row row = shop.expect(PARKED, pay("several", ", 'amount': 70"));

        shop.ignoreAsAdvised(row);
        shop.expect("DONE", shop.retry(row));
        assertThat(shop.booked).containsExactly("A 30", "A 70");
    }

    @Test
    void aRefundDoesNotBookThePaymentsAmount() {
        start("refund", Models.chainOf(catchMessage("wait"), catches("back", "refundMessage"), BOOK));
        shop.expect("DONE", pay("refund", ", 'amount': 30"));

        shop.expect(PARKED, shop.publish("refund", "refunded", "A", ""));
        assertThat(shop.booked).isEmpty();
    }

    @Test
    void aJsonValueIsRecognisedAfterFlowableHasStoredIt() {
        start("json", START + LOOP);
        shop.expect("DONE", pay("json", ", 'amount': 30, 'lines': [{'price': 1.50}]"));

        assertThat(shop.expect(PARKED, pay("json", ", 'amount': 70")).error()).contains("field lines");
    }

    @Test
    void aPaymentIsAlsoParkedIfThePreviousOnesRowIsGone() {
        start("monthly", START + LOOP);
        Row first = shop.expect("DONE", pay("monthly", ", 'amount': 30"));
        shop.lab.inbox.sql("delete from FLW_PUBSUB_INBOX where ID_ = " + first.id());

        shop.expect(PARKED, pay("monthly", ""));
        shop.expect("DONE", pay("monthly", ", 'amount': 70"));
        assertThat(shop.booked).containsExactly("A 30", "A 70");
    }

    @Test
    void aPaymentThatHasStartedTheInstanceIsNotBookedAgain() {
        deploy("first", startsBy("m") + flow("start", "book") + LOOP);
        shop.expect("DONE", pay("first", ", 'amount': 30"));

        shop.expect(PARKED, pay("first", ""));
        assertThat(shop.booked).containsExactly("A 30");
    }

    @Test
    void theAmountOfTheOrdersStartMessageLasts() {
        deploy("placed", startsBy("placeMessage") + flow("start", "wait") + LOOP);
        shop.expect("DONE", shop.publish("placed", "placed", "A", ", 'amount': 100"));

        shop.expect("DONE", pay("placed", ""));
        shop.expect("DONE", pay("placed", ""));
        assertThat(shop.booked).containsExactly("A 100", "A 100");
    }

    @Test
    void aValueThatTheAppHasSetLasts() {
        String order = start("own", START + LOOP);
        shop.runtime().setVariable(order, "amount", 100);
        shop.expect("DONE", pay("own", ""));
        shop.expect("DONE", pay("own", ", 'amount': 30"));
        shop.runtime().setVariable(order, "amount", 70);
        shop.expect("DONE", pay("own", ""));

        assertThat(shop.booked).containsExactly("A 100", "A 30", "A 70");
    }

    @ParameterizedTest
    @CsvSource({"toNull, null", "toZero, 0"})
    void aModelThatResetsTheVariableIsHealthy(String name, String value) {
        String reset =
                "<serviceTask id='reset' flowable:expression='${" + value + "}' flowable:resultVariable='amount'/>";
        start(name, START + LOOP.replace(flow("book", "wait"), reset + flow("book", "reset") + flow("reset", "wait")));
        shop.expect("DONE", pay(name, ", 'amount': 0"));
        shop.expect("DONE", pay(name, ", 'amount': 30"));
        shop.expect("DONE", pay(name, ""));

        assertThat(shop.booked).containsExactly("A 0", "A 30", "A " + value);
    }

    @Test
    void aFieldThatNoMessageHasCostsNoStatement() {
        start("cheap", START + LOOP);
        String all = ", 'amount': 30, 'note': null, 'lines': null";
        shop.expect("DONE", pay("cheap", all));

        var complete = shop.statementsOf(() -> shop.expect("DONE", pay("cheap", all)));
        var sparse = shop.statementsOf(() -> shop.expect("DONE", pay("cheap", ", 'amount': 30")));

        assertThat(sparse).noneMatch(statement -> statement.is("where INSTANCE_ID_"));
        assertThat(sparse.stream().filter(statement -> statement.is("ACT_RU_VARIABLE")))
                .isNotEmpty()
                .hasSameSizeAs(complete.stream()
                        .filter(statement -> statement.is("ACT_RU_VARIABLE"))
                        .toList());
    }

    private static String catches(String id, String message) {
        return catchMessage(id).replace("\"m\"", "\"" + message + "\"");
    }

    private static String startsBy(String message) {
        return "<startEvent id='start'><messageEventDefinition messageRef='" + message + "'/></startEvent>";
    }

    private void deploy(String name, String elements) {
        String messages = "<message id='refundMessage' name='Refunded'/><message id='placeMessage' name='Placed'/>";
        shop.node().deployProcess(Models.withMessage(name, elements).replace("<process ", messages + "<process "));
        shop.channel(
                name,
                ", 'correlation': {'processDefinitionKey': '" + name + "', 'variable': 'auftragId', 'messageNames':"
                        + " {'paid': '" + Models.MESSAGE + "', 'refunded': 'Refunded', 'placed': 'Placed'}}");
    }

    private String start(String name, String elements) {
        deploy(name, elements);
        return shop.start(name, "A");
    }

    private String pay(String channel, String fields) {
        return shop.publish(channel, "paid", "A", fields);
    }
}
