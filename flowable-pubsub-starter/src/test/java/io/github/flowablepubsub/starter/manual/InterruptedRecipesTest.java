package io.github.flowablepubsub.starter.manual;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.List;
import java.util.Map;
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
class InterruptedRecipesTest {

    enum Executor {
        /** Has run all jobs when the instance is interrupted, and again before its remaining messages arrive. */
        IDLE,
        /** Leaves the jobs pending. */
        HELD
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
        return Stream.of(WaitingRecipe.values())
                .flatMap(recipe -> Stream.of(Executor.values()).map(executor -> Arguments.of(recipe, executor)));
    }

    @ParameterizedTest
    @EnumSource
    void theModelCheckHasNoObjection(WaitingRecipe recipe) {
        order.start(recipe.model());

        assertThat(RecipeLab.errorsAndHints(order.lab)).isEmpty();
    }

    /** The four cells that are missing here are limits, and have the next three tests. */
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
                    DEADLINE,         HELD, 0
                    PARCELS,          IDLE, 1
                    PARCELS,          HELD, 1
                    BOOKED_PARCELS,   IDLE, 1
                    BOOKED_PARCELS,   HELD, 1
                    LATEST_UPDATE,    IDLE, 1
                    LATEST_UPDATE,    HELD, 0
                    SEQUENCE,         IDLE, 1
                    SEQUENCE,         HELD, 0
                    REQUEST,          IDLE, 2
                    REQUEST,          HELD, 0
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
                    DEADLINE,         HELD, '',        ''
                    PARCELS,          IDLE, '',        ''
                    PARCELS,          HELD, '',        ''
                    BOOKED_PARCELS,   IDLE, a=30 b=20, ''
                    LATEST_UPDATE,    IDLE, u=2,       ''
                    LATEST_UPDATE,    HELD, u=2,       ''
                    SEQUENCE,         IDLE, u=1,       ''
                    SEQUENCE,         HELD, u=1,       ''
                    REQUEST,          IDLE, '',        request:1
                    REQUEST,          HELD, '',        request:1
                    SEND_AND_RECEIVE, IDLE, '',        request:1
                    # Limits: these two cancellations interrupt an activity that has a job.
                    BOOKED_PARCELS,   HELD, '',        ''
                    SEND_AND_RECEIVE, HELD, '',        ''
                    """)
    void aCancellationEndsTheOrderAfterItsEarlierWork(
            WaitingRecipe recipe, Executor executor, String bookings, String events) {
        stopHalfWay(recipe, executor);

        recipe.cancel(order);
        order.runJobs();

        assertThat(order.hasReached("cancelled")).isTrue();
        assertCompleted(bookings, events);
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
        stopHalfWay(WaitingRecipe.BOOKED_PARCELS, Executor.IDLE);
        order.migrate();
        order.fireTimer("remind");
        order.runJobs();

        order.cancelShipment();
        order.runJobs();

        assertCompleted("a=30 b=20", "text:reminder");
    }

    @Test
    void aMigratedRequestIsRepeatedByItsTimerUnderTheNextNumber() {
        stopHalfWay(WaitingRecipe.REQUEST, Executor.IDLE);
        order.migrate();

        order.fireTimer("noReply");
        order.runJobs();

        assertThatOnlyTheSecondReplyMatches("request:1 request:2");
    }

    private static void stopHalfWay(WaitingRecipe recipe, Executor executor) {
        order.start(recipe.model());
        recipe.firstHalf(order);
        if (executor == Executor.IDLE) {
            order.runJobs();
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
