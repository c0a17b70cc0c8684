package io.github.flowablepubsub.modelcheck;

import static io.github.flowablepubsub.modelcheck.Snippets.BY_ORDER;
import static io.github.flowablepubsub.modelcheck.Snippets.correlation;
import static io.github.flowablepubsub.modelcheck.Snippets.event;
import static io.github.flowablepubsub.modelcheck.Snippets.fixed;
import static io.github.flowablepubsub.modelcheck.Snippets.flows;
import static io.github.flowablepubsub.modelcheck.Snippets.in;
import static io.github.flowablepubsub.modelcheck.Snippets.order;
import static io.github.flowablepubsub.modelcheck.Snippets.out;
import static io.github.flowablepubsub.modelcheck.Snippets.outbound;
import static io.github.flowablepubsub.modelcheck.Snippets.receives;
import static io.github.flowablepubsub.modelcheck.Snippets.waitFor;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Named.named;

import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.flowable.engine.RuntimeService;
import org.flowable.eventregistry.impl.runtime.EventInstanceImpl;
import org.flowable.eventregistry.impl.runtime.EventPayloadInstanceImpl;
import org.flowable.eventregistry.model.EventModel;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests which out parameters get the error {@code SHARED_VARIABLE}, and compares that with what Flowable does. */
@Tag("extended")
class SharedVariablesTest extends SharedShop {

    private static final String AMOUNT = out("amount", "amount");
    private static final String BY_PARCEL = correlation("orderId", "${parcel}");
    private static final String WAIT = waitFor("wait", "paid", BY_PARCEL + AMOUNT);
    private static final String BOOK = "<serviceTask id='book' flowable:async='true' flowable:expression='${amount}'/>";
    private static final String THEN_BOOK = flows("wait book") + BOOK;
    private static final String SENDS_AMOUNT = in("${amount}", "amount");
    private static final String THEN_SEND_KEY = thenSend(in("${parcel}", "orderId"));
    private static final String DATA = "<dataObject id='data' name='amount'/>";
    private static final String COPY = "expression='${execution.setVariableLocal(\"amount\", amount)}'";

    static Stream<Named<String>> sharing() {
        return Stream.of(
                named("an asynchronous step", parcels(THEN_BOOK)),
                named("a user task", parcels(flows("wait book") + "<userTask id='book'/>")),
                named("a send", parcels(thenSend(SENDS_AMOUNT))),
                named(
                        "a step after a send's sub-process",
                        parcels(flows("wait inner bill") + "<subProcess id='inner'><startEvent id='in'/>"
                                + THEN_SEND_KEY.replace("'wait'", "'in'")
                                + "</subProcess><serviceTask id='bill' flowable:expression='${amount}'/>")),
                named("a drawn send", parcels(thenSend(SENDS_AMOUNT.replace("source", "sourceExpression")))),
                named("a send that calculates", parcels(thenSend(in("EUR ${amount * 2}", "amount")))),
                named("a send that asks a bean", parcels(thenSend(in("${prices.of(execution)}", "amount")))),
                named(
                        "a send with a skip expression",
                        parcels(THEN_SEND_KEY.replace(
                                "id='book'", "id='book' flowable:skipExpression='${amount == 0}'"))),
                named("a send that chooses its channel", parcels(THEN_SEND_KEY.replace("requests", "${amount}"))),
                named(
                        "a listener of a send",
                        parcels(thenSend(
                                "<flowable:executionListener event='end' expression='${billing.book(amount)}'/>"))),
                named(
                        "a synchronous step in a send's job",
                        parcels(THEN_SEND_KEY + flows("book bill")
                                + "<serviceTask id='bill' flowable:expression='${amount}'/>")),
                named(
                        "a condition after a send",
                        parcels(THEN_SEND_KEY + flows("book choice ?amount")
                                + "<inclusiveGateway id='choice'/><endEvent id='amount'/>")),
                named("a later step", parcels(flows("wait check book") + "<manualTask id='check'/>" + BOOK)),
                named("another data object", parcels(DATA.replace("amount", "total") + THEN_BOOK)),
                named("a data object of the process", parcels(THEN_BOOK).replace("</process>", DATA + "</process>")),
                named(
                        "a wait in an inner sub-process",
                        parcels(
                                flows("each inner book") + "<subProcess id='inner'><startEvent id='in'/>"
                                        + flows("in wait") + WAIT + "</subProcess>",
                                BOOK)),
                named(
                        "a send-and-receive task",
                        parcels(
                                flows("each wait")
                                        + Snippets.send(
                                                        "paid",
                                                        "requests",
                                                        BY_PARCEL.replace(":event", ":triggerEvent") + AMOUNT)
                                                .replace("id='send'", "id='wait' flowable:triggerable='true'"),
                                THEN_BOOK)),
                named("a boundary event", boundary(THEN_BOOK)),
                named(
                        "a step's copy that is not local",
                        boundary(booksCopy(viaStep("expression='${amount}' flowable:resultVariable='copy'")))),
                named(
                        "a listener's copy that is not local",
                        boundary(booksCopy(viaListener("expression='${execution.setVariable(\"copy\", amount)}'")))),
                named("a copy of another variable", boundary(viaListener(COPY.replace("amount", "orderId")))),
                named("an event sub-process", eventSubProcess(THEN_BOOK)),
                named("a data object of an event sub-process", eventSubProcess(DATA + THEN_BOOK)));
    }

