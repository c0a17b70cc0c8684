package io.github.flowablepubsub.subscriber;

import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.capacity.NodeCapacity;
import io.github.flowablepubsub.channel.ChannelRegistry;
import io.github.flowablepubsub.events.EventPublisher;
import io.github.flowablepubsub.pipeline.MessageReader;
import io.github.flowablepubsub.store.MessageStore;
import java.time.Duration;
import java.util.concurrent.ScheduledExecutorService;

/**
 * The collaborators that all intakes of a node share.
 *
 * @param patience how long messages are held while the database is unavailable, before they are nacked
 */
@Internal
public record IntakeContext(
        ChannelRegistry channels,
        MessageReader reader,
        MessageStore store,
        NodeCapacity capacity,
        ConsumerPauses pauses,
        EventPublisher events,
        ScheduledExecutorService scheduler,
        Duration patience) {}
