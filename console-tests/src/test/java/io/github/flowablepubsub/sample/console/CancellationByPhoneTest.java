package io.github.flowablepubsub.sample.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.flowablepubsub.inbox.ChannelId;
import io.github.flowablepubsub.inbox.ChannelPause;
import io.github.flowablepubsub.inbox.InboxFilter;
import io.github.flowablepubsub.inbox.InboxMessage;
import io.github.flowablepubsub.inbox.MessageState;
import io.github.flowablepubsub.sample.browser.Accessibility;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.flowable.engine.ManagementService;
import org.flowable.engine.RepositoryService;
import org.flowable.engine.RuntimeService;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.openqa.selenium.By;

/** Enters messages for the recipes that cancel several waits at once, in one app, and counts the bookings. */
@Tag("extended")
@Tag("slow")
class CancellationByPhoneTest extends ConsoleFixture {
    private static final String RETURNS =
            """
            <definitions xmlns="http://www.omg.org/spec/BPMN/20100524/MODEL" xmlns:flowable="http://flowable.org/bpmn" targetNamespace="shop">
              <process id="return" name="Return">
                <startEvent id="start"/><sequenceFlow sourceRef="start" targetRef="wait"/>
                <receiveTask id="wait" name="Await return"><extensionElements>
                  <flowable:eventType>returned</flowable:eventType>
                  <flowable:eventCorrelationParameter name="orderId" value="${orderId}"/>
                </extensionElements></receiveTask>
              </process>
            </definitions>
            """;
    private static final String RETURNED =
            """
            {"key": "returned", "payload": [{"name": "orderId", "type": "string", "correlationParameter": true}]}
            """;

    /** The models' bean. */
    public static class Billing {
        final List<String> calls = new ArrayList<>();

        public void book(String reference, long amount) {
            calls.add(reference + " " + amount);
        }

        public void invoice(String id) {
            calls.add("invoice " + id);
        }
    }

    private final Billing billing = new Billing();
    private RuntimeService runtime;

    @BeforeAll
    void setUp() throws IOException {
        start(
                withoutStory(Map.of("billing", billing)),
                "--flowable.eventregistry.deploy-resources=false",
                "--flowable.check-process-definitions=false",
                "--flowable.async-executor-activate=false",
                "--flowable.pubsub.model-check.mode=off",
                "--flowable.pubsub.relay.sweep-interval=100ms");
        runtime = app.getBean(RuntimeService.class);
        List.of("payments", "shipments")
                .forEach(topic -> server.createSubscription(topic + "-sub", server.createTopic(topic)));
        var deployment = app.getBean(RepositoryService.class).createDeployment();
        for (String file : List.of(
                "parcels/parcels.bpmn",
                "parcels/orderShipped.event",
                "parcels/parcelDelivered.event",
                "parcels/shipmentCancelled.event",
                "parcels/shipments.channel",
                "cancel-parallel-branches/packAndPay.bpmn",
                "cancel-parallel-branches/orderCancelled.event",
                "cancel-parallel-branches/paymentReceived.event",
                "cancel-parallel-branches/payments.channel")) {
            deployment.addString(file, Files.readString(Path.of("../docs/recipes", file)));
        }
        deployment
                .addString("return.bpmn", RETURNS)
                .addString("returned.event", RETURNED)
                .deploy();
        soon().until(() -> inbox.inboundChannels().size() == 2);
        browser.open(page);
    }

    @BeforeEach
    void reset() {
        billing.calls.clear();
        browser.look(1366, "light");
    }

