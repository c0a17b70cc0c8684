package io.github.flowablepubsub.correlation;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import com.google.common.collect.LinkedHashMultimap;
import com.google.common.collect.SetMultimap;
import io.github.flowablepubsub.Internal;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;

/**
 * Gives the deliveries of one node their turns in instances, in the order in which they ask. It comes before the lock
 * in the database, so that only one delivery per node competes for that. Thread safe.
 */
@Internal
public final class InstanceTurns {

    /** How long nobody waits for instances again after a wait has timed out, unless they become free. */
    private static final Duration KNOWN_AS_SLOW = Duration.ofSeconds(15);

    /** Is notified when no delivery of this node is left in an instance. */
    public interface Listener {
        /**
         * Takes the id of the instance. Must not block.
         *
         * @param onOtherNode whether the last delivery has found it locked by another node
         */
        void left(String instance, boolean onOtherNode);
    }

    /** The deliveries that have asked for each instance. It is the turn of the first. */
    private final SetMultimap<String, InstanceLocks> queues = LinkedHashMultimap.create();

    private final Cache<List<String>, Boolean> slow = CacheBuilder.newBuilder()
            .expireAfterWrite(KNOWN_AS_SLOW)
            .maximumSize(1000)
            .build();

    private final List<Listener> listeners = new CopyOnWriteArrayList<>();

    /** Adds a listener, which is called on the thread of the delivery that has left. */
    public void addListener(Listener listener) {
        listeners.add(listener);
    }

    /** Returns whether a delivery of this node is in the instance, or waits for it on its thread. */
    public synchronized boolean isTaken(String instance) {
        return queues.containsKey(instance);
    }

    /**
     * Queues a delivery for all these instances at once, and waits until it is its turn in each. Whatever the result,
     * it must {@link #leave} them.
     *
     * @throws InstanceBusyException if its turn has not come in time
     */
    synchronized void take(InstanceLocks delivery, List<String> instances, Duration patience) {
        long end = System.nanoTime() + patience.toNanos();
        instances.forEach(instance -> queues.put(instance, delivery));
        for (String instance : instances) {
            while (!queues.get(instance).iterator().next().equals(delivery)) {
                if (!awaitChange(end)) {
                    throw new InstanceBusyException(instance, false);
                }
            }
        }
    }

    /** Returns false if the time is up, or the thread is interrupted. */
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
        List<String> free;
        synchronized (this) {
            instances.forEach(instance -> queues.remove(instance, delivery));
            free = instances.stream().filter(instance -> !isTaken(instance)).toList();
            notifyAll();
        }
        listeners.forEach(listener -> free.forEach(instance -> listener.left(instance, onOtherNode)));
    }

    /** Returns whether a wait for these instances has just timed out. Further ones would only hold more threads. */
    boolean isSlow(List<String> instances) {
        return slow.getIfPresent(instances) != null;
    }

    void setSlow(List<String> instances, boolean isSlow) {
        if (isSlow) {
            slow.put(instances, true);
        } else {
            slow.invalidate(instances);
        }
    }
}
