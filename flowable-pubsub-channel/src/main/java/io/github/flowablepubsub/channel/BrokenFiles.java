package io.github.flowablepubsub.channel;

import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.model.definitions.PluginDeployer;
import io.github.flowablepubsub.model.definitions.StoredEvents;
import io.github.flowablepubsub.model.definitions.UnreadableDefinitions;
import io.github.flowablepubsub.store.DefinitionMapper;
import io.github.flowablepubsub.store.StoredDefinition;
import io.github.flowablepubsub.store.StoredDefinition.Kind;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.flowable.eventregistry.impl.EventRegistryEngineConfiguration;
import org.flowable.eventregistry.impl.persistence.deploy.Deployer;
import org.flowable.eventregistry.impl.persistence.entity.EventDeploymentEntity;
import org.flowable.eventregistry.impl.persistence.entity.EventResourceEntity;

/**
 * Loads a stored deployment that has a Pub/Sub channel without its broken files. Flowable loads all files of a
 * deployment or none, and does not start if it can't load a channel. A Pub/Sub channel whose own file is broken or
 * missing gets a stand-in, which {@link PubSubChannelValidator} disables. Nothing changes in the database.
 *
 * @param deployers the deployers of Flowable and the application, which this one runs
 */
@Internal
public record BrokenFiles(EventRegistryEngineConfiguration registry, List<Deployer> deployers)
        implements PluginDeployer {

    /** The property of a stand-in that says why the channel's own file is not used. */
    private static final String PROBLEM = "flowable-pubsub.unreadable";

    @Override
    public void deploy(EventDeploymentEntity deployment) {
        List<StoredDefinition> ours = deployment.isNew()
                ? List.of()
                : definitions(deployment, Kind.CHANNEL).stream()
                        .filter(DeployedChannels::isPubSub)
                        .toList();
        if (ours.isEmpty()) {
            runDeployers(deployment);
            return;
        }
        // Flowable does not notice a missing file, so a successful load proves nothing then.
        boolean complete =
                ours.stream().allMatch(channel -> deployment.getResources().containsKey(channel.resource()));
        if (!complete
                || UnreadableDefinitions.attempt(() -> runDeployers(deployment), failure -> {})
                        .isEmpty()) {
            setAsideBroken(deployment, Kind.EVENT, registry.getEventJsonConverter()::convertToEventModel);
            setAsideBroken(deployment, Kind.CHANNEL, registry.getChannelJsonConverter()::convertToChannelModel);
            runDeployers(deployment);
        }
    }

    private EventDeploymentEntity runDeployers(EventDeploymentEntity deployment) {
        deployers.forEach(deployer -> deployer.deploy(deployment));
        return deployment;
    }

    private List<StoredDefinition> definitions(EventDeploymentEntity deployment, Kind kind) {
        return DefinitionMapper.query(registry, mapper -> mapper.inDeployment(kind, deployment.getId()));
    }

    private void setAsideBroken(EventDeploymentEntity deployment, Kind kind, Function<String, ?> parser) {
        Map<String, EventResourceEntity> files = deployment.getResources();
        for (StoredDefinition definition : definitions(deployment, kind)) {
            var unused = UnreadableDefinitions.attempt(
                    () -> parser.apply(StoredEvents.text(registry, files.get(definition.resource()))), failure -> {
                        files.remove(definition.resource());
                        boolean ours = DeployedChannels.isPubSub(definition);
                        if (ours) {
                            deployment.addResource(standIn(definition, failure));
                        }
                        // ChannelRegistry logs an inbound channel that can't be used.
                        if (!(ours && definition.direction().equals("inbound"))) {
                            UnreadableDefinitions.report(registry, kind, definition, failure);
                        }
                    });
        }
    }

    private EventResourceEntity standIn(StoredDefinition channel, Throwable failure) {
        String json = ChannelConfigReader.MAPPER
                .createObjectNode()
                .put("key", channel.key())
                .put("type", channel.implementation())
                .put("channelType", channel.direction())
                .put(
                        PROBLEM,
                        "its file " + channel.resource() + " can't be read: " + UnreadableDefinitions.cause(failure))
                .toString();
        EventResourceEntity file = registry.getResourceEntityManager().create();
        file.setName(channel.resource());
        file.setDeploymentId(channel.deploymentId());
        file.setBytes(json.getBytes(StoredEvents.encoding(registry)));
        return file;
    }

    /** Returns why a channel's own file is not used; empty unless the given content is that of a stand-in. */
    static Optional<String> problemOf(Map<String, ?> file) {
        return Optional.ofNullable(file.get(PROBLEM)).map(Object::toString);
    }
}
