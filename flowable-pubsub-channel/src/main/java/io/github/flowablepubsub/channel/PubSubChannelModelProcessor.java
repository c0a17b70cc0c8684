package io.github.flowablepubsub.channel;

import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.channel.PubSubChannelValidator.PubSubChannelModel;
import io.github.flowablepubsub.inbox.AfterCommit;
import java.util.Collection;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;
import org.flowable.eventregistry.api.ChannelModelProcessor;
import org.flowable.eventregistry.api.EventRegistry;
import org.flowable.eventregistry.api.EventRepositoryService;
import org.flowable.eventregistry.api.OutboundEventChannelAdapter;
import org.flowable.eventregistry.impl.pipeline.InboundChannelModelProcessor;
import org.flowable.eventregistry.impl.pipeline.OutboundChannelModelProcessor;
import org.flowable.eventregistry.model.ChannelModel;

/**
 * Flowable's hook for channels of type {@code pubsub}. It only tells that something changed, after the commit: the
 * pipeline does not exist yet when Flowable calls it, the deployment may roll back, and for equal JSON Flowable keeps one
 * consumer for two versions, so that its calls alone do not tell which consumers are the right ones.
 *
 * @param processors all that the engine has; one of them builds the pipelines
 * @param publishers makes what publishes the events of an outbound channel
 * @param changed runs after the commit of a deployment; must not block
 */
@Internal
public record PubSubChannelModelProcessor(
        Supplier<Collection<ChannelModelProcessor>> processors,
        Function<OutboundChannelConfig, OutboundEventChannelAdapter<?>> publishers,
        Runnable changed)
        implements ChannelModelProcessor {

    @Override
    public boolean canProcess(ChannelModel channelModel) {
        return channelModel instanceof PubSubChannelModel;
    }

    @Override
    public boolean canProcessIfChannelModelAlreadyRegistered(ChannelModel channelModel) {
        return canProcess(channelModel);
    }

    @Override
    public void registerChannelModel(
            ChannelModel channelModel,
            String tenantId,
            EventRegistry eventRegistry,
            EventRepositoryService eventRepositoryService,
            boolean fallbackToDefaultTenant) {
        if (channelModel instanceof PubSubOutboundChannelModel outbound && outbound.config != null) {
            outbound.setOutboundEventChannelAdapter(publishers.apply(outbound.config));
        }
        AfterCommit.run(changed);
        if (!PubSubChannelValidator.isDeployedBefore()) {
            return;
        }
        // A bean that the file names may have gone with the file. Flowable would not start; what is built here it takes
        // as it is.
        try {
            for (ChannelModelProcessor processor : List.copyOf(processors.get())) {
                if ((processor instanceof InboundChannelModelProcessor
                                || processor instanceof OutboundChannelModelProcessor)
                        && processor.canProcess(channelModel)) {
                    processor.registerChannelModel(
                            channelModel, tenantId, eventRegistry, eventRepositoryService, fallbackToDefaultTenant);
                }
            }
        } catch (RuntimeException e) {
            ((PubSubChannelModel) channelModel).disable(String.valueOf(e.getMessage()));
        }
    }

    @Override
    public void unregisterChannelModel(
            ChannelModel channelModel, String tenantId, EventRepositoryService eventRepositoryService) {
        AfterCommit.run(changed);
    }
}
