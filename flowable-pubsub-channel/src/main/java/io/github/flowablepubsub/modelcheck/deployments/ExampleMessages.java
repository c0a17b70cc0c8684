package io.github.flowablepubsub.modelcheck.deployments;

import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.modelcheck.ChannelFile.Inbound;
import io.github.flowablepubsub.modelcheck.Deployed;
import io.github.flowablepubsub.modelcheck.EventFile;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.flowable.common.engine.impl.interceptor.EngineConfigurationConstants;
import org.flowable.engine.ProcessEngine;
import org.flowable.engine.impl.cfg.ProcessEngineConfigurationImpl;
import org.flowable.eventregistry.impl.EventRegistryEngineConfiguration;

/**
 * Generates example messages for the deployed channels, so that local development mode can show the developer how to
 * publish a message.
 */
@Internal
public final class ExampleMessages {

    private final Deployed deployed;

    /** Reads the channels, events and models that are currently deployed in the engine. */
    public ExampleMessages(ProcessEngine engine) {
        var configuration = (ProcessEngineConfigurationImpl) engine.getProcessEngineConfiguration();
        var registry = (EventRegistryEngineConfiguration) Objects.requireNonNull(
                configuration.getEngineConfigurations().get(EngineConfigurationConstants.KEY_EVENT_REGISTRY_CONFIG));
        DefinitionReader reader = new DefinitionReader(configuration, registry, () -> false);
        deployed = reader.read(reader.list());
    }

    /**
     * Returns an example message for each event that may arrive through a Pub/Sub subscription, given by its short
     * name.
     */
    public List<ExampleMessage> of(String subscription) {
        return deployed.channels(Inbound.class)
                .filter(channel -> reads(channel, subscription))
                .flatMap(channel -> events(channel).map(event -> ExampleMessage.of(channel.config(), event)))
                .distinct()
                .toList();
    }

    /**
     * Returns whether it is uncertain that the event arrives through this Pub/Sub subscription, because the deployed
     * channel files allow several subscriptions.
     */
    public boolean isGuess(String subscription, String eventKey) {
        List<Inbound> candidates = deployed.channels(Inbound.class)
                .filter(channel ->
                        events(channel).anyMatch(event -> event.origin().key().equals(eventKey)))
                .toList();
        boolean fixed = candidates.stream()
                .anyMatch(channel ->
                        reads(channel, subscription) && channel.config().onlyEvent() != null);
        return !fixed
                && candidates.stream()
                                .flatMap(channel -> channel.config().subscriptions().stream())
                                .distinct()
                                .count()
                        > 1;
    }

    private Stream<EventFile> events(Inbound channel) {
        return deployed.expectedEvents(channel).stream()
                .filter(event -> !ExampleMessage.isFiltered(
                        channel.config(), event.origin().key()));
    }

    private static boolean reads(Inbound channel, String subscription) {
        return channel.config().subscriptions().stream()
                .anyMatch(name -> name.equals(subscription) || name.endsWith("/" + subscription));
    }
}
