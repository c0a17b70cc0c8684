package io.github.flowablepubsub.modelcheck.deployments;

import com.google.common.base.Strings;
import com.google.common.base.Suppliers;
import com.google.common.collect.Sets;
import io.github.flowablepubsub.channel.ChannelConfig;
import io.github.flowablepubsub.channel.DeployedChannels;
import io.github.flowablepubsub.model.definitions.Definitions;
import io.github.flowablepubsub.model.definitions.LatestDefinitions;
import io.github.flowablepubsub.model.definitions.StoredEvents;
import io.github.flowablepubsub.model.definitions.StoredProcesses;
import io.github.flowablepubsub.model.definitions.UnreadableDefinitions;
import io.github.flowablepubsub.modelcheck.BpmnModels;
import io.github.flowablepubsub.modelcheck.ChannelFile;
import io.github.flowablepubsub.modelcheck.Deployed;
import io.github.flowablepubsub.modelcheck.EventFile;
import io.github.flowablepubsub.modelcheck.FileKind;
import io.github.flowablepubsub.modelcheck.Model;
import io.github.flowablepubsub.modelcheck.Origin;
import io.github.flowablepubsub.modelcheck.deployments.Definition.Version;
import io.github.flowablepubsub.store.DatabaseFailures;
import io.github.flowablepubsub.store.StoredDefinition;
import io.github.flowablepubsub.store.StoredDefinition.Kind;
import io.github.flowablepubsub.support.Texts;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.flowable.common.engine.api.scope.ScopeTypes;
import org.flowable.engine.RepositoryService;
import org.flowable.engine.impl.cfg.ProcessEngineConfigurationImpl;
import org.flowable.engine.repository.ProcessDefinition;
import org.flowable.eventregistry.impl.EventRegistryEngineConfiguration;
import org.flowable.eventregistry.model.ChannelModel;
import org.flowable.eventsubscription.api.EventSubscriptionQuery;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads the latest definitions of all engines and tenants. Each is parsed once. Not thread safe. */
final class DefinitionReader {

    private static final Logger log = LoggerFactory.getLogger(ModelCheck.class);

    /** The latest definitions, not yet parsed. */
    record Listing(
            boolean usesPubSub,
            List<Definition<ChannelFile>> channels,
            List<Definition<EventFile>> events,
            List<Definition<Model>> models) {

        Set<Version> versions() {
            return Stream.<List<? extends Definition<?>>>of(channels, events, models)
                    .flatMap(List::stream)
                    .map(Definition::version)
                    .collect(Collectors.toSet());
        }
    }

    private final ProcessEngineConfigurationImpl engine;
    private final EventRegistryEngineConfiguration registry;
    private final BooleanSupplier hasAppConsumers;

    /** The parsed definitions. An entry is empty if its definition can't be parsed. */
    private final Map<Version, Optional<?>> parsed = new HashMap<>();

    DefinitionReader(
            ProcessEngineConfigurationImpl engine,
            EventRegistryEngineConfiguration registry,
            BooleanSupplier hasAppConsumers) {
        this.engine = engine;
        this.registry = registry;
        this.hasAppConsumers = hasAppConsumers;
    }

    /** Queries which definitions are deployed, without parsing them. Any thread may call this. */
    Listing list() {
        List<StoredDefinition> channels = LatestDefinitions.all(registry, Kind.CHANNEL);
        List<Definition<Model>> models = new ArrayList<>();
        for (StoredDefinition found : LatestDefinitions.all(engine, Kind.PROCESS)) {
            models.add(Definition.of(FileKind.MODEL, found, origin -> process(found.id(), origin)));
        }
        Object cmmn = Definitions.cmmnEngine(engine);
        if (cmmn != null) {
            models.addAll(CaseDefinitions.latest(cmmn));
        }
        return new Listing(
                channels.stream().anyMatch(DeployedChannels::isPubSub),
                channels.stream()
                        .sorted(Comparator.comparing(StoredDefinition::key))
                        .map(found -> Definition.of(FileKind.CHANNEL, found, origin -> channel(found, origin)))
                        .toList(),
                LatestDefinitions.all(registry, Kind.EVENT).stream()
                        .map(found -> Definition.of(FileKind.EVENT, found, origin -> event(found, origin)))
                        .toList(),
                models);
    }

