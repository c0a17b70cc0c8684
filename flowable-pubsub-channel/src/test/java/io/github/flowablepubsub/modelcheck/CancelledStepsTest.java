package io.github.flowablepubsub.modelcheck;

import static io.github.flowablepubsub.modelcheck.Snippets.BY_ORDER;
import static io.github.flowablepubsub.modelcheck.Snippets.event;
import static io.github.flowablepubsub.modelcheck.Snippets.fixed;
import static io.github.flowablepubsub.modelcheck.Snippets.flows;
import static io.github.flowablepubsub.modelcheck.Snippets.inbound;
import static io.github.flowablepubsub.modelcheck.Snippets.order;
import static io.github.flowablepubsub.modelcheck.Snippets.process;
import static io.github.flowablepubsub.modelcheck.Snippets.receives;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.argumentSet;

import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.flowable.engine.ManagementService;
import org.flowable.engine.ProcessEngine;
import org.flowable.eventregistry.impl.runtime.EventInstanceImpl;
import org.flowable.eventregistry.impl.runtime.EventPayloadInstanceImpl;
import org.flowable.eventregistry.model.EventModel;
import org.flowable.job.api.Job;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests which steps get the error {@code CANCELLED_STEP}, and compares that with the bookings that Flowable loses. */
@Tag("extended")
class CancelledStepsTest extends SharedShop {

    static final String WAIT = "<receiveTask id='wait'>" + receives("paid", BY_ORDER) + "</receiveTask>";
    static final String BOOK = "<serviceTask id='book' flowable:async='true' flowable:expression='${orderId}'/>";
    static final String CANCELLED = receives("cancelled", BY_ORDER);

    private static final String BOOK_AT_ONCE = BOOK.replace("flowable:async='true'", "");
    private static final String SEND = "<serviceTask id='book' flowable:type='send-event'>"
            + receives("booked", "<flowable:systemChannel/>") + "</serviceTask>";
    private static final String REQUEST = SEND.replace("id='book'", "id='book' flowable:triggerable='true'");
    private static final String TIMER = "<timerEventDefinition><timeDuration>P1D</timeDuration></timerEventDefinition>";
    private static final String PAYMENT = flows("in wait book") + WAIT + BOOK;
    private static final String TERMINATE = "<endEvent id='stop'><terminateEventDefinition/></endEvent>";
    private static final String AWAITS_CANCELLATION = "<receiveTask id='cancel'>" + CANCELLED + "</receiveTask>";
    private static final String FORK = "<parallelGateway id='fork'/>" + WAIT + BOOK + AWAITS_CANCELLATION;
    private static final String CALL =
            "<callActivity id='call' calledElement='child' flowable:inheritVariables='true'/>";
    private static final String TWICE =
            "<multiInstanceLoopCharacteristics><loopCardinality>2</loopCardinality></multiInstanceLoopCharacteristics>";

