package io.github.flowablepubsub.sample.console;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.util.concurrent.Uninterruptibles;
import com.zaxxer.hikari.HikariDataSource;
import com.zaxxer.hikari.HikariPoolMXBean;
import io.github.flowablepubsub.inbox.ChannelId;
import io.github.flowablepubsub.inbox.InboxFilter;
import io.github.flowablepubsub.inbox.InboxMessage;
import io.github.flowablepubsub.operations.AuditOperation;
import io.github.flowablepubsub.sample.browser.Accessibility;
import io.github.flowablepubsub.sample.console.FaultyNetwork.Fault;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.flowable.engine.ManagementService;
import org.flowable.engine.RuntimeService;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.openqa.selenium.By;

/** Tests that a bulk operation stops when it should, and reports only what it knows. */
@Tag("extended")
@Tag("slow")
class BulkPageTest extends OutageFixture {

    /** The most changes that a step of half a second can begin after {@link #slowDown}. */
    private static final int SLOW_STEP = 11;

    private static final By STOP = By.xpath("//button[.='Stop']");

    enum Action {
        DISCARD,
        RETRY,
        RETRY_JOBS
    }

    @BeforeEach
    void speedUp() {
        sql.execute("drop function if exists slowly cascade");
    }

    @ParameterizedTest
    @EnumSource
    void stopEndsTheOperationWithItsCurrentStep_andTheButtonReactsAtOnce(Action action) throws IOException {
        prepare(action, action == Action.DISCARD ? 222 : 80);
        slowDown();
        begin(action);
        soon().until(() -> changes() >= 12);

        assertThat(browser.run(
                        "const stop = [...document.querySelectorAll('button')].find(each => each.innerText === 'Stop');"
                                + " stop.click(); return stop.innerText"))
                .isEqualTo("Stopping…");
        int atTheStop = changes();

        String report = report();
        assertThat(changes()).isBetween(atTheStop, atTheStop + SLOW_STEP);
        assertThat(report).startsWith(changes() + " ").contains("Stopped.", "are as before.");
        assertThat(inbox.auditOperations(Long.MAX_VALUE, 10)).hasSize(1);
        browser.wholePictures("bulk-stopped");
    }

    @Test
    void slowStepsReachEveryMessage_andAnotherReportLeavesTheirButton() throws IOException {
        prepare(Action.DISCARD, 30);
        slowDown();
        CountDownLatch looked = new CountDownLatch(1);
        onPost(post -> {
            if (post == 2) {
                Uninterruptibles.awaitUninterruptibly(looked);
            }
            return Fault.NONE;
        });
        begin(Action.DISCARD);
        try {
            browser.textWith("of 30 discarded\\s+No answer since");
            browser.wholePictures("bulk-running");
            Accessibility.check(browser);
            browser.click(By.linkText("Overview"));
            browser.click(By.cssSelector("[aria-label='Pause shipped']"));
            confirm();
            assertThat(browser.textWith("is paused")).contains("Stop");
        } finally {
            looked.countDown();
        }

        browser.textWith("30 messages were discarded\\.");
        assertThat(rows("DISCARDED")).isEqualTo(30);
        inbox.resume(new ChannelId("shipped", ""), "erika", null);
    }

    @Test
    void aGatewayTimeoutIsNotReportedAsNothingDone() throws IOException {
        prepare(Action.DISCARD, 62);
        onPost(post -> Fault.GATEWAY_TIMEOUT);

        begin(Action.DISCARD);

        assertThat(report())
                .contains("no answer from the application (status 504)")
                .contains("It is not known how many of 62 messages were discarded.");
        browser.wholePictures("bulk-unknown");
        browser.click(By.linkText("audit trail"));
        browser.textWith("erika discarded " + rows("DISCARDED") + " messages");
    }

    static Stream<Arguments> cuts() {
        return Stream.of(Action.values()).flatMap(action -> Stream.of(Fault.LOST_REQUEST, Fault.LOST_RESPONSE)
                .map(fault -> Arguments.of(action, fault)));
    }

    @ParameterizedTest
    @MethodSource("cuts")
    void aNetworkThatIsCutAfterTheFirstStepLeavesTheTotalUnknown(Action action, Fault fault) throws IOException {
        prepare(action, 2 * SLOW_STEP + 1);
        slowDown();
        onPost(post -> post == 1 ? Fault.NONE : fault);

        begin(action);

        String report = report();
        assertThat(report)
                .contains("no answer from the application", "not known how many")
                .doesNotContain("as before");
        assertThat(confirmed(report)).isBetween(1, changes());
    }

