package io.github.flowablepubsub.delivery;

import com.google.common.collect.Comparators;
import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.channel.ChannelPolicy;
import io.github.flowablepubsub.channel.ChannelPolicy.OnLeftover;
import io.github.flowablepubsub.channel.ChannelPolicy.OnNoMatch;
import io.github.flowablepubsub.channel.ChannelPolicy.RetryPolicy;
import io.github.flowablepubsub.channel.ChannelPolicy.TimeToLive;
import io.github.flowablepubsub.delivery.correlation.EndedInstances.Finding;
import io.github.flowablepubsub.delivery.correlation.EndedInstances.Late;
import io.github.flowablepubsub.delivery.correlation.Outcome;
import io.github.flowablepubsub.delivery.correlation.Outcome.Detail;
import io.github.flowablepubsub.delivery.correlation.Outcome.Undelivered;
import io.github.flowablepubsub.inbox.ErrorText;
import io.github.flowablepubsub.inbox.FilterVerdict;
import io.github.flowablepubsub.inbox.Reason;
import io.github.flowablepubsub.store.InboxRow;
import io.github.flowablepubsub.store.MatchKeys;
import io.github.flowablepubsub.store.OlderMessage;
import io.github.flowablepubsub.store.RowChange;
import io.github.flowablepubsub.store.RowChange.WaitTimes;
import io.github.flowablepubsub.store.Suspicion;
import io.github.flowablepubsub.support.Backoff;
import io.github.flowablepubsub.support.DurationText;
import io.github.flowablepubsub.support.Texts;
import java.time.Duration;
import java.time.OffsetDateTime;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Maps the outcome of a delivery attempt to an update of the message's inbox row, according to the channel's policy.
 * Has no side effects.
 */
@Internal
public final class Decision {

    /**
     * The longest time between two delivery attempts of a message whose receiver is not ready: a suspended instance, a
     * send task that has not sent its request yet, or a unique start whose previous instance still runs.
     */
    static final Duration POLL_INTERVAL = Duration.ofHours(1);

    /**
     * How often a waiting resend asks whether its original was discarded, so that it must take its place. Once retention
     * has removed that row, nothing tells it from a delivered one.
     */
    private static final Duration RESEND_POLL = Duration.ofDays(1);

    /** How often a yielding message asks again if nothing will wake it. */
    private static final Backoff YIELD_POLL = new Backoff(Duration.ofMillis(200), 1.5, Duration.ofSeconds(5));

    /** The same if an older row will wake it. That row may be changed by SQL, or its wait may end. */
    private static final Backoff YIELD_SAFETY_NET = Backoff.doubling(Duration.ofSeconds(2), Duration.ofMinutes(1));

    /** How soon a yielding message asks again if the older row is just being changed. */
    static final Duration YIELD_RACE = Duration.ofMillis(50);

    private Decision() {}

    /**
     * The inputs of a decision apart from the outcome and the policy.
     *
     * @param jitter a random number from 0 to 1 that spreads retries
     * @param diagnosis explains why the message has no receiver; called only when its time to live has ended
     * @param backoffRestart when a delivery last restarted the backoff of the lane's polled messages; called only for a
     *     polled message that has waited before
     * @param copyOf the row of which the message is a suspected resend; null for any other message
     * @param endedInstance names the ended instance that makes the message a leftover; called only when its alert is due,
     *     or its time to live has ended
     */
    public record Facts(
            InboxRow row,
            OffsetDateTime expiresAt,
            TimeToLive timeToLive,
            double jitter,
            Supplier<String> diagnosis,
            Supplier<OffsetDateTime> backoffRestart,
            @Nullable Long copyOf,
            Supplier<Optional<Finding>> endedInstance) {

        OffsetDateTime now() {
            return row.now();
        }
    }

    /** Returns the update of the message's inbox row for the outcome of a delivery attempt. */
    public static RowChange decide(Outcome outcome, Facts facts, ChannelPolicy policy) {
        if (outcome instanceof Outcome.Delivered delivered) {
            return RowChange.delivered(delivered.receivers());
        } else if (outcome instanceof Undelivered undelivered) {
            return decide(undelivered, facts, policy);
        }
        throw new IllegalArgumentException("A message that is not next keeps its row as it is");
    }