    static Stream<Arguments> losing() {
        return Stream.of(
                lost("a cancellation of a sub-process", "order/book", cancellable(PAYMENT)),
                lost("a sub-process's timer", "order/book", order(scope(PAYMENT) + boundary("scope", TIMER))),
                lost("a send", "order/book", cancellable(PAYMENT.replace(BOOK, SEND))),
                lost("a cancellation of a send", "order/book", plain(SEND + boundary("book", CANCELLED))),
                lost("a cancellation of a request", "order/book", plain(REQUEST + boundary("book", CANCELLED))),
                lost(
                        "a cancellation of a multi-instance step",
                        "order/book",
                        plain(BOOK.replace("/>", ">" + TWICE + "</serviceTask>") + boundary("book", CANCELLED))),
                lost("an event sub-process", "order/book", plain(BOOK + onEvent("cancel", true, CANCELLED, ""))),
                lost(
                        "an event sub-process beside a non-interrupting one",
                        "order/book",
                        order(flows("start ship") + "<userTask id='ship'/>"
                                + onEvent("wait", false, receives("paid", BY_ORDER), flows("wait book") + BOOK)
                                + onEvent("cancel", true, CANCELLED, ""))),
                lost(
                        "an outer sub-process",
                        "order/book",
                        cancellable(flows("in inner book") + "<subProcess id='inner'><startEvent id='begin'/>"
                                + flows("begin wait") + WAIT + "</subProcess>" + BOOK)),
                lost(
                        "an asynchronous gateway before the step",
                        "order/choice",
                        cancellable(flows("in wait choice book") + WAIT + BOOK_AT_ONCE
                                + "<exclusiveGateway id='choice' flowable:async='true'/>")),
                lost(
                        "a wait that is left in a job",
                        "order/wait",
                        cancellable(flows("in wait book")
                                + BOOK_AT_ONCE
                                + WAIT.replace("id='wait'", "id='wait' flowable:asyncLeave='true'"))),
                lost(
                        "a terminate event in another branch",
                        "order/book",
                        order(flows("start fork wait book", "fork cancel stop") + FORK + TERMINATE)),
                lost(
                        "a terminate event after the join of two other branches",
                        "order/book",
                        order(flows("start fork wait book", "fork cancel join stop", "fork join") + FORK + TERMINATE
                                + "<parallelGateway id='join'/>")),
                lost(
                        "an inner terminate event that ends everything",
                        "order/book",
                        order(terminatingScope().replace("Definition/>", "Definition flowable:terminateAll='true'/>"))),
                lost(
                        "an error end event in another branch",
                        "order/book",
                        order(
                                scope(flows("in fork wait book", "fork cancel stop")
                                                + FORK
                                                + TERMINATE.replace(
                                                        "terminateEventDefinition",
                                                        "errorEventDefinition errorRef='e'"))
                                        + "<boundaryEvent id='failed' attachedToRef='scope'><errorEventDefinition/></boundaryEvent>")),
                lost(
                        "a terminate event beside a non-interrupting payment",
                        "order/book",
                        order(flows("start cancel stop", "wait book") + AWAITS_CANCELLATION + TERMINATE + BOOK
                                + "<boundaryEvent id='wait' attachedToRef='cancel' cancelActivity='false'>"
                                + receives("paid", BY_ORDER) + "</boundaryEvent>")),
                lost(
                        "a cancellation of the caller",
                        "child/book",
                        order(flows("start call") + CALL + boundary("call", CANCELLED)),
                        child(PAYMENT)),
                lost(
                        "a step of a process that is called after the wait",
                        "child/book",
                        order(flows("start wait call") + WAIT + CALL + boundary("call", CANCELLED)),
                        child(flows("in book") + BOOK)),
                lost(
                        "a step after a called process with the wait",
                        "order/book",
                        cancellable(flows("in call book") + CALL + BOOK),
                        child(flows("in wait") + WAIT)));
    }

