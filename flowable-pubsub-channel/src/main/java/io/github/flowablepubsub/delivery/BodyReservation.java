package io.github.flowablepubsub.delivery;

import io.github.flowablepubsub.channel.capacity.MessageMemory;
import io.github.flowablepubsub.inbox.ChannelId;
import org.flowable.common.engine.api.FlowableException;
import org.jspecify.annotations.Nullable;

/**
 * The memory that one delivery reserves for the largest body that it reads. Never blocks. Confined to one thread at a
 * time.
 */
final class BodyReservation implements AutoCloseable {

    /**
     * Rolls a delivery back because the node's memory budget has no room for the body yet. The memory request keeps its
     * place in the queue.
     */
    static final class NotGrantedException extends FlowableException {
        private static final long serialVersionUID = 1L;

        private NotGrantedException() {
            super("The node has no memory for a large body of this key yet");
            setLogged(false);
        }
    }

    private final MessageMemory memory;
    private final ChannelId channel;
    private final Runnable onGrant;
    private MessageMemory.@Nullable Reservation reservation;

    BodyReservation(MessageMemory memory, ChannelId channel, Runnable onGrant) {
        this.memory = memory;
        this.channel = channel;
        this.onGrant = onGrant;
    }

    /**
     * Ensures that at least this many bytes are reserved. A smaller reservation is released first, so that deliveries
     * never wait for each other while they hold memory.
     *
     * @throws NotGrantedException if the request has to wait
     */
    void growTo(long bytes) {
        if (bytes <= MessageMemory.SMALL) {
            return;
        }
        if (reservation == null || reservation.bytes() < bytes) {
            close();
            reservation = memory.request(channel, bytes, onGrant);
        }
        if (!reservation.isGranted()) {
            throw new NotGrantedException();
        }
    }

    boolean isGranted() {
        return reservation != null && reservation.isGranted();
    }

    @Override
    public void close() {
        if (reservation != null) {
            reservation.close();
            reservation = null;
        }
    }
}