    @Test
    void oneEntryCancelsAllMissingParcels_andTheRealCancellationCanBeDiscarded() throws IOException {
        String shipment = ship("S-1", 4);
        String other = ship("S-2", 2);

        openEntry(shipment, "parcelDelivered for S-1-1");
        assertThat(texts("dialog option"))
                .as("only one channel names the event")
                .isEmpty();
        assertThat(texts("dialog fieldset label")).anyMatch(label -> label.matches("amount.*required"));
        assertThat(texts("dialog label:has(:focus)")).singleElement().asString().startsWith("amount");
        type("amount", "30");
        preview();
        enter();

        show("/search?q=" + shipment, "Waiting now");
        assertThat(rowsFor("shipmentCancelled")).singleElement().asString().startsWith("Cancellation (3 waits)");
        browser.wholePictures("phone-shipment");
        openEntry(shipment, "shipmentCancelled for S-1");
        assertThat(preview())
                .contains("at Cancellation (3 waits)", "Only this instance gets it")
                .doesNotContain("Also");
        browser.wholePictures("phone-preview");
        Accessibility.check(browser);
        enter();

        runJobs();
        assertThat(show("/search?q=" + shipment, "with the end event “Cancelled”"))
                .doesNotContain("without running");
        assertThat(billing.calls).containsExactly("S-1-1 30");
        assertThat(runtime.createEventSubscriptionQuery()
                        .processInstanceId(other)
                        .count())
                .isEqualTo(4);

        InboxMessage real = cancel("S-1", "", MessageState.PARKED);
        assertThat(show("/" + real.id(), "nobody needs it, now or later: discard this one"))
                .doesNotContain("Waiting receivers");
        assertThat(texts("main pre"))
                .as("each body once")
                .filteredOn(text -> text.contains("shipmentId"))
                .hasSize(2);
        browser.wholePictures("phone-real");
        press("Discard");
        confirm("The message was discarded");
        assertThat(billing.calls).containsExactly("S-1-1 30");
    }

    @Test
    void aPreviewCountsAllWaits_alsoThoseThatItDoesNotList() throws IOException {
        String shipment = ship("S-60", 60);

        openEntry(shipment, "shipmentCancelled for S-60");

        assertThat(preview()).contains("at Cancellation", "60 receivers in all").doesNotContain("10 waits");
        browser.wholePictures("phone-many");
        press("Cancel");
    }

    @Test
    void oneEntryCancelsBothBranches_andALaterPaymentIsNotConsumed() throws IOException {
        String order = runtime.startProcessInstanceByKey("packAndPay", Map.of("orderId", "4711"))
                .getId();

        openEntry(order, "orderCancelled for 4711");
        assertThat(rowsFor("orderCancelled")).singleElement().asString().contains("(2 waits)");
        type("reference", "C-1");
        assertThat(preview()).containsPattern("(Matches 4711 at .*){2}Only this instance gets it");
        enter();

        runJobs();
        show("/search?q=" + order, "with the end event “Cancelled”");
        String payment = "{\"orderId\": \"4711\", \"reference\": \"P-1\", \"amount\": 30}";
        publish("payments", "paymentReceived", payment, MessageState.WAITING);
        assertThat(billing.calls).isEmpty();
    }

    @Test
    void aWaitThatGotNothingIsNotSaidToHaveReceivedTheOtherMessage() throws IOException {
        String shipment = ship("S-3", 3);
        ChannelId channel = new ChannelId("shipments", "");
        inbox.pause(channel, ChannelPause.Scope.DELIVERY, "erika", "to choose one wait");
        long first = cancel("S-3", "", MessageState.OPEN).id();
        inbox.park(inbox.get(first).orElseThrow().seen(), "erika", "to choose one wait");
        inbox.resume(channel, "erika", null);
        show("/" + first, "Waiting receivers");
        press("Deliver to this one");
        confirm("was delivered");
        InboxMessage second = cancel("S-3", ", \"by\": \"mail\"", MessageState.PARKED);

        show("/" + second.id(), "still needed: retry this one");

        assertThat(texts("ul.cards > li")).hasSize(2).noneMatch(wait -> wait.contains("other message"));
        press("Retry");
        confirm("retried");
        awaitDeliveries();
        runJobs();
        show("/search?q=" + shipment, "with the end event “Cancelled”");
        assertThat(billing.calls).isEmpty();
    }

    @Test
    void noChannelIsPreselectedIfSeveralAreEquallyLikely() throws IOException {
        String instance = runtime.startProcessInstanceByKey("return", Map.of("orderId", "R-1"))
                .getId();

        openEntry(instance, "returned for R-1");

        assertThat(texts("dialog option:checked")).containsExactly("Choose a channel");
        assertThat(texts("dialog button:enabled")).containsExactly("Cancel");
        assertThat(texts("dialog select:focus")).isEmpty();
        browser.wholePictures("phone-channel");
        Accessibility.check(browser);
        browser.click(By.xpath("//dialog//option[.='shipments']"));
        soon().until(() -> texts("dialog fieldset label:has(:focus)").size() == 1);
        preview();
        assertThat(texts("dialog option:checked")).containsExactly("shipments");
        enter();
        assertThat(show("/search?q=" + instance, "ended")).contains("Entered returned on shipments");
    }

