package io.github.flowablepubsub.delivery;

import com.google.common.collect.HashBasedTable;
import com.google.common.collect.Table;
import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.correlation.InstanceBusyException;
import io.github.flowablepubsub.correlation.InstanceTurns;
import io.github.flowablepubsub.inbox.ChannelId;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The work that waits for another delivery in its instance, without a thread or a connection. Only the first waiter of
 * an instance is tried again, so that n messages cost about 2n tries. Each channel has a first of its own, because one
 * channel may have no free worker. Thread safe.
 *
 * @param <T> what waits, such as a lane
 */
@Internal
public final class InstanceWaits<T> {

    /** The pause between two tries for an instance that another node has. */
    private static final Duration POLL = Duration.ofMillis(250);

    private final InstanceTurns turns;
    private final Function<T, ChannelId> channelOf;
    private final BiConsumer<T, Duration> retry;

    /** The waiters of each instance and channel, oldest first. */
    private final Table<String, ChannelId, Set<T>> queues = HashBasedTable.create();

    private final Map<T, String> awaited = new HashMap<>();

    private InstanceWaits(InstanceTurns turns, Function<T, ChannelId> channelOf, BiConsumer<T, Duration> retry) {
        this.turns = turns;
        this.channelOf = channelOf;
        this.retry = retry;
    }

    /**
     * Creates queues that last as long as the node.
     *
     * @param retry has a waiter tried after a delay, which may be zero; must not block
     */
    public static <T> InstanceWaits<T> following(
            InstanceTurns turns, Function<T, ChannelId> channelOf, BiConsumer<T, Duration> retry) {
        InstanceWaits<T> waits = new InstanceWaits<>(turns, channelOf, retry);
        turns.addListener(waits::retryFirst);
        return waits;
    }

    /**
     * Records the end of a try.
     *
     * @param busy why the waiter has to wait; null if it does not
     */
    synchronized void tried(T waiter, @Nullable InstanceBusyException busy) {
        ChannelId channel = channelOf.apply(waiter);
        String before = busy == null ? awaited.remove(waiter) : awaited.put(waiter, busy.instance());
        if (before != null && (busy == null || !before.equals(busy.instance()))) {
            queues.row(before)
                    .computeIfPresent(channel, (any, queue) -> queue.remove(waiter) && queue.isEmpty() ? null : queue);
            retryFirst(before, false);
        }
        if (busy != null) {
            queues.row(busy.instance())
                    .computeIfAbsent(channel, any -> new LinkedHashSet<>())
                    .add(waiter);
            retryFirst(busy.instance(), busy.onOtherNode()); // the other delivery may have ended already
        }
    }

    private synchronized void retryFirst(String instance, boolean onOtherNode) {
        if (queues.containsRow(instance) && !turns.isTaken(instance)) {
            Duration delay = onOtherNode ? POLL : Duration.ZERO;
            queues.row(instance)
                    .values()
                    .forEach(queue -> retry.accept(queue.iterator().next(), delay));
        }
    }

    public synchronized boolean contains(T waiter) {
        return awaited.containsKey(waiter);
    }

    public synchronized void clear() {
        queues.clear();
        awaited.clear();
    }
}
