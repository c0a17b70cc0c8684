package io.github.flowablepubsub.channel;

import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.channel.ChannelConfig.BpmnMessageTarget;
import io.github.flowablepubsub.inbox.ChannelId;
import io.github.flowablepubsub.inbox.DatabaseFailures;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.flowable.common.engine.api.FlowableException;
import org.flowable.eventregistry.api.ChannelDefinition;
import org.flowable.eventregistry.api.EventRepositoryService;
import org.flowable.eventregistry.impl.EventRegistryEngineConfiguration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The channels that this node knows. It follows what is deployed, not what Flowable registers and unregisters: after each
 * deployment, undeployment and once in a while it reads the latest definitions and tells its listeners the difference. Thread
 * safe.
 *
 * <p>Flowable keeps a definition whose file was renamed or deleted. So two channels may have one subscription: the one deployed
 * last consumes it. What the other one has stored is delivered as ever.
 */
@Internal
public final class ChannelRegistry {

    /** Is told which channels consume subscriptions; called by one thread at a time. */
    public interface Listener {
        /** A channel consumes from now on, or has changed. Its pipeline is in place. */
        void channelAvailable(RegisteredChannel channel);

        /** A channel consumes no more: undeployed, or others took its subscriptions. */
        void channelGone(ChannelId channel);

        /** All changes were reported, and {@link #unusable} is up to date. */
        default void channelsReconciled() {}
    }

    private static final Logger log = LoggerFactory.getLogger(ChannelRegistry.class);

    private final UnaryOperator<String> fullName;
    private final List<Listener> listeners = new CopyOnWriteArrayList<>();
    private volatile Map<ChannelId, RegisteredChannel> channels = Map.of();
    private volatile Map<ChannelId, String> unusable = Map.of();

    /** The subscriptions that the deployed files name, also those of channels that can't be used. */
    private volatile Map<ChannelId, Set<String>> named = Map.of();

    /** Each subscription with the channel that consumes it. */
    private volatile Map<String, ChannelId> owners = Map.of();

    /** The definitions whose models were read last time, each with its deployment. */
    private Map<String, String> loaded = Map.of();

    /**
     * @param fullName full name of a subscription, so that a short and a full name of the same one are seen as equal
     */
    public ChannelRegistry(UnaryOperator<String> fullName) {
        this.fullName = fullName;
    }

    public void addListener(Listener listener) {
        listeners.add(listener);
    }

    public Optional<RegisteredChannel> find(ChannelId id) {
        return Optional.ofNullable(channels.get(id));
    }

    /** All channels that this node knows, also those that consume nothing. */
    public Collection<RegisteredChannel> all() {
        return channels.values();
    }

    /** Those that consume a subscription. */
    public Collection<RegisteredChannel> consuming() {
        return all().stream()
                .filter(channel -> !channel.subscriptions().isEmpty())
                .toList();
    }

    /**
     * Channels that had a subscription of this one, and consume nothing now. One that goes on with other subscriptions is none: what it
     * stores from them may have the same ids.
     */
    public List<ChannelId> predecessors(ChannelId id) {
        return named.entrySet().stream()
                .filter(other -> !owners.containsValue(other.getKey())
                        && other.getValue().stream().anyMatch(name -> id.equals(owners.get(name))))
                .map(Map.Entry::getKey)
                .toList();
    }

    /** Channels that consume nothing, each with one that has their subscription. */
    public Map<ChannelId, ChannelId> resting() {
        Map<ChannelId, ChannelId> resting = new HashMap<>();
        owners.values().forEach(owner -> predecessors(owner).forEach(other -> resting.put(other, owner)));
        return resting;
    }

    /** Channels that are deployed but can't be used by this node, each with the reason. */
    public Map<ChannelId, String> unusable() {
        return unusable;
    }

    /** Whether the channel is deployed, be it usable or not. */
    public boolean isDeployed(ChannelId id) {
        return channels.containsKey(id) || unusable.containsKey(id);
    }

    /** Process variables by which channels deliver plain BPMN messages. */
    public Set<String> correlationVariables() {
        return all().stream()
                .map(channel -> channel.config().correlation())
                .filter(Objects::nonNull)
                .map(BpmnMessageTarget::variable)
                .collect(Collectors.toSet());
    }

    /**
     * Reads the latest deployed definitions and brings this node in line with them. A channel that can't be used keeps what it
     * had, and hinders no other one.
     *
     * @return whether a channel is not deployed any more
     * @throws RuntimeException when the database does not answer; nothing has changed then
     */
    public synchronized boolean reconcile(EventRegistryEngineConfiguration registry) {
        EventRepositoryService repository = registry.getEventRepositoryService();
        List<ChannelDefinition> definitions = deployed(repository);
        evictDeleted(registry, definitions);
        Map<ChannelId, RegisteredChannel> deployed = new LinkedHashMap<>();
        Map<ChannelId, Set<String>> files = new HashMap<>();
        Map<ChannelId, String> failed = new HashMap<>();
        for (ChannelDefinition definition : definitions) {
            ChannelId id = new ChannelId(definition.getKey(), Objects.requireNonNullElse(definition.getTenantId(), ""));
            try {
                PubSubInboundChannelModel model = model(registry, definition);
                ChannelConfig config = model.config;
                if (config != null) {
                    files.put(id, names(config));
                }
                if (config == null || model.whyDisabled != null) {
                    throw new IllegalStateException(model.whyDisabled);
                }
                Objects.requireNonNull(
                        model.getInboundEventProcessingPipeline(), "Flowable has built no pipeline for it");
                deployed.put(id, new RegisteredChannel(id, config, model, names(config)));
            } catch (RuntimeException e) {
                if (DatabaseFailures.isDatabasesFault(e)) {
                    throw e;
                }
                if (isDeleted(repository, definition.getId())) {
                    continue; // since the query above
                }
                failed.put(id, String.valueOf(e.getMessage()));
                find(id).ifPresent(known -> deployed.put(id, known.consuming(names(known.config()))));
            }
        }
        tellUnusable(failed);
        boolean undeployed = !deployed.keySet().containsAll(channels.keySet());
        named = Map.copyOf(files);
        update(deployed);
        return undeployed;
    }

