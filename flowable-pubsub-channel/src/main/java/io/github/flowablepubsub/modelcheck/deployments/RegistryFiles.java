package io.github.flowablepubsub.modelcheck.deployments;

import io.github.flowablepubsub.channel.DeployedChannels;
import io.github.flowablepubsub.model.definitions.LatestDefinitions;
import io.github.flowablepubsub.model.definitions.StoredEvents;
import io.github.flowablepubsub.model.definitions.UnreadableDefinitions;
import io.github.flowablepubsub.modelcheck.ChannelFile;
import io.github.flowablepubsub.modelcheck.EventFile;
import io.github.flowablepubsub.modelcheck.Origin;
import io.github.flowablepubsub.store.StoredDefinition;
import io.github.flowablepubsub.store.StoredDefinition.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.flowable.eventregistry.impl.EventRegistryEngineConfiguration;
import org.flowable.eventregistry.impl.persistence.entity.EventDeploymentEntity;
import org.flowable.eventregistry.impl.persistence.entity.EventResourceEntity;
import org.flowable.eventregistry.model.ChannelModel;
import org.flowable.eventregistry.model.EventModel;

/**
 * The events and the inbound Pub/Sub channels of a new deployment. They are parsed before Flowable deploys them, because
 * Flowable starts a channel at once, and a rollback does not undo that.
 */
final class RegistryFiles {

    private record Source(Kind kind, Origin origin, EventResourceEntity content) {}

    private final EventRegistryEngineConfiguration registry;
    private final List<ChannelFile> channels = new ArrayList<>();
    private final List<EventFile> events = new ArrayList<>();
    private final List<Source> sources = new ArrayList<>();

    RegistryFiles(EventRegistryEngineConfiguration registry, EventDeploymentEntity deployment) {
        this.registry = registry;
        Map<String, EventResourceEntity> files = Objects.requireNonNullElse(deployment.getResources(), Map.of());
        for (EventResourceEntity file : files.values()) {
            if (file.getName().endsWith(".event")) {
                EventModel model =
                        registry.getEventJsonConverter().convertToEventModel(StoredEvents.text(registry, file));
                Origin origin = Definition.origin(file.getName(), deployment.getTenantId(), model.getKey());
                events.add(new EventFile(origin, model));
                sources.add(new Source(Kind.EVENT, origin, file));
            } else if (file.getName().endsWith(".channel")) {
                ChannelModel model = channel(StoredEvents.text(registry, file));
                Origin origin = Definition.origin(file.getName(), deployment.getTenantId(), model.getKey());
                if (ChannelFile.of(registry, origin, model) instanceof ChannelFile.Inbound inbound) {
                    channels.add(inbound);
                    sources.add(new Source(Kind.CHANNEL, origin, file));
                }
            }
        }
    }

    List<ChannelFile> channels() {
        return channels;
    }

    List<EventFile> events() {
        return events;
    }

    /** Returns the latest stored versions of the channels, except those that can't be read any more. */
    List<ChannelFile> replacedChannels() {
        return channels.stream()
                .map(ChannelFile::origin)
                .flatMap(origin -> LatestDefinitions.withKey(registry, Kind.CHANNEL, origin.key()).stream()
                        .filter(stored ->
                                stored.tenantId().equals(origin.tenantId()) && DeployedChannels.isPubSub(stored))
                        .flatMap(stored -> read(stored).stream())
                        .map(model -> ChannelFile.of(registry, origin, model)))
                .toList();
    }

    boolean wereAllDeployedBefore() {
        return sources.stream()
                .allMatch(file -> StoredEvents.hasVersion(
                        registry,
                        file.kind(),
                        file.origin().key(),
                        file.origin().tenantId(),
                        file.content()));
    }

    private Optional<ChannelModel> read(StoredDefinition stored) {
        return UnreadableDefinitions.attempt(() -> channel(StoredEvents.file(registry, stored)), failure -> {});
    }

    private ChannelModel channel(String text) {
        return registry.getChannelJsonConverter().convertToChannelModel(text);
    }
}
