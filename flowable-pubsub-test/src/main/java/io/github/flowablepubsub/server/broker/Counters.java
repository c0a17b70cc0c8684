package io.github.flowablepubsub.server.broker;

/** Counts the deliveries, acks and streams of one Pub/Sub subscription. Guarded by the subscription's lock. */
final class Counters {

    long deliveries;
    long acks;
    long ignoredAcks;
    long nacks;
    long expirations;
    long deadLettered;
    long streamsOpened;

    void acked(boolean effective) {
        if (effective) {
            acks++;
        } else {
            ignoredAcks++;
        }
    }

    SubscriptionCounts stats(MessageQueue queue, int openStreams) {
        int backlog = queue.unacked() - queue.outstanding();
        return new SubscriptionCounts(
                backlog,
                queue.outstanding(),
                queue.unacked(),
                deliveries,
                acks,
                ignoredAcks,
                nacks,
                expirations,
                deadLettered,
                openStreams,
                streamsOpened);
    }
}
