package io.github.flowablepubsub.sample.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.github.flowablepubsub.inbox.ChannelId;
import io.github.flowablepubsub.inbox.ChannelPause;
import io.github.flowablepubsub.inbox.InboxFilter;
import io.github.flowablepubsub.inbox.MessageState;
import io.github.flowablepubsub.lab.Manual;
import io.github.flowablepubsub.sample.browser.Accessibility;
import io.github.flowablepubsub.store.InboxSession;
import io.github.flowablepubsub.store.InstanceLockMapper.LockTimeout;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.flowable.engine.ManagementService;
import org.flowable.engine.RepositoryService;
import org.flowable.engine.RuntimeService;
import org.flowable.engine.TaskService;
import org.flowable.engine.impl.util.CommandContextUtil;
import org.flowable.job.service.impl.cmd.ExecuteAsyncRunnableJobCmd;
import org.flowable.spring.SpringProcessEngineConfiguration;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.openqa.selenium.By;

/** Follows the advice of an order's page on the manual's recipes, and counts the bookings. */
@Tag("extended")
@Tag("slow")
class OrderFactsPageTest extends ConsoleFixture {

    private static final String MODEL =
            """
            <definitions xmlns="http://www.omg.org/spec/BPMN/20100524/MODEL" xmlns:flowable="http://flowable.org/bpmn" targetNamespace="shop">
              <process id="%s" name="Order">
                <startEvent id="start"/>
                %s
              </process>
            </definitions>
            """;

    private static final String CALL =
            """
            <sequenceFlow sourceRef="start" targetRef="call"/>
            <callActivity id="call" calledElement="order" flowable:inheritVariables="true"/>
            """;

    private static final String THREE_LABELS =
            """
            <sequenceFlow sourceRef="start" targetRef="label"/>
            <serviceTask id="label" name="Print label" flowable:expression="${true}">
              <multiInstanceLoopCharacteristics isSequential="true"><loopCardinality>3</loopCardinality></multiInstanceLoopCharacteristics>
            </serviceTask>
            <sequenceFlow sourceRef="label" targetRef="wrap"/>
            <serviceTask id="wrap" name="Wrap" flowable:expression="${true}" flowable:skipExpression="${true}"/>
            <sequenceFlow sourceRef="wrap" targetRef="pack"/>
            <serviceTask id="pack" name="Pack" flowable:type="external-worker" flowable:topic="pack"/>
            """;

    private static final String NO_HISTORY =
            "<extensionElements><flowable:historyLevel>none</flowable:historyLevel></extensionElements>";

    private static final String EVENT =
            """
            {"key": "paymentReceived", "payload": [{"name": "orderId", "type": "string", "correlationParameter": true},
              {"name": "reference", "type": "string"}, {"name": "amount", "type": "long"}]}
            """;

    private static final String CHANNEL =
            """
            {"key": "%1$s", "channelType": "inbound", "type": "pubsub", "subscription": "%1$s-sub",
             "channelEventKeyDetection": {"fixedValue": "paymentReceived"}, "policy": {%2$s "expectWithin": "PT0.001S"}}
            """;

    /** The recipe's bean. */
    public static class Billing {
        final List<String> calls = new ArrayList<>();
        boolean unavailable;

        public void book(String reference, long amount) {
            if (unavailable) {
                throw new IllegalStateException("Billing is unavailable");
            }
            calls.add("book " + amount);
        }

        public void cancel(String order) {
            calls.add("cancel");
        }
    }

    private final Billing billing = new Billing();
    private RuntimeService runtime;
    private ManagementService jobs;

