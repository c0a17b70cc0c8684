package io.github.flowablepubsub.sample.console;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.flowablepubsub.channel.Delivery;
import io.github.flowablepubsub.channel.ReceiverLookup;
import io.github.flowablepubsub.inbox.ChannelId;
import io.github.flowablepubsub.inbox.InboxFilter;
import io.github.flowablepubsub.inbox.InboxMessage;
import io.github.flowablepubsub.inbox.MessageState;
import io.github.flowablepubsub.operations.EditPreview;
import io.github.flowablepubsub.sample.browser.Accessibility;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.flowable.engine.RepositoryService;
import org.flowable.engine.RuntimeService;
import org.flowable.engine.TaskService;
import org.flowable.engine.delegate.JavaDelegate;
import org.flowable.job.api.FlowableUnrecoverableJobException;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.openqa.selenium.By;
import org.springframework.jdbc.core.JdbcTemplate;

/** Follows the bulk dialogs, the overview's links and the advice for a missing message, and counts the bookings. */
@Tag("extended")
@Tag("slow")
class DoubleBookingPageTest extends ConsoleFixture {

    private static final String PAID = "paid";
    private static final String LOOKED_UP = "lookedUp";
    private static final String BY_REFERENCE = "payload:reference";
    private static final String NO_KEY = "none";
    private static final String RENAMING = "renaming";
    private static final String CHECKED = "checked";
    private static final String CONTINUE = "continue";

    /** The instance waits again after a booking, so that a surplus delivery shows as a second booking. */
    private static final String MODEL =
            """
            <definitions xmlns="http://www.omg.org/spec/BPMN/20100524/MODEL" xmlns:flowable="http://flowable.org/bpmn" targetNamespace="shop">
              <process id="%1$s" name="Order">
                <startEvent id="start"/>
                <receiveTask id="%1$sWait" name="Await payment">%2$s</receiveTask>
                <serviceTask id="book" flowable:delegateExpression="${book}"/>
                <%3$s id="check" name="Check the balance"/>
                <sequenceFlow sourceRef="start" targetRef="%1$sWait"/>
                <sequenceFlow sourceRef="%1$sWait" targetRef="book"/>
                <sequenceFlow sourceRef="book" targetRef="check"/>
                <sequenceFlow sourceRef="check" targetRef="%1$sWait"/>
              </process>
            </definitions>
            """;

    private static final String SUBSCRIBES =
            """
            <extensionElements>
              <flowable:eventType>paid</flowable:eventType>
              <flowable:eventCorrelationParameter name="id" value="${id}"/>
            </extensionElements>
            """;

    private static final String EVENT =
            """
            {"key": "%s", "payload": [{"name": "id", "type": "string", "correlationParameter": true},
              {"name": "reference", "type": "string"}, {"name": "note", "type": "string"}]}
            """;

    private static final String CHANNEL =
            """
            {"key": "%1$s", "channelType": "inbound", "type": "pubsub", "subscription": "%1$s-sub",
             "channelEventKeyDetection": {"fixedValue": "%5$s"}, %2$s
             "policy": {"deduplication": {"key": "%4$s"}, "expectWithin": "%3$s",
               "parking": {"laterMessages": "%6$s"}}}
            """;

    private final List<String> bookings = new CopyOnWriteArrayList<>();
    private final Map<String, RuntimeException> failures = new ConcurrentHashMap<>();
    private RuntimeService runtime;
    private JdbcTemplate database;
    private String laterMessages = CONTINUE;