    static Stream<Arguments> booking() {
        return Stream.of(
                healthy("a cancellation of the wait", plain(BOOK + boundary("wait", CANCELLED))),
                healthy("a timer on the wait", plain(BOOK + boundary("wait", TIMER))),
                healthy("a boundary event that exists only in the job", plain(BOOK + boundary("book", CANCELLED))),
                healthy("a synchronous step", cancellable(PAYMENT.replace(BOOK, BOOK_AT_ONCE))),
                healthy(
                        "a non-interrupting event",
                        cancellable(PAYMENT).replace("attachedToRef", "cancelActivity='false' attachedToRef")),
                healthy("an error event", order(scope(PAYMENT) + boundary("scope", "<errorEventDefinition/>"))),
                healthy(
                        "a step after the sub-process",
                        order(scope(flows("in wait") + WAIT)
                                + flows("scope book")
                                + BOOK
                                + boundary("scope", CANCELLED))),
                healthy(
                        "a job that only ends the branch",
                        cancellable(flows("in wait book leave") + WAIT + BOOK_AT_ONCE
                                + "<intermediateThrowEvent id='leave' flowable:async='true'/>")),
                healthy(
                        "a step of the interrupting event sub-process",
                        order(flows("start ship") + "<userTask id='ship'/>"
                                + onEvent("wait", true, receives("paid", BY_ORDER), flows("wait book") + BOOK)
                                + onEvent("cancel", true, CANCELLED, ""))),
                healthy("a terminate event after the step", plain(BOOK + flows("book stop") + TERMINATE)),
                healthy(
                        "a terminate event after a cancellation of the wait",
                        plain(BOOK + boundary("wait", CANCELLED) + flows("cancel stop") + TERMINATE)),
                healthy(
                        "a terminate event after the join",
                        order(flows("start fork wait book join stop", "fork cancel join") + FORK + TERMINATE
                                + "<parallelGateway id='join'/>")),
                healthy("a terminate event of another sub-process", order(terminatingScope())),
                healthy("a caller without a cancellation", order(flows("start call") + CALL), child(PAYMENT)),
                healthy(
                        "a called process that another caller cancels",
                        order(flows("start wait call") + WAIT + CALL),
                        child(flows("in book") + BOOK),
                        process("other", "<startEvent id='start'/>" + CALL + boundary("call", CANCELLED))));
    }

    static Stream<Arguments> unrelated() {
        return Stream.of(
                healthy("a step before the wait", cancellable(flows("in book wait") + WAIT + BOOK)),
                healthy(
                        "a step after a further wait",
                        cancellable(flows("in wait check book") + WAIT + "<userTask id='check'/>" + BOOK)),
                healthy("the timeout of a request", plain(REQUEST + boundary("book", TIMER))),
                healthy("an event of no Pub/Sub channel", cancellable(PAYMENT).replace(">paid<", ">other<")));
    }

    @ParameterizedTest
    @MethodSource("losing")
    void aStepWhoseJobCanBeDeletedIsAnError(String step, List<String> models) {
        assertThat(errors(models)).extracting(ModelFinding::ignoreEntry).containsExactly("CANCELLED_STEP:" + step);
        assertThat(bookingsAfterAPaymentAndACancellation()).isZero();
    }

    @ParameterizedTest
    @MethodSource("booking")
    void aStepThatAlwaysRunsIsNotReported(List<String> models) {
        assertThat(errors(models)).isEmpty();
        assertThat(bookingsAfterAPaymentAndACancellation()).isOne();
    }

    @ParameterizedTest
    @MethodSource("unrelated")
    void otherCancellableStepsAreNotReported(List<String> models) {
        assertThat(errors(models)).isEmpty();
    }

    @Test
    void theWaitsOfABpmnMessageAndOfALookUpCountToo() {
        String message =
                "<intermediateCatchEvent id='wait'><messageEventDefinition messageRef='paymentMessage'/></intermediateCatchEvent>";
        String target =
                ", 'correlation': {'messageName': 'Payment', 'processDefinitionKey': 'order', 'businessKey': true}";
        assertThat(errors(List.of(cancellable(PAYMENT.replace(WAIT, message))))).isEmpty();
        assertThat(errors(List.of(fixed("other", target)))).hasSize(1);

        String lookup = ", 'eventKeyAttribute': 'type', 'receiverDelegateExpression': '${lookup}',"
                + " 'awaitedAt': {'other': ['wait']}";
        assertThat(errors(List.of(cancellable(PAYMENT.replace(WAIT, "<receiveTask id='wait'/>")))))
                .isEmpty();
        assertThat(errors(List.of(inbound("lookup", lookup)))).hasSize(1);
    }

