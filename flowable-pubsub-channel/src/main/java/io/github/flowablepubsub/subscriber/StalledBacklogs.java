package io.github.flowablepubsub.subscriber;

import io.github.flowablepubsub.channel.RegisteredChannel;
import io.github.flowablepubsub.inbox.ChannelId;
import io.github.flowablepubsub.store.InboxTransactions;
import io.github.flowablepubsub.subscriber.Watermarks.Progress;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Ends a deadlock at {@code pauseAtBacklog}: late messages yield to their timers, the timers wait for the channel, and the
 * channel waits for those messages. The channel then pulls until it has passed the oldest of them. Thread safe.
 */
final class StalledBacklogs {

    /** Longer than a message takes to notice that it no longer yields to a channel, which has just paused. */
    private static final Duration STALLED_AFTER = Duration.ofSeconds(12);

    /**
     * A backlog that has not shrunk.
     *
     * @param pullUntil the publish time that the channel must pass; null while it is paused
     */
    private record Stall(long rows, Instant since, @Nullable Instant pullUntil) {}

    private final InboxTransactions transactions;
    private final Watermarks watermarks;
    private final Map<ChannelId, Stall> stalls = new ConcurrentHashMap<>();

    StalledBacklogs(InboxTransactions transactions, Watermarks watermarks) {
        this.transactions = transactions;
        this.watermarks = watermarks;
    }

    /** Notes the size of a backlog that is over its limit. Costs one query for each time that it has stood still. */
    void overLimit(RegisteredChannel channel, long rows) {
        Stall last = stalls.get(channel.id());
        Instant target = last == null ? null : last.pullUntil();
        Instant now = Instant.now();
        if (target != null ? hasPassed(channel, target) : last == null || rows < last.rows()) {
            stalls.put(channel.id(), new Stall(rows, now, null));
        } else if (target == null
                && last != null
                && last.since().plus(STALLED_AFTER).isBefore(now)) {
            Long micros = transactions.call(session -> session.watermarks().oldestYielding(channel.id()));
            Instant oldest = micros == null ? null : Watermark.time(micros);
            stalls.put(
                    channel.id(), new Stall(rows, now, oldest == null || hasPassed(channel, oldest) ? null : oldest));
        }
    }

    private boolean hasPassed(RegisteredChannel channel, Instant time) {
        return watermarks.progress(channel, time) == Progress.PASSED;
    }

    void withinLimit(ChannelId channel) {
        stalls.remove(channel);
    }

    /** Returns whether the channel must pull although it is over its limit. Never blocks. */
    boolean mustPull(ChannelId channel) {
        Stall stall = stalls.get(channel);
        return stall != null && stall.pullUntil() != null;
    }
}
