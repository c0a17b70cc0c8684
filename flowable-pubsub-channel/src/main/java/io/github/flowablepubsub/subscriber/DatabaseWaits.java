package io.github.flowablepubsub.subscriber;

import com.google.common.util.concurrent.Uninterruptibles;
import io.github.flowablepubsub.inbox.ChannelId;
import io.github.flowablepubsub.inbox.ErrorText;
import io.github.flowablepubsub.store.DatabaseFailures;
import io.github.flowablepubsub.support.Backoff;
import io.github.flowablepubsub.support.LogLimit;
import io.github.flowablepubsub.support.Texts;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Holds the messages of one Pub/Sub subscription during a database outage, in both ack modes. Each nack would use up
 * one of a message's delivery attempts in Pub/Sub, so the work is retried instead. After a timeout, a test write to the
 * database (the probe) decides what happens next:
 *
 * <ul>
 *   <li>If the probe fails too, this node may be cut off. It nacks its messages once, so that other nodes can take
 *       them, and pulls again when a probe succeeds.
 *   <li>If the probe succeeds, other nodes would fail in the same way. The node keeps its messages, and stops pulling
 *       until they are stored or delivered.
 * </ul>
 *
 * <p>Thread safe.
 */
final class DatabaseWaits {

    private static final Logger log = LoggerFactory.getLogger(MessageIntake.class);

    static final Backoff BACKOFF = new Backoff(Duration.ofMillis(500), 1.25, Duration.ofSeconds(5));
    private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

    private final ChannelId channel;
    private final IntakeContext context;

    /** The latest failure of each message or batch whose database work has been failing for longer than the timeout. */
    private final Map<Wait, String> overdue = new ConcurrentHashMap<>();

    private final LogLimit<ChannelId> logLimit = LogLimit.perMinute(1);
    private final LogLimit<ChannelId> messageLogLimit = LogLimit.perMinute(1);

    DatabaseWaits(ChannelId channel, IntakeContext context) {
        this.channel = channel;
        this.context = context;
    }

    /**
     * Returns the database failure because of which the consumer must stop pulling, or null if the consumer may pull.
     */
    @Nullable
    String outage() {
        return overdue.values().stream()
                .map(error -> "the database takes no messages: " + error)
                .findFirst()
                .orElse(null);
    }

    /** Starts tracking the retries of one message or batch. Close the result when that work ends, also if it fails. */
    Wait begin(BooleanSupplier cancelled) {
        return new Wait(cancelled);
    }

    /** The retries of one message or batch. Confined to one thread. */
    final class Wait implements AutoCloseable {
        private final BooleanSupplier cancelled;
        private long since = System.nanoTime();

        private Wait(BooleanSupplier cancelled) {
            this.cancelled = cancelled;
        }

        /**
         * Sleeps before the next attempt. The backoff grows with the time for which the work has been failing.
         *
         * @return false if the caller must give up, and nack all outstanding messages
         */
        boolean retryAfter(Throwable failure) {
            String error = DatabaseFailures.summary(failure);
            if (logLimit.allows(channel)) {
                log.warn(
                        "The database fails for messages of channel {}; they are held and retried: {}", channel, error);
            }
            log.debug("Failure of the database", failure);
            if (isOverdue()) {
                if (!context.probe().succeeds()) {
                    return false;
                }
                overdue.put(this, error);
            }
            sleep(BACKOFF.delayAfter(elapsed()), cancelled);
            return true;
        }

        /**
         * Pauses before retrying a message whose failure affects no other message. The consumer keeps pulling.
         *
         * @param threadNeeded whether other messages may be waiting for this thread
         * @return false if the caller must nack the message, because the timeout has passed or its thread is needed
         */
        boolean retryAlone(ErrorText error, BooleanSupplier threadNeeded) {
            close();
            BooleanSupplier over =
                    () -> isOverdue() || (elapsed().compareTo(BACKOFF.initial()) > 0 && threadNeeded.getAsBoolean());
            if (over.getAsBoolean()) {
                return false;
            }
            if (messageLogLimit.allows(channel)) {
                log.warn(
                        "A message of channel {} failed, and is held and retried: {}{}",
                        channel,
                        Texts.printable(error.summary()),
                        error.frames());
            }
            sleep(BACKOFF.delayAfter(elapsed()), () -> over.getAsBoolean() || cancelled.getAsBoolean());
            return true;
        }

        /**
         * Sleeps before retrying work that waits for something other than the database, such as the schema service.
         * This time does not count towards the database timeout.
         */
        void retryWithoutTimeout() {
            close();
            sleep(BACKOFF.initial(), cancelled);
            since = System.nanoTime();
        }

        private boolean isOverdue() {
            return elapsed().compareTo(context.databaseTimeout()) > 0;
        }

        private Duration elapsed() {
            return Duration.ofNanos(System.nanoTime() - since);
        }

        private void sleep(Duration pause, BooleanSupplier until) {
            long end = System.nanoTime() + pause.toNanos();
            while (end - System.nanoTime() > 0 && !until.getAsBoolean()) {
                Uninterruptibles.sleepUninterruptibly(POLL_INTERVAL);
            }
        }

        @Override
        public void close() {
            overdue.remove(this);
        }
    }
}
