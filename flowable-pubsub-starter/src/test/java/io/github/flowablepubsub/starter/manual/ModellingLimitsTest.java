package io.github.flowablepubsub.starter.manual;

import static io.github.flowablepubsub.lab.Models.flow;
import static io.github.flowablepubsub.starter.manual.WaitingRecipe.cancellation;
import static io.github.flowablepubsub.starter.manual.WaitingRecipe.reminder;
import static io.github.flowablepubsub.starter.manual.WaitingRecipe.send;
import static io.github.flowablepubsub.starter.manual.WaitingRecipe.startAt;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.github.flowablepubsub.lab.Manual;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.lab.Recipes;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the forms that the manual warns against. If a new Flowable version fails a test, correct that warning. */
@Tag("extended")
class ModellingLimitsTest {

    private static final String CANCELLING_SUB_PROCESS =
            """
            <subProcess id="cancellation" triggeredByEvent="true">
              <startEvent id="interrupted" isInterrupting="true"><extensionElements>
                <flowable:eventType>orderCancelled</flowable:eventType>
                <flowable:eventCorrelationParameter name="orderId" value="${orderId}"/>
              </extensionElements></startEvent>
              <sequenceFlow sourceRef="interrupted" targetRef="endCancelled"/>
              <endEvent id="endCancelled"/>
            </subProcess>""";

    private static RecipeLab order;

    @BeforeAll
    static void start() {
        order = new RecipeLab();
    }

    @AfterAll
    static void stop() {
        order.close();
    }

    @Test
    void anInterruptingEventSubProcessDropsAPendingBookingAndAnUnsentEvent() {
        order.start(Recipes.with(
                Recipes.read("instalments/instalments.bpmn"),
                flow("start", "confirm") + send("confirm", "confirmed") + CANCELLING_SUB_PROCESS));
        order.pay("a", 30);

        order.cancelOrder();
        order.runJobs();

        assertThat(order.hasEnded()).isTrue();
        assertThat(order.undelivered()).isZero();
        assertThat(order.booked()).isEmpty();
        assertThat(order.sent()).isEmpty();
    }

    @Test
    void aMigrationRepeatsASendWhoseNextStepHasFailedUnderANewEventId() {
        String corrected = Models.chainOf(
                Manual.block("docs/sending.md", "file: submit.bpmn"),
                "<serviceTask id=\"invoice\" flowable:expression=\"${billing.invoice(orderId)}\"/>");
        order.start(corrected.replace("billing", "biling"));
        assertThatThrownBy(order::runJobs).hasStackTraceContaining("biling");

        order.migrateTo(corrected);
        order.runJobs();

        assertThat(order.eventIds()).hasSize(2).doesNotHaveDuplicates();
        assertThat(order.booked()).containsExactly("invoice");
    }

    @Test
    void aMigrationMakesAMultiInstanceWaitAwaitArrivedParcelsAgain_andDropsItsBoundaryEvents() {
        order.start(
                startAt("eachParcel")
                        + cancellation("eachParcel") + "<endEvent id='cancelled'/>"
                        + """
                <receiveTask id="eachParcel">
                  <extensionElements>
                    <flowable:eventType>parcelDelivered</flowable:eventType>
                    <flowable:eventCorrelationParameter name="parcelId" value="${parcelIds[loopCounter]}"/>
                  </extensionElements>
                  <multiInstanceLoopCharacteristics flowable:collection="${parcelIds}"/>
                </receiveTask>""");
        order.deliverParcel("a", 30);
        order.runJobs();
        assertThat(order.subscriptions("parcelDelivered")).isEqualTo(3);
        assertThat(order.subscriptions("orderCancelled")).isOne();

        order.migrate();

        assertThat(order.subscriptions("parcelDelivered")).isEqualTo(4);
        assertThat(order.subscriptions("orderCancelled")).isZero();
    }

    @Test
    void aMigrationDoublesTheBoundaryEventsOfAPendingAsynchronousSendAndReceiveTask() {
        order.start(WaitingRecipe.SEND_AND_RECEIVE
                .model()
                .replace("flowable:triggerable", "flowable:async='true' flowable:triggerable"));

        order.migrate();
        order.runJobs();

        assertThat(order.subscriptions("orderCancelled")).isEqualTo(2);
    }