    static Stream<Named<String>> local() {
        String aggregation =
                "><extensionElements><flowable:variableAggregation target='all'><variable source='amount'/>"
                        + "</flowable:variableAggregation></extensionElements></multiInstanceLoopCharacteristics>";
        return Stream.of(
                named("a data object", parcels(DATA + THEN_BOOK)),
                named("an aggregation", parcels(THEN_BOOK).replace("'parcel'/>", "'parcel'" + aggregation)),
                named("a copy in a sub-process", parcels(viaListener(COPY))),
                named("a copy after a boundary event", boundary(viaListener(COPY))),
                named("a copy in an event sub-process", eventSubProcess(viaListener(COPY))),
                named("a copy by a step", boundary(viaStep(COPY))),
                named(
                        "a local result",
                        boundary(
                                viaStep(
                                        "expression='${amount}' flowable:resultVariable='amount' flowable:useLocalScopeForResultVariable='true'"))));
    }

    static Stream<Named<String>> harmless() {
        String synchronous = THEN_BOOK.replace("flowable:async='true'", "");
        return Stream.of(
                named("one token", order(flows("start wait") + WAIT + THEN_BOOK)),
                named(
                        "a sequential sub-process",
                        parcels(THEN_BOOK).replace("isSequential='false'", "isSequential='true'")),
                named("a synchronous step", parcels(synchronous)),
                named(
                        "a synchronous send",
                        parcels(thenSend(
                                SENDS_AMOUNT + "<flowable:sendSynchronously>true</flowable:sendSynchronously>"))),
                named("a send of the key", parcels(THEN_SEND_KEY + flows("book end") + "<endEvent id='end'/>")),
                named(
                        "an asynchronous send of the key",
                        parcels(THEN_SEND_KEY.replace("id='book'", "id='book' flowable:async='true'"))),
                named(
                        "a send of the key, and a wait",
                        parcels(THEN_SEND_KEY + flows("book reply") + waitFor("reply", "other", BY_PARCEL))),
                named(
                        "a send of the business key",
                        boundary(thenSend(in("${execution.processInstanceBusinessKey}", "orderId")))),
                named(
                        "a send of similar names",
                        boundary(thenSend(in("amount: ${amountDue + order.amount}", "amount")))),
                named("a step before the wait", parcels(flows("each book wait") + WAIT, BOOK)),
                named(
                        "a step after the sub-process",
                        parcels("").replace("</process>", flows("parcels book") + BOOK + "</process>")),
                named(
                        "an asynchronous end event",
                        boundary(synchronous + flows("book end") + "<endEvent id='end' flowable:async='true'/>")),
                named("an interrupting boundary event", boundary(THEN_BOOK).replace("'false'", "'true'")),
                named(
                        "an interrupting event sub-process",
                        eventSubProcess(THEN_BOOK).replace("'false'", "'true'")),
                named("the order's key", boundary(THEN_BOOK).replace(AMOUNT, out("orderId", "orderId"))),
                named("the parcel's key", parcels(THEN_BOOK).replace(AMOUNT, out("orderId", "parcel"))),
                named("the shipment's key, with a path back to the wait", cancellable("${shipmentId}")),
                named("a step whose expression reads other variables", parcels(THEN_BOOK.replace("amount", "parcel"))),
                named("a transient variable", parcels(THEN_BOOK).replace("target=", "transient='true' target=")),
                named("a listener bean", boundary(viaListener("delegateExpression='${copier}'"))),
                named("an event of no Pub/Sub channel", parcels(THEN_BOOK).replace(">paid<", ">other<")));
    }

