package io.github.flowablepubsub.channel.pipeline;

import com.google.common.base.Strings;
import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.channel.RegisteredChannel;
import io.github.flowablepubsub.model.definitions.LatestDefinitions;
import io.github.flowablepubsub.model.definitions.StoredEvents;
import io.github.flowablepubsub.model.definitions.UnreadableDefinitions;
import io.github.flowablepubsub.reading.UnreadableException;
import io.github.flowablepubsub.store.DatabaseFailures;
import io.github.flowablepubsub.store.StoredDefinition;
import io.github.flowablepubsub.store.StoredDefinition.Kind;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.flowable.common.engine.api.scope.ScopeTypes;
import org.flowable.eventregistry.api.EventDeployment;
import org.flowable.eventregistry.api.runtime.EventInstance;
import org.flowable.eventregistry.impl.EventRegistryEngineConfiguration;
import org.flowable.eventregistry.model.EventModel;
import org.jspecify.annotations.Nullable;

/**
 * Caches the deployed event definitions for one second, because a query for each message would be most of the cost of
 * storing the message. Thread safe.
 *
 * <p>A deployment on another node can make a cached definition stale. So {@link #refresh()} is called before each batch
 * of messages is stored. A delivery that finds no receiver also refreshes the cache, checks {@link #changes()} and
 * reads the message again. A missing definition is never cached.
 */
@Internal
public final class EventDefinitions {

    private static final long HOLDS = TimeUnit.SECONDS.toNanos(1);

    /** The maximum number of cache entries, one for each event and tenant. At this size the cache is cleared. */
    private static final int MAX_ANSWERS = 10_000;

    /**
     * A deployed event definition with its model.
     *
     * @param id the definition's id, which changes with each deployment
     * @param parentDeploymentId id of the app deployment that contained the definition; null if the definition was
     *     deployed on its own
     */
    record Known(String id, EventModel model, @Nullable String parentDeploymentId) {}

    /** With {@code impliedTenant}, the tenant is that of the event's channel. */
    private record Event(String key, String tenantId, boolean impliedTenant) {}

    private record Answer(Known known, long asked, long refreshes) {}

    private record Listing(List<EventModel> models, long asked, long refreshes) {}

    private final EventRegistryEngineConfiguration registry;
    private final Map<Event, Answer> answers = new ConcurrentHashMap<>();
    private final AtomicLong refreshes = new AtomicLong();
    private final AtomicLong changes = new AtomicLong();
    private volatile Listing listing = new Listing(List.of(), 0, -1);

    public EventDefinitions(EventRegistryEngineConfiguration registry) {
        this.registry = registry;
    }

    /** Returns the hash that an event subscription with these correlation values has. */
    String hashOf(Map<String, Object> values) {
        return registry.getEventRegistry().generateKey(values);
    }

    /** Returns the definition of an event; null if it is not deployed. */
    public @Nullable EventModel modelOf(EventInstance event) {
        Known known = find(new Event(
                event.getEventKey(), Strings.nullToEmpty(event.getTenantId()), event instanceof EventOfChannelTenant));
        return known == null ? null : known.model();
    }

    /** Returns the definition that a channel uses for a tenant's event; null if it is not deployed. */
    public @Nullable EventModel modelOf(RegisteredChannel channel, String eventKey, String tenantId) {
        Known known = find(channel, eventKey, tenantId);
        return known == null ? null : known.model();
    }

    /**
     * Returns the latest definition of each event, in all tenants, without those that can't be read.
     *
     * @throws DefinitionsUnavailableException if the database fails
     */
    Stream<EventModel> deployed() {
        long now = System.nanoTime();
        long refreshed = refreshes.get();
        Listing current = listing;
        if (current.refreshes() != refreshed || now - current.asked() >= HOLDS) {
            try {
                current = new Listing(list(), now, refreshed);
            } catch (RuntimeException e) {
                throw DatabaseFailures.isDatabasesFault(e) ? new DefinitionsUnavailableException(e) : e;
            }
            listing = current;
        }
        return current.models().stream();
    }

    private List<EventModel> list() {
        return LatestDefinitions.all(registry, Kind.EVENT).stream()
                .flatMap(event -> StoredEvents.model(registry, event).stream())
                .toList();
    }

