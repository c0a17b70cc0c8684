package io.github.flowablepubsub.subscriber;

import com.google.cloud.pubsub.v1.AckReplyConsumer;
import com.google.common.collect.Comparators;
import com.google.common.collect.EvictingQueue;
import com.google.pubsub.v1.PubsubMessage;
import io.github.flowablepubsub.channel.ChannelPolicy.Ack;
import io.github.flowablepubsub.subscriber.UnstoredMessages.Receipt;
import io.github.flowablepubsub.subscriber.Watermark.State;
import io.github.flowablepubsub.support.Backoff;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Collections;
import java.util.UUID;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * Works out one consumer's {@link Watermark}. Pub/Sub does not tell a subscriber that its backlog is empty, so a new
 * connection gets some time to bring the first messages. Thread safe.
 */
final class Backlog {

    /** How long a consumer may try to connect before it counts as down. */
    static final Duration CONNECTING = Duration.ofSeconds(30);

    /** How long a connection may have been dead when {@link ConnectionProbe} notices it. */
    static final Duration UNNOTICED = Duration.ofSeconds(30);

    /** How long one message may be outstanding before the consumer counts as down, or may fail before it is ignored. */
    static final Duration PATIENCE = Duration.ofMinutes(2);

    final String consumer = UUID.randomUUID().toString();
    final String subscription;

    private final Ack ack;
    private final Duration quiet;
    private final Duration lease;
    private final Supplier<Backoff> retryPolicy;
    private final InstantSource clock;
    private final UnstoredMessages unstored;

    /** Is {@code PULLING} from the moment of a connection, although the watermark says so only after the quiet time. */
    private State state = State.CONNECTING;

    private Instant since;
    private Instant lastServed = Instant.EPOCH;
    private boolean nothingToReceive;

    /** How far the consumer had received all messages when it last knew that. */
    private Instant passed = Instant.EPOCH;

    private Instant oldestSinceCheck = Instant.MAX;

    /**
     * The oldest publish time of each of the last checks that found new messages, over any number of connections. That
     * advances a channel that reaches {@code pauseAtBacklog} every few seconds. A check without messages proves nothing.
     */
    private final EvictingQueue<Instant> oldestByCheck;

    /**
     * Creates the backlog of a consumer that is about to connect.
     *
     * @param quiet how long Pub/Sub may take to send the next message of a backlog
     * @param lease how long Pub/Sub may take to notice that a consumer is dead
     * @param clock the database's clock
     */
    Backlog(
            String subscription,
            Ack ack,
            Duration quiet,
            Duration lease,
            Supplier<Backoff> retryPolicy,
            InstantSource clock) {
        this.subscription = subscription;
        this.ack = ack;
        this.quiet = quiet;
        this.lease = lease;
        this.retryPolicy = retryPolicy;
        this.clock = clock;
        this.since = clock.instant();
        // With afterCorrelation, an early message is nacked as a matter of routine.
        this.unstored = new UnstoredMessages(quiet, ack == Ack.AFTER_STORE ? PATIENCE : Duration.ZERO);
        this.oldestByCheck = EvictingQueue.create((int) quiet.dividedBy(ConsumerManager.CHECK_INTERVAL));
    }

    /** Notes that the node leaves the messages in Pub/Sub on purpose. */
    synchronized void paused() {
        become(State.PAUSED);
    }

    /** Notes that the consumer waits for the database. Call it for as long as that lasts. */
    synchronized void waitsForDatabase() {
        become(State.CONNECTING);
    }

    /** Notes that the consumer must connect again. Failed attempts to do so extend nothing. */
    synchronized void disconnected() {
        if (state == State.PULLING) {
            passed = Comparators.min(passed, lastServed.minus(UNNOTICED));
        }
        if (state == State.PULLING || state == State.PAUSED) {
            become(State.CONNECTING);
        }
    }

    /** Notes that Pub/Sub does not serve the consumer, and that no end of this is in sight. */
    synchronized void unreachable() {
        disconnected();
        become(State.DOWN);
    }

    /** Notes that there is nothing to wait for: the subscription is gone, or this node will never consume it. */
    synchronized void nothingToReceive() {
        become(State.DOWN);
        nothingToReceive = true;
    }

    /** Notes that the consumer has ended, and has acked or nacked all that it could. */
    synchronized void stopped() {
        become(State.STOPPED);
    }

