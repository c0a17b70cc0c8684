package io.github.flowablepubsub.server.broker;

/** The result of one ack, or of one change of an ack deadline. */
enum AckOutcome {
    DONE(""),
    /** A permanent failure: the ack id has expired, was superseded by a later delivery, or was already acked. */
    INVALID("PERMANENT_FAILURE_INVALID_ACK_ID"),
    /** A transient failure with exactly-once delivery: an earlier message of the ordering key is not acked yet. */
    UNORDERED("TRANSIENT_FAILURE_UNORDERED_ACK_ID"),
    /** A transient failure: the server did not apply the ack, and the client may retry. */
    UNAVAILABLE("TRANSIENT_FAILURE_SERVICE_UNAVAILABLE");

    private final String failure;

    AckOutcome(String failure) {
        this.failure = failure;
    }

    /** Returns Pub/Sub's name for the failure. Clients retry only if the name starts with {@code TRANSIENT_}. */
    String failure() {
        return failure;
    }
}
