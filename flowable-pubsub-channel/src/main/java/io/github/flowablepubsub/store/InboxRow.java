package io.github.flowablepubsub.store;

import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.inbox.ChannelId;
import io.github.flowablepubsub.inbox.InboxContent;
import io.github.flowablepubsub.inbox.InboxMessage;
import io.github.flowablepubsub.inbox.InboxMessage.Seen;
import io.github.flowablepubsub.inbox.Incoming;
import io.github.flowablepubsub.inbox.Lane;
import io.github.flowablepubsub.inbox.MessageState;
import io.github.flowablepubsub.inbox.Reason;
import io.github.flowablepubsub.store.RowChange.WaitTimes;
import io.github.flowablepubsub.support.Texts;
import java.time.Duration;
import java.time.OffsetDateTime;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * An open row, read for delivery under its lane's lock. The components are in the column order of
 * {@link InboxMapper#oldestOpen}. {@link InboxMessage} documents the columns that the two records share.
 *
 * @param orderKey the key of the row's {@link Lane}, which the plugin derives from {@code policy.order}
 * @param attempts the column {@code ATTEMPTS_}. It counts delivery attempts, but the first failure of a series restarts
 *     the count, and an operator who reopens the row sets the count to {@link #REOPENED}. Use {@link #isNewOrReopened},
 *     {@link #attemptNumber} or {@link #consecutiveFailures}
 * @param orderingKey Pub/Sub's ordering key, as the publisher set it; it is the order key only with
 *     {@code policy.order: orderingKey}
 * @param reason the column {@code REASON_}; null if the column is empty or holds a value that does not apply to an open
 *     row, such as one set by manual SQL
 * @param payload the body as text. Both this and {@code payloadBytes} are null if the body exceeds {@link #SMALL_BODY};
 *     see {@link #incoming}
 * @param hasError whether {@code LAST_ERROR_} is set: the row was attempted before, or stored without its keys
 * @param recheck what each attempt checks before the delivery; null for an ordinary message
 * @param matchKey see {@link KeyedMessage#matchKey}; null if an earlier release stored the row
 * @param successor the id of the lane's next open row if that row has no due time; 0 if that row has a due time; null
 *     if the lane has no other open row
 */
@SuppressWarnings("ArrayRecordComponent") // rows are never compared
@Internal
public record InboxRow(
        Long id,
        String channelKey,
        String channelTenantId,
        String orderKey,
        String messageId,
        @Nullable String eventKey,
        @Nullable String correlationKey,
        @Nullable Reason reason,
        Integer attempts,
        OffsetDateTime publishedAt,
        OffsetDateTime receivedAt,
        @Nullable OffsetDateTime nextAttempt,
        @Nullable OffsetDateTime expiresAt,
        @Nullable OffsetDateTime failedSince,
        @Nullable String payload,
        byte @Nullable [] payloadBytes,
        String attributes,
        @Nullable String orderingKey,
        Boolean cleared,
        @Nullable OffsetDateTime waitingSince,
        @Nullable OffsetDateTime alarmedAt,
        OthersWaiting othersWaiting,
        @Nullable Long successor,
        OffsetDateTime now,
        Long bodyBytes,
        @Nullable String dedupKey,
        Boolean hasError,
        @Nullable Recheck recheck,
        @Nullable String matchKey,
        Lookalikes lookalikes) {

    /** The largest body, in bytes, that is read together with its row. {@code InboxMapper.xml} repeats the number. */
    public static final int SMALL_BODY = 256 * 1024;

    /**
     * The value of {@code ATTEMPTS_} after an operator has retried or edited a message. The documented SQL for a manual
     * retry sets the same value.
     */
    static final int REOPENED = 0;

    /**
     * The order key of the lane through which retried messages without an order key pass. No other lane has it, because
     * keys are stripped of whitespace. Stored format: never change.
     */
    public static final String UNREAD_LANE = " unread";

    /** Whether other rows can cast {@link Suspicion} on a row. */
    public enum Lookalikes {
        NONE,
        /** An equal message was published at most ten minutes before the row, or after it. */
        EQUAL,
        /** An entered message has the row's correlation key, or a suspicion is recorded on the row. */
        LINKED
    }

    /** Whether other rows wait in a row's lane, and whether one of them is an older message of the same event. */
    public enum OthersWaiting {
        NONE,
        SOME,
        OLDER_OF_SAME_EVENT
    }

    /** Whether an older message of the same event waits in this lane. */
    public boolean isBehindSameEvent() {
        return othersWaiting == OthersWaiting.OLDER_OF_SAME_EVENT;
    }

    /** Returns whether the lane has another open row. */
    public boolean hasSuccessor() {
        return successor != null;
    }

    public Lane lane() {
        return new Lane(new ChannelId(channelKey, channelTenantId), orderKey);
    }

    public Seen seen() {
        return new Seen(id, MessageState.OPEN, attempts, nextAttempt);
    }

    /**
     * Returns whether the row has had no delivery attempt since it was stored, or since an operator reopened it. The
     * row's time to live, alert timer and retries then start afresh, whatever the other columns still hold.
     */
    public boolean isNewOrReopened() {
        return attempts == REOPENED;
    }

    /** Returns whether the row must pass the {@link CopyRule} before it is delivered. */
    public boolean searchesCopies() {
        return recheck != null && recheck.searchesCopies();
    }

    /** Returns the number of the current delivery attempt, starting at 1. Yielding is no attempt. */
    public int attemptNumber() {
        boolean hasOnlyYielded =
                reason == Reason.YIELDING && attempts == 1 && waitingSince == null && failedSince == null;
        return hasOnlyYielded ? 1 : attempts + 1;
    }

    /**
     * Returns the value to store in {@code ATTEMPTS_} after the current delivery attempt: the number of consecutive
     * failures if the attempt failed, and otherwise the previous value plus one.
     */
    int attemptsAfter(RowChange change) {
        if (change.reason() == Reason.YIELDING) {
            return Math.max(attempts, 1); // nothing was attempted, but zero would mean that an operator has reopened it
        }
        boolean failed = change.reason() != null && change.reason().isFailure();
        return failed ? consecutiveFailures() + 1 : attemptNumber();
    }

    /**
     * Returns the number of consecutive failures. The backoff grows with this number. An attempt that found no receiver
     * is not a failure.
     */
    public int consecutiveFailures() {
        boolean failing = reason == Reason.IN_WORK ? failedSince != null : reason != null && reason.isFailure();
        return failing ? attempts : 0;
    }

    public InboxContent content() {
        return new InboxContent(payload, payloadBytes, attributes);
    }

    /** Returns the complete message. A body above {@link #SMALL_BODY} is loaded with a further query. */
    public Incoming incoming(InboxSession session) {
        InboxContent whole = bodyBytes > SMALL_BODY ? session.operators().content(id) : content();
        return Objects.requireNonNull(whole, "The row was deleted").incoming(messageId, orderingKey, publishedAt);
    }

    /**
     * Returns when the message's time to live starts. That is normally the time of receipt. For a new or reopened row
     * that is not held back, it is the time at which the row became due, as after an operator's retry.
     */
    public OffsetDateTime waitsFrom() {
        return !isNewOrReopened() || reason == Reason.HELD_BACK ? receivedAt : dueAt();
    }

    /**
     * Returns when the row is due. A row that waited behind a row in backoff has no stored due time, and is due now.
     */
    public OffsetDateTime dueAt() {
        return Objects.requireNonNullElse(nextAttempt, now);
    }

    /**
     * Returns whether the row may have been {@code WAITING} before. If so, it may still have {@code MatchKeys} to
     * delete, and later messages may be held back behind it.
     */
    public boolean mayHaveWaited() {
        return !isNewOrReopened() || waitingSince != null || reason != null;
    }

    /** Returns whether the correlation key has several values, so that the row has {@link KeyedMessage#partKeys}. */
    boolean mayHavePartKeys() {
        return correlationKey != null && correlationKey.contains("=");
    }

    /**
     * Returns when the row began to wait, and when its long wait raised an alert. Returns null if the row has not
     * waited, or an operator has reopened it.
     */
    public @Nullable WaitTimes waiting() {
        return isNewOrReopened() || waitingSince == null ? null : new WaitTimes(waitingSince, alarmedAt);
    }

    /**
     * Like {@link #waiting}, but also for a row that has only been held back behind an older message. A row with an
     * error has been attempted, so an operator has reopened it.
     */
    public @Nullable WaitTimes buffered() {
        WaitTimes waiting = waiting();
        return waiting == null && reason == Reason.HELD_BACK && !hasError ? new WaitTimes(receivedAt, null) : waiting;
    }

    /**
     * Returns when the current series of process failures began; null if there is none, or an operator reopened the
     * row.
     */
    public @Nullable OffsetDateTime failingSince() {
        return isNewOrReopened() ? null : failedSince;
    }

    /** Returns the time until the row is due, by the database's clock; zero or negative if it is due. */
    public Duration untilDue() {
        return Duration.between(now, dueAt());
    }

    /**
     * Returns whether the row waited for a receiver or event definition and its time to live has ended. A row that an
     * operator reopened is not expired, so that it gets another delivery attempt.
     */
    public boolean expired() {
        return !isNewOrReopened()
                && (reason == Reason.NO_MATCH || reason == Reason.NO_EVENT_DEFINITION)
                && expiresAt != null
                && !expiresAt.isAfter(now);
    }

    /** Identifies the row for operators: channel, row id, message id, event and correlation key. */
    public String describe() {
        return "channel " + lane().channel() + ", row " + id + ", message " + messageId + ", event "
                + Texts.printable(eventKey) + ", key " + Texts.printable(correlationKey);
    }
}
