package io.github.flowablepubsub.server.broker;

import com.google.common.collect.Comparators;
import com.google.pubsub.v1.PullRequest;
import com.google.pubsub.v1.PullResponse;
import io.grpc.Context;
import io.grpc.Deadline;
import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * One unary pull call. Responds as soon as messages are available, or with no messages after a timeout. Synchronizes on
 * {@code this}, so that only one thread responds.
 */
final class PullCall implements Receiver {

    private static final Duration MAX_WAIT = Duration.ofSeconds(5);
    private static final Duration ANSWER_MARGIN = Duration.ofSeconds(1);
    private static final int MAX_MESSAGES = 1000;
    private static final long MAX_RESPONSE_BYTES = 8L * 1024 * 1024;

    private final LiveSubscription subscription;
    private final PullRequest request;
    private final ServerCallStreamObserver<PullResponse> response;
    private final Lessee lessee;
    private boolean answered;

    PullCall(LiveSubscription subscription, PullRequest request, ServerCallStreamObserver<PullResponse> response) {
        this.subscription = subscription;
        this.request = request;
        this.response = response;
        this.lessee = new Lessee("", 0, 0);
    }

    @SuppressWarnings("deprecation") // clients may still send return_immediately
    void start(Timers timers) {
        if (request.getMaxMessages() <= 0) {
            throw Errors.invalid("max_messages must be greater than 0");
        }
        response.setOnCancelHandler(this::cancelled);
        subscription.connect(this);
        if (!answer(request.getReturnImmediately())) {
            timers.after(wait(Context.current().getDeadline()), () -> answer(true));
        }
    }

    @Override
    public Lessee lessee() {
        return lessee;
    }

    @Override
    public boolean isStream() {
        return false;
    }

    @Override
    public void wake() {
        answer(false);
    }

    @Override
    public synchronized void terminate(Status status) {
        if (!answered) {
            answered = true;
            response.onError(status.asRuntimeException());
        }
    }

    private void cancelled() {
        synchronized (this) {
            answered = true;
        }
        subscription.disconnect(this);
    }

    /**
     * Responds if there are messages or {@code evenIfEmpty} is set, and returns whether the pull has been answered by
     * now.
     */
    private boolean answer(boolean evenIfEmpty) {
        List<Lease> batch;
        synchronized (this) {
            if (answered) {
                return true;
            }
            batch = take();
            if (batch.isEmpty() && !evenIfEmpty) {
                return false;
            }
            answered = true;
        }
        // This runs outside the synchronized block, because returning leases and disconnecting wake other pull calls,
        // which take their own locks.
        if (response.isCancelled()) {
            subscription.takeBack(batch);
        } else {
            respond(batch);
        }
        subscription.disconnect(this);
        return true;
    }

    private List<Lease> take() {
        int deadline = subscription.config().getAckDeadlineSeconds();
        int max = Math.min(request.getMaxMessages(), MAX_MESSAGES);
        return subscription.take(this, deadline, max, MAX_RESPONSE_BYTES);
    }

    private void respond(List<Lease> batch) {
        PullResponse.Builder result = PullResponse.newBuilder();
        batch.forEach(lease -> result.addReceivedMessages(lease.received()));
        response.onNext(result.build());
        response.onCompleted();
    }

    /**
     * Returns how long to wait for messages. The wait ends before the client's deadline, so that the client gets an
     * empty response instead of an error.
     */
    private static Duration wait(@Nullable Deadline clientDeadline) {
        if (clientDeadline == null) {
            return MAX_WAIT;
        }
        Duration left = Duration.ofNanos(Math.max(0, clientDeadline.timeRemaining(TimeUnit.NANOSECONDS)));
        Duration margin = Comparators.min(ANSWER_MARGIN, left.dividedBy(4));
        return Comparators.min(MAX_WAIT, left.minus(margin));
    }
}
