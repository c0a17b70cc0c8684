package io.github.flowablepubsub.server.broker;

import io.grpc.Status;

/**
 * An open streaming or unary pull call that waits for messages of a Pub/Sub subscription. These methods are invoked
 * without holding the subscription's lock.
 */
interface Receiver {

    /** Returns the object that tracks this pull call's outstanding messages for flow control. */
    Lessee lessee();

    /** Tells the pull call to check for messages, because new messages or flow control capacity may be available. */
    void wake();

    /** Ends the call with the given status. */
    void terminate(Status status);

    /** Returns whether the call is a streaming pull. */
    boolean isStream();
}
