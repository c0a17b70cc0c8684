package io.github.flowablepubsub.channel;

import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.channel.PubSubChannelValidator.PubSubChannelModel;
import io.github.flowablepubsub.store.AfterCommit;
import java.util.Collection;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.flowable.eventregistry.api.ChannelModelProcessor;
import org.flowable.eventregistry.api.EventRegistry;
import org.flowable.eventregistry.api.EventRepositoryService;
import org.flowable.eventregistry.api.OutboundEventChannelAdapter;
import org.flowable.eventregistry.impl.pipeline.InboundChannelModelProcessor;
import org.flowable.eventregistry.impl.pipeline.OutboundChannelModelProcessor;
import org.flowable.eventregistry.model.ChannelModel;

/**
 * Flowable's registration hook for channels of type {@code pubsub}. It gives an outbound channel its adapter. For an
 * inbound channel it only signals a change after the commit, and {@link ChannelRegistry} then reads what is deployed.
 * Consumers can't be started here: the pipeline does not exist yet, the deployment may roll back, and Flowable keeps
 * one consumer for two versions with equal JSON.
 *
 * @param processors all processors of the engine; one of them builds the pipelines
 * @param publishers creates the adapter that publishes the events of an outbound channel, given its tenant
 * @param subscriptions is called with each Pub/Sub subscription of an inbound channel, so that it can be created in an
 *     emulator before the first event is sent
 * @param changed runs after the commit of a deployment; must not block
 */
@Internal
public record PubSubChannelModelProcessor(
        Supplier<Collection<ChannelModelProcessor>> processors,
        BiFunction<OutboundChannelConfig, String, OutboundEventChannelAdapter<?>> publishers,
        Consumer<String> subscriptions,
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
            outbound.setOutboundEventChannelAdapter(publishers.apply(outbound.config, tenantId));
        } else if (channelModel instanceof PubSubInboundChannelModel inbound && inbound.config != null) {
            inbound.config.subscriptions().forEach(subscriptions);
        }
        AfterCommit.run(changed);
        if (!PubSubChannelValidator.isDeployedBefore()) {
            return;
        }
        // A stored channel may name a bean that no longer exists, which would stop Flowable's startup. So build the
        // pipeline here, where a failure only disables the channel; Flowable then reuses it.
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
