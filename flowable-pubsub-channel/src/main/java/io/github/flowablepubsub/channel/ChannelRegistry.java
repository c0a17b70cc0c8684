package io.github.flowablepubsub.channel;

import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.channel.ChannelConfig.BpmnMessageTarget;
import io.github.flowablepubsub.inbox.ChannelId;
import io.github.flowablepubsub.store.DatabaseFailures;
import io.github.flowablepubsub.store.StoredDefinition;
import java.util.Collection;
import java.util.Comparator;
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
import java.util.stream.Stream;
import org.flowable.common.engine.api.FlowableException;
import org.flowable.eventregistry.api.EventRepositoryService;
import org.flowable.eventregistry.impl.EventRegistryEngineConfiguration;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The inbound channels that this node knows. After each deployment or undeployment, and periodically, the registry
 * reads the latest deployed definitions and notifies its listeners of the differences. It does not rely on which
 * channels Flowable registers and unregisters. Thread safe.
 *
 * <p>Flowable keeps a definition whose file was renamed or deleted, so two channels may name the same Pub/Sub
 * subscription. The channel that was deployed last consumes the subscription, unless its file was deleted. Messages
 * that the other channel has stored are still delivered.
 */
@Internal
public final class ChannelRegistry {

    /** Is notified when channels start or stop consuming Pub/Sub subscriptions; called by one thread at a time. */
    public interface Listener {
        /**
         * Called when a channel starts to consume, or has changed. Flowable has already built the channel's pipeline.
         */
        void channelAvailable(RegisteredChannel channel);

        /**
         * Called when a channel stops consuming, because it was undeployed or other channels took over its Pub/Sub
         * subscriptions.
         */
        void channelGone(ChannelId channel);

        /**
         * Called after all changes of one registry update were reported; {@link ChannelRegistry#unusable} is then
         * current.
         */
        default void channelsReconciled() {}
    }

    private static final Logger log = LoggerFactory.getLogger(ChannelRegistry.class);

    private final UnaryOperator<String> fullName;
    private final List<Listener> listeners = new CopyOnWriteArrayList<>();
    private volatile Map<ChannelId, RegisteredChannel> channels = Map.of();
    private volatile Map<ChannelId, String> unusable = Map.of();

    /**
     * The channels deployed in other tenants' database schemas, each with why it is unusable; see {@link OtherSchemas}.
     */
    private volatile Map<ChannelId, String> inOtherSchemas = Map.of();

    /** The Pub/Sub subscriptions that each deployed channel's file names. Includes unusable channels. */
    private volatile Map<ChannelId, Set<String>> named = Map.of();

    /** The channel that consumes each Pub/Sub subscription, by the subscription's full name. */
    private volatile Map<String, ChannelId> owners = Map.of();

    /** Maps the id of each channel definition that the last {@code reconcile} call read to its deployment id. */
    private Map<String, String> loaded = Map.of();

    private volatile boolean reconciled;

    /** Null unless a framework deploys the application's files. */
    private @Nullable DeletedFiles deletedFiles;

    /**
     * Creates an empty registry.
     *
     * @param fullName expands a Pub/Sub subscription's name, so that its short and full names compare as equal
     */
    public ChannelRegistry(UnaryOperator<String> fullName) {
        this.fullName = fullName;
    }

    /** Takes effect with the next {@link #reconcile}. */
    public synchronized void setDeletedFiles(DeletedFiles deletedFiles) {
        this.deletedFiles = deletedFiles;
    }

    public void addListener(Listener listener) {
        listeners.add(listener);
    }

    public Optional<RegisteredChannel> find(ChannelId id) {
        return Optional.ofNullable(channels.get(id));
    }

    /** Returns all channels that this node knows, including those that consume no Pub/Sub subscription. */
    public Collection<RegisteredChannel> all() {
        return channels.values();
    }

