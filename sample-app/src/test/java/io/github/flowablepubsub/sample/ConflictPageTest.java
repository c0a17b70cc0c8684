package io.github.flowablepubsub.sample;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.flowablepubsub.inbox.InboxFilter;
import io.github.flowablepubsub.inbox.InboxMessage;
import io.github.flowablepubsub.inbox.MessageState;
import io.github.flowablepubsub.operations.RepairResult;
import io.github.flowablepubsub.sample.browser.Accessibility;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.flowable.engine.RepositoryService;
import org.flowable.engine.RuntimeService;
import org.flowable.engine.delegate.JavaDelegate;
import org.flowable.engine.repository.DeploymentBuilder;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.openqa.selenium.By;
import org.springframework.jdbc.core.JdbcTemplate;

/** Follows the page of a conflicting duplicate in each state of the other message, and counts the bookings. */
@Tag("extended")
class ConflictPageTest extends ConsoleFixture {

    private static final String PAID = "paid";
    private static final String REPRICED = "repriced";
    private static final String WARNING = "can still be delivered";

    /** The instance waits again after a booking, so that a surplus delivery shows as a second booking. */
    private static final String MODEL =
            """
            <definitions xmlns="http://www.omg.org/spec/BPMN/20100524/MODEL" xmlns:flowable="http://flowable.org/bpmn" targetNamespace="shop">
              <process id="%1$s" name="%2$s">
                <startEvent id="start"/>
                <receiveTask id="wait" name="%3$s"><extensionElements>
                  <flowable:eventType>%1$s</flowable:eventType>
                  <flowable:eventCorrelationParameter name="id" value="${id}"/>
                </extensionElements></receiveTask>
                <serviceTask id="book" flowable:delegateExpression="${book}"/>
                <sequenceFlow sourceRef="start" targetRef="wait"/>
                <sequenceFlow sourceRef="wait" targetRef="book"/>
                <sequenceFlow sourceRef="book" targetRef="wait"/>
              </process>
            </definitions>
            """;

    private final List<String> bookings = new CopyOnWriteArrayList<>();

    @BeforeAll
    void setUp() {
        JavaDelegate book = execution -> bookings.add(execution.getProcessInstanceBusinessKey());
        start(
                withoutStory(Map.of("book", book)),
                "--flowable.eventregistry.deploy-resources=false",
                "--flowable.check-process-definitions=false",
                "--flowable.pubsub.relay.sweep-interval=300ms");
        DeploymentBuilder files = app.getBean(RepositoryService.class).createDeployment();
        addFiles(files, PAID, "", MODEL.formatted(PAID, "Order", "Await payment"));
        addFiles(files, REPRICED, ", \"cardinality\": \"all\"", MODEL.formatted(REPRICED, "Contract", "Await price"));
        files.deploy();
        soon().until(() -> inbox.inboundChannels().size() == 2);
        browser.open(page);
    }

    private void addFiles(DeploymentBuilder files, String event, String policy, String model) {
        server.createSubscription(event + "-sub", server.createTopic(event));
        files.addString(event + ".bpmn20.xml", model)
                .addString(
                        event + ".event",
                        """
                        {"key": "%s", "payload": [{"name": "id", "type": "string", "correlationParameter": true},
                          {"name": "reference", "type": "string"}]}
                        """
                                .formatted(event))
                .addString(
                        event + ".channel",
                        """
                        {"key": "%1$s", "channelType": "inbound", "type": "pubsub", "subscription": "%1$s-sub",
                         "channelEventKeyDetection": {"fixedValue": "%1$s"},
                         "policy": {"deduplication": {"key": "payload:reference"}%2$s}}
                        """
                                .formatted(event, policy));
    }

    @BeforeEach
    void reset() {
        bookings.clear();
        browser.look(1366, "light");
    }

    @Test
    void theOtherMessageIsShownWithTheInstanceThatItReached() throws IOException {
        String instance = begin(PAID, "A-1001");
        long first = publish(PAID, "A-1001", "P-1", "09:14", MessageState.DONE);
        long copy = publish(PAID, "A-1001", "P-1", "09:16", MessageState.PARKED);

        String page = open(copy, "delivered");

        assertThat(page).contains("which was delivered", "Has received the other message");
        assertThat(texts(".copies > *"))
                .satisfiesExactly(
                        own -> assertThat(own).contains("This message", "Parked", "A-1001", "09:16"),
                        other -> assertThat(other).contains("Delivered", "Reached Order A-1001", "09:14"));
        assertThat(texts(".copies a[href$='#/" + first + "']")).hasSize(1);
        assertThat(texts(".copies a[href$='q=" + instance + "']")).hasSize(1);
        Accessibility.check(browser);
        assertThat(dialogOf("Retry")).doesNotContain(WARNING);
        assertThat(choice("Same event, and the other reached the right instance"))
                .contains("discard this one");
        confirm("Discard", "The message was discarded");
        assertThat(bookings).containsExactly("A-1001");
    }

