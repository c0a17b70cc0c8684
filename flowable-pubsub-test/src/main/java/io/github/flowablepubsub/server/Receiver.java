package io.github.flowablepubsub.server;

import io.grpc.Status;

/** An open call that waits for messages of a subscription. Its methods are called without the subscription's lock. */
interface Receiver {

    /** Returns the holder of the messages that this call receives. */
    Lessee lessee();

    /** Signals that messages, or room for them, may be available, so that the call tries to take some. */
    void wake();

    /** Ends the call with the given status. */
    void terminate(Status status);

    /** Returns whether the call is a streaming pull. */
    boolean isStream();
}
