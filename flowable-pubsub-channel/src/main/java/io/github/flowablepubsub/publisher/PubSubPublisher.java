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
import io.grpc.Status;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.flowable.common.engine.api.FlowableException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Publishes messages one by one and waits for the confirmation of each. The client library's own publisher collects messages in
 * the background; here a job waits for each, and one that has failed must not be sent later behind its back.
 */
@Internal
public final class PubSubPublisher {

    private static final Logger log = LoggerFactory.getLogger(PubSubPublisher.class);

    /** As in Google's own publisher: a lost request is retried early, and a slow one gets more time with each attempt. */
    private static final Duration FIRST_ATTEMPT = Duration.ofSeconds(5);

    /** One for all topics that are reached in the same way, made with the first message. */
    private final Map<PubSubConnection, TopicAdminClient> clients = new ConcurrentHashMap<>();

    /** Channels that have published an event since the start. */
    private final Set<String> publishing = ConcurrentHashMap.newKeySet();

    /**
     * @throws FlowableException when Pub/Sub has not confirmed the message in time; it may have it all the same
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
            log.atLevel(publishing.add(channel.key()) ? Level.INFO : Level.DEBUG)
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
            return Advice.CREDENTIALS; // creating a client reads nothing else
        }
        return failure instanceof TimeoutException ? Advice.NETWORK : Advice.forPublish(Status.fromThrowable(failure));
    }

    /** What the network and the service give as passing failures is tried again within the timeout. */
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

    /** Credentials may take long: who has a client does not wait for one that is being made. */
    private TopicAdminClient client(PubSubConnection connection) {
        TopicAdminClient client = clients.get(connection);
        return client == null ? clients.computeIfAbsent(connection, PubSubConnection::publisher) : client;
    }

    /** Closes the connections; messages that are being sent are finished first, up to the timeout. */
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