    @Test
    void aPaymentIsBookedOnItsOrder_ifTheOtherMessageReachedAnotherOne() throws IOException {
        begin(PAID, "A-2010");
        begin(PAID, "A-2001");
        publish(PAID, "A-2010", "P-2", "09:14", MessageState.DONE);
        long corrected = publish(PAID, "A-2001", "P-2", "09:40", MessageState.PARKED);

        assertThat(open(corrected, "misdelivered")).doesNotContain("Has received the other message");
        assertThat(choice("Same event, still needed, and the other reached the wrong instance"))
                .contains("retry this one");
        retry(corrected);

        assertThat(bookings).containsExactly("A-2010", "A-2001");
    }

    @Test
    void everyDialogThatDeliversWarnsOfAnOtherMessageThatStillWaits_andLinksIt() throws IOException {
        begin(PAID, "A-3001");
        long mistyped = publish(PAID, "A-3010", "P-3", "09:14", MessageState.WAITING);
        long corrected = publish(PAID, "A-3001", "P-3", "09:40", MessageState.PARKED);

        open(corrected, "waiting");
        for (String button : List.of("Retry", "Edit and retry", "Deliver to this one")) {
            assertThat(dialogOf(button)).as(button).contains("The other message, for A-3010, " + WARNING);
        }
        assertThat(choice("Same event, still needed, and the other is wrong")).contains("first discard the other");
        press("Deliver to this one");
        browser.textWith("Only this receiver");
        browser.wholePictures("conflict-dialog");
        browser.click(By.cssSelector("dialog a[href$='#/" + mistyped + "']"));
        browser.textWith("buffered until an instance waits");
        confirm("Discard", "The message was discarded");

        assertThat(open(corrected, "discarded")).contains("which was discarded");
        assertThat(dialogOf("Deliver to this one")).doesNotContain(WARNING);
        assertThat(choice("This one is right")).contains("retry it");
        retry(corrected);
        begin(PAID, "A-3010");

        assertThat(message(mistyped).state()).isEqualTo(MessageState.DISCARDED);
        assertThat(bookings).containsExactly("A-3001");
    }

    @Test
    void thePageSaysThatTheOutcomeOfARemovedMessageIsUnknown() throws IOException {
        begin(PAID, "A-4001");
        long first = publish(PAID, "A-4001", "P-4", "09:14", MessageState.DONE);
        long copy = publish(PAID, "A-4001", "P-4", "09:16", MessageState.PARKED);
        remove(first);

        assertThat(open(copy, "gone")).contains("whose outcome is no longer known");
        assertThat(choice("Same event, and your own systems show that")).contains("discard this one");
        confirm("Discard", "The message was discarded");

        assertThat(bookings).containsExactly("A-4001");
    }

    @Test
    void allCopiesAreShown_andTheOrderPageLeavesTheChoicesToTheMessagePage() throws IOException {
        begin(PAID, "A-5001");
        publish(PAID, "A-5010", "P-5", "09:14", MessageState.WAITING);
        publish(PAID, "A-5100", "P-5", "09:20", MessageState.PARKED);
        long third = publish(PAID, "A-5001", "P-5", "<b>09:40</b>", MessageState.PARKED);

        open(third, "several");

        assertThat(texts(".copies pre")).hasSize(3).first().asString().contains("<b>09:40</b>");
        assertThat(dialogOf("Retry")).contains("for A-5010, " + WARNING, "for A-5100, " + WARNING);
        assertThat(show("/search?q=A-5001", "Timeline"))
                .contains("Its page compares them")
                .doesNotContain("Same event");
    }

