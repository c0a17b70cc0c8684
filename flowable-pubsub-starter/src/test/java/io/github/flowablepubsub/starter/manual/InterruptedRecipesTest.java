package io.github.flowablepubsub.starter.manual;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.flowablepubsub.engine.RuntimeInternals;
import io.github.flowablepubsub.lab.LogLines;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Stops each waiting model of the manual half-way, and then migrates, cancels, reminds or suspends its instance. The
 * order must end with the right bookings, events and timers, or show the limit that the manual states.
 */
@Tag("extended")
@Tag("slow")
class InterruptedRecipesTest {

    enum Executor {
        /** Has run all jobs when the instance is interrupted, and again before its remaining messages arrive. */
        IDLE,
        /** Leaves the jobs pending. */
        HELD,
        /** Has dead-lettered the jobs. An operator retries them after all messages have arrived. */
        DEAD_LETTERED
    }

    private static RecipeLab order;

    @BeforeAll
    static void start() {
        order = new RecipeLab();
    }

    @AfterAll
    static void stop() {
        order.close();
    }

    static Stream<Arguments> allCells() {
        return Stream.of(WaitingRecipe.values()).flatMap(recipe -> Stream.of(Executor.IDLE, Executor.HELD)
                .map(executor -> Arguments.of(recipe, executor)));
    }

    @ParameterizedTest
    @EnumSource
    void theModelCheckHasNoObjection(WaitingRecipe recipe) {
        order.start(recipe, recipe.model());

        assertThat(RecipeLab.errorsAndHints(order.lab)).isEmpty();
    }

    @ParameterizedTest
    @EnumSource
    void theUnchangedFileRunsToItsEnd(WaitingRecipe recipe) {
        order.start(recipe, recipe.file());

        recipe.firstHalf(order);
        finish(recipe, Executor.IDLE);

        assertCompleted(recipe.bookings, recipe.events);
    }

    @ParameterizedTest
    @EnumSource
    void anOrderIsNeverReportedAsStranded_andLosesNoJob(WaitingRecipe recipe) {
        assertNoAlert(recipe, recipe.file(), recipe::secondHalf);
    }

