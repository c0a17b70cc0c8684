package io.github.flowablepubsub.model.definitions;

import com.google.common.base.Strings;
import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import com.google.common.collect.MapMaker;
import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.store.StoredDefinition;
import io.github.flowablepubsub.store.StoredDefinition.Kind;
import java.nio.charset.Charset;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.flowable.common.engine.api.FlowableException;
import org.flowable.eventregistry.api.EventRepositoryService;
import org.flowable.eventregistry.impl.EventRegistryEngineConfiguration;
import org.flowable.eventregistry.impl.deployer.EventDefinitionDeployer;
import org.flowable.eventregistry.impl.parser.EventDefinitionParseFactory;
import org.flowable.eventregistry.impl.persistence.deploy.Deployer;
import org.flowable.eventregistry.impl.persistence.entity.EventResourceEntity;
import org.flowable.eventregistry.json.converter.EventJsonConverter;
import org.flowable.eventregistry.model.EventModel;
import org.flowable.eventregistry.model.EventPayload;
import org.jspecify.annotations.Nullable;

/**
 * Reads event definitions from their own files. Flowable would load the whole deployment instead. That fails for any
 * broken file in it, and starts its channels, even those that a later version has replaced. Thread safe.
 */
@Internal
public final class StoredEvents {

    private static final int MAX_CACHED = 10_000;

    /** The models of each event registry, by definition id. A definition never changes. */
    private static final Map<EventRegistryEngineConfiguration, Cache<String, EventModel>> MODELS =
            new MapMaker().weakKeys().makeMap();

    private StoredEvents() {}

    /** Returns an event's model, which must not be changed; empty if the event can't be read, or has been deleted. */
    public static Optional<EventModel> model(EventRegistryEngineConfiguration registry, StoredDefinition event) {
        Cache<String, EventModel> cache = MODELS.computeIfAbsent(
                registry,
                any -> CacheBuilder.newBuilder().maximumSize(MAX_CACHED).build());
        EventModel cached = cache.getIfPresent(event.id());
        if (cached != null) {
            return Optional.of(cached);
        }
        Optional<EventModel> model =
                UnreadableDefinitions.read(registry, Kind.EVENT, event.id(), () -> registry.getEventJsonConverter()
                        .convertToEventModel(file(registry, event)));
        model.ifPresent(parsed -> cache.put(event.id(), parsed));
        return model;
    }

    /**
     * Like {@link #model}, but returns exactly the model that Flowable would use. If the application's own deployer or
     * parser may change the model, only Flowable can provide it, and so loads the whole deployment.
     */
    public static Optional<EventModel> modelForMessages(
            EventRegistryEngineConfiguration registry, StoredDefinition event) {
        if (registry.getEventParseFactory().getClass() != EventDefinitionParseFactory.class
                || hasAppsDeployer(registry.getDeploymentManager().getDeployers())) {
            return UnreadableDefinitions.read(
                    registry, Kind.EVENT, event.id(), () -> registry.getEventRepositoryService()
                            .getEventModelById(event.id()));
        }
        // Flowable caches a model as JSON, after which the full payload is no longer a correlation parameter.
        EventJsonConverter json = registry.getEventJsonConverter();
        return model(registry, event).map(json::convertToJson).map(json::convertToEventModel);
    }

    private static boolean hasAppsDeployer(List<Deployer> deployers) {
        return deployers.stream()
                .anyMatch(deployer -> deployer instanceof PluginDeployer ours
                        ? hasAppsDeployer(ours.deployers())
                        : deployer.getClass() != EventDefinitionDeployer.class);
    }

    /** Returns the names of an event's correlation parameters; none if the event can't be read. */
    public static List<String> correlationParameters(
            EventRegistryEngineConfiguration registry, StoredDefinition event) {
        return model(registry, event).stream()
                .flatMap(model -> model.getCorrelationParameters().stream())
                .map(EventPayload::getName)
                .toList();
    }

    /**
     * Returns the text of an event's or a channel's file, without loading its deployment.
     *
     * @throws FlowableException if the file is missing
     */
    public static String file(EventRegistryEngineConfiguration registry, StoredDefinition definition) {
        return text(registry, resource(registry, definition.deploymentId(), definition.resource()));
    }

    /** Returns whether any stored version of an event or a channel has the same content as this file. */
    public static boolean hasVersion(
            EventRegistryEngineConfiguration registry,
            Kind kind,
            String key,
            String tenantId,
            EventResourceEntity file) {
        EventRepositoryService repository = registry.getEventRepositoryService();
        Stream<Map.Entry<String, String>> resourceByDeployment = kind == Kind.EVENT
                ? repository.createEventDefinitionQuery().eventDefinitionKey(key).list().stream()
                        .filter(event -> tenantId.equals(Strings.nullToEmpty(event.getTenantId())))
                        .map(event -> Map.entry(event.getDeploymentId(), event.getResourceName()))
                : repository.createChannelDefinitionQuery().channelDefinitionKey(key).list().stream()
                        .filter(channel -> tenantId.equals(Strings.nullToEmpty(channel.getTenantId())))
                        .map(channel -> Map.entry(channel.getDeploymentId(), channel.getResourceName()));
        return resourceByDeployment
                .flatMap(stored -> Stream.ofNullable(resource(registry, stored.getKey(), stored.getValue())))
                .anyMatch(stored -> Arrays.equals(stored.getBytes(), file.getBytes()));
    }

    private static @Nullable EventResourceEntity resource(
            EventRegistryEngineConfiguration registry, String deploymentId, String name) {
        return registry.getCommandExecutor().execute(command -> registry.getResourceEntityManager()
                .findResourceByDeploymentIdAndResourceName(deploymentId, name));
    }

    /**
     * Decodes a file as Flowable does.
     *
     * @throws FlowableException if the file is null
     */
    public static String text(EventRegistryEngineConfiguration registry, @Nullable EventResourceEntity file) {
        if (file == null || file.getBytes() == null) {
            throw new FlowableException("The file is missing in FLW_EVENT_RESOURCE");
        }
        return new String(file.getBytes(), encoding(registry));
    }

    /** Returns the encoding in which Flowable reads event and channel files. */
    public static Charset encoding(EventRegistryEngineConfiguration registry) {
        String name = registry.getXmlEncoding();
        return name == null ? Charset.defaultCharset() : Charset.forName(name);
    }
}