    @BeforeAll
    void setUp() {
        JavaDelegate book = execution -> {
            String order = execution.getProcessInstanceBusinessKey();
            if (failures.containsKey(order)) {
                throw new FlowableUnrecoverableJobException("Not booked", failures.get(order));
            }
            bookings.add(order);
        };
        ReceiverLookup lookup = message -> Optional.ofNullable(runtime.createExecutionQuery()
                        .processInstanceBusinessKey((String) message.fields().get("id"), true)
                        .activityId("lookedUpWait")
                        .singleResult())
                .map(waiting ->
                        Delivery.toInstance(waiting.getProcessInstanceId(), () -> runtime.trigger(waiting.getId())));
        start(
                withoutStory(Map.of("book", book, "lookup", lookup)),
                "--flowable.eventregistry.deploy-resources=false",
                "--flowable.check-process-definitions=false");
        runtime = app.getBean(RuntimeService.class);
        database = app.getBean(JdbcTemplate.class);
        List.of(PAID, LOOKED_UP, RENAMING)
                .forEach(key -> server.createSubscription(key + "-sub", server.createTopic(key)));
        app.getBean(RepositoryService.class)
                .createDeployment()
                .addString("paid.bpmn20.xml", MODEL.formatted(PAID, SUBSCRIBES, "manualTask"))
                .addString("checked.bpmn20.xml", MODEL.formatted(CHECKED, SUBSCRIBES, "userTask"))
                .addString("lookedUp.bpmn20.xml", MODEL.formatted(LOOKED_UP, "", "manualTask"))
                .addString("paid.event", EVENT.formatted(PAID))
                .addString("lookedUp.event", EVENT.formatted(LOOKED_UP))
                .addString("paid.channel", CHANNEL.formatted(PAID, "", "P1D", BY_REFERENCE, PAID, CONTINUE))
                .deploy();
        deployLookup("{\"required\": [\"id\"]}");
        soon().until(() -> inbox.inboundChannels().size() == 2);
        browser.open(page);
    }

    @BeforeEach
    void reset() {
        runtime.createProcessInstanceQuery().list().forEach(each -> runtime.deleteProcessInstance(each.getId(), ""));
        // The tests reuse their keys. An earlier instance in the history would make an early message a leftover.
        List.of("FLW_PUBSUB_INBOX", "FLW_PUBSUB_DEDUP", "FLW_PUBSUB_AUDIT", "ACT_HI_PROCINST")
                .forEach(table -> database.update("delete from " + table));
        inbox.resume(new ChannelId(RENAMING, ""), "erika", null);
        laterMessages = CONTINUE;
        bookings.clear();
        failures.clear();
        browser.run("document.querySelector('dialog')?.close(); document.querySelector('#news').replaceChildren()");
        browser.look(1366, "light");
    }

    @Test
    void tenReplayedPaymentsAreBookedTenTimes() throws IOException {
        IntStream.range(0, 10).forEach(i -> replayed("A-" + i));

        show("/", "Conflicting duplicate");
        assertThat(texts(".problems .actions")).containsExactly("Review Discard all");
        look("overview");
        browser.click(By.linkText("Review"));
        assertThat(dialogOf("Retry all 10")).contains("10 conflicting duplicates", "processed twice");
        assertThat(texts("dialog button:disabled")).containsExactly("Retry 0");
        look("only-conflicts");
        press("Cancel");
        assertThat(dialogOf("Discard all 10")).contains("may be a separate event");
        look("discard");
        confirm("10 messages were discarded");

        assertThat(settledBookings()).hasSize(10).doesNotHaveDuplicates();
    }

    @ParameterizedTest
    @CsvSource({"false, Retry all 4", "true, Retry 4 selected"})
    void aRetryAfterAnOutageLeavesConflictsOut(boolean selected, String button) throws IOException {
        List.of("A-1", "A-2").forEach(this::replayed);
        List.of("B-1", "B-2").forEach(order -> failed(order, new IllegalStateException()));
        failures.clear();

        show("/messages?state=PARKED", "4 messages");
        if (selected) {
            browser.click(By.cssSelector("[aria-label='Select this page']"));
        }
        String dialog = dialogOf(button);
        Accessibility.check(browser);
        look("mixed");
        String result = confirm("were retried");

        assertThat(settledBookings()).containsExactlyInAnyOrder("A-1", "A-2", "B-1", "B-2");
        assertThat(dialog).contains("2 conflicting duplicates", "processed twice", "Retry 2 Cancel");
        assertThat(result)
                .contains("2 messages were retried. 2 conflicting duplicates were left out. They stay parked.");
    }

    @Test
    void aRetryFromTheOverviewLeavesOutWhatWasSentAgain() throws IOException {
        parkAndResend(NO_KEY, 20, 10);

        show("/", "Unreadable");
        String dialog = dialogOf("Retry all");
        Accessibility.check(browser);
        look("sent-again");
        String result = confirm("were retried");

        assertThat(settledBookings()).hasSize(20).doesNotHaveDuplicates();
        assertThat(dialog)
                .startsWith("Retry 10 of 20")
                .contains("Include 10 messages")
                .doesNotContain("can't tell", "iscard");
        assertThat(result).contains("10 messages that may have been sent again were left out. They stay parked.");
        assertThat(inbox.select(InboxFilter.PARKED, false).ids()).hasSize(10);
        look("sent-again-result");
    }