    /** Returns the channels that consume at least one Pub/Sub subscription. */
    public Collection<RegisteredChannel> consuming() {
        return all().stream()
                .filter(channel -> !channel.subscriptions().isEmpty())
                .toList();
    }

    /**
     * Returns the channels whose Pub/Sub subscription the given channel took over, and that now consume nothing. A
     * channel that still consumes other subscriptions is left out, because messages of different subscriptions may have
     * the same id.
     */
    public List<ChannelId> predecessors(ChannelId id) {
        return named.entrySet().stream()
                .filter(other -> !owners.containsValue(other.getKey())
                        && other.getValue().stream().anyMatch(name -> id.equals(owners.get(name))))
                .map(Map.Entry::getKey)
                .toList();
    }

    /** Maps each channel that consumes nothing to a channel that has taken over its Pub/Sub subscription. */
    public Map<ChannelId, ChannelId> resting() {
        Map<ChannelId, ChannelId> resting = new HashMap<>();
        owners.values().forEach(owner -> predecessors(owner).forEach(other -> resting.put(other, owner)));
        return resting;
    }

    /** Returns the deployed channels that this node can't use, each with the reason. */
    public Map<ChannelId, String> unusable() {
        Map<ChannelId, String> all = new HashMap<>(inOtherSchemas);
        all.putAll(unusable);
        return Map.copyOf(all);
    }

    /**
     * Reports the channels in other tenants' schemas as unusable, because {@link #reconcile} cannot see them. Replaces
     * the previous report.
     */
    public synchronized void reportInOtherSchemas(Map<ChannelId, String> found) {
        if (!found.equals(inOtherSchemas)) {
            found.forEach((id, reason) -> {
                if (!inOtherSchemas.containsKey(id)) {
                    log.error("Channel {} is deployed, but can't be used: {}", id, reason);
                }
            });
            inOtherSchemas = Map.copyOf(found);
            listeners.forEach(Listener::channelsReconciled);
        }
    }

    /** Returns whether the channel is deployed, even if it is unusable. */
    public boolean isDeployed(ChannelId id) {
        return channels.containsKey(id) || unusable.containsKey(id);
    }

    /** Returns the names of the process variables by which channels correlate plain BPMN messages. */
    public Set<String> correlationVariables() {
        return messageTargets()
                .map(BpmnMessageTarget::variable)
                .filter(Objects::nonNull)
                .collect(Collectors.toSet());
    }

    /** Returns whether a channel finds the receivers of plain BPMN messages by their business key. */
    public boolean anyFindsByBusinessKey() {
        return messageTargets().anyMatch(BpmnMessageTarget::findsByBusinessKey);
    }

    private Stream<BpmnMessageTarget> messageTargets() {
        return all().stream().map(channel -> channel.config().correlation()).filter(Objects::nonNull);
    }

