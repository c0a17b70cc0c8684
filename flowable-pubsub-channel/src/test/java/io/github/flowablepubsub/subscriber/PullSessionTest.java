package io.github.flowablepubsub.subscriber;

import static io.github.flowablepubsub.lab.BillingLab.soon;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.api.gax.batching.FlowControlSettings;
import com.google.cloud.pubsub.v1.AckReplyConsumer;
import io.github.flowablepubsub.channel.ByteSize;
import io.github.flowablepubsub.channel.ChannelConfig.ConsumerSettings;
import io.github.flowablepubsub.connection.PubSubConnection;
import io.github.flowablepubsub.connection.SubscriberFactory;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.server.PubSubServer;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.MethodDescriptor;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests that a session which ends does not receive the messages that it nacks again. */
class PullSessionTest {

    private static final String SUB = "orders-sub";

    private final PubSubServer server = PubSubServer.start();
    private final SubscriberFactory subscribers = new SubscriberFactory(Duration.ofMinutes(1));
    private final Queue<AckReplyConsumer> received = new ConcurrentLinkedQueue<>();
    private final Queue<Boolean> markedAtCancel = new ConcurrentLinkedQueue<>();

    @AfterEach
    void stop() {
        subscribers.close();
        server.close();
    }

    @Test
    void anAbandonedSessionClosesItsStreamItself() throws Exception {
        assertNackedMessageIsLeftToOthers(PullSession::abandon);
    }

    @Test
    void aStoppedSessionClosesItsStreamItself() throws Exception {
        assertNackedMessageIsLeftToOthers(PullSession::stop);
    }

    /** Other threads nack as soon as they see the mark, and Pub/Sub would redeliver to a stream that is still open. */
    @Test
    void aSessionIsMarkedAsAbandonedOnlyAfterItsStreamIsCancelled() throws Exception {
        PullSession session = sessionWithMessage();

        session.abandon();

        assertThat(markedAtCancel).first().isEqualTo(false);
        assertThat(session.isAbandoned()).isTrue();
        received.remove().nack();
        session.awaitStopped(System.nanoTime() + Duration.ofSeconds(30).toNanos());
    }

    private PullSession sessionWithMessage() throws IOException {
        server.createTopic("orders");
        server.createSubscription(SUB, "orders");
        server.publish("orders", "{}");
        PullSession session = newSession();
        session.start();
        soon().until(() -> received.size() == 1);
        return session;
    }

    private void assertNackedMessageIsLeftToOthers(Consumer<PullSession> end) throws Exception {
        PullSession session = sessionWithMessage();
        // Google's client may drop the nack of its last message as it terminates. A second message keeps it alive.
        server.publish("orders", "{}");
        soon().until(() -> received.size() == 2);

        end.accept(session);

        soon().untilAsserted(() -> assertThat(server.stats(SUB).openStreams()).isZero());
        received.remove().nack();
        soon().until(() -> server.stats(SUB).backlog() == 1);
        received.remove().nack();
        session.awaitStopped(System.nanoTime() + Duration.ofSeconds(30).toNanos());
        assertThat(server.stats(SUB).deliveries()).isEqualTo(2);
        assertThat(server.stats(SUB).streamsOpened()).isEqualTo(1);
    }

    private PullSession newSession() throws IOException {
        var connection = PubSubConnection.toEmulator(PubSubServer.PROJECT, server.endpoint());
        var settings =
                new ConsumerSettings(1, 10, new ByteSize(1024), Duration.ofHours(1), 0, 0, Models.DEFAULT_LIMITS);
        var limits = FlowControlSettings.getDefaultInstance();
        return new PullSession(SUB, connection, null, session -> {
            var nearestToServer = new BeforeCancellation(() -> markedAtCancel.add(session.isAbandoned()));
            var interceptors = List.of(nearestToServer, session.streams, new IgnoredCancellation());
            var source = new SubscriberFactory.Source(connection, SUB, settings, limits, interceptors, 0);
            return subscribers.build(source, List.of((message, reply) -> received.add(reply)));
        });
    }

    private record BeforeCancellation(Runnable action) implements ClientInterceptor {
        @Override
        public <Q, A> ClientCall<Q, A> interceptCall(MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
            return new SimpleForwardingClientCall<>(next.newCall(method, options)) {
                @Override
                public void cancel(@Nullable String message, @Nullable Throwable cause) {
                    action.run();
                    super.cancel(message, cause);
                }
            };
        }
    }

    /** Simulates a busy machine, on which the client library's thread has not got round to cancelling its stream. */
    private static final class IgnoredCancellation implements ClientInterceptor {
        @Override
        public <Q, A> ClientCall<Q, A> interceptCall(MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
            return new SimpleForwardingClientCall<>(next.newCall(method, options)) {
                @Override
                public void cancel(String message, Throwable cause) {}
            };
        }
    }
}
