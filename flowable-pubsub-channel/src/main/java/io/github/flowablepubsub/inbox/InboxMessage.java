package io.github.flowablepubsub.inbox;

import java.time.OffsetDateTime;
import org.apache.ibatis.annotations.AutomapConstructor;
import org.jspecify.annotations.Nullable;

/**
 * A message as its row stands, without body and attributes, for people who look after it. The component order is the column
 * order of {@link OperatorMapper}.
 *
 * @param reason why; the name of a {@link Reason}, or whatever a person has written there
 * @param attempts look-ups so far, counted anew when it begins to fail; 0 means new, or repaired
 * @param nextAttempt when it is looked at again, null for now or not by itself
 * @param expiresAt end of its time to live, null while it has none
 * @param waitingSince first look-up of this wait, null when it does not wait
 * @param alarmedAt when it raised the alarm of {@code policy.buffer.alarmAfter}, null while it has not
 * @param finishedBy who repaired, parked or discarded it by hand, null when nobody did
 * @param error what happened last; see {@link Reason#withoutPayload}
 * @param jobId id of its dead-letter job, null when it has none
 */
public record InboxMessage(
        Long id,
        String channelKey,
        String channelTenantId,
        String tenantId,
        String messageId,
        @Nullable String eventKey,
        @Nullable String correlationKey,
        String orderKey,
        @Nullable String orderingKey,
        MessageState state,
        @Nullable String reason,
        Integer attempts,
        Integer duplicates,
        OffsetDateTime publishedAt,
        OffsetDateTime receivedAt,
        @Nullable OffsetDateTime nextAttempt,
        @Nullable OffsetDateTime expiresAt,
        @Nullable OffsetDateTime failedSince,
        @Nullable OffsetDateTime waitingSince,
        @Nullable OffsetDateTime alarmedAt,
        @Nullable OffsetDateTime finishedAt,
        @Nullable String finishedBy,
        @Nullable String error,
        Boolean cleared,
        @Nullable String jobId,
        OffsetDateTime now) {

    @AutomapConstructor
    public InboxMessage {}

    /** Without a job. */
    public InboxMessage(
            Long id,
            String channelKey,
            String channelTenantId,
            String tenantId,
            String messageId,
            @Nullable String eventKey,
            @Nullable String correlationKey,
            String orderKey,
            @Nullable String orderingKey,
            MessageState state,
            @Nullable String reason,
            Integer attempts,
            Integer duplicates,
            OffsetDateTime publishedAt,
            OffsetDateTime receivedAt,
            @Nullable OffsetDateTime nextAttempt,
            @Nullable OffsetDateTime expiresAt,
            @Nullable OffsetDateTime failedSince,
            @Nullable OffsetDateTime waitingSince,
            @Nullable OffsetDateTime alarmedAt,
            @Nullable OffsetDateTime finishedAt,
            @Nullable String finishedBy,
            @Nullable String error,
            Boolean cleared,
            OffsetDateTime now) {
        this(
                id,
                channelKey,
                channelTenantId,
                tenantId,
                messageId,
                eventKey,
                correlationKey,
                orderKey,
                orderingKey,
                state,
                reason,
                attempts,
                duplicates,
                publishedAt,
                receivedAt,
                nextAttempt,
                expiresAt,
                failedSince,
                waitingSince,
                alarmedAt,
                finishedAt,
                finishedBy,
                error,
                cleared,
                null,
                now);
    }

    public ChannelId channel() {
        return new ChannelId(channelKey, channelTenantId);
    }

    public Lane lane() {
        return new Lane(channel(), orderKey);
    }

    /** What a change of it is guarded by. */
    public Seen seen() {
        return new Seen(id, state, attempts, nextAttempt);
    }

    /** Whether it waits only for what is before it. */
    public boolean heldBack() {
        return state == MessageState.WAITING && Reason.HELD_BACK.name().equals(reason);
    }

    /** How operators find it: channel, row and message. */
    public String describe() {
        return "channel " + channel() + ", row " + id + ", message " + messageId;
    }

    /**
     * A row as somebody saw it. What changed since then is not overwritten.
     *
     * @param nextAttempt that was seen: a repair sets it anew, so one that was repaired and has failed again is another. Only a
     *     repair by SQL that leaves {@code NEXT_ATTEMPT_} as it was, unlike the README's, can't be told
     */
    public record Seen(long id, MessageState state, int attempts, @Nullable OffsetDateTime nextAttempt) {
        /** The next attempt for statements: microseconds since 1970, or -1 for none. */
        public long micros() {
            return nextAttempt == null ? -1 : MicrosTypeHandler.micros(nextAttempt);
        }
    }
}