    /**
     * Reads the latest deployed definitions and updates this node's channels. A channel whose new definition is
     * unusable keeps its previous one, and affects no other channel.
     *
     * @return whether a channel was undeployed
     * @throws RuntimeException if the database is unavailable; nothing has changed then
     */
    public synchronized boolean reconcile(EventRegistryEngineConfiguration registry) {
        EventRepositoryService repository = registry.getEventRepositoryService();
        List<StoredDefinition> definitions = DeployedChannels.inbound(registry);
        evictDeleted(registry, definitions);
        Set<ChannelId> withoutFile = deletedFiles == null ? Set.of() : deletedFiles.among(definitions, repository);
        Map<ChannelId, RegisteredChannel> deployed = new LinkedHashMap<>();
        Map<ChannelId, Set<String>> files = new HashMap<>();
        Map<ChannelId, String> failed = new HashMap<>();
        for (StoredDefinition definition : definitions) {
            ChannelId id = new ChannelId(definition.key(), definition.tenantId());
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
                deployed.put(
                        id, RegisteredChannel.of(registry, id, config, model, names(config), withoutFile.contains(id)));
            } catch (RuntimeException e) {
                if (DatabaseFailures.isDatabasesFault(e)) {
                    throw e;
                }
                if (isDeleted(repository, definition.id())) {
                    continue; // undeployed since the definitions were queried
                }
                failed.put(id, String.valueOf(e.getMessage()));
                find(id).ifPresent(known -> deployed.put(id, known.consuming(names(known.config()))));
            }
        }
        reportUnusable(failed);
        boolean undeployed = !deployed.keySet().containsAll(channels.keySet());
        named = Map.copyOf(files);
        update(deployed);
        reconciled = true;
        return undeployed;
    }

    /** Returns whether the deployed channels have been read at least once. */
    public boolean isLoaded() {
        return reconciled;
    }

    /**
     * Evicts deleted deployments from Flowable's caches. Reading a model while its deployment is being deleted puts the
     * model and its event definitions back into the caches.
     */
    private void evictDeleted(EventRegistryEngineConfiguration registry, List<StoredDefinition> current) {
        Map<String, String> deployments =
                current.stream().collect(Collectors.toMap(StoredDefinition::id, StoredDefinition::deploymentId));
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

    /**
     * Loads a channel's model. The call is wrapped in an outer command that marks any exception as not to be logged,
     * because Flowable would otherwise log the failure as an error.
     */
    private static PubSubInboundChannelModel model(
            EventRegistryEngineConfiguration registry, StoredDefinition definition) {
        return registry.getCommandExecutor().execute(context -> {
            try {
                return (PubSubInboundChannelModel)
                        registry.getEventRepositoryService().getChannelModelById(definition.id());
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

    private Set<String> names(ChannelConfig config) {
        return config.subscriptions().stream().map(fullName).collect(Collectors.toSet());
    }

    private void reportUnusable(Map<ChannelId, String> failed) {
        failed.forEach((id, reason) -> {
            if (!reason.equals(unusable.get(id))) {
                log.error(
                        "Channel {} is deployed, but can't be used, and everything else goes on: {}. Deploy a file that is"
                                + " right, or undeploy the channel, see docs/upgrading.md",
                        id,
                        reason);
            }
        });
        unusable = Map.copyOf(failed);
    }

    /** Assigns each Pub/Sub subscription to the last deployed channel that names it. Those without a file give way. */
    private void update(Map<ChannelId, RegisteredChannel> deployed) {
        Map<String, ChannelId> last = new HashMap<>();
        deployed.values().stream()
                .sorted(Comparator.comparing(channel -> !channel.lacksFile()))
                .forEach(channel -> channel.subscriptions().forEach(name -> last.put(name, channel.id())));
        deployed.replaceAll((id, channel) -> {
            channel.subscriptions().forEach(name -> warnIfTaken(id, name, last));
            return channel.consuming(channel.subscriptions().stream()
                    .filter(name -> id.equals(last.get(name)))
                    .collect(Collectors.toSet()));
        });
        Collection<RegisteredChannel> before = consuming();
        owners = Map.copyOf(last);
        channels = Map.copyOf(deployed);
        notifyListeners(before, consuming());
    }

    /** Warns that another channel has taken a channel's Pub/Sub subscription, once for each new owner. */
    private void warnIfTaken(ChannelId id, String subscription, Map<String, ChannelId> last) {
        ChannelId owner = last.get(subscription);
        if (!id.equals(owner) && !Objects.equals(owner, owners.get(subscription))) {
            log.warn(
                    "Channel {} has the same subscription as {}, which consumes it: {}. What {} has"
                            + " stored is still delivered. If it was renamed or its file deleted, undeploy {}; else take the"
                            + " subscription out of its file, see docs/upgrading.md",
                    id,
                    owner,
                    subscription,
                    id,
                    id);
        }
    }

    /**
     * Notifies the listeners of removed, new and changed channels. A redeployed channel counts as changed, because it
     * has a new model.
     */
    private void notifyListeners(Collection<RegisteredChannel> before, Collection<RegisteredChannel> now) {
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
