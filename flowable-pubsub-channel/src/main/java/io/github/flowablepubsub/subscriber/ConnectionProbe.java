package io.github.flowablepubsub.subscriber;

import com.google.protobuf.Empty;
import com.google.pubsub.v1.AcknowledgeRequest;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.protobuf.ProtoUtils;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Tells a dead connection from a quiet one. After a silence it acknowledges no messages at all: any status from the server proves the
 * connection alive. That call needs no further role, and does not count against the quota for administrator operations. Thread safe.
 */
final class ConnectionProbe {
    static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final Duration SILENCE = Duration.ofSeconds(12);

    private final String subscription;
    private final AtomicBoolean underWay = new AtomicBoolean();
    private volatile Instant lastHeard = Instant.MIN;
    private volatile boolean dead;

    ConnectionProbe(String subscription) {
        this.subscription = subscription;
    }

    /** The server has sent something. */
    void heard() {
        lastHeard = Instant.now();
    }

    boolean hasHeardSince(Instant time) {
        return !lastHeard.isBefore(time);
    }

    boolean isDead() {
        return dead;
    }

    /** Probes the connection of a stream, unless the server was heard lately and since the stream was opened. Never blocks. */
    void probeIfSilent(Channel channel, CallOptions options, Instant opened) {
        Instant sent = Instant.now();
        if ((hasHeardSince(opened) && hasHeardSince(sent.minus(SILENCE))) || !underWay.compareAndSet(false, true)) {
            return;
        }
        ClientCall<AcknowledgeRequest, Empty> call =
                channel.newCall(acknowledge(), options.withDeadlineAfter(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS));
        call.start(
                new ClientCall.Listener<>() {
                    @Override
                    public void onClose(Status status, Metadata trailers) {
                        // A status that the client library makes up has no trailers.
                        if (status.isOk() || !trailers.keys().isEmpty()) {
                            heard();
                        }
                        // Other failures end the streams too, and are reported from there.
                        dead = !hasHeardSince(sent)
                                && Instant.now().isAfter(sent.plus(TIMEOUT).minusSeconds(1));
                        underWay.set(false);
                    }
                },
                new Metadata());
        call.request(1);
        call.sendMessage(
                AcknowledgeRequest.newBuilder().setSubscription(subscription).build());
        call.halfClose();
    }

    private static MethodDescriptor<AcknowledgeRequest, Empty> acknowledge() {
        return MethodDescriptor.newBuilder(
                        ProtoUtils.marshaller(AcknowledgeRequest.getDefaultInstance()),
                        ProtoUtils.marshaller(Empty.getDefaultInstance()))
                .setType(MethodDescriptor.MethodType.UNARY)
                .setFullMethodName("google.pubsub.v1.Subscriber/Acknowledge")
                .build();
    }
}
