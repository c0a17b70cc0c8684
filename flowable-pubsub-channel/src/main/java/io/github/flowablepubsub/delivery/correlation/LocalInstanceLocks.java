package io.github.flowablepubsub.delivery.correlation;

import com.google.common.cache.CacheBuilder;
import com.google.common.collect.Iterables;
import com.google.common.collect.LinkedHashMultimap;
import com.google.common.collect.SetMultimap;
import io.github.flowablepubsub.Internal;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;

/**
 * A fair in-memory lock for each process or case instance, granted to deliveries in request order. A delivery takes
 * this lock before the instance's database lock, so that only one delivery per node competes for the database lock.
 * Thread safe.
 */
@Internal
public final class LocalInstanceLocks {

    /** How long an instance or message is remembered after a lock request for it has timed out. */
    private static final Duration TIMEOUT_RETENTION = Duration.ofMinutes(1);

    /** Is notified when a delivery releases an instance's lock. The next delivery may already hold the lock by then. */
    public interface Listener {
        /**
         * Called when a delivery has released the instance's in-memory lock. Must not block.
         *
         * @param onOtherNode whether the delivery found that another node holds the database lock
         */
        void released(String instance, boolean onOtherNode);
    }

    /** The deliveries that have requested each instance's lock, in order. The first one holds the lock. */
    private final SetMultimap<String, InstanceLocks> queues = LinkedHashMultimap.create();

    /** The instances for which a lock request has timed out, and that have not been free since. */
    private final Set<String> slow = expiringSet();

    /** The ids of the messages whose lock request has timed out. */
    private final Set<String> timedOut = expiringSet();

    private final List<Listener> listeners = new CopyOnWriteArrayList<>();

    private static Set<String> expiringSet() {
        return Collections.newSetFromMap(CacheBuilder.newBuilder()
                .expireAfterWrite(TIMEOUT_RETENTION)
                .maximumSize(1000)
                .<String, Boolean>build()
                .asMap());
    }

    /** Adds a listener, which is called on the thread of the delivery that has released an instance. */
    public void addListener(Listener listener) {
        listeners.add(listener);
    }

    /** Returns whether a delivery on this node holds the instance's lock, or is waiting for that lock. */
    public synchronized boolean isTaken(String instance) {
        return queues.containsKey(instance);
    }

    /**
     * Queues a delivery for the locks of all these instances at once, and returns the deliveries ahead of it. The
     * caller must call {@link #leave} afterwards, even after a failure.
     */
    synchronized Set<InstanceLocks> join(InstanceLocks delivery, List<String> instances) {
        Set<InstanceLocks> ahead = new HashSet<>();
        for (String instance : instances) {
            ahead.addAll(queues.get(instance));
            queues.put(instance, delivery);
        }
        return ahead;
    }

    /**
     * Waits until the delivery holds the in-memory lock of each instance. The delivery must have called {@code join}
     * first.
     *
     * @throws InstanceBusyException if a lock is not granted in time, or another request for that lock has timed out
     */
    synchronized void awaitLocks(InstanceLocks delivery, List<String> instances, Duration timeout) {
        long end = System.nanoTime() + timeout.toNanos();
        for (String instance : instances) {
            while (!holdsLock(delivery, instance)) {
                if (isSlow(instance) || !awaitChange(end)) {
                    throw new InstanceBusyException(instance, /* onOtherNode= */ false);
                }
            }
        }
    }

    private boolean holdsLock(InstanceLocks delivery, String instance) {
        return delivery.equals(Iterables.getFirst(queues.get(instance), null));
    }

    /** Waits until any delivery releases an instance. Returns false if the time is up, or the thread is interrupted. */
    private boolean awaitChange(long end) {
        long left = end - System.nanoTime();
        try {
            TimeUnit.NANOSECONDS.timedWait(this, left);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
        return left > 0;
    }

    void leave(InstanceLocks delivery, Collection<String> instances, boolean onOtherNode) {
        List<String> ended = new ArrayList<>();
        synchronized (this) {
            for (String instance : instances) {
                if (holdsLock(delivery, instance)) {
                    ended.add(instance);
                }
                queues.remove(instance, delivery);
            }
            notifyAll();
        }
        listeners.forEach(listener -> ended.forEach(instance -> listener.released(instance, onOtherNode)));
    }

    /** Records that a message's request for the lock of an instance has timed out. */
    void recordTimeout(String messageId, String instance) {
        timedOut.add(messageId);
        slow.add(instance);
    }

    /**
     * Forgets an instance's earlier lock timeout. A delivery has now got the lock, so the slow process step has ended.
     */
    void locked(String instance) {
        slow.remove(instance);
    }

    /**
     * Returns whether a lock request for the instance has timed out. Waiting for it again would only hold up more
     * messages.
     */
    boolean isSlow(String instance) {
        return slow.contains(instance);
    }

    boolean hasTimedOut(String messageId) {
        return timedOut.contains(messageId);
    }
}
