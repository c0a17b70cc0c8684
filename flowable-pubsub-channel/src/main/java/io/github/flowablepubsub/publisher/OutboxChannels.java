package io.github.flowablepubsub.publisher;

import io.github.flowablepubsub.inbox.ChannelId;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Supplier;
import org.flowable.common.engine.api.FlowableObjectNotFoundException;
import org.flowable.eventregistry.api.EventRepositoryService;
import org.flowable.eventregistry.model.ChannelModel;
import org.flowable.eventregistry.model.OutboundChannelModel;

/**
 * Finds the latest version of the channels of outbox rows, so that a corrected topic applies to a retry. Each channel
 * is read once.
 */
final class OutboxChannels {

    private final EventRepositoryService repository;
    private final Map<ChannelId, Supplier<PubSubOutboundChannelAdapter>> found = new HashMap<>();

    OutboxChannels(EventRepositoryService repository) {
        this.repository = repository;
    }

    /** Reads the channel now. The supplier needs no connection, and throws if the channel could not be read. */
    Supplier<PubSubOutboundChannelAdapter> find(ChannelId channel) {
        return found.computeIfAbsent(channel, any -> {
            try {
                PubSubOutboundChannelAdapter adapter = read(channel);
                return () -> adapter;
            } catch (RuntimeException e) {
                return () -> {
                    throw e;
                };
            }
        });
    }

    private PubSubOutboundChannelAdapter read(ChannelId channel) {
        ChannelModel model;
        try {
            model = channel.tenantId().isEmpty()
                    ? repository.getChannelModelByKey(channel.key())
                    : repository.getChannelModelByKey(channel.key(), channel.tenantId());
        } catch (FlowableObjectNotFoundException e) {
            model = null;
        }
        if (model instanceof OutboundChannelModel outbound
                && outbound.getOutboundEventChannelAdapter() instanceof PubSubOutboundChannelAdapter adapter) {
            return adapter;
        }
        throw new PublishException(
                PublishErrors.prefix(channel.key())
                        + ": it is no longer deployed as an outbound Pub/Sub channel; deploy it again",
                null,
                channel.key(),
                Duration.ZERO);
    }
}
