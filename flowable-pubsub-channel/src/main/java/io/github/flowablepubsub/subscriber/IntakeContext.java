package io.github.flowablepubsub.subscriber;

import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.channel.ChannelRegistry;
import io.github.flowablepubsub.channel.capacity.NodeCapacity;
import io.github.flowablepubsub.channel.pipeline.MessageReader;
import io.github.flowablepubsub.events.EventPublisher;
import io.github.flowablepubsub.store.DatabaseProbe;
import io.github.flowablepubsub.store.MessageStore;
import java.time.Duration;
import java.util.concurrent.ScheduledExecutorService;

/**
 * The collaborators that all {@link MessageIntake}s of a node share.
 *
 * @param databaseTimeout how long storing or delivering a message may keep failing with database errors before the
 *     consumer stops pulling
 */
@Internal
public record IntakeContext(
        ChannelRegistry channels,
        MessageReader reader,
        MessageStore store,
        DatabaseProbe probe,
        NodeCapacity capacity,
        ConsumerPauses pauses,
        EventPublisher events,
        ScheduledExecutorService scheduler,
        Duration databaseTimeout) {}
