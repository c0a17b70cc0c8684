package io.github.flowablepubsub.delivery;

import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.channel.capacity.MessageMemory;
import io.github.flowablepubsub.inbox.Lane;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;

/**
 * Tracks the lanes that wait for memory to load a message body. A waiting lane holds no worker or connection, and is
 * queued in the relay again when the memory is granted. Thread safe.
 */
@Internal
public final class MemoryWaits {

    /**
     * How long granted memory stays reserved for a lane that gets no worker, as when the process steps of its channel
     * hang.
     */
    private static final Duration CLAIM_TIMEOUT = Duration.ofSeconds(10);

    private final MessageMemory memory;
    private final Consumer<Lane> onGrant;
    private final Map<Lane, BodyReservation> waiting = new HashMap<>();
    private final Map<Lane, Long> grantedSince = new HashMap<>();

    public MemoryWaits(MessageMemory memory, Consumer<Lane> onGrant) {
        this.memory = memory;
        this.onGrant = onGrant;
    }

    /**
     * Removes and returns the memory reservation that was kept for the lane, or returns a new, empty reservation. The
     * caller must close the reservation or pass it to {@link #keep}.
     */
    synchronized BodyReservation claim(Lane lane) {
        grantedSince.remove(lane);
        BodyReservation kept = waiting.remove(lane);
        return kept != null ? kept : new BodyReservation(memory, lane.channel(), () -> onGrant.accept(lane));
    }

    synchronized void keep(Lane lane, BodyReservation reservation) {
        waiting.put(lane, reservation);
    }

    public synchronized boolean contains(Lane lane) {
        return waiting.containsKey(lane);
    }

    /**
     * Releases granted memory that no worker has claimed in time. The lane stays in the relay's queue, and requests
     * memory again when it gets a worker. Call it several times a second.
     */
    public synchronized void releaseUnclaimed() {
        long now = System.nanoTime();
        for (Lane lane : List.copyOf(waiting.keySet())) {
            if (Objects.requireNonNull(waiting.get(lane)).isGranted()
                    && now - grantedSince.computeIfAbsent(lane, any -> now) > CLAIM_TIMEOUT.toNanos()) {
                claim(lane).close();
            }
        }
    }

    public synchronized void releaseAll() {
        List.copyOf(waiting.keySet()).forEach(lane -> claim(lane).close());
    }
}
