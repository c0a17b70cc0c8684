package io.github.flowablepubsub.channel;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Gives a {@link ReceiverLookup} a message, and the event that the channel has read from it. */
public interface ReceivedMessage {

    /** Returns the key of the message's event. */
    String eventKey();

    /**
     * Returns the fields that the event file declares, by name and converted to their types. {@code get} returns null
     * for a field that the message lacks. The map is unmodifiable.
     */
    Map<String, @Nullable Object> fields();

    /** Returns a copy of the body as it was published, or as an operator has edited it. It is not decompressed. */
    byte[] body();

    /** Returns the Pub/Sub attributes. The map is unmodifiable. */
    Map<String, String> attributes();

    /** Returns the Pub/Sub message id, which is the same each time the message is offered. */
    String messageId();

    /** Returns the tenant that the channel has detected, or else is deployed in; empty if there is none. */
    String tenantId();
}
