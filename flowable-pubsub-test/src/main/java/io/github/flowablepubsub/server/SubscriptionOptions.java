package io.github.flowablepubsub.server;

import com.google.pubsub.v1.Subscription;
import io.github.flowablepubsub.server.broker.ResourceNames;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * The settings with which {@link PubSubServer} creates a subscription. Immutable. The server checks the ranges when it
 * creates the subscription.
 *
 * @param ordering whether messages with the same ordering key are delivered in publish order
 * @param ackDeadline how long a message may stay unacked before it is redelivered, 10 to 600 whole seconds. Applies to
 *     unary pull; a streaming pull sets its own deadline
 * @param minimumBackoff shortest delay before a redelivery, up to 60 seconds, because the maximum backoff is ten times
 *     as long; null for immediate redelivery
 * @param deadLetterTopic the topic that gets messages after their last attempt; null for no dead-letter policy
 * @param maxDeliveryAttempts 5 to 100; applies only with a dead-letter topic
 */
public record SubscriptionOptions(
        boolean ordering,
        Duration ackDeadline,
        @Nullable Duration minimumBackoff,
        @Nullable String deadLetterTopic,
        int maxDeliveryAttempts) {

    /** The default options: no ordering, an ack deadline of 10 seconds, and no retry or dead-letter policy. */
    public static final SubscriptionOptions DEFAULT =
            new SubscriptionOptions(false, Duration.ofSeconds(10), null, null, 5);

    /**
     * Creates subscription options.
     *
     * @throws IllegalArgumentException if the ack deadline is not in whole seconds
     */
    public SubscriptionOptions {
        if (!ackDeadline.equals(Duration.ofSeconds(ackDeadline.toSeconds()))) {
            throw new IllegalArgumentException("Ack deadline must be whole seconds: " + ackDeadline);
        }
    }

    /** Returns the {@link #DEFAULT} options with message ordering enabled. */
    public static SubscriptionOptions ordered() {
        return new SubscriptionOptions(true, DEFAULT.ackDeadline, null, null, DEFAULT.maxDeliveryAttempts);
    }

    /**
     * Returns a copy of these options with the given ack deadline.
     *
     * @throws IllegalArgumentException if the deadline is not in whole seconds
     */
    public SubscriptionOptions withAckDeadline(Duration deadline) {
        return new SubscriptionOptions(ordering, deadline, minimumBackoff, deadLetterTopic, maxDeliveryAttempts);
    }

    /**
     * Returns a copy of these options with a retry policy.
     *
     * @param backoff the minimum backoff, up to 60 seconds; the maximum backoff is ten times as long
     */
    public SubscriptionOptions withRetryPolicy(Duration backoff) {
        return new SubscriptionOptions(ordering, ackDeadline, backoff, deadLetterTopic, maxDeliveryAttempts);
    }

    /**
     * Returns a copy of these options with a dead-letter policy.
     *
     * @param topic the dead-letter topic, which must exist when the subscription is created
     * @param attempts the maximum number of delivery attempts, 5 to 100
     */
    public SubscriptionOptions withDeadLetterTopic(String topic, int attempts) {
        return new SubscriptionOptions(ordering, ackDeadline, minimumBackoff, topic, attempts);
    }

    Subscription apply(String name, String topic) {
        Subscription.Builder subscription = Subscription.newBuilder()
                .setName(name)
                .setTopic(topic)
                .setEnableMessageOrdering(ordering)
                .setAckDeadlineSeconds(Math.toIntExact(ackDeadline.toSeconds()));
        if (minimumBackoff != null) {
            subscription
                    .getRetryPolicyBuilder()
                    .setMinimumBackoff(proto(minimumBackoff))
                    .setMaximumBackoff(proto(minimumBackoff.multipliedBy(10)));
        }
        if (deadLetterTopic != null) {
            subscription
                    .getDeadLetterPolicyBuilder()
                    .setDeadLetterTopic(ResourceNames.topic(deadLetterTopic))
                    .setMaxDeliveryAttempts(maxDeliveryAttempts);
        }
        return subscription.build();
    }

    private static com.google.protobuf.Duration proto(Duration duration) {
        return com.google.protobuf.Duration.newBuilder()
                .setSeconds(duration.getSeconds())
                .setNanos(duration.getNano())
                .build();
    }
}
