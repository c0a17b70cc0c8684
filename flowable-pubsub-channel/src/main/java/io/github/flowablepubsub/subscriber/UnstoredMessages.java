package io.github.flowablepubsub.subscriber;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import com.google.common.collect.Comparators;
import com.google.common.collect.TreeMultiset;
import com.google.common.primitives.Ints;
import com.google.pubsub.v1.PubsubMessage;
import io.github.flowablepubsub.support.Backoff;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The messages that one consumer was sent, and that keep its watermark back: those that are outstanding, those that it
 * has nacked, and those that show a backlog. Not thread safe.
 */
final class UnstoredMessages {

    private static final int REMEMBERED = 10_000;

    /** The client library adds this attribute. Its own getter throws for a value that is no number. */
    private static final String DELIVERY_ATTEMPT = "googclient_deliveryattempt";

    /** One receipt of a message. */
    static final class Receipt {
        final String id;
        final Instant published;
        final Instant arrival;

        /** Counts from 1. Pub/Sub tells it only if the subscription has a dead-letter topic. */
        final int attempt;

        /** False for a message that has used up its patience. */
        final boolean counts;

        private Receipt(String id, Instant published, Instant arrival, int attempt, boolean counts) {
            this.id = id;
            this.published = published;
            this.arrival = arrival;
            this.attempt = attempt;
            this.counts = counts;
        }
    }

    /** An earlier receipt. The message counts again only until the given time. */
    private record Earlier(int attempt, Instant countsUntil) {}

    private record Nack(Instant published, Instant returnsAt) {}

    private final Duration quiet;
    private final Duration patience;

    private final Set<Receipt> outstanding = new LinkedHashSet<>();
    private final TreeMultiset<Instant> outstandingTimes = TreeMultiset.create();
    private final Map<String, Nack> nacks = new HashMap<>();
    private final TreeMultiset<Instant> nackedTimes = TreeMultiset.create();

    /** The oldest publish time of the messages that were answered late, by the second of the answer. */
    private final TreeMap<Long, Instant> late = new TreeMap<>();

    private final Cache<String, Earlier> earlier =
            CacheBuilder.newBuilder().maximumSize(REMEMBERED).build();

    /**
     * Creates an empty record.
     *
     * @param quiet how long Pub/Sub may take to send the next message of a backlog
     * @param patience how long a message counts after its first own failure. It may return again and again, and must
     *     not hold the timers of all other keys for good
     */
    UnstoredMessages(Duration quiet, Duration patience) {
        this.quiet = quiet;
        this.patience = patience;
    }

    Receipt received(PubsubMessage message, Instant now) {
        String id = message.getMessageId();
        var time = message.getPublishTime();
        Earlier before = earlier.getIfPresent(id);
        int attempt = Objects.requireNonNullElse(
                Ints.tryParse(message.getAttributesOrDefault(DELIVERY_ATTEMPT, "")),
                before == null ? 1 : before.attempt() + 1);
        Receipt receipt = new Receipt(
                id,
                Instant.ofEpochSecond(time.getSeconds(), time.getNanos()),
                now,
                attempt,
                before == null || now.isBefore(before.countsUntil()));
        if (receipt.counts) {
            outstanding.add(receipt);
            outstandingTimes.add(receipt.published);
        }
        return receipt;
    }

    void acked(Receipt receipt, Instant now) {
        if (answered(receipt, now)) {
            earlier.put(receipt.id, new Earlier(receipt.attempt, Instant.MIN)); // in case that acks keep getting lost
        }
    }

    /**
     * Notes a nack.
     *
     * @param ownFailure false if the consumer has stopped or given up, whatever the message
     */
    void nacked(Receipt receipt, boolean ownFailure, Backoff retryPolicy, Instant now) {
        answered(receipt, now);
        Earlier before = earlier.getIfPresent(receipt.id);
        Instant countsUntil = Comparators.min(
                before == null ? Instant.MAX : before.countsUntil(), ownFailure ? now.plus(patience) : Instant.MAX);
        earlier.put(receipt.id, new Earlier(receipt.attempt, countsUntil));
        Instant returnsAt = now.plus(retryPolicy.delay(receipt.attempt - 1));
        if (now.isBefore(countsUntil)) {
            Instant expected = Comparators.min(returnsAt, countsUntil).plus(quiet);
            nacks.put(receipt.id, new Nack(receipt.published, expected));
            nackedTimes.add(receipt.published);
        }
    }

    /** Returns whether the message shows a backlog. One that is sent again says nothing about the others. */
    private boolean answered(Receipt receipt, Instant now) {
        if (outstanding.remove(receipt)) {
            outstandingTimes.remove(receipt.published);
        }
        Nack nack = nacks.remove(receipt.id);
        if (nack != null) {
            nackedTimes.remove(nack.published());
        }
        boolean isLate = receipt.attempt == 1 && receipt.published.isBefore(now.minus(quiet.dividedBy(2)));
        if (isLate) {
            late.merge(now.getEpochSecond(), receipt.published, Comparators::min);
        }
        return isLate;
    }

    /**
     * Forgets the nacks whose messages were due to return before this time, up to which some consumer has received all.
     * That may be the consumer of another node, so this one need never see them again.
     */
    void returnedUntil(Instant time) {
        nacks.values().removeIf(nack -> !nack.returnsAt().isAfter(time) && nackedTimes.remove(nack.published()));
    }

    /** Returns when the last nacked message will have returned; {@code Instant.MIN} without one. */
    Instant lastReturn() {
        return nacks.values().stream().map(Nack::returnsAt).reduce(Instant.MIN, Comparators::max);
    }

    /** Returns when the longest outstanding message arrived. Like the next methods, returns {@code Instant.MAX} for none. */
    Instant firstArrival() {
        return outstanding.isEmpty() ? Instant.MAX : outstanding.iterator().next().arrival;
    }

    Instant oldestOutstanding() {
        return first(outstandingTimes);
    }

    /** Returns the oldest publish time of the backlog that has been arriving. */
    Instant oldestLate(Instant now) {
        late.keySet().removeIf(second -> Math.abs(now.getEpochSecond() - second) > quiet.toSeconds());
        return late.values().stream().reduce(Instant.MAX, Comparators::min);
    }

    Instant oldest(Instant now) {
        return Stream.of(oldestOutstanding(), first(nackedTimes)).reduce(oldestLate(now), Comparators::min);
    }

    private static Instant first(TreeMultiset<Instant> times) {
        return times.isEmpty() ? Instant.MAX : times.elementSet().first();
    }
}
