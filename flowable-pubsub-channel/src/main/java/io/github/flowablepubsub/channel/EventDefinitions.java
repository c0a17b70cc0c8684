package io.github.flowablepubsub.channel;

import io.github.flowablepubsub.Internal;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.flowable.common.engine.api.scope.ScopeTypes;
import org.flowable.eventregistry.api.EventDefinition;
import org.flowable.eventregistry.api.EventDefinitionQuery;
import org.flowable.eventregistry.api.EventDeployment;
import org.flowable.eventregistry.api.EventRepositoryService;
import org.flowable.eventregistry.api.runtime.EventInstance;
import org.flowable.eventregistry.impl.EventRegistryEngineConfiguration;
import org.flowable.eventregistry.model.EventModel;
import org.jspecify.annotations.Nullable;

/**
 * The event definitions that are deployed, with answers that hold for a second: asking the database for each message is most of
 * what storing it would cost.
 *
 * <p>An answer can be older than a deployment on another node. So whoever stores begins a batch with {@link #refresh()},
 * and whoever finds no receiver asks {@link #changes()}, refreshes and reads again. Found nothing is never remembered.
 * Thread safe.
 */
@Internal
public final class EventDefinitions {

    private static final long HOLDS = TimeUnit.SECONDS.toNanos(1);

    /** Events times tenants; beyond it everything is asked anew. */
    private static final int MAX_ANSWERS = 10_000;

    /**
     * An event definition.
     *
     * @param id changes with each deployment
     * @param parentDeploymentId deployment of the app that it came with, null when it came alone
     */
    record Known(String id, EventModel model, @Nullable String parentDeploymentId) {}

    private record Event(String key, String tenantId) {}

    private record Answer(Known known, long asked, long refreshes) {}

    private final EventRegistryEngineConfiguration registry;
    private final Map<Event, Answer> answers = new ConcurrentHashMap<>();
    private final AtomicLong refreshes = new AtomicLong();
    private final AtomicLong changes = new AtomicLong();

    public EventDefinitions(EventRegistryEngineConfiguration registry) {
        this.registry = registry;
    }

    /** Definition of an event, null when it is not deployed. */
    public @Nullable EventModel modelOf(EventInstance event) {
        Known known = find(event.getEventKey(), event.getTenantId());
        return known == null ? null : known.model();
    }

    /** From now on everything is asked anew, once. */
    public void refresh() {
        refreshes.incrementAndGet();
    }

    /** Goes up whenever an answer was not what it had been before. */
    public long changes() {
        return changes.get();
    }

    /** The latest definition for this tenant, null or empty when the event has none; null when there is no definition. */
    @Nullable
    Known find(String eventKey, @Nullable String tenantId) {
        Event event = new Event(eventKey, tenantId == null ? "" : tenantId);
        long now = System.nanoTime();
        long refreshed = refreshes.get();
        Answer before = answers.get(event);
        if (before != null && before.refreshes() == refreshed && now - before.asked() < HOLDS) {
            return before.known();
        }
        EventDefinition latest = latest(event);
        boolean same = before != null && latest != null && before.known().id().equals(latest.getId());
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
        answers.put(event, new Answer(known, now, refreshed));
        return known;
    }

    private Known read(EventDefinition definition) {
        EventRepositoryService repository = registry.getEventRepositoryService();
        EventDeployment deployment = repository
                .createDeploymentQuery()
                .deploymentId(definition.getDeploymentId())
                .singleResult();
        return new Known(
                definition.getId(),
                repository.getEventModelById(definition.getId()),
                deployment == null ? null : deployment.getParentDeploymentId());
    }

    /**
     * The tenant's own; where {@code fallbackToDefaultTenant} is set, the default tenant's. An event without a tenant takes the
     * one of the only tenant that has it.
     */
    private @Nullable EventDefinition latest(Event event) {
        boolean ofTenant = !event.tenantId().isEmpty();
        EventDefinitionQuery query = query(event);
        EventDefinition own = (ofTenant ? query.tenantId(event.tenantId()) : query.withoutTenantId()).singleResult();
        if (own != null) {
            return own;
        }
        if (ofTenant) {
            String other = registry.isFallbackToDefaultTenant()
                    ? registry.getDefaultTenantProvider()
                            .getDefaultTenant(event.tenantId(), ScopeTypes.EVENT_REGISTRY, event.key())
                    : event.tenantId();
            return event.tenantId().equals(other) ? null : latest(new Event(event.key(), other == null ? "" : other));
        }
        List<EventDefinition> anyones = query(event).listPage(0, 2);
        return anyones.size() == 1 ? anyones.get(0) : null;
    }

    private EventDefinitionQuery query(Event event) {
        return registry.getEventRepositoryService()
                .createEventDefinitionQuery()
                .eventDefinitionKey(event.key())
                .latestVersion();
    }
}
