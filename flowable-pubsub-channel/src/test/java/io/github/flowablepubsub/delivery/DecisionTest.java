package io.github.flowablepubsub.delivery;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.flowablepubsub.channel.ChannelConfigReader;
import io.github.flowablepubsub.channel.ChannelPolicy;
import io.github.flowablepubsub.channel.ChannelPolicy.RetryPolicy;
import io.github.flowablepubsub.channel.ChannelPolicy.TimeToLive;
import io.github.flowablepubsub.channel.PubSubInboundChannelModel;
import io.github.flowablepubsub.delivery.Decision.Facts;
import io.github.flowablepubsub.delivery.correlation.Outcome;
import io.github.flowablepubsub.inbox.ErrorText;
import io.github.flowablepubsub.inbox.MessageState;
import io.github.flowablepubsub.inbox.Reason;
import io.github.flowablepubsub.store.InboxRow;
import io.github.flowablepubsub.store.MatchKeys;
import io.github.flowablepubsub.store.RowChange;
import io.github.flowablepubsub.store.RowChange.WaitTimes;
import io.github.flowablepubsub.store.Triggered;
import java.time.Duration;
import java.time.OffsetDateTime;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

class DecisionTest {

    private static final OffsetDateTime NOW = OffsetDateTime.parse("2026-12-01T12:00:00Z");
    private static final ChannelPolicy POLICY = policy(Map.of());
    private static final RetryPolicy RETRY = POLICY.retry();
    private static final Outcome.Undelivered NO_MATCH = Outcome.noMatch("event e", new MatchKeys("e", Set.of()));

    /**
     * Returns the policy that results from the given application defaults if the channel file sets no policy options.
     */
    static ChannelPolicy policy(Map<String, ?> applicationDefaults) {
        Map<String, @Nullable Object> file = Map.of(
                "key", "k",
                "channelType", "inbound",
                "type", "pubsub",
                "subscription", "s",
                "eventKeyAttribute", "a");
        return new ChannelConfigReader(text -> text, applicationDefaults)
                .read(new PubSubInboundChannelModel(file))
                .policy();
    }

    private static Facts facts(int attempts, @Nullable OffsetDateTime expiresAt, @Nullable OffsetDateTime failedSince) {
        return facts(attempts, expiresAt, failedSince, new TimeToLive(Duration.ofDays(7), null));
    }

    private static Facts facts(
            int attempts,
            @Nullable OffsetDateTime expiresAt,
            @Nullable OffsetDateTime failedSince,
            TimeToLive timeToLive) {
        OffsetDateTime expires = expiresAt == null ? NOW.plus(timeToLive.duration()) : expiresAt;
        return new Facts(
                row(attempts, NOW, failedSince, null),
                expires,
                timeToLive,
                1,
                () -> "KNOWN",
                () -> NOW,
                null,
                Optional::empty);
    }

    /**
     * Returns an inbox row with the given number of attempts. The attempts failed in the process if {@code failedSince}
     * is set, and otherwise found no receiver.
     */
    static InboxRow row(
            int attempts, OffsetDateTime now, @Nullable OffsetDateTime failedSince, @Nullable WaitTimes waiting) {
        return new InboxRow(
                1L,
                "channel",
                "",
                "key",
                "message",
                "e",
                "key",
                failedSince == null ? Reason.NO_MATCH : Reason.PROCESS_FAILED,
                attempts,
                now,
                now,
                now,
                now,
                failedSince,
                "",
                null,
                "{}",
                null,
                false,
                waiting == null ? null : waiting.since(),
                waiting == null ? null : waiting.alarmedAt(),
                InboxRow.OthersWaiting.NONE,
                null,
                now,
                0L,
                null,
                false,
                null,
                "-",
                InboxRow.Lookalikes.NONE);
    }

    static Stream<Arguments> ends() {
        return Stream.of(
                Arguments.of(new Outcome.Delivered(Triggered.NONE), MessageState.DONE, null),
                Arguments.of(
                        Outcome.undelivered(Reason.UNIQUE_INSTANCE_EXISTS, ErrorText.of("")),
                        MessageState.DONE,
                        Reason.UNIQUE_INSTANCE_EXISTS),
                Arguments.of(
                        Outcome.undelivered(Reason.FILTERED, ErrorText.of("")),
                        MessageState.DISCARDED,
                        Reason.FILTERED),
                Arguments.of(
                        Outcome.undelivered(Reason.AMBIGUOUS, ErrorText.of("two")),
                        MessageState.PARKED,
                        Reason.AMBIGUOUS),
                Arguments.of(
                        Outcome.undelivered(Reason.UNREADABLE, ErrorText.of("bad")),
                        MessageState.PARKED,
                        Reason.UNREADABLE),
                Arguments.of(
                        Outcome.undelivered(Reason.NO_CORRELATION_VALUE, ErrorText.of("a")),
                        MessageState.PARKED,
                        Reason.NO_CORRELATION_VALUE),
                Arguments.of(Outcome.noMatch("event e", null), MessageState.PARKED, Reason.NO_MATCH));
    }

