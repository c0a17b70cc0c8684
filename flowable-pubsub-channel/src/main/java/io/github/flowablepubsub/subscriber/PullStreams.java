package io.github.flowablepubsub.subscriber;

import com.google.pubsub.v1.StreamingPullResponse;
import io.github.flowablepubsub.connection.Advice;
import io.github.flowablepubsub.support.Causes;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.time.Duration;
import java.time.Instant;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * Follows the streams on which a subscriber of the client library pulls. The library opens a new one whenever one ends, and says
 * nothing of it; only here can be seen whether Pub/Sub serves them. Thread safe.
 */
final class PullStreams implements ClientInterceptor {

    /** The service answers a new stream at once. Old emulators don't: one that they have not refused by then is fine, if they answer a probe. */
    private static final Duration ACCEPTED_AFTER = Duration.ofSeconds(5);

    /** The library waits up to 10 seconds before it opens a new stream: what is over by then is no trouble. */
    private static final Duration PATIENCE = Duration.ofSeconds(20);

    private static final Set<Status.Code> REFUSALS = Set.of(
            Status.Code.NOT_FOUND,
            Status.Code.PERMISSION_DENIED,
            Status.Code.UNAUTHENTICATED,
            Status.Code.INVALID_ARGUMENT,
            Status.Code.FAILED_PRECONDITION,
            Status.Code.UNIMPLEMENTED);

    private final AtomicBoolean notFound = new AtomicBoolean();
    private volatile boolean answersPings;
    private final Set<Stream<?, ?>> open = ConcurrentHashMap.newKeySet();
    private volatile String endpoint = "Pub/Sub";
    private volatile Instant lastServed = Instant.now();
    private volatile @Nullable Status lastEnd;
    private final ConnectionProbe probe;

    PullStreams(String subscription) {
        this.probe = new ConnectionProbe(subscription);
    }

    @Override
    public <Q, A> ClientCall<Q, A> interceptCall(MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
        ClientCall<Q, A> call = next.newCall(method, options);
        if (method.getType() != MethodDescriptor.MethodType.BIDI_STREAMING) {
            return call;
        }
        endpoint = String.valueOf(next.authority());
        return new Stream<>(call, next, options);
    }

    /** Probes a silent connection; returns what is wrong if it has turned out to be dead. */
    @Nullable
    String probe() {
        if (probe.isDead()) {
            return "no answer from " + endpoint + " within " + ConnectionProbe.TIMEOUT
                    + ", so the connection is rebuilt; check the network and any proxy in between";
        }
        open.forEach(Stream::probeIfSilent);
        return null;
    }

    /** Whether Pub/Sub serves one of them. */
    boolean areServed() {
        if (open.stream().noneMatch(Stream::isServed)) {
            return false;
        }
        lastServed = Instant.now();
        lastEnd = null;
        return true;
    }

    /** When {@link #areServed} was last true; at first, when the subscriber started. */
    Instant lastServed() {
        return lastServed;
    }

    /** Why they are not served, with what to do; null when that may be over in a moment. */
    @Nullable
    String trouble() {
        Status end = lastEnd;
        boolean refused = end != null && REFUSALS.contains(end.getCode());
        if (!refused && lastServed.plus(PATIENCE).isAfter(Instant.now())) {
            return null;
        }
        if (end == null) {
            return "no answer from " + endpoint + "; " + Advice.NETWORK;
        }
        return text(end) + " (" + endpoint + "); " + Advice.forPull(end);
    }

    /** Whether a stream has ended with NOT_FOUND since the last call. */
    boolean takeNotFound() {
        return notFound.getAndSet(false);
    }

    /** Whether the server has answered a keep-alive ping. */
    boolean answersPings() {
        return answersPings;
    }

    private static String text(Status status) {
        return status.getCode()
                + (status.getDescription() == null ? "" : " " + status.getDescription())
                + (status.getCause() == null ? "" : ": " + Causes.root(status.getCause()));
    }

    /** Ends streams that have brought no message for so long, for they may be dead without saying so; new ones follow. */
    void renewSilent(Duration limit, Runnable beforeEach) {
        Instant since = Instant.now().minus(limit);
        open.stream().filter(stream -> stream.lastMessage.isBefore(since)).forEach(stream -> {
            beforeEach.run();
            stream.cancel("no message for " + limit, null);
        });
    }

    /**
     * Asks Pub/Sub to end the open streams. Unlike a cancellation, that loses no message that is already on its way. The client library
     * opens new streams at once, unless they are refused.
     */
    void finish() {
        open.forEach(Stream::finish);
    }

    void cancel(String why) {
        open.forEach(stream -> stream.cancel(why, null));
    }

    private final class Stream<Q, A> extends SimpleForwardingClientCall<Q, A> {

        private volatile Instant lastMessage = Instant.now();
        private volatile @Nullable Instant connected;
        private volatile boolean answered;
        private boolean requested;
        private boolean closing;
        private final Instant opened = Instant.now();

        private final Channel channel;
        private final CallOptions options;

        Stream(ClientCall<Q, A> call, Channel channel, CallOptions options) {
            super(call);
            this.channel = channel;
            this.options = options;
        }

        synchronized void finish() {
            if (requested && !closing) {
                closing = true;
                super.halfClose();
            }
        }

        @Override
        public synchronized void sendMessage(Q request) {
            if (!closing) { // the client library does not know of the end yet, and may still ping
                requested = true;
                super.sendMessage(request);
            }
        }

        @Override
        public synchronized void cancel(@Nullable String message, @Nullable Throwable cause) {
            closing = true;
            super.cancel(message, cause);
        }

        void probeIfSilent() {
            probe.probeIfSilent(channel, options, opened);
        }

        boolean isServed() {
            Instant since = connected;
            return answered
                    || (since != null
                            && probe.hasHeardSince(opened)
                            && since.plus(ACCEPTED_AFTER).isBefore(Instant.now()));
        }

        @Override
        public void start(Listener<A> listener, Metadata headers) {
            synchronized (this) {
                open.add(this);
                super.start(new Follower(listener), headers);
            }
        }

        private final class Follower extends SimpleForwardingClientCallListener<A> {

            Follower(Listener<A> listener) {
                super(listener);
            }

            @Override
            public void onReady() {
                if (connected == null) {
                    connected = Instant.now();
                }
                super.onReady();
            }

            @Override
            public void onMessage(A message) {
                answered = true;
                probe.heard();
                if (((StreamingPullResponse) message).getReceivedMessagesCount() > 0) {
                    lastMessage = Instant.now();
                } else {
                    answersPings = true;
                }
                super.onMessage(message);
            }

            /**
             * A missing subscription or permission would end the subscriber for good, with a stack trace. It may come back: as
             * any other end it leads to a new stream, after a pause.
             */
            @Override
            public void onClose(Status status, Metadata trailers) {
                open.remove(Stream.this);
                if (status.isOk()) {
                    super.onClose(status, trailers);
                } else {
                    lastEnd = status;
                    notFound.set(status.getCode() == Status.Code.NOT_FOUND);
                    super.onClose(Status.ABORTED.withDescription(text(status)), trailers);
                }
            }
        }
    }
}
