package io.github.flowablepubsub.deployments;

import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.modelcheck.ChannelFile.Inbound;
import io.github.flowablepubsub.modelcheck.Deployed;
import java.util.List;
import java.util.Objects;
import org.flowable.common.engine.impl.interceptor.EngineConfigurationConstants;
import org.flowable.engine.ProcessEngine;
import org.flowable.engine.impl.cfg.ProcessEngineConfigurationImpl;
import org.flowable.eventregistry.impl.EventRegistryEngineConfiguration;

/** Makes up messages for the channels that are deployed, so that local mode can show how to publish one. */
@Internal
public final class ExampleMessages {

    private final Deployed deployed;

    /** Reads what the engine has deployed now. */
    public ExampleMessages(ProcessEngine engine) {
        var configuration = (ProcessEngineConfigurationImpl) engine.getProcessEngineConfiguration();
        var registry = (EventRegistryEngineConfiguration) Objects.requireNonNull(
                configuration.getEngineConfigurations().get(EngineConfigurationConstants.KEY_EVENT_REGISTRY_CONFIG));
        DefinitionReader reader = new DefinitionReader(configuration, registry, () -> false);
        deployed = reader.read(reader.list());
    }

    /** Returns a message for each event that is expected on a subscription, which is given by its short name. */
    public List<ExampleMessage> of(String subscription) {
        return deployed.channels(Inbound.class)
                .filter(channel -> channel.config().subscriptions().stream()
                        .anyMatch(name -> name.equals(subscription) || name.endsWith("/" + subscription)))
                .flatMap(channel -> deployed.expectedEvents(channel).stream()
                        .map(event -> ExampleMessage.of(channel.config(), event)))
                .distinct()
                .toList();
    }
}
