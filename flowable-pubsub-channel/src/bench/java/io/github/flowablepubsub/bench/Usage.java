package io.github.flowablepubsub.bench;

import java.util.Collection;

/** What a {@link Meter} has measured for a number of messages. */
record Usage(long messages, long jvmNanos, long databaseNanos, long allocatedBytes) {

    /** The column heading for {@link #perMessage}. */
    static final String HEADING = "CPU ms of JVM + database, kB allocated, per message";

    static Usage sum(Collection<Usage> parts) {
        return new Usage(
                parts.stream().mapToLong(Usage::messages).sum(),
                parts.stream().mapToLong(Usage::jvmNanos).sum(),
                parts.stream().mapToLong(Usage::databaseNanos).sum(),
                parts.stream().mapToLong(Usage::allocatedBytes).sum());
    }

    String perMessage() {
        return Stats.text(
                "%.3f + %.3f, %.0f",
                jvmNanos / 1e6 / messages, databaseNanos / 1e6 / messages, allocatedBytes / 1e3 / messages);
    }
}
