package io.github.flowablepubsub.sample.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.flowablepubsub.inbox.ChannelId;
import io.github.flowablepubsub.inbox.ChannelPause;
import io.github.flowablepubsub.inbox.InboxFilter;
import io.github.flowablepubsub.inbox.InboxMessage;
import io.github.flowablepubsub.inbox.MessageState;
import io.github.flowablepubsub.operations.HeldTimer;
import io.github.flowablepubsub.sample.browser.Accessibility;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Date;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.flowable.engine.ProcessEngine;
import org.flowable.engine.RepositoryService;
import org.flowable.job.service.impl.asyncexecutor.AsyncExecutor;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.openqa.selenium.By;

/**
 * Follows the advice of an order's page to its end, and counts the bookings. The order takes instalments until it is
 * cancelled, or its deadline passes. Two channels bring its payments, which are overdue at once.
 */
@Tag("extended")
@Tag("slow")
class OrderAdviceTest extends PaymentsFixture {

    private static final ChannelId SECOND = new ChannelId(LEGACY, "");

    private static final String MODEL =
            """
            <definitions xmlns="http://www.omg.org/spec/BPMN/20100524/MODEL" xmlns:flowable="http://flowable.org/bpmn" targetNamespace="shop">
              <process id="instalments" name="Order">
                <startEvent id="start"/><sequenceFlow sourceRef="start" targetRef="awaitPayment"/>
                <receiveTask id="awaitPayment" name="Await payment"><extensionElements>
                  <flowable:eventType>paid</flowable:eventType>
                  <flowable:eventCorrelationParameter name="orderId" value="${orderId}"/>
                </extensionElements></receiveTask>
                <sequenceFlow sourceRef="awaitPayment" targetRef="readPrice"/>
                <serviceTask id="readPrice" name="Read the price" flowable:expression="${price}"/>
                <sequenceFlow sourceRef="readPrice" targetRef="booking"/>
                <serviceTask id="booking" name="Book" flowable:delegateExpression="${book}"/>
                <sequenceFlow sourceRef="booking" targetRef="awaitPayment"/>
                <boundaryEvent id="cancel" name="Cancellation" attachedToRef="awaitPayment"><extensionElements>
                  <flowable:eventType>cancelled</flowable:eventType>
                  <flowable:eventCorrelationParameter name="orderId" value="${orderId}"/>
                </extensionElements></boundaryEvent>
                <sequenceFlow sourceRef="cancel" targetRef="end"/>
                <boundaryEvent id="giveUp" name="Deadline" attachedToRef="awaitPayment">
                  <timerEventDefinition><timeDate>${deadline}</timeDate></timerEventDefinition>
                </boundaryEvent>
                <sequenceFlow sourceRef="giveUp" targetRef="end"/><endEvent id="end"/>
              </process>
            </definitions>
            """;

    private static final String CHANNEL =
            """
            {"key": "%s", "channelType": "inbound", "type": "pubsub", "subscription": "%<s-sub",
             "eventKeyAttribute": "type", "policy": %s}
            """;

    /** The wait is reported under this channel. The second one has no deduplication key. */
    private static final String FIRST_POLICY =
            """
            {"deduplication": {"key": "payload:reference"}, "events": {"paid": {"expectWithin": "PT0.001S"}}}
            """;

    private static final String ENTER = "Enter the message paid";

    private static final String TEXT_UNDER_THE_BANNERS_BUTTON =
            """
            const actions = document.querySelector('.notice .actions');
            const button = actions.getBoundingClientRect();
            const text = document.createRange();
            text.selectNodeContents(actions.parentNode);
            text.setStartAfter(actions);
            return [...text.getClientRects()].some(line => line.right > button.left && line.top < button.bottom)
            """;

    @BeforeAll
    void setUp() {
        startShop("flowable.pubsub.model-check.mode=off");
        app.getBean(RepositoryService.class)
                .createDeployment()
                .addString("instalments.bpmn", MODEL)
                .addString("payments.channel", CHANNEL.formatted("payments", FIRST_POLICY))
                .addString("legacy.channel", CHANNEL.formatted(LEGACY, "{}"))
                .deploy();
        order("first");
        soon().until(() -> inbox.search("first").waiting().stream().anyMatch(wait -> wait.overdue()));
        browser.open(page);
    }

    @AfterEach
    void reset() {
        inbox.resume(PAYMENTS, "erika", null);
        inbox.resume(SECOND, "erika", null);
        bookings.clear();
        browser.run("document.querySelector('dialog[open]')?.close()");
    }