    /** Cancelling a send-and-receive task does delete its pending send. */
    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "SEND_AND_RECEIVE")
    void aCancelledOrderIsNeverReportedAsStranded_andLosesNoJob(WaitingRecipe recipe) {
        assertNoAlert(recipe, recipe.model(), recipe::cancel);
    }

    private static void assertNoAlert(WaitingRecipe recipe, String bpmn, Consumer<RecipeLab> rest) {
        Runnable notStranded = () -> assertThat(RuntimeInternals.countStranded(order.lab.node.pubsub))
                .isZero();
        order.start(recipe, bpmn);
        try (LogLines log = new LogLines()) {
            recipe.firstHalf(order);
            notStranded.run();
            rest.accept(order);
            order.runJobs(notStranded);
            order.completeUserTasks();
            order.runJobs(notStranded);

            assertThat(log.about("#a-job-was-cancelled")).isEmpty();
        }
        assertThat(order.undelivered()).isZero();
    }

    /** The next three tests have the cells in which a migration does change something. */
    @ParameterizedTest
    @CsvSource(
            textBlock =
                    """
                    # recipe,         executor, timers
                    INSTALMENTS,      IDLE, 1
                    INSTALMENTS,      HELD, 0
                    NON_INTERRUPTING, IDLE, 1
                    GATEWAY,          HELD, 0
                    DEADLINE,         IDLE, 2
                    UNBOOKED_PARCELS, IDLE, 1
                    UNBOOKED_PARCELS, HELD, 1
                    PARCELS,          IDLE, 1
                    PARCELS,          HELD, 1
                    PICKUPS,          IDLE, 1
                    PICKUPS,          HELD, 0
                    LATEST_UPDATE,    IDLE, 1
                    LATEST_UPDATE,    HELD, 0
                    SEQUENCE,         IDLE, 1
                    SEQUENCE,         HELD, 0
                    REFUND,           IDLE, 1
                    REFUND,           HELD, 0
                    PARALLEL,         IDLE, 1
                    REQUEST,          IDLE, 1
                    REQUEST,          HELD, 0
                    REPEATED_REQUEST, IDLE, 2
                    REPEATED_REQUEST, HELD, 0
                    NUMBERED_REQUEST, IDLE, 2
                    NUMBERED_REQUEST, HELD, 0
                    INSTALMENTS,      DEAD_LETTERED, 0
                    PARCELS,          DEAD_LETTERED, 1
                    REQUEST,          DEAD_LETTERED, 0
                    """)
    void aMigrationChangesNothing(WaitingRecipe recipe, Executor executor, int timers) {
        stopHalfWay(recipe, executor);
        Map<String, Instant> dueTimes = order.timers();
        List<String> subscriptions = order.subscriptions();

        order.migrate();

        assertThat(order.timers()).hasSize(timers).isEqualTo(dueTimes);
        assertThat(order.subscriptions()).containsExactlyInAnyOrderElementsOf(subscriptions);
        finish(recipe, executor);
        assertCompleted(recipe.bookings, recipe.events);
    }

    @Test
    void aMigrationMergesTwoPendingBookingsBehindANonInterruptingEvent() {
        stopHalfWay(WaitingRecipe.NON_INTERRUPTING, Executor.HELD);

        order.migrate();

        finish(WaitingRecipe.NON_INTERRUPTING, Executor.HELD);
        assertThat(order.booked()).hasSize(2).contains("c=50").containsAnyOf("a=30", "b=20");
        assertThat(order.hasEnded()).isTrue();
    }

    @Test
    void aMigrationRestartsTheTimerOfAGateway() {
        stopHalfWay(WaitingRecipe.GATEWAY, Executor.IDLE);

        assertThatMigrationRestartsTheReminder();

        finish(WaitingRecipe.GATEWAY, Executor.IDLE);
        assertCompleted(WaitingRecipe.GATEWAY.bookings, "");
    }

    @ParameterizedTest
    @CsvSource({"IDLE, request:1 request:2", "HELD, request:2"})
    void aMigrationStartsASendAndReceiveTaskAgain(Executor executor, String events) {
        stopHalfWay(WaitingRecipe.SEND_AND_RECEIVE, executor);

        assertThatMigrationRestartsTheReminder();

        order.runJobs();
        assertThat(order.eventIds()).doesNotHaveDuplicates();
        assertThatOnlyTheSecondReplyMatches(events);
    }

    @ParameterizedTest
    @CsvSource(
            textBlock =
                    """
                    # recipe,         executor, bookings, events
                    INSTALMENTS,      IDLE, a=30 b=20, ''
                    INSTALMENTS,      HELD, a=30 b=20, ''
                    NON_INTERRUPTING, IDLE, a=30 b=20, ''
                    NON_INTERRUPTING, HELD, a=30 b=20, ''
                    GATEWAY,          IDLE, a=30 b=20, ''
                    GATEWAY,          HELD, a=30 b=20, ''
                    DEADLINE,         IDLE, '',        ''
                    UNBOOKED_PARCELS, IDLE, '',        ''
                    UNBOOKED_PARCELS, HELD, '',        ''
                    PARCELS,          IDLE, a=30 b=20, ''
                    PARCELS,          HELD, a=30 b=20, ''
                    PICKUPS,          IDLE, '',        parcelId:a parcelId:b parcelId:c parcelId:d
                    PICKUPS,          HELD, '',        parcelId:a parcelId:b parcelId:c parcelId:d
                    LATEST_UPDATE,    IDLE, u=2,       ''
                    LATEST_UPDATE,    HELD, u=2,       ''
                    SEQUENCE,         IDLE, u=1,       ''
                    SEQUENCE,         HELD, u=1,       ''
                    PARALLEL,         IDLE, '',        ''
                    REQUEST,          IDLE, '',        invoiceRequested
                    REQUEST,          HELD, '',        invoiceRequested
                    REPEATED_REQUEST, IDLE, '',        invoiceRequested
                    REPEATED_REQUEST, HELD, '',        invoiceRequested
                    NUMBERED_REQUEST, IDLE, '',        request:1&quantity:5
                    NUMBERED_REQUEST, HELD, '',        request:1&quantity:5
                    SEND_AND_RECEIVE, IDLE, '',        request:1
                    INSTALMENTS,      DEAD_LETTERED, a=30 b=20, ''
                    NON_INTERRUPTING, DEAD_LETTERED, a=30 b=20, ''
                    GATEWAY,          DEAD_LETTERED, a=30 b=20, ''
                    PARCELS,          DEAD_LETTERED, a=30 b=20, ''
                    LATEST_UPDATE,    DEAD_LETTERED, u=2,       ''
                    SEQUENCE,         DEAD_LETTERED, u=1,       ''
                    REQUEST,          DEAD_LETTERED, '',        invoiceRequested
                    # A limit: this cancellation interrupts an activity that has a job.
                    SEND_AND_RECEIVE, HELD, '',        ''
                    """)
    void aCancellationEndsTheOrderAfterItsEarlierWork(
            WaitingRecipe recipe, Executor executor, String bookings, String events) {
        stopHalfWay(recipe, executor);

        recipe.cancel(order);
        order.runJobs();
        order.retryDeadLetteredJobs();

        assertThat(order.hasReached("cancelled")).isTrue();
        assertCompleted(bookings, events);
    }

    @ParameterizedTest
    @EnumSource
    void aPaidOrderIsRefundedAfterItsBooking(Executor executor) {
        stopHalfWay(WaitingRecipe.REFUND, executor);

        order.cancelOrder();
        order.runJobs();
        order.retryDeadLetteredJobs();

        assertThat(order.booked()).startsWith("a=30");
        assertCompleted("a=30 refund:a=30", "");
    }

    @Test
    void anUnpaidOrderIsCancelledWithoutARefund() {
        order.start(WaitingRecipe.REFUND, WaitingRecipe.REFUND.file());

        order.cancelOrder();

        assertCompleted("", "");
    }

    @ParameterizedTest
    @CsvSource({"false, false", "true, false", "false, true"})
    void aCancellationOfMigratedParallelBranchesPassesTheJoin(boolean packed, boolean paid) {
        order.start(WaitingRecipe.PARALLEL, WaitingRecipe.PARALLEL.file());
        if (packed) {
            order.completeUserTasks();
        }
        if (paid) {
            order.pay("a", 30);
        }
        order.migrate();

        order.cancelOrder();
        order.runJobs();

        assertThat(order.hasReached("cancelled")).isTrue();
        assertCompleted(paid ? "a=30" : "", "");
    }

    @Test
    void aCancellationAfterTheJoinLeavesADeadLetteredInvoiceAlone() {
        order.start(WaitingRecipe.PARALLEL, WaitingRecipe.PARALLEL.file());
        order.pay("a", 30);
        order.runJobs();
        order.completeUserTasks();
        order.deadLetterJobs();

        order.cancelOrder();
        order.retryDeadLetteredJobs();

        assertEnded("a=30 invoice", "");
        assertThat(order.undelivered()).isOne();
    }

    @ParameterizedTest
    @MethodSource("allCells")
    void aReminderIsSentOnce_andChangesNothingElse(WaitingRecipe recipe, Executor executor) {
        stopHalfWay(recipe, executor);
        if (order.timers().isEmpty()) {
            order.runJobs(); // The reminder's timer starts only when the instance reaches its wait.
        }

        order.fireTimer("remind");

        finish(recipe, executor);
        assertCompleted(recipe.bookings, recipe.events + " text:reminder");
    }

    @ParameterizedTest
    @MethodSource("allCells")
    void aSuspensionOnlyDelaysTheOrder(WaitingRecipe recipe, Executor executor) {
        stopHalfWay(recipe, executor);
        Map<String, Instant> dueTimes = order.timers();
        List<String> booked = order.booked();

        order.suspend();
        order.activate();
        assertThat(order.timers()).containsAllEntriesOf(dueTimes);

        order.suspend();
        recipe.secondHalf(order);
        order.runJobs();
        assertThat(order.booked()).isEqualTo(booked);
        order.activate();

        runToEnd();
        assertCompleted(recipe.bookings, recipe.events);
    }

    @Test
    void aShipmentCanStillBeCancelledAfterAMigrationAndAReminder() {
        stopHalfWay(WaitingRecipe.PARCELS, Executor.IDLE);
        order.migrate();
        order.fireTimer("remind");
        order.runJobs();

        order.cancelShipment();
        order.runJobs();

        assertCompleted("a=30 b=20", "text:reminder");
    }

    @Test
    void aMigratedRequestIsRepeatedUnderTheNextNumber_andALateReplyMatchesNothing() {
        stopHalfWay(WaitingRecipe.NUMBERED_REQUEST, Executor.IDLE);
        order.migrate();

        order.fireTimer("noReply");
        order.completeUserTasks();
        order.runJobs();
        order.replyWithQuote(1, 100);
        order.replyWithQuote(2, 90);

        assertEnded("", "request:1&quantity:5 request:2&quantity:5");
        assertThat(order.variable("price")).isEqualTo(90L);
        assertThat(order.undelivered()).isOne();
    }

    @Test
    void aRequestToASilentPartnerBecomesOverdue_andStillTakesItsReply() {
        order.start(WaitingRecipe.REQUEST, WaitingRecipe.REQUEST.file());
        order.runJobs();
        assertThat(order.isOverdue()).isFalse();

        order.ageWaits(Duration.ofHours(25));

        assertThat(order.isOverdue()).isTrue();
        order.replyWithInvoice();
        assertCompleted("", "invoiceRequested");
        assertThat(order.variable("invoiceNumber")).isEqualTo("I-1");
    }

    @Test
    void aTimerThatRenewsAWaitRestartsExpectWithin_soOnlyTheLastWaitBecomesOverdue() {
        order.start(WaitingRecipe.REPEATED_REQUEST, WaitingRecipe.REPEATED_REQUEST.file());
        order.runJobs();
        for (int request = 1; request <= 2; request++) {
            order.ageWaits(Duration.ofHours(20));
            assertThat(order.isOverdue()).isFalse();
            order.fireTimer("noReply");
            order.runJobs();
        }
        assertThat(order.timers()).isEmpty();

        order.ageWaits(Duration.ofHours(25));

        assertThat(order.isOverdue()).isTrue();
        order.replyWithInvoice();
        assertCompleted("", "invoiceRequested invoiceRequested invoiceRequested");
    }

    @Test
    void aSlowPartnersFirstReplyAnswersARepeatedRequest_andItsSecondIsDropped() {
        order.start(WaitingRecipe.REPEATED_REQUEST, WaitingRecipe.REPEATED_REQUEST.file());
        order.runJobs();
        order.fireTimer("noReply");

        order.replyWithInvoice();
        order.runJobs();
        assertCompleted("", "invoiceRequested invoiceRequested");
        assertThat(order.repeatIsDropped()).isTrue();
    }

    private static void stopHalfWay(WaitingRecipe recipe, Executor executor) {
        order.start(recipe, recipe.model());
        recipe.firstHalf(order);
        switch (executor) {
            case IDLE -> order.runJobs();
            case DEAD_LETTERED -> order.deadLetterJobs();
            case HELD -> {}
        }
    }

    private static void finish(WaitingRecipe recipe, Executor executor) {
        if (executor == Executor.IDLE) {
            order.runJobs();
        }
        recipe.secondHalf(order);
        runToEnd();
    }

    private static void runToEnd() {
        order.completeUserTasks();
        order.runJobs();
        order.retryDeadLetteredJobs();
        order.completeUserTasks(); // A job may have led to one.
    }

    private static void assertThatMigrationRestartsTheReminder() {
        Instant due = order.timers().get("remind");
        order.migrate();
        assertThat(order.timers().get("remind")).isAfter(due);
    }

    private static void assertThatOnlyTheSecondReplyMatches(String events) {
        order.reply(1);
        assertThat(order.undelivered()).isOne();
        order.reply(2);
        order.runJobs();
        assertEnded("reply=2", events);
    }

    private static void assertCompleted(String bookings, String events) {
        assertEnded(bookings, events);
        assertThat(order.undelivered()).as("undelivered messages").isZero();
    }

    private static void assertEnded(String bookings, String events) {
        assertThat(order.booked()).containsExactlyInAnyOrderElementsOf(words(bookings));
        assertThat(order.sent()).containsExactlyInAnyOrderElementsOf(words(events));
        assertThat(order.timers()).isEmpty();
        assertThat(order.hasEnded()).as("ended").isTrue();
    }

    private static List<String> words(String text) {
        return Stream.of(text.split(" ")).filter(word -> !word.isEmpty()).toList();
    }
}
