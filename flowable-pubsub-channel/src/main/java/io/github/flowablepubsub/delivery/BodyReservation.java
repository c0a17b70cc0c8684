package io.github.flowablepubsub.delivery;

import io.github.flowablepubsub.inbox.MessageMemory;
import org.jspecify.annotations.Nullable;

/** The memory that one delivery attempt holds for the largest body that it reads. */
final class BodyReservation implements AutoCloseable {

    private final MessageMemory memory;
    private MessageMemory.@Nullable Reservation reservation;
    private long reserved;

    BodyReservation(MessageMemory memory) {
        this.memory = memory;
    }

    /** False if the node has no room now. Nothing is reserved then, so attempts never wait for each other's share. */
    boolean growTo(long bytes) {
        if (bytes <= Math.max(reserved, MessageMemory.SMALL)) {
            return true;
        }
        close();
        reservation = memory.tryReserve(bytes);
        reserved = reservation == null ? 0 : bytes;
        return reservation != null;
    }

    @Override
    public void close() {
        if (reservation != null) {
            reservation.close();
            reservation = null;
            reserved = 0;
        }
    }
}
