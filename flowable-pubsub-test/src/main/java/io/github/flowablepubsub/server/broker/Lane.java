package io.github.flowablepubsub.server.broker;

import com.google.protobuf.Timestamp;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A queue of messages that the server delivers in order: either all messages of one ordering key, or a single unordered
 * message. Guarded by the lock of the Pub/Sub subscription.
 *
 * <p>Like Pub/Sub, a lane delivers several messages without waiting for acks, to one client at a time. When a message
 * is nacked or its ack deadline expires, that message and all later messages of the lane are redelivered, even if they
 * were acked.
 */
final class Lane {

    private final String key;
    private final Deque<QueuedMessage> delivered = new ArrayDeque<>();
    private final Deque<QueuedMessage> pending = new ArrayDeque<>();
    private @Nullable Lessee holder;
    private int holds;

    Lane(String key) {
        this.key = key;
    }

    /** Returns the lane's ordering key; empty for an unordered message. */
    String key() {
        return key;
    }

    boolean isEmpty() {
        return pending.isEmpty() && delivered.isEmpty();
    }

    boolean hasPending() {
        return !pending.isEmpty();
    }

    boolean isPending(QueuedMessage message) {
        return pending.contains(message);
    }

    /** Returns whether the lane's next message is in a retry backoff, which also delays the lane's later messages. */
    boolean backsOff() {
        return hasPending() && pending.getFirst().backsOff();
    }

    /** Returns the {@link System#nanoTime()} at which the next message's backoff ends. Valid only during a backoff. */
    long due() {
        return pending.getFirst().due();
    }

    /** Ends the retry backoff of the lane's next message if the delay has elapsed. Returns true if a backoff ended. */
    boolean endBackOff(long now) {
        return backsOff() && due() - now <= 0 && pending.getFirst().endBackOff();
    }

    /** Returns whether this lane's deliveries are suspended while a message is forwarded to the dead-letter topic. */
    boolean isHeld() {
        return holds > 0;
    }

    void hold() {
        holds++;
    }

    void release() {
        holds--;
    }

    /** Removes a pending message permanently; returns false if it is not pending. */
    boolean remove(QueuedMessage message) {
        return pending.remove(message);
    }

    void add(QueuedMessage message) {
        pending.addLast(message);
    }

    /** Puts a previously acked message back at the head of the lane, for redelivery. */
    void restore(QueuedMessage message) {
        pending.addFirst(message);
    }

    boolean offersTo(Lessee lessee) {
        return hasPending() && (delivered.isEmpty() || holder == null || lessee.continues(holder));
    }

    /**
     * Returns the next pending message, and records it as delivered to {@code lessee}, the pulling client. Call this
     * method only if {@link #offersTo} is true.
     */
    QueuedMessage take(Lessee lessee) {
        QueuedMessage message = pending.removeFirst();
        delivered.addLast(message);
        holder = lessee;
        return message;
    }

    /**
     * Removes and returns the acked messages at the head of the lane. No unacked message precedes them, so a nack can
     * no longer cause their redelivery.
     */
    List<QueuedMessage> removeFinished() {
        List<QueuedMessage> finished = new ArrayList<>(1);
        while (!delivered.isEmpty() && delivered.getFirst().acked()) {
            finished.add(delivered.removeFirst());
        }
        while (delivered.isEmpty() && hasPending() && pending.getFirst().acked()) {
            finished.add(pending.removeFirst());
        }
        return finished;
    }

    /**
     * Moves the message, and all messages delivered after it, back to the pending queue. Returns the moved messages in
     * delivery order.
     */
    List<QueuedMessage> rewind(QueuedMessage message) {
        List<QueuedMessage> back = new ArrayList<>(1);
        QueuedMessage last;
        do {
            last = delivered.removeLast();
            pending.addFirst(last);
            back.add(last);
        } while (last != message);
        Collections.reverse(back);
        return back;
    }

    boolean isFirstDelivered(QueuedMessage message) {
        return delivered.peekFirst() == message;
    }

    List<QueuedMessage> unackedBefore(Timestamp time) {
        return Stream.concat(delivered.stream(), pending.stream())
                .filter(message -> !message.acked() && message.publishedBefore(time))
                .toList();
    }

    /** Returns the minimum of {@code ifEmpty} and the publish times of the lane's messages. */
    Timestamp oldest(Timestamp ifEmpty) {
        return Stream.concat(delivered.stream(), pending.stream())
                .map(QueuedMessage::publishTime)
                .reduce(ifEmpty, Backlog::min);
    }

    /**
     * Returns the lane's first message that is acked and retained for a seek, or null if there is none. An acked
     * message stays in the lane while an earlier message is unacked.
     */
    @Nullable
    QueuedMessage firstRetainedAcked() {
        return delivered.stream()
                .filter(message -> message.acked() && message.retained())
                .findFirst()
                .orElse(null);
    }

    /** Returns the oldest delivered message that can still be redelivered; null if there is none. */
    @Nullable
    QueuedMessage firstDelivered() {
        return delivered.peekFirst();
    }
}
