package io.github.flowablepubsub.server.broker;

import com.google.pubsub.v1.StreamingPullRequest;
import com.google.pubsub.v1.StreamingPullResponse;
import com.google.pubsub.v1.StreamingPullResponse.SubscriptionProperties;
import com.google.pubsub.v1.Subscription;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * One streaming pull. gRPC delivers its requests one at a time. All output (messages, heartbeats, confirmations and the
 * final status) goes through {@link #send}, which never runs concurrently with itself.
 */
final class StreamingPullCall implements StreamObserver<StreamingPullRequest>, Receiver {

    // Small batches, so that several streams on a subscription share a backlog.
    private static final int MAX_BATCH = 50;
    private static final StreamingPullResponse HEARTBEAT = StreamingPullResponse.getDefaultInstance();
    private static final long MAX_BATCH_BYTES = 1024 * 1024;

    private final Registry registry;
    private final Timers timers;
    private final ServerCallStreamObserver<StreamingPullResponse> responses;
    private final AtomicInteger wakeUps = new AtomicInteger();
    private final Queue<StreamingPullResponse> answersDue = new ConcurrentLinkedQueue<>();
    private final AtomicReference<@Nullable Status> end = new AtomicReference<>();
    private volatile @Nullable LiveSubscription subscription;
    private volatile int ackDeadlineSeconds;
    private Lessee lessee = new Lessee("", 0, 0);
    private boolean keepAlive;

    StreamingPullCall(Registry registry, Timers timers, ServerCallStreamObserver<StreamingPullResponse> responses) {
        this.registry = registry;
        this.timers = timers;
        this.responses = responses;
        responses.setOnReadyHandler(this::wake);
        responses.setOnCancelHandler(this::leave);
    }

    @Override
    public void onNext(StreamingPullRequest request) {
        try {
            LiveSubscription open = subscription;
            if (open == null) {
                open(request);
            } else {
                StreamingPullRequests.requireSubsequent(request);
                follow(open, request);
            }
        } catch (StatusRuntimeException e) {
            terminate(e.getStatus());
        }
    }

    @Override
    public void onError(Throwable cause) {
        leave();
    }

    @Override
    public void onCompleted() {
        LiveSubscription open = subscription;
        if (open == null || !open.keepsHalfClosedStreams()) {
            terminate(Status.OK);
        }
    }

    @Override
    public Lessee lessee() {
        return lessee;
    }

    @Override
    public boolean isStream() {
        return true;
    }

    @Override
    public void wake() {
        if (wakeUps.getAndIncrement() == 0) {
            timers.execute(this::send);
        }
    }

    @Override
    public void terminate(Status status) {
        end.compareAndSet(null, status);
        wake();
    }

    private void open(StreamingPullRequest request) {
        StreamingPullRequests.requireInitial(request);
        LiveSubscription found = registry.subscription(request.getSubscription());
        ackDeadlineSeconds = request.getStreamAckDeadlineSeconds();
        keepAlive = StreamingPullRequests.asksForKeepAlive(request);
        lessee = new Lessee(
                request.getClientId(), request.getMaxOutstandingMessages(), request.getMaxOutstandingBytes());
        found.connect(this);
        subscription = found;
        if (end.get() != null || responses.isCancelled()) {
            // The call ended while it was connecting, so nothing else will disconnect it.
            leave();
            return;
        }
        Duration lifetime = found.streamLifetime();
        if (!lifetime.isZero()) {
            timers.after(
                    lifetime, () -> terminate(Status.UNAVAILABLE.withDescription("The stream's lifetime has ended")));
        }
        // The first response tells the client how the subscription is set up.
        answersDue.add(HEARTBEAT);
        apply(found, request);
        wake();
    }

    private void follow(LiveSubscription open, StreamingPullRequest request) {
        if (request.getStreamAckDeadlineSeconds() > 0) {
            Limits.requireAckDeadline(request.getStreamAckDeadlineSeconds());
            ackDeadlineSeconds = request.getStreamAckDeadlineSeconds();
        }
        apply(open, request);
        // A client with keep-alive enabled pings with empty requests, and considers the stream dead if a ping is not
        // answered within 15 seconds.
        if (keepAlive && StreamingPullRequests.isPing(request)) {
            answersDue.add(HEARTBEAT);
            wake();
        }
    }

    /** Applies a request's acks and deadline changes. Confirms them only with exactly-once delivery. */
    private void apply(LiveSubscription open, StreamingPullRequest request) {
        if (request.getModifyDeadlineAckIdsCount() != request.getModifyDeadlineSecondsCount()) {
            throw Errors.invalid("modify_deadline_ack_ids and modify_deadline_seconds differ in size");
        }
        StreamingPullResponse.Builder confirmation = StreamingPullResponse.newBuilder();
        boolean confirmed = false;
        if (request.getAckIdsCount() > 0) {
            AckResults results = open.acknowledge(request.getAckIdsList());
            confirmation.setAcknowledgeConfirmation(results.ofAcks());
            confirmed |= results.exactlyOnce();
        }
        if (request.getModifyDeadlineAckIdsCount() > 0) {
            AckResults results =
                    open.modifyDeadlines(request.getModifyDeadlineAckIdsList(), request::getModifyDeadlineSeconds);
            confirmation.setModifyAckDeadlineConfirmation(results.ofDeadlines());
            confirmed |= results.exactlyOnce();
        }
        if (confirmed) {
            answersDue.add(confirmation.build());
            wake();
        }
    }

    private void send() {
        int seen = wakeUps.get();
        Status status = end.get();
        if (status != null) {
            // Leave wakeUps above zero, so that no further send is ever scheduled.
            leave();
            finish(status);
            return;
        }
        boolean more = false;
        LiveSubscription open = subscription;
        if (open != null) {
            for (StreamingPullResponse due = answersDue.poll(); due != null; due = answersDue.poll()) {
                responses.onNext(complete(open, due.toBuilder()));
            }
            more = sendBatch(open);
        }
        // Requeue instead of looping, so that other streams get their share of the threads.
        if (more || wakeUps.addAndGet(-seen) != 0) {
            timers.execute(this::send);
        }
    }

    private boolean sendBatch(LiveSubscription open) {
        if (!responses.isReady()) {
            return false;
        }
        List<Lease> batch = open.take(this, ackDeadlineSeconds, MAX_BATCH, MAX_BATCH_BYTES);
        if (batch.isEmpty()) {
            return false;
        }
        if (responses.isCancelled()) {
            open.takeBack(batch);
            return false;
        }
        StreamingPullResponse.Builder response = StreamingPullResponse.newBuilder();
        batch.forEach(lease -> response.addReceivedMessages(lease.received()));
        responses.onNext(complete(open, response));
        return true;
    }

    /** Adds the subscription's properties, which every response must carry. */
    private static StreamingPullResponse complete(LiveSubscription open, StreamingPullResponse.Builder response) {
        Subscription config = open.config();
        return response.setSubscriptionProperties(SubscriptionProperties.newBuilder()
                        .setMessageOrderingEnabled(config.getEnableMessageOrdering())
                        .setExactlyOnceDeliveryEnabled(config.getEnableExactlyOnceDelivery()))
                .build();
    }

    private void finish(Status status) {
        if (responses.isCancelled()) {
            return;
        }
        if (status.isOk()) {
            responses.onCompleted();
        } else {
            responses.onError(status.asRuntimeException());
        }
    }

    private void leave() {
        LiveSubscription open = subscription;
        if (open != null) {
            open.disconnect(this);
        }
    }
}
