package io.github.flowablepubsub.support;

import io.github.flowablepubsub.Internal;
import java.time.OffsetDateTime;

/** Converts times to microseconds since 1970, the form in which SQL statements exchange them. */
@Internal
public final class Micros {

    private Micros() {}

    public static long of(OffsetDateTime time) {
        // ChronoUnit.MICROS.between counts nanoseconds, and overflows in the year 2262.
        return Math.addExact(Math.multiplyExact(time.toEpochSecond(), 1_000_000L), time.getNano() / 1000);
    }
}