    @Test
    void aPauseOfTheSecondChannelIsNamed_andResumingBooksOnce() throws IOException {
        order("P-1");
        headline("P-1");
        assertThat(advised()).containsExactly(ENTER);
        pauseConsumption(SECOND);
        server.publish(LEGACY, payment("P-1", "R1"), Map.of("type", "paid"));

        assertThat(headline("P-1")).contains("The channel " + LEGACY + " is paused");

        assertThat(advised()).containsExactly("Resume");
        browser.look(390, "light");
        assertThat(browser.run(TEXT_UNDER_THE_BANNERS_BUTTON)).isEqualTo(false);
        browser.wholePictures("advice-pause");
        browser.click(By.cssSelector(".diagnosis .main"));
        confirm("The channel was resumed");
        soon().until(() -> !bookings.isEmpty());
        assertThat(bookings).containsExactly("P-1");
    }

    @Test
    void theFormSaysWhatHoldsOnEachChannel_andTheRealMessageOnTheOtherIsNotBooked() throws IOException {
        order("E-1");
        headline("E-1");
        press(ENTER);
        browser.textWith("for the audit trail");
        browser.click(By.xpath("//dialog//summary[contains(., 'real message')]"));

        assertThat(texts("dialog details[open]").get(0))
                .startsWith("If the real message comes within")
                .containsPattern("^[^.]*on any channel, it is not delivered\\.")
                .contains("If it comes on channel payments and you have entered its value of reference");

        browser.wholePictures("advice-form");
        type("reference", "R2");
        press("Preview");
        browser.textWith("Only this wait gets it");
        confirm("The message was entered");
        soon().until(() -> !bookings.isEmpty());
        long real = publish(LEGACY, "paid", payment("E-1", "R2"), MessageState.PARKED);
        assertThat(headline("E-1")).doesNotContain("resend");
        assertThat(texts(".diagnosis .trouble")).singleElement().asString().contains("is still parked");
        discardOnItsPage(real, "a copy reached the right instance: discard this one");
        assertThat(bookings).containsExactly("E-1");
    }

    @Test
    void theEnterKeyPreviewsAnEntry_andSavesOnlyWhatWasPreviewed() throws IOException {
        order("K-1");
        headline("K-1");
        press(ENTER);

        type("reference", "R3\n");

        assertThat(browser.textWith("Only this wait gets it")).doesNotContain("was entered");
        browser.type(By.name("why"), "by phone");
        type("amount", "7\n");
        assertThat(browser.textWith("amount\\s+7.*Only this wait gets it")).doesNotContain("was entered");
        assertThat(inbox.find(InboxFilter.UNFINISHED.withCorrelationKey("K-1"), 0, 1)
                        .messages())
                .isEmpty();
        assertThat(bookings).isEmpty();
        browser.type(By.name("why"), "\n");
        browser.textWith("The message was entered");
        soon().untilAsserted(() -> assertThat(bookings).containsExactly("K-1"));
    }

    @Test
    void aCancellationWarnsOfTheParkedPayment_untilThatIsDelivered() throws IOException {
        String instance = order("C-1");
        inbox.pause(PAYMENTS, ChannelPause.Scope.DELIVERY, "erika", "to park it");
        long payment = pay("C-1", MessageState.OPEN);
        inbox.park(inbox.get(payment).orElseThrow().seen(), "erika", "to check it");
        inbox.resume(PAYMENTS, "erika", null);

        assertThat(previewCancellation("C-1"))
                .contains("the parked message paid (row " + payment + ")", "Have it delivered first");

        browser.wholePictures("advice-cancellation");
        Accessibility.check(browser);
        press("Cancel");
        show("/" + payment, "Parked");
        press("Retry");
        confirm("The message was retried");
        awaitState(payment, MessageState.DONE);
        assertThat(previewCancellation("C-1")).doesNotContain("row " + payment);
        confirm("The message was entered");
        awaitEnd(instance);
        assertThat(bookings).containsExactly("C-1");
    }

