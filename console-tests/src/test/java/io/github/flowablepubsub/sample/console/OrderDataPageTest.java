package io.github.flowablepubsub.sample.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.flowablepubsub.channel.Delivery;
import io.github.flowablepubsub.channel.ReceiverLookup;
import io.github.flowablepubsub.inbox.InboxFilter;
import io.github.flowablepubsub.inbox.InboxMessage;
import io.github.flowablepubsub.inbox.MessageState;
import io.github.flowablepubsub.lab.Manual;
import io.github.flowablepubsub.sample.browser.Accessibility;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.flowable.engine.RepositoryService;
import org.flowable.engine.RuntimeService;
import org.flowable.engine.delegate.JavaDelegate;
import org.flowable.job.api.FlowableUnrecoverableJobException;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.openqa.selenium.By;
import org.springframework.jdbc.core.JdbcTemplate;

/** Tests an order's variables, and follows the manual after a wrong value and after a discard by mistake. */
@Tag("extended")
@Tag("slow")
class OrderDataPageTest extends ConsoleFixture {

    private static final String PAID = "paid";
    private static final String LOOKED_UP = "lookedUp";

    private static final String MODEL =
            """
            <definitions xmlns="http://www.omg.org/spec/BPMN/20100524/MODEL" xmlns:flowable="http://flowable.org/bpmn" targetNamespace="shop">
              <process id="%1$s" name="Order">
                <startEvent id="start"/>
                <receiveTask id="wait" name="Await payment">%2$s</receiveTask>
                <serviceTask id="book" name="Book" flowable:async="true" flowable:delegateExpression="${book}"/>
                <sequenceFlow sourceRef="start" targetRef="wait"/>
                <sequenceFlow sourceRef="wait" targetRef="book"/>
              </process>
            </definitions>
            """;

    private static final String SUBSCRIBES =
            """
            <extensionElements>
              <flowable:eventType>paid</flowable:eventType>
              <flowable:eventCorrelationParameter name="id" value="${id}"/>
              <flowable:eventOutParameter source="amount" target="amount"/>
            </extensionElements>
            """;

    private static final String EVENT =
            """
            {"key": "%s", "payload": [{"name": "id", "type": "string", "correlationParameter": true},
              {"name": "reference", "type": "string"}, {"name": "amount", "type": "integer"}]}
            """;

    private static final String CHANNEL =
            """
            {"key": "%1$s", "channelType": "inbound", "type": "pubsub", "subscription": "%1$s-sub",
             "channelEventKeyDetection": {"fixedValue": "%1$s"}, %2$s
             "policy": {"deduplication": {"key": "payload:reference"}, "expectWithin": "PT0.001S"}}
            """;

    private final List<Object> bookings = new CopyOnWriteArrayList<>();
    private RuntimeService runtime;

    @BeforeAll
    void setUp() {
        JavaDelegate book = execution -> {
            if (execution.getVariable("amount", Integer.class) > 1_000_000) {
                throw new FlowableUnrecoverableJobException("The amount exceeds the ledger's limit");
            }
            bookings.add(execution.getVariable("amount"));
        };
        ReceiverLookup lookup = message -> Optional.ofNullable(runtime.createExecutionQuery()
                        .processInstanceBusinessKey((String) message.fields().get("id"), true)
                        .activityId("lookedUpWait")
                        .singleResult())
                .map(waiting -> Delivery.toInstance(
                        waiting.getProcessInstanceId(), () -> runtime.trigger(waiting.getId(), message.fields())));
        start(
                withoutStory(Map.of("book", book, "lookup", lookup)),
                "--flowable.eventregistry.deploy-resources=false",
                "--flowable.check-process-definitions=false",
                "--flowable.async-executor-activate=true");
        runtime = app.getBean(RuntimeService.class);
        List.of(PAID, LOOKED_UP).forEach(key -> server.createSubscription(key + "-sub", server.createTopic(key)));
        String byLookup =
                "\"receiverDelegateExpression\": \"${lookup}\", \"awaitedAt\": {\"lookedUp\": \"lookedUpWait\"},";
        app.getBean(RepositoryService.class)
                .createDeployment()
                .addString("paid.bpmn20.xml", MODEL.formatted(PAID, SUBSCRIBES))
                .addString(
                        "lookedUp.bpmn20.xml", MODEL.formatted(LOOKED_UP, "").replace("\"wait\"", "\"lookedUpWait\""))
                .addString("paid.event", EVENT.formatted(PAID))
                .addString("lookedUp.event", EVENT.formatted(LOOKED_UP))
                .addString("paid.channel", CHANNEL.formatted(PAID, ""))
                .addString("lookedUp.channel", CHANNEL.formatted(LOOKED_UP, byLookup))
                .deploy();
        soon().until(() -> inbox.inboundChannels().size() == 2);
        browser.open(page);
    }

