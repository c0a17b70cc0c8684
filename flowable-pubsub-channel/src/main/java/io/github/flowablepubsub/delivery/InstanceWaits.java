package io.github.flowablepubsub.delivery;

import com.google.common.base.Stopwatch;
import com.google.common.collect.HashBasedTable;
import com.google.common.collect.Table;
import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.delivery.correlation.InstanceBusyException;
import io.github.flowablepubsub.delivery.correlation.LocalInstanceLocks;
import io.github.flowablepubsub.inbox.ChannelId;
import io.github.flowablepubsub.support.Backoff;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Queues the deliveries whose instance is busy with another delivery. These "waiters" hold no thread or connection.
 * Only the first waiter of an instance is retried, so that n messages cost about 2n attempts. Each channel has its own
 * queue, because one channel may have no free worker. Thread safe.
 *
 * @param <T> what waits, such as a lane
 */
@Internal
public final class InstanceWaits<T> {

    /** The backoff for polling an instance that another node has locked. */
    private static final Backoff POLL = Backoff.doubling(Duration.ofMillis(250), Duration.ofSeconds(4));

    private final LocalInstanceLocks localLocks;
    private final Function<T, ChannelId> channelOf;
    private final BiConsumer<T, Duration> retry;

    /** The waiting deliveries for each busy instance and channel, oldest first. */
    private final Table<String, ChannelId, Set<T>> queues = HashBasedTable.create();

    private final Map<T, String> awaited = new HashMap<>();

    /** For each instance that another node has locked, how long this node has been polling it without success. */
    private final Map<String, Stopwatch> pollingSince = new HashMap<>();

    private InstanceWaits(
            LocalInstanceLocks localLocks, Function<T, ChannelId> channelOf, BiConsumer<T, Duration> retry) {
        this.localLocks = localLocks;
        this.channelOf = channelOf;
        this.retry = retry;
    }

    /**
     * Creates the queues, and registers them with {@code localLocks} for the lifetime of the node.
     *
     * @param retry retries a waiting delivery after a delay, which may be zero; must not block
     */
    public static <T> InstanceWaits<T> listeningTo(
            LocalInstanceLocks localLocks, Function<T, ChannelId> channelOf, BiConsumer<T, Duration> retry) {
        InstanceWaits<T> waits = new InstanceWaits<>(localLocks, channelOf, retry);
        localLocks.addListener(waits::retryFirst);
        return waits;
    }

    /**
     * Queues a delivery whose attempt found the process instance busy, and otherwise removes the delivery from its
     * queue.
     *
     * @param busy identifies the busy instance; null if no instance was busy
     */
    synchronized void attemptEnded(T waiter, @Nullable InstanceBusyException busy) {
        ChannelId channel = channelOf.apply(waiter);
        String before = busy == null ? awaited.remove(waiter) : awaited.put(waiter, busy.instance());
        if (before != null && (busy == null || !before.equals(busy.instance()))) {
            queues.row(before)
                    .computeIfPresent(channel, (any, queue) -> queue.remove(waiter) && queue.isEmpty() ? null : queue);
            pollingSince.remove(before);
            retryFirstIfFree(before, /* onOtherNode= */ false);
        }
        if (busy != null) {
            queues.row(busy.instance())
                    .computeIfAbsent(channel, any -> new LinkedHashSet<>())
                    .add(waiter);
            retryFirstIfFree(busy.instance(), busy.onOtherNode()); // the other delivery may have ended already
        }
    }

    private void retryFirstIfFree(String instance, boolean onOtherNode) {
        if (!localLocks.isTaken(instance)) {
            retryFirst(instance, onOtherNode);
        }
    }

    /**
     * Retries the oldest delivery of each channel that waits for the instance. Runs after every delivery to the
     * instance, even if the instance is still busy: deliveries that block on the instance lock may keep it busy without
     * a gap.
     */
    private synchronized void retryFirst(String instance, boolean onOtherNode) {
        if (queues.containsRow(instance)) {
            Duration delay = onOtherNode ? nextPoll(instance) : Duration.ZERO;
            queues.row(instance)
                    .values()
                    .forEach(queue -> retry.accept(queue.iterator().next(), delay));
        }
    }

    private Duration nextPoll(String instance) {
        return POLL.delayAfter(pollingSince
                .computeIfAbsent(instance, any -> Stopwatch.createStarted())
                .elapsed());
    }

    /** Returns whether this waiter is first in its channel's queue for a busy process instance. */
    synchronized boolean isFirst(T waiter) {
        Set<T> queue = queues.get(awaited.get(waiter), channelOf.apply(waiter));
        return queue != null && queue.iterator().next().equals(waiter);
    }

    /**
     * Returns the id of the busy process instance for which {@code waiter} is queued, or null if {@code waiter} is not
     * queued.
     */
    public synchronized @Nullable String instanceOf(T waiter) {
        return awaited.get(waiter);
    }

    public synchronized boolean contains(T waiter) {
        return awaited.containsKey(waiter);
    }

    public synchronized void clear() {
        queues.clear();
        awaited.clear();
        pollingSince.clear();
    }
}
