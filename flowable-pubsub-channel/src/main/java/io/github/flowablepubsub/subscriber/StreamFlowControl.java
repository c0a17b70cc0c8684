package io.github.flowablepubsub.subscriber;

import com.google.api.gax.batching.FlowControlSettings;
import com.google.pubsub.v1.StreamingPullRequest;
import com.google.pubsub.v1.StreamingPullResponse;
import io.github.flowablepubsub.capacity.NodeCapacity;
import io.github.flowablepubsub.channel.ChannelConfig.ConsumerSettings;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Limits at the source what Pub/Sub sends for one subscription, through the first request of each stream. The node must read whatever is
 * sent: nobody extends the lease of an unread message, and each expiry counts as a delivery attempt. Thread safe.
 */
final class StreamFlowControl implements ClientInterceptor {

    /** Pub/Sub sends while a stream is below its limit, so each stream may exceed it by one message. */
    private static final long LARGEST_MESSAGE = 10 * 1024 * 1024;

    /** Messages that fill less than this part of the limit do not reduce it for a new stream, which spares renewals. */
    private static final int NEGLIGIBLE = 10;

    /** Each stream that reconnects while the limit is used up may bring one more message. */
    private static final int SPARE_MESSAGES = 10;

    private record Limit(long messages, long bytes) {
        boolean isAtLeastTwice(Limit other) {
            return messages >= 2 * other.messages || bytes >= 2 * other.bytes;
        }
    }

    private final ConsumerSettings settings;
    private final NodeCapacity capacity;
    private final Map<ClientCall<?, ?>, Limit> openStreams = new ConcurrentHashMap<>();
    private long heldMessages;
    private long heldBytes;

    StreamFlowControl(ConsumerSettings settings, NodeCapacity capacity) {
        this.settings = settings;
        this.capacity = capacity;
    }

    /**
     * Returns the limits of one stream for the client library, which stops reading above them. They leave room for all that the stream may
     * bring, and matter only if a server ignores the limits of the first request.
     */
    FlowControlSettings clientLimits() {
        int streams = settings.parallelPullCount();
        long bytes = Math.min(settings.maxOutstandingBytes().bytes(), capacity.outstandingBytes());
        return FlowControlSettings.newBuilder()
                .setMaxOutstandingElementCount(settings.maxOutstandingMessages() / streams + SPARE_MESSAGES)
                .setMaxOutstandingRequestBytes(bytes / streams + LARGEST_MESSAGE)
                .build();
    }

    /**
     * Returns whether the streams should be replaced, because a stream's limit cannot be changed. That is so after a channel was deployed
     * or removed, and after the messages that reduced the limit were answered.
     */
    synchronized boolean isOutdated() {
        Limit now = limitOfNewStream();
        return openStreams.values().stream()
                .anyMatch(limit -> now.isAtLeastTwice(limit) || (heldMessages == 0 && !now.equals(limit)));
    }

    /** A stream that replaces another starts its count anew, so what the node still holds is subtracted. */
    private synchronized Limit limitOfNewStream() {
        long bytes = Math.min(settings.maxOutstandingBytes().bytes(), capacity.outstandingBytesPerSubscription());
        return new Limit(perStream(settings.maxOutstandingMessages(), heldMessages), perStream(bytes, heldBytes));
    }

    private long perStream(long limit, long held) {
        long free = held < limit / NEGLIGIBLE ? limit : limit - held;
        return Math.max(1, free / settings.parallelPullCount()); // Pub/Sub takes 0 for no limit
    }

    private synchronized void received(StreamingPullResponse response) {
        heldMessages += response.getReceivedMessagesCount();
        response.getReceivedMessagesList()
                .forEach(received -> heldBytes += received.getMessage().getSerializedSize());
    }

    synchronized void answered(long bytes) {
        heldMessages = Math.max(0, heldMessages - 1);
        heldBytes = Math.max(0, heldBytes - bytes);
    }

    /** Call when no message is outstanding: the client library drops some, such as duplicates, without handing them over. */
    synchronized void reset() {
        heldMessages = 0;
        heldBytes = 0;
    }

    @Override
    public <Q, A> ClientCall<Q, A> interceptCall(MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
        ClientCall<Q, A> call = next.newCall(method, options);
        return method.getType() == MethodDescriptor.MethodType.BIDI_STREAMING ? new LimitedStream<>(call) : call;
    }

    private final class LimitedStream<Q, A> extends SimpleForwardingClientCall<Q, A> {
        private final Limit limit = limitOfNewStream();

        LimitedStream(ClientCall<Q, A> call) {
            super(call);
        }

        @Override
        public void start(Listener<A> listener, Metadata headers) {
            openStreams.put(this, limit);
            super.start(
                    new SimpleForwardingClientCallListener<>(listener) {
                        @Override
                        public void onMessage(A response) {
                            received((StreamingPullResponse) response);
                            super.onMessage(response);
                        }

                        @Override
                        public void onClose(Status status, Metadata trailers) {
                            openStreams.remove(LimitedStream.this);
                            super.onClose(status, trailers);
                        }
                    },
                    headers);
        }

        @Override
        @SuppressWarnings("unchecked") // StreamingPull is the only bidirectional call
        public void sendMessage(Q message) {
            StreamingPullRequest request = (StreamingPullRequest) message;
            boolean first = !request.getSubscription().isEmpty();
            super.sendMessage(
                    first
                            ? (Q) request.toBuilder()
                                    .setMaxOutstandingMessages(limit.messages())
                                    .setMaxOutstandingBytes(limit.bytes())
                                    .build()
                            : message);
        }
    }
}
