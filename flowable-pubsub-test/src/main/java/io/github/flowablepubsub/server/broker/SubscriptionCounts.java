package io.github.flowablepubsub.server.broker;

import io.github.flowablepubsub.server.support.Internal;

/** A snapshot of the counters of one Pub/Sub subscription. {@code SubscriptionStats} documents each component. */
@Internal
public record SubscriptionCounts(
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
