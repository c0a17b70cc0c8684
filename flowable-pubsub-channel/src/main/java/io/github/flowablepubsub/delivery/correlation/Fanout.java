package io.github.flowablepubsub.delivery.correlation;

import com.google.common.collect.Lists;
import io.github.flowablepubsub.guard.NestedCommand;
import io.github.flowablepubsub.store.Triggered;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import org.flowable.common.engine.api.FlowableException;
import org.flowable.common.engine.impl.persistence.cache.CachedEntity;
import org.flowable.common.engine.impl.persistence.cache.EntityCache;
import org.flowable.common.engine.impl.persistence.entity.Entity;
import org.flowable.engine.impl.util.CommandContextUtil;
import org.flowable.eventregistry.api.runtime.EventInstance;
import org.flowable.eventsubscription.api.EventSubscription;
import org.jspecify.annotations.Nullable;

/**
 * Triggers the receivers of one message, in the running transaction. Flowable scans its whole entity cache several
 * times for each receiver, so many receivers are triggered in batches, each in a {@link NestedCommand}.
 */
final class Fanout {

    /** The maximum number of receivers that share an entity cache. */
    private static final int BATCH = 20;

    record Target(Route route, EventSubscription to) {}

    private final Receivers receivers;
    private final InstanceLocks locks;
    private final List<Target> targets;
    private final boolean batched;
    private final Set<Triggered.Receiver> triggered = new LinkedHashSet<>();

    /** The ids of the entities that earlier batches have deleted. */
    private final Set<String> deleted = new HashSet<>();

    private @Nullable EventInstance lastEvent;

    Fanout(Receivers receivers, InstanceLocks locks, List<Target> targets) {
        this.receivers = receivers;
        this.locks = locks;
        this.targets = targets;
        this.batched = targets.size() > BATCH;
    }

    /**
     * Runs work that may change the engine's entities, in a nested command if the receivers are triggered in batches.
     * Any such work before {@link #trigger} must use this method.
     */
    <T> T call(Supplier<T> work) {
        return batched ? NestedCommand.call(work, this::noteDeleted) : work.get();
    }

    private void noteDeleted(EntityCache entities) {
        entities.getAllCachedEntities().values().stream()
                .flatMap(ofClass -> ofClass.values().stream())
                .map(CachedEntity::getEntity)
                .filter(Entity::isDeleted)
                .forEach(entity -> deleted.add(entity.getId()));
    }

    /** Triggers all receivers, and returns whether any instance was triggered or started. */
    boolean trigger() {
        boolean delivered = false;
        for (List<Target> batch : Lists.partition(targets, BATCH)) {
            delivered |= call(() -> trigger(batch));
        }
        return delivered;
    }

    Triggered triggered() {
        return new Triggered(List.copyOf(triggered), MissingFields.hashesOf(targets));
    }

    @SuppressWarnings("ReferenceEquality")
    private boolean trigger(List<Target> batch) {
        if (batched) {
            batch.forEach(target -> reload(target.to()));
        }
        boolean delivered = false;
        for (Target target : batch) {
            EventInstance event = target.route().event;
            if (hasEnded(target.to())) {
                if (event == lastEvent) {
                    // Triggering an earlier receiver ended this event subscription, as at an event-based gateway.
                    continue;
                }
                throw new FlowableException("Event "
                        + event.getEventKey() + " of this message has no receiver any more: another"
                        + " event of the same message took the subscription at activity "
                        + target.to().getActivityId() + " away. A message reaches all its receivers or none;"
                        + " publish its events one by one");
            }
            lastEvent = event;
            if (target.route().deliver(target.to())) {
                delivered = true;
                triggered.addAll(TriggeredReceivers.of(target.to(), locks.callers()));
            }
        }
        UnlockedBranches.check(locks);
        return delivered;
    }

    /** Loads a receiver into the entity cache of the current batch, which starts empty. */
    private void reload(EventSubscription to) {
        if (hasEnded(to)) {
            return;
        }
        if (to instanceof Entity subscription) {
            CommandContextUtil.getEntityCache().put(subscription, true);
        }
        if (receivers.isSuspended(to)) {
            throw new LostRaceException("A receiver was suspended during the delivery: "
                    + receivers.details(to).describe());
        }
    }

    /**
     * Returns whether this transaction has ended the event subscription. Also checks the owning execution and instance,
     * because Flowable may delete their event subscriptions without loading them.
     */
    private boolean hasEnded(EventSubscription to) {
        return (to instanceof Entity subscription && subscription.isDeleted())
                || deleted.contains(to.getId())
                || deleted.contains(Receivers.execution(to))
                || deleted.contains(Receivers.instance(to));
    }
}
