package io.github.flowablepubsub.executor;

import com.google.common.collect.Comparators;
import io.github.flowablepubsub.store.ExecutorMapper;
import io.github.flowablepubsub.store.ExecutorMapper.Counter;
import io.github.flowablepubsub.store.InboxTransactions;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Raises this node's counter, and watches those of the other nodes. Their silence is measured in this node's own
 * heartbeats, so a database outage does not count, and no clocks are compared.
 */
final class Heartbeat {

    /** All nodes must agree on this and on the interval, because each judges its own silence by them. */
    static final int BEATS_UNTIL_SILENT = 18;

    /** A time by two clocks, because the monotonic one stands still while a machine is suspended. */
    private record Moment(long nanos, long millis) {

        static Moment now() {
            return new Moment(System.nanoTime(), System.currentTimeMillis());
        }

        Duration elapsed() {
            return Duration.ofNanos(System.nanoTime() - nanos);
        }

        boolean mayBeOlderThan(Duration limit) {
            Duration byWallClock = Duration.ofMillis(System.currentTimeMillis() - millis);
            return Comparators.max(elapsed(), byWallClock).compareTo(limit) > 0;
        }
    }

    private final InboxTransactions transactions;
    private final Duration halfTimeout;

    /** For how many of this node's heartbeats each counter has stood still. */
    private Map<Counter, Integer> unchanged = Map.of();

    private volatile Moment lastBeat = Moment.now();
    private volatile @Nullable Moment endOfSilence;
    private volatile boolean ended;

    Heartbeat(InboxTransactions transactions, Duration interval) {
        this.transactions = transactions;
        this.halfTimeout = interval.multipliedBy(BEATS_UNTIL_SILENT / 2);
    }

    /**
     * Raises the owner's counter. Only one thread at a time may call this.
     *
     * @return the counters of the silent nodes
     */
    List<Counter> beat(String owner) {
        Counter own = Counter.first(owner);
        Moment began = Moment.now();
        List<Counter> counters = transactions.call(session -> {
            ExecutorMapper executors = session.executors();
            if (executors.raise(own) == 0 && !ended) {
                executors.add(own);
            }
            return executors.counters();
        });
        if (isOverdue()) {
            endOfSilence = Moment.now(); // before lastBeat changes, so that a reader sees one or the other
        }
        lastBeat = began;

        Map<Counter, Integer> next = new HashMap<>();
        for (Counter counter : counters) {
            next.put(counter, unchanged.getOrDefault(counter, -1) + 1);
        }
        unchanged = next;
        return counters.stream()
                .filter(counter -> next.getOrDefault(counter, 0) >= BEATS_UNTIL_SILENT)
                .toList();
    }

    /** Keeps a heartbeat that is under way from adding the counter again, which the shutdown removes next. */
    void end() {
        ended = true;
    }

    /** Returns whether this node has missed so many heartbeats that the others may soon release its locks. */
    boolean isOverdue() {
        return lastBeat.mayBeOlderThan(halfTimeout);
    }

    /** Returns whether another node may have released a lock that this node took so long ago. */
    boolean mayHaveLost(Duration ageOfLock) {
        if (isOverdue()) {
            return true;
        }
        Moment end = endOfSilence;
        return end != null && end.elapsed().compareTo(ageOfLock.plus(halfTimeout)) <= 0;
    }
}
