package io.github.flowablepubsub.subscriber;

import com.google.pubsub.v1.StreamingPullRequest;
import com.google.pubsub.v1.StreamingPullResponse;
import io.github.flowablepubsub.connection.Advice;
import io.github.flowablepubsub.support.Causes;
import io.github.flowablepubsub.support.DurationText;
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
 * Monitors the StreamingPull streams of a {@code PullSession}. The client library silently reopens a stream that ends,
 * so only an interceptor can see whether Pub/Sub accepts the streams. Thread safe.
 */
final class PullStreams implements ClientInterceptor {

    /**
     * The time after which a stream without a response counts as working, provided that the server has answered another
     * request on the connection. Pub/Sub responds to a new stream at once, but old emulators do not.
     */
    private static final Duration ACCEPTED_AFTER = Duration.ofSeconds(5);

    /**
     * How long the session may have no working stream before that is reported. The client library waits up to 10
     * seconds before it reopens a stream.
     */
    private static final Duration REPORT_AFTER = Duration.ofSeconds(20);

    /**
     * How long to wait for the server to end a half-closed stream before cancelling the stream. Pub/Sub's API does not
     * promise that the server ever ends such a stream.
     */
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(3);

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

    /**
     * Cancels half-closed streams that the server has not ended, and probes the connection if it is silent. Returns an
     * error text if an earlier probe found the connection dead, otherwise null.
     */
    @Nullable
    String probe() {
        if (probe.isDead()) {
            return "no answer from " + endpoint + " within " + DurationText.of(ConnectionProbe.TIMEOUT)
                    + ", so the connection is rebuilt; check the network and any proxy in between";
        }
        open.forEach(Stream::cancelIfNotEnded);
        open.forEach(Stream::probeIfSilent);
        return null;
    }

    /** Returns whether Pub/Sub has accepted at least one open stream, and if so records the time. */
    boolean areServed() {
        if (open.stream().noneMatch(Stream::isServed)) {
            return false;
        }
        lastServed = Instant.now();
        lastEnd = null;
        return true;
    }

    /** Returns when a stream was last seen to be accepted by Pub/Sub; initially, when the session was created. */
    Instant lastServed() {
        return lastServed;
    }

    /** Returns why Pub/Sub accepts no stream, with advice, or null while the problem may still be transient. */
    @Nullable
    String outage() {
        Status end = lastEnd;
        boolean refused = end != null && REFUSALS.contains(end.getCode());
        if (!refused && lastServed.plus(REPORT_AFTER).isAfter(Instant.now())) {
            return null;
        }
        if (end == null) {
            return "no answer from " + endpoint + "; " + Advice.NETWORK;
        }
        return text(end) + " (" + endpoint + "); " + Advice.forPull(end);
    }

    /** Returns whether Pub/Sub has last answered that the subscription does not exist. */
    boolean isMissing() {
        Status end = lastEnd;
        return end != null && end.getCode() == Status.Code.NOT_FOUND;
    }

    /** Returns whether a stream has ended with {@code NOT_FOUND} since the last call. */
    boolean takeNotFound() {
        return notFound.getAndSet(false);
    }

    /** Returns whether the server has answered a keep-alive ping. */
    boolean answersPings() {
        return answersPings;
    }

    static String text(Status status) {
        return status.getCode()
                + (status.getDescription() == null ? "" : " " + status.getDescription())
                + (status.getCause() == null ? "" : ": " + Causes.root(status.getCause()));
    }

    /**
     * Ends the streams that have received no message within the limit, because they may have stalled without an error.
     * See {@link #finish}.
     */
    void renewSilent(Duration limit, Runnable beforeEach) {
        Instant since = Instant.now().minus(limit);
        open.stream().filter(stream -> stream.isSilentSince(since)).forEach(stream -> {
            beforeEach.run();
            stream.finish();
        });
    }

    /**
     * Half-closes the open streams, so that Pub/Sub ends them. Unlike a cancellation, this loses no message that is in
     * transit. {@link #probe} cancels the streams that stay open. The client library opens new streams at once, unless
     * the session has stopped pulling.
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
        private @Nullable Instant halfClosed;
        private final Instant opened = Instant.now();

        /**
         * When the stream was last pinged. Starts as the opening time, because the client library pings each new
         * stream.
         */
        private volatile Instant lastPing = opened;

        private final Channel channel;
        private final CallOptions options;

        Stream(ClientCall<Q, A> call, Channel channel, CallOptions options) {
            super(call);
            this.channel = channel;
            this.options = options;
        }

        synchronized boolean isSilentSince(Instant time) {
            return !closing && lastMessage.isBefore(time);
        }

        synchronized void finish() {
            if (requested) {
                halfClose();
            }
        }

        @Override
        public synchronized void halfClose() {
            if (!closing) {
                closing = true;
                halfClosed = Instant.now();
                super.halfClose();
            }
        }

        synchronized void cancelIfNotEnded() {
            if (halfClosed != null && halfClosed.plus(CLOSE_TIMEOUT).isBefore(Instant.now())) {
                cancel("the server has not ended the half-closed stream", null);
            }
        }

        @Override
        public synchronized void sendMessage(Q request) {
            if (!closing) { // the client library does not know of the close yet, and may still ping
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
            if (probe.needsPing(lastPing)) {
                ping();
            }
            probe.probeIfUnanswered(channel, options, lastPing);
        }

        /** Sends an empty request as a keep-alive ping. The client library does that too, but only every 30 seconds. */
        @SuppressWarnings("unchecked") // StreamingPull is the only bidirectional call
        private synchronized void ping() {
            lastPing = Instant.now();
            if (requested) {
                sendMessage((Q) StreamingPullRequest.getDefaultInstance());
            }
        }

        boolean isServed() {
            Instant since = connected;
            return answered
                    || (since != null
                            && probe.hasResponseSince(opened)
                            && since.plus(ACCEPTED_AFTER).isBefore(Instant.now()));
        }

        @Override
        public void start(Listener<A> listener, Metadata headers) {
            synchronized (this) {
                open.add(this);
                super.start(new ResponseListener(listener), headers);
            }
        }

        private final class ResponseListener extends SimpleForwardingClientCallListener<A> {

            ResponseListener(Listener<A> listener) {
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
                probe.recordResponse();
                if (((StreamingPullResponse) message).getReceivedMessagesCount() > 0) {
                    lastMessage = Instant.now();
                } else {
                    answersPings = true;
                }
                super.onMessage(message);
            }

            /**
             * Passes every failure on as {@code ABORTED}, so that the client library reopens the stream after a
             * backoff. A missing subscription or permission may be temporary, but would otherwise fail the subscriber
             * permanently, with a stack trace.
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