    @BeforeAll
    void setUp() throws IOException {
        start(
                withoutStory(Map.of("billing", billing)),
                "--flowable.eventregistry.deploy-resources=false",
                "--flowable.check-process-definitions=false",
                "--flowable.async-executor-activate=false");
        runtime = app.getBean(RuntimeService.class);
        jobs = app.getBean(ManagementService.class);
        app.getBean(SpringProcessEngineConfiguration.class).setEnableProcessDefinitionHistoryLevel(true);
        List.of("plain", "deduplicated")
                .forEach(key -> server.createSubscription(key + "-sub", server.createTopic(key)));
        String order = asOrder("order", "deadline/paymentDeadline.bpmn")
                .replaceFirst("<endEvent id=\"paid\".*", "<userTask id='ship' name='Ship'/>")
                .replace("\"paid\"", "\"ship\"");
        app.getBean(RepositoryService.class)
                .createDeployment()
                .addString("order.bpmn20.xml", order)
                .addString("instalments.bpmn20.xml", asOrder("instalments", "instalments/instalments.bpmn"))
                .addString(
                        "checkout.bpmn20.xml", MODEL.formatted("checkout", CALL).replace("Order", "Checkout"))
                .addString("labels.bpmn20.xml", MODEL.formatted("labels", THREE_LABELS))
                .addString(
                        "untracked.bpmn20.xml",
                        MODEL.formatted("untracked", THREE_LABELS).replace("<startEvent", NO_HISTORY + "<startEvent"))
                .addString("payment.event", EVENT)
                .addString("plain.channel", CHANNEL.formatted("plain", ""))
                .addString(
                        "deduplicated.channel",
                        CHANNEL.formatted("deduplicated", "\"deduplication\": {\"key\": \"payload:reference\"},"))
                .deploy();
        soon().until(() -> inbox.inboundChannels().size() == 2);
        browser.open(page);
    }

    @BeforeEach
    void reset() {
        billing.calls.clear();
        browser.run("document.querySelector('dialog')?.close()");
    }

    /** Follows "An order was restarted" in docs/troubleshooting.md. */
    @ParameterizedTest
    @CsvSource({"plain, true", "plain, false", "deduplicated, true", "deduplicated, false"})
    void aRestartedOrderIsBookedOnce(String channel, boolean booked) throws IOException {
        String order = "R-" + channel + "-" + booked;
        String first = begin("order", order);
        publish(channel, body(order, "100"), MessageState.DONE);
        if (booked) {
            runJobs(first);
        }
        runtime.deleteProcessInstance(first, "support");
        String second = begin("order", order);

        String text = show("/search?q=" + order, "has been overdue");

        String name = "Order " + order + idSuffix(first);
        String reached = "was delivered. It reached " + name + " (cancelled).";
        assertThat(texts("main .main")).as("filled buttons").isEmpty();
        assertThat(text).contains(reached, "“An order was restarted”").doesNotContain("you can enter", "in Flowable");
        assertThat(texts(".diagnosis .doubt a[href*='" + first + "']")).containsExactly(name);
        assertThat(text.contains("once without running it")).isEqualTo(!booked);
        boolean finished = bookedAfterLastDelivery();
        assertThat(finished).isEqualTo(booked);
        browser.wholePictures("facts-restarted");
        for (String place : List.of(".diagnosis", "table")) {
            browser.click(By.cssSelector(place + " button"));
            browser.textWith("Reason, for the audit trail");
            assertThat(texts("dialog .notice")).singleElement().asString().contains(reached, "processed twice");
            press("Cancel");
        }

        moveOn(runtime, second, finished ? "ship" : "book");
        finish(second);
        assertThat(billing.calls).containsExactly("book 100");
    }

    /** Follows the same entry. The timeline also has the finished step of the first instalment. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aRestartedOrderBooksEachInstalmentOnce(boolean booked) throws IOException {
        String order = "I-" + booked;
        String first = begin("instalments", order);
        runtime.setVariable(first, "due", 120L);
        publish("plain", body(order, "30"), MessageState.DONE);
        runJobs(first);
        publish("plain", body(order, "70"), MessageState.DONE);
        if (booked) {
            runJobs(first);
        } else {
            failBooking(first);
        }
        Map<String, Object> variables = runtime.getVariables(first);
        runtime.deleteProcessInstance(first, "support");
        String second = begin("instalments", order);

        assertThat(show("/search?q=" + order, "“An order was restarted”")).containsIgnoringCase("“Book” finished");
        runtime.createChangeActivityStateBuilder()
                .processInstanceId(second)
                .moveActivityIdTo("awaitPayment", bookedAfterLastDelivery() ? "awaitPayment" : "book")
                .processVariables(variables)
                .changeState();
        runJobs(second);
        publish("plain", body(order, "20"), MessageState.DONE);
        runJobs(second);

        show("/search?q=" + second, "Order" + idSuffix(second) + " ended at");
        assertThat(billing.calls).containsExactly("book 30", "book 70", "book 20");
    }

    /** Follows "Duplicate instances" in docs/operations.md. */
    @Test
    void ofTwoInstancesWithOneNameTheUnpaidOneIsDeleted() throws IOException {
        String paid = begin("order", "D-1");
        String unpaid = begin("order", "D-1");
        show("/" + publish("plain", body("D-1", "100"), MessageState.PARKED), "Waiting receivers");
        browser.wholePictures("facts-twins-message");
        browser.click(By.xpath("//li[contains(., 'D-1" + idSuffix(paid) + "')]//button"));
        browser.textWith("follow “Duplicate instances”");
        browser.wholePictures("facts-twins-dialog");
        press("Deliver");
        browser.textWith("The message was delivered");
        runJobs(paid);

        String text = show("/search?q=D-1", "2 instances of Order.*“Duplicate instances”");

        browser.wholePictures("facts-twins");
        assertThat(text).doesNotContainPattern("(?<!instances of )Order(?!( D-1)? #)");
        assertThat(texts(".timeline li")).anyMatch(entry -> entry.endsWith("finished in Order" + idSuffix(paid)));
        String waiting = texts(".diagnosis .title a").get(0);
        assertThat(texts("[aria-label=Instances] tbody tr"))
                .filteredOn(row -> row.contains(waiting))
                .singleElement()
                .asString()
                .endsWith(unpaid);
        runtime.deleteProcessInstance(unpaid, "started twice");
        finish(paid);
        assertThat(billing.calls).containsExactly("book 100");
    }

