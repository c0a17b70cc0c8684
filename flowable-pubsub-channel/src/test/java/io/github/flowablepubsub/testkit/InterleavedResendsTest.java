package io.github.flowablepubsub.testkit;

import static io.github.flowablepubsub.testkit.InterleavingsLab.COMPLETION;
import static io.github.flowablepubsub.testkit.InterleavingsLab.WAIT;
import static io.github.flowablepubsub.testkit.InterleavingsLab.stories;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.server.Interleavings;
import io.github.flowablepubsub.testdb.TestDatabase;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** The interleavings treat equal messages without a deduplication key as production does. */
@Tag("extended")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class InterleavedResendsTest {
    private static final String SECOND = Models.catchEvent("second");

    private final InterleavingsLab kit = new InterleavingsLab(TestDatabase.H2);

    @AfterAll
    void close() {
        kit.close();
    }

    private static Interleavings twice(String topic, Interleavings test) {
        return test.message(topic, COMPLETION).message(topic, COMPLETION).runs(4);
    }

    private static String pause(String duration) {
        return "<intermediateCatchEvent id=\"gap\"><timerEventDefinition><timeDuration>" + duration
                + "</timeDuration></timerEventDefinition></intermediateCatchEvent>";
    }

    @Test
    void aResendThatNobodyWaitsForIsNoLeftover() {
        assertThat(stories(twice("orders", kit.sequence(WAIT))))
                .allMatch(story -> story.contains("waits as a suspected resend"));
    }

    @Test
    void aDifferentMessageThatNobodyWaitsForIsALeftover() {
        Interleavings test =
                kit.sequence(WAIT).message("orders", COMPLETION).message("orders", Models.completion("4711", 2));

        assertThatThrownBy(test::check).hasMessageContaining("is left over");
    }

    @Test
    void aResendIsDiscardedWhenItsTimeToLiveEnds() {
        Interleavings test =
                twice("orders", kit.sequence(WAIT, pause("P30D"))).allTimers(1).replay("a1 m1 m2 gap");

        assertThat(stories(test)).singleElement().asString().contains("is discarded as a suspected resend");
    }

    @Test
    void aResendThatWouldBeBookedFailsTheRun_andEachPieceOfAdviceMakesItPass() {
        assertThatThrownBy(twice("orders", kit.sequence(WAIT, SECOND))::check)
                .hasMessageContainingAll("parked as DUPLICATE_CONFLICT", "name a policy.deduplication.key", "none");

        kit.lab.channel("keyed", "{\"deduplication\": {\"key\": \"content\"}}");
        twice("keyed", kit.sequence(WAIT, SECOND)).allowWaiting("second").check(run -> assertBooked(run, 1));
        kit.lab.channel("keyless", "{\"deduplication\": {\"key\": \"none\"}}");
        twice("keyless", kit.sequence(WAIT, SECOND)).check(run -> assertBooked(run, 2));
    }

    @Test
    void theTenMinutesAreThoseOfTheRunsClock() {
        assertThatThrownBy(equalPaymentsAfter("PT9M")::check).hasMessageContaining("parked as DUPLICATE_CONFLICT");
        equalPaymentsAfter("PT11M").check(run -> assertBooked(run, 2));
    }

    private Interleavings equalPaymentsAfter(String gap) {
        return twice("orders", kit.sequence(WAIT, pause(gap), SECOND))
                .after("second")
                .allTimers(1);
    }

    private static void assertBooked(Interleavings.Run run, int payments) {
        assertThat(run.delivered("orderCompleted")).hasSize(payments);
    }
}