    private void become(State next) {
        if (state != State.STOPPED) {
            Instant now = clock.instant();
            passed = nothingToReceive ? now : passed;
            nothingToReceive = false;
            state = next;
            since = now;
        }
    }

    /** Notes that Pub/Sub serves the consumer's streams. Call it once in each {@link ConsumerManager#CHECK_INTERVAL}. */
    synchronized void served() {
        Instant now = clock.instant();
        noticeGap(now);
        if (state != State.PULLING) {
            become(State.PULLING);
        }
        lastServed = now;
        if (!oldestSinceCheck.equals(Instant.MAX)) {
            oldestByCheck.add(oldestSinceCheck);
            oldestSinceCheck = Instant.MAX;
            if (oldestByCheck.remainingCapacity() == 0) {
                passed = Comparators.max(passed, Collections.min(oldestByCheck));
            }
        }
        passed = receivedUntil(now);
    }

    /** Pub/Sub replaces streams routinely, so only a longer gap counts. A node that was frozen has one too. */
    private void noticeGap(Instant now) {
        if (state == State.PULLING && !isWithin(quiet, lastServed, now)) {
            disconnected();
        }
    }

    /** The clock can jump back, when a node with a wrong clock first reads that of the database. */
    private static boolean isWithin(Duration limit, Instant time, Instant now) {
        return Duration.between(time, now).abs().compareTo(limit) < 0;
    }

    /**
     * Counts a message as outstanding until it is acked or nacked through the returned reply.
     *
     * @param givenUp whether the consumer nacks all its messages, so that a nack is not this message's fault
     */
    synchronized AckReplyConsumer watch(PubsubMessage message, AckReplyConsumer reply, BooleanSupplier givenUp) {
        Receipt receipt = unstored.received(message, clock.instant());
        if (receipt.counts) {
            oldestSinceCheck = Comparators.min(oldestSinceCheck, receipt.published);
        }
        return new AckReplyConsumer() {
            @Override
            public void ack() {
                synchronized (Backlog.this) {
                    unstored.acked(receipt, clock.instant());
                }
                reply.ack();
            }

            @Override
            public void nack() {
                boolean ownFailure = !givenUp.getAsBoolean();
                synchronized (Backlog.this) {
                    unstored.nacked(receipt, ownFailure, retryPolicy.get(), clock.instant());
                }
                reply.nack();
            }
        };
    }

    /** Notes that some consumer of the subscription, on any node, has received all messages up to this time. */
    synchronized void subscriptionReceivedUntil(Instant time) {
        if (state != State.STOPPED) {
            unstored.returnedUntil(time);
        }
    }

    synchronized Watermark watermark() {
        Instant now = clock.instant();
        noticeGap(now);
        Instant oldest = unstored.oldest(now);
        Instant recorded = state == State.STOPPED ? since : now;
        boolean mayLease = state != State.STOPPED || !unstored.firstArrival().equals(Instant.MAX);
        Instant leasesEnd =
                mayLease ? recorded.plus(lease).plus(retryPolicy.get().initial()) : recorded;
        return new Watermark(
                consumer,
                subscription,
                reportedState(now),
                receivedUntil(now),
                oldest.equals(Instant.MAX) ? null : oldest,
                recorded,
                Comparators.max(leasesEnd, unstored.lastReturn()));
    }

    private State reportedState(Instant now) {
        boolean stuck = unstored.firstArrival().isBefore(now.minus(PATIENCE));
        return switch (state) {
            case PULLING -> stuck ? State.DOWN : isSettled(now) ? State.PULLING : State.CONNECTING;
            case CONNECTING -> stuck || !isWithin(CONNECTING, since, now) ? State.DOWN : State.CONNECTING;
            case PAUSED, DOWN, STOPPED -> state;
        };
    }

    private boolean isSettled(Instant now) {
        return state == State.PULLING && !isWithin(quiet, since, now);
    }

    private Instant receivedUntil(Instant now) {
        if (!isSettled(now)) {
            return nothingToReceive ? now : passed;
        }
        // Flow control hides what lies behind an outstanding message. But with afterCorrelation, that message may
        // itself
        // wait for another channel's nacks to return, and two such channels would wait for each other.
        Instant visible = ack == Ack.AFTER_STORE ? Comparators.min(now, unstored.oldestOutstanding()) : now;
        return Comparators.min(visible, unstored.oldestLate(now));
    }
}