    @ParameterizedTest
    @CsvSource({"DISCARD, 3, 1", "DISCARD, 25, 2", "RETRY, 25, 1", "RETRY_JOBS, 25, 1"})
    void aRequestThatTheBrowserRepeatsIsCountedOnce_inOneOperation(Action action, int number, int lost)
            throws IOException {
        prepare(action, number);
        slowDown();
        onPost(post -> post == lost ? Fault.BRIEFLY_LOST_RESPONSE : Fault.NONE);

        begin(action);

        assertThat(report()).matches(number + " \\w+ were \\w+\\.");
        assertThat(inbox.auditOperations(Long.MAX_VALUE, 10))
                .extracting(AuditOperation::entries)
                .containsExactly((long) number);
    }

    @Test
    void aReloadAsksFirst_andSaysAfterwardsThatItHasEndedTheOperation() throws IOException {
        String asks = "return !dispatchEvent(new Event('beforeunload', {cancelable: true}))";
        prepare(Action.DISCARD, 30);
        CountDownLatch looked = hangAtTheSecondStep();
        try {
            assertThat(browser.run(asks)).isEqualTo(true);
            browser.run("sessionStorage.clear(); location.reload()");

            assertThat(browser.textWith("audit trail has the number"))
                    .contains("“Discard 30 parked messages” was interrupted", "not known how many of all 30");
            browser.wholePictures("bulk-reloaded");
            assertThat(browser.run(asks)).isEqualTo(false);
        } finally {
            looked.countDown();
        }

        browser.open("about:blank");
        browser.open(page);
        assertThat(browser.textWith("Problems")).doesNotContain("interrupted");
    }

    @Test
    void stopEndsAnOperationWhoseResponseHangs() throws IOException {
        prepare(Action.DISCARD, 30);
        CountDownLatch looked = hangAtTheSecondStep();
        try {
            browser.click(STOP);

            assertThat(report()).contains("At least " + changes() + " ", "not known how many of all 30");
            assertThat(texts("#running button")).isEmpty();
        } finally {
            looked.countDown();
        }
    }

    /** Begins a discard whose second request hangs until the latch opens, and is then lost. */
    private CountDownLatch hangAtTheSecondStep() throws IOException {
        slowDown();
        CountDownLatch looked = new CountDownLatch(1);
        AtomicBoolean hangs = new AtomicBoolean();
        onPost(post -> {
            if (post == 1) {
                return Fault.NONE;
            }
            hangs.set(true);
            Uninterruptibles.awaitUninterruptibly(looked);
            return Fault.LOST_REQUEST;
        });
        begin(Action.DISCARD);
        soon().untilTrue(hangs);
        return looked;
    }

    @Test
    void twoTextsOfOneExceptionAreTwoCauses_whateverTheirIds() throws IOException {
        errorTexts.putAll(Map.of("X", "Order %s was cancelled", "P", "Price list is not loaded"));
        publishFailing("X", 20);
        publishFailing("P", 200);

        show("/messages", "220 messages");
        assertThat(dialogOf(By.xpath("//button[.='Discard all 220']")))
                .containsPattern("200 messages .*Price list is not loaded.* 20 messages .*was cancelled");
        browser.wholePictures("causes-dialog");
        show("/overview", "was cancelled");
        assertThat(texts(".problems > tbody > tr:first-child"))
                .satisfiesExactly(
                        row -> assertThat(row).matches("200 .*Price list .*").doesNotContain("texts"),
                        row -> assertThat(row).matches("20 .*20 similar texts.*Order X-\\d+ was cancelled.*"));
        browser.wholePictures("causes");
        assertThat(dialogOf(By.xpath("//tr[contains(., 'cancelled')]//button[.='Discard all']")))
                .contains("Discard 20 ", "was cancelled", "differ only in ids or numbers")
                .doesNotContain("Price list");
        Accessibility.check(browser);
        confirm();

        assertThat(report()).isEqualTo("20 messages were discarded.");
        assertThat(keys("PARKED")).hasSize(200).allMatch(key -> key.startsWith("P"));
    }

