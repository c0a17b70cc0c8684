package io.github.flowablepubsub.delivery.correlation;

import static io.github.flowablepubsub.delivery.correlation.PaymentLab.BOOK;
import static io.github.flowablepubsub.lab.Models.flow;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.flowablepubsub.lab.InboxTable.Row;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** Tests orders that wait at an event-based gateway for a payment with an amount, or a shipment without one. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ErasedVariableTest {

    private static final String PARKED = "PARKED ERASES_VARIABLE";
    private static final String AMOUNT = "<flowable:eventOutParameter source='amount' target='amount'/>";
    private static final String AGAIN = flow("payment", "either");

    private final PaymentLab shop = new PaymentLab(TestDatabase.H2, "LOSING_BRANCH_SETS_VARIABLE:unchecked/either");

    @BeforeAll
    void deployEvents() {
        shop.event("paid", "amount:integer");
        shop.event("shipped", "fee:integer");
        shop.channel("orders", "");
    }

    @BeforeEach
    void forgetBookings() {
        shop.booked.clear();
    }

    @AfterAll
    void stop() {
        shop.close();
    }

    @Test
    void aShipmentThatWouldEraseTheOrdersAmountIsParked_untilTheOrderIsMigrated() {
        String order = start("own", AMOUNT, "", "");
        shop.runtime().setVariable(order, "amount", 100);
        Row row = shop.expect(PARKED, ship("own", ""));
        assertThat(row.error()).contains("variable amount", "gateway either", "branch payment", order);
        shop.expect(PARKED, shop.retry(row));
        assertThat(shop.inbox().deliver(shop.inbox().get(row.id()).orElseThrow().seen(), order, "operator"))
                .asString()
                .contains("Refused", "variable amount");

        deploy("own", AMOUNT.replace("target='amount'", "target='paidAmount'"), "", "");
        shop.node()
                .engine
                .getProcessMigrationService()
                .createProcessInstanceMigrationBuilder()
                .migrateToProcessDefinition("own", 2)
                .migrate(order);
        shop.expect("DONE", shop.retry(row));
        assertThat(shop.booked).containsExactly("own 100");
    }

    @Test
    void aShipmentThatWouldEraseAnEarlierRoundsAmountIsParked_untilTheFindingIsIgnored() {
        start("loop", AMOUNT, "", AGAIN);
        shop.expect("DONE", pay("loop", ", 'amount': 30"));
        Row row = shop.expect(PARKED, ship("loop", ""));
        assertThat(shop.booked).isEmpty();

        shop.ignoreAsAdvised(row);
        shop.expect("DONE", shop.retry(row));
        assertThat(shop.booked).containsExactly("loop null");
    }

    @Test
    void aMessageWhoseOwnValueWouldBeErasedIsParked() {
        start("two", AMOUNT, AMOUNT.replace("source='amount'", "source='fee'"), "");

        shop.expect(PARKED, ship("two", ", 'fee': 5"));
        assertThat(shop.booked).isEmpty();
    }

    @Test
    void aLoopThatCopiesAndResetsTheValueIsHealthy() {
        String order = start(
                "reset",
                AMOUNT,
                "",
                "<serviceTask id='keep' flowable:expression='${amount}' flowable:resultVariable='paidAmount'/>"
                        + "<serviceTask id='clear' flowable:expression='${null}' flowable:resultVariable='amount'/>"
                        + flow("payment", "keep")
                        + flow("keep", "clear")
                        + flow("clear", "either"));
        shop.expect("DONE", pay("reset", ", 'amount': 30"));
        shop.expect("DONE", ship("reset", ""));

        assertThat(shop.runtime().getVariable(order, "paidAmount")).isEqualTo(30);
    }

    @Test
    void aNullThatTheWinnerSetsItselfIsMeant() {
        shop.event("shipped", "fee:integer", "amount:integer");
        start("both", AMOUNT, AMOUNT, AGAIN);
        shop.expect("DONE", pay("both", ", 'amount': 30"));
        shop.expect("DONE", ship("both", ""));
        shop.event("shipped", "fee:integer");

        assertThat(shop.booked).containsExactly("both null");
    }

    @Test
    void aGatewayWithFreshVariablesIsHealthy_andCostsNoStatement() {
        start("fresh", AMOUNT, "", "");
        start("unchecked", AMOUNT, "", "");

        assertThat(variableQueries("fresh")).isNotEmpty().hasSameSizeAs(variableQueries("unchecked"));
        assertThat(shop.booked).containsExactly("fresh null", "unchecked null");
    }

    private List<?> variableQueries(String order) {
        return shop.statementsOf(() -> shop.expect("DONE", ship(order, ""))).stream()
                .filter(statement -> statement.is("from ACT_RU_VARIABLE"))
                .toList();
    }

    private void deploy(String name, String outOfPayment, String outOfShipment, String afterPayment) {
        String gateway = "<eventBasedGateway id=\"either\"/>";
        String shipment = wait("shipment", "shipped", outOfShipment);
        shop.node()
                .deployProcess(Models.definitions(
                        name,
                        Models.chainOf(gateway, shipment, BOOK, Models.userTask("review"))
                                + wait("payment", "paid", outOfPayment)
                                + flow("either", "payment")
                                + afterPayment));
    }

    private static String wait(String id, String event, String out) {
        return Models.catchEvent(id, event).replace("</extensionElements>", out + "</extensionElements>");
    }

    /** The order has its process's name. */
    private String start(String name, String outOfPayment, String outOfShipment, String afterPayment) {
        deploy(name, outOfPayment, outOfShipment, afterPayment);
        return shop.start(name, name);
    }

    private String pay(String order, String fields) {
        return shop.publish("orders", "paid", order, fields);
    }

    private String ship(String order, String fields) {
        return shop.publish("orders", "shipped", order, fields);
    }
}
