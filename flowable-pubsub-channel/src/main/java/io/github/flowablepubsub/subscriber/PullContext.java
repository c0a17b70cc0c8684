package io.github.flowablepubsub.subscriber;

import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.connection.Connections;
import io.github.flowablepubsub.connection.SubscriberFactory;
import io.github.flowablepubsub.delivery.correlation.BypassedExtensions;
import java.time.Duration;

/**
 * The collaborators and settings with which the consumers of a node pull from Pub/Sub.
 *
 * @param stopTimeout how long a stopping consumer waits for its received messages to be handled, and then again for the
 *     client library to shut down
 * @param maxSilence the time after which a stream without messages is replaced; zero for never
 * @param deliveryThreads the number of threads for each stream with {@code policy.ack: afterCorrelation}
 */
@Internal
public record PullContext(
        Connections connections,
        SubscriberFactory subscribers,
        Duration stopTimeout,
        Duration maxSilence,
        int deliveryThreads,
        Watermarks watermarks,
        BypassedExtensions bypassed) {}