    @ParameterizedTest
    @MethodSource("sharing")
    void aSharedVariableIsAnError(String model) {
        assertThat(errors(model)).extracting(ModelFinding::ignoreEntry).containsExactly("SHARED_VARIABLE:order/wait");
        assertThat(amountsAfterTwoPayments(model)).containsExactly("70", "70");
    }

    @ParameterizedTest
    @MethodSource("local")
    void aLocalVariableIsNotReported(String model) {
        assertThat(errors(model)).isEmpty();
        assertThat(amountsAfterTwoPayments(model)).containsExactlyInAnyOrder("30", "70");
    }

    @ParameterizedTest
    @MethodSource("harmless")
    void similarModelsAreNotReported(String model) {
        assertThat(errors(model)).isEmpty();
    }

    @Test
    void theErrorNamesTheVariablesTheFirstLateStepAndTheFix() {
        String model = parcels(THEN_BOOK + flows("book check") + "<userTask id='check'/>")
                .replace(AMOUNT, AMOUNT + out("orderId", "arrived"));
        assertThat(errors(model))
                .singleElement()
                .asString()
                .isEqualTo(
                        "SHARED_VARIABLE in order.bpmn, at wait: All tokens of the parallel multi-instance sub-process"
                                + " parcels write the same variables amount, arrived. Step book runs later, and may read"
                                + " another message's value. Declare a dataObject for each variable in the sub-process; see"
                                + " docs/recipes/parcels.md.");
        assertThat(errors(boundary(THEN_BOOK)))
                .singleElement()
                .asString()
                .contains("All messages of this non-interrupting event write the same variable amount.")
                .endsWith("docs/recipes/non-interrupting-event.md.");
    }

    @ParameterizedTest
    @ValueSource(strings = {"${parcel}", "${ids[loopCounter]}", "${current}"})
    void aKeyThatDiffersBetweenTheTokensIsShared(String key) {
        assertThat(errors(cancellable(key)))
                .extracting(ModelFinding::ignoreEntry)
                .containsExactly("SHARED_VARIABLE:order/cancel");
    }

    @Test
    void theErrorNamesOnlyTheVariablesThatASendReads() {
        String model = parcels(thenSend(SENDS_AMOUNT)).replace(AMOUNT, AMOUNT + out("orderId", "arrived"));
        assertThat(errors(model)).singleElement().asString().contains("the same variable amount. Step book");
    }

    private static List<ModelFinding> errors(String model) {
        return shop
                .deploy(event("paid"), event("other"), fixed("paid", ""), outbound("requests", ""), model)
                .findings()
                .stream()
                .filter(error -> error.code() == ModelFinding.Code.SHARED_VARIABLE)
                .toList();
    }

