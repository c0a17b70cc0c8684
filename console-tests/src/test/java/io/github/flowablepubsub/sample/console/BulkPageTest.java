package io.github.flowablepubsub.sample.console;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.util.concurrent.Uninterruptibles;
import io.github.flowablepubsub.inbox.ChannelId;
import io.github.flowablepubsub.sample.browser.Accessibility;
import io.github.flowablepubsub.sample.console.FaultyNetwork.Fault;
import java.io.IOException;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Stream;
import org.flowable.engine.ManagementService;
import org.flowable.engine.RuntimeService;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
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

    @Test
    void aRequestThatTheBrowserRepeatsIsNotReportedAsNothingDone() throws IOException {
        prepare(Action.DISCARD, 3);
        onPost(post -> post == 1 ? Fault.LOST_RESPONSE : Fault.NONE);

        begin(Action.DISCARD);

        assertThat(report()).containsAnyOf("had already changed", "not known").doesNotContain("0 messages", "skipped");
        assertThat(rows("DISCARDED")).isEqualTo(3);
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

        startDatabase();

        assertThat(report()).startsWith(rows("DISCARDED") + " message").contains("Stopped.");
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
        browser.click(By.xpath("//option[.='Discarded']"));
        browser.textWith("No message matches");
        show("/overview", "ArithmeticException");

        browser.click(By.cssSelector(".problems th a[aria-label$=ArithmeticException]"));

        assertThat(browser.textWith("53 messages")).contains("Discard all 53").doesNotContain("C-");
        assertThat(texts("tbody th a")).hasSize(50);
        assertThat(texts("[name=cause] option"))
                .containsExactly("All", "ArithmeticException at book", "IllegalStateException at book");
        Accessibility.check(browser);
        browser.click(By.linkText("Older"));
        soon().untilAsserted(() -> assertThat(texts("tbody th a")).hasSize(3));
        browser.wholePictures("messages-cause");

        show("/messages", "308 messages");
        browser.click(By.xpath("//option[.='IllegalStateException at book']"));
        browser.click(By.xpath("//button[.='Retry all 4']"));
        browser.textWith("Retry 4 messages with cause “IllegalStateException at book”\\?");
        confirm();
        assertThat(report()).startsWith("4 messages were retried.");
        soon().until(() -> rows("PARKED") == 308);
        show("/messages?cause=java.lang.IllegalStateException+at+book", "4 messages");
        browser.click(By.xpath("//button[.='Discard all 4']"));
        confirm();
        assertThat(report()).startsWith("4 messages were discarded.");
        assertThat(sql.queryForList(
                        "select CORRELATION_KEY_ from FLW_PUBSUB_INBOX where STATE_ = 'DISCARDED'", String.class))
                .containsExactlyInAnyOrder("C-0", "C-1", "C-2", "C-3");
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
