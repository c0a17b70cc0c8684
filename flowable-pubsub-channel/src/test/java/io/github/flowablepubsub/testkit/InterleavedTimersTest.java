package io.github.flowablepubsub.testkit;

import static io.github.flowablepubsub.lab.Models.flow;
import static io.github.flowablepubsub.server.Answer.oneOf;
import static io.github.flowablepubsub.testkit.InterleavingsLab.branches;
import static io.github.flowablepubsub.testkit.InterleavingsLab.job;
import static io.github.flowablepubsub.testkit.InterleavingsLab.step;
import static io.github.flowablepubsub.testkit.InterleavingsLab.stories;
import static io.github.flowablepubsub.testkit.Subscriptions.BILLING;
import static io.github.flowablepubsub.testkit.Subscriptions.CANCELLED;
import static io.github.flowablepubsub.testkit.Subscriptions.FAILED;
import static io.github.flowablepubsub.testkit.Subscriptions.INVOICES;
import static io.github.flowablepubsub.testkit.Subscriptions.PAID;
import static io.github.flowablepubsub.testkit.Subscriptions.answer;
import static io.github.flowablepubsub.testkit.Subscriptions.await;
import static io.github.flowablepubsub.testkit.Subscriptions.interruption;
import static io.github.flowablepubsub.testkit.Subscriptions.invoice;
import static io.github.flowablepubsub.testkit.Subscriptions.model;
import static io.github.flowablepubsub.testkit.Subscriptions.pause;
import static io.github.flowablepubsub.testkit.Subscriptions.timeout;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.github.flowablepubsub.lab.Lab;
import io.github.flowablepubsub.lab.LogLines;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.server.Answer;
import io.github.flowablepubsub.server.Interleavings;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Calendar;
import java.util.Date;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TimeZone;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.flowable.common.engine.impl.runtime.Clock;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** Tests the clock of the interleavings, and their search through long runs. */
@Tag("extended")
@Tag("slow")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class InterleavedTimersTest {

    private final InterleavingsLab kit = Subscriptions.deployTo(new InterleavingsLab(TestDatabase.H2));

    @AfterAll
    void close() {
        kit.close();
    }

    private Clock clock() {
        return kit.engine.getProcessEngineConfiguration().getClock();
    }

    @Test
    void timersFireByDueDate_andMoveTheEnginesClock() {
        List<Long> days = new CopyOnWriteArrayList<>();
        kit.work = execution -> days.add(
                Duration.between(Instant.now(), clock().getCurrentTime().toInstant())
                        .plusHours(1)
                        .toDays());

        kit.startOf(branches(
                        new String[] {pause("late", "P5D"), step("a")},
                        new String[] {pause("early", "P2D"), step("b"), pause("last", "P4D"), step("c")}))
                .beforeEach(days::clear)
                .timer("late")
                .timer("last")
                .timer("early")
                .runs(3)
                .check(run -> {
                    assertThat(days).containsExactly(2L, 5L, 6L);
                    assertThat(run.steps())
                            .endsWith("The clock moves on by 1 day, to 6 days after the start.\nTimer last fires.");
                });

        Instant afterwards = clock().getCurrentTime().toInstant();
        assertThat(afterwards).isBeforeOrEqualTo(Instant.now());
        Lab.eventually(
                "the clock runs again",
                () -> clock().getCurrentTime().toInstant().isAfter(afterwards));
    }

    @Test
    void aClockThatTheTestHasSetIsTheStart_andIsRestored() {
        Date start = Date.from(Instant.parse("2031-02-01T00:00:00Z"));
        clock().setCurrentTime(start);
        try {
            assertThat(stories(kit.sequence(pause("month", "P1M")).allTimers(1).runs(2)))
                    .allMatch(story -> story.contains("The clock moves on by 28 days."));
            assertThat(clock().getCurrentTime()).isEqualTo(start);
        } finally {
            clock().reset();
        }
    }

    @Test
    void aClockThatIsStoppedAtThePresentStaysStopped_alsoAfterAFailure() {
        Interleavings test = kit.sequence(pause("day", "P1D"), Models.userTask("open"))
                .allTimers(1)
                .runs(1);
        test.allowWaiting("open").check(); // a first run takes long
        Date start = Date.from(Instant.now().plusMillis(800));
        clock().setCurrentTime(start);
        try {
            assertThatThrownBy(() -> test.check(run -> assertThat(run.steps()).isEmpty()))
                    .hasMessageStartingWith("Your check has failed.");
            assertThat(clock().getCurrentTime()).isEqualTo(start);
        } finally {
            clock().reset();
        }
    }

    @Test
    void theTimeZoneOfTheTestsClockIsKept() {
        TimeZone zone = TimeZone.getTimeZone("Asia/Kathmandu");
        Calendar start = Calendar.getInstance(zone, Locale.ROOT);
        start.set(2031, Calendar.MARCH, 1);
        List<TimeZone> seen = new CopyOnWriteArrayList<>();
        kit.work = execution -> seen.add(clock().getCurrentTimeZone());
        clock().setCurrentCalendar(start);
        try {
            kit.sequence(pause("day", "P1D"), step("a")).allTimers(1).runs(1).check();
            seen.add(clock().getCurrentTimeZone());

            assertThat(seen).extracting(TimeZone::getID).containsExactly(zone.getID(), zone.getID());
        } finally {
            clock().reset();
        }
    }

    @Test
    void allTimersFireUpToTheirLimit_andTheInstanceMayThenWait() {
        String daily = "<boundaryEvent id='daily' attachedToRef='open' cancelActivity='false'><timerEventDefinition>"
                + "<timeCycle>R/P1D</timeCycle></timerEventDefinition></boundaryEvent>";
        String model = model(daily, Models.userTask("open"));

        kit.startOf(model)
                .allTimers(Duration.ofDays(3))
                .runs(1)
                .check(run ->
                        assertThat(run.steps()).hasSize(4).last().asString().contains("to 3 days after"));
        kit.startOf(model).allTimers(2).runs(1).check(run -> assertThat(run.steps())
                .hasSize(3));
        assertThatThrownBy(kit.sequence(pause("day", "P1D"), Models.userTask("open"))
                        .allTimers(5)
                        .runs(1)::check)
                .hasMessageContaining("It waits at open.");
    }

    @Test
    void aBufferedMessageExpiresOnlyIfItsTimeToLiveHasPassed() {
        kit.sequence(pause("pause", "P6D"), await("wait", "paid"))
                .message(BILLING, PAID)
                .allTimers(1)
                .replay("a1 m1")
                .check();

        Interleavings test = kit.sequence(pause("pause", "P4D"), pause("more", "P4D"), await("wait", "paid"))
                .message(BILLING, PAID)
                .allTimers(2)
                .replay("a1 m1");

        assertThatThrownBy(test::check)
                .hasMessageStartingWith("A message paid has expired without a receiver.")
                .hasMessageContaining("to 8 days after the start.\n     Message m1 (paid) expires, and is parked.");
        assertThatThrownBy(test.allowLeftover("paid")::check)
                .hasMessageStartingWith("A message paid has expired before its instance waited for it.");
    }

    @Test
    void atTheLimitAMessageIsLeftOverOnlyIfItExpiresBeforeTheNextTimer() {
        Duration limit = Duration.ofDays(1);

        kit.sequence(pause("pause", "P6D"), await("wait", "paid"))
                .message(BILLING, PAID)
                .allTimers(limit)
                .replay("a1 m1")
                .check();
        assertThatThrownBy(kit.sequence(pause("pause", "P8D"), await("wait", "paid"))
                        .message(BILLING, PAID)
                        .allTimers(limit)
                        .replay("a1 m1")::check)
                .hasMessageStartingWith("A message paid has expired without a receiver.");
    }

    @Test
    void noJobLagsUntilAMessageExpires_andNoRepeatOutlastsItsWindow() {
        Subscriptions.channel(kit, "unique", "{\"deduplication\": {\"key\": \"correlationKey\"}}");

        kit.startOf(branches(
                        new String[] {job("prepare"), await("wait", "paid")}, new String[] {pause("month", "P30D")}))
                .message("unique", PAID)
                .message("unique", PAID)
                .allTimers(1)
                .replay("a1 m1 month prepare m2")
                .check(run -> assertThat(run.messages())
                        .extracting(Interleavings.Message::state)
                        .containsExactly("DONE", "DROPPED"));
    }

    @Test
    void aDeduplicationKeyIsFreeAgainWhenItsWindowHasPassed() {
        Subscriptions.channel(kit, "weekly", "{\"deduplication\": {\"key\": \"correlationKey\"}}");
        Function<String, Interleavings> twoPayments =
                gap -> kit.sequence(await("first", "paid"), pause("gap", gap), await("second", "paid"))
                        .message("weekly", Subscriptions.body("paid", "January"))
                        .message("weekly", Subscriptions.body("paid", "February"))
                        .after("second")
                        .allTimers(1)
                        .runs(1);

        twoPayments.apply("P30D").check(run -> assertThat(run.delivered("paid")).hasSize(2));
        assertThatThrownBy(twoPayments.apply("P6D")::check).hasMessageContaining("parked as DUPLICATE_CONFLICT");
    }

    @Test
    void noRepeatOutlastsItsWindowBehindAnOrderedMessage() {
        Subscriptions.channel(kit, "once", "{\"deduplication\": {\"key\": \"correlationKey\"}}");
        Function<String, Answer> ordered = body -> Answer.message("once", body, Map.of(), "4711");

        kit.sequence(invoice("send"), await("wait", "paid"), pause("month", "P30D"))
                .whenSent(
                        INVOICES,
                        request -> Answer.allOf(ordered.apply(PAID), ordered.apply(FAILED), ordered.apply(PAID)))
                .allowLeftover("failed")
                .allTimers(1)
                .replay("a1 send/send answer month")
                .check(run -> assertThat(String.join("\n", run.steps()))
                        .containsSubsequence("is dropped as a duplicate", "Timer month fires"));
    }

    @Test
    void noRepeatOutlastsItsWindowBecauseItsSendJobHasLostARace() {
        String thirdBranch = flow("fork", "month") + pause("month", "P30D") + flow("month", "join");

        kit.startOf(branches(new String[] {invoice("send")}, new String[] {await("wait", "cancelled")})
                        .replace("</process>", thirdBranch + "</process>"))
                .message(BILLING, CANCELLED)
                .allTimers(1)
                .replay("a1 send/send<<m1 month")
                .check(run -> assertThat(String.join("\n", run.steps()))
                        .containsSubsequence("The job loses the race", "Send job send runs.", "Timer month fires"));
    }

    @Test
    void aTimerIsHeldForAMessageThatTheModelHasSentInTime() {
        kit.lab.channel("loop", "{}", "{\"fixedValue\": \"paid\"}");
        kit.lab.node.deployEvents(
                Map.of("out.channel", Models.outbound("loop", "{}").replace("\"key\": \"loop\"", "\"key\": \"out\"")));

        kit.startOf(model(
                        timeout("deadline", "wait", "P1D"),
                        Models.sendTask("send", "paid", "out", ""),
                        await("wait", "paid")))
                .allTimers(1)
                .runs(4)
                .check(run -> assertThat(run.delivered("paid")).hasSize(1));
    }

    @Test
    void aLeftoverOfAnEarlierInstanceIsToldFromAnEarlyMessageAfterTheClockHasMoved() {
        Interleavings test = kit.sequence(pause("pause", "P1D"), await("wait", "paid"))
                .action("return", () -> kit.lab.startOrder("order", "4711"))
                .message(BILLING, PAID)
                .message(BILLING, Subscriptions.body("paid", "second"))
                .allTimers(2);

        test.replay("a1 pause m1 a2 m2 pause")
                .check(run -> assertThat(run.delivered("paid")).hasSize(2));
        assertThatThrownBy(test.replay("a1 pause m1 m2 a2 pause")::check)
                .hasMessageStartingWith("A message paid is parked as LEFTOVER.");
        test.allowLeftover("paid").allowWaiting("wait").check();
    }

    @Test
    void aPassLogsTheElementsThatNoRunHasReached() {
        String handler = "<subProcess id='onFailure' triggeredByEvent='true'><startEvent id='heard'>"
                + Models.eventOf("failed") + "</startEvent>" + step("note") + flow("heard", "note") + "</subProcess>";
        String model = model(
                timeout("deadline", "wait", "P1D") + interruption("cancel", "wait", "cancelled") + handler,
                await("wait", "paid"));
        kit.work = execution -> {};
        try (LogLines log = new LogLines()) {
            kit.startOf(model).allTimers(1).runs(1).check();
            kit.startOf(model).message(BILLING, FAILED).runs(1).check();

            assertThat(log.about("runs have passed"))
                    .containsExactly(
                            "INFO All 1 runs have passed. No run has reached: end, cancel, heard, note",
                            "INFO All 1 runs have passed. No run has reached: end, deadline, cancel");
        }
    }

    @Test
    void theEndOfALoopOfDeclinedPaymentsCanBeRequired() {
        String attempts = "<startEvent id='start'/>" + flow("start", "send") + invoice("send")
                + flow("send", "wait") + await("wait", "failed") + flow("wait", "count")
                + interruption("done", "wait", "paid")
                + "<serviceTask id='count' flowable:expression='${vars:getOrDefault(\"n\", 0) + 1}' flowable:resultVariableName='n'/>"
                + flow("count", "again") + "<exclusiveGateway id='again' default='retry'/>"
                + "<sequenceFlow id='retry' sourceRef='again' targetRef='send'/>"
                + "<sequenceFlow sourceRef='again' targetRef='writeOff'><conditionExpression>${n == 4}</conditionExpression></sequenceFlow>"
                + "<endEvent id='writeOff'/>";

        AtomicInteger declines = new AtomicInteger(); // equal answers would be parked as resends
        kit.startOf(Models.definitions("order", attempts))
                .whenSent(
                        INVOICES,
                        request -> oneOf(
                                answer(PAID),
                                answer(PAID),
                                answer(Subscriptions.body("failed", "try " + declines.incrementAndGet()))))
                .requireReached("writeOff")
                .runs(20)
                .check();
    }

    @Test
    void theSearchStopsAtItsFirstFailure_andShortensThatRun() {
        AtomicInteger runs = new AtomicInteger();
        kit.work = execution -> {};
        Interleavings test = kit.startOf(Subscriptions.monthly())
                .beforeEach(runs::incrementAndGet)
                .whenSent(INVOICES, request -> answer(PAID).within(Duration.ofDays(1)))
                .message(BILLING, CANCELLED)
                .after("active")
                .allTimers(6)
                .runs(1000);
        List<Integer> lengths = new ArrayList<>();

        assertThatThrownBy(() -> test.check(run -> {
                    if (!lengths.isEmpty() || run.steps().size() > 10) {
                        lengths.add(run.steps().size());
                        throw new AssertionError("Fails from the first long run on");
                    }
                }))
                .hasMessageContaining(".replay(\"a1 m1\")");
        assertThat(runs).hasValueLessThan(60);
    }
}