    @Test
    void aRetryDuringAPauseLeavesOutWhatWasSentAgain() throws IOException {
        parkAndResend(NO_KEY, 20, 0);
        show("/", "Unreadable");
        browser.click(By.cssSelector("[aria-label='Pause renaming']"));
        confirm("The channel was paused");
        IntStream.range(0, 10).forEach(i -> publish(RENAMING, body("A-" + i, "first"), MessageState.OPEN));

        show("/", "Unreadable");
        String dialog = dialogOf("Retry all");
        look("pending");
        confirm("were retried");
        show("/", "Resume");
        dialogOf("Resume");
        confirm("The channel was resumed");

        assertThat(settledBookings()).hasSize(20).doesNotHaveDuplicates();
        assertThat(dialog)
                .startsWith("Retry 10 of 20")
                .contains("For 10 messages, a later one with the same event and key is pending.")
                .doesNotContain("was delivered", "keep waiting");
    }

    @Test
    void aRetryLeavesOutAMessageWhoseCopyIsBuffered() throws IOException {
        deployRenaming(NO_KEY, "/note");
        List.of("A-0", "A-1").forEach(this::parkRenamed);
        publish(RENAMING, body("A-0", "first"), MessageState.WAITING);
        deployRenaming(NO_KEY, "/note", "/remark");

        show("/", "Unreadable");
        dialogOf("Retry all");
        confirm("(was|were) retried");
        List.of("A-0", "A-1").forEach(order -> begin(PAID, order));

        assertThat(settledBookings()).containsExactlyInAnyOrder("A-0", "A-1");
    }

    @Test
    void aMessagesPageComparesItWithItsPendingAndThenDeliveredCopy() throws IOException {
        deployRenaming(NO_KEY, "/note");
        long parked = parkRenamed("A-0").id();
        publish(RENAMING, body("A-0", "corrected"), MessageState.WAITING);

        assertThat(show("/" + parked, "Delivery attempts")).contains("with this event and key is pending");
        assertThat(texts(".copies pre")).hasSize(2).endsWith(body("A-0", "corrected"));
        assertThat(texts(".diagnosis button:not(.main)")).containsExactly("Retry", "Edit and retry", "Discard");
        look("pending-page");
        assertThat(dialogOf("Retry")).contains("is pending", "processed twice");
        press("Cancel");
        EditPreview edit = inbox.preview(parked, body("A-0", "edited").getBytes(UTF_8), Map.of())
                .orElseThrow();
        assertThat(edit.warning()).contains("is pending");
        assertThat(edit.deliveredCopy()).isNull();
        begin(PAID, "A-0");
        assertThat(settledBookings()).containsExactly("A-0");

        assertThat(show("/" + parked, "Delivery attempts")).contains("with this event and key was delivered");
        assertThat(texts(".copies pre")).hasSize(2).endsWith(body("A-0", "corrected"));
        look("delivered-page");
    }

    @Test
    void theOperatorLearnsThatAMessageThatIsLeftOutHoldsBackItsInstalments() throws IOException {
        laterMessages = "wait";
        parkAndResend(NO_KEY, 3, 0);
        publish(RENAMING, body("A-0", "second").replace("P-", "P2-"), MessageState.WAITING);
        publish(RENAMING, body("A-1", "first"), MessageState.WAITING);

        show("/", "Unreadable");
        assertThat(dialogOf("Retry all")).startsWith("Retry 1 of 3").contains("keep waiting");
        look("held-back");
        assertThat(confirm("1 message was retried")).contains("keep waiting");
        List<Long> leftOut = inbox.select(InboxFilter.PARKED, false).ids();
        assertThat(show("/" + leftOut.get(0), "P2-A-0")).contains("keep waiting");
        look("held-back-page");
        dialogOf("Retry");
        confirm("The message was retried");
        show("/" + leftOut.get(1), "corrected copy, discard this one");
        dialogOf("Discard");
        confirm("The message was discarded");

        assertThat(settledBookings()).containsExactlyInAnyOrder("A-0", "A-0", "A-1", "A-2");
    }

