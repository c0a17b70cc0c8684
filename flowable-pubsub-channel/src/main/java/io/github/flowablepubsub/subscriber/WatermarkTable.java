package io.github.flowablepubsub.subscriber;

import io.github.flowablepubsub.store.InboxTransactions;
import io.github.flowablepubsub.store.StatementTimeout;
import io.github.flowablepubsub.store.WatermarkMapper;
import io.github.flowablepubsub.subscriber.SubscriptionProgress.Contact;
import io.github.flowablepubsub.subscriber.SubscriptionProgress.Seen;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Reads and writes {@code FLW_PUBSUB_WATERMARK}, and follows the database's clock. Only one thread at a time may read or
 * write.
 */
final class WatermarkTable implements InstantSource {

    /** Keeps a lock that a broken connection has left from stopping this node's reads too. */
    private static final Duration WRITE_TIMEOUT = Duration.ofSeconds(5);

    /** The rows at a time of the database's clock. */
    record Reading(Instant at, List<Seen> rows) {}

    private final InboxTransactions transactions;
    private final Duration quiet;

    /** How many writes a node gets to reconnect after an outage, in which all nodes were silent. */
    private final long writesUntilDead;

    /** For how many of this node's writes each row has stood still. So an outage or a read-only database doesn't count. */
    private Map<Watermark, Long> unchanged = new HashMap<>();

    private volatile Duration offset = Duration.ZERO;

    WatermarkTable(InboxTransactions transactions, Duration quiet) {
        this.transactions = transactions;
        this.quiet = quiet;
        this.writesUntilDead = quiet.multipliedBy(4).dividedBy(Watermarks.INTERVAL);
    }

    /** Returns the database's time without a query; this node's time until the first read. */
    @Override
    public Instant instant() {
        return Instant.now().plus(offset);
    }

    Reading read() {
        Reading reading = transactions.call(session -> {
            Instant at = Watermark.time(session.watermarks().clock());
            offset = Duration.between(Instant.now(), at);
            return new Reading(
                    at,
                    session.watermarks().all().stream()
                            .map(Watermark::of)
                            .map(mark -> new Seen(mark, contact(mark, at)))
                            .toList());
        });
        Map<Watermark, Long> next = new HashMap<>();
        reading.rows().forEach(seen -> next.put(seen.mark(), unchanged.getOrDefault(seen.mark(), 0L)));
        unchanged = next;
        return reading;
    }

    private Contact contact(Watermark mark, Instant now) {
        if (mark.recordedAt().plus(quiet).isAfter(now)) {
            return Contact.RECORDING;
        }
        return mark.expiresAt().isBefore(now) && unchanged.getOrDefault(mark, 0L) >= writesUntilDead
                ? Contact.DEAD
                : Contact.SILENT;
    }

    /** Records one consumer. Unlike the other methods, any thread may call this. */
    void add(Watermark mark) {
        StatementTimeout.during(
                WRITE_TIMEOUT,
                () -> transactions.call(session -> {
                    session.watermarks().record(List.of(mark.row()));
                    return true;
                }));
    }

    /** Records this node's consumers, and removes the rows of the obsolete ones. Call it after each read. */
    void write(List<Watermark> own, List<String> obsolete) {
        if (own.isEmpty() && obsolete.isEmpty() && unchanged.values().stream().allMatch(writes -> writes == 0)) {
            unchanged.replaceAll((mark, writes) -> 1L); // all others are recording, so nobody needs to be judged
            return;
        }
        StatementTimeout.during(
                WRITE_TIMEOUT,
                () -> transactions.call(session -> {
                    WatermarkMapper table = session.watermarks();
                    if (!own.isEmpty()) {
                        table.record(own.stream().map(Watermark::row).toList());
                    }
                    List<String> removable = obsolete.isEmpty() ? obsolete : table.lock(obsolete);
                    if (!removable.isEmpty()) {
                        table.remove(removable);
                    } else if (own.isEmpty()) {
                        table.remove(List.of("")); // removes nothing, but fails on a read-only database
                    }
                    return true;
                }));
        unchanged.replaceAll((mark, writes) -> writes + 1);
    }
}
