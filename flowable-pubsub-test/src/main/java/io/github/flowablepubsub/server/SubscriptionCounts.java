package io.github.flowablepubsub.server;

/** A snapshot of the counters of one Pub/Sub subscription. {@code SubscriptionStats} documents each component. */
record SubscriptionCounts(
        int backlog,
        int outstanding,
        int unacked,
        long deliveries,
        long acks,
        long ignoredAcks,
        long nacks,
        long expirations,
        long deadLettered,
        int openStreams,
        long streamsOpened) {}
