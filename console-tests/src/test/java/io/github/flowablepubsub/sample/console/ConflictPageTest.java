package io.github.flowablepubsub.sample.console;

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
@Tag("slow")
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

        assertThat(page).contains("which was delivered", "received the other message before this wait began");
        assertThat(texts(".copies > *"))
                .satisfiesExactly(
                        own -> assertThat(own).contains("This message", "Parked", "A-1001", "09:16"),
                        other -> assertThat(other).contains("Delivered", "Reached Order A-1001", "09:14"));
        assertThat(texts(".copies a[href$='#/" + first + "']")).hasSize(1);
        assertThat(texts(".copies a[href$='q=" + instance + "']")).hasSize(1);
        Accessibility.check(browser);
        assertThat(dialogOf("Retry")).doesNotContain(WARNING);
        assertThat(choice("Same event, and a copy reached the right instance")).contains("discard this one");
        confirm("Discard", "The message was discarded");
        assertThat(bookings).containsExactly("A-1001");
    }

    @Test
    void aPaymentIsBookedIfItsCopyReachedAnotherOrder() throws IOException {
        begin(PAID, "A-2010");
        begin(PAID, "A-2001");
        publish(PAID, "A-2010", "P-2", "09:14", MessageState.DONE);
        long corrected = publish(PAID, "A-2001", "P-2", "09:40", MessageState.PARKED);

        assertThat(open(corrected, "misdelivered")).doesNotContain("received the other message");
        assertThat(choice("Separate events, or still needed")).contains("retry this one");
        retry(corrected);

        assertThat(bookings).containsExactly("A-2010", "A-2001");
    }

    @Test
    void aKeptCorrectionIsBookedInsteadOfTheTypo() throws IOException {
        begin(PAID, "A-3001");
        long mistyped = publish(PAID, "A-3010", "P-3", "09:14", MessageState.WAITING);
        long corrected = publish(PAID, "A-3001", "P-3", "09:40", MessageState.PARKED);

        assertThat(open(corrected, "waiting")).doesNotContain("Deliver to this one");
        Accessibility.check(browser);
        for (String button : List.of("Retry as a separate event", "Edit as a separate event", "Discard")) {
            assertThat(dialogOf(button)).as(button).contains("The other message, for A-3010, " + WARNING);
        }
        assertThat(choice("Same event")).contains("keep the correct one");
        pressKeep(corrected);
        browser.textWith("Row " + mistyped + ", for A-3010: it will be discarded");
        browser.wholePictures("conflict-dialog");
        submit("Row " + corrected + " was kept");
        awaitDelivery(corrected);
        begin(PAID, "A-3010");

        assertThat(message(mistyped).state()).isEqualTo(MessageState.DISCARDED);
        assertThat(bookings).containsExactly("A-3001");
    }

    @Test
    void theOtherMessageCanBeKeptParked() throws IOException {
        long first = publish(PAID, "A-6001", "P-6", "09:14", MessageState.WAITING);
        long copy = publish(PAID, "A-6001", "P-6", "09:16", MessageState.PARKED);

        open(copy, "both-early");
        pressKeep(first);
        browser.click(By.name("park"));
        submit("Row " + first + " was kept, and is parked");
        begin(PAID, "A-6001");
        browser.click(By.cssSelector("#news a"));
        browser.textWith("PARKED_BY_OPERATOR");

        assertThat(bookings).isEmpty();
        retry(first);
        assertThat(message(copy).state()).isEqualTo(MessageState.DISCARDED);
        assertThat(bookings).containsExactly("A-6001");
    }

    @Test
    void anOutdatedPageKeepsNothing() throws IOException {
        long first = publish(PAID, "A-7001", "P-7", "09:14", MessageState.WAITING);
        long copy = publish(PAID, "A-7001", "P-7", "09:16", MessageState.PARKED);
        open(copy, "outdated");
        pressKeep(copy);
        begin(PAID, "A-7001");
        awaitDelivery(first);

        submit("changed since you looked. It is now delivered \\(row " + first + "\\)");
        press("Cancel");

        assertThat(message(copy).state()).isEqualTo(MessageState.PARKED);
        assertThat(bookings).containsExactly("A-7001");
    }

    @Test
    void theLastCopyOffersRetryInsteadOfKeep() throws IOException {
        begin(PAID, "A-8001");
        long mistyped = publish(PAID, "A-8010", "P-8", "09:14", MessageState.WAITING);
        long corrected = publish(PAID, "A-8001", "P-8", "09:40", MessageState.PARKED);
        discard(mistyped);

        assertThat(open(corrected, "discarded")).contains("which was discarded").doesNotContain("Keep this one");
        assertThat(dialogOf("Deliver to this one")).doesNotContain(WARNING);
        assertThat(choice("Still needed")).contains("retry this one");
        retry(corrected);

        assertThat(bookings).containsExactly("A-8001");
    }

    @Test
    void eachOfSeveralMessagesNeedsAnAnswer() throws IOException {
        begin(PAID, "A-9001");
        long mistyped = publish(PAID, "A-9010", "P-9", "09:14", MessageState.WAITING);
        long instalment = publish(PAID, "A-9001", "P-9", "11:00", MessageState.PARKED);
        long corrected = publish(PAID, "A-9001", "P-9", "09:40", MessageState.PARKED);
        open(corrected, "instalments");
        pressKeep(corrected);

        assertThat(texts("dialog .copies > *"))
                .satisfiesExactlyInAnyOrder(
                        card -> assertThat(card).contains("Row " + corrected, "will be kept", "09:40"),
                        card -> assertThat(card).contains("Row " + mistyped, "09:14"),
                        card -> assertThat(card).contains("Row " + instalment, "11:00"));
        answer(instalment, "Separate event: leave it");
        assertThat(texts("dialog select:invalid")).hasSize(1);
        answer(mistyped, "Separate event: leave it");
        assertThat(texts("dialog select:invalid")).as("nothing to discard").hasSize(1);
        answer(mistyped, "Same event: discard it");
        Accessibility.check(browser);
        browser.wholePictures("conflict-dialog-several");
        submit("Row " + corrected + " was kept");
        awaitDelivery(corrected);

        assertThat(message(mistyped).state()).isEqualTo(MessageState.DISCARDED);
        assertThat(message(instalment).state()).isEqualTo(MessageState.PARKED);
        assertThat(bookings).containsExactly("A-9001");
    }

    @Test
    void theOutcomeOfARemovedMessageIsShownAsUnknown() throws IOException {
        begin(PAID, "A-4001");
        long first = publish(PAID, "A-4001", "P-4", "09:14", MessageState.DONE);
        long copy = publish(PAID, "A-4001", "P-4", "09:16", MessageState.PARKED);
        remove(first);

        assertThat(open(copy, "gone")).contains("whose outcome is no longer known", "Only your own systems");
        assertThat(choice("Same event, and a copy reached")).contains("discard this one");
        confirm("Discard", "The message was discarded");

        assertThat(bookings).containsExactly("A-4001");
    }

    @Test
    void onlyTheMessagePageComparesAllCopies() throws IOException {
        begin(PAID, "A-5001");
        publish(PAID, "A-5010", "P-5", "09:14", MessageState.WAITING);
        publish(PAID, "A-5100", "P-5", "09:20", MessageState.PARKED);
        long third = publish(PAID, "A-5001", "P-5", "<b>09:40</b>", MessageState.PARKED);

        open(third, "several");

        assertThat(texts(".copies pre")).hasSize(3).first().asString().contains("<b>09:40</b>");
        assertThat(dialogOf("Retry as a separate event")).contains("for A-5010, " + WARNING, "for A-5100, " + WARNING);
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
        assertThat(choice("Same event, and nobody needs it")).contains("discard this one");
        confirm("Discard", "The message was discarded");
        assertThat(bookings).containsExactlyInAnyOrder("C-11", "C-12");
    }

    @Test
    void aCorrectedBroadcastReachesEachListenerOnce() throws IOException {
        listen("T-2", "C-21", "C-22");
        long mistyped = publish(REPRICED, "T-20", "R-2", "09:14", MessageState.WAITING);
        long corrected = publish(REPRICED, "T-2", "R-2", "09:40", MessageState.PARKED);

        open(corrected, "broadcast-waiting");
        assertThat(choice("Same event")).contains("keep the correct one");
        discard(mistyped);
        open(corrected, "broadcast-discarded");
        assertThat(choice("Still needed")).contains("retry this one");
        remove(mistyped);
        open(corrected, "broadcast-gone");
        assertThat(choice("Separate events, or still needed")).contains("retry this one");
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
        awaitDelivery(row);
    }

    private void awaitDelivery(long row) {
        soon().until(() -> message(row).state() == MessageState.DONE);
    }

    private void discard(long row) {
        soon().until(() -> inbox.discard(message(row).seen(), "erika", "typo") instanceof RepairResult.Done);
    }

    private void pressKeep(long row) throws IOException {
        browser.click(By.cssSelector("button[aria-label='Keep this one: row " + row + "']"));
        browser.textWith("Keep row " + row + " parked, so that it can be edited");
    }

    private void answer(long row, String answer) {
        browser.click(By.xpath("//dialog//label[starts-with(., 'Row " + row + ",')]//option[.='" + answer + "']"));
    }

    private void confirm(String button, String result) throws IOException {
        press(button);
        submit(result);
    }

    private void submit(String result) throws IOException {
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
