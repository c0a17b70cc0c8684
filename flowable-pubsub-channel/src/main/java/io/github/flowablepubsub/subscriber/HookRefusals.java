package io.github.flowablepubsub.subscriber;

import com.google.common.collect.Comparators;
import io.github.flowablepubsub.channel.ChannelConfig.ConsumerSettings;
import io.github.flowablepubsub.channel.RegisteredChannel;
import io.github.flowablepubsub.inbox.ChannelId;
import io.github.flowablepubsub.inbox.Lane;
import io.github.flowablepubsub.store.DatabaseFailures;
import io.github.flowablepubsub.subscriber.MessageIntake.Item;
import io.github.flowablepubsub.support.Causes;
import io.github.flowablepubsub.support.DurationText;
import io.github.flowablepubsub.support.LogLimit;
import io.github.flowablepubsub.support.StackFrames;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sets aside the messages for which the application's {@code StoreHook} has failed, so that they do not block messages
 * with other order keys. After a transient failure, such as a timeout, a message is held here and retried until the
 * database timeout has passed. After any other failure, the caller nacks the message. Later messages with the same
 * order key are held or nacked too, to preserve ordering. Thread safe.
 */
final class HookRefusals {

    private static final Logger log = LoggerFactory.getLogger(StoreThenAck.class);

    /** The maximum number of held messages. Retrying takes about two transactions for each failing message. */
    private static final int MAX_HELD = 100;

    private final ChannelId channel;
    private final ConsumerSettings flowControl;
    private final Duration timeout;
    private final LogLimit<ChannelId> logLimit = LogLimit.perMinute(1);
    private final List<OutstandingMessage> held = new ArrayList<>();
    private final Set<Lane> heldLanes = new HashSet<>();

    /** The lanes with a message of the current batch that is to be nacked. */
    private final Set<Lane> refusedLanes = new HashSet<>();

    private Instant retryAt = Instant.MIN;

    /**
     * Whether the limit on held messages had been reached at the last retry. If so, a message that fails is nacked
     * instead of held.
     */
    private boolean wasFull;

    HookRefusals(RegisteredChannel channel, Duration timeout) {
        this.channel = channel.id();
        this.flowControl = channel.config().consumer();
        this.timeout = timeout;
    }

    /** Records that the hook failed for a message, and decides whether the message is held for a retry or nacked. */
    synchronized void failed(Item item, Throwable failure) {
        Instant now = Instant.now();
        Instant arrival = item.received().arrival();
        if (held.isEmpty()) {
            retryAt = now.plus(DatabaseWaits.BACKOFF.delayAfter(Duration.between(arrival, now)));
        }
        boolean isTransient = DatabaseFailures.isTransient(DatabaseFailures.kind(failure))
                || DatabaseFailures.breaksConnection(failure);
        boolean holds =
                isTransient && Comparators.max(now, retryAt).isBefore(arrival.plus(timeout)) && !wasFull && !isFull();
        (holds ? heldLanes : refusedLanes).add(item.row().lane());
        var unused = admits(item);
        log.debug("Failure of the StoreHook", failure);
        // Limit the logging, because without a retry policy Pub/Sub redelivers the message at once.
        if (logLimit.allows(channel)) {
            log.error(
                    "The StoreHook failed for message {} of channel {}: {}. The message is {}. Fix the hook; its"
                            + " exception is logged at DEBUG{}",
                    item.row().messageId(),
                    channel,
                    Causes.names(failure),
                    holds
                            ? "retried, and nacked after " + DurationText.of(timeout)
                            : "nacked, and Pub/Sub redelivers it",
                    StackFrames.of(failure));
        }
    }

    /**
     * Returns whether no more messages may be held. Held messages may use about half of the flow control limits, so
     * that other messages keep arriving.
     */
    private boolean isFull() {
        long bytes = held.stream().mapToLong(OutstandingMessage::size).sum();
        return held.size() >= Math.min(MAX_HELD, flowControl.maxOutstandingMessages() / 2)
                || bytes > flowControl.maxOutstandingBytes().bytes() / 2;
    }

    /**
     * Returns whether a message may be stored now, which is false if the hook has failed for an earlier message of its
     * lane. If that earlier message is held for a retry, this message is held too.
     */
    synchronized boolean admits(Item item) {
        Lane lane = item.row().lane();
        if (heldLanes.contains(lane)) {
            held.add(item.received());
            return false;
        }
        return !refusedLanes.contains(lane);
    }

    synchronized boolean holds(OutstandingMessage message) {
        return held.contains(message);
    }

    synchronized boolean holdsAny() {
        return !held.isEmpty();
    }

    synchronized void beginBatch() {
        refusedLanes.clear();
    }

    /** Removes and returns the held messages if their retry is due, oldest first. */
    synchronized List<OutstandingMessage> releaseDue() {
        return Instant.now().isBefore(retryAt) ? List.of() : releaseAll();
    }

    /** Removes and returns the held messages, oldest first. */
    synchronized List<OutstandingMessage> releaseAll() {
        List<OutstandingMessage> released = List.copyOf(held);
        wasFull = isFull();
        held.clear();
        heldLanes.clear();
        return released;
    }
}