    @Test
    void theBoxStillIncludesAMessageWhoseNextInstalmentIsDeliveredDuringTheDialog() throws IOException {
        deployRenaming(NO_KEY, "/note");
        parkRenamed("A-0");
        publish(RENAMING, body("A-0", "second"), MessageState.WAITING);
        deployRenaming(NO_KEY, "/note", "/remark");

        show("/", "Unreadable");
        assertThat(dialogOf("Retry all")).startsWith("Retry 0 of 1");
        browser.click(By.name("withSentAgain"));
        begin(PAID, "A-0");
        assertThat(settledBookings()).containsExactly("A-0");
        confirm("1 message was retried");

        assertThat(settledBookings()).containsExactly("A-0", "A-0");
    }

    @Test
    void withoutADeduplicationKeyARetryAlwaysWarnsOfResends() throws IOException {
        parkAndResend(NO_KEY, 1, 0);

        show("/", "Unreadable");

        assertThat(dialogOf("Retry all")).contains("still in Pub/Sub", "Retry 1 Cancel");
    }

    @Test
    void aRetryOfSelectedRowsCountsOnlyTheirCopies() throws IOException {
        parkAndResend(NO_KEY, 3, 2);

        show("/messages", "3 messages");
        List.of("A-0", "A-2").forEach(key -> browser.click(By.cssSelector("[aria-label='Select " + key + "']")));
        String dialog = dialogOf("Retry 2 selected");
        confirm("(was|were) retried");

        assertThat(settledBookings()).containsExactly("A-0", "A-1", "A-2");
        assertThat(dialog).startsWith("Retry 1 of 2 selected");
    }

    @Test
    void aRetryOfOneCauseLeavesOutWhatWasSentAgain() throws IOException {
        deployRenaming(NO_KEY, "/note");
        for (String order : List.of("B-1", "B-2")) {
            failures.put(order, new IllegalStateException());
            begin(PAID, order);
            publish(RENAMING, body(order, "first"), MessageState.PARKED);
        }
        failures.clear();
        publish(RENAMING, body("B-1", "first"), MessageState.DONE);

        show("/", "IllegalStateException");
        dialogOf("Retry all");
        confirm("(was|were) retried");

        assertThat(settledBookings()).containsExactly("B-1", "B-2");
    }

    @Test
    void theBoxIncludesFirstInstalmentsButNoMessageThatIsSentAgainDuringTheDialog() throws IOException {
        parkAndResend(NO_KEY, 2, 0);
        secondInstalment("A-0");

        show("/messages?reason=UNREADABLE", "2 messages");
        assertThat(dialogOf("Retry all 2")).contains("Retry 1 Cancel");
        browser.click(By.name("withSentAgain"));
        publish(RENAMING, body("A-1", "first"), MessageState.DONE);
        confirm("1 message was retried.*It stays parked");

        assertThat(settledBookings()).containsExactly("A-0", "A-1", "A-0");
    }

    @Test
    void aDeduplicationKeyTellsCopiesFromInstalmentsWithoutAWarning() throws IOException {
        parkAndResend(BY_REFERENCE, 3, 1);
        secondInstalment("A-1");

        show("/", "Unreadable");
        assertThat(dialogOf("Retry all")).contains("Retry 3 Cancel").doesNotContain("twice");
        confirm("3 messages were retried");

        assertThat(settledBookings()).containsExactlyInAnyOrder("A-0", "A-1", "A-1", "A-2");
    }

    @Test
    void eachKindOfCopyHasItsBoxAndAMessageWithoutAKeyAWarning() throws IOException {
        parkAndResend(NO_KEY, 2, 2);
        replayed("C-1");
        publish(RENAMING, "{", MessageState.PARKED);

        show("/messages", "4 messages");

        assertThat(dialogOf("Retry all 4")).startsWith("Retry 1 of 4").contains("can't tell whether 1 message");
        look("all-kinds");
        browser.click(By.name("withSentAgain"));
        confirm("3 messages were retried. 1 conflicting duplicate was left out");
        assertThat(settledBookings()).containsOnlyOnce("C-1");
    }