    /** Reading a model while its deployment is being deleted puts it back into Flowable's caches, with its events. */
    private void evictDeleted(EventRegistryEngineConfiguration registry, List<ChannelDefinition> current) {
        Map<String, String> deployments = current.stream()
                .collect(Collectors.toMap(ChannelDefinition::getId, ChannelDefinition::getDeploymentId));
        loaded.forEach((definition, deployment) -> {
            if (!deployments.containsKey(definition) && isDeleted(registry.getEventRepositoryService(), definition)) {
                evict(registry, deployment);
            }
        });
        loaded = deployments;
    }

    private static void evict(EventRegistryEngineConfiguration registry, String deployment) {
        for (var entry : List.copyOf(registry.getChannelDefinitionCache().getAll())) {
            if (deployment.equals(entry.getChannelDefinitionEntity().getDeploymentId())) {
                registry.getDeploymentManager().removeChannelDefinitionFromCache(entry.getChannelDefinitionEntity());
            }
        }
        for (var entry : List.copyOf(registry.getEventDefinitionCache().getAll())) {
            if (deployment.equals(entry.getEventDefinitionEntity().getDeploymentId())) {
                registry.getEventDefinitionCache()
                        .remove(entry.getEventDefinitionEntity().getId());
            }
        }
    }

    /** In a command of our own, because Flowable logs the failure of its own as an error. */
    private static PubSubInboundChannelModel model(
            EventRegistryEngineConfiguration registry, ChannelDefinition definition) {
        return registry.getCommandExecutor().execute(context -> {
            try {
                return (PubSubInboundChannelModel)
                        registry.getEventRepositoryService().getChannelModelById(definition.getId());
            } catch (RuntimeException e) {
                FlowableException quiet = new FlowableException(e.getMessage(), e);
                quiet.setLogged(false);
                throw quiet;
            }
        });
    }

    private static boolean isDeleted(EventRepositoryService repository, String definitionId) {
        return repository
                        .createChannelDefinitionQuery()
                        .channelDefinitionId(definitionId)
                        .count()
                == 0;
    }

    /** Of type {@code pubsub}, the one deployed last at the end. */
    private static List<ChannelDefinition> deployed(EventRepositoryService repository) {
        return repository
                .createChannelDefinitionQuery()
                .latestVersion()
                .onlyInbound()
                .implementation(PubSubInboundChannelModel.TYPE)
                .orderByCreateTime()
                .asc()
                .orderByChannelDefinitionKey()
                .asc()
                .orderByTenantId()
                .asc()
                .list();
    }

    private Set<String> names(ChannelConfig config) {
        return config.subscriptions().stream().map(fullName).collect(Collectors.toSet());
    }

    private void tellUnusable(Map<ChannelId, String> failed) {
        failed.forEach((id, reason) -> {
            if (!reason.equals(unusable.get(id))) {
                log.error(
                        "Channel {} is deployed, but can't be used, and everything else goes on: {}. Deploy a file that is"
                                + " right, or undeploy the channel, see docs/install-and-remove.md",
                        id,
                        reason);
            }
        });
        unusable = Map.copyOf(failed);
    }

    /** Gives each subscription to the last channel that names it. */
    private void update(Map<ChannelId, RegisteredChannel> deployed) {
        Map<String, ChannelId> last = new HashMap<>();
        deployed.forEach((id, channel) -> channel.subscriptions().forEach(name -> last.put(name, id)));
        deployed.replaceAll((id, channel) -> {
            channel.subscriptions().forEach(name -> tellTaken(id, name, last));
            return channel.consuming(channel.subscriptions().stream()
                    .filter(name -> id.equals(last.get(name)))
                    .collect(Collectors.toSet()));
        });
        Collection<RegisteredChannel> before = consuming();
        owners = Map.copyOf(last);
        channels = Map.copyOf(deployed);
        tellListeners(before, consuming());
    }

    /** Once, until another channel takes it. */
    private void tellTaken(ChannelId id, String subscription, Map<String, ChannelId> last) {
        ChannelId owner = last.get(subscription);
        if (!id.equals(owner) && !Objects.equals(owner, owners.get(subscription))) {
            log.warn(
                    "Channel {} has the same subscription as {}, which was deployed last and consumes it: {}. What {} has"
                            + " stored is still delivered. If it was renamed or its file deleted, undeploy {}; else take the"
                            + " subscription out of its file, see docs/install-and-remove.md",
                    id,
                    owner,
                    subscription,
                    id,
                    id);
        }
    }

    /** Of a channel that was deployed anew, the model is another one. */
    private void tellListeners(Collection<RegisteredChannel> before, Collection<RegisteredChannel> now) {
        for (Listener listener : listeners) {
            before.stream()
                    .map(RegisteredChannel::id)
                    .filter(id -> !owners.containsValue(id))
                    .forEach(listener::channelGone);
            now.stream().filter(channel -> !before.contains(channel)).forEach(listener::channelAvailable);
            listener.channelsReconciled();
        }
    }
}
