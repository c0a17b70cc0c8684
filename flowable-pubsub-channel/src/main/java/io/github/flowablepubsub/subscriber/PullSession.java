package io.github.flowablepubsub.subscriber;

import com.google.api.core.ApiService;
import com.google.cloud.pubsub.v1.Subscriber;
import io.github.flowablepubsub.connection.PubSubConnection;
import io.github.flowablepubsub.connection.SubscriberFactory;
import java.io.IOException;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * The client library's subscribers for one Pub/Sub subscription, from their start until their last message is acked or
 * nacked. A consumer starts a new session after each pause or failure. Thread safe.
 */
final class PullSession {

    final PubSubConnection connection;
    final PullStreams streams;
    final StreamFlowControl flow;
    final AckMonitor acks = new AckMonitor(InstantSource.system());

    /** The number of messages that this session has received and that are not acked or nacked yet. */
    final AtomicInteger outstanding = new AtomicInteger();

    private final List<SubscriberFactory.Built> clients;
    private volatile boolean abandoned;

    /** Builds the subscribers of a session, whose interceptors and receivers refer to that session. */
    interface ClientBuilder {
        List<SubscriberFactory.Built> build(PullSession session) throws IOException;
    }

    PullSession(String subscription, PubSubConnection connection, StreamFlowControl flow, ClientBuilder builder)
            throws IOException {
        this.connection = connection;
        this.flow = flow;
        this.streams = new PullStreams(subscription);
        this.clients = builder.build(this);
    }

    void start() {
        clients.forEach(client -> client.subscriber().startAsync());
    }

    /** Returns why a subscriber has failed permanently, or null if none has. */
    @Nullable
    Throwable failure() {
        return clients.stream()
                .map(SubscriberFactory.Built::subscriber)
                .filter(subscriber -> subscriber.state() == ApiService.State.FAILED)
                .map(Subscriber::failureCause)
                .findFirst()
                .orElse(null);
    }

    /** Makes later subscribers use a new gRPC connection. Call it when this session's connection is dead. */
    void retireConnection() {
        clients.forEach(client -> client.retireConnection().run());
    }

    /**
     * Stops pulling. The subscribers keep extending the leases of outstanding messages, so that no delivery attempt is
     * used up.
     */
    void drain() {
        clients.forEach(client -> client.refuseStreams().run());
        streams.finish();
    }

    /**
     * Cancels the remaining streams, and stops the subscribers if no message is outstanding. Returns whether the
     * subscribers were stopped. Call this method periodically, starting a moment after {@link #drain}.
     */
    boolean stopIfDrained() {
        streams.cancel("the channel is paused");
        boolean drained = outstanding.get() == 0;
        if (drained) {
            stop();
        }
        return drained;
    }

    /**
     * Stops the subscribers, and marks this session so that its remaining messages are nacked. Otherwise they could
     * overtake messages that were nacked earlier.
     */
    void abandon() {
        cancelStreams(); // first, because other threads nack as soon as they see the mark
        abandoned = true;
        stop();
    }

    boolean isAbandoned() {
        return abandoned;
    }

    void stop() {
        cancelStreams();
        clients.forEach(client -> client.subscriber().stopAsync());
    }

    /**
     * Cancels the streams on the calling thread. The client library cancels them on a thread of its own, which a nack
     * can overtake. Pub/Sub would then redeliver the message to the closing stream, where it uses up a delivery attempt
     * and may stay leased until its ack deadline.
     */
    private void cancelStreams() {
        clients.forEach(client -> client.refuseStreams().run());
        streams.cancel("the subscriber is stopping");
    }

    /**
     * Waits until the subscribers have terminated, at most until the deadline, which is a {@code System.nanoTime()}
     * value.
     */
    void awaitStopped(long deadline) throws TimeoutException {
        for (SubscriberFactory.Built client : clients) {
            client.subscriber().awaitTerminated(Math.max(0, deadline - System.nanoTime()), TimeUnit.NANOSECONDS);
        }
    }
}