    @Test
    void jobsAreGroupedByTheirTextsToo_andAMixedGroupSaysSo() throws IOException {
        prepare(Action.RETRY_JOBS, 7);
        List<String> jobs = sql.queryForList("select ID_ from ACT_RU_DEADLETTER_JOB", String.class);
        List<String> errors = List.of(
                "No label 1", "No label 22", "No label 333", "No ink", "No paper", "No power", "<b>No</b> printer");
        for (int i = 0; i < jobs.size(); i++) {
            sql.update("update ACT_RU_DEADLETTER_JOB set EXCEPTION_MSG_ = ? where ID_ = ?", errors.get(i), jobs.get(i));
        }

        show("/jobs", "7 failed jobs");

        assertThat(texts(".problems > tbody > tr:first-child"))
                .satisfiesExactly(
                        row -> assertThat(row).startsWith("4 ").contains("4 different texts"),
                        row -> assertThat(row).startsWith("3 ").contains("No label"));
        assertThat(dialogOf(By.xpath("//tr[contains(., 'different')]//button[.='Retry all']")))
                .contains("Retry 4 jobs", "4 different texts, so the causes may differ");
        browser.wholePictures("jobs-mixed");
        show("/jobs", "7 failed jobs");
        assertThat(dialogOf(By.xpath("//tr[contains(., 'No label')]//button[.='Retry all']")))
                .contains("Retry 3 jobs", "No label");
        confirm();
        assertThat(report()).isEqualTo("3 jobs were retried.");
        assertThat(count("ACT_RU_DEADLETTER_JOB where EXCEPTION_MSG_ not like 'No label%'"))
                .isEqualTo(4);
    }

    @ParameterizedTest
    @CsvSource({"/overview, Discard all", "/messages, Discard all 3", "/messages, Discard 3 selected"})
    void aMessageThatHasChangedSinceTheDialogOpenedIsSkipped(String view, String button) throws IOException {
        List.of("A", "B", "C").forEach(prefix -> {
            errorTexts.put(prefix, "Order was cancelled");
            publishFailing(prefix, 1);
        });
        List<InboxMessage> parked = inbox.find(InboxFilter.PARKED, 0, 10).messages();
        show(view, "Discard all");
        if (button.endsWith("selected")) {
            browser.click(By.cssSelector("[aria-label='Select this page']"));
        }
        dialogOf(By.xpath("//button[.='" + button + "']"));
        inbox.editAndRetry(parked.get(0).seen(), "{\"id\": \"A-7\"}".getBytes(UTF_8), Map.of(), "kermit", "typo");
        errorTexts.put("B", "Price list is not loaded");
        sql.update("update FLW_PUBSUB_INBOX set STATE_ = 'OPEN', ATTEMPTS_ = 0, NEXT_ATTEMPT_ = current_timestamp"
                + " where CORRELATION_KEY_ = 'B-0'");
        soon().until(() -> rows("PARKED") == 3);

        confirm();

        assertThat(report()).startsWith("1 message was discarded. 2 had already changed");
        assertThat(keys("PARKED")).containsExactlyInAnyOrder("A-7", "B-0");
    }

    @Test
    void aDialogForOneMessageOrJobNamesItsOwnCause() throws IOException {
        errorTexts.put("X", "Order %s was cancelled");
        publishFailing("X", 12);
        InboxMessage last = inbox.find(InboxFilter.PARKED, 0, 12).messages().get(11);
        String cause = "Order " + last.correlationKey() + " was cancelled";
        prepare(Action.RETRY_JOBS, 1);
        sql.update("update ACT_RU_DEADLETTER_JOB set EXCEPTION_MSG_ = 'No ink' where ELEMENT_ID_ = 'label'");

        show("/messages", "12 messages");
        browser.click(By.cssSelector("[aria-label='Select " + last.correlationKey() + "']"));
        assertThat(dialogOf(By.xpath("//button[.='Discard 1 selected']")))
                .contains(cause)
                .doesNotContain("texts");
        show("/" + last.id(), "Discard");
        assertThat(dialogOf(By.xpath("//button[.='Discard']"))).contains(cause);
        browser.wholePictures("message-dialog");
        show("/jobs", "No ink");
        browser.click(By.cssSelector(".unfold"));
        assertThat(dialogOf(By.cssSelector(".members button"))).contains("No ink");
        browser.wholePictures("job-dialog");
    }