    @BeforeEach
    void reset() {
        bookings.clear();
        browser.run("document.querySelector('dialog')?.close(); document.querySelector('#news').replaceChildren()");
        browser.look(1366, "light");
    }

    /** Follows "A wrong value was delivered" in docs/troubleshooting.md. */
    @Test
    void aWrongAmountIsShown_correctedInFlowable_andBookedOnce() throws IOException {
        String instance = begin(PAID, "W-1");
        publish(PAID, body("W-1", 10_000_000), MessageState.DONE);
        soon().until(() -> !inbox.search("W-1").failedJobs().isEmpty());
        long copy = publish(PAID, body("W-1", 100), MessageState.PARKED).id();
        browser.run("performance.clearResourceTimings()");

        show("/search?q=W-1", "Variables");
        assertThat(browser.run("return performance.getEntriesByType('resource')"
                        + ".some(request => request.name.includes('instances/variables'))"))
                .as("loaded before the section is opened")
                .isEqualTo(false);
        assertThat(openVariables()).containsExactly("amount integer 10000000", "id string W-1");
        browser.wholePictures("data-wrong-amount");

        runtime.setVariable(instance, "amount", 100);
        press("Retry job");
        confirm("retried");
        awaitEnd(instance);
        show("/" + copy, "discard this one");
        browser.wholePictures("data-copy");
        press("Discard");
        confirm("The message was discarded");

        assertThat(bookings).containsExactly(100);
        show("/search?q=W-1", "Ended");
        assertThat(openVariables()).contains("amount integer 100");
    }

    @Test
    void valuesStayText_andAnOpenSectionSurvivesARefresh() throws IOException {
        String instance = begin(PAID, "V-1");
        String markup = "<img src=x onerror=alert(1)>";
        runtime.setVariables(
                instance,
                Map.of(markup, markup, "empty", "", "items", new ArrayList<>(List.of(1)), "note", "x".repeat(4000)));
        String token =
                runtime.createExecutionQuery().parentId(instance).singleResult().getId();
        runtime.setVariableLocal(token, "attempt", 2);

        show("/search?q=V-1", "Variables");

        assertThat(openVariables())
                .containsExactly(
                        markup + " string " + markup,
                        "empty string Empty",
                        "id string V-1",
                        "items serializable Not shown",
                        "note string " + "x".repeat(4000),
                        "attempt local to “Await payment” integer 2");
        assertThat(texts(".variables :is(img, input, button)")).isEmpty();
        Accessibility.check(browser);
        browser.wholePictures("data-variables");

        Map<String, Object> many = new HashMap<>();
        IntStream.range(0, 200).forEach(i -> many.put("parcel" + i, i));
        runtime.setVariables(instance, many);
        runtime.suspendProcessInstanceById(instance);
        browser.textWith("There are more variables than these 200");
    }

