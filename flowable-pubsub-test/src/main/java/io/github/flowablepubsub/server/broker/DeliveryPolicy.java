package io.github.flowablepubsub.server.broker;

import com.google.protobuf.Duration;
import com.google.protobuf.Timestamp;
import com.google.protobuf.util.Durations;
import com.google.protobuf.util.Timestamps;
import com.google.pubsub.v1.RetryPolicy;
import com.google.pubsub.v1.Subscription;

/**
 * The delivery settings of a Pub/Sub subscription. Immutable; replaced when the settings change.
 *
 * @param deadLetterTopic full name; empty without a dead-letter policy
 * @param maxAttempts delivery attempts after which a message is dead-lettered; 0 without a dead-letter policy
 * @param minBackOff nanoseconds until the redelivery after a first failure; 0 for at once
 * @param maxBackOff upper bound in nanoseconds of the redelivery delay, which doubles with every further failure
 * @param exactlyOnce whether acks are checked, and their results reported to the client
 * @param retainAcked whether acked messages stay, to be replayed by a seek
 * @param retention how long any message is kept
 */
record DeliveryPolicy(
        String deadLetterTopic,
        int maxAttempts,
        long minBackOff,
        long maxBackOff,
        boolean exactlyOnce,
        boolean retainAcked,
        Duration retention) {

    static DeliveryPolicy of(Subscription config) {
        RetryPolicy retry = config.getRetryPolicy();
        return new DeliveryPolicy(
                config.getDeadLetterPolicy().getDeadLetterTopic(),
                config.getDeadLetterPolicy().getMaxDeliveryAttempts(),
                Durations.toNanos(retry.getMinimumBackoff()),
                Durations.toNanos(retry.getMaximumBackoff()),
                config.getEnableExactlyOnceDelivery(),
                config.getRetainAckedMessages(),
                config.getMessageRetentionDuration());
    }

    /** Returns the publish time before which messages are no longer retained. */
    Timestamp retainedFrom(Timestamp now) {
        return Timestamps.subtract(now, retention);
    }

    /** Returns whether delivery attempts are counted and shown to clients, which needs a dead-letter policy. */
    boolean countsAttempts() {
        return maxAttempts > 0;
    }

    /**
     * Returns the redelivery delay, in nanoseconds, of a message that has failed {@code failures} times (1 or more).
     */
    long backOff(int failures) {
        long delay = minBackOff;
        for (int i = 1; i < failures && delay < maxBackOff; i++) {
            delay *= 2;
        }
        return Math.min(delay, maxBackOff);
    }

    boolean isDead(QueuedMessage message) {
        return countsAttempts() && message.failedAttempts() >= maxAttempts;
    }
}