    @Test
    void unreadableMessagesShareARow_whichSaysThatTheirCausesMayDiffer() throws IOException {
        publishUnreadable(1);
        assertThat(show("/overview", "Unreadable")).doesNotContain("may differ");
        assertThat(dialogOf(By.xpath("//button[.='Discard all']"))).doesNotContain("may differ");
        InboxMessage first = inbox.find(InboxFilter.PARKED, 0, 1).messages().get(0);
        show("/" + first.id(), "Discard");
        assertThat(dialogOf(By.xpath("//button[.='Discard']"))).contains("JSON");

        server.publish("paid", "[");
        soon().until(() -> rows("PARKED") == 2);

        assertThat(show("/overview", "Unreadable")).contains("Causes may differ");
        browser.wholePictures("unreadable");
        assertThat(dialogOf(By.xpath("//button[.='Discard all']"))).contains("the causes may differ");
        browser.wholePictures("unreadable-dialog");
    }

    @Test
    void aCauseDoesNotHideTheDiscardedMessages() throws IOException {
        publishFailing("R", 3);
        inbox.discardAll(InboxFilter.PARKED.withChannel("paid"), 0, 2, "kermit", "obsolete");
        show("/messages", "1 message");
        browser.click(By.xpath("//option[starts-with(., 'ArithmeticException')]"));
        browser.textWith("Clear filter");

        browser.click(By.xpath("//option[.='Discarded']"));

        assertThat(browser.textWith("No message matches|obsolete|does not apply"))
                .contains("The filter by cause does not apply");
        assertThat(texts("tbody th a")).hasSize(2);
        browser.wholePictures("messages-cause-discarded");
    }

    @Test
    void aLastPageThatHasBecomeEmptyGivesWayToTheFirst() throws IOException {
        publishFailing("R", 2);
        List<InboxMessage> parked = inbox.find(InboxFilter.PARKED, 0, 10).messages();
        String lastPage = "/messages?after=" + parked.get(1).id();
        assertThat(show(lastPage, "2 messages")).contains("Newest");

        inbox.discard(parked.get(0).seen(), "kermit", "obsolete");

        assertThat(show(lastPage, "1 message")).contains("R-").doesNotContain("No message matches", "Newest");
    }

    @Test
    void aCountOfFiveDigitsKeepsItsDistanceFromTheBorder() throws IOException {
        publishUnreadable(1);
        show("/overview", "Unreadable");

        Object distance = browser.run(
                """
                const count = document.querySelector('.problems tbody th a');
                count.textContent = '12,345';
                return count.getBoundingClientRect().left - count.closest('table').getBoundingClientRect().left
                """);

        assertThat(Double.parseDouble(String.valueOf(distance))).isGreaterThanOrEqualTo(8);
        browser.wholePictures("five-digits");
    }

    @Test
    void anOutageEndsTheOperationWithItsCause_andNothingIsChangedLater() throws IOException {
        prepare(Action.DISCARD, 305);
        connectionTimeout(3000);
        slowDown();
        begin(Action.DISCARD);
        soon().until(() -> changes() >= 43);

        stopDatabase();

        String report = report();
        assertThat(report).containsPattern("The database is unavailable: \\w+Exception.* The operation has ended\\.");
        browser.wholePictures("bulk-outage");
        startDatabase();
        awaitDatabase();
        show("/messages?state=PARKED", "Discard all");
        assertThat(rows("DISCARDED")).isBetween(43, confirmed(report) + SLOW_STEP);
        assertThat(count("FLW_PUBSUB_INBOX where FINISHED_AT_ > pg_postmaster_start_time()"))
                .isZero();
    }

    /** The pool's timeout is 30 seconds, so the step gets a connection when the database is back. */
    @Test
    void aStepThatWaitsForTheDatabaseChangesNothingAfterAStop() throws IOException {
        prepare(Action.DISCARD, 30);
        slowDown();
        onPost(post -> {
            if (post == 2) {
                stopDatabase();
                evictConnections();
            }
            return Fault.NONE;
        });
        begin(Action.DISCARD);
        browser.textWith("No answer since");
        browser.click(STOP);

        String report = report();

        startDatabase();

        HikariPoolMXBean pool = app.getBean(HikariDataSource.class).getHikariPoolMXBean();
        soon().until(() -> pool.getThreadsAwaitingConnection() == 0 && pool.getActiveConnections() == 0);
        assertThat(confirmed(report)).isEqualTo(rows("DISCARDED"));
        assertThat(count("FLW_PUBSUB_INBOX where FINISHED_AT_ > pg_postmaster_start_time()"))
                .isZero();
    }

