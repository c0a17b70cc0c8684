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
 * The oldest open row of a lane, read under the lane's lock. The component order is the column order of
 * {@link InboxMapper#oldestOpen}; {@link InboxMessage} has the same columns, and says what they mean.
 *
 * @param reason null also when a person has written one there that is unknown
 * @param payload null, as are the bytes, if the body is larger than {@link #SMALL_BODY}: see {@link #incoming}
 * @param hasError it has {@code LAST_ERROR_}: it was attempted before, or stored without its keys
 * @param more the lane has another open row
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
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
        Boolean more,
        OffsetDateTime now,
        Long bodyBytes,
        @Nullable String dedupKey,
        Boolean hasError) {

    /** Bodies up to this size are read with their row. The statement has the same number. */
    public static final int SMALL_BODY = 256 * 1024;

    /** Which rows wait in the same lane. */
    public enum OthersWaiting {
        NONE,
        SOME,
        OLDER_OF_SAME_EVENT
    }

    /** Whether an older message of the same event waits in this lane. */
    public boolean blocked() {
        return othersWaiting == OthersWaiting.OLDER_OF_SAME_EVENT;
    }

    public Lane lane() {
        return new Lane(new ChannelId(channelKey, channelTenantId), orderKey);
    }

    public Seen seen() {
        return new Seen(id, MessageState.OPEN, attempts, nextAttempt);
    }

    /** How often it has failed in a row; its back-off grows with that, and not with how often it was looked up in vain. */
    public int failures() {
        boolean failing = reason == Reason.IN_WORK ? failedSince != null : reason != null && reason.isFailure();
        return failing ? attempts : 0;
    }

    public InboxContent content() {
        return new InboxContent(payload, payloadBytes, attributes);
    }

    /** The whole message; a large body is read now. */
    public Incoming incoming(InboxSession session) {
        InboxContent whole = bodyBytes > SMALL_BODY ? session.operators().content(id) : content();
        return Objects.requireNonNull(whole, "The row was deleted").incoming(messageId, orderingKey, publishedAt);
    }

    /** Since when its time to live counts: its receipt, or its repair by an operator. */
    public OffsetDateTime waitsFrom() {
        return attempts > 0 || reason == Reason.HELD_BACK || nextAttempt == null ? receivedAt : nextAttempt;
    }

    /** Whether it may have waited: then it may have match keys, and hold back others. */
    public boolean mayHaveWaited() {
        return attempts > 0 || waitingSince != null || reason != null;
    }

    /** Since when it waits; null while it has not, or was repaired by hand. */
    public @Nullable WaitTimes waiting() {
        return attempts == 0 || waitingSince == null ? null : new WaitTimes(waitingSince, alarmedAt);
    }

    /** First process failure of this series; null when there is none, or when it was repaired by hand. */
    public @Nullable OffsetDateTime failingSince() {
        return attempts == 0 ? null : failedSince;
    }

    /** How long until it is due, by the database's clock; zero or less when it is. */
    public Duration untilDue() {
        return nextAttempt == null ? Duration.ZERO : Duration.between(now, nextAttempt);
    }

    /** Its time to live was over when it was opened; repaired by hand it is looked up again all the same. */
    public boolean expired() {
        return attempts > 0
                && (reason == Reason.NO_MATCH || reason == Reason.NO_EVENT_DEFINITION)
                && expiresAt != null
                && !expiresAt.isAfter(now);
    }

    /** How operators find it. */
    public String describe() {
        return "channel " + lane().channel() + ", row " + id + ", message " + messageId + ", event "
                + Texts.printable(eventKey) + ", key " + Texts.printable(correlationKey);
    }
}