    private static RowChange decide(Undelivered outcome, Facts facts, ChannelPolicy policy) {
        Reason reason = outcome.reason();
        return switch (reason) {
            case UNIQUE_INSTANCE_EXISTS -> RowChange.done(reason);
            case FILTERED -> RowChange.discarded(reason, FilterVerdict.error(null)); // dropped by an application bean
            case NO_MATCH, NO_EVENT_DEFINITION ->
                outcome.detail() == Detail.RECEIVER_PENDING
                        ? waitForReceiver(outcome, facts, policy)
                        : waitOrExpire(outcome, reason, facts, policy);
            case LEFTOVER -> leftover(outcome.error(), facts, policy);
            case YIELDING -> giveWay(outcome, facts);
            case SUSPENDED -> waitForReceiver(outcome, facts, policy);
            case AMBIGUOUS,
                    DUPLICATE_CONFLICT,
                    SUBSCRIPTION_GONE,
                    UNREADABLE,
                    NO_CORRELATION_VALUE,
                    UNKNOWN_FIELD,
                    MISSING_FIELD,
                    ERASES_VARIABLE,
                    MISSING_CORRELATION -> RowChange.parked(reason, outcome.error());
            case PROCESS_FAILED ->
                outcome.detail() == Detail.PERMANENT
                        ? RowChange.parked(
                                reason, outcome.error().withPrefix("Not retried, because the failure is permanent: "))
                        : processFailed(facts, policy.retry(), outcome.error());
            case IN_WORK ->
                facts.row().consecutiveFailures() == 0 // retry once: the message may not have caused the crash
                        ? retry(facts, policy.retry(), Reason.PROCESS_FAILED, facts.now(), outcome.error())
                        : processFailed(facts, policy.retry(), outcome.error());
            case INFRASTRUCTURE_FAILED ->
                retry(facts, policy.retry(), reason, facts.row().failingSince(), outcome.error())
                        .withWaitTimes(facts.row().buffered());
            default -> throw new IllegalStateException("No delivery ends as " + reason);
        };
    }

    /**
     * The row stays open, so that it keeps its place in its lane and holds its timers. It does not begin to wait as a
     * buffered message does.
     */
    private static RowChange giveWay(Undelivered outcome, Facts facts) {
        InboxRow row = facts.row();
        OlderMessage older = outcome.yieldsTo();
        Duration delay = (older == null ? YIELD_POLL : YIELD_SAFETY_NET)
                .delayAfter(Duration.between(row.receivedAt(), facts.now()));
        RowChange change = RowChange.open(
                        Reason.YIELDING, facts.now().plus(withJitter(delay, facts.jitter())), null, outcome.error())
                .failingSince(row.failingSince())
                .withWaitTimes(row.buffered());
        return older == null ? change : change.yieldingTo(older.row());
    }

    private static RowChange waitOrExpire(Undelivered outcome, Reason reason, Facts facts, ChannelPolicy policy) {
        OffsetDateTime expires = facts.expiresAt();
        MatchKeys awaited = outcome.awaited();
        boolean hasExpired = (awaited == null && outcome.detail() != Detail.POLLED) || !expires.isAfter(facts.now());
        boolean mayBeLate =
                reason == Reason.NO_MATCH && facts.copyOf() == null && (hasExpired || isDueForAlert(facts, policy));
        Finding ended = mayBeLate ? facts.endedInstance().get().orElse(null) : null;
        if (ended != null && (hasExpired || ended.late() == Late.YES)) {
            return leftover(
                    ErrorText.of(ended.text() + ". No running instance is known to have its key"), facts, policy);
        } else if (hasExpired) {
            return expired(outcome, reason, facts, policy);
        }
        OffsetDateTime next = expires;
        if (awaited == null) {
            next = Comparators.min(nextOffer(facts, policy.retry()), expires);
        } else if (awaited.configurations().contains(MatchKeys.ANY_INSTANCE)) {
            // The message waits for an instance to end. That wake-up can be lost, as when a node stops.
            next = Comparators.min(nextPoll(facts), expires);
        }
        ErrorText error = outcome.error().withSuffix(note(facts));
        RowChange change = RowChange.waiting(reason, next, expires, error);
        return withAlert(change, next, facts, alarmAfter(policy)).awaiting(awaited);
    }

    /**
     * Adds an alert to the change if the message has waited too long and has not raised an alert yet. If the alert is
     * not yet due, schedules the next delivery attempt no later than the alert's due time. A suspected resend raises none.
     *
     * @param after how long the message may wait before the alert; null for no alert
     */
    private static RowChange withAlert(RowChange change, OffsetDateTime next, Facts facts, @Nullable Duration after) {
        WaitTimes running = facts.row().waiting();
        WaitTimes waiting = running == null ? new WaitTimes(facts.now(), null) : running;
        if (facts.copyOf() != null) {
            return change.withNextAttempt(Comparators.min(next, facts.now().plus(RESEND_POLL)))
                    .withWaitTimes(waiting);
        } else if (after == null || waiting.alarmedAt() != null) {
            return change.withWaitTimes(waiting);
        }
        OffsetDateTime at = waiting.since().plus(after);
        if (!at.isAfter(facts.now())) {
            return change.withWaitTimes(new WaitTimes(waiting.since(), facts.now()))
                    .raisingAlert();
        }
        return change.withNextAttempt(at.isBefore(next) ? at : next).withWaitTimes(waiting);
    }

    /** The time behind an older message counts, or a queue of late messages would take an hour each. */
    private static boolean isDueForAlert(Facts facts, ChannelPolicy policy) {
        WaitTimes buffered = facts.row().buffered();
        Duration after = alarmAfter(policy);
        return buffered != null
                && after != null
                && buffered.alarmedAt() == null
                && !buffered.since().plus(after).isAfter(facts.now());
    }