    private Definition<Model> process(ProcessDefinition found) {
        return new Definition<>(
                FileKind.MODEL,
                found.getId(),
                Definition.origin(found.getResourceName(), found.getTenantId(), found.getKey()),
                origin -> process(found.getId(), origin));
    }

    private Optional<Model> process(String id, Origin origin) {
        return engine.getCommandExecutor()
                .execute(command -> StoredProcesses.file(id))
                .map(file -> BpmnModels.of(origin, file.getProcessById(origin.key()), file.getSignals()));
    }

    private Optional<EventFile> event(StoredDefinition definition, Origin origin) {
        return StoredEvents.model(registry, definition).map(model -> new EventFile(origin, model));
    }

    /** Parses the file of another type of channel directly, because loading it through Flowable would start it. */
    private Optional<ChannelFile> channel(StoredDefinition definition, Origin origin) {
        Supplier<ChannelModel> parser = DeployedChannels.isPubSub(definition)
                ? () -> registry.getEventRepositoryService().getChannelModelById(definition.id())
                : () -> registry.getChannelJsonConverter()
                        .convertToChannelModel(StoredEvents.file(registry, definition));
        return UnreadableDefinitions.read(registry, Kind.CHANNEL, definition.id(), parser)
                .map(model -> ChannelFile.of(registry, origin, model));
    }

    /**
     * Parses the listed definitions.
     *
     * @throws RuntimeException if the database is unavailable
     */
    Deployed read(Listing listing) {
        parsed.keySet().retainAll(listing.versions());
        List<ChannelFile> channels = listing.channels().stream()
                .map(channel -> parse(channel).orElseGet(() -> new ChannelFile.Other(channel.origin(), true, null)))
                .toList();
        List<EventFile> events = listing.events().stream()
                .flatMap(event -> parse(event).stream())
                .toList();
        List<Model> models = models(listing);
        return new Deployed(
                models,
                events,
                listing.events().stream()
                        .filter(event -> parse(event).isEmpty())
                        .map(Definition::origin)
                        .toList(),
                channels,
                this::fallbackTenant,
                receivedElsewhere(channels, models, listing),
                hasAppConsumers.getAsBoolean(),
                this::dropped);
    }

    /** Returns only these channels, with the given events in addition to, or in place of, the stored events. */
    Deployed withoutModels(List<ChannelFile> channels, List<EventFile> newEvents) {
        List<EventFile> events = new ArrayList<>(newEvents);
        List<Origin> unreadable = new ArrayList<>();
        for (StoredDefinition stored : LatestDefinitions.all(registry, Kind.EVENT)) {
            Origin origin = Definition.origin(stored.resource(), stored.tenantId(), stored.key());
            if (newEvents.stream()
                    .map(EventFile::origin)
                    .noneMatch(other ->
                            other.key().equals(origin.key()) && other.tenantId().equals(origin.tenantId()))) {
                event(stored, origin).ifPresentOrElse(events::add, () -> unreadable.add(origin));
            }
        }
        return new Deployed(List.of(), events, unreadable, channels, this::fallbackTenant, Set.of(), false, Set::of);
    }

    /** Parses only the listed processes and cases. */
    List<Model> models(Listing listing) {
        return listing.models().stream().map(this::model).toList();
    }

    /**
     * Parses the older model versions that match {@code wanted} and have running instances, and evicts all other parsed
     * definitions from the cache.
     */
    List<Model> olderVersions(Set<Version> latest, Predicate<Origin> wanted) {
        List<Definition<Model>> inUse = OlderVersions.inUse(engine, latest, wanted);
        parsed.keySet().retainAll(inUse.stream().map(Definition::version).collect(Collectors.toSet()));
        return inUse.stream().map(this::model).toList();
    }

