package io.github.flowablepubsub.server.broker;

import com.google.protobuf.Timestamp;
import com.google.pubsub.v1.PubsubMessage;
import com.google.pubsub.v1.Subscription;
import io.github.flowablepubsub.server.support.Internal;
import io.github.flowablepubsub.server.support.Polling;
import io.grpc.Status;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import java.util.function.IntUnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The state of one Pub/Sub subscription: its messages, waiting pull calls, counters and simulated faults, all under one
 * lock. Pull calls are woken or ended only after the lock is released, because they call back into this class for
 * messages.
 */
@Internal
public final class LiveSubscription {

    private static final Duration DRAIN_TIMEOUT = Duration.ofSeconds(5);

    private final ReentrantLock lock = new ReentrantLock();
    private final Condition emptied = lock.newCondition();
    private final MessageQueue queue;
    private final Receivers receivers = new Receivers();
    private final Counters counters = new Counters();
    private final Registry registry;
    private volatile Subscription config;
    private @Nullable Status outage;
    private boolean losingAcks;
    private boolean draining;
    private volatile boolean keepingHalfClosed;
    private volatile Duration streamLifetime = Duration.ZERO;

    LiveSubscription(Subscription config, Registry registry, ServerMemory memory) {
        this.config = config;
        this.queue = new MessageQueue(config.getEnableMessageOrdering(), DeliveryPolicy.of(config), memory);
        this.registry = registry;
    }

    public Subscription config() {
        return config;
    }

    void reconfigure(Subscription changed) {
        change(() -> {
            config = changed;
            queue.policy(DeliveryPolicy.of(changed));
            return true;
        });
    }

    void topicDeleted() {
        reconfigure(config.toBuilder().setTopic(ResourceNames.DELETED_TOPIC).build());
    }

    /**
     * Registers a pull call that waits for messages. During a simulated outage, throws the outage's gRPC error instead.
     */
    void connect(Receiver receiver) {
        lock.lock();
        try {
            if (outage != null) {
                throw outage.asRuntimeException();
            }
            receivers.add(receiver);
            if (receiver.isStream()) {
                counters.streamsOpened++;
            }
        } finally {
            lock.unlock();
        }
    }

    void disconnect(Receiver receiver) {
        change(() -> receivers.remove(receiver));
    }

    void enqueue(List<PubsubMessage> messages) {
        change(() -> {
            messages.forEach(queue::add);
            return true;
        });
    }

    /**
     * Leases pending messages to a pull call. Returns an empty list if the call has disconnected, or during a reset.
     */
    List<Lease> take(Receiver receiver, int deadlineSeconds, int maxMessages, long maxBytes) {
        lock.lock();
        try {
            if (draining || !receivers.contains(receiver)) {
                return List.of();
            }
            List<Lease> batch = queue.take(receiver.lessee(), deadlineAfter(deadlineSeconds), maxMessages, maxBytes);
            counters.deliveries += batch.size();
            return batch;
        } finally {
            lock.unlock();
        }
    }

    /** Cancels leases whose messages could not be sent, without counting them as deliveries. */
    void takeBack(List<Lease> unsent) {
        change(() -> {
            counters.deliveries -= unsent.size();
            unsent.forEach(queue::takeBack);
            return true;
        });
    }

    AckResults acknowledge(List<String> ackIds) {
        AckIds.requireWellFormed(ackIds);
        Map<String, AckOutcome> outcomes = new LinkedHashMap<>();
        change(() -> {
            long before = counters.acks;
            for (String ackId : queue.inOrder(ackIds)) {
                AckOutcome outcome = losingAcks ? AckOutcome.UNAVAILABLE : queue.ack(ackId);
                counters.acked(outcome == AckOutcome.DONE);
                outcomes.put(ackId, outcome);
            }
            return counters.acks > before;
        });
        return new AckResults(config.getEnableExactlyOnceDelivery(), outcomes);
    }

    /** Sets the ack deadlines to the given seconds from now; zero nacks a message. */
    AckResults modifyDeadlines(List<String> ackIds, IntUnaryOperator secondsAt) {
        AckIds.requireWellFormed(ackIds);
        for (int i = 0; i < ackIds.size(); i++) {
            Limits.requireExtension(secondsAt.applyAsInt(i));
        }
        Map<String, AckOutcome> outcomes = new LinkedHashMap<>();
        change(() -> {
            for (int i = 0; i < ackIds.size(); i++) {
                outcomes.put(ackIds.get(i), modifyDeadline(ackIds.get(i), secondsAt.applyAsInt(i)));
            }
            return true;
        });
        return new AckResults(config.getEnableExactlyOnceDelivery(), outcomes);
    }

