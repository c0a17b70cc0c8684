package io.github.flowablepubsub.modelcheck;

import static io.github.flowablepubsub.modelcheck.CancelledStepsTest.CANCELLED;
import static io.github.flowablepubsub.modelcheck.CancelledStepsTest.WAIT;
import static io.github.flowablepubsub.modelcheck.CancelledStepsTest.boundary;
import static io.github.flowablepubsub.modelcheck.CancelledStepsTest.cancellable;
import static io.github.flowablepubsub.modelcheck.CancelledStepsTest.plain;
import static io.github.flowablepubsub.modelcheck.Snippets.event;
import static io.github.flowablepubsub.modelcheck.Snippets.flows;
import static io.github.flowablepubsub.modelcheck.Snippets.inbound;
import static io.github.flowablepubsub.modelcheck.Snippets.order;
import static io.github.flowablepubsub.modelcheck.Snippets.process;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.github.flowablepubsub.lab.Lab;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.flowable.engine.ManagementService;
import org.flowable.engine.RepositoryService;
import org.flowable.engine.TaskService;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Follows the advice of the errors that refuse a deployment for a lost or wrong booking, and counts the bookings. */
@Tag("extended")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class RefusalAdviceTest {

    private static final String BY_TYPE = ", 'channelEventKeyDetection': {'jsonField': 'type'}";
    private static final String ONE_NAME = "'messageName': 'Payment'";
    private static final String BOOK = "<serviceTask id='book' flowable:async='true'"
            + " flowable:expression='${bookings.add(execution.processDefinitionId.split(\":\")[0])}'/>";
    private static final String PAYMENT = flows("in wait book") + WAIT + BOOK;

    private final List<String> bookings = new CopyOnWriteArrayList<>();
    private final Lab lab = Lab.start(
            TestDatabase.H2.create(),
            Map.of("bookings", bookings),
            settings -> settings.setModelCheckMode(ModelCheckMode.REFUSE)
                    .setModelCheckIgnore(List.of("CANCELLED_STEP:confirmed/book")),
            engine -> engine.setAsyncExecutorActivate(false));
    private int tests;

    /** The current test's topic, channel and order id. */
    private String name = "";

    @BeforeEach
    void createTopic() {
        name = "shop" + ++tests;
        lab.server.createTopic(name);
        lab.server.createSubscription(name + "-sub", name);
        deploy(event("paid"), event("cancelled"), event("paidForShipping"));
    }

    @AfterEach
    void undeploy() {
        RepositoryService models = lab.node.engine.getRepositoryService();
        models.createDeploymentQuery().list().forEach(each -> models.deleteDeployment(each.getId(), true));
        lab.node.events().createDeploymentQuery().list().forEach(each -> lab.node
                .events()
                .deleteDeployment(each.getId()));
        bookings.clear();
    }

    @AfterAll
    void stop() {
        lab.close();
    }

    @Test
    void aCancellationOfTheWaitAloneLosesNoPayment() {
        deploy(inbound(name, BY_TYPE));
        assertRefused(cancellable(PAYMENT), "CANCELLED_STEP:order/book", "interrupt only the waits");

        deploy(plain(BOOK + boundary("wait", CANCELLED)));

        assertThat(payAndCancel("order", "WAITING")).containsExactly("order");
    }

    @Test
    void aSynchronousStepIsNotCancelled() {
        deploy(inbound(name, BY_TYPE));
        String shipped = PAYMENT + flows("book ship") + "<userTask id='ship'/>";
        assertRefused(cancellable(shipped), "make the step synchronous");

        deploy(cancellable(shipped).replace("flowable:async='true'", ""));

        assertThat(payAndCancel("order", "DONE")).containsExactly("order");
    }

    @Test
    void aJoinBeforeTheTerminateEventLosesNoPayment() {
        deploy(inbound(name, BY_TYPE));
        String elements = "<parallelGateway id='fork'/>" + WAIT + BOOK + "<receiveTask id='cancel'>" + CANCELLED
                + "</receiveTask><endEvent id='stop'><terminateEventDefinition/></endEvent>";
        assertRefused(order(flows("start fork wait book", "fork cancel stop") + elements), "Join the branches");

        deploy(order(flows("start fork wait book join stop", "fork cancel join") + elements
                + "<parallelGateway id='join'/>"));

        assertThat(payAndCancel("order", "DONE")).containsExactly("order");
        assertThat(lab.node
                        .engine
                        .getRuntimeService()
                        .createProcessInstanceQuery()
                        .count())
                .isZero();
    }

    @Test
    void anIgnoredFindingLetsTheCancellationStopTheStep() {
        deploy(inbound(name, BY_TYPE), cancellable(PAYMENT).replace("\"order\"", "\"confirmed\""));

        assertThat(payAndCancel("confirmed", "DONE")).isEmpty();
    }

    @Test
    void aNewCallerIsRefusedIfItCancelsTheStepOfAnUnchangedProcess() {
        deploy(inbound(name, BY_TYPE), process("child", "<startEvent id='in'/>" + PAYMENT));
        String call = flows("start call") + "<callActivity id='call' calledElement='child'/>";

        assertRefused(order(call + boundary("call", CANCELLED)), "CANCELLED_STEP:child/book");
    }

    @Test
    void withItsOwnChannelAProcessThatWaitsLaterGetsThePaymentToo() {
        String later = flows("start pack wait book") + "<userTask id='pack'/>" + WAIT + BOOK;
        String shipping = process("shipping", "<startEvent id='start'/>" + later);
        deploy(inbound(name, fixed("paid")), plain(BOOK));
        assertRefused(shipping, "WAIT_TAKES_MESSAGES:shipping/paid", "its own subscription, channel and event key");

        lab.server.createSubscription(name + "-shipping-sub", name);
        deploy(inbound(name + "-shipping", fixed("paidForShipping")), shipping.replace(">paid<", ">paidForShipping<"));
        start("order", name);
        start("shipping", name);
        String ofPayment = "MESSAGE_ID_ = '" + publish("paid", name) + "' and STATE_ ";
        Lab.eventually(
                "both copies",
                () -> lab.inbox.rows(ofPayment + "in ('DONE', 'WAITING')").size() == 2);
        TaskService tasks = lab.node.engine.getTaskService();
        tasks.complete(tasks.createTaskQuery().singleResult().getId());
        Lab.eventually(
                "both deliveries", () -> lab.inbox.rows(ofPayment + "= 'DONE'").size() == 2);

        assertThat(runJobs()).containsExactlyInAnyOrder("order", "shipping");
    }

    @Test
    void alternativesAreConfirmedByOneReceiverInTotal() {
        String express = plain(BOOK).replace("\"order\"", "\"express\"");
        deploy(inbound(name, BY_TYPE), plain(BOOK));
        assertRefused(express, "WAIT_TAKES_MESSAGES:order/paid", "set policy.cardinality to one");

        redeploy(inbound(name, BY_TYPE + ", 'policy': {'cardinality': 'one'}"));
        deploy(express);
        start("order", "standard");
        start("express", "fast");
        start("order", "both");
        start("express", "both");
        send("paid", "standard", "DONE");
        send("paid", "fast", "DONE");
        send("paid", "both", "PARKED");

        assertThat(runJobs()).containsExactlyInAnyOrder("order", "express");
    }

    @Test
    void aCancellationThatACallerAndItsCalledProcessAwaitEndsBoth() {
        String child =
                process("child", "<startEvent id='in'/>" + flows("in wait") + WAIT + boundary("wait", CANCELLED));
        String call = "<callActivity id='call' calledElement='child' flowable:inheritVariables='true'/>";
        deploy(
                inbound(name, BY_TYPE),
                child,
                order(flows("start call", "cancel book") + call + boundary("call", CANCELLED) + BOOK));

        start("order", name);
        send("cancelled", name, "DONE");

        assertThat(runJobs()).containsExactly("order");
    }

    @Test
    void withMessageNamesADeclineIsNotBooked() {
        String wait =
                "<intermediateCatchEvent id='wait'><messageEventDefinition messageRef='paymentMessage'/></intermediateCatchEvent>";
        deploy(event("declined"), order(flows("start wait book") + wait + BOOK));
        assertRefused(messages(BY_TYPE, ONE_NAME), "correlation.messageName to", "correlation.messageNames");

        deploy(messages(BY_TYPE, "'messageNames': {'paid': 'Payment'}"));
        start("order", "declined");
        start("order", name);
        send("declined", "declined", "PARKED");
        send("paid", name, "DONE");

        assertThat(runJobs()).containsExactly("order");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                ", 'eventKeyAttribute': 'type'",
                ", 'eventKeyAttribute': 'type', 'channelEventKeyDetection': {'fixedValue': 'paid'}",
                BY_TYPE + ", 'eventFilter': [{'path': '/country', 'in': ['DE']}]",
                BY_TYPE + ", 'eventFilter': [{'path': '/type', 'in': ['paid', 'declined']}]",
                BY_TYPE + ", 'eventFilter': [{'path': '/type'}]"
            })
    void oneMessageNameIsRefusedIfSeveralEventsCanPass(String options) {
        assertRefused(messages(options, ONE_NAME), "INEFFECTIVE_OPTION:" + name + "/correlation.messageName");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                ", 'channelEventKeyDetection': {'fixedValue': 'paid'}",
                BY_TYPE + ", 'eventFilter': [{'path': '/type', 'in': ['paid']}]",
                ", 'eventKeyAttribute': 'type', 'eventFilter': [{'path': 'attribute:type', 'in': ['paid']}]"
            })
    void oneMessageNameIsAcceptedIfOnlyOneEventCanPass(String options) {
        deploy(messages(options, ONE_NAME));

        assertThat(lab.node.pubsub.inbox().checkModels())
                .noneMatch(error -> error.element().startsWith("correlation"));
    }

    private String messages(String options, String names) {
        return inbound(
                name,
                options + ", 'correlation': {'processDefinitionKey': 'order', 'variable': 'orderId', " + names + "}");
    }

    private static String fixed(String event) {
        return ", 'channelEventKeyDetection': {'fixedValue': '" + event + "'}";
    }

    private void assertRefused(String file, String... words) {
        assertThatThrownBy(() -> deploy(file)).hasMessageContaining("refused").hasMessageContainingAll(words);
    }

    private void deploy(String... files) {
        Shop.deploy(lab.node, "", files);
    }

    private void redeploy(String channel) {
        lab.node.redeployEvents(Map.of("shop.channel", channel));
    }

    /** Cancels a paid order before its jobs run, and returns the bookings. */
    private List<String> payAndCancel(String process, String stateOfCancellation) {
        start(process, name);
        send("paid", name, "DONE");
        send("cancelled", name, stateOfCancellation);
        return runJobs();
    }

    private void start(String process, String order) {
        lab.startProcess(process, Map.of("orderId", order));
    }

    private String publish(String event, String order) {
        return lab.publish(name, "{\"type\": \"%s\", \"orderId\": \"%s\", \"amount\": \"30\"}".formatted(event, order));
    }

    private void send(String event, String order, String state) {
        lab.inbox.messageInState(publish(event, order), state);
    }

    private List<String> runJobs() {
        ManagementService jobs = lab.node.engine.getManagementService();
        jobs.createJobQuery().list().forEach(job -> jobs.executeJob(job.getId()));
        return bookings;
    }
}
