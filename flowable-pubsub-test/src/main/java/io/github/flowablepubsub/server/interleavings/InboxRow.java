package io.github.flowablepubsub.server.interleavings;

import io.github.flowablepubsub.server.helpers.StoredOutcome;
import java.time.Duration;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A message's row in the inbox.
 *
 * @param triggered the column {@code TRIGGERED_}
 * @param mayHaveReceiver false only if the row waits for an event subscription that does not exist, and has not expired
 * @param untilExpiry what is left of its time to live; null if the row does not wait, or does not expire
 * @param yieldsTo the row of the older message that goes first; null if there is none
 * @param isCopy whether the plugin suspects a resend, which it parks if it has a receiver, and otherwise discards
 */
record InboxRow(
        long id,
        String messageId,
        Lane lane,
        @Nullable String event,
        StoredOutcome outcome,
        @Nullable String triggered,
        boolean mayHaveReceiver,
        @Nullable Duration untilExpiry,
        @Nullable Long yieldsTo,
        boolean isCopy) {

    /** The messages of a channel with one order key, which are delivered oldest first. */
    record Lane(String channel, String tenant, String orderKey) {}

    private static final Set<String> FAILURES = Set.of("PROCESS_FAILED", "INFRASTRUCTURE_FAILED", "IN_WORK");

    boolean is(String state) {
        return outcome.state().equals(state);
    }

    boolean hasReason(String reason) {
        return reason.equals(outcome.reason());
    }

    /** Returns whether the last delivery attempt has failed, and the message awaits its retry. */
    boolean isFailing() {
        return is("OPEN") && FAILURES.stream().anyMatch(this::hasReason);
    }

    /** Returns whether the last delivery attempt has let an older message or a timer go first. */
    boolean isYielding() {
        return is("OPEN") && hasReason("YIELDING");
    }

    /** Returns whether the message is new or woken, and awaits a delivery attempt. */
    boolean isDue() {
        return is("OPEN") && !isFailing() && !isYielding();
    }

    boolean isOf(PluginInternals.Source source) {
        return lane.channel().equals(source.channel()) && lane.tenant().equals(source.tenant());
    }

    boolean isFinished() {
        return is("DONE") || is("DISCARDED");
    }

    boolean expiresWithin(Duration time) {
        return untilExpiry != null && untilExpiry.compareTo(time) <= 0;
    }

    boolean isDelivered() {
        return is("DONE") && outcome.reason() == null;
    }
}
