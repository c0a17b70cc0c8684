package io.github.flowablepubsub.subscriber;

import com.google.api.core.ApiService;
import io.github.flowablepubsub.connection.PubSubConnection;
import io.github.flowablepubsub.connection.SubscriberFactory;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * One subscriber of the client library, from its start until its last message is answered. A consumer starts a new session after each
 * pause or failure. Thread safe.
 */
final class PullSession {

    final PubSubConnection connection;
    final PullStreams streams;
    final NackedKeys nackedKeys = new NackedKeys();

    /** Messages that were handed to the intake and are not answered yet. */
    final AtomicInteger outstanding = new AtomicInteger();

    private final SubscriberFactory.Built client;
    private volatile boolean abandoned;

    /** Builds the subscriber of a session, whose interceptors and receiver refer to that session. */
    interface ClientBuilder {
        SubscriberFactory.Built build(PullSession session) throws IOException;
    }

    PullSession(String subscription, PubSubConnection connection, ClientBuilder builder) throws IOException {
        this.connection = connection;
        this.streams = new PullStreams(subscription);
        this.client = builder.build(this);
    }

    void start() {
        var unused = client.subscriber().startAsync();
    }

    /** Returns why the subscriber has ended for good; null while it runs. */
    @Nullable
    Throwable failure() {
        return client.subscriber().state() == ApiService.State.FAILED
                ? client.subscriber().failureCause()
                : null;
    }

    /** Makes later subscribers use a new connection, because this one is dead. */
    void retireConnection() {
        client.retireConnection().run();
    }

    /** Stops pulling. The subscriber keeps extending the leases of its messages, so that they lose no delivery attempt. */
    void drain() {
        client.refuseStreams().run();
        streams.finish();
    }

    /** Call a moment after {@link #drain}, and from then on. Stops the subscriber and returns true when it holds no more messages. */
    boolean stopIfDrained() {
        streams.cancel("the channel is paused");
        boolean drained = outstanding.get() == 0;
        if (drained) {
            stop();
        }
        return drained;
    }

    /** Stops the subscriber, and has its remaining messages nacked: they must not overtake those that were nacked before. */
    void abandon() {
        abandoned = true;
        stop();
    }

    boolean isAbandoned() {
        return abandoned;
    }

    void stop() {
        var unused = client.subscriber().stopAsync();
    }

    void awaitStopped(Duration timeout) throws TimeoutException {
        client.subscriber().awaitTerminated(timeout.toMillis(), TimeUnit.MILLISECONDS);
    }
}