    /** Follows "Null keys at run time" in docs/model-check.md. */
    @Test
    void anOrderWithANullKeyIsBookedOnce() throws IOException {
        String instance = runtime.startProcessInstanceByKey("order", "N-1", Collections.singletonMap("orderId", null))
                .getId();
        long row = publish("plain", body("N-1", "100"), MessageState.WAITING);
        show("/search?q=N-1", "“Null keys at run time”");

        runtime.setVariable(instance, "orderId", "N-1");
        show("/" + row, "“Null keys at run time”");
        browser.wholePictures("facts-null-key");
        runtime.createChangeActivityStateBuilder()
                .processInstanceId(instance)
                .moveActivityIdTo("awaitPayment", "awaitPayment")
                .changeState();

        soon().until(() -> jobs.createJobQuery().processInstanceId(instance).count() == 1);
        finish(instance);
        assertThat(billing.calls).containsExactly("book 100");
    }

    @Test
    void aSuspendedOrderWithAFailedStepIsBookedOnce() throws IOException {
        String instance = begin("order", "U-1");
        publish("plain", body("U-1", "100"), MessageState.DONE);
        failBooking(instance);
        runtime.suspendProcessInstanceById(instance);
        show("/search?q=U-1", "activate the instance in Flowable.*“Migrated instances”");
        browser.wholePictures("facts-suspended");

        runtime.activateProcessInstanceById(instance);
        // The async executor is off, so the test skips the job's backoff.
        jobs.createTimerJobQuery()
                .processInstanceId(instance)
                .list()
                .forEach(job -> jobs.moveTimerToExecutableJob(job.getId()));

        finish(instance);
        assertThat(billing.calls).containsExactly("book 100");
    }

