package io.github.flowablepubsub.subscriber;

import com.google.common.collect.Comparators;
import io.github.flowablepubsub.subscriber.Watermark.State;
import io.github.flowablepubsub.subscriber.Watermarks.Progress;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/**
 * Combines the watermarks of one subscription's consumers. Pub/Sub sends its backlog to whoever pulls, so it suffices
 * that <em>one</em> consumer has received all messages. But <em>each</em> must have stored those that it was sent.
 */
record SubscriptionProgress(List<Seen> consumers) {

    /** How long timers wait for the last consumer of a subscription to come back. */
    static final Duration SUCCESSION = Duration.ofMinutes(10);

    /** A busy consumer nearly always has an outstanding message when it records. Up to this age, that is no lag. */
    private static final Duration ORDINARY_LAG = Duration.ofSeconds(1);

    /** What this node knows of a consumer. */
    enum Contact {
        /** It runs on this node, so its watermark is exact. */
        LOCAL,
        RECORDING,
        SILENT,
        /** It has been silent for longer than its leases last, although the database worked. */
        DEAD
    }

    record Seen(Watermark mark, Contact contact) {

        boolean isGone() {
            return contact == Contact.DEAD || mark.state() == State.STOPPED;
        }

        /** Returns whether the consumer takes messages, or is expected to do so soon. */
        boolean isActive() {
            return !isGone() && (mark.state() == State.PULLING || mark.state() == State.CONNECTING);
        }

        /** Like {@link Watermark#storedUntil}, but assumes that a healthy consumer has kept up since it recorded. */
        Instant presumablyStoredUntil() {
            return switch (contact) {
                case LOCAL -> mark.unstoredFrom();
                case RECORDING -> lags(mark.unstoredFrom()) ? mark.unstoredFrom() : Instant.MAX;
                case SILENT, DEAD -> mark.storedUntil();
            };
        }

        Instant presumablyReceivedUntil() {
            boolean isHeard = contact == Contact.LOCAL || contact == Contact.RECORDING;
            return isHeard && !isGone() && (mark.state() == State.PULLING || !lags(mark.receivedUntil()))
                    ? Instant.MAX
                    : mark.receivedUntil();
        }

        private boolean lags(Instant time) {
            return time.isBefore(mark.recordedAt().minus(ORDINARY_LAG));
        }
    }

    Instant receivedUntil() {
        return consumers.stream().map(seen -> seen.mark().receivedUntil()).reduce(Instant.MIN, Comparators::max);
    }

    /** Returns whether a consumer is gone, and another has received its messages, or none is expected any more. */
    boolean isObsolete(Seen seen, Instant now) {
        Instant expiry = seen.mark().expiresAt();
        return seen.isGone()
                && (receivedUntil().isAfter(expiry) || expiry.plus(SUCCESSION).isBefore(now));
    }

    /** Returns whether the consumers have recorded that they are past a timer's due date. */
    Progress towards(Instant due, Instant now) {
        if (consumers.isEmpty()) {
            return Progress.UNKNOWN;
        }
        // No consumer can record a time that is still to come, as when a test has moved the engine's clock.
        boolean ahead = due.isAfter(now);
        List<Seen> behind = consumers.stream()
                .filter(seen -> due.isAfter(
                        ahead || seen.contact() == Contact.LOCAL
                                ? seen.presumablyStoredUntil()
                                : seen.mark().storedUntil()))
                .toList();
        boolean received = consumers.stream()
                .anyMatch(seen -> !due.isAfter(
                        ahead ? seen.presumablyReceivedUntil() : seen.mark().receivedUntil()));
        if (received && behind.isEmpty()) {
            return Progress.PASSED;
        }
        boolean needsHelp = behind.stream().anyMatch(SubscriptionProgress::isDown)
                || consumers.stream().allMatch(seen -> seen.isGone() || isDown(seen));
        return needsHelp ? Progress.DOWN : Progress.BEHIND;
    }

    private static boolean isDown(Seen seen) {
        return seen.mark().state() == State.DOWN
                || (seen.contact() == Contact.SILENT && seen.mark().state() != State.STOPPED);
    }

    /** Returns whether a message from before this time is on its way, and will arrive without an operator's help. */
    boolean isCatchingUp(Instant before) {
        return consumers.stream().anyMatch(Seen::isActive)
                && (consumers.stream().allMatch(seen -> before.isAfter(seen.presumablyReceivedUntil()))
                        || consumers.stream()
                                .filter(seen -> seen.isActive() || seen.isGone())
                                .anyMatch(seen -> before.isAfter(seen.presumablyStoredUntil())));
    }
}
