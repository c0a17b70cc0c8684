package io.github.flowablepubsub.store;

import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.inbox.ErrorText;
import io.github.flowablepubsub.inbox.MessageState;
import io.github.flowablepubsub.inbox.Reason;
import io.github.flowablepubsub.support.Texts;
import java.time.OffsetDateTime;
import org.jspecify.annotations.Nullable;

/**
 * The new state and column values of an inbox row.
 *
 * @param nextAttempt when the row is due; null keeps the current value
 * @param expiresAt the end of the message's time to live
 * @param error the error text; null keeps the current value
 * @param waiting when the row began to wait; null if it no longer waits
 * @param raisesAlert whether this change raises the row's one alert for waiting longer than
 *     {@code policy.buffer.alarmAfter}
 * @param awaited the lookup keys by which a new event subscription finds and reopens the row; null if the row waits for
 *     no event subscription
 * @param yieldsTo the older row whose next change wakes this one; see {@link Yields}
 */
@Internal
public record RowChange(
        MessageState state,
        @Nullable Reason reason,
        @Nullable OffsetDateTime nextAttempt,
        @Nullable OffsetDateTime expiresAt,
        @Nullable OffsetDateTime failedSince,
        @Nullable ErrorText error,
        @Nullable WaitTimes waiting,
        boolean raisesAlert,
        @Nullable MatchKeys awaited,
        Triggered triggered,
        @Nullable Long yieldsTo) {

    /** The maximum length of an error text, which fits the column on every database. */
    private static final int MAX_ERROR = 2000;

    /**
     * When a row began to wait and when its long wait raised an alert. Attempts that find no receiver, a suspended
     * receiver or an infrastructure failure keep these times; an operator's repair resets them.
     *
     * @param since the time of the first attempt that could not deliver the message
     * @param alarmedAt null until the alert is raised
     */
    public record WaitTimes(OffsetDateTime since, @Nullable OffsetDateTime alarmedAt) {}

    public static RowChange delivered(Triggered receivers) {
        return new RowChange(
                MessageState.DONE, null, null, null, null, null, null, /* raisesAlert= */ false, null, receivers, null);
    }

    /** Returns the value for {@code LAST_ERROR_}; null keeps the current value. */
    public @Nullable String storedError() {
        return error == null ? null : Texts.storable(error.stored(reason), MAX_ERROR);
    }

    boolean isDelivered() {
        return equals(delivered(triggered));
    }

    /** Returns the change that marks a message {@code DONE} without delivering it. */
    public static RowChange done(@Nullable Reason reason) {
        return of(MessageState.DONE, reason, null, null, null);
    }

    public static RowChange discarded(@Nullable Reason reason, @Nullable ErrorText error) {
        return of(MessageState.DISCARDED, reason, null, null, error);
    }

    public static RowChange parked(Reason reason, @Nullable ErrorText error) {
        return of(MessageState.PARKED, reason, null, null, error);
    }

    public static RowChange waiting(
            Reason reason,
            @Nullable OffsetDateTime nextAttempt,
            @Nullable OffsetDateTime expiresAt,
            @Nullable ErrorText error) {
        return of(MessageState.WAITING, reason, nextAttempt, expiresAt, error);
    }

    public static RowChange open(
            @Nullable Reason reason,
            @Nullable OffsetDateTime nextAttempt,
            @Nullable OffsetDateTime expiresAt,
            @Nullable ErrorText error) {
        return of(MessageState.OPEN, reason, nextAttempt, expiresAt, error);
    }

    private static RowChange of(
            MessageState state,
            @Nullable Reason reason,
            @Nullable OffsetDateTime nextAttempt,
            @Nullable OffsetDateTime expiresAt,
            @Nullable ErrorText error) {
        return new RowChange(
                state,
                reason,
                nextAttempt,
                expiresAt,
                null,
                error,
                null,
                /* raisesAlert= */ false,
                null,
                Triggered.NONE,
                null);
    }

    public RowChange failingSince(@Nullable OffsetDateTime time) {
        return new RowChange(
                state, reason, nextAttempt, expiresAt, time, error, waiting, raisesAlert, awaited, triggered, yieldsTo);
    }

    public RowChange withError(ErrorText text) {
        return new RowChange(
                state,
                reason,
                nextAttempt,
                expiresAt,
                failedSince,
                text,
                waiting,
                raisesAlert,
                awaited,
                triggered,
                yieldsTo);
    }

    public RowChange withNextAttempt(OffsetDateTime time) {
        return new RowChange(
                state, reason, time, expiresAt, failedSince, error, waiting, raisesAlert, awaited, triggered, yieldsTo);
    }

    public RowChange withWaitTimes(@Nullable WaitTimes times) {
        return new RowChange(
                state,
                reason,
                nextAttempt,
                expiresAt,
                failedSince,
                error,
                times,
                raisesAlert,
                awaited,
                triggered,
                yieldsTo);
    }

    public RowChange raisingAlert() {
        return new RowChange(
                state,
                reason,
                nextAttempt,
                expiresAt,
                failedSince,
                error,
                waiting,
                /* raisesAlert= */ true,
                awaited,
                triggered,
                yieldsTo);
    }

    /** Returns a copy with the lookup keys by which a new event subscription finds and reopens the waiting row. */
    public RowChange awaiting(@Nullable MatchKeys other) {
        return new RowChange(
                state,
                reason,
                nextAttempt,
                expiresAt,
                failedSince,
                error,
                waiting,
                raisesAlert,
                other,
                triggered,
                yieldsTo);
    }

    public RowChange yieldingTo(long older) {
        return new RowChange(
                state,
                reason,
                nextAttempt,
                expiresAt,
                failedSince,
                error,
                waiting,
                raisesAlert,
                awaited,
                triggered,
                older);
    }

    /** Returns whether the rows that yield to this row should ask again. */
    public boolean releasesOthers() {
        return state != MessageState.OPEN || reason != Reason.YIELDING;
    }
}