    @Test
    void aDeletedShipmentShowsItsLostBookings_andNoBadgeCoversTheNameOfItsSubProcess() throws IOException {
        String shipment = ship("S-4", 3);
        for (String parcel : List.of("S-4-1", "S-4-2")) {
            publish(
                    "shipments",
                    "parcelDelivered",
                    "{\"parcelId\": \"" + parcel + "\", \"amount\": 30}",
                    MessageState.DONE);
        }
        runtime.deleteProcessInstance(shipment, "cancelled by phone");

        show(
                "/search?q=" + shipment,
                "reached the step “Book” 2 times without running it \\(for S-4-1 and S-4-2\\), and no job is left");

        browser.wholePictures("phone-deleted");
        assertThat(
                        browser.run(
                                """
                        const boxOf = (selector) => document.querySelector(selector).getBoundingClientRect();
                        const name = boxOf('[data-bpmn-id=id-eachParcel]:not(.overlay-badge) text');
                        const badge = boxOf('.overlay-badge[data-bpmn-id=id-eachParcel]');
                        return badge.left > name.right || badge.bottom < name.top;
                        """))
                .isEqualTo(true);
        assertThat(
                        browser.run(
                                """
                        const lineOf = (selector) => getComputedStyle(document.querySelector(selector)).strokeDasharray;
                        return ['interrupted', 'dropped'].flatMap(
                            (state) => [lineOf(`.canvas .${state} > rect`), lineOf(`.legend .${state} > rect`)]);
                        """))
                .isEqualTo(Collections.nCopies(4, "10px, 3px, 2px, 3px"));
    }

    /** Starts a shipment whose parcels are named like {@code S-1-1}, and returns its instance's id. */
    private String ship(String shipment, int parcels) {
        List<String> ids = IntStream.rangeClosed(1, parcels)
                .mapToObj(number -> "\"" + shipment + "-" + number + "\"")
                .toList();
        String notice = "{\"shipmentId\": \"%s\", \"parcelIds\": %s}".formatted(shipment, ids);
        publish("shipments", "orderShipped", notice, MessageState.DONE);
        return runtime.createProcessInstanceQuery()
                .variableValueEquals("shipmentId", shipment)
                .singleResult()
                .getId();
    }

    private InboxMessage cancel(String shipment, String more, MessageState state) {
        return publish("shipments", "shipmentCancelled", "{\"shipmentId\": \"" + shipment + "\"" + more + "}", state);
    }

    private InboxMessage publish(String topic, String event, String body, MessageState state) {
        InboxFilter filter = InboxFilter.UNFINISHED
                .withStates(List.of(state))
                .withKeys(null, null, server.publish(topic, body, Map.of("eventType", event)));
        return soon().until(() -> inbox.find(filter, 0, 1).messages(), found -> !found.isEmpty())
                .get(0);
    }

    private List<String> rowsFor(String event) {
        return texts("table[aria-label='Waiting now'] tbody tr").stream()
                .filter(row -> row.contains(event))
                .toList();
    }

    private void openEntry(String instance, String message) throws IOException {
        show("/search?q=" + instance, "Waiting now");
        browser.click(By.cssSelector("[aria-label='Enter the message " + message + "']"));
        browser.textWith("for the audit trail");
    }

    private void type(String field, String value) {
        browser.type(By.xpath("//dialog//fieldset//label[contains(., '" + field + "')]/input"), value);
    }

    private String preview() throws IOException {
        press("Preview");
        browser.textWith("Matches");
        return texts("dialog .preview").get(0);
    }

    private void enter() {
        confirm("The message was entered");
        awaitDeliveries();
    }

    private void press(String button) {
        browser.click(By.xpath("//button[.='" + button + "']"));
    }

    private void confirm(String result) {
        browser.run("document.getElementById('news').replaceChildren()");
        browser.type(By.name("why"), "by phone");
        browser.click(By.cssSelector("dialog button.main"));
        soon().untilAsserted(() -> assertThat(String.join("", texts("#news"))).containsPattern(result));
    }

    private void awaitDeliveries() {
        InboxFilter open = InboxFilter.UNFINISHED.withStates(List.of(MessageState.OPEN));
        soon().until(() -> inbox.find(open, 0, 1).messages().isEmpty());
    }

    private void runJobs() {
        ManagementService jobs = app.getBean(ManagementService.class);
        while (jobs.createJobQuery().count() > 0) {
            jobs.executeJob(jobs.createJobQuery().list().get(0).getId());
        }
    }
}
