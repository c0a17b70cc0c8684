package io.github.flowablepubsub.testkit;

import static io.github.flowablepubsub.server.Answer.nothing;
import static io.github.flowablepubsub.server.Answer.oneOf;
import static io.github.flowablepubsub.testkit.InterleavingsLab.job;
import static io.github.flowablepubsub.testkit.InterleavingsLab.step;
import static io.github.flowablepubsub.testkit.Subscriptions.BILLING;
import static io.github.flowablepubsub.testkit.Subscriptions.CANCELLED;
import static io.github.flowablepubsub.testkit.Subscriptions.INVOICES;
import static io.github.flowablepubsub.testkit.Subscriptions.PAID;
import static io.github.flowablepubsub.testkit.Subscriptions.answer;
import static io.github.flowablepubsub.testkit.Subscriptions.await;
import static io.github.flowablepubsub.testkit.Subscriptions.interruption;
import static io.github.flowablepubsub.testkit.Subscriptions.invoice;
import static io.github.flowablepubsub.testkit.Subscriptions.model;
import static io.github.flowablepubsub.testkit.Subscriptions.timeout;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.github.flowablepubsub.server.Interleavings;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** Tests that four mistakes of a subscription business each fail for their own reason, with 18 of 20 seeds. */
@Tag("extended")
@Tag("slow")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class FalsePassesTest {

    private static final ThreadLocal<String> REQUEST = new InheritableThreadLocal<>();

    private final InterleavingsLab kit = Subscriptions.deployTo(new InterleavingsLab(TestDatabase.H2));
    private final List<String> calls = new CopyOnWriteArrayList<>();

    @BeforeEach
    void recordCalls() {
        kit.work = execution -> calls.add(execution.getCurrentActivityId());
    }

    @AfterAll
    void close() {
        kit.close();
    }

    /** A timer that ends the payment's wait would be held. A reminder is not. */
    @Test
    void aSynchronousBookingRacesATimer() {
        String reminder =
                timeout("reminder", "wait", "P14D").replace("attachedToRef", "cancelActivity='false' attachedToRef");
        Interleavings test = kit.startOf(model(reminder, await("wait", "paid"), step("book")))
                .beforeEach(calls::clear)
                .message(BILLING, PAID)
                .timer("reminder");

        assertFound(
                test,
                run -> assertThat(calls).as("bookings").hasSameSizeAs(run.delivered("paid")),
                "[bookings]",
                "Timer reminder fires.",
                "The delivery loses the race");
    }

    @Test
    void aCancellationEndsTheProcessWhileAnInvoiceIsOpen() {
        Interleavings test = kit.startOf(model(
                        interruption("cancel", "wait", "cancelled"),
                        invoice("send"),
                        await("wait", "paid"),
                        job("book")))
                .whenSent(INVOICES, request -> answer(PAID))
                .message(BILLING, CANCELLED)
                .allowLeftover("cancelled");

        assertFound(test, run -> {}, "A message paid is left over.", "is delivered to cancel");
    }

    @Test
    void aCancellationExpiresDuringDunning() {
        Interleavings test = kit.startOf(Subscriptions.monthly())
                .whenSent(INVOICES, request -> oneOf(answer(PAID), nothing()))
                .message(BILLING, CANCELLED)
                .allTimers(Duration.ofDays(100))
                .allowLeftover("cancelled", "paid");

        assertFound(
                test,
                run -> {},
                "A message cancelled has expired before its instance waited for it.",
                "expires, and is parked");
    }

    @Test
    void anAsynchronousStepReadsTheRequestOfTheTest() {
        kit.work = execution -> calls.add(Objects.requireNonNull(REQUEST.get(), "No request is bound"));
        REQUEST.set("POST /subscriptions");
        try {
            assertFound(kit.sequence(job("audit")), run -> {}, "Job audit keeps failing.", "No request is bound");
        } finally {
            REQUEST.remove();
        }
    }

    private static void assertFound(Interleavings test, Consumer<Interleavings.Run> check, String... reason) {
        Interleavings search = VariantLab.withoutShortening(test.runs(100));
        List<String> reports = LongStream.rangeClosed(1, 20)
                .mapToObj(seed ->
                        String.valueOf(catchThrowable(() -> search.seed(seed).check(check))))
                .toList();

        assertThat(reports)
                .filteredOn(report -> List.of(reason).stream().allMatch(report::contains))
                .as("the reports with the mistake's own reason, of %s", reports)
                .hasSizeGreaterThanOrEqualTo(18);
    }
}
