package io.github.flowablepubsub.server;

/**
 * The holder of leased messages: one stream, or one unary pull. Keeps its flow control. Guarded by the subscription's
 * lock.
 */
final class Lessee {

    private final String clientId;
    private final long maxMessages;
    private final long maxBytes;
    private long messages;
    private long bytes;
    private boolean gone;

    /**
     * Creates a lessee with its flow control limits.
     *
     * @param clientId the client's own id; empty if it has none
     * @param maxMessages the most outstanding messages; unlimited if 0 or less
     * @param maxBytes outstanding bytes at which it gets no more messages; unlimited if 0 or less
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
     * Returns whether this lessee may get further messages of a key that {@code holder} has: it is the holder, or the
     * same client reconnected.
     */
    boolean continues(Lessee holder) {
        return this == holder || (holder.gone && !clientId.isEmpty() && clientId.equals(holder.clientId));
    }
}
