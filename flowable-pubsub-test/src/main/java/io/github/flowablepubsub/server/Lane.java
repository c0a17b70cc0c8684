package io.github.flowablepubsub.server;

import com.google.protobuf.Timestamp;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Messages that are delivered in order: those of one ordering key, or a single unordered one. Guarded by the
 * subscription's lock.
 *
 * <p>Like Pub/Sub, it delivers several messages of a key without waiting for acks, to one client at a time. When one is
 * nacked or expires, it and all its successors are redelivered, including acked ones.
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

    /** Returns whether the lane's next message is in a retry backoff, which also delays all after it. */
    boolean backsOff() {
        return hasPending() && pending.getFirst().backsOff();
    }

    /** Returns the {@link System#nanoTime()} at which the next message's backoff ends. Valid only during a backoff. */
    long due() {
        return pending.getFirst().due();
    }

    /** Ends the backoff of the next message if it is due, and returns whether it did. */
    boolean endBackOff(long now) {
        return backsOff() && due() - now <= 0 && pending.getFirst().endBackOff();
    }

    /** Whether nothing may be delivered because a message is on its way to the dead-letter topic. */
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

    /** Puts a message that had left the lane back at its head. */
    void restore(QueuedMessage message) {
        pending.addFirst(message);
    }

    boolean offersTo(Lessee lessee) {
        return hasPending() && (delivered.isEmpty() || holder == null || lessee.continues(holder));
    }

    /** Hands the next pending message to the lessee. Call it only if {@link #offersTo} is true. */
    QueuedMessage take(Lessee lessee) {
        QueuedMessage message = pending.removeFirst();
        delivered.addLast(message);
        holder = lessee;
        return message;
    }

    /** Removes and returns the acked messages at the head of the lane, which no nack can cause to be redelivered. */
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

    /** Makes a delivered message and all its successors pending again; returns those that were delivered, in order. */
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

    /** Returns the earliest publish time in the lane, or the given time if that is earlier or the lane is empty. */
    Timestamp oldest(Timestamp ifEmpty) {
        return Stream.concat(delivered.stream(), pending.stream())
                .map(QueuedMessage::publishTime)
                .reduce(ifEmpty, Backlog::min);
    }

    /**
     * Returns the first retained, acked message that is still in the lane because an earlier one is unacked; null if
     * there is none.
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
