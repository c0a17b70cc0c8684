package io.github.flowablepubsub.publisher;

import com.google.api.gax.grpc.GrpcCallContext;
import com.google.api.gax.retrying.RetrySettings;
import com.google.api.gax.rpc.NotFoundException;
import com.google.cloud.pubsub.v1.TopicAdminClient;
import com.google.common.collect.Comparators;
import com.google.pubsub.v1.PublishRequest;
import com.google.pubsub.v1.PubsubMessage;
import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.channel.OutboundChannelConfig;
import io.github.flowablepubsub.connection.Advice;
import io.github.flowablepubsub.connection.Connections;
import io.github.flowablepubsub.connection.PubSubConnection;
import io.github.flowablepubsub.support.LogLimit;
import io.grpc.Status;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.flowable.common.engine.api.FlowableException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Publishes messages one by one, and waits for each confirmation. The client library's batching publisher is not used,
 * because it could still send a message after its job has failed.
 */
@Internal
public final class PubSubPublisher {

    private static final Logger log = LoggerFactory.getLogger(PubSubPublisher.class);

    /**
     * The timeout of the first publish attempt. As in Google's publisher, a lost request is retried early, and each
     * later attempt gets more time.
     */
    private static final Duration FIRST_ATTEMPT = Duration.ofSeconds(5);

    /** One client for each connection, shared by its topics and created with the first message. */
    private final Map<PubSubConnection, TopicAdminClient> clients = new ConcurrentHashMap<>();

    /** The channels that have published since startup; only a channel's first event is logged at INFO. */
    private final LogLimit<String> publishing = LogLimit.once();

    /**
     * Publishes one message and waits for the confirmation.
     *
     * @throws FlowableException if Pub/Sub has not confirmed the message in time; it may still have received it
     */
    void publish(Connections connections, OutboundChannelConfig channel, PubsubMessage message) {
        PubSubConnection connection = connections.outbound(channel.key(), channel.connection());
        try {
            send(connection, channel, message);
        } catch (FlowableException e) {
            // An emulator forgets its topics when it restarts.
            if (!(e.getCause() instanceof NotFoundException)
                    || !connections.autoCreate().topic(channel.topic())) {
                throw e;
            }
            send(connection, channel, message);
        }
    }

    private void send(PubSubConnection connection, OutboundChannelConfig channel, PubsubMessage message) {
        String topic = connection.fullTopicName(channel.topic());
        PublishRequest request =
                PublishRequest.newBuilder().setTopic(topic).addMessages(message).build();
        Duration timeout = channel.publisher().timeout();
        try {
            String id = client(connection)
                    .publishCallable()
                    .futureCall(request, GrpcCallContext.createDefault().withRetrySettings(retries(timeout)))
                    .get(timeout.plusSeconds(1).toMillis(), TimeUnit.MILLISECONDS)
                    .getMessageIds(0);
            log.atLevel(publishing.allows(channel.key()) ? Level.INFO : Level.DEBUG)
                    .log(
                            "Event published to {} as message {}. Channel {} logs later ones at DEBUG",
                            topic,
                            id,
                            channel.key());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new FlowableException("Publishing to " + topic + " was interrupted", e);
        } catch (ExecutionException | TimeoutException | UncheckedIOException e) {
            Throwable cause = Objects.requireNonNullElse(e.getCause(), e);
            throw new FlowableException(
                    "Channel " + channel.key() + " can't publish to " + topic + ": " + cause.getMessage() + "; "
                            + advice(e),
                    cause);
        }
    }

    private static String advice(Exception failure) {
        if (failure instanceof UncheckedIOException) {
            return Advice.CREDENTIALS; // the only I/O in creating a client is loading credentials
        }
        return failure instanceof TimeoutException ? Advice.NETWORK : Advice.forPublish(Status.fromThrowable(failure));
    }

    /** Returns settings that retry transient failures of the network and the service within the timeout. */
    private static RetrySettings retries(Duration timeout) {
        return RetrySettings.newBuilder()
                .setInitialRetryDelayDuration(Duration.ofMillis(100))
                .setRetryDelayMultiplier(2)
                .setMaxRetryDelayDuration(Duration.ofSeconds(5))
                .setInitialRpcTimeoutDuration(Comparators.min(FIRST_ATTEMPT, timeout))
                .setRpcTimeoutMultiplier(4)
                .setMaxRpcTimeoutDuration(timeout)
                .setTotalTimeoutDuration(timeout)
                .build();
    }

    /**
     * Returns the connection's client. Loading credentials can be slow, so a caller whose client exists never waits for
     * the creation of another.
     */
    private TopicAdminClient client(PubSubConnection connection) {
        TopicAdminClient client = clients.get(connection);
        return client == null ? clients.computeIfAbsent(connection, PubSubConnection::publisher) : client;
    }

    /** Closes the connections, after waiting up to the timeout for messages that are being sent. */
    public void close(Duration stop) {
        long end = System.nanoTime() + stop.toNanos();
        clients.values().forEach(TopicAdminClient::shutdown);
        try {
            for (TopicAdminClient client : clients.values()) {
                client.awaitTermination(end - System.nanoTime(), TimeUnit.NANOSECONDS);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        clients.values().forEach(TopicAdminClient::shutdownNow);
        clients.clear();
    }
}
