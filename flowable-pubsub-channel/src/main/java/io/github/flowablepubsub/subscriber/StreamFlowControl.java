package io.github.flowablepubsub.subscriber;

import com.google.api.gax.batching.FlowControlSettings;
import com.google.pubsub.v1.StreamingPullRequest;
import com.google.pubsub.v1.StreamingPullResponse;
import io.github.flowablepubsub.channel.ChannelConfig.ConsumerSettings;
import io.github.flowablepubsub.channel.capacity.NodeCapacity;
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
 * Sets the server-side flow control of one Pub/Sub subscription, in the first request of each stream. The limit must
 * apply at the server, because the lease of a message that is sent but not read is never extended, and each expiry
 * counts as a delivery attempt. Thread safe.
 */
final class StreamFlowControl implements ClientInterceptor {

    /**
     * The size of Pub/Sub's largest message. Pub/Sub sends while a stream is below its limit, so a stream may exceed
     * the limit by this much.
     */
    private static final long LARGEST_MESSAGE = 10 * 1024 * 1024;

    /**
     * A new stream gets the full flow control limit if outstanding messages use less than a tenth of that limit. A
     * stream with a reduced limit would have to be replaced later.
     */
    private static final int NEGLIGIBLE = 10;

    /**
     * The headroom in the client library's message limit. Each stream that reconnects while the limit is used up may
     * receive one more message.
     */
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
     * Returns the client-side flow control limits for one stream, above which the client library stops reading. These
     * limits leave room for everything that the server-side limits allow, so they matter only if the server ignores its
     * limits.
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
     * Returns whether the streams should be replaced because their flow control limit, which is fixed when a stream
     * opens, is outdated. That happens after a channel was deployed or removed, and after the outstanding messages that
     * reduced the limit were acked or nacked.
     */
    synchronized boolean isOutdated() {
        Limit now = limitOfNewStream();
        return openStreams.values().stream()
                .anyMatch(limit -> now.isAtLeastTwice(limit) || (heldMessages == 0 && !now.equals(limit)));
    }

    /**
     * Returns the flow control limit for a stream that opens now. Pub/Sub counts from zero on a new stream, so the
     * messages that are still outstanding are subtracted.
     */
    private synchronized Limit limitOfNewStream() {
        return new Limit(perStream(settings.maxOutstandingMessages(), heldMessages), perStream(maxBytes(), heldBytes));
    }

    /**
     * Returns whether the outstanding messages may have reached a stream's flow control limit. Messages that wait in
     * the client library count too.
     */
    synchronized boolean isUsedUp() {
        return heldMessages >= perStream(settings.maxOutstandingMessages(), 0) || heldBytes >= perStream(maxBytes(), 0);
    }

    private long maxBytes() {
        return Math.min(settings.maxOutstandingBytes().bytes(), capacity.outstandingBytesPerSubscription());
    }

    private long perStream(long limit, long held) {
        long free = held < limit / NEGLIGIBLE ? limit : limit - held;
        return Math.max(1, free / settings.parallelPullCount()); // Pub/Sub treats 0 as unlimited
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

    /**
     * Resets the count of outstanding messages, which drifts because the client library drops some messages, such as
     * duplicates, without passing them on. Call this method when no message is outstanding.
     */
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
