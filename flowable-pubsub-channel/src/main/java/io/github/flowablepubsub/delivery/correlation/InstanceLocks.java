package io.github.flowablepubsub.delivery.correlation;

import com.google.common.util.concurrent.Uninterruptibles;
import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.inbox.ChannelId;
import io.github.flowablepubsub.inbox.Incoming;
import io.github.flowablepubsub.pipelining.Pipeline;
import io.github.flowablepubsub.store.InboxSession;
import io.github.flowablepubsub.store.InstanceLockMapper;
import io.github.flowablepubsub.store.InstanceLockMapper.LockTimeout;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.flowable.common.engine.impl.context.Context;
import org.flowable.common.engine.impl.persistence.cache.CachedEntity;
import org.flowable.engine.impl.util.CommandContextUtil;
import org.flowable.eventsubscription.api.EventSubscription;
import org.jspecify.annotations.Nullable;

/**
 * The instance locks that one delivery holds, so that no node delivers another message to the same instances meanwhile.
 * All instances of a call hierarchy share the lock of the root instance. Close this object after the delivery's
 * transaction has ended. Confined to the delivering thread.
 */
@Internal
public final class InstanceLocks implements AutoCloseable {

    /**
     * How often the search for receivers is repeated after locking newly found instances. It is limited, because the
     * receivers may keep changing.
     */
    private static final int MAX_REPEATS = 2;

    /** Long enough for another delivery to commit, and too short for its slow step to hold up this delivery. */
    private static final Duration LATE_WAIT = Duration.ofMillis(100);

    private static final Duration LATE_POLL = Duration.ofMillis(25);

    private final LocalInstanceLocks localLocks;
    private final Receivers receivers;
    private final Callers callers;
    private final Audience audience;
    private final boolean forOperator;
    private final long created = System.nanoTime();

    private final Set<String> locked = new HashSet<>();

    /** The root instances of {@link #tryLockLate}. What the delivery has read of them may be stale, even with the lock. */
    private final Set<String> requestedLate = new HashSet<>();

    /** The ids of the receivers' instances. Each is locked through the root instance of its call hierarchy. */
    private final Set<String> receiverInstances = new HashSet<>();

    /**
     * The entities that Flowable had cached before the search for receivers. They must not be evicted, because an
     * application hook that ran when the message was stored may have changed them.
     */
    private Set<CachedEntity> cachedBefore = Set.of();

    /**
     * Whether another delivery may have changed one of the now locked instances since the last search for receivers
     * began.
     */
    private boolean searchOutdated;

    private boolean lockedOnOtherNode;
    private boolean firstInLine;
    private String messageId = "";

    /**
     * The channel of the message being delivered. Read by the threads of deliveries that wait for the same instance.
     */
    private volatile @Nullable ChannelId channel;

    /** The largest number of instances that the delivery has tried to lock at once. Other threads read it. */
    private volatile int largestRequest;

    InstanceLocks(LocalInstanceLocks localLocks, Receivers receivers, boolean forOperator) {
        this.localLocks = localLocks;
        this.receivers = receivers;
        this.callers = new Callers(receivers);
        this.audience = new Audience(callers);
        this.forOperator = forOperator;
    }

    /**
     * Notes that the delivery was postponed because its instance was busy, and is now first in its channel's queue for
     * that instance.
     */
    public void markFirstInLine() {
        firstInLine = true;
    }

    /** Returns whether the delivery has asked for a lock. Any thread may call this. */
    public boolean wereRequested() {
        return largestRequest > 0;
    }

    /**
     * Returns the exception by which a delivery that has locked its instance waits for it all the same. It is treated
     * as if another node had the lock: its own release must not retry it at once, and nobody may tell it when to.
     */
    public InstanceBusyException postpone() {
        lockedOnOtherNode = true;
        return new InstanceBusyException(Collections.min(locked), /* onOtherNode= */ true);
    }

    /** Knows the call hierarchy of each locked receiver without a further query. */
    Callers callers() {
        return callers;
    }