    @Test
    void aDueTimerIsExplainedUntilItFires_andEnteringIsNeverRecommended() throws IOException {
        pauseConsumption(PAYMENTS);
        server.publish("payments", payment("T-paid", "R4"), Map.of("type", "paid"));
        Date deadline = Date.from(Instant.now().plusMillis(200));
        order("T-paid", Map.of("price", 1, "deadline", deadline));
        String unpaid = order("T-unpaid", Map.of("price", 1, "deadline", deadline));
        AsyncExecutor executor =
                app.getBean(ProcessEngine.class).getProcessEngineConfiguration().getAsyncExecutor();
        executor.setDefaultTimerJobAcquireWaitTimeInMillis(100);
        executor.start();
        try {
            soon().until(() -> !holds("T-paid").isEmpty() && !holds("T-unpaid").isEmpty());
        } finally {
            executor.shutdown();
        }
        assertThat(headline("T-unpaid")).contains("It is held until channel payments is resumed");

        browser.click(By.cssSelector(".diagnosis .main"));
        confirm("The channel was resumed");

        soon().pollInSameThread().until(() -> {
            boolean released = holds("T-unpaid").isEmpty();
            assertThat(headline("T-unpaid")).containsOnlyOnce("The timer “Deadline” was due at");
            assertThat(advised()).doesNotContain(ENTER);
            return released;
        });
        browser.wholePictures("advice-timer");
        fireTimerOf(unpaid);
        soon().untilAsserted(() -> assertThat(bookings).containsExactly("T-paid"));
        runtime.deleteProcessInstance(inbox.search("T-paid").instances().get(0).id(), "its timer is due");
    }

    @Test
    void aYieldingCancellationIsExplained_andFollowsTheRepairedPayment() throws IOException {
        String instance = order("Y-1", Map.of("deadline", nextMonth()));
        long payment = pay("Y-1", MessageState.OPEN);
        soon().until(() -> inbox.get(payment).orElseThrow().failedSince() != null);
        long cancellation = publish(LEGACY, "cancelled", "{'orderId': 'Y-1'}", MessageState.OPEN);
        soon().until(() -> inbox.diagnose(cancellation).orElseThrow().blockedBy() != null);

        // Each attempt of the payment wakes the cancellation for a moment.
        soon().pollInSameThread().untilAsserted(() -> assertThat(headline("Y-1"))
                .startsWith("The message paid has arrived, but its delivery fails")
                .contains("The message cancelled has arrived too, and waits for row " + payment));

        browser.wholePictures("advice-yielding");
        runtime.setVariable(instance, "price", 1);
        awaitEnd(instance);
        assertThat(headline("Y-1")).doesNotContain("has arrived");
        assertThat(bookings).containsExactly("Y-1");
    }

    @Test
    void aSuspectedResendIsNamed_andDiscardingItBooksOnce() throws IOException {
        order("S-1");
        long original = publish(LEGACY, "paid", payment("S-1", "R5"), MessageState.DONE);
        long resend = publish(LEGACY, "paid", payment("S-1", "R5"), MessageState.PARKED);

        assertThat(headline("S-1"))
                .startsWith("The message paid may be a resend, and is parked")
                .contains("ends this wait at")
                .doesNotContain("still parked");

        assertThat(texts(".timeline li"))
                .filteredOn(line -> line.endsWith("may be a resend of row " + original))
                .hasSize(1);
        browser.wholePictures("advice-resend");
        Accessibility.check(browser);
        discardOnItsPage(resend, "a copy reached the right instance: discard this one");
        assertThat(bookings).containsExactly("S-1");
    }

    @Test
    void aSuspectedResendIsNotSaidToBeMissed_whenTheTimerHasEndedTheWait() throws IOException {
        String instance = order("S-2");
        publish(LEGACY, "paid", payment("S-2", "R6"), MessageState.DONE);
        long resend = publish(LEGACY, "paid", payment("S-2", "R6"), MessageState.PARKED);
        fireTimerOf(instance);

        assertThat(headline("S-2")).contains("may be a resend").doesNotContain("correct its result");

        discardOnItsPage(resend, "a copy reached the right instance: discard this one");
        assertThat(bookings).containsExactly("S-2");
    }

    @Test
    void aMessageAfterTheEndOfItsInstanceIsDiscarded_andTheNextInstanceBooksOnlyItsOwn() throws IOException {
        begin("order", "L-1");
        pay("L-1", MessageState.DONE);
        long late = publish("paid", payment("L-1", "R7"), MessageState.WAITING);

        assertThat(headline("L-1")).contains("came after the end of this instance", "such as a refund");

        browser.wholePictures("advice-ended");
        press("Discard the message");
        confirm("The message was discarded");
        awaitState(late, MessageState.DISCARDED);
        begin("order", "L-1");
        publish("paid", payment("L-1", "R8"), MessageState.DONE);
        assertThat(bookings).containsExactly("L-1", "L-1");
    }

