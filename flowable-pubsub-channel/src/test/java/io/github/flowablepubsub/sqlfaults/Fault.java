package io.github.flowablepubsub.sqlfaults;

import java.io.EOFException;
import java.sql.SQLException;
import java.sql.SQLTimeoutException;
import java.util.List;
import java.util.stream.Stream;

/**
 * A database failure to inject. It hits only the chosen call or, if {@code lasting}, also later calls for a short time.
 */
record Fault(Fault.Cause cause, boolean lasting) {

    static List<Fault> all() {
        return Stream.of(Cause.values())
                .flatMap(cause -> Stream.of(new Fault(cause, false), new Fault(cause, true)))
                .toList();
    }

    enum Cause {
        LOST_CONNECTION,
        TIMEOUT,
        FULL_DISK,
        UNKNOWN_STATE
    }

    SQLException exception() {
        return switch (cause) {
            case LOST_CONNECTION -> new SQLException("The connection is lost", "08006", new EOFException());
            case TIMEOUT -> new SQLTimeoutException("The statement has timed out", "57014");
            case FULL_DISK -> new SQLException("The disk is full", "53100");
            case UNKNOWN_STATE -> new SQLException("No rule lists this failure", "ZZ999");
        };
    }

    /**
     * Returns whether a lasting fault that began at the database call {@code first} also fails the call {@code other}.
     * The simulated full disk still accepts inserts into the lane table, as if its pages had room, so the write with
     * which the plugin checks the database succeeds.
     */
    boolean spreads(String first, String other) {
        return switch (cause) {
            case LOST_CONNECTION -> true;
            case TIMEOUT, UNKNOWN_STATE -> other.equals(first);
            case FULL_DISK -> other.equals(first) || (other.startsWith("insert") && !other.contains("flw_pubsub_lane"));
        };
    }
}