    /** Returns the time since a moment before the delivery's transaction began. */
    Duration age() {
        return Duration.ofNanos(System.nanoTime() - created);
    }

    Audience audience() {
        return audience;
    }

    /**
     * Remembers the message, and which entities Flowable has cached before the search for receivers. Entities that are
     * cached later may be stale once a lock is taken, and may be evicted then.
     */
    void beginSearch(ChannelId channel, Incoming message) {
        this.channel = channel;
        messageId = String.valueOf(message.messageId());
        Set<CachedEntity> cached = new HashSet<>();
        cachedEntities().forEach(ofClass -> cached.addAll(ofClass.values()));
        cachedBefore = cached;
    }

    /**
     * If exactly one event subscription matches, locks its instance before the search loads that instance. An instance
     * without a caller, the usual case, then needs no reload after locking.
     */
    void lockEarly(List<EventSubscription> matches) {
        String instance = matches.size() == 1 ? Receivers.instance(matches.get(0)) : null;
        if (instance != null && locked.isEmpty()) {
            Pipeline.current().expect(() -> receivers.readsOf(matches.get(0)));
            lock(List.of(instance));
        }
    }

    /** Returns the id of the one instance that all locked receivers belong to; null if there are none or several. */
    @Nullable
    String onlyInstance() {
        return receiverInstances.size() == 1 ? receiverInstances.iterator().next() : null;
    }

    /**
     * Runs a search for receivers, and locks their instances. Searches again if another delivery may have changed the
     * instances before they were locked.
     *
     * @param lock calls {@link #lockInstancesOf} or {@link #lockProcessInstances} for the receivers that were found
     */
    static <T> T search(Supplier<T> search, Predicate<T> lock) {
        T found = search.get();
        for (int repeats = 0; lock.test(found) && repeats < MAX_REPEATS; repeats++) {
            found = search.get();
        }
        return found;
    }

    /**
     * Locks the instances of these receivers.
     *
     * @return whether to search for receivers again, because another delivery may have changed an instance between the
     *     search and the lock
     * @throws InstanceBusyException if another message is being delivered to one of the instances
     */
    boolean lockInstancesOf(List<EventSubscription> chosen) {
        SortedSet<String> roots = new TreeSet<>();
        for (EventSubscription receiver : chosen) {
            String instance = Receivers.instance(receiver);
            if (instance != null && receiverInstances.add(instance)) {
                roots.add(callers.topmost(receiver));
            }
        }
        return lockRoots(roots);
    }

    /** Locks the process instances with these ids. Returns and throws as {@link #lockInstancesOf} does. */
    public boolean lockProcessInstances(List<String> instances) {
        SortedSet<String> roots = new TreeSet<>();
        for (String instance : instances) {
            if (receiverInstances.add(instance)) {
                roots.add(callers.topmostOfProcess(instance));
            }
        }
        return lockRoots(roots);
    }

    /** Returns the id of the root instance whose lock covers a process instance; empty if this delivery holds it. */
    Optional<String> missingLockOf(String processInstance) {
        return receiverInstances.contains(processInstance)
                ? Optional.empty()
                : Optional.of(callers.topmostOfProcess(processInstance)).filter(root -> !locked.contains(root));
    }

    /**
     * Tries briefly, once per delivery, to lock a root instance in which the delivery has already run steps. Returns
     * without the lock if the instance stays busy, because a rollback would repeat those steps.
     */
    void tryLockLate(String root) {
        if (!requestedLate.add(root)) {
            return;
        }
        long end = System.nanoTime() + LATE_WAIT.toNanos();
        localLocks.join(this, List.of(root));
        try {
            localLocks.awaitLocks(this, List.of(root), LATE_WAIT);
        } catch (InstanceBusyException busyOnThisNode) {
            return;
        }
        // MySQL and MariaDB are polled: their shortest wait is a second, and a deadlock would end the transaction.
        InboxSession session = InboxSession.of(Context.getCommandContext());
        while (!session.lockInstanceIfFree(root) && end - System.nanoTime() > 0) {
            Uninterruptibles.sleepUninterruptibly(LATE_POLL);
        }
    }