    /** Invalidates the cache, so that each definition is queried again on its next use. */
    public void refresh() {
        refreshes.incrementAndGet();
    }

    /** Returns a counter that increases whenever a cached definition turns out to have changed. */
    public long changes() {
        return changes.get();
    }

    /**
     * Returns the latest definition of a channel's event; null if there is none.
     *
     * @param tenantId the tenant that the channel has detected; null or empty if there is none
     * @throws UnreadableException if the definition can't be read
     * @throws DefinitionsUnavailableException if the database fails
     */
    @Nullable
    Known find(RegisteredChannel channel, String eventKey, @Nullable String tenantId) {
        return find(
                channel.impliedTenant().isEmpty()
                        ? new Event(eventKey, Strings.nullToEmpty(tenantId), /* impliedTenant= */ false)
                        : new Event(eventKey, channel.impliedTenant(), /* impliedTenant= */ true));
    }

    private @Nullable Known find(Event event) {
        try {
            return cachedOrLatest(event);
        } catch (RuntimeException e) {
            throw DatabaseFailures.isDatabasesFault(e) ? new DefinitionsUnavailableException(e) : e;
        }
    }

    private @Nullable Known cachedOrLatest(Event event) {
        long now = System.nanoTime();
        long refreshed = refreshes.get();
        Answer before = answers.get(event);
        if (before != null && before.refreshes() == refreshed && now - before.asked() < HOLDS) {
            return before.known();
        }
        StoredDefinition latest = latest(event);
        boolean same = before != null && latest != null && before.known().id().equals(latest.id());
        if (before != null && !same) {
            changes.incrementAndGet();
        }
        if (latest == null) {
            answers.remove(event);
            return null;
        }
        if (answers.size() >= MAX_ANSWERS) {
            answers.clear();
            changes.incrementAndGet();
        }
        Known known = before != null && same ? before.known() : read(latest);
        if (known == null) {
            return cachedOrLatest(event); // deleted since the query, so an older version may apply
        }
        answers.put(event, new Answer(known, now, refreshed));
        return known;
    }

    /** Returns null if the definition has just been deleted. */
    private @Nullable Known read(StoredDefinition definition) {
        EventModel model = StoredEvents.modelForMessages(registry, definition).orElse(null);
        if (model == null) {
            Optional<String> problem = UnreadableDefinitions.problem(registry, Kind.EVENT, definition.id());
            if (problem.isPresent()) {
                throw new UnreadableException(problem.get() + ". Deploy the event again");
            }
            return null;
        }
        EventDeployment deployment = registry.getEventRepositoryService()
                .createDeploymentQuery()
                .deploymentId(definition.deploymentId())
                .singleResult();
        return new Known(definition.id(), model, deployment == null ? null : deployment.getParentDeploymentId());
    }

    /**
     * Queries the event's latest definition in the event's tenant. Falls back to the default tenant if
     * {@code fallbackToDefaultTenant} is set, and for a channel's implied tenant to the definition without a tenant. An
     * event without a tenant falls back to a tenant's definition if exactly one tenant defines the event.
     */
    private @Nullable StoredDefinition latest(Event event) {
        Set<String> tenants = new LinkedHashSet<>(List.of(event.tenantId()));
        if (!event.tenantId().isEmpty() && registry.isFallbackToDefaultTenant()) {
            tenants.add(Strings.nullToEmpty(registry.getDefaultTenantProvider()
                    .getDefaultTenant(event.tenantId(), ScopeTypes.EVENT_REGISTRY, event.key())));
        }
        if (event.impliedTenant()) {
            tenants.add("");
        }
        for (String tenant : tenants) {
            Optional<StoredDefinition> found = LatestDefinitions.ofTenant(registry, Kind.EVENT, event.key(), tenant);
            if (found.isPresent()) {
                return found.get();
            }
        }
        List<StoredDefinition> anyones =
                event.tenantId().isEmpty() ? LatestDefinitions.withKey(registry, Kind.EVENT, event.key()) : List.of();
        return anyones.size() == 1 ? anyones.get(0) : null;
    }
}