    private AckOutcome modifyDeadline(String ackId, int seconds) {
        if (seconds > 0) {
            return queue.extend(ackId, deadlineAfter(seconds));
        }
        AckOutcome outcome = queue.nack(ackId);
        if (outcome == AckOutcome.DONE) {
            counters.nacks++;
        }
        return outcome;
    }

    /** Acks the messages published before {@code time}, and redelivers the retained messages published since then. */
    void seek(Timestamp time, Timestamp now) {
        change(() -> {
            queue.seek(time, now);
            return true;
        });
    }

    /** Drops the messages whose retention is over. */
    void forget(Timestamp now) {
        change(() -> queue.forget(now));
    }

    /**
     * Expires the leases whose ack deadline has passed, and makes messages deliverable once their backoff has ended.
     */
    void sweep(long now) {
        change(() -> {
            int count = queue.expire(now);
            counters.expirations += count;
            return queue.releaseDue(now) || count > 0;
        });
    }

    /**
     * Removes all messages and ends the simulated faults. Waits for outstanding messages first, because the client
     * would otherwise store them in the inbox after the reset.
     */
    void reset() {
        change(() -> {
            draining = true;
            losingAcks = false;
            keepingHalfClosed = false;
            streamLifetime = Duration.ZERO;
            outage = null;
            return false;
        });
        try {
            Polling.until(DRAIN_TIMEOUT, this::stats, now -> now.outstanding() == 0 || now.openStreams() == 0);
        } finally {
            change(() -> {
                queue.clear();
                draining = false;
                return false;
            });
        }
    }

    public void expireAll() {
        change(() -> {
            counters.expirations += queue.expireAll();
            return true;
        });
    }

    public void redeliver() {
        change(() -> {
            queue.redeliverAll();
            return true;
        });
    }

    public void loseAcks(boolean lose) {
        change(() -> {
            losingAcks = lose;
            return false;
        });
    }

    public void keepHalfClosedStreams(boolean keep) {
        keepingHalfClosed = keep;
    }

    boolean keepsHalfClosedStreams() {
        return keepingHalfClosed;
    }

    public void closeStreamsAfter(Duration lifetime) {
        if (lifetime.isNegative()) {
            throw new IllegalArgumentException(
                    "A stream's lifetime must be positive, or zero for no limit: " + lifetime);
        }
        streamLifetime = lifetime;
    }

    /** Returns how long a stream that opens now may live; zero for no limit. */
    Duration streamLifetime() {
        return streamLifetime;
    }

    long unackedBytes() {
        return queue.unackedBytes();
    }

    void delete() {
        fail(Errors.notFound(config.getName()));
        queue.forgetAcked();
    }

    public void fail(Status status) {
        if (status.isOk()) {
            throw new IllegalArgumentException("An outage needs an error status, not OK");
        }
        List<Receiver> ended;
        lock.lock();
        try {
            outage = status;
            ended = receivers.removeAll();
        } finally {
            lock.unlock();
        }
        ended.forEach(receiver -> receiver.terminate(status));
    }

    /** Stops delivering messages to the pull calls that are open now, but leaves those calls open. */
    public void mute() {
        change(() -> {
            receivers.removeAll();
            return true;
        });
    }

    public void heal() {
        change(() -> {
            outage = null;
            return false;
        });
    }

    public SubscriptionCounts stats() {
        lock.lock();
        try {
            return counters.stats(queue, receivers.streams());
        } finally {
            lock.unlock();
        }
    }

    public void awaitEmpty(Duration timeout) {
        lock.lock();
        try {
            long nanos = timeout.toNanos();
            while (queue.unacked() > 0) {
                if (nanos <= 0) {
                    throw new IllegalStateException(
                            config.getName() + " is not empty after " + timeout + ": " + stats());
                }
                nanos = emptied.awaitNanos(nanos);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("Interrupted while waiting for " + config.getName(), e);
        } finally {
            lock.unlock();
        }
    }

    /**
     * Runs the action under the lock. After unlocking, wakes the waiting pull calls if the action returned true, and
     * forwards new dead letters to the dead-letter topic.
     */
    private void change(BooleanSupplier action) {
        List<Receiver> woken = List.of();
        List<DeadLetter> died;
        lock.lock();
        try {
            if (action.getAsBoolean() && queue.hasPending()) {
                woken = receivers.inTurn();
            }
            died = queue.takeDeadLetters();
            if (queue.unacked() == 0) {
                emptied.signalAll();
            }
        } finally {
            lock.unlock();
        }
        woken.forEach(Receiver::wake);
        died.forEach(this::forward);
    }

    private void forward(DeadLetter letter) {
        boolean forwarded = registry.forward(letter.topic(), letter.wrapped(config.getName()));
        change(() -> {
            queue.bury(letter, forwarded);
            if (forwarded) {
                counters.deadLettered++;
            }
            return true;
        });
    }

    private static long deadlineAfter(int seconds) {
        return System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
    }
}
