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

    /** Returns the JVM's CPU time per message. */
    double jvmMillis() {
        return jvmNanos / 1e6 / messages;
    }

    /** Returns the database's CPU time per message. */
    double databaseMillis() {
        return databaseNanos / 1e6 / messages;
    }

    double cpuMillis() {
        return jvmMillis() + databaseMillis();
    }

    String perMessage() {
        return Stats.text("%.3f + %.3f, %.0f", jvmMillis(), databaseMillis(), allocatedBytes / 1e3 / messages);
    }
}