    private boolean lockRoots(SortedSet<String> roots) {
        roots.removeAll(locked);
        if (!roots.isEmpty()) {
            Pipeline.current().forgetReads(); // what was read before this lock may be stale
            lock(List.copyOf(roots));
        }
        boolean outdated = searchOutdated;
        searchOutdated = false;
        return outdated;
    }

    private void lock(List<String> instances) {
        if (instances.size() > largestRequest) {
            largestRequest = instances.size();
        }
        List<String> slow = new ArrayList<>();
        List<String> others = new ArrayList<>();
        for (String instance : instances) {
            (localLocks.isSlow(instance) ? slow : others).add(instance);
        }
        // Try the instances whose lock recently timed out first, so that a hanging process step does not make this
        // delivery hold the other instances' locks.
        lock(slow, LockTimeout.NONE);
        lock(others, timeoutFor(others)); // does not wait if a slow instance was just locked
        if (searchOutdated) {
            cachedEntities().forEach(ofClass -> ofClass.values().retainAll(cachedBefore));
        }
    }

    private LockTimeout timeoutFor(List<String> instances) {
        if (!locked.isEmpty()) {
            return LockTimeout.NONE; // waiting while holding a lock could deadlock
        } else if (instances.size() == 1) {
            return forOperator ? LockTimeout.SHORT : LockTimeout.NONE;
        }
        // Wait for the locks. Otherwise a message for several instances might never find all of them free, and later
        // messages would overtake it in the free instances.
        return localLocks.hasTimedOut(messageId) ? LockTimeout.LONG : LockTimeout.SHORT;
    }

    /**
     * Returns whether to postpone this delivery instead of blocking until the delivery {@code ahead} releases the
     * instance. If all messages for a busy instance blocked, they would occupy all workers of their channel. Within a
     * channel, a delivery therefore blocks only if it is first in the instance's queue, or needs more instances than
     * {@code ahead}. A broadcast blocks too, because later messages would overtake it if it were postponed.
     */
    private boolean yieldsTo(InstanceLocks ahead) {
        return !forOperator
                && !firstInLine
                && !audience.isBroadcast()
                && Objects.equals(ahead.channel, channel)
                && ahead.largestRequest >= largestRequest;
    }

    private void lock(List<String> instances, LockTimeout atMost) {
        locked.addAll(instances);
        Set<InstanceLocks> ahead = localLocks.join(this, instances);
        LockTimeout timeout = ahead.stream().anyMatch(this::yieldsTo) ? LockTimeout.NONE : atMost;
        long end = System.nanoTime() + timeout.duration().toNanos();
        try {
            localLocks.awaitLocks(this, instances, timeout.duration());
            for (String instance : instances) {
                lockInDatabase(instance, end - System.nanoTime() > 0 ? timeout : LockTimeout.NONE);
            }
        } catch (InstanceBusyException e) {
            if (timeout != LockTimeout.NONE) {
                localLocks.recordTimeout(messageId, e.instance());
            }
            throw e;
        }
    }

    private void lockInDatabase(String instance, LockTimeout timeout) {
        InboxSession session = InboxSession.of(Context.getCommandContext());
        try {
            searchOutdated |= !session.lockInstance(instance, timeout);
        } catch (RuntimeException e) {
            lockedOnOtherNode = InstanceLockMapper.isLockedElsewhere(e);
            throw lockedOnOtherNode ? new InstanceBusyException(instance, /* onOtherNode= */ true) : e;
        }
        localLocks.locked(instance);
    }

    private static Collection<Map<String, CachedEntity>> cachedEntities() {
        return CommandContextUtil.getEntityCache().getAllCachedEntities().values();
    }

    @Override
    public void close() {
        locked.addAll(requestedLate);
        requestedLate.clear();
        if (!locked.isEmpty()) {
            localLocks.leave(this, locked, lockedOnOtherNode);
            locked.clear();
        }
    }
}
