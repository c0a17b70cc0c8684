package io.github.flowablepubsub.server.broker;

/**
 * The streaming or unary pull call that holds leased messages. Tracks the call's outstanding messages and bytes for
 * flow control. Guarded by the lock of the Pub/Sub subscription.
 */
final class Lessee {

    private final String clientId;
    private final long maxMessages;
    private final long maxBytes;
    private long messages;
    private long bytes;
    private boolean gone;

    /**
     * Creates a lessee with the flow control limits of a pull call.
     *
     * @param clientId the id that the client sent; empty if the client sent none
     * @param maxMessages the maximum number of outstanding messages; unlimited if 0 or less
     * @param maxBytes the outstanding bytes at which the call gets no more messages; unlimited if 0 or less
     */
    Lessee(String clientId, long maxMessages, long maxBytes) {
        this.clientId = clientId;
        this.maxMessages = maxMessages;
        this.maxBytes = maxBytes;
    }

    boolean hasRoom() {
        return (maxMessages <= 0 || messages < maxMessages) && (maxBytes <= 0 || bytes < maxBytes);
    }

    void leased(int size) {
        messages++;
        bytes += size;
    }

    void released(int size) {
        messages--;
        bytes -= size;
    }

    void leave() {
        gone = true;
    }

    /**
     * Returns whether this lessee may receive messages of an ordering key whose earlier messages are leased to
     * {@code holder}. True if this lessee is {@code holder}, or is the same client after a reconnect.
     */
    boolean continues(Lessee holder) {
        return this == holder || (holder.gone && !clientId.isEmpty() && clientId.equals(holder.clientId));
    }
}
