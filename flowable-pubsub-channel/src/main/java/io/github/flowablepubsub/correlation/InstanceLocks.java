package io.github.flowablepubsub.correlation;

import com.google.common.collect.Lists;
import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.store.InboxSession;
import io.github.flowablepubsub.store.InstanceLockMapper;
import java.time.Duration;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.flowable.common.engine.impl.context.Context;
import org.flowable.common.engine.impl.persistence.cache.CachedEntity;
import org.flowable.engine.impl.util.CommandContextUtil;
import org.flowable.eventsubscription.api.EventSubscription;
import org.jspecify.annotations.Nullable;

/**
 * The instances that one delivery has locked, so that no other delivery runs in them on any node. An instance and all
 * that it calls share the lock of the topmost caller. Close it after the delivery's transaction has ended. Confined to
 * the delivering thread.
 */
@Internal
public final class InstanceLocks implements AutoCloseable {

    /** The most instances in one statement. */
    private static final int PAGE = 500;

    private final InstanceTurns turns;
    private final Receivers receivers;
    private final boolean patient;

    private final Set<String> locked = new HashSet<>();

    /** The instances whose topmost caller is locked. */
    private final Set<String> covered = new HashSet<>();

    /** What the engine had cached before the search. A store hook may have changed those entities. */
    private Set<CachedEntity> cachedBefore = Set.of();

    /** Whether another delivery may have committed in a locked instance since the last search began. */
    private boolean searchOutdated;

    private boolean lockedOnOtherNode;

    InstanceLocks(InstanceTurns turns, Receivers receivers, boolean patient) {
        this.turns = turns;
        this.receivers = receivers;
        this.patient = patient;
    }

    /** Marks the start of the search for receivers. A lock may discard the entities that were loaded since. */
    void beginSearch() {
        Set<CachedEntity> cached = new HashSet<>();
        cachedEntities().forEach(cached::addAll);
        cachedBefore = cached;
    }

    /**
     * Locks the instance of a message's only match before the search loads it. Most instances have no caller, and are
     * then loaded only once.
     */
    void lockEarly(List<EventSubscription> matches) {
        String instance = matches.size() == 1 ? Receivers.instance(matches.get(0)) : null;
        if (instance != null && locked.isEmpty()) {
            lock(List.of(instance));
        }
    }

    /** Returns the id of the only instance with a receiver that is locked; null if there are none or several. */
    @Nullable
    String onlyInstance() {
        return covered.size() == 1 ? covered.iterator().next() : null;
    }

    /**
     * Locks the instances of these receivers.
     *
     * @return whether to search again, because the last delivery in one of them may have committed after the search
     * @throws InstanceBusyException if another delivery runs in one of them
     */
    boolean cover(List<EventSubscription> chosen) {
        List<EventSubscription> uncovered = chosen.stream()
                .filter(receiver -> Receivers.instance(receiver) != null && covered.add(Receivers.instance(receiver)))
                .toList();
        List<String> roots = uncovered.stream()
                .map(new Callers(receivers)::topmost)
                .filter(root -> !locked.contains(root))
                .distinct()
                .sorted()
                .toList();
        if (!roots.isEmpty()) {
            lock(roots);
        }
        boolean outdated = searchOutdated;
        searchOutdated = false;
        return outdated;
    }

    private void lock(List<String> instances) {
        // Without waiting, a message for several instances might never find all of them free.
        boolean waits = (patient || covered.size() > 1) && !turns.isSlow(instances);
        locked.addAll(instances);
        try {
            turns.take(this, instances, waits ? InstanceLockMapper.PATIENCE : Duration.ZERO);
            Lists.partition(instances, PAGE).forEach(page -> lockInDatabase(page, waits));
        } catch (InstanceBusyException e) {
            if (waits) {
                turns.setSlow(instances, true);
            }
            throw e;
        }
        turns.setSlow(instances, false);
        if (searchOutdated) {
            cachedEntities().forEach(entities -> entities.removeIf(this::mayBeStale));
        }
    }

    private void lockInDatabase(List<String> instances, boolean waits) {
        InstanceLockMapper rows = InboxSession.of(Context.getCommandContext()).instanceLocks();
        try {
            int newRows = waits ? rows.lock(instances) : rows.tryLock(instances);
            searchOutdated |= newRows != instances.size(); // an instance without a row has had no delivery
        } catch (RuntimeException e) {
            lockedOnOtherNode = InstanceLockMapper.isLockedElsewhere(e);
            throw lockedOnOtherNode ? new InstanceBusyException(instances.get(0), true) : e;
        }
    }

    /** Subscriptions stay, because the delivery holds on to them, and checks each before it triggers. */
    private boolean mayBeStale(CachedEntity cached) {
        return !cachedBefore.contains(cached) && !(cached.getEntity() instanceof EventSubscription);
    }

    private static List<Collection<CachedEntity>> cachedEntities() {
        return CommandContextUtil.getEntityCache().getAllCachedEntities().values().stream()
                .map(ofClass -> ofClass.values())
                .toList();
    }

    @Override
    public void close() {
        if (!locked.isEmpty()) {
            turns.leave(this, locked, lockedOnOtherNode);
            locked.clear();
        }
    }
}