    /** Pays 30 and 70 while no job runs, and returns the amounts that the tokens at {@code book} see. */
    private static List<Object> amountsAfterTwoPayments(String model) {
        RuntimeService runtime = shop.node.engine.getRuntimeService();
        runtime.startProcessInstanceByKey("order", Map.of("orderId", "A", "ids", List.of("A", "B")));
        pay("A", "30");
        pay(model.contains("${ids}") ? "B" : "A", "70");
        return runtime.createExecutionQuery().activityId("book").list().stream()
                .map(token -> runtime.getVariable(token.getId(), "amount"))
                .toList();
    }

    private static void pay(String key, String amount) {
        EventModel paid = shop.node.events().getEventModelByKey("paid");
        shop.registry()
                .getEventRegistry()
                .sendSystemEventOutbound(new EventInstanceImpl(
                        "paid",
                        List.of(
                                new EventPayloadInstanceImpl(paid.getPayload("orderId"), key),
                                new EventPayloadInstanceImpl(paid.getPayload("amount"), amount))));
    }

    /** Completes the first lines of the sub-process {@code parcels} with a wait and an asynchronous booking. */
    static String bookingParcels(String declarations) {
        return order(flows("start parcels") + declarations + "<startEvent id='each'/>" + flows("each wait")
                + WAIT.replace("${parcel}", "${parcelIds[loopCounter]}") + THEN_BOOK + "</subProcess>");
    }

    /** The recipe's cancellation of parcels. It leads back to the wait, and thus to a step that may read anything. */
    private static String cancellable(String key) {
        return parcels(
                flows("each choose wait book", "cancel wait") + WAIT + DATA
                        + "<serviceTask id='choose' flowable:expression='${parcel}' flowable:resultVariable='current'/>",
                BOOK.replace("expression='${amount}'", "delegateExpression='${billing}'")
                        + "<boundaryEvent id='cancel' attachedToRef='wait'>"
                        + receives("paid", correlation("orderId", key) + out("orderId", "cancelledId"))
                        + "</boundaryEvent>");
    }

    private static String parcels(String afterWait) {
        return parcels(flows("each wait") + WAIT, afterWait);
    }

    private static String parcels(String wait, String more) {
        return order(flows("start parcels") + "<subProcess id='parcels'><multiInstanceLoopCharacteristics"
                + " isSequential='false' flowable:collection='${ids}' flowable:elementVariable='parcel'/>"
                + "<startEvent id='each'/>" + wait + more + "</subProcess>");
    }

    private static String boundary(String afterWait) {
        return order(flows("start fulfil") + "<userTask id='fulfil'/>"
                + "<boundaryEvent id='wait' attachedToRef='fulfil' cancelActivity='false'>"
                + receives("paid", BY_ORDER + AMOUNT) + "</boundaryEvent>" + afterWait);
    }

    private static String eventSubProcess(String afterWait) {
        return order(flows("start fulfil") + "<userTask id='fulfil'/>"
                + "<subProcess id='payments' triggeredByEvent='true'><startEvent id='wait' isInterrupting='false'>"
                + receives("paid", BY_ORDER + AMOUNT) + "</startEvent>" + afterWait + "</subProcess>");
    }

    private static String thenSend(String extensions) {
        return flows("wait book")
                + Snippets.send("paid", "requests", extensions).replace("'send'", "'book'");
    }

    private static String viaListener(String implementation) {
        return "<sequenceFlow sourceRef='wait' targetRef='book'><extensionElements>"
                + "<flowable:executionListener event='take' " + implementation + "/></extensionElements></sequenceFlow>"
                + BOOK;
    }

    private static String booksCopy(String elements) {
        return elements.replace(BOOK, BOOK.replace("amount", "copy"));
    }

    private static String viaStep(String implementation) {
        return flows("wait copy book") + "<serviceTask id='copy' flowable:" + implementation + "/>" + BOOK;
    }
}