    /**
     * Returns the processes and cases that are still deployed, but were removed from the latest version of their file.
     */
    private Set<Origin> dropped() {
        RepositoryService repository = engine.getRepositoryService();
        List<ModelVersion> versions = repository.createProcessDefinitionQuery().list().stream()
                .filter(found -> found.getDerivedFrom() == null) // a dynamic change copies only one process of a file
                .map(found -> new ModelVersion(
                        process(found).origin(), found.getVersion(), found.getResourceName(), found.getDeploymentId()))
                .toList();
        Set<Origin> processes = ModelVersion.dropped(
                versions, repository.createDeploymentQuery().list());
        Object cmmn = Definitions.cmmnEngine(engine);
        return cmmn == null ? processes : Sets.union(processes, CaseDefinitions.dropped(cmmn));
    }

    @SuppressWarnings("unchecked") // a version always has the same parser
    private <T> Optional<T> parse(Definition<T> definition) {
        return (Optional<T>) parsed.computeIfAbsent(definition.version(), version -> analyze(definition));
    }

    /** A model that Flowable reads can still be too much for the check, such as one that overflows the stack. */
    private static <T> Optional<T> analyze(Definition<T> definition) {
        return UnreadableDefinitions.attempt(() -> definition.parser().apply(definition.origin()), failure -> {
                    log.warn(
                            "Can't check the model {}: {}",
                            Texts.printable(definition.origin().file()),
                            DatabaseFailures.summary(failure));
                    log.debug("The model check leaves out {}", definition.origin(), failure);
                })
                .flatMap(model -> model);
    }

    private String fallbackTenant(String tenantId, String key) {
        return registry.isFallbackToDefaultTenant()
                ? Strings.nullToEmpty(
                        registry.getDefaultTenantProvider().getDefaultTenant(tenantId, ScopeTypes.EVENT_REGISTRY, key))
                : tenantId;
    }

    /**
     * Returns the event keys and BPMN message names that are configured in a channel and have a receiver outside the
     * latest model versions. Such a receiver can be an instance of an older version.
     */
    private Set<String> receivedElsewhere(List<ChannelFile> channels, List<Model> models, Listing latest) {
        Supplier<List<Model>> older = Suppliers.memoize(() -> olderModelsInUse(latest.versions()));
        Set<String> received = new HashSet<>();
        for (ChannelFile channel : channels) {
            if (channel instanceof ChannelFile.Inbound inbound
                    && !inbound.config().hasLookup()) {
                ChannelConfig.BpmnMessageTarget target = inbound.config().correlation();
                boolean plain = target != null;
                Stream<String> names =
                        target == null ? Stream.ofNullable(inbound.config().onlyEvent()) : target.messages().stream();
                names.filter(name -> models.stream().noneMatch(model -> model.mayReceive(name, plain))
                                && (isSubscribed(name, plain)
                                        || older.get().stream().anyMatch(model -> model.mayReceive(name, plain))))
                        .forEach(received::add);
            }
        }
        return received;
    }

    /**
     * Returns the older model versions that are still in use. A process counts as in use while any process of its
     * deployment has a running instance, because that instance may call the process.
     */
    private List<Model> olderModelsInUse(Set<Version> latest) {
        List<Definition<Model>> inUse = new ArrayList<>();
        for (ProcessDefinition found :
                engine.getRepositoryService().createProcessDefinitionQuery().list()) {
            Definition<Model> process = process(found);
            if (!latest.contains(process.version())
                    && engine.getRuntimeService()
                                    .createProcessInstanceQuery()
                                    .deploymentId(found.getDeploymentId())
                                    .count()
                            > 0) {
                inUse.add(process);
            }
        }
        Object cmmn = Definitions.cmmnEngine(engine);
        if (cmmn != null) {
            inUse.addAll(CaseDefinitions.olderInUse(cmmn, latest, origin -> true));
        }
        return inUse.stream().map(this::model).toList();
    }

    private Model model(Definition<Model> definition) {
        return parse(definition).orElseGet(() -> Model.unreadable(definition.origin()));
    }

    private boolean isSubscribed(String name, boolean plainMessage) {
        EventSubscriptionQuery query = engine.getRuntimeService().createEventSubscriptionQuery();
        return !(plainMessage ? query.eventType("message").eventName(name) : query.eventType(name))
                .listPage(0, 1)
                .isEmpty();
    }
}