    @Test
    void typingAReasonAtOnceDoesNotTickTheBox() throws IOException {
        replayed("A-1");
        show("/messages", "1 message");
        dialogOf("Retry all 1");

        browser.type(By.cssSelector("dialog :focus"), "billing fixed");

        assertThat(texts("dialog button.main")).containsExactly("Retry 0");
    }

    @Test
    void tickedConflictsAreRetriedAsSeparateEvents() throws IOException {
        replayed("A-1");

        show("/messages", "1 message");
        dialogOf("Retry all 1");
        browser.click(By.cssSelector("dialog [type=checkbox]"));
        assertThat(texts("dialog button.main:enabled")).containsExactly("Retry 1");
        confirm("1 message was retried");

        assertThat(settledBookings()).containsExactly("A-1", "A-1");
    }

    @Test
    void aConflictThatArisesDuringTheDialogIsLeftOut() throws IOException {
        begin(PAID, "A-1");
        publish(PAID, body("A-1", "first"), MessageState.DONE);
        InboxMessage unreadable = publish(PAID, "{", MessageState.PARKED);
        show("/messages", "1 message");
        dialogOf("Retry all 1");

        inbox.editAndRetry(unreadable.seen(), body("A-1", "edited").getBytes(UTF_8), Map.of(), "max", "cut off");
        confirm("(was|were) retried");

        assertThat(settledBookings()).containsExactly("A-1");
    }

    @ParameterizedTest
    @CsvSource({
        "Retry, NO_EVENT_DEFINITION, under another event",
        "Retry, AMBIGUOUS, parked again",
        "Retry, DEAD_LETTERED, nacked",
        "Retry, PROCESS_FAILED, keep the old version",
        "Retry, IN_WORK, node may have died",
        "Retry, PARKED_BY_OPERATOR, copy of a delivered message",
        "Retry, SUBSCRIPTION_GONE, Discard",
        "Discard, NO_MATCH, still need"
    })
    void aBulkDialogWarnsOfItsReasons(String action, String reason, String warning) throws IOException {
        change(publish(PAID, "{", MessageState.PARKED), "REASON_ = '" + reason + "'");

        show("/messages", "1 message");

        assertThat(dialogOf(action + " all 1")).contains(warning).doesNotContain("onflicting");
    }

    @Test
    void eachOfTwoCausesIsRetriedByItself() throws IOException {
        failed("B-1", new IllegalStateException("Billing is down"));
        failed("B-2", new ArithmeticException("Rounding necessary"));

        show("/", "ArithmeticException");
        assertThat(texts(".problems tbody th")).containsExactly("1", "1");
        assertThat(texts(".problems th a")).containsExactly("1", "1");
        look("two-causes");
        failures.clear();
        browser.click(By.cssSelector("[aria-label^='Retry all'][aria-label$=ArithmeticException]"));
        assertThat(browser.textWith("for the audit trail"))
                .contains("keep the old version")
                .doesNotContain("twice");
        confirm("1 message was retried");

        assertThat(settledBookings()).containsExactly("B-2");
        show("/", "IllegalStateException");
        assertThat(texts(".problems th a")).containsExactly("1");
    }

    @Test
    void countsThatNoFilterSelectsAreNoLinks() throws IOException {
        String open = "STATE_ = 'OPEN', NEXT_ATTEMPT_ = dateadd(day, 1, RECEIVED_AT_), ";
        for (String columns : List.of(
                "REASON_ = null",
                "REASON_ = null",
                "REASON_ = 'UNREADABLE'",
                open + "REASON_ = 'PROCESS_FAILED'",
                open + "REASON_ = null, RECEIVED_AT_ = dateadd(day, -2, RECEIVED_AT_)")) {
            change(publish(PAID, "{", MessageState.PARKED), columns);
        }
        change(publish(PAID, body("W-1", "old"), MessageState.WAITING), "ALARMED_AT_ = RECEIVED_AT_");
        publish(PAID, body("W-2", "new"), MessageState.WAITING);

        assertThat(show("/", "Backlog")).contains("alarmAfter");

        assertThat(texts(".problems tr:has(th a) .unfold"))
                .containsExactly("Parked: Unreadable", "Failing: Process failed");
        assertThat(texts(".legend a[href$='newerThan=1d']")).containsExactly("Parked", "Waiting", "Open");
        look("counts");
    }

