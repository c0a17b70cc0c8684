package io.github.flowablepubsub.bench;

import io.github.flowablepubsub.channel.DelegateExpressions;
import io.github.flowablepubsub.channel.pipeline.EventDefinitions;
import io.github.flowablepubsub.channel.pipeline.MessageReader;
import io.github.flowablepubsub.delivery.correlation.Correlator;
import io.github.flowablepubsub.delivery.correlation.EarlierTimers;
import io.github.flowablepubsub.delivery.correlation.InstanceLocks;
import io.github.flowablepubsub.delivery.correlation.OlderMessages;
import io.github.flowablepubsub.delivery.correlation.Outcome;
import io.github.flowablepubsub.delivery.correlation.PendingMessage;
import io.github.flowablepubsub.delivery.correlation.TimerExecutors;
import io.github.flowablepubsub.delivery.correlation.Turn;
import io.github.flowablepubsub.events.Tracing;
import io.github.flowablepubsub.store.Triggered;

/**
 * A correlator that reports each message as delivered without doing anything, to measure the cost of the inbox alone.
 */
final class Nothing extends Correlator {

    Nothing(Node node) {
        this(node, new EventDefinitions(node.eventRegistry()));
    }

    private Nothing(Node node, EventDefinitions definitions) {
        super(
                node.configuration(),
                node.eventRegistry(),
                node.channels(),
                new MessageReader(
                        definitions, new DelegateExpressions(node.eventRegistry()), (channel, revision) -> ""),
                definitions,
                Tracing.NONE,
                (finding, key, element) -> false,
                new OlderMessages(node.channels(), node.eventRegistry(), () -> {}),
                (channel, before) -> false,
                new EarlierTimers(node.channels(), new TimerExecutors(node.configuration())));
    }

    @Override
    public Outcome correlate(PendingMessage message, InstanceLocks locks, Turn turn, Runnable beforeDelivery) {
        beforeDelivery.run();
        return new Outcome.Delivered(Triggered.NONE);
    }
}