    @Test
    void withoutTheDataObjectAParcelIsBookedWithAnotherParcelsAmount() {
        order.start(Recipes.changed(WaitingRecipe.PARCELS.file(), "<dataObject id=\"parcelAmount.*", ""));

        order.deliverParcel("a", 30);
        order.deliverParcel("b", 20);
        order.runJobs();

        assertThat(order.booked()).containsExactlyInAnyOrder("a=20", "b=20");
    }

    @Test
    void aSendTaskReadsItsVariablesInItsJob_soItNeedsALocalCopy() {
        String withCopy = paymentsLeadTo(send("book", "${amount}"));

        payTwice(withCopy.replaceAll("<flowable:executionListener.*", ""));
        assertThat(order.sent()).containsExactly("text:70", "text:70");

        payTwice(withCopy);
        assertThat(order.sent()).containsExactlyInAnyOrder("text:30", "text:70");
    }

    @Test
    void aLocalCopyIsLostAtAParallelGateway() {
        payTwice(Recipes.with(
                paymentsLeadTo("<parallelGateway id='book'/>"), flow("book", "send") + send("send", "${amount}")));

        assertThat(order.sent()).containsExactly("text:70", "text:70");
    }

    @Test
    void anEventSubProcessStopsListeningWhenAReminderEndsBesideAMultiInstanceActivity() {
        order.start(Recipes.with(WaitingRecipe.PARCELS.file(), reminder("eachParcel") + CANCELLING_SUB_PROCESS));
        assertThat(order.subscriptions("orderCancelled")).isOne();

        order.fireTimer("remind");
        order.runJobs();
        order.cancelOrder();

        assertThat(order.undelivered()).isOne();
        assertThat(order.hasEnded()).isFalse();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theFirstEndEventOfANonInterruptingEventSubProcessEndsItsOtherBranches_unlessTheyAreJoined(boolean joined) {
        order.start(Models.chainOf(Models.userTask("fulfil"))
                + """
                <subProcess id="onPayment" triggeredByEvent="true">
                  <startEvent id="payment" isInterrupting="false"><extensionElements>
                    <flowable:eventType>paymentReceived</flowable:eventType>
                    <flowable:eventCorrelationParameter name="orderId" value="${orderId}"/>
                  </extensionElements></startEvent>
                  <sequenceFlow sourceRef="payment" targetRef="fork"/>
                  <parallelGateway id="fork"/>
                  <sequenceFlow sourceRef="fork" targetRef="first"/>
                  <sequenceFlow sourceRef="fork" targetRef="second"/>
                  %s %s
                  <sequenceFlow sourceRef="first" targetRef="merge"/>
                  <sequenceFlow sourceRef="second" targetRef="merge"/>
                  <%s id="merge"/>
                  <sequenceFlow sourceRef="merge" targetRef="handled"/>
                  <endEvent id="handled"/>
                </subProcess>"""
                        .formatted(
                                send("first", "1"),
                                send("second", "2"),
                                joined ? "parallelGateway" : "exclusiveGateway"));

        order.pay("a", 30);
        order.runJobs();

        assertThat(order.sent()).hasSize(joined ? 2 : 1);
    }

    @Test
    void afterASentFieldIsRenamedARunningInstanceSendsNeitherName_unlessTheOldFieldIsKept() {
        String oldField = "{'name': 'text', 'type': 'string'}";
        String newField = "{'name': 'note', 'type': 'string'}";
        order.deployEvent("renamed", oldField);
        order.start(Models.chainOf(send("first", "1"), Models.userTask("check"), send("second", "2"))
                .replace("notice", "renamed"));

        order.deployEvent("renamed", oldField + ", " + newField);
        order.runJobs();
        order.deployEvent("renamed", newField);
        order.completeUserTasks();
        order.runJobs();

        assertThat(order.sent()).containsExactly("text:1", "renamed");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aCancellationOnTheParcelsSubProcessDropsAPendingBooking(boolean deadLettered) {
        order.start(Recipes.with(WaitingRecipe.PARCELS.file(), cancellation("eachParcel")));
        order.deliverParcel("a", 30);
        if (deadLettered) {
            order.deadLetterJobs();
        }

        order.cancelOrder();
        order.retryDeadLetteredJobs();

        assertThat(order.hasEnded()).isTrue();
        assertThat(order.booked()).isEmpty();
    }

    @Test
    void aParcelThatIsStillAtAJobBeforeItsWaitMissesTheCancellation() {
        order.start(Recipes.changed(
                WaitingRecipe.PARCELS.file(), "<serviceTask id=\"setParcelId\"", "$0 flowable:async='true'"));
        order.cancelShipment();

        order.runJobs();

        assertThat(order.undelivered()).isZero();
        assertThat(order.subscriptions("parcelDelivered")).isEqualTo(3);
    }

    @Test
    void aCancellationThatBypassesTheJoinStrandsTheOtherToken() {
        order.start(
                WaitingRecipe.PARALLEL,
                Recipes.changed(
                        WaitingRecipe.PARALLEL.file(),
                        "(sourceRef=\"cancel\\w+\")\\s+targetRef=\"\\w+\"",
                        "$1 targetRef='cancelled'"));
        order.completeUserTasks();

        order.cancelOrder();
        order.runJobs();

        assertThat(order.hasReached("cancelled")).isTrue();
        assertThat(order.subscriptions()).isEmpty();
        assertThat(order.hasEnded()).isFalse();
    }

    @Test
    void anOrdinarySendOnTheCancellationsPathRefunds() {
        payAndCancel(Recipes.withStep(WaitingRecipe.REFUND.file(), "refund", send("refund", "${amount}")));

        assertThat(order.sent()).containsExactly("text:30");
        assertThat(order.hasEnded()).isTrue();
    }

    @Test
    void compensationThatIsThrownInAnInterruptingEventSubProcessRefundsNothing() {
        String undo = "<serviceTask id='undo' flowable:expression='${billing.refund(reference, amount)}'/>";
        payAndCancel(compensatedBy(undo, cancellation("awaitPayment") + compensation("cancelled", "paid")));
        assertThat(order.booked()).as("behind a boundary event").containsExactly("a=30", "refund:a=30");

        payAndCancel(compensatedBy(
                undo,
                Recipes.changed(
                        CANCELLING_SUB_PROCESS,
                        "targetRef=\"endCancelled\"/>",
                        "targetRef='compensate'/>" + compensation("compensate", "endCancelled"))));

        assertThat(order.hasReached("compensate")).isTrue();
        assertThat(order.hasEnded()).isTrue();
        assertThat(order.booked()).containsExactly("a=30");
    }

    @Test
    void aCompensatingSendBeforeAPlainEndEventFailsTheCancellation() {
        order.start(compensatedBy(
                send("undo", "refund"), cancellation("awaitPayment") + compensation("cancelled", "paid")));
        order.pay("a", 30);
        order.runJobs();

        String error = order.errorOfCancellation();

        assertThat(error).contains("Referential integrity constraint violation");
        order.runJobs();
        assertThat(order.sent()).isEmpty();
        assertThat(order.hasEnded()).isFalse();
    }

    /** Returns the instalments, with the service task {@code undo} as the compensation handler of each booking. */
    private static String compensatedBy(String undo, String cancellation) {
        return Recipes.with(
                Recipes.read("instalments/instalments.bpmn"),
                cancellation + undo.replace("<serviceTask", "<serviceTask isForCompensation='true'")
                        + """
                        <boundaryEvent id="undoBooking" attachedToRef="book"><compensateEventDefinition/></boundaryEvent>
                        <association sourceRef="undoBooking" targetRef="undo" associationDirection="One"/>""");
    }

    private static String compensation(String id, String next) {
        return "<intermediateThrowEvent id='%s'><compensateEventDefinition/></intermediateThrowEvent>".formatted(id)
                + flow(id, next);
    }

    private static void payAndCancel(String model) {
        order.start(model);
        order.pay("a", 30);
        order.runJobs();
        order.cancelOrder();
        order.runJobs();
    }

    /** Returns the recipe for a non-interrupting event, with another element as its step {@code book}. */
    private static String paymentsLeadTo(String element) {
        return Recipes.withStep(WaitingRecipe.NON_INTERRUPTING.file(), "book", element);
    }

    private static void payTwice(String model) {
        order.start(model);
        order.pay("a", 30);
        order.pay("b", 70);
        order.runJobs();
    }
}
