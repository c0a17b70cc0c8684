package io.github.flowablepubsub.server;

import com.google.pubsub.v1.AcknowledgeRequest;
import com.google.pubsub.v1.PublishRequest;
import com.google.pubsub.v1.PubsubMessage;
import com.google.pubsub.v1.StreamingPullResponse;
import io.github.flowablepubsub.server.broker.ResourceNames;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;

/** A {@link PubSubServer} whose topics fail on demand. Topics are given by their short name. */
public final class FaultyPubSub {
    private final Map<String, Status> refusals = new ConcurrentHashMap<>();
    private final Map<String, BooleanSupplier> lostConfirmations = new ConcurrentHashMap<>();
    private final Map<String, List<PubsubMessage>> refused = new ConcurrentHashMap<>();
    private final Map<String, Status> ackAnswers = new ConcurrentHashMap<>();
    private final AtomicInteger emptyAcks = new AtomicInteger();
    private final AtomicBoolean delaysNextMessage = new AtomicBoolean();

    public final PubSubServer server = PubSubServer.start(new Faults());

    public void refuse(String topic, Status status) {
        refusals.put(ResourceNames.topic(topic), status);
    }

    /**
     * Makes the topic accept each published message, but respond with {@code UNAVAILABLE} whenever {@code when} is
     * true, as if the confirmation had been lost.
     */
    public void loseConfirmations(String topic, BooleanSupplier when) {
        lostConfirmations.put(ResourceNames.topic(topic), when);
    }

    /** Withholds the next message of a streaming pull until the client half-closes the gRPC stream. */
    public void delayNextMessage() {
        delaysNextMessage.set(true);
    }

    /**
     * Makes the server respond to the Pub/Sub subscription's ack requests with the given status. Pass {@code OK} to
     * accept acks again.
     */
    public void answerAcks(String subscription, Status status) {
        ackAnswers.put(ResourceNames.subscription(subscription), status);
    }

    public void heal(String topic) {
        refusals.remove(ResourceNames.topic(topic));
        lostConfirmations.remove(ResourceNames.topic(topic));
    }

    /** Returns the Pub/Sub messages of the publish requests that the topic has refused. */
    public List<PubsubMessage> refused(String topic) {
        return refused.computeIfAbsent(ResourceNames.topic(topic), any -> new CopyOnWriteArrayList<>());
    }

    /** Counts the ack requests without an ack id, which Google's metrics show as errors. */
    public int emptyAcks() {
        return emptyAcks.get();
    }

    private final class Faults implements ServerInterceptor {
        @Override
        public <Q, A> ServerCall.Listener<Q> interceptCall(
                ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
            FaultyCall<Q, A> faulty = new FaultyCall<>(call);
            return new SimpleForwardingServerCallListener<>(next.startCall(faulty, headers)) {
                @Override
                public void onMessage(Q request) {
                    faulty.inspect(request);
                    super.onMessage(request);
                }

                @Override
                public void onHalfClose() {
                    if (faulty.inTransit != null) {
                        call.sendMessage(faulty.inTransit);
                    }
                    if (faulty.refusal.isOk()) {
                        super.onHalfClose();
                    } else {
                        call.close(faulty.refusal, new Metadata());
                    }
                }
            };
        }
    }

    private final class FaultyCall<Q, A> extends SimpleForwardingServerCall<Q, A> {
        private Status refusal = Status.OK;
        private boolean unconfirmed;
        private volatile A inTransit;

        FaultyCall(ServerCall<Q, A> call) {
            super(call);
        }

        void inspect(Q request) {
            if (request instanceof PublishRequest publish) {
                refusal = refusals.getOrDefault(publish.getTopic(), Status.OK);
                unconfirmed = lostConfirmations
                        .getOrDefault(publish.getTopic(), () -> false)
                        .getAsBoolean();
                if (!refusal.isOk()) {
                    refused(publish.getTopic()).addAll(publish.getMessagesList());
                }
            } else if (request instanceof AcknowledgeRequest ack && ack.getAckIdsCount() == 0) {
                emptyAcks.incrementAndGet();
            } else if (request instanceof AcknowledgeRequest ack) {
                refusal = ackAnswers.getOrDefault(ack.getSubscription(), Status.OK);
            }
        }

        @Override
        public void sendMessage(A response) {
            if (response instanceof StreamingPullResponse pulled
                    && pulled.getReceivedMessagesCount() > 0
                    && delaysNextMessage.getAndSet(false)) {
                inTransit = response;
            } else {
                super.sendMessage(response);
            }
        }

        @Override
        public void close(Status status, Metadata trailers) {
            super.close(unconfirmed ? Status.UNAVAILABLE : status, trailers);
        }
    }
}
