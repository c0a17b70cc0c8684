package io.github.flowablepubsub.store;

import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.inbox.MessageState;
import io.github.flowablepubsub.inbox.Reason;
import java.time.OffsetDateTime;
import org.jspecify.annotations.Nullable;

/**
 * New values of a row.
 *
 * @param nextAttempt null leaves it as it is
 * @param expiresAt end of its time to live
 * @param error null leaves it as it is
 * @param waiting since when it waits, null when it does so no longer
 * @param alarm the row has waited longer than {@code policy.buffer.alarmAfter}: this change raises the alarm, once
 * @param awaited what it waits for; null when nothing that comes wakes it
 */
@Internal
public record RowChange(
        MessageState state,
        @Nullable Reason reason,
        @Nullable OffsetDateTime nextAttempt,
        @Nullable OffsetDateTime expiresAt,
        @Nullable OffsetDateTime failedSince,
        @Nullable String error,
        @Nullable WaitTimes waiting,
        boolean alarm,
        @Nullable MatchKeys awaited,
        Triggered triggered) {

    /**
     * Since when a row waits. It goes on while the row is looked at in vain, suspended receivers and failures of the
     * infrastructure included; a row that is repaired begins anew.
     *
     * @param since first look-up that could not deliver it
     * @param alarmedAt when it raised the alarm, null while it has not
     */
    public record WaitTimes(OffsetDateTime since, @Nullable OffsetDateTime alarmedAt) {}

    public static RowChange delivered(Triggered receivers) {
        return new RowChange(MessageState.DONE, null, null, null, null, null, null, false, null, receivers);
    }

    /** Finishes a message that needs no delivery. */
    public static RowChange done(@Nullable Reason reason) {
        return of(MessageState.DONE, reason, null, null, null);
    }

    public static RowChange discarded(@Nullable Reason reason, @Nullable String error) {
        return of(MessageState.DISCARDED, reason, null, null, error);
    }

    public static RowChange parked(Reason reason, @Nullable String error) {
        return of(MessageState.PARKED, reason, null, null, error);
    }

    public static RowChange waiting(
            Reason reason,
            @Nullable OffsetDateTime nextAttempt,
            @Nullable OffsetDateTime expiresAt,
            @Nullable String error) {
        return of(MessageState.WAITING, reason, nextAttempt, expiresAt, error);
    }

    public static RowChange open(
            @Nullable Reason reason,
            @Nullable OffsetDateTime nextAttempt,
            @Nullable OffsetDateTime expiresAt,
            @Nullable String error) {
        return of(MessageState.OPEN, reason, nextAttempt, expiresAt, error);
    }

    private static RowChange of(
            MessageState state,
            @Nullable Reason reason,
            @Nullable OffsetDateTime nextAttempt,
            @Nullable OffsetDateTime expiresAt,
            @Nullable String error) {
        return new RowChange(state, reason, nextAttempt, expiresAt, null, error, null, false, null, Triggered.NONE);
    }

    public RowChange failingSince(@Nullable OffsetDateTime time) {
        return new RowChange(state, reason, nextAttempt, expiresAt, time, error, waiting, alarm, awaited, triggered);
    }

    public RowChange at(OffsetDateTime time) {
        return new RowChange(state, reason, time, expiresAt, failedSince, error, waiting, alarm, awaited, triggered);
    }

    public RowChange withWaitTimes(@Nullable WaitTimes since, boolean raised) {
        return new RowChange(
                state, reason, nextAttempt, expiresAt, failedSince, error, since, raised, awaited, triggered);
    }

    /** The same for a row that waits for this. */
    public RowChange awaiting(@Nullable MatchKeys other) {
        return new RowChange(
                state, reason, nextAttempt, expiresAt, failedSince, error, waiting, alarm, other, triggered);
    }
}
