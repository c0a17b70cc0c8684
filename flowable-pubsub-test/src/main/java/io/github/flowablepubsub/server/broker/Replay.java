package io.github.flowablepubsub.server.broker;

import com.google.common.collect.Lists;
import com.google.protobuf.Timestamp;
import com.google.protobuf.util.Timestamps;
import java.util.List;

/**
 * Bulk changes to the messages of a Pub/Sub subscription: seeking, forced redelivery, and dropping messages whose
 * retention has ended. Guarded by the subscription's lock.
 */
final class Replay {

    private final Backlog backlog;
    /**
     * No stored message was published before this time. Until the retention cut-off passes this time, the scan for
     * expired messages is skipped.
     */
    private Timestamp oldest = Timestamps.MIN_VALUE;

    Replay(Backlog backlog) {
        this.backlog = backlog;
    }

    /**
     * Acks the messages published before {@code time}. Acked messages published since then are queued for redelivery,
     * if they were retained.
     *
     * @param retainedFrom messages published before this time are no longer retained
     * @param retain whether the subscription retains acked messages
     */
    void seek(Timestamp time, Timestamp retainedFrom, boolean retain) {
        backlog.history().forgetBefore(retainedFrom);
        for (Lane lane : backlog.lanes()) {
            lane.unackedBefore(time).forEach(message -> backlog.ack(lane, message, retain));
            QueuedMessage acked = lane.firstRetainedAcked();
            if (acked != null) {
                backlog.rewind(lane, acked);
                backlog.settle(lane);
            }
        }
        restore(backlog.history().removeRetainedSince(time));
    }

    /** Queues all delivered messages for redelivery, including the acked messages that are still remembered. */
    void redeliverAll() {
        for (Lane lane : backlog.lanes()) {
            backlog.rewind(lane);
            backlog.settle(lane);
        }
        restore(backlog.history().removeAll());
    }

    /** Drops the messages published before {@code time}, acked or not, and returns whether any were unacked. */
    boolean forgetBefore(Timestamp time, Timestamp now) {
        if (Timestamps.compare(time, oldest) <= 0) {
            return false;
        }
        backlog.history().forgetBefore(time);
        int before = backlog.unacked();
        for (Lane lane : backlog.lanes()) {
            List<QueuedMessage> tooOld = lane.unackedBefore(time);
            if (!tooOld.isEmpty()) {
                backlog.rewind(lane);
                tooOld.forEach(message -> backlog.drop(lane, message));
            }
        }
        oldest = backlog.oldest(now);
        return backlog.unacked() < before;
    }

    void clear() {
        forgetBefore(Timestamps.MAX_VALUE, Timestamps.MIN_VALUE);
    }

    /** Puts acked messages back at the head of their lanes, keeping their original order. */
    private void restore(List<AckedHistory.Entry> entries) {
        Lists.reverse(entries).forEach(entry -> backlog.restore(entry.key(), entry.message()));
    }
}
