package io.github.flowablepubsub.delivery.correlation;

import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.store.OlderMessage;

/** What a delivery knows about the older messages that may go first. Ask it after the search for receivers. */
@Internal
public interface Turn {

    /** Returns whether no older message with the same order key must go first. */
    boolean isNext();

    /** Reads a buffered message of any channel, and returns whether it can be delivered now. */
    boolean hasReceiver(OlderMessage buffered);
}
