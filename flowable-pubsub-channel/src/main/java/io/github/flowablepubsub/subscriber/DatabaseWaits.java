package io.github.flowablepubsub.subscriber;

import com.google.common.collect.Comparators;
import com.google.common.util.concurrent.Uninterruptibles;
import io.github.flowablepubsub.inbox.ChannelId;
import io.github.flowablepubsub.store.DatabaseFailures;
import io.github.flowablepubsub.support.LogLimit;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Holds the messages of one subscription while the database fails their work, in both ack modes. Each nack would use up
 * one of a message's delivery attempts in Pub/Sub, so the work is retried instead. After a timeout, a probe decides:
 *
 * <ul>
 *   <li>If the probe fails too, this node may be cut off. It nacks its messages once, so that other nodes can take them,
 *       and pulls again when a probe succeeds.
 *   <li>If the probe succeeds, other nodes would fail in the same way. The node keeps its messages, and stops pulling
 *       until their work succeeds.
 * </ul>
 *
 * <p>Thread safe.
 */
final class DatabaseWaits {

    private static final Logger log = LoggerFactory.getLogger(MessageIntake.class);

    private static final Duration MIN_BACKOFF = Duration.ofMillis(500);
    private static final Duration MAX_BACKOFF = Duration.ofSeconds(5);
    private static final Duration UNTIL_NEXT_CHECK = Duration.ofMillis(100);

    /**
     * The latest failure of work that has failed for longer than the timeout.
     *
     * @param inProcess whether it occurred in a process, where it may concern only one message
     */
    private record Overdue(String error, boolean inProcess) {}

    private final ChannelId channel;
    private final IntakeContext context;
    private final Map<Wait, Overdue> overdue = new ConcurrentHashMap<>();
    private final LogLimit<ChannelId> lines = LogLimit.perMinute(1);

    DatabaseWaits(ChannelId channel, IntakeContext context) {
        this.channel = channel;
        this.context = context;
    }

    /**
     * Returns why the subscription must not be pulled now, or null if it may be. Failures in processes count only if they
     * occupy all threads, because until then other messages can still be delivered.
     */
    @Nullable
    String outage(int threads) {
        return overdue.values().stream()
                .filter(failure -> !failure.inProcess() || overdue.size() >= threads)
                .map(failure -> "the database takes no messages: " + failure.error())
                .findFirst()
                .orElse(null);
    }

    /** Begins the wait for one piece of work. Close it when that work has ended, in whatever way. */
    Wait begin(BooleanSupplier cancelled) {
        return new Wait(cancelled);
    }

    /** The retries of one piece of work. Confined to one thread. */
    final class Wait implements AutoCloseable {
        private final BooleanSupplier cancelled;
        private long since = System.nanoTime();

        private Wait(BooleanSupplier cancelled) {
            this.cancelled = cancelled;
        }

        /**
         * Pauses before the next try, for longer the longer the work has failed.
         *
         * @return false if the caller must give up, and nack all outstanding messages
         */
        boolean retryAfter(Throwable failure, boolean inProcess) {
            String error = DatabaseFailures.summary(failure);
            if (lines.allows(channel)) {
                log.warn(
                        "The database fails for messages of channel {}; they are held and retried: {}", channel, error);
            }
            log.debug("Failure of the database", failure);
            if (wasOverdueAt(System.nanoTime())) {
                if (!context.probe().succeeds()) {
                    return false;
                }
                overdue.put(this, new Overdue(error, inProcess));
            }
            sleep(Comparators.max(MIN_BACKOFF, Comparators.min(elapsed().dividedBy(4), MAX_BACKOFF)));
            return true;
        }

        /** Pauses before the next try of work that waits for something other than the database, without a timeout. */
        void retryWithoutTimeout() {
            close();
            sleep(MIN_BACKOFF);
            since = System.nanoTime();
        }

        /** Returns whether the work had failed for longer than the timeout at this {@code System.nanoTime()}. */
        boolean wasOverdueAt(long time) {
            return time - since > context.databaseTimeout().toNanos();
        }

        private Duration elapsed() {
            return Duration.ofNanos(System.nanoTime() - since);
        }

        private void sleep(Duration pause) {
            long end = System.nanoTime() + pause.toNanos();
            while (end - System.nanoTime() > 0 && !cancelled.getAsBoolean()) {
                Uninterruptibles.sleepUninterruptibly(UNTIL_NEXT_CHECK);
            }
        }

        @Override
        public void close() {
            overdue.remove(this);
        }
    }
}