    @ParameterizedTest
    @MethodSource("ends")
    void aFinalOutcomeSetsStateAndReasonWithoutARetry(Outcome outcome, MessageState state, @Nullable Reason reason) {
        RowChange change = Decision.decide(outcome, facts(0, null, null), POLICY);
        assertThat(change.state()).isEqualTo(state);
        assertThat(change.reason()).isEqualTo(reason);
        assertThat(change.expiresAt()).isNull();
        assertThat(change.failedSince()).isNull();
    }

    @Test
    void theErrorSaysWhetherTheEventDefinitionOrTheReceiverIsMissing() {
        Facts facts = facts(1, NOW, null);
        assertThat(Decision.decide(Outcome.noMatch("event e", null), facts, POLICY)
                        .storedError())
                .startsWith("No subscription for event e that matches; its time to live");
        assertThat(Decision.decide(Outcome.unknownEvent("e", ""), facts, POLICY).storedError())
                .startsWith("The event registry has no event definition with key e; its time to live")
                .doesNotContain("KNOWN");
    }

    @Test
    void anUnmatchedMessageWaitsUntilItsTimeToLiveEnds() {
        RowChange change = Decision.decide(NO_MATCH, facts(0, null, null), POLICY);
        assertThat(change)
                .isEqualTo(RowChange.waiting(
                                Reason.NO_MATCH,
                                NOW.plusHours(1),
                                NOW.plusDays(7),
                                ErrorText.of("No subscription for event e that matches"))
                        .withWaitTimes(new WaitTimes(NOW, null))
                        .awaiting(NO_MATCH.awaited()));
    }

    @Test
    void anotherAttemptWithoutAReceiverDoesNotChangeTheMessagesExpiryTime() {
        RowChange change = Decision.decide(NO_MATCH, facts(3, NOW.plusSeconds(1), null), POLICY);
        assertThat(change.state()).isEqualTo(MessageState.WAITING);
        assertThat(change.expiresAt()).isEqualTo(NOW.plusSeconds(1));
    }

    @Test
    void anUnmatchedMessageIsParkedWhenItsTimeToLiveEnds() {
        RowChange change = Decision.decide(NO_MATCH, facts(1, NOW, null), POLICY);
        assertThat(change.state()).isEqualTo(MessageState.PARKED);
        assertThat(change.reason()).isEqualTo(Reason.NO_MATCH);
        assertThat(change.storedError()).contains("7 days");
    }

    @Test
    void anUnmatchedMessageIsParkedImmediatelyIfItsTimeToLiveIsZero() {
        Facts none = facts(0, null, null, new TimeToLive(Duration.ZERO, null));
        assertThat(Decision.decide(NO_MATCH, none, POLICY).state()).isEqualTo(MessageState.PARKED);
    }

    @Test
    void theErrorOfAWaitingOrParkedMessageSaysWhyItsTimeToLiveAttributeWasIgnored() {
        TimeToLive channels = new TimeToLive(Duration.ofDays(1), "its attribute does not count");
        RowChange waits = Decision.decide(NO_MATCH, facts(0, null, null, channels), POLICY);
        assertThat(waits.expiresAt()).isEqualTo(NOW.plusDays(1));
        assertThat(waits.storedError()).endsWith("that matches; its attribute does not count");
        RowChange parked = Decision.decide(Outcome.noMatch("event e", null), facts(1, NOW, null, channels), POLICY);
        assertThat(parked.storedError()).endsWith("; its attribute does not count. KNOWN");
    }

    @Test
    void anUnmatchedMessageIsDiscardedIfThePolicySaysSo() {
        ChannelPolicy policy = policy(Map.of("policy.parking.onNoMatch", "discard"));
        Facts over = facts(1, NOW, null);
        RowChange change = Decision.decide(NO_MATCH, over, policy);
        assertThat(change.state()).isEqualTo(MessageState.DISCARDED);
        assertThat(change.reason()).isEqualTo(Reason.NO_MATCH);
        assertThat(change.storedError()).contains("7 days");
        assertThat(Decision.decide(Outcome.noMatch("event e", null), over, policy)
                        .state())
                .isEqualTo(MessageState.DISCARDED);
        assertThat(Decision.decide(Outcome.unknownEvent("e", ""), over, policy).state())
                .isEqualTo(MessageState.DISCARDED);
        assertThat(Decision.decide(Outcome.unknownEvent("e", ""), over, policy).state())
                .isEqualTo(MessageState.DISCARDED);
        assertThat(Decision.decide(Outcome.undelivered(Reason.AMBIGUOUS, ErrorText.of("two")), over, policy)
                        .state())
                .as("never discarded")
                .isEqualTo(MessageState.PARKED);
    }

