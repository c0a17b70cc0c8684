package io.github.flowablepubsub.delivery;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.flowablepubsub.channel.ChannelPolicy;
import io.github.flowablepubsub.channel.ChannelPolicy.TimeToLive;
import io.github.flowablepubsub.delivery.Decision.Facts;
import io.github.flowablepubsub.delivery.correlation.Outcome;
import io.github.flowablepubsub.inbox.ErrorText;
import io.github.flowablepubsub.inbox.MessageState;
import io.github.flowablepubsub.inbox.Reason;
import io.github.flowablepubsub.store.MatchKeys;
import io.github.flowablepubsub.store.RowChange;
import io.github.flowablepubsub.store.RowChange.WaitTimes;
import io.github.flowablepubsub.store.Triggered;
import java.time.Duration;
import java.time.OffsetDateTime;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Tests when an alert is raised for a message that has waited longer than {@code policy.buffer.alarmAfter}. */
class AlarmDecisionTest {

    private static final OffsetDateTime NOW = OffsetDateTime.parse("2026-12-01T12:00:00Z");
    private static final OffsetDateTime EXPIRES = NOW.plusDays(3);
    private static final Outcome NO_MATCH = Outcome.noMatch("event e", new MatchKeys("e", Set.of()));
    private static final Outcome UNKNOWN = Outcome.unknownEvent("e", "");
    private static final Outcome SUSPENDED =
            Outcome.undelivered(Reason.SUSPENDED, ErrorText.of("suspended"), new MatchKeys("e", Set.of()));

    private static RowChange decide(Outcome outcome, int attempts, @Nullable WaitTimes waiting, Duration alarmAfter) {
        ChannelPolicy policy = DecisionTest.policy(Map.of("policy.buffer.alarmAfter", alarmAfter));
        TimeToLive timeToLive = new TimeToLive(Duration.ofDays(7), null);
        Facts facts = new Facts(
                DecisionTest.row(attempts, NOW, null, waiting),
                EXPIRES,
                timeToLive,
                1,
                () -> "",
                () -> NOW,
                null,
                Optional::empty);
        return Decision.decide(outcome, facts, policy);
    }

    private static RowChange decide(Outcome outcome, @Nullable WaitTimes waiting) {
        return decide(outcome, 2, waiting, Duration.ofMinutes(10));
    }

    @Test
    void theFirstAttemptWithoutAReceiverSchedulesTheAlertForWaitingTooLong() {
        RowChange change = decide(NO_MATCH, 0, null, Duration.ofMinutes(10));
        assertThat(change.waiting()).isEqualTo(new WaitTimes(NOW, null));
        assertThat(change.raisesAlert()).isFalse();
        assertThat(change.nextAttempt()).isEqualTo(NOW.plusMinutes(10));
        assertThat(change.expiresAt()).isEqualTo(EXPIRES);
    }

    @Test
    void anotherAttemptWithoutAReceiverDoesNotPostponeTheAlertForWaitingTooLong() {
        WaitTimes since = new WaitTimes(NOW.minusMinutes(9), null);
        RowChange change = decide(NO_MATCH, since);
        assertThat(change.waiting()).isEqualTo(since);
        assertThat(change.raisesAlert()).isFalse();
        assertThat(change.nextAttempt()).isEqualTo(NOW.plusMinutes(1));
    }

    @Test
    void theAlertIsRaisedOnceAndTheMessageKeepsWaiting() {
        WaitTimes since = new WaitTimes(NOW.minusMinutes(10), null);
        for (Outcome outcome : Set.of(NO_MATCH, UNKNOWN, SUSPENDED)) {
            RowChange raised = decide(outcome, since);
            assertThat(raised.raisesAlert()).isTrue();
            assertThat(raised.state()).isEqualTo(MessageState.WAITING);
            assertThat(raised.waiting()).isEqualTo(new WaitTimes(since.since(), NOW));
            RowChange after = decide(outcome, new WaitTimes(since.since(), NOW.minusSeconds(1)));
            assertThat(after.raisesAlert()).isFalse();
            assertThat(after.waiting()).isEqualTo(new WaitTimes(since.since(), NOW.minusSeconds(1)));
            assertThat(after.nextAttempt()).isEqualTo(raised.nextAttempt());
        }
        assertThat(decide(NO_MATCH, since).nextAttempt()).isEqualTo(EXPIRES);
    }

    @Test
    void withAlertsDisabledABufferedMessagesNextAttemptIsAtTheEndOfItsTimeToLive() {
        RowChange change = decide(NO_MATCH, 2, new WaitTimes(NOW.minusDays(2), null), Duration.ZERO);
        assertThat(change.raisesAlert()).isFalse();
        assertThat(change.nextAttempt()).isEqualTo(EXPIRES);
    }

    @Test
    void aMessagesWaitingTimeIsResetByADeliveryOrProcessFailureButNotByAnInfrastructureFailure() {
        WaitTimes since = new WaitTimes(NOW.minusMinutes(9), null);
        assertThat(decide(Outcome.undelivered(Reason.INFRASTRUCTURE_FAILED, ErrorText.of("down")), since)
                        .waiting())
                .isEqualTo(since);
        assertThat(decide(Outcome.undelivered(Reason.PROCESS_FAILED, ErrorText.of("boom")), since)
                        .waiting())
                .isNull();
        assertThat(decide(new Outcome.Delivered(Triggered.NONE), since).waiting())
                .isNull();
        assertThat(decide(NO_MATCH, 0, since, Duration.ofMinutes(10)).waiting())
                .as("repaired")
                .isEqualTo(new WaitTimes(NOW, null));
    }
}