    @Test
    void aLeftoverBesideANewInstanceIsExplained_andIsNotBooked() throws IOException {
        begin("order", "L-2");
        pay("L-2", MessageState.DONE);
        long late = publish("paid", payment("L-2", "R9"), MessageState.WAITING);
        begin("order", "L-2");
        awaitState(late, MessageState.PARKED);

        assertThat(headline("L-2")).contains("is parked", "ended");

        browser.wholePictures("advice-leftover");
        discardOnItsPage(late, "(?i)discard it");
        assertThat(bookings).containsExactly("L-2");
    }

    @Test
    void thePageOfAWaitingMessageShowsItsDelivery() throws IOException {
        long early = pay("W-1", MessageState.WAITING);
        show("/" + early, "buffered until an instance waits");

        begin("order", "W-1");

        browser.textWith("It was delivered at.*triggered Order");
    }

    @Test
    void aSearchInLowerCaseFindsAnEndedOrderThatOnlyAVariableNames() throws IOException {
        String instance = runtime.startProcessInstanceByKey("order", Map.of("orderId", "O-81"))
                .getId();
        runtime.deleteProcessInstance(instance, "by phone");

        assertThat(show("/search?q=o-81", "Nothing found|Timeline")).contains("was cancelled");
        assertThat(show("/search?q=o-82", "Nothing found|Timeline")).contains("Nothing found");
    }

    private String order(String key) {
        return order(key, Map.of("price", 1, "deadline", nextMonth()));
    }

    private String order(String key, Map<String, Object> further) {
        Map<String, Object> variables = new HashMap<>(further);
        variables.put("orderId", key);
        return runtime.startProcessInstanceByKey("instalments", key, variables).getId();
    }

    private static Date nextMonth() {
        return Date.from(Instant.now().plus(Duration.ofDays(30)));
    }

    private static String payment(String order, String reference) {
        return "{\"orderId\": \"%s\", \"amount\": 1, \"reference\": \"%s\"}".formatted(order, reference);
    }

    private void pauseConsumption(ChannelId channel) {
        inbox.pause(channel, ChannelPause.Scope.CONSUMPTION, "erika", "maintenance");
        soon().until(() -> server.stats(channel.key() + "-sub").openStreams() == 0);
    }

    private List<HeldTimer> holds(String order) {
        return inbox.search(order).heldTimers();
    }

    private void fireTimerOf(String instance) {
        jobs.createTimerJobQuery()
                .processInstanceId(instance)
                .list()
                .forEach(timer -> jobs.moveTimerToExecutableJob(timer.getId()));
        jobs.executeJob(
                jobs.createJobQuery().processInstanceId(instance).singleResult().getId());
    }

    private String headline(String order) throws IOException {
        show("/search?q=" + order, "Timeline");
        return texts(".diagnosis").get(0);
    }

    private List<String> advised() {
        return texts(".diagnosis .main");
    }

    private void type(String field, String value) {
        browser.type(By.xpath("//dialog//fieldset//label[contains(., '" + field + "')]/input"), value);
    }

    private String previewCancellation(String order) throws IOException {
        headline(order);
        press("Enter the message cancelled");
        browser.textWith("for the audit trail");
        if (texts("dialog fieldset").isEmpty()) {
            browser.click(By.xpath("//dialog//option[.='payments']"));
        }
        type("reference", "by phone");
        press("Preview");
        browser.textWith("Matches");
        return texts("dialog .preview").get(0);
    }

    private void discardOnItsPage(long row, String advice) throws IOException {
        browser.click(By.linkText("Open the message"));
        browser.textWith(advice + ".*Details");
        press("Discard");
        confirm("The message was discarded");
        awaitState(row, MessageState.DISCARDED);
    }

    private void confirm(String result) {
        browser.run("document.getElementById('news').replaceChildren()");
        browser.type(By.name("why"), "as advised");
        browser.click(By.cssSelector("dialog button.main"));
        soon().until(() -> String.join("", texts("#news")).contains(result));
    }

    private void awaitState(long row, MessageState state) {
        soon().until(() -> inbox.get(row).map(InboxMessage::state).orElseThrow() == state);
    }

    private void awaitEnd(String instance) {
        soon().until(() ->
                runtime.createProcessInstanceQuery().processInstanceId(instance).count() == 0);
    }
}
