package io.github.flowablepubsub.sample.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.flowablepubsub.channel.Delivery;
import io.github.flowablepubsub.channel.ReceiverLookup;
import io.github.flowablepubsub.inbox.InboxFilter;
import io.github.flowablepubsub.inbox.InboxMessage;
import io.github.flowablepubsub.inbox.MessageState;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.flowable.engine.RepositoryService;
import org.flowable.engine.RuntimeService;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.openqa.selenium.By;

/** Checks the console's pages for the waits that a look-up's {@code awaitedAt} lists. A signature is overdue at once. */
@Tag("extended")
@Tag("slow")
class AwaitedAtPageTest extends ConsoleFixture {

    private static final String MODEL =
            """
            <definitions xmlns="http://www.omg.org/spec/BPMN/20100524/MODEL" targetNamespace="shop">
              <process id="contract" name="Contract">
                <startEvent id="start"/>
                <receiveTask id="sign" name="Await signature"/>
                <userTask id="ship" name="Confirm shipment"/>
                <sequenceFlow sourceRef="start" targetRef="sign"/>
                <sequenceFlow sourceRef="sign" targetRef="ship"/>
              </process>
            </definitions>
            """;

    private static final String CHANNEL =
            """
            {"key": "contracts", "channelType": "inbound", "type": "pubsub", "subscription": "contracts-sub",
             "channelEventKeyDetection": {"jsonField": "type"}, "receiverDelegateExpression": "${lookup}",
             "awaitedAt": {"signed": "sign", "refused": "sign", "shipped": "ship"},
             "policy": {"expectWithin": "PT0.001S", "retry": {"initialDelay": "PT1H", "maxDelay": "PT1H"},
                        "events": {"shipped": {"expectWithin": "P2D", "buffer": {"alarmAfter": "PT0.001S"}}}}}
            """;

    private RuntimeService runtime;

    @BeforeAll
    void setUp() {
        ReceiverLookup lookup = message -> Optional.ofNullable(runtime.createExecutionQuery()
                        .processInstanceBusinessKey((String) message.fields().get("id"), true)
                        .activityId(message.eventKey().equals("shipped") ? "ship" : "sign")
                        .singleResult())
                .map(waiting ->
                        Delivery.toInstance(waiting.getProcessInstanceId(), () -> runtime.trigger(waiting.getId())));
        start(
                withoutStory(Map.of("lookup", lookup)),
                "--flowable.eventregistry.deploy-resources=false",
                "--flowable.check-process-definitions=false");
        runtime = app.getBean(RuntimeService.class);
        server.createSubscription("contracts-sub", server.createTopic("contracts"));
        var files = app.getBean(RepositoryService.class)
                .createDeployment()
                .addString("contract.bpmn20.xml", MODEL)
                .addString("contracts.channel", CHANNEL);
        for (String event : List.of("signed", "refused", "shipped")) {
            files.addString(
                    event + ".event",
                    """
                    {"key": "%s", "payload": [{"name": "id", "type": "string", "correlationParameter": true}]}
                    """
                            .formatted(event));
        }
        files.deploy();
        soon().until(() -> !inbox.inboundChannels().isEmpty());
        browser.open(page);
    }

    @Test
    void theListAndTheOverviewShowAnOverdueOrder() throws IOException {
        runtime.startProcessInstanceByKey("contract", "LISTED");

        assertThat(show("/waiting", "LISTED"))
                .contains("Await signature", "signed or refused", "Overdue since")
                .doesNotContain("not counted", "undefined");
        browser.wholePictures("awaited-list");
        show("/", "Overdue: signed or refused");
        browser.click(By.xpath("//button[.='Overdue: signed or refused']"));
        assertThat(browser.textWith("LISTED")).doesNotContain("not counted");
        browser.wholePictures("awaited-overview");
    }

    @Test
    void anOverdueOrderAdvisesAskingThePublisher() throws IOException {
        runtime.startProcessInstanceByKey("contract", "MISSING");

        String text = show("/search?q=MISSING", "has been overdue since");

        browser.wholePictures("awaited-order");
        assertThat(text).contains("ask its publisher").doesNotContainIgnoringCase("enter");
    }

    @Test
    void retryingAnUnmatchedMessageAsAdvisedDeliversIt() throws IOException {
        long row = publish("refused", "UNMATCHED", MessageState.WAITING).id();
        String instance =
                runtime.startProcessInstanceByKey("contract", "UNMATCHED").getId();

        assertThat(show("/search?q=" + instance, "look-up has found no receiver"))
                .contains("Retry the message");
        browser.wholePictures("awaited-order-unmatched");
        browser.click(By.linkText("Open the message"));
        browser.textWith("look-up is asked again");
        browser.wholePictures("awaited-message");
        browser.click(By.xpath("//button[starts-with(., 'Retry')]"));
        browser.click(By.cssSelector("dialog[open] button.main"));

        soon().until(() -> inbox.get(row).orElseThrow().state() == MessageState.DONE);
    }

    @Test
    void aMessageOfAnotherEventIsNamedBesideTheOverdueWait() throws IOException {
        runtime.startProcessInstanceByKey("contract", "OTHER");
        publish("shipped", "OTHER", MessageState.WAITING);

        String text = show("/search?q=OTHER", "has been overdue since");

        browser.wholePictures("awaited-order-other");
        assertThat(text).contains("shipped has arrived", "ask its publisher").doesNotContainIgnoringCase("enter");
    }

    @Test
    void aListedUserTaskIsShownOnce() throws IOException {
        runtime.startProcessInstanceByKey("contract", "TASK");
        publish("signed", "TASK", MessageState.DONE);

        String text = show("/search?q=TASK", "becomes overdue at");

        browser.wholePictures("awaited-order-task");
        assertThat(texts("table[aria-label='Waiting now'] tbody tr")).hasSize(1);
        assertThat(text).doesNotContainIgnoringCase("enter");
    }

    @Test
    void aSuspendedOrderIsNotPromisedThatItsMessagesWait() throws IOException {
        runtime.suspendProcessInstanceById(
                runtime.startProcessInstanceByKey("contract", "SUSPENDED").getId());

        assertThat(show("/search?q=SUSPENDED", "is suspended")).doesNotContain("do not expire");
        browser.wholePictures("awaited-order-suspended");
    }

    @Test
    void theOverviewShowsMessagesThatWaitedPastAlarmAfter() throws IOException {
        long row = publish("shipped", "NOBODY", MessageState.WAITING).id();
        soon().until(() -> inbox.get(row).orElseThrow().alarmedAt() != null);

        assertThat(show("/", "longer than alarmAfter")).doesNotContain("Nothing is parked");
        browser.click(By.xpath("//tr[contains(., 'alarmAfter')]//button[@class='unfold']"));
        browser.textWith("NOBODY");
        browser.wholePictures("awaited-overview-alarmed");
    }

    private InboxMessage publish(String event, String id, MessageState state) {
        String messageId = server.publish("contracts", "{\"type\": \"%s\", \"id\": \"%s\"}".formatted(event, id));
        InboxFilter filter = InboxFilter.UNFINISHED.withStates(List.of(state));
        return soon().until(
                        () -> inbox.find(filter, 0, 100).messages().stream()
                                .filter(message -> message.messageId().equals(messageId))
                                .findFirst(),
                        Optional::isPresent)
                .orElseThrow();
    }
}
