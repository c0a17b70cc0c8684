package io.github.flowablepubsub.operations;

import io.github.flowablepubsub.inbox.ChannelId;
import io.github.flowablepubsub.inbox.DatabaseFailures;
import io.github.flowablepubsub.inbox.InboxFilter;
import io.github.flowablepubsub.inbox.InboxTransactions;
import io.github.flowablepubsub.inbox.MessageState;
import io.github.flowablepubsub.inbox.OperatorMapper;
import io.github.flowablepubsub.inbox.OperatorMapper.Count;
import io.github.flowablepubsub.inbox.OperatorMapper.Oldest;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * How the inbox table stands, for metrics and health. Who looks gets the last values and has the table read again when they are
 * older than a period: a node that nobody asks runs no statements. Thread safe.
 */
public final class TableState {

    /** Between two looks at the table. */
    public static final Duration PERIOD = Duration.ofSeconds(10);

    /** Rows are counted up to this number, for each channel and state. */
    public static final int MAX_ROWS = 100_000;

    /** So many channels are looked for in the table, beside those that are known. */
    private static final int MAX_CHANNELS = 200;

    private static final Logger log = LoggerFactory.getLogger(TableState.class);

    private final InboxTransactions transactions;
    private final Supplier<Collection<ChannelId>> channels;
    private final Duration period;
    private final Executor executor;
    private final List<Consumer<Snapshot>> listeners = new CopyOnWriteArrayList<>();
    private volatile Snapshot last = new Snapshot(Map.of(), Map.of(), null);
    private CompletableFuture<?> reading = CompletableFuture.completedFuture(null);
    private long readAt;

    /** Somebody has waited for this reading in vain. */
    private volatile @Nullable Future<?> slow;

    /** When the first reading began that has brought nothing since the last good one; 0 when there is none. */
    private volatile long vain;

    private boolean failing;

    /** Counts these channels in any case; others are found in the table. */
    public TableState(
            InboxTransactions transactions,
            Supplier<Collection<ChannelId>> channels,
            Duration period,
            Executor executor) {
        this.transactions = transactions;
        this.channels = channels;
        this.period = period;
        this.executor = executor;
    }

    public Collection<ChannelId> channels() {
        return channels.get();
    }

    /** Hears of each reading, on its thread. */
    public void addListener(Consumer<Snapshot> listener) {
        listeners.add(listener);
    }

    /** The last values; never blocks. */
    public Snapshot look() {
        return look(Duration.ZERO);
    }

    /**
     * The same, but waits up to this long for values that are not older than a period. Once somebody has waited in vain, nobody waits
     * for the same reading again.
     */
    public Snapshot look(Duration patience) {
        Future<?> current = refresh();
        if (current == slow) {
            return last;
        }
        try {
            var unused = current.get(patience.toNanos(), TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException | TimeoutException e) {
            slow = patience.isZero() ? slow : current;
            log.trace("The values of {} are the last ones", last.at(), e);
        }
        return last;
    }

    /** For how long the database has not answered how the table stands; zero while it does. */
    public Duration away() {
        long since = vain;
        return since == 0 ? Duration.ZERO : Duration.ofNanos(Math.max(0, System.nanoTime() - since));
    }

    private synchronized Future<?> refresh() {
        long now = System.nanoTime();
        if (reading.isDone() && (last.at() == null || now - readAt > period.toNanos())) {
            readAt = now;
            vain = vain == 0 ? now : vain;
            try {
                reading = CompletableFuture.runAsync(this::readSurvivingFailures, executor);
            } catch (RejectedExecutionException e) {
                log.debug("The engine is closed", e);
            }
        }
        return reading;
    }

    private void readSurvivingFailures() {
        try {
            Snapshot fresh = transactions.call(session -> read(session.operators()));
            last = fresh;
            vain = 0;
            failing = false;
            listeners.forEach(listener -> listener.accept(fresh));
        } catch (RuntimeException | Error e) {
            if (!failing) {
                failing = true;
                log.warn(
                        "Can't read the inbox statistics; metrics and health keep the values of {}: {}",
                        last.at() == null ? "none" : last.at(),
                        DatabaseFailures.summary(e));
            }
        }
    }

    private Snapshot read(OperatorMapper table) {
        Collection<ChannelId> known = channels.get();
        Map<Rows, Long> rows = new HashMap<>();
        for (MessageState state : InboxFilter.UNFINISHED.states()) {
            known.forEach(channel -> rows.put(new Rows(channel.key(), state), 0L));
        }
        List<Count> counts = new ArrayList<>();
        // Rows of a channel that nobody knows any more stay, and count.
        Set<ChannelId> all = new LinkedHashSet<>(known);
        all.addAll(table.channels(known.size() + MAX_CHANNELS));
        if (!all.isEmpty()) {
            counts.addAll(table.countUnfinished(all, MAX_ROWS));
            counts.addAll(table.countParked(all, MAX_ROWS));
        }
        counts.forEach(count -> rows.merge(new Rows(count.channelKey(), count.state()), count.rows(), Long::sum));
        Map<MessageState, Duration> oldest = new EnumMap<>(MessageState.class);
        for (Oldest one : table.oldest(known)) {
            Duration age = Duration.of(Math.max(0, one.age()), ChronoUnit.MICROS);
            oldest.merge(one.state(), age, (a, b) -> a.compareTo(b) > 0 ? a : b);
        }
        return new Snapshot(rows, oldest, Instant.now());
    }

    /** Rows of a channel, whatever its tenant, in a state. */
    public record Rows(String channel, MessageState state) {}

    /**
     * What one look at the table brought.
     *
     * @param rows how many there are; zero for known channels without any
     * @param oldest of open rows, how long the one has been due that is due for longest; of waiting and parked rows, how long ago the
     *     oldest was received; none where there are no rows
     * @param at when, by this node's clock; null before the first look
     */
    public record Snapshot(Map<Rows, Long> rows, Map<MessageState, Duration> oldest, @Nullable Instant at) {

        public long rows(String channel, MessageState state) {
            return rows.getOrDefault(new Rows(channel, state), 0L);
        }

        public long rows(MessageState state) {
            return rows.entrySet().stream()
                    .filter(entry -> entry.getKey().state() == state)
                    .mapToLong(Map.Entry::getValue)
                    .sum();
        }

        /** Age of the oldest, zero when there is none. */
        public Duration oldest(MessageState state) {
            return oldest.getOrDefault(state, Duration.ZERO);
        }
    }
}