    private static RowChange leftover(ErrorText why, Facts facts, ChannelPolicy policy) {
        if (policy.parking().onLeftover() == OnLeftover.DISCARD) {
            return RowChange.discarded(Reason.LEFTOVER, why);
        }
        return RowChange.parked(
                Reason.LEFTOVER,
                why.withSuffix(". If all messages of event "
                        + Texts.printable(facts.row().eventKey())
                        + " are meant for the next instance, set policy.parking.onLeftover to deliver for that event"));
    }

    private static @Nullable Duration alarmAfter(ChannelPolicy policy) {
        Duration after = policy.buffer().alarmAfter();
        return after.isZero() ? null : after;
    }

    /**
     * Lets a message wait without expiring, because its receiver exists but is suspended, or is a send task that has
     * not sent its request yet. The message is retried at least once an hour, in case the receiver changes without
     * waking it.
     */
    private static RowChange waitForReceiver(Undelivered outcome, Facts facts, ChannelPolicy policy) {
        OffsetDateTime next = nextPoll(facts);
        RowChange change = RowChange.waiting(outcome.reason(), next, null, outcome.error());
        Duration alarmAfter = outcome.detail() == Detail.HOLDS_UP_OTHERS ? Duration.ZERO : alarmAfter(policy);
        return withAlert(change, next, facts, alarmAfter).awaiting(outcome.awaited());
    }

    private static OffsetDateTime nextPoll(Facts facts) {
        return facts.now().plus(withJitter(POLL_INTERVAL, facts.jitter()));
    }

    /**
     * Returns when a polled message is offered again. The delay grows with the time that the message has waited since
     * the last delivery in its lane. Its attempts would not do, because failures and other messages cause them too.
     */
    private static OffsetDateTime nextOffer(Facts facts, RetryPolicy retry) {
        WaitTimes waiting = facts.row().waiting();
        OffsetDateTime since = waiting == null
                ? facts.now()
                : Comparators.max(waiting.since(), facts.backoffRestart().get());
        Duration delay = backoffOf(retry).delayAfter(Duration.between(since, facts.now()));
        return facts.now().plus(withJitter(delay, facts.jitter()));
    }

    private static String note(Facts facts) {
        String note = facts.timeToLive().note();
        return note == null ? "" : "; " + note;
    }

    private static RowChange processFailed(Facts facts, RetryPolicy retry, ErrorText error) {
        OffsetDateTime since = Objects.requireNonNullElse(facts.row().failingSince(), facts.now());
        if (!since.plus(retry.giveUpAfter()).isAfter(facts.now())) {
            String prefix =
                    "Given up after " + DurationText.of(retry.giveUpAfter()) + ", failing since " + since + ": ";
            return RowChange.parked(Reason.PROCESS_FAILED, error.withPrefix(prefix))
                    .failingSince(since);
        }
        return retry(facts, retry, Reason.PROCESS_FAILED, since, error);
    }

    private static RowChange retry(
            Facts facts, RetryPolicy retry, Reason reason, @Nullable OffsetDateTime since, ErrorText error) {
        OffsetDateTime next = facts.now().plus(backOff(retry, facts.row().consecutiveFailures(), facts.jitter()));
        return RowChange.open(reason, next, facts.expiresAt(), error).failingSince(since);
    }

    /**
     * Returns the capped exponential backoff. Jitter shortens the delay by up to half, so that messages that failed
     * together are not retried together.
     */
    static Duration backOff(RetryPolicy retry, int failures, double jitter) {
        return withJitter(backoffOf(retry).delay(failures), jitter);
    }

    private static Backoff backoffOf(RetryPolicy retry) {
        return new Backoff(retry.initialDelay(), retry.multiplier(), retry.maxDelay());
    }

    private static Duration withJitter(Duration delay, double jitter) {
        double millis = (double) delay.toMillis();
        return Duration.ofMillis((long) (millis / 2 + millis / 2 * jitter));
    }

    /** Parks or discards a message that found no receiver within its time to live. */
    private static RowChange expired(Undelivered outcome, Reason reason, Facts facts, ChannelPolicy policy) {
        Long original = facts.copyOf();
        if (original != null) {
            return RowChange.discarded(null, ErrorText.of(Suspicion.resendOf(original) + ", and nobody waited for it"));
        }
        ErrorText error = outcome.error()
                .withSuffix("; its time to live of "
                        + DurationText.of(facts.timeToLive().duration()) + " ended at " + facts.expiresAt()
                        + note(facts)
                        + (reason == Reason.NO_MATCH ? ". " + facts.diagnosis().get() : ""));
        OnNoMatch action = reason == Reason.NO_MATCH
                ? policy.parking().onNoMatch()
                : policy.parking().onUnknownEvent();
        return action == OnNoMatch.DISCARD ? RowChange.discarded(reason, error) : RowChange.parked(reason, error);
    }
}
