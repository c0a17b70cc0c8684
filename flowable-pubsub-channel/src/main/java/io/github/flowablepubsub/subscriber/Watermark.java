package io.github.flowablepubsub.subscriber;

import com.google.common.collect.Comparators;
import io.github.flowablepubsub.store.WatermarkMapper.Row;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import org.jspecify.annotations.Nullable;

/**
 * How far one consumer has come. Its times are publish times, or by the database's clock.
 *
 * @param consumer a new id for each start of a consumer
 * @param receivedUntil Pub/Sub had no older message left for this consumer
 * @param oldestUnstored the oldest message that it was sent, and that may not be stored yet; null if there is none
 * @param expiresAt when Pub/Sub will have sent its messages again, if this is the last that is heard of the consumer
 */
record Watermark(
        String consumer,
        String subscription,
        State state,
        Instant receivedUntil,
        @Nullable Instant oldestUnstored,
        Instant recordedAt,
        Instant expiresAt) {

    /** Stored format. */
    enum State {
        /** Has been connected for long enough to have seen a backlog. */
        PULLING,
        /** Connects, has just connected, or waits for the database. */
        CONNECTING,
        /** Leaves the messages in Pub/Sub on purpose. */
        PAUSED,
        /** Can't reach Pub/Sub or is stuck with a message, and no end of this is in sight. */
        DOWN,
        STOPPED
    }

    /** Returns the publish time up to which the consumer has stored all that it was sent. */
    Instant storedUntil() {
        return Comparators.min(unstoredFrom(), state == State.STOPPED ? Instant.MAX : recordedAt);
    }

    Instant unstoredFrom() {
        return oldestUnstored == null ? Instant.MAX : oldestUnstored;
    }

    static Watermark of(Row row) {
        Long unstored = row.oldestUnstored();
        return new Watermark(
                row.consumer(),
                row.subscription(),
                State.valueOf(row.state()),
                time(row.receivedUntil()),
                unstored == null ? null : time(unstored),
                time(row.recordedAt()),
                time(row.expiresAt()));
    }

    Row row() {
        return new Row(
                consumer,
                subscription,
                state.name(),
                micros(receivedUntil),
                oldestUnstored == null ? null : micros(oldestUnstored),
                micros(recordedAt),
                micros(expiresAt));
    }

    static Instant time(long micros) {
        return Instant.EPOCH.plus(micros, ChronoUnit.MICROS);
    }

    private static long micros(Instant time) {
        return time.getEpochSecond() * 1_000_000 + time.getNano() / 1000;
    }
}
