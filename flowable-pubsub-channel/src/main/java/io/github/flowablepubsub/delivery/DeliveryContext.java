package io.github.flowablepubsub.delivery;

import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.channel.ChannelRegistry;
import io.github.flowablepubsub.delivery.correlation.Correlator;
import io.github.flowablepubsub.store.InboxTransactions;

/** The collaborators that all deliveries of a node share, in both ack modes. */
@Internal
public record DeliveryContext(
        InboxTransactions transactions,
        ChannelRegistry channels,
        Correlator correlator,
        CompositeFailureClassifier failures,
        RunningDeliveries running,
        DeliveryReporter reporter) {}
