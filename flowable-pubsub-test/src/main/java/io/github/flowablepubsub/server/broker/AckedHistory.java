package io.github.flowablepubsub.server.broker;

import com.google.protobuf.Timestamp;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.Predicate;

/**
 * The acked messages of a Pub/Sub subscription. If the subscription retains acked messages, they are kept until their
 * retention period ends. Otherwise only the most recent are kept, so that a test can have them redelivered. Guarded by
 * the subscription's lock.
 */
final class AckedHistory {

    static final int MAX_MESSAGES = 10_000;
    private static final long MAX_BYTES = 64L * 1024 * 1024;

    /** An acked message and its ordering key. The key is empty for an unordered message. */
    record Entry(String key, QueuedMessage message) {}

    private final Deque<Entry> entries = new ArrayDeque<>();
    private long bytes;

    void add(String key, QueuedMessage message) {
        entries.addLast(new Entry(key, message));
        bytes += message.size();
        while ((entries.size() > MAX_MESSAGES || bytes > MAX_BYTES)
                && !entries.getFirst().message().retained()) {
            bytes -= entries.removeFirst().message().size();
        }
    }

    /** Removes and returns all acked messages, in the order of their acks. */
    List<Entry> removeAll() {
        return remove(entry -> true);
    }

    /**
     * Removes and returns the messages that a seek to {@code time} replays: those that were retained after their ack,
     * and published at or after {@code time}. They are returned in the order of their acks.
     */
    List<Entry> removeRetainedSince(Timestamp time) {
        return remove(entry -> entry.message().retained() && !entry.message().publishedBefore(time));
    }

    /** Drops the acked messages that were published before {@code time}. */
    void forgetBefore(Timestamp time) {
        var unused = remove(entry -> entry.message().publishedBefore(time));
    }

    /** Returns the minimum of {@code ifEmpty} and the publish times of all acked messages. */
    Timestamp oldest(Timestamp ifEmpty) {
        return entries.stream().map(entry -> entry.message().publishTime()).reduce(ifEmpty, Backlog::min);
    }

    /** Excludes all acked messages from future seeks. Called when {@code retain_acked_messages} is turned off. */
    void endRetention() {
        entries.forEach(entry -> entry.message().retained(false));
    }

    private List<Entry> remove(Predicate<Entry> wanted) {
        List<Entry> removed = new ArrayList<>();
        // Rotate through the deque once, so that removal takes linear time.
        for (int i = entries.size(); i > 0; i--) {
            Entry entry = entries.removeFirst();
            if (wanted.test(entry)) {
                bytes -= entry.message().size();
                removed.add(entry);
            } else {
                entries.addLast(entry);
            }
        }
        return removed;
    }
}