    /** Follows "Undo a discard" in docs/operations.md. */
    @ParameterizedTest
    @ValueSource(strings = {PAID, LOOKED_UP})
    void aDiscardByMistakeIsUndone_andBookedOnce(String channel) throws IOException {
        String order = "D-" + channel;
        long row = discardEarly(channel, order);
        String instance = begin(channel, order);
        InboxMessage resend = publish(channel, body(order, 30), MessageState.PARKED);
        inbox.discard(resend.seen(), "erika", "sent again");
        server.publish(channel, body(order, 30));
        soon().until(() -> inbox.get(row).orElseThrow().duplicates()
                        + inbox.get(resend.id()).orElseThrow().duplicates()
                == 1);

        show("/search?q=" + order, "follow “Undo a discard”");
        browser.wholePictures("data-discarded-" + channel);
        assertThat(texts(".timeline li")).anyMatch(entry -> entry.matches(".*Discarded.* 1 repeat was dropped"));

        assertThat(undo(row)).isOne();
        show("/" + row, "Parked");
        browser.wholePictures("data-undone-" + channel);
        press("Retry");
        confirm("retried");

        awaitEnd(instance);
        assertThat(bookings).containsExactly(30);
    }

    /** Follows "If the body has been cleared" in docs/operations.md. */
    @Test
    void aClearedMessageIsEntered_andBookedOnce() throws IOException {
        long row = discardEarly(PAID, "C-1");
        app.getBean(JdbcTemplate.class)
                .update("update FLW_PUBSUB_INBOX set PAYLOAD_ = null, CLEARED_ = 1 where ID_ = ?", row);
        String instance = begin(PAID, "C-1");
        assertThat(undo(row)).isZero();

        show("/search?q=C-1", "follow “Undo a discard”");
        press("Enter the message paid");
        browser.type(By.xpath("//dialog//label[contains(., 'reference')]/input"), "P-C-1");
        browser.type(By.xpath("//dialog//label[contains(., 'amount')]/input"), "30");
        press("Preview");
        browser.textWith("Await payment.*Reason, for the audit trail");
        soon().until(() -> !texts("dialog button.main:enabled").isEmpty());
        browser.wholePictures("data-enter");
        confirm("was entered|was stored|parked");
        long entry = await(InboxFilter.PARKED.withKeys(null, "C-1", null)).id();
        show("/" + entry, "Still needed: retry this one");
        browser.wholePictures("data-entered");
        browser.click(By.xpath("//button[starts-with(., 'Retry')]"));
        confirm("retried");

        awaitEnd(instance);
        assertThat(bookings).containsExactly(30);
    }

    private long discardEarly(String channel, String order) throws IOException {
        long row = publish(channel, body(order, 30), MessageState.WAITING).id();
        show("/" + row, "Delivery attempts");
        press("Discard");
        confirm("The message was discarded");
        return row;
    }

    private int undo(long row) throws IOException {
        String statement = Manual.block("docs/operations.md", "sql: undo-discard");
        return app.getBean(JdbcTemplate.class).update(statement.replace("ID_ = 1", "ID_ = " + row));
    }

    private List<String> openVariables() throws IOException {
        browser.click(By.cssSelector(".variables summary"));
        browser.textWith("Loaded at");
        return soon().until(() -> texts(".variables tbody tr"), rows -> !rows.isEmpty());
    }

    private void press(String button) {
        browser.click(By.xpath("//button[.='" + button + "']"));
    }

    private void confirm(String result) throws IOException {
        browser.type(By.name("why"), "checked\n");
        soon().until(() -> texts("dialog[open]").isEmpty());
        browser.textWith(result);
    }

    private String begin(String process, String order) {
        return runtime.startProcessInstanceByKey(process, order, Map.of("id", order))
                .getId();
    }

    private void awaitEnd(String instance) {
        soon().until(() ->
                runtime.createProcessInstanceQuery().processInstanceId(instance).count() == 0);
    }

    private static String body(String order, int amount) {
        return "{\"id\": \"%1$s\", \"reference\": \"P-%1$s\", \"amount\": %2$d, \"bank\": \"Example Bank\"}"
                .formatted(order, amount);
    }

    private InboxMessage publish(String topic, String body, MessageState state) {
        return await(
                InboxFilter.UNFINISHED.withStates(List.of(state)).withKeys(null, null, server.publish(topic, body)));
    }

    private InboxMessage await(InboxFilter filter) {
        return soon().pollInterval(Duration.ofMillis(20))
                .until(() -> inbox.find(filter, 0, 1).messages(), found -> !found.isEmpty())
                .get(0);
    }
}