    /** Follows "An instance has no token" in docs/troubleshooting.md. */
    @Test
    void anInstanceWithoutATokenIsReportedOnItsPageAndItsCallers() throws IOException {
        String caller = begin("checkout", "W-1");
        String called = runtime.createProcessInstanceQuery()
                .superProcessInstanceId(caller)
                .singleResult()
                .getId();
        publish("plain", body("W-1", "100"), MessageState.DONE);
        runJobs(called);
        jobs.executeCommand(context -> {
            var executions = CommandContextUtil.getExecutionEntityManager(context);
            executions.deleteChildExecutions(executions.findById(called), null, false);
            return null;
        });

        jobs.executeCommand(context -> {
            // The lock keeps the periodic check from ending the instance while the test looks.
            boolean unused = InboxSession.of(context).lockInstance(caller, LockTimeout.LONG);
            try {
                for (String search : List.of(called, caller, "W-1")) {
                    show("/search?q=" + search, "Timeline");
                    assertThat(texts(".diagnosis.problem"))
                            .singleElement()
                            .asString()
                            .startsWith("Order has no token")
                            .contains("Its caller Checkout waits for it. The periodic check usually ends it")
                            .endsWith("If not, follow “An instance has no token” in the manual.");
                }
                browser.wholePictures("facts-no-token");
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            var instance = CommandContextUtil.getExecutionEntityManager(context).findById(called);
            CommandContextUtil.getAgenda(context).planEndExecutionOperation(instance);
            return null;
        });

        assertThat(show("/search?q=W-1", "Checkout ended at")).doesNotContain("no token");
        assertThat(billing.calls).containsExactly("book 100");
    }

    @Test
    void aParkedPaymentShowsItsTimer_andIsBookedOnce() throws IOException {
        String instance = begin("order", "T-1");
        String timer = "The timer “14 days” ends this wait at";
        assertThat(show("/search?q=T-1", "Waiting now")).containsOnlyOnce(timer);

        publish("deduplicated", body("T-1", "\"thirty\""), MessageState.PARKED);
        show("/search?q=T-1", "but is parked");
        assertThat(texts(".diagnosis .title + p")).singleElement().asString().startsWith(timer);
        Accessibility.check(browser);
        browser.wholePictures("facts-parked");
        browser.click(By.cssSelector(".diagnosis .main"));
        browser.textWith(timer + ".*Timeline.*Delivery attempts");
        assertThat(texts("main h3, main figcaption")).startsWith("Attributes", "Body", "Order");
        browser.wholePictures("facts-parked-message");
        previewEdit(body("T-1", "30"));
        browser.textWith("Matches T-1");
        browser.type(By.name("why"), "checked\n");

        soon().until(() -> jobs.createJobQuery().processInstanceId(instance).count() == 1);
        finish(instance);
        assertThat(billing.calls).containsExactly("book 30");
    }

    @Test
    void aHeldTimerShowsItsMessage_andTheOrderIsBookedOnceAfterThePause() throws IOException {
        String instance = begin("order", "T-2");
        ChannelId plain = new ChannelId("plain", "");
        inbox.pause(plain, ChannelPause.Scope.DELIVERY, "operator", "maintenance");
        long row = publish("plain", body("T-2", "30"), MessageState.OPEN);
        String timer = jobs.createTimerJobQuery()
                .processInstanceId(instance)
                .singleResult()
                .getId();
        String due = jobs.rescheduleTimeDurationJob(timer, "PT0S").getId();
        jobs.moveTimerToExecutableJob(due);
        var executor = app.getBean(SpringProcessEngineConfiguration.class).getJobServiceConfiguration();
        jobs.executeCommand(new ExecuteAsyncRunnableJobCmd(due, executor.getJobEntityManager(), executor, false));

        soon().until(() ->
                show("/search?q=T-2", "Waiting now").contains("until a message that came in time is delivered"));
        assertThat(texts(".diagnosis .trouble"))
                .singleElement()
                .asString()
                .startsWith("The timer “14 days” was due at");
        assertThat(texts(".diagnosis .trouble a[href$='/" + row + "']")).hasSize(1);
        assertThat(texts("main").toString()).doesNotContain("ends this wait");
        Accessibility.check(browser);
        browser.wholePictures("facts-held-timer");

        inbox.resume(plain, "operator", null);
        soon().until(() -> jobs.createJobQuery()
                        .processInstanceId(instance)
                        .elementId("book")
                        .count()
                == 1);
        finish(instance);
        assertThat(billing.calls).containsExactly("book 30");
    }

    @Test
    void aDeliveredCopyComesWithTheStatusOfItsInstance() throws IOException {
        String instance = begin("order", "B-2");
        long unreadable = publish("plain", body("B-2", "\"thirty\""), MessageState.PARKED);
        long delivered = publish("deduplicated", body("B-2", "30"), MessageState.DONE);
        long conflict = publish("deduplicated", body("B-2", "31"), MessageState.PARKED);
        runtime.deleteProcessInstance(instance, "support");
        String reached = "Row " + delivered + " reached Order B-2 (cancelled).";

        assertThat(show("/" + conflict, "Reached")).contains("Reached Order B-2 (cancelled)");
        browser.wholePictures("facts-conflict");
        press("Retry");
        assertThat(texts("dialog .notice")).singleElement().asString().endsWith(reached);
        press("Cancel");

        show("/" + unreadable, "Delivery attempts");
        assertThat(texts(".copies > *").get(1)).contains("(row " + delivered + ")", "Reached Order B-2 (cancelled)");
        previewEdit(body("B-2", "30"));
        soon().untilAsserted(() -> assertThat(texts("dialog .preview p")).contains(reached));
        browser.wholePictures("facts-edit");
        press("Cancel");

        show("/messages", "Same deduplication key as row " + delivered + ", but another body");
        browser.wholePictures("facts-list");
    }

    @Test
    void stepsAreFolded_interrupted_orNotKnown() throws IOException {
        runtime.deleteProcessInstance(begin("labels", "S-1"), "support");
        begin("untracked", "S-2");

        assertThat(show("/search?q=S-1", "Timeline"))
                .containsOnlyOnce("The step “Print label”")
                .contains(
                        "“Print label” finished 3 times",
                        "“Wrap” was skipped or finished",
                        "The step “Pack” was interrupted")
                .doesNotContain("not known");
        browser.wholePictures("facts-steps");
        assertThat(show("/search?q=S-2", "Timeline")).contains("The steps of Order are not known");
    }

    @Test
    void variablesAreLabelledByStatusAndStart_andJsonIsIndented() throws Exception {
        runtime.deleteProcessInstance(begin("order", "V-1"), "support");
        runtime.setVariable(begin("order", "V-1"), "item", json("{\"id\":9223372036854775807}"));

        show("/search?q=V-1", "Variables");

        assertThat(String.join("\n", texts(".variables summary")))
                .matches("Order #\\w+, cancelled, started at .+\nOrder #\\w+, running, started at .+");
        browser.click(By.xpath("//summary[contains(., 'running')]"));
        assertThat(browser.textWith("Loaded at")).contains("{\n  \"id\": 9223372036854775807\n}");
        browser.wholePictures("facts-variables");
    }

    /** Returns a recipe's file with this key. Only the process is named "Order", as the tests expect. */
    private static String asOrder(String key, String file) {
        return Manual.read("docs/recipes/" + file)
                .replaceFirst("<process .*", "<process id='" + key + "' name='Order'>")
                .replace("Order placed", "Placed");
    }

    /** Flowable's own ids differ in their first part. */
    private static String idSuffix(String instance) {
        return " #" + instance.substring(0, instance.indexOf('-'));
    }

    private boolean bookedAfterLastDelivery() {
        String timeline = String.join(" ", texts(".timeline li"));
        return timeline.substring(timeline.lastIndexOf("paymentReceived triggered"))
                .matches("(?i).*“Book” finished.*");
    }

    private void failBooking(String instance) {
        billing.unavailable = true;
        assertThatThrownBy(() -> runJobs(instance)).hasRootCauseMessage("Billing is unavailable");
        billing.unavailable = false;
    }

    private static void moveOn(RuntimeService runtimeService, String instanceId, String nextStep) {
        runtimeService
                .createChangeActivityStateBuilder()
                .processInstanceId(instanceId)
                .moveActivityIdTo("awaitPayment", nextStep)
                .processVariables(Map.of("reference", "P-4711", "amount", 100L))
                .changeState();
    }

    /** Uses reflection, because Flowable 7 has Jackson 2, and Flowable 8 has Jackson 3. */
    private Object json(String text) throws ReflectiveOperationException {
        Object engine = app.getBean(SpringProcessEngineConfiguration.class);
        Object mapper = engine.getClass().getMethod("getObjectMapper").invoke(engine);
        return mapper.getClass().getMethod("readTree", String.class).invoke(mapper, text);
    }

    private void previewEdit(String body) {
        press("Edit and retry");
        browser.run("document.querySelector('[name=payload]').value = ''");
        browser.type(By.name("payload"), body);
        press("Preview");
    }

    private void press(String button) {
        browser.click(By.xpath("//button[.='" + button + "']"));
    }

    private String begin(String process, String order) {
        return runtime.startProcessInstanceByKey(process, order, Map.of("orderId", order))
                .getId();
    }

    private void runJobs(String instance) {
        jobs.createJobQuery().processInstanceId(instance).list().forEach(job -> jobs.executeJob(job.getId()));
    }

    private void finish(String instance) throws IOException {
        runJobs(instance);
        TaskService tasks = app.getBean(TaskService.class);
        tasks.complete(tasks.createTaskQuery()
                .processInstanceId(instance)
                .singleResult()
                .getId());
        assertThat(show("/search?q=" + instance, "Order( #\\w+)? ended at"))
                .containsOnlyOnce("The step “Book” finished");
    }

    private static String body(String order, String amount) {
        return "{\"orderId\": \"%1$s\", \"reference\": \"P-%1$s\", \"amount\": %2$s}".formatted(order, amount);
    }

    private long publish(String topic, String body, MessageState state) {
        InboxFilter stored =
                InboxFilter.UNFINISHED.withStates(List.of(state)).withKeys(null, null, server.publish(topic, body));
        return soon().until(() -> inbox.find(stored, 0, 1).messages(), found -> !found.isEmpty())
                .get(0)
                .id();
    }
}
