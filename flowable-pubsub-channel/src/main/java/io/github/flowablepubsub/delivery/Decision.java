package io.github.flowablepubsub.delivery;

import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.channel.ChannelPolicy;
import io.github.flowablepubsub.channel.ChannelPolicy.OnNoMatch;
import io.github.flowablepubsub.channel.ChannelPolicy.RetryPolicy;
import io.github.flowablepubsub.channel.ChannelPolicy.TimeToLive;
import io.github.flowablepubsub.correlation.Outcome;
import io.github.flowablepubsub.correlation.Outcome.Undelivered;
import io.github.flowablepubsub.inbox.Reason;
import io.github.flowablepubsub.store.InboxRow;
import io.github.flowablepubsub.store.MatchKeys;
import io.github.flowablepubsub.store.RowChange;
import io.github.flowablepubsub.store.RowChange.WaitTimes;
import io.github.flowablepubsub.support.Texts;
import java.time.Duration;
import java.time.OffsetDateTime;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The pure policy: outcome and facts in, change of the row out. */
@Internal
public final class Decision {

    /** Messages for a suspended receiver, or for a unique instance that runs, are looked up again at least this often. */
    static final Duration LOOK_INTERVAL = Duration.ofHours(1);

    /** Fits the column on every database. */
    private static final int MAX_ERROR = 2000;

    private Decision() {}

    /**
     * What the decision needs to know beside the outcome.
     *
     * @param jitter 0 to 1, spreads retries
     * @param diagnosis says why nobody took the message; asked only when its time to live is over
     */
    public record Facts(
            InboxRow row, OffsetDateTime expiresAt, TimeToLive timeToLive, double jitter, Supplier<String> diagnosis) {

        OffsetDateTime now() {
            return row.now();
        }
    }

    /** Decides what becomes of a row. */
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
            case FILTERED -> RowChange.discarded(reason, null);
            case NO_MATCH, NO_EVENT_DEFINITION ->
                outcome.receiverPending()
                        ? waitForReceiver(outcome, facts, policy)
                        : waitOrExpire(outcome, reason, facts, policy);
            case SUSPENDED -> waitForReceiver(outcome, facts, policy);
            case AMBIGUOUS, UNREADABLE, NO_CORRELATION_VALUE -> park(reason, outcome.detail());
            case PROCESS_FAILED -> processFailed(facts, policy.retry(), outcome.detail());
            case IN_WORK ->
                facts.row().failures() == 0 // not given up at once: its node may have died for another cause
                        ? retry(facts, policy.retry(), Reason.PROCESS_FAILED, facts.now(), outcome.detail())
                        : processFailed(facts, policy.retry(), outcome.detail());
            case INFRASTRUCTURE_FAILED ->
                retry(facts, policy.retry(), reason, facts.row().failingSince(), outcome.detail())
                        .withWaitTimes(facts.row().waiting(), false);
            default -> throw new IllegalStateException("No delivery ends as " + reason);
        };
    }

    private static RowChange waitOrExpire(Undelivered outcome, Reason reason, Facts facts, ChannelPolicy policy) {
        OffsetDateTime expires = facts.expiresAt();
        MatchKeys awaited = outcome.awaited();
        if (awaited == null || !expires.isAfter(facts.now())) {
            return expired(outcome, reason, facts, policy);
        }
        // The end of an instance may wake nobody, for example when its node stops at the same time.
        boolean behindInstance = awaited.configurations().contains(MatchKeys.ANY_INSTANCE);
        OffsetDateTime look = behindInstance && nextLook(facts).isBefore(expires) ? nextLook(facts) : expires;
        String error = text(outcome.detail() + note(facts));
        RowChange change = RowChange.waiting(reason, look, expires, error);
        return alarm(change, look, facts, policy).awaiting(awaited);
    }

    /** Plans a look for the time of the alarm. The first look after that time that finds no receiver raises it. */
    private static RowChange alarm(RowChange change, OffsetDateTime next, Facts facts, ChannelPolicy policy) {
        WaitTimes running = facts.row().waiting();
        WaitTimes waiting = running == null ? new WaitTimes(facts.now(), null) : running;
        Duration after = policy.buffer().alarmAfter();
        OffsetDateTime at = waiting.since().plus(after);
        if (after.isZero() || waiting.alarmedAt() != null) {
            return change.withWaitTimes(waiting, false);
        } else if (!at.isAfter(facts.now())) {
            return change.withWaitTimes(new WaitTimes(waiting.since(), facts.now()), true);
        }
        return change.at(at.isBefore(next) ? at : next).withWaitTimes(waiting, false);
    }

    /**
     * Without a time to live: it has found its receiver, and that is suspended or has yet to send its request. The look
     * about every hour is for changes that wake nobody.
     */
    private static RowChange waitForReceiver(Undelivered outcome, Facts facts, ChannelPolicy policy) {
        OffsetDateTime next = nextLook(facts);
        RowChange change = RowChange.waiting(outcome.reason(), next, null, text(outcome.detail()));
        return alarm(change, next, facts, policy).awaiting(outcome.awaited());
    }

    private static OffsetDateTime nextLook(Facts facts) {
        return facts.now().plus(Duration.ofMillis((long) (LOOK_INTERVAL.toMillis() * (1 + facts.jitter()) / 2)));
    }

    private static String note(Facts facts) {
        String note = facts.timeToLive().note();
        return note == null ? "" : "; " + note;
    }

    private static RowChange processFailed(Facts facts, RetryPolicy retry, String error) {
        OffsetDateTime since = Objects.requireNonNullElse(facts.row().failingSince(), facts.now());
        if (!since.plus(retry.giveUpAfter()).isAfter(facts.now())) {
            String detail = "Given up after " + retry.giveUpAfter() + ", failing since " + since + ": " + error;
            return park(Reason.PROCESS_FAILED, detail).failingSince(since);
        }
        return retry(facts, retry, Reason.PROCESS_FAILED, since, error);
    }

    private static RowChange retry(
            Facts facts, RetryPolicy retry, Reason reason, @Nullable OffsetDateTime since, String error) {
        OffsetDateTime next = facts.now().plus(backOff(retry, facts.row().failures(), facts.jitter()));
        return RowChange.open(reason, next, facts.expiresAt(), text(error)).failingSince(since);
    }

    /** Exponential, capped, spread over the upper half so that rows that failed together do not come back together. */
    static Duration backOff(RetryPolicy retry, int failures, double jitter) {
        double grown = (double) retry.initialDelay().toMillis() * Math.pow(retry.multiplier(), Math.min(failures, 60));
        double capped = Math.min(grown, (double) retry.maxDelay().toMillis());
        return Duration.ofMillis((long) (capped / 2 + capped / 2 * jitter));
    }

    private static RowChange park(Reason reason, String error) {
        return RowChange.parked(reason, text(error));
    }

    /** Nobody took it within its time to live. */
    private static RowChange expired(Undelivered outcome, Reason reason, Facts facts, ChannelPolicy policy) {
        String error = outcome.detail() + "; its time to live of "
                + facts.timeToLive().duration() + " ended at " + facts.expiresAt() + note(facts)
                + (reason == Reason.NO_MATCH ? ". " + facts.diagnosis().get() : "");
        OnNoMatch action = reason == Reason.NO_MATCH
                ? policy.parking().onNoMatch()
                : policy.parking().onUnknownEvent();
        return action == OnNoMatch.DISCARD ? RowChange.discarded(reason, text(error)) : park(reason, error);
    }

    private static String text(String error) {
        return Texts.storable(error, MAX_ERROR);
    }
}