    @Test
    void aDeliveredBroadcastShowsItsListeners() throws IOException {
        listen("T-1", "C-11", "C-12");
        publish(REPRICED, "T-1", "R-1", "09:14", MessageState.DONE);
        long copy = publish(REPRICED, "T-1", "R-1", "09:16", MessageState.PARKED);

        open(copy, "broadcast-delivered");

        assertThat(texts(".copies > *").get(1)).contains("Contract C-11", "Contract C-12");
        assertThat(choice("Same event, and no listener still needs it")).contains("discard this one");
        confirm("Discard", "The message was discarded");
        assertThat(bookings).containsExactlyInAnyOrder("C-11", "C-12");
    }

    @Test
    void aCorrectedBroadcastReachesEachListenerOnce() throws IOException {
        listen("T-2", "C-21", "C-22");
        long mistyped = publish(REPRICED, "T-20", "R-2", "09:14", MessageState.WAITING);
        long corrected = publish(REPRICED, "T-2", "R-2", "09:40", MessageState.PARKED);

        open(corrected, "broadcast-waiting");
        assertThat(choice("Same event, still needed, and the other is wrong")).contains("first discard the other");
        soon().until(() -> inbox.discard(message(mistyped).seen(), "erika", "typo") instanceof RepairResult.Done);
        open(corrected, "broadcast-discarded");
        assertThat(choice("This one is right")).contains("retry it");
        remove(mistyped);
        open(corrected, "broadcast-gone");
        assertThat(choice("Same event, and they show that a listener still needs it"))
                .contains("retry this one");
        retry(corrected);

        assertThat(bookings).containsExactlyInAnyOrder("C-21", "C-22");
    }

    /** Opens a conflict's page, and checks what holds in every state. */
    private String open(long row, String picture) throws IOException {
        String text = show("/" + row, "Delivery attempts");
        assertThat(texts("main .main")).as("only the operator can decide").isEmpty();
        if (message(row).channelKey().equals(PAID)) {
            assertThat(text).doesNotContain("broadcast", "listener");
        }
        browser.look(390, "light");
        assertThat(browser.run("const page = document.documentElement; return page.scrollWidth > page.clientWidth"))
                .as("the page is wider than a phone")
                .isEqualTo(false);
        browser.wholePictures("conflict-" + picture);
        return text;
    }

    private String choice(String situation) {
        List<String> found = texts(".choices li").stream()
                .filter(choice -> choice.startsWith(situation))
                .toList();
        assertThat(found).as(situation).hasSize(1);
        return found.get(0);
    }

    private String dialogOf(String button) throws IOException {
        press(button);
        browser.textWith("Reason, for the audit trail");
        String text = texts("dialog").get(0);
        press("Cancel");
        soon().until(() -> texts("dialog").isEmpty());
        return text;
    }

    private void retry(long row) throws IOException {
        confirm("Retry", "The message was retried");
        soon().until(() -> message(row).state() == MessageState.DONE);
    }

    private void confirm(String button, String result) throws IOException {
        press(button);
        browser.type(By.name("why"), "compared\n");
        browser.textWith(result);
    }

    private void press(String button) {
        browser.click(By.xpath("//button[.='" + button + "']"));
    }

    private String begin(String process, String key) {
        return app.getBean(RuntimeService.class)
                .startProcessInstanceByKey(process, key, Map.of("id", key))
                .getId();
    }

    private void listen(String tariff, String... contracts) {
        for (String contract : contracts) {
            app.getBean(RuntimeService.class).startProcessInstanceByKey(REPRICED, contract, Map.of("id", tariff));
        }
    }

    private long publish(String topic, String key, String reference, String sent, MessageState outcome) {
        String body = "{\"id\": \"%s\", \"reference\": \"%s\", \"amount\": 30, \"sent\": \"%s\"}"
                .formatted(key, reference, sent);
        InboxFilter filter =
                InboxFilter.UNFINISHED.withStates(List.of(outcome)).withKeys(null, null, server.publish(topic, body));
        return soon().until(() -> inbox.find(filter, 0, 1).messages(), found -> !found.isEmpty())
                .get(0)
                .id();
    }

    private InboxMessage message(long row) {
        return inbox.get(row).orElseThrow();
    }

    /** Removes a finished message, as retention does. */
    private void remove(long row) {
        JdbcTemplate database = app.getBean(JdbcTemplate.class);
        database.update(
                "delete from FLW_PUBSUB_DEDUP where MESSAGE_ID_ = ?",
                message(row).messageId());
        database.update("delete from FLW_PUBSUB_INBOX where ID_ = ?", row);
    }
}
