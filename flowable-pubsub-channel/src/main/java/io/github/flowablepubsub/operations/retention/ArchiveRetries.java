package io.github.flowablepubsub.operations.retention;

import com.google.common.base.Ticker;
import com.google.common.cache.CacheBuilder;
import io.github.flowablepubsub.inbox.ChannelId;
import io.github.flowablepubsub.store.DatabaseFailures;
import io.github.flowablepubsub.store.HookFailedException;
import io.github.flowablepubsub.support.Backoff;
import io.github.flowablepubsub.support.Causes;
import io.github.flowablepubsub.support.StackFrames;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Isolates and retries the messages for which an archive hook fails, so that the channel's other messages are still
 * archived. Failures are remembered on this node only. Not thread safe.
 */
final class ArchiveRetries {

    private static final Logger log = LoggerFactory.getLogger(Retention.class);

    private static final Backoff BACKOFF = Backoff.doubling(Duration.ofMinutes(1), Duration.ofHours(1));
    private static final int MAX_REMEMBERED = 10_000;

    /** After this many failing messages in a row, the hook itself is assumed to be broken. */
    private static final int MAX_CONSECUTIVE_FAILURES = 10;

    private record Wait(int retries, Duration delay, long endNanos) {}

    private final ChannelId channel;
    private final Ticker ticker;
    private final Map<Long, Wait> failedRows = CacheBuilder.newBuilder()
            .maximumSize(MAX_REMEMBERED)
            .<Long, Wait>build()
            .asMap();
    private @Nullable Wait channelBackoff;
    private int consecutiveFailures;

    ArchiveRetries(ChannelId channel, Ticker ticker) {
        this.channel = channel;
        this.ticker = ticker;
    }

    /** Returns how many due rows to read in order to get a full batch of rows that have not failed before. */
    int rowsToRead() {
        return Retention.BATCH + failedRows.size();
    }

    /**
     * Archives one batch of the due rows, then retries failed rows one by one. Returns how many rows of the batch were
     * archived or postponed.
     *
     * @param transaction archives rows, and returns how many it could lock
     */
    int archive(List<Long> due, ToIntFunction<List<Long>> transaction) {
        List<Long> fresh = new ArrayList<>();
        Map<Long, Wait> retries = new HashMap<>();
        for (Long id : due) {
            Wait backoff = failedRows.get(id);
            if (backoff == null && fresh.size() < Retention.BATCH) {
                fresh.add(id);
            } else if (backoff != null && hasEnded(backoff)) {
                retries.put(id, backoff);
            }
        }
        int rows = archiveOrSplit(fresh, transaction);
        // Retry the longest overdue first, or the same failing rows would use up every round.
        retries.entrySet().stream()
                .sorted(Map.Entry.comparingByValue(Comparator.comparingLong(Wait::endNanos)))
                .forEachOrdered(retry -> archiveOrSplit(List.of(retry.getKey()), transaction));
        return rows;
    }

    private int archiveOrSplit(List<Long> ids, ToIntFunction<List<Long>> transaction) {
        if (ids.isEmpty() || !hasEnded(channelBackoff) || Thread.currentThread().isInterrupted()) {
            return 0;
        }
        try {
            int rows = transaction.applyAsInt(ids);
            ids.forEach(failedRows::remove);
            channelBackoff = null;
            consecutiveFailures = 0;
            return rows;
        } catch (RuntimeException e) {
            log.debug("Can't archive rows {}", ids, e);
            boolean unavailable = HookFailedException.isCauseOf(e)
                    ? DatabaseFailures.cannotConnect(e)
                    : DatabaseFailures.isDatabasesFault(e);
            if (unavailable) {
                pauseChannel(e);
                return 0;
            }
            if (ids.size() == 1) {
                postpone(ids.get(0), e);
                return 1;
            }
            int half = ids.size() / 2;
            return archiveOrSplit(ids.subList(0, half), transaction)
                    + archiveOrSplit(ids.subList(half, ids.size()), transaction);
        }
    }

    private void postpone(long id, RuntimeException failure) {
        Wait backoff = after(failedRows.get(id));
        failedRows.put(id, backoff);
        log.warn(
                "Can't archive row {} of channel {}: {}. It keeps its body and is retried in {}. Check the ArchiveHook;"
                        + " its exception is logged at DEBUG{}",
                id,
                channel,
                Causes.names(failure),
                backoff.delay(),
                backoff.retries() == 0 ? StackFrames.of(failure) : "");
        if (++consecutiveFailures == MAX_CONSECUTIVE_FAILURES) {
            pauseChannel(failure);
        }
    }

    private void pauseChannel(RuntimeException failure) {
        channelBackoff = after(channelBackoff);
        consecutiveFailures = 0;
        log.warn(
                "Archiving of channel {} is paused for {}: {}. Finished messages keep their bodies. Check the ArchiveHook"
                        + " and the databases that it uses{}",
                channel,
                channelBackoff.delay(),
                Causes.names(failure),
                channelBackoff.retries() == 0 && HookFailedException.isCauseOf(failure) ? StackFrames.of(failure) : "");
    }

    private Wait after(@Nullable Wait previous) {
        int retries = previous == null ? 0 : previous.retries() + 1;
        Duration delay = BACKOFF.delay(retries);
        return new Wait(retries, delay, ticker.read() + delay.toNanos());
    }

    private boolean hasEnded(@Nullable Wait backoff) {
        return backoff == null || ticker.read() - backoff.endNanos() >= 0;
    }
}