    @Test
    void overdueWaitsOfTwoProcessesAtOneActivityIdHaveTheirOwnDates() throws IOException {
        String twin = MODEL.formatted(LOOKED_UP, "", "manualTask").replace("id=\"lookedUp\"", "id=\"twin\"");
        app.getBean(RepositoryService.class)
                .createDeployment()
                .addString("twin.bpmn20.xml", twin)
                .deploy();
        begin(LOOKED_UP, "OLD");
        database.update("update ACT_RU_ACTINST set START_TIME_ = timestamp '2020-06-01 12:00:00'");
        begin("twin", "NEW");

        show("/", "Overdue: lookedUp.*Overdue: lookedUp");

        assertThat(texts(".problems tr"))
                .satisfiesOnlyOnce(row -> assertThat(row).contains(" d ago"));
    }

    @Test
    void theFailingTileOfTwoReasonsIsNoLink() throws IOException {
        for (String reason : List.of("PROCESS_FAILED", "INFRASTRUCTURE_FAILED")) {
            change(
                    publish(PAID, "{", MessageState.PARKED),
                    "STATE_ = 'OPEN', NEXT_ATTEMPT_ = dateadd(day, 1, RECEIVED_AT_), REASON_ = '" + reason + "'");
        }

        show("/", "Infrastructure failed");

        assertThat(texts(".counts li:not(:has([href]))")).containsExactly("2 Failing", "0 Stranded");
    }

    @Test
    void theRealMessageIsDiscardedAfterItsDeliveredEntry() throws IOException {
        begin(CHECKED, "E-1");
        inbox.enter(new ChannelId(PAID, ""), "phoned", "{\"id\": \"E-1\"}".getBytes(UTF_8), Map.of(), "erika", "phone");
        long entry = await(InboxMessage.ENTERED + "phoned", MessageState.DONE).id();
        long real = publish(PAID, body("E-1", "real"), MessageState.WAITING).id();

        assertThat(show("/" + real, "Delivery attempts"))
                .contains("Entered row " + entry + " was delivered. If this is the same event, discard this message.");
        look("after-entry");
        dialogOf("Discard");
        confirm("The message was discarded");
        TaskService tasks = app.getBean(TaskService.class);
        tasks.complete(tasks.createTaskQuery().singleResult().getId());

        assertThat(settledBookings()).containsExactly("E-1");
    }

    /** Follows "A look-up's message never comes" in docs/operations.md. */
    @Test
    void aResentMessageOrAStandInIsBookedOnce() throws IOException {
        List.of("RESENT", "STAND-IN").forEach(order -> begin(LOOKED_UP, order));
        show("/search?q=STAND-IN", "has been overdue since");
        long resent =
                publish(LOOKED_UP, body("RESENT", "real"), MessageState.DONE).id();
        publish(LOOKED_UP, body("STAND-IN", "by phone"), MessageState.DONE);

        server.publish(LOOKED_UP, body("RESENT", "real"));
        soon().until(() -> inbox.get(resent).orElseThrow().duplicates() > 0);
        long real = publish(LOOKED_UP, body("STAND-IN", "real"), MessageState.PARKED)
                .id();
        show("/" + real, "a copy reached the right instance: discard this one");
        dialogOf("Discard");
        confirm("The message was discarded");

        assertThat(settledBookings()).containsExactly("RESENT", "STAND-IN");
    }

    /** Follows "A publisher renames the key" in docs/operations.md. */
    @Test
    void aLookupGetsARenamedKeyThroughTheNewMapping() throws IOException {
        begin(LOOKED_UP, "R-1");
        InboxMessage parked = publish(LOOKED_UP, "{\"order_id\": \"R-1\"}", MessageState.PARKED);
        assertThat(parked.reason()).isEqualTo("UNREADABLE");

        deployLookup("{\"required\": [\"id\"], \"fields\": {\"id\": [\"/id\", \"/order_id\"]}}");
        show("/", "Unreadable");
        dialogOf("Retry all");
        confirm("1 message was retried");

        assertThat(settledBookings()).containsExactly("R-1");
    }

