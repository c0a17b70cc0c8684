package io.github.flowablepubsub.delivery;

import com.google.common.collect.Iterables;
import com.google.common.collect.LinkedHashMultimap;
import com.google.common.collect.SetMultimap;
import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.correlation.InstanceBusyException;
import io.github.flowablepubsub.correlation.InstanceTurns;
import io.github.flowablepubsub.inbox.Lane;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The lanes whose next message waits for another delivery in its instance. They hold no worker or connection. Only the
 * first lane of an instance is offered to the relay again, so that n messages cost about 2n visits. Thread safe.
 */
@Internal
public final class InstanceWaits {

    /** The pause between two tries for an instance that another node has. */
    private static final Duration POLL = Duration.ofMillis(250);

    private final InstanceTurns turns;
    private final BiConsumer<Lane, Duration> relay;
    private final SetMultimap<String, Lane> lanes = LinkedHashMultimap.create();
    private final Map<Lane, String> awaited = new HashMap<>();

    private InstanceWaits(InstanceTurns turns, BiConsumer<Lane, Duration> relay) {
        this.turns = turns;
        this.relay = relay;
    }

    /**
     * Creates the queues of a node.
     *
     * @param relay offers a lane after a delay, which may be zero; must not block
     */
    public static InstanceWaits following(InstanceTurns turns, BiConsumer<Lane, Duration> relay) {
        InstanceWaits waits = new InstanceWaits(turns, relay);
        turns.addListener(waits::offerFirst);
        return waits;
    }

    /**
     * Records the end of a visit to a lane.
     *
     * @param busy why the lane has to wait; null if it does not
     */
    synchronized void visited(Lane lane, @Nullable InstanceBusyException busy) {
        String before = busy == null ? awaited.remove(lane) : awaited.put(lane, busy.instance());
        if (before != null && (busy == null || !before.equals(busy.instance()))) {
            lanes.remove(before, lane);
            offerFirst(before, false);
        }
        if (busy != null) {
            lanes.put(busy.instance(), lane);
            offerFirst(busy.instance(), busy.onOtherNode()); // the other delivery may have ended already
        }
    }

    private synchronized void offerFirst(String instance, boolean onOtherNode) {
        Lane first = Iterables.getFirst(lanes.get(instance), null);
        if (first != null && !turns.isTaken(instance)) {
            relay.accept(first, onOtherNode ? POLL : Duration.ZERO);
        }
    }

    public synchronized boolean contains(Lane lane) {
        return awaited.containsKey(lane);
    }

    public synchronized void clear() {
        lanes.clear();
        awaited.clear();
    }
}
