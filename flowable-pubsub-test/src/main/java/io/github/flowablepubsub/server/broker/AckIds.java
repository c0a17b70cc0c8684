package io.github.flowablepubsub.server.broker;

import java.util.Collection;

/**
 * Creates and validates the ack ids of one Pub/Sub subscription. Clients treat the ids as opaque, but the server
 * recognises them by their prefix.
 */
final class AckIds {

    private static final String PREFIX = "ack-";

    // A unique prefix, so that an ack id of another subscription, or of an earlier server, acks nothing here.
    private final String prefix = PREFIX + MessageIds.next() + "-";

    String of(long number) {
        return prefix + number;
    }

    static void requireSome(Collection<String> ackIds) {
        if (ackIds.isEmpty()) {
            throw Errors.invalid("No ack ids specified");
        }
    }

    /** Refuses malformed ack ids, as Pub/Sub does. Expired ids are accepted. */
    static void requireWellFormed(Collection<String> ackIds) {
        for (String ackId : ackIds) {
            if (!ackId.startsWith(PREFIX)) {
                throw Errors.invalid("Malformed acknowledgement ID: \"" + ackId + "\"");
            }
        }
    }
}
