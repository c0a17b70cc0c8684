package io.github.flowablepubsub.testkit;

import static io.github.flowablepubsub.lab.Models.flow;
import static io.github.flowablepubsub.testkit.InterleavingsLab.step;
import static io.github.flowablepubsub.testkit.InterleavingsLab.stories;
import static io.github.flowablepubsub.testkit.Subscriptions.BILLING;
import static io.github.flowablepubsub.testkit.Subscriptions.CANCELLED;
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

import io.github.flowablepubsub.lab.Manual;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.server.Interleavings;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Date;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** Tests that the interleavings give an instance its messages and timers by publish time and due date. */
@Tag("extended")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class InterleavedPublishTimesTest {

    private static final String DEADLINE = timeout("deadline", "wait", "P14D");

    private final InterleavingsLab kit = Subscriptions.deployTo(new InterleavingsLab(TestDatabase.H2));
    private final List<String> calls = new CopyOnWriteArrayList<>();

    InterleavedPublishTimesTest() {
        kit.lab.channel("loop", "{}", "{\"fixedValue\": \"paid\"}");
        kit.lab.node.deployEvents(
                Map.of("out.channel", Models.outbound("loop", "{}").replace("\"key\": \"loop\"", "\"key\": \"out\"")));
    }

    @BeforeEach
    void recordCalls() {
        kit.work = execution -> calls.add(execution.getCurrentActivityId());
    }

    @AfterAll
    void close() {
        kit.close();
    }

    @Test
    void aDeadlineThatIsComputedFromTheServersClockFollowsTheRun() {
        String deadline = "<boundaryEvent id='deadline' attachedToRef='wait'><timerEventDefinition>"
                + "<timeDate>${due}</timeDate></timerEventDefinition></boundaryEvent>";
        Interleavings test = kit.startOf(model(
                        deadline, pause("month", "P30D"), step("compute"), invoice("send"), await("wait", "paid")))
                .whenSent(INVOICES, request -> answer(PAID).within(Duration.ofDays(2)))
                .allTimers(2)
                .runs(4);
        Consumer<Clock> computeFrom = clock -> kit.work = execution ->
                execution.setVariable("due", Date.from(clock.instant().plus(Duration.ofDays(14))));

        computeFrom.accept(Clock.systemUTC());
        assertThatThrownBy(test::check).hasMessageStartingWith("A message paid is left over.");

        computeFrom.accept(kit.lab.server.clock());
        test.check(run -> assertThat(run.delivered("paid")).hasSize(1));
        assertThat(kit.lab.server.clock().instant()).isBeforeOrEqualTo(Instant.now());
    }

    @Test
    void aCancellationYieldsToAPaymentThatWasSentEarlierOnAnotherChannel() {
        Interleavings test = kit.startOf(model(
                        interruption("cancel", "wait", "cancelled"),
                        Models.sendTask("send", "paid", "out", ""),
                        await("wait", "paid")))
                .message(BILLING, CANCELLED)
                .after("wait")
                .allowLeftover("cancelled")
                .allowUndelivered("cancelled");

        test.check(run -> assertThat(run.delivered("paid")).hasSize(1));

        assertThatThrownBy(() -> test.replay("a1 send/send m1")
                        .check(run -> assertThat(run.delivered("paid")).isEmpty()))
                .hasMessageContainingAll(
                        "arrives, and yields to message s1 (paid), which was published earlier.",
                        "Message s1 (paid) is delivered to wait.",
                        "  s1 (paid): step 2, at the start\n  m1 (cancelled): step 3, at the start\n");
    }

    @Test
    void noMessageYieldsToAChannelThatHasJustConnected() {
        Interleavings test = kit.startOf(model(interruption("cancel", "wait", "cancelled"), await("wait", "paid")))
                .message(BILLING, PAID)
                .replay("a1 m1");
        Subscriptions.channel(kit, "connecting", "{}");

        assertThat(stories(test)).singleElement().asString().endsWith("arrives, and is delivered to wait.");
    }

    @Test
    void aPaymentAtTheLastMomentHoldsItsTimer() {
        payment(DEADLINE).replay("a1 m1<<deadline").check(run -> {
            assertThat(calls).containsExactly("book");
            assertThat(run.steps()).last().asString().contains("Timer deadline is due, but is held");
        });
    }

    @Test
    void aLaterPaymentYieldsToItsTimer_soTheTwoNeverRace() {
        payment(DEADLINE).replay("a1 deadline<<m1").check(run -> assertThat(calls)
                .isEmpty());

        assertThat(stories(payment(DEADLINE).runs(20)))
                .anyMatch(story -> story.contains("Timer deadline is due, but is held"))
                .anyMatch(story -> story.contains("yields to a timer that was due before it was published"))
                .noneMatch(story -> story.contains("rolled back"));
    }

    @Test
    void aBufferedPaymentYieldsToADeadlineThatHadPassedWhenItWasPublished() {
        String passed = "<boundaryEvent id='deadline' attachedToRef='wait'><timerEventDefinition>"
                + "<timeDate>2020-01-01T00:00:00Z</timeDate></timerEventDefinition></boundaryEvent>";

        payment(passed).replay("m1 a1").check(run -> assertThat(run.messages())
                .extracting(Interleavings.Message::state)
                .containsExactly("WAITING"));
    }

    @Test
    void aReminderStillRacesAPayment() {
        String reminder = DEADLINE.replace("attachedToRef", "cancelActivity='false' attachedToRef")
                + step("remind")
                + flow("deadline", "remind");

        payment(reminder).replay("a1 m1<<deadline").check(run -> assertThat(calls)
                .startsWith("book", "remind"));
    }

    @Test
    void noMessageYieldsToATimerThatTheTestDoesNotFire() {
        String month = DEADLINE.replace("attachedToRef", "cancelActivity='false' attachedToRef")
                .replace("P14D", "P30D")
                .replace("deadline", "month");

        kit.startOf(model(DEADLINE + month, await("wait", "paid")))
                .message(BILLING, PAID)
                .timer("month")
                .replay("a1 month m1")
                .check(run -> assertThat(run.delivered("paid")).hasSize(1));
    }

    @Test
    void theReportHasThePublishTimesOnlyIfTheyMatter() {
        Consumer<Interleavings.Run> unpaid = run -> assertThat(calls).isEmpty();

        assertThatThrownBy(() -> payment(DEADLINE).replay("a1 m1<<deadline").check(unpaid))
                .hasMessageContaining(Manual.block("docs/interleavings.md", "text: publish times"));
        assertThatThrownBy(() -> payment(DEADLINE).replay("a1 m1").check(unpaid))
                .hasMessageStartingWith("Your check has failed.")
                .hasMessageNotContaining("publish time");
    }

    private Interleavings payment(String timer) {
        return kit.startOf(model(timer, await("wait", "paid"), step("book")))
                .beforeEach(calls::clear)
                .message(BILLING, PAID)
                .timer("deadline")
                .allowLeftover("paid");
    }
}
