package io.github.flowablepubsub.server.broker;

import java.util.concurrent.atomic.AtomicLong;

/** Generates message ids, which are numbers as text, as in Pub/Sub. */
final class MessageIds {

    // Seeded from the clock, so that a restarted JVM does not reuse message ids that are still stored in a database.
    private static final AtomicLong LAST = new AtomicLong(System.currentTimeMillis() * 100_000);

    private MessageIds() {}

    static String next() {
        return Long.toString(LAST.incrementAndGet());
    }
}