    @Test
    void theErrorNamesTheWaitTheEventAndTheFix() {
        assertThat(errors(List.of(order(flows("start call") + CALL + boundary("call", CANCELLED)), child(PAYMENT))))
                .singleElement()
                .asString()
                .isEqualTo("CANCELLED_STEP in child.bpmn, at book: It runs in a job after the message for wait, and"
                        + " event cancel in process order can delete that job. The message then counts as delivered,"
                        + " but its work, such as a booking, is never done. Let the event interrupt only the waits, or"
                        + " make the step synchronous; see docs/recipes/cancel-order.md.");
        assertThat(errors(List.of(order(flows("start fork wait book", "fork cancel stop") + FORK + TERMINATE))))
                .singleElement()
                .asString()
                .contains("end event stop", "Join the branches", "docs/recipes/cancel-parallel-branches.md");
    }

    private static List<ModelFinding> errors(List<String> files) {
        shop.deploy(event("paid"), event("cancelled"), event("booked"), event("other"), fixed("paid", ""));
        return shop.deploy(files.toArray(String[]::new)).findings().stream()
                .filter(error -> error.code() == ModelFinding.Code.CANCELLED_STEP)
                .toList();
    }

    /** Pays, cancels and fires the timers while no job runs. Then runs the jobs, and counts the bookings. */
    private static long bookingsAfterAPaymentAndACancellation() {
        ProcessEngine engine = shop.node.engine;
        ManagementService jobs = engine.getManagementService();
        engine.getRuntimeService().startProcessInstanceByKey("order", Map.of("orderId", "A"));
        send("paid");
        send("cancelled");
        for (Job timer : jobs.createTimerJobQuery().list()) {
            jobs.executeJob(jobs.moveTimerToExecutableJob(timer.getId()).getId());
        }
        jobs.createJobQuery().list().forEach(job -> jobs.executeJob(job.getId()));
        return engine
                .getHistoryService()
                .createHistoricActivityInstanceQuery()
                .activityId("book")
                .finished()
                .list()
                .stream()
                .filter(step -> step.getDeleteReason() == null)
                .count();
    }

    private static void send(String key) {
        EventModel event = shop.node.events().getEventModelByKey(key);
        shop.registry()
                .getEventRegistry()
                .sendSystemEventOutbound(new EventInstanceImpl(
                        key, List.of(new EventPayloadInstanceImpl(event.getPayload("orderId"), "A"))));
    }

    private static Arguments lost(String name, String step, String... models) {
        return argumentSet(name, step, List.of(models));
    }

    private static Arguments healthy(String name, String... models) {
        return argumentSet(name, List.of(models));
    }

    /** Returns an order with these elements in a sub-process that a cancellation interrupts. */
    static String cancellable(String content) {
        return order(scope(content) + boundary("scope", CANCELLED));
    }

    /** Returns an order whose wait leads to {@code book}, which the content defines. */
    static String plain(String content) {
        return order(flows("start wait book") + WAIT + content);
    }

    static String scope(String content) {
        return flows("start scope") + "<subProcess id='scope'><startEvent id='in'/>" + content + "</subProcess>";
    }

    static String boundary(String activity, String trigger) {
        return "<boundaryEvent id='cancel' attachedToRef='%s'>%s</boundaryEvent>".formatted(activity, trigger);
    }

    private static String onEvent(String id, boolean interrupts, String trigger, String content) {
        return "<subProcess id='on-%1$s' triggeredByEvent='true'><startEvent id='%1$s' isInterrupting='%2$s'>%3$s</startEvent>%4$s</subProcess>"
                .formatted(id, interrupts, trigger, content);
    }

    private static String terminatingScope() {
        return flows("start fork wait book", "fork scope") + "<parallelGateway id='fork'/>" + WAIT + BOOK
                + "<subProcess id='scope'><startEvent id='in'/>" + flows("in cancel stop") + AWAITS_CANCELLATION
                + TERMINATE + "</subProcess>";
    }

    private static String child(String content) {
        return process("child", "<startEvent id='in'/>" + content);
    }
}