    private void deployLookup(String mapping) {
        String options =
                """
                "receiverDelegateExpression": "${lookup}", "awaitedAt": {"lookedUp": "lookedUpWait"}, "mapping": %s,
                """
                        .formatted(mapping);
        app.getBean(RepositoryService.class)
                .createDeployment()
                .addString(
                        "lookedUp.channel",
                        CHANNEL.formatted(LOOKED_UP, options, "PT0.001S", BY_REFERENCE, LOOKED_UP, CONTINUE))
                .deploy();
    }

    /** A publisher renames a required field, and sends some of the messages again. Then the mapping is fixed. */
    private void parkAndResend(String deduplication, int parked, int resent) {
        deployRenaming(deduplication, "/note");
        for (int i = 0; i < parked; i++) {
            begin(PAID, "A-" + i);
            parkRenamed("A-" + i);
        }
        IntStream.range(0, resent).forEach(i -> publish(RENAMING, body("A-" + i, "first"), MessageState.DONE));
        deployRenaming(deduplication, "/note", "/remark");
    }

    private InboxMessage parkRenamed(String order) {
        return publish(RENAMING, body(order, "first").replace("note", "remark"), MessageState.PARKED);
    }

    private void secondInstalment(String order) {
        publish(RENAMING, body(order, "second").replace("P-", "P2-"), MessageState.DONE);
    }

    private void deployRenaming(String deduplication, String... paths) {
        String mapping =
                """
                "mapping": {"required": ["note"], "fields": {"note": ["%s"]}},
                """
                        .formatted(String.join("\", \"", paths));
        app.getBean(RepositoryService.class)
                .createDeployment()
                .addString(
                        "renaming.channel",
                        CHANNEL.formatted(RENAMING, mapping, "P1D", deduplication, PAID, laterMessages))
                .deploy();
        // The node loads a deployed channel on another thread. A preview waits for that, but a new message doesn't.
        inbox.preview(new ChannelId(RENAMING, ""), body("A-0", "first").getBytes(UTF_8), Map.of());
    }

    private void replayed(String order) {
        begin(PAID, order);
        publish(PAID, body(order, "first"), MessageState.DONE);
        publish(PAID, body(order, "first").replace("}", ", \"currency\": \"EUR\"}"), MessageState.PARKED);
    }

    private void failed(String order, RuntimeException cause) {
        failures.put(order, cause);
        begin(PAID, order);
        publish(PAID, body(order, "first"), MessageState.PARKED);
    }

    private List<String> settledBookings() {
        InboxFilter pending = InboxFilter.UNFINISHED.withStates(List.of(MessageState.OPEN, MessageState.WAITING));
        soon().until(() -> inbox.find(pending, 0, 1).messages().isEmpty());
        return bookings;
    }

    private void look(String picture) throws IOException {
        browser.look(390, "light");
        assertThat(browser.run("return [...document.querySelectorAll('html, dialog')]"
                        + ".some(each => each.scrollWidth > each.clientWidth)"))
                .as("wider than a phone")
                .isEqualTo(false);
        browser.wholePictures("booking-" + picture);
    }

    private String dialogOf(String button) throws IOException {
        press(button);
        browser.textWith("Reason, for the audit trail");
        return texts("dialog[open]").get(0);
    }

    private String confirm(String result) throws IOException {
        browser.type(By.name("why"), "checked\n");
        return browser.textWith(result);
    }

    private void press(String button) {
        browser.click(By.xpath("//button[.='" + button + "']"));
    }

    private void begin(String process, String order) {
        runtime.startProcessInstanceByKey(process, order, Map.of("id", order));
    }

    private void change(InboxMessage message, String columns) {
        database.update("update FLW_PUBSUB_INBOX set " + columns + " where ID_ = ?", message.id());
    }

    private static String body(String order, String note) {
        return "{\"id\": \"%1$s\", \"reference\": \"P-%1$s\", \"note\": \"%2$s\"}".formatted(order, note);
    }

    private InboxMessage publish(String topic, String body, MessageState outcome) {
        return await(server.publish(topic, body), outcome);
    }

    private InboxMessage await(String messageId, MessageState state) {
        InboxFilter filter = InboxFilter.UNFINISHED.withStates(List.of(state)).withKeys(null, null, messageId);
        return soon().pollInterval(Duration.ofMillis(20))
                .until(() -> inbox.find(filter, 0, 1).messages(), found -> !found.isEmpty())
                .get(0);
    }
}
