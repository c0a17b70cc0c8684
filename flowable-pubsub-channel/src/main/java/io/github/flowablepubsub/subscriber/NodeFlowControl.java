package io.github.flowablepubsub.subscriber;

import com.google.pubsub.v1.StreamingPullResponse;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Bounds the outstanding bytes of all subscribers of a node; the client library bounds each one alone. Above the limit, a subscriber
 * reads its next response only when it has answered all its messages. So a channel that hangs stops no other. Thread safe.
 */
final class NodeFlowControl {
    private final long limit;
    private final AtomicLong total = new AtomicLong();

    NodeFlowControl(long limit) {
        this.limit = limit;
    }

    /** The share of one subscription. */
    final class Share implements ClientInterceptor {
        private final List<Runnable> deferredReads = new ArrayList<>();
        private long bytes;

        void answered(long size) {
            add(-size);
        }

        /** Call when no message is outstanding: the client library drops some, such as duplicates, without handing them over. */
        void reset() {
            add(-Long.MAX_VALUE);
        }

        private void add(long difference) {
            List<Runnable> reads = List.of();
            synchronized (this) {
                long change = Math.max(difference, -bytes);
                bytes += change;
                if (total.addAndGet(change) < limit || bytes == 0) {
                    reads = List.copyOf(deferredReads);
                    deferredReads.clear();
                }
            }
            reads.forEach(Runnable::run);
        }

        private void whenThereIsRoom(Runnable read) {
            synchronized (this) {
                deferredReads.add(read);
            }
            add(0);
        }

        @Override
        public <Q, A> ClientCall<Q, A> interceptCall(MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
            ClientCall<Q, A> call = next.newCall(method, options);
            if (method.getType() != MethodDescriptor.MethodType.BIDI_STREAMING) {
                return call;
            }
            return new SimpleForwardingClientCall<>(call) {
                @Override
                public void request(int responses) {
                    whenThereIsRoom(() -> call.request(responses));
                }

                @Override
                public void start(Listener<A> listener, Metadata headers) {
                    super.start(counting(listener), headers);
                }
            };
        }

        private <A> ClientCall.Listener<A> counting(ClientCall.Listener<A> listener) {
            return new SimpleForwardingClientCallListener<>(listener) {
                @Override
                public void onMessage(A response) {
                    add(((StreamingPullResponse) response)
                            .getReceivedMessagesList().stream()
                                    .mapToLong(received -> received.getMessage().getSerializedSize())
                                    .sum());
                    super.onMessage(response);
                }
            };
        }
    }
}
