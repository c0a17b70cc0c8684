package io.github.flowablepubsub.inbox;

import java.time.Duration;
import java.util.Collection;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Selects messages. Null matches everything; all else has to fit. A filter of states, of a correlation key, or of channel
 * and message id is found by an index; the rest is compared row by row, among those of the states.
 *
 * @param states at least one; default: those that are not finished
 * @param channelKey key of the channel definition, or {@value #ANY_CHANNEL} for all: a change of many messages has to say so
 * @param correlationKey as {@code CORRELATION_KEY_} has it: the value, or {@code a=1,b=2}
 * @param olderThan received at least so long ago, by the database's clock
 * @param errorText a part of {@code LAST_ERROR_}, in upper or lower case
 */
public record InboxFilter(
        List<MessageState> states,
        @Nullable String channelKey,
        @Nullable String channelTenantId,
        @Nullable Reason reason,
        @Nullable String eventKey,
        @Nullable String correlationKey,
        @Nullable String messageId,
        @Nullable Duration olderThan,
        @Nullable String errorText) {

    /** Stands for all channels. */
    public static final String ANY_CHANNEL = "*";

    /** Messages that are open, wait or are parked. */
    public static final InboxFilter UNFINISHED = new InboxFilter(
            List.of(MessageState.OPEN, MessageState.WAITING, MessageState.PARKED),
            null,
            null,
            null,
            null,
            null,
            null,
            null,
            null);

    /** Messages that need a human. */
    public static final InboxFilter PARKED = UNFINISHED.withStates(List.of(MessageState.PARKED));

    /** Refuses a filter without a state, and a negative age. */
    public InboxFilter {
        if (states.isEmpty()) {
            throw new IllegalArgumentException("A filter of inbox messages names no state; allowed: one or more of "
                    + EnumSet.allOf(MessageState.class));
        }
        if (olderThan != null && olderThan.isNegative()) {
            throw new IllegalArgumentException(
                    "A filter's age (olderThan) is " + olderThan + ", allowed: PT0S or longer");
        }
        states = List.copyOf(EnumSet.copyOf(states));
    }

    /** The same, of these states. */
    public InboxFilter withStates(Collection<MessageState> others) {
        return with(others, channelKey, reason, correlationKey);
    }

    /** The same, of channels with this key, of any tenant. */
    public InboxFilter withChannel(String key) {
        return with(states, key, reason, correlationKey);
    }

    public InboxFilter withReason(Reason other) {
        return with(states, channelKey, other, correlationKey);
    }

    public InboxFilter withCorrelationKey(String key) {
        return with(states, channelKey, reason, key);
    }

    private InboxFilter with(
            Collection<MessageState> some, @Nullable String channel, @Nullable Reason why, @Nullable String key) {
        return new InboxFilter(
                List.copyOf(some), channel, channelTenantId, why, eventKey, key, messageId, olderThan, errorText);
    }

    /** Whether the channel does not count. */
    public boolean anyChannel() {
        return channelKey == null || channelKey.equals(ANY_CHANNEL);
    }

    @Nullable
    Long olderThanMicros() {
        return olderThan == null ? null : TimeUnit.MICROSECONDS.convert(olderThan);
    }

    /** As a LIKE pattern: special characters of the text stand for themselves. */
    @Nullable
    String errorPattern() {
        return errorText == null
                ? null
                : "%" + errorText.toLowerCase(Locale.ROOT).replaceAll("([!%_])", "!$1") + "%";
    }

    /** @deprecated use {@link #withStates(Collection)} */
    @Deprecated
    public InboxFilter withStates(MessageState... others) {
        return with(List.of(others), channelKey, reason, correlationKey);
    }

    /** @deprecated use the constructor */
    @Deprecated
    public InboxFilter withChannel(@Nullable String channelKey, @Nullable String channelTenantId) {
        return new InboxFilter(
                states, channelKey, channelTenantId, reason, eventKey, correlationKey, messageId, olderThan, errorText);
    }

    /** @deprecated use the constructor */
    @Deprecated
    public InboxFilter withKeys(
            @Nullable String eventKey, @Nullable String correlationKey, @Nullable String messageId) {
        return new InboxFilter(
                states, channelKey, channelTenantId, reason, eventKey, correlationKey, messageId, olderThan, errorText);
    }

    /** @deprecated use the constructor */
    @Deprecated
    public InboxFilter withOlderThan(@Nullable Duration olderThan) {
        return new InboxFilter(
                states, channelKey, channelTenantId, reason, eventKey, correlationKey, messageId, olderThan, errorText);
    }

    /** @deprecated use the constructor */
    @Deprecated
    public InboxFilter withErrorText(@Nullable String errorText) {
        return new InboxFilter(
                states, channelKey, channelTenantId, reason, eventKey, correlationKey, messageId, olderThan, errorText);
    }
}