    @Test
    void aProcessFailureIsRetriedWithBackoffUntilGiveUpAfter() {
        Outcome failed = Outcome.undelivered(Reason.PROCESS_FAILED, ErrorText.of("boom"));
        RowChange first = Decision.decide(failed, facts(0, null, null), POLICY);
        assertThat(first.state()).isEqualTo(MessageState.OPEN);
        assertThat(first.failedSince()).isEqualTo(NOW);
        assertThat(first.nextAttempt()).isEqualTo(NOW.plusSeconds(1));
        RowChange last = Decision.decide(failed, facts(500, null, NOW.minusDays(1)), POLICY);
        assertThat(last.state()).isEqualTo(MessageState.PARKED);
        assertThat(last.reason()).isEqualTo(Reason.PROCESS_FAILED);
        RowChange repaired = Decision.decide(failed, facts(0, null, NOW.minusDays(1)), POLICY);
        assertThat(repaired.state()).isEqualTo(MessageState.OPEN);
        assertThat(repaired.failedSince()).isEqualTo(NOW);
    }

    /** Even an expired message keeps waiting, because it has found its receiver. */
    @Test
    void aMessageForASuspendedReceiverWaitsWithoutExpiry() {
        Outcome.Undelivered suspended = Outcome.undelivered(
                Reason.SUSPENDED, ErrorText.of("instance 1 is suspended"), new MatchKeys("e", Set.of("c")));
        for (Facts facts : Set.of(facts(0, null, null), facts(9, NOW.minusDays(1), NOW.minusDays(2)))) {
            assertThat(Decision.decide(suspended, facts, POLICY))
                    .isEqualTo(RowChange.waiting(
                                    Reason.SUSPENDED, NOW.plusHours(1), null, ErrorText.of("instance 1 is suspended"))
                            .withWaitTimes(new WaitTimes(NOW, null))
                            .awaiting(suspended.awaited()));
        }
    }

    /**
     * The end of the running instance normally triggers the retry. The hourly retry is a fallback in case the
     * instance's node stops at that moment.
     */
    @Test
    void aMessageThatWaitsForTheRunningInstanceOfAUniqueStartIsRetriedWithinAnHour() {
        Outcome behind = Outcome.noMatch("event e", new MatchKeys("e", Set.of(MatchKeys.ANY_INSTANCE)));
        ChannelPolicy withoutAlarm = policy(Map.of("policy.buffer.alarmAfter", "PT0S"));
        RowChange change = Decision.decide(behind, facts(1, null, null), withoutAlarm);
        assertThat(change.state()).isEqualTo(MessageState.WAITING);
        assertThat(change.nextAttempt()).isEqualTo(NOW.plusHours(1));
    }

    @Test
    void anInfrastructureFailureIsRetriedWithoutLimit() {
        Outcome failed = Outcome.undelivered(Reason.INFRASTRUCTURE_FAILED, ErrorText.of("down"));
        RowChange change = Decision.decide(failed, facts(100_000, NOW.minusDays(9), NOW.minusDays(9)), POLICY);
        assertThat(change.state()).isEqualTo(MessageState.OPEN);
        assertThat(change.nextAttempt()).isEqualTo(NOW.plusMinutes(5));
        assertThat(change.failedSince()).isEqualTo(NOW.minusDays(9));
    }

    @Test
    void backoffGrowsUpToItsCapWithJitter() {
        assertThat(Decision.backOff(RETRY, 3, 1)).isEqualTo(Duration.ofSeconds(8));
        assertThat(Decision.backOff(RETRY, 3, 0)).isEqualTo(Duration.ofSeconds(4));
        assertThat(Decision.backOff(RETRY, Integer.MAX_VALUE, 1)).isEqualTo(Duration.ofMinutes(5));
    }

    @Test
    void thePrefixOfAnErrorIsStoredBeforeItsFrames() {
        ErrorText error = new ErrorText("a.Failure", "secret", "\n\tat a.B.c(B.java:1)", 0);

        RowChange change = Decision.decide(Outcome.failedPermanently(error), facts(0, null, null), POLICY);

        assertThat(change.storedError())
                .isEqualTo("Not retried, because the failure is permanent: Stack trace:\n\tat a.B.c(B.java:1)"
                        + "\nError: a.Failure ‖ secret");
    }

    @Test
    void aLongErrorTextIsTruncatedToFitItsDatabaseColumn() {
        String long3000 = "x".repeat(3000);
        assertThat(Decision.decide(
                                Outcome.undelivered(Reason.AMBIGUOUS, ErrorText.of(long3000)),
                                facts(0, null, null),
                                POLICY)
                        .storedError())
                .hasSize(2000);
    }
}
