package io.github.flowablepubsub.publisher;

import com.google.api.gax.rpc.NotFoundException;
import com.google.common.collect.Comparators;
import com.google.pubsub.v1.PublishRequest;
import com.google.pubsub.v1.PubsubMessage;
import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.channel.OutboundChannelConfig;
import io.github.flowablepubsub.connection.Connections;
import io.github.flowablepubsub.connection.PubSubConnection;
import io.github.flowablepubsub.publisher.PublisherClients.Confirmed;
import io.github.flowablepubsub.publisher.PublisherClients.Failed;
import io.github.flowablepubsub.publisher.PublisherClients.Result;
import io.github.flowablepubsub.support.Backoff;
import io.github.flowablepubsub.support.LogLimit;
import io.github.flowablepubsub.support.Logs;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Publishes messages, and waits for each confirmation. The client library's batching publisher is not used,
 * because it could still send a message after the send job has failed.
 */
@Internal
public final class PubSubPublisher {

    private static final Logger log = LoggerFactory.getLogger(PubSubPublisher.class);

    /**
     * The timeout of the first publish attempt. As in Google's publisher, a lost request is retried early, and the next
     * attempt gets more time.
     */
    private static final Duration FIRST_ATTEMPT = Duration.ofSeconds(5);

    private static final int TIMEOUT_MULTIPLIER = 4;
    private static final Backoff BACKOFF = Backoff.doubling(Duration.ofMillis(100), Duration.ofSeconds(5));

    private record Destination(PubSubConnection connection, String topic) {}

    private final PublisherClients clients = new PublisherClients();
    private final Map<Destination, CircuitBreaker> breakers = new ConcurrentHashMap<>();

    /** The channels that have published since startup; only a channel's first event is logged at INFO. */
    private final LogLimit<String> publishing = LogLimit.once();

    /**
     * Publishes messages in one request, and waits for the confirmation.
     *
     * @throws PublishException if Pub/Sub has not confirmed the message in time; the message may still have been
     *     published
     */
    void publish(Connections connections, OutboundChannelConfig channel, List<PubsubMessage> messages, Sender sender) {
        PubSubConnection connection = connections.outbound(channel.key(), channel.connection());
        Destination destination = new Destination(connection, connection.fullTopicName(channel.topic()));
        String refusal = connections.ownership().refusal(destination.topic());
        if (refusal != null) {
            throw new PublishException(
                    PublishErrors.prefix(channel.key()) + ": " + refusal,
                    null,
                    channel.key(),
                    retryFor(channel, sender));
        }
        try {
            send(destination, channel, messages, sender);
        } catch (PublishException e) {
            // An emulator forgets its topics when it restarts.
            if (!(e.getCause() instanceof NotFoundException)
                    || !connections.autoCreate().topic(channel.topic())) {
                throw e;
            }
            send(destination, channel, messages, sender);
        }
        connections.ownership().reached(destination.topic());
    }

    private void send(
            Destination destination, OutboundChannelConfig channel, List<PubsubMessage> messages, Sender sender) {
        Duration giveUpAfter = channel.publisher().giveUpAfter();
        Duration retryFor = retryFor(channel, sender);
        // If Flowable retries the job, do not let the circuit breaker reject the send: each rejection would use up one
        // of the job's limited retries.
        boolean failsFast = sender != Sender.JOB_WITH_RETRY_CYCLE && !giveUpAfter.isZero();
        Result result;
        try {
            result = throughBreaker(destination, messages, channel.publisher().timeout(), failsFast);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new PublishException(
                    PublishErrors.prefix(channel.key()) + " to " + destination.topic() + ": its thread was interrupted",
                    e,
                    channel.key(),
                    retryFor);
        }
        if (result instanceof Confirmed confirmed) {
            Logs.at(
                    publishing.allows(channel.key()) ? Level.INFO : Level.DEBUG,
                    log,
                    "Event published to {} as message {}. Channel {} logs later ones at DEBUG",
                    destination.topic(),
                    confirmed.messageId(),
                    channel.key());
        } else if (result instanceof Failed failed) {
            PublishFailure failure = failed.failure();
            throw new PublishException(
                    PublishErrors.prefix(channel.key()) + " to " + destination.topic() + ": " + failure.describe(),
                    failure.cause(),
                    channel.key(),
                    failure.isTransient() ? retryFor : Duration.ZERO);
        }
    }

    private static Duration retryFor(OutboundChannelConfig channel, Sender sender) {
        return sender == Sender.JOB || sender == Sender.OUTBOX
                ? channel.publisher().giveUpAfter()
                : Duration.ZERO;
    }

    private Result throughBreaker(
            Destination destination, List<PubsubMessage> messages, Duration timeout, boolean failsFast)
            throws InterruptedException {
        CircuitBreaker breaker = breakers.computeIfAbsent(destination, any -> new CircuitBreaker());
        PublishFailure known = failsFast ? breaker.enter() : null;
        if (known != null) {
            return new Failed(known);
        }
        try {
            long start = System.nanoTime();
            Result result = withRetries(destination, messages, timeout);
            if (result instanceof Failed failed && failed.failure().isTransient()) {
                breaker.timedOut(start, failed.failure());
            } else {
                breaker.answered();
            }
            return result;
        } finally {
            breaker.leave();
        }
    }

    /** Retries transient failures with exponential backoff, until the timeout ends. */
    private Result withRetries(Destination destination, List<PubsubMessage> messages, Duration timeout)
            throws InterruptedException {
        PublishRequest request = PublishRequest.newBuilder()
                .setTopic(destination.topic())
                .addAllMessages(messages)
                .build();
        long end = System.nanoTime() + timeout.toNanos();
        Duration left = timeout;
        Duration attemptTimeout = FIRST_ATTEMPT;
        Failed previous = null;
        for (int retries = 0; ; retries++) {
            Result result = clients.publish(destination.connection(), request, Comparators.min(attemptTimeout, left));
            if (!(result instanceof Failed failed) || !failed.failure().isTransient()) {
                return result;
            }
            Duration backoff = BACKOFF.delay(retries);
            left = Duration.ofNanos(end - System.nanoTime()).minus(backoff);
            if (left.toMillis() <= 0) {
                // The last attempt may have had almost no time left, so its timeout is less informative than the
                // failure before it.
                return failed.failure().isTimeout() && previous != null ? previous : failed;
            }
            TimeUnit.NANOSECONDS.sleep(backoff.toNanos());
            if (failed.failure().isTimeout()) {
                attemptTimeout = Comparators.min(attemptTimeout.multipliedBy(TIMEOUT_MULTIPLIER), timeout);
            }
            previous = failed;
        }
    }

    /** Closes the connections, after waiting up to the timeout for messages that are being sent. */
    public void close(Duration stop) {
        clients.close(stop);
    }
}