    @Test
    void aFilterInLowerCaseCountsAllItsMatches() throws IOException {
        publishUnreadable(102);

        for (String filter : new String[] {"state=parked", "state=parked,%20open&reason=unreadable"}) {
            assertThat(show("/messages?" + filter, "Discard all")).contains("102 messages", "Discard all 102");
        }
    }

    @Test
    void eachCauseLinksToItsList_whoseButtonsChangeOnlyThatCause() throws IOException {
        publishFailing("R", 30);
        publishUnreadable(251);
        publishFailing("C", 4);
        publishFailing("RR", 23);
        show("/messages?cause=java.lang.ArithmeticException+at+book", "53 messages");
        assertThat(texts("tbody th a")).hasSize(50).allMatch(key -> key.startsWith("R"));
        show("/overview", "ArithmeticException");

        browser.click(By.cssSelector(".problems th a[aria-label$=ArithmeticException]"));

        assertThat(browser.textWith("53 messages")).contains("Discard all 53").doesNotContain("C-");
        assertThat(texts("tbody th a")).hasSize(50);
        assertThat(texts("[name=cause] option"))
                .containsExactly(
                        "All", "ArithmeticException at book: Rounding", "IllegalStateException at book: Closed");
        Accessibility.check(browser);
        browser.click(By.linkText("Older"));
        soon().untilAsserted(() -> assertThat(texts("tbody th a")).hasSize(3));
        browser.wholePictures("messages-cause");

        show("/messages", "308 messages");
        browser.click(By.xpath("//option[.='IllegalStateException at book: Closed']"));
        browser.click(By.xpath("//button[.='Retry all 4']"));
        browser.textWith("Retry 4 messages with cause “IllegalStateException at book”\\?.*Closed");
        confirm();
        assertThat(report()).startsWith("4 messages were retried.");
        soon().until(() -> rows("PARKED") == 308);
        show("/messages?cause=java.lang.IllegalStateException+at+book", "4 messages");
        browser.click(By.xpath("//button[.='Discard all 4']"));
        confirm();
        assertThat(report()).startsWith("4 messages were discarded.");
        assertThat(keys("DISCARDED")).containsExactlyInAnyOrder("C-0", "C-1", "C-2", "C-3");
    }

    private void prepare(Action action, int number) {
        if (action != Action.RETRY_JOBS) {
            publishUnreadable(number);
            return;
        }
        for (int i = 0; i < number; i++) {
            app.getBean(RuntimeService.class).startProcessInstanceByKey("shipment", Map.of("id", "S-" + i));
        }
        ManagementService jobs = app.getBean(ManagementService.class);
        jobs.createJobQuery().list().forEach(job -> jobs.moveJobToDeadLetterJob(job.getId()));
    }

    /** Makes each change take 50 milliseconds, as on a distant database. */
    private void slowDown() {
        sql.execute(
                "create function slowly() returns trigger language plpgsql as 'begin perform pg_sleep(0.05); return new; end'");
        sql.execute("create trigger slowly before insert on FLW_PUBSUB_AUDIT for each row execute function slowly()");
    }

    private void begin(Action action) throws IOException {
        String button = action == Action.DISCARD ? "Discard all" : "Retry all";
        show(action == Action.RETRY_JOBS ? "/jobs" : "/messages?state=PARKED", button);
        browser.click(By.xpath("//button[starts-with(., '" + button + "')]"));
        confirm();
    }

    private String dialogOf(By button) throws IOException {
        browser.click(button);
        browser.textWith("for the audit trail");
        return texts("dialog").get(0);
    }

    private List<String> keys(String state) {
        return sql.queryForList("select CORRELATION_KEY_ from FLW_PUBSUB_INBOX where STATE_ = ?", String.class, state);
    }

    private void confirm() {
        browser.type(By.name("why"), "checked\n");
    }

    private String report() {
        soon().until(() -> !texts("#news > :not(:has(progress)) p").isEmpty());
        return texts("#news p").get(0);
    }

    private static int confirmed(String report) {
        return Integer.parseInt(report.replaceAll(".*At least (\\d+) .*", "$1"));
    }

    private int changes() {
        return count("FLW_PUBSUB_AUDIT");
    }
}
