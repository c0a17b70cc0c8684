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

/** Checks the console's pages for a channel whose look-up triggers plain receive tasks. */
@Tag("extended")
@Tag("slow")
class LookupPageTest extends ConsoleFixture {

    private static final String MODEL =
            """
            <definitions xmlns="http://www.omg.org/spec/BPMN/20100524/MODEL" targetNamespace="shop">
              <process id="contract" name="Contract">
                <startEvent id="start"/>
                <receiveTask id="signed" name="Await signature"/>
                <receiveTask id="shipped" name="Await shipment"/>
                <sequenceFlow sourceRef="start" targetRef="signed"/>
                <sequenceFlow sourceRef="signed" targetRef="shipped"/>
              </process>
            </definitions>
            """;

    private static final String CHANNEL =
            """
            {"key": "contracts", "channelType": "inbound", "type": "pubsub", "subscription": "contracts-sub",
             "channelEventKeyDetection": {"jsonField": "type"}, "receiverDelegateExpression": "${lookup}",
             "policy": {"retry": {"initialDelay": "PT1H", "maxDelay": "PT1H"},
                        "events": {"cancelled": {"buffer": {"timeToLive": "PT0S"}}}}}
            """;

    private RuntimeService runtime;

    @BeforeAll
    void setUp() {
        ReceiverLookup lookup = message -> Optional.ofNullable(runtime.createExecutionQuery()
                        .processInstanceBusinessKey((String) message.fields().get("id"), true)
                        .activityId(message.eventKey())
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
        for (String event : List.of("signed", "shipped", "cancelled")) {
            files.addString(
                    event + ".event",
                    """
                    {"key": "%s", "payload": [{"name": "id", "type": "string", "correlationParameter": true}]}
                    """
                            .formatted(event));
        }
        files.deploy();
        browser.open(page);
    }

    @Test
    void theOrdersPageShowsWhatWasDelivered_andWhereTheInstanceWaits() throws IOException {
        runtime.startProcessInstanceByKey("contract", "C-1");
        publish("signed", "C-1", MessageState.DONE);

        String text = show("/search?q=C-1", "Await shipment");

        browser.wholePictures("lookup-order");
        assertThat(text).contains("signed").doesNotContain("undefined", "null", "Enter");
    }

    @Test
    void anEarlyMessageNamesItsNextOffer_andItsPreviewClaimsNoMissingReceiver() throws IOException {
        long row = publish("signed", "C-2", MessageState.WAITING);
        runtime.startProcessInstanceByKey("contract", "C-2");

        assertThat(show("/search?q=C-2", "has arrived")).contains("look-up");
        browser.wholePictures("lookup-order-early");
        assertThat(show("/" + row, "look-up is asked again")).doesNotContain("as soon as", "No instance waits");
        browser.wholePictures("lookup-waiting");

        browser.click(By.xpath("//button[.='Edit and retry']"));
        browser.click(By.xpath("//button[.='Preview']"));
        assertThat(browser.textWith("look-up finds the receiver after you save"))
                .doesNotContain("No receiver matches");
        browser.wholePictures("lookup-preview");
        browser.run("document.querySelector('dialog').close()");
    }

    @Test
    void anExpiredMessageOffersNoChoiceOfAReceiver() throws IOException {
        runtime.startProcessInstanceByKey("contract", "C-3");
        long row = publish("cancelled", "C-3", MessageState.PARKED);

        String text = show("/" + row, "look-up found no receiver");

        browser.wholePictures("lookup-parked");
        assertThat(text).doesNotContain("Deliver to this one", "Nobody waited");
        show("/", "contracts");
        browser.wholePictures("lookup-overview");
    }

    @Test
    void aSuspendedInstanceIsNotPromisedThatItsMessagesWait() throws IOException {
        String instance = runtime.startProcessInstanceByKey("contract", "C-4").getId();
        runtime.suspendProcessInstanceById(instance);

        assertThat(show("/search?q=C-4", "is suspended")).contains("Activate").doesNotContain("do not expire");
    }

    @Test
    void theConsoleSaysThatTheChannelIsNotCounted() throws IOException {
        assertThat(show("/waiting", "channel contracts are not counted")).contains("awaitedAt");
        browser.wholePictures("lookup-not-counted");
        assertThat(show("/", "channel contracts are not counted")).doesNotContain("overdue or suspended");
        browser.wholePictures("lookup-overview-not-counted");
    }

    private long publish(String event, String id, MessageState state) {
        String messageId = server.publish("contracts", "{\"type\": \"%s\", \"id\": \"%s\"}".formatted(event, id));
        InboxFilter filter = InboxFilter.UNFINISHED.withStates(List.of(state));
        return soon().until(
                        () -> inbox.find(filter, 0, 100).messages().stream()
                                .filter(message -> message.messageId().equals(messageId))
                                .map(InboxMessage::id)
                                .findFirst(),
                        Optional::isPresent)
                .orElseThrow();
    }
}
