package io.github.flowablepubsub.operations.retention;

import com.google.common.base.Ticker;
import com.google.common.collect.Comparators;
import com.google.common.collect.Lists;
import io.github.flowablepubsub.Internal;
import io.github.flowablepubsub.channel.ChannelPolicy;
import io.github.flowablepubsub.channel.ChannelRegistry;
import io.github.flowablepubsub.channel.RegisteredChannel;
import io.github.flowablepubsub.inbox.ArchiveHook;
import io.github.flowablepubsub.inbox.ChannelId;
import io.github.flowablepubsub.store.CleanupMapper.Ages;
import io.github.flowablepubsub.store.CleanupMapper.Finished;
import io.github.flowablepubsub.store.CleanupMapper.LockRow;
import io.github.flowablepubsub.store.HookCalls;
import io.github.flowablepubsub.store.InboxSession;
import io.github.flowablepubsub.store.InboxTransactions;
import io.github.flowablepubsub.store.InstanceLockMapper;
import io.github.flowablepubsub.store.ResourceMapper;
import io.github.flowablepubsub.support.Threads;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import java.util.stream.LongStream;

/**
 * Clears the bodies of finished messages, removes their rows, and removes unused lock rows. Each batch is one
 * transaction that skips locked rows, so any number of nodes may run retention at once. Unfinished messages are never
 * touched. Thread safe.
 */
@Internal
public final class Retention {

    /** The maximum number of rows that one transaction clears or removes. */
    static final int BATCH = 500;

    private static final int MAX_CHANNELS = 1000;
    private static final int CHANNELS_PER_STATEMENT = 50;
    private static final int WITH_BODY = 0;
    private static final int CLEARED = 1;
    private static final Duration LANES_EVERY = Duration.ofHours(1);
    private static final Duration LANE_AGE = Duration.ofDays(1);

    private final InboxTransactions transactions;
    private final List<ArchiveHook> hooks;
    private final Ticker ticker;
    private final Map<ChannelId, ArchiveRetries> retries = new HashMap<>();
    private Set<ChannelId> lastDeployed = Set.of();
    private Set<ChannelId> withRows = Set.of();
    /**
     * When unused lane lock rows are next deleted, in ticker nanoseconds. The first cleanup has a random delay, so that
     * nodes that start together do not all clean up at once.
     */
    private long lanesAt;

    public Retention(InboxTransactions transactions, List<ArchiveHook> hooks) {
        this(transactions, hooks, Ticker.systemTicker());
    }

    Retention(InboxTransactions transactions, List<ArchiveHook> hooks, Ticker ticker) {
        this.transactions = transactions;
        this.hooks = hooks;
        this.ticker = ticker;
        this.lanesAt = ticker.read() + ThreadLocalRandom.current().nextLong(LANES_EVERY.toNanos());
    }

    /**
     * Clears the bodies and deletes the rows of all finished messages whose retention period has ended.
     *
     * @param undeployed the policy for rows of channels that are no longer deployed
     */
    public void run(ChannelRegistry channels, ChannelPolicy undeployed) {
        boolean lanes = ticker.read() - lanesAt >= 0;
        if (lanes) {
            lanesAt = ticker.read() + LANES_EVERY.toNanos();
            tidyLanes(ChannelId.UNIQUE_STARTS);
            tidyLanes(InstanceLockMapper.CHANNEL);
        }
        Map<ChannelId, ChannelPolicy> policies = new HashMap<>();
        if (!channels.all().isEmpty()) { // an empty registry may just not have been loaded yet
            channelsWithRows(channels, lanes).stream()
                    .filter(channel -> !channels.isDeployed(channel))
                    .forEach(channel -> policies.put(channel, undeployed));
        }
        channels.all()
                .forEach(channel -> policies.put(channel.id(), channel.config().policy()));
        Map<ChannelId, Ages> ages = ages(policies, channels);
        Set<ChannelId> due = due(ages.values());
        ages.forEach((channel, age) -> {
            int rows = due.contains(channel) ? BATCH : 0;
            while (rows == BATCH && !Thread.currentThread().isInterrupted()) {
                long begin = System.nanoTime();
                rows = step(
                        channel,
                        Duration.of(age.withBody(), ChronoUnit.MICROS),
                        Duration.of(age.cleared(), ChronoUnit.MICROS));
                Threads.restAsLongAsSince(begin);
            }
            if (lanes) {
                tidyLanes(channel);
            }
        });
    }

    /**
     * Returns the channels that have inbox rows. Finding them takes SQL statements for each channel, so the result is
     * cached, and refreshed only hourly and when the deployed channels change.
     */
    private synchronized Set<ChannelId> channelsWithRows(ChannelRegistry channels, boolean hourly) {
        Set<ChannelId> deployed =
                channels.all().stream().map(RegisteredChannel::id).collect(Collectors.toSet());
        if (hourly || !deployed.equals(lastDeployed)) {
            withRows = transactions.call(session -> session.operators().channels(MAX_CHANNELS));
            lastDeployed = deployed;
        }
        return withRows;
    }

    /** A row outlasts its deduplication window for as long as a seek can replay its message. Its body does not. */
    private Map<ChannelId, Ages> ages(Map<ChannelId, ChannelPolicy> policies, ChannelRegistry channels) {
        Map<ChannelId, Duration> replayable = replayable(channels);
        Map<ChannelId, Ages> ages = new HashMap<>();
        policies.forEach((channel, policy) -> {
            Duration window = policy.deduplication().window();
            Duration body = Comparators.min(window, policy.retention().payload());
            Duration row = Comparators.max(window, replayable.getOrDefault(channel, Duration.ZERO));
            ages.put(
                    channel,
                    new Ages(channel, TimeUnit.MICROSECONDS.convert(body), TimeUnit.MICROSECONDS.convert(row)));
        });
        return ages;
    }

    /**
     * Returns for how long Pub/Sub retains the acked messages of each channel. A channel that consumes nothing gets the
     * longest time, because its rows identify the duplicates of any channel that has taken over its subscription.
     */
    private Map<ChannelId, Duration> replayable(ChannelRegistry channels) {
        List<ResourceMapper.Row> rows = channels.all().isEmpty()
                ? List.of()
                : transactions.call(session -> session.resources().all());
        Map<String, Long> seconds = rows.stream()
                .collect(Collectors.toMap(ResourceMapper.Row::name, ResourceMapper.Row::retention, Math::max));
        long longest = seconds.values().stream().reduce(0L, Math::max);
        Map<ChannelId, Duration> times = new HashMap<>();
        for (RegisteredChannel channel : channels.all()) {
            LongStream own = channel.subscriptions().stream().mapToLong(name -> seconds.getOrDefault(name, 0L));
            times.put(channel.id(), Duration.ofSeconds(own.max().orElse(longest)));
        }
        return times;
    }

    /**
     * Returns the channels with rows due for cleanup. Channels are queried in batches, so idle ones cost no extra
     * query.
     */
    private Set<ChannelId> due(Collection<Ages> ages) {
        Set<ChannelId> due = new HashSet<>();
        Lists.partition(List.copyOf(ages), CHANNELS_PER_STATEMENT)
                .forEach(some -> due.addAll(
                        transactions.call(session -> session.cleanup().dueForRetention(some))));
        return due;
    }

    /**
     * Removes one batch of rows older than {@code window}, and clears one batch of bodies older than {@code payload}.
     * Returns the size of the largest batch; {@link #BATCH} means that more may be due.
     */
    public int step(ChannelId channel, Duration payload, Duration window) {
        BiConsumer<InboxSession, List<Finished>> remove = (session, finished) -> {
            session.inbox().releaseKeys(channel, finished);
            List<Finished> originals = session.actions().originalKeys(ids(finished));
            if (!originals.isEmpty()) {
                session.inbox().releaseKeys(channel, originals);
            }
            session.inbox().removeMatchKeys(ids(finished));
            session.cleanup().remove(ids(finished));
        };
        int rows = batch(channel, CLEARED, window, remove);
        rows = Math.max(rows, batch(channel, WITH_BODY, window, remove));
        if (payload.compareTo(window) < 0) {
            rows = Math.max(rows, batch(channel, WITH_BODY, payload, (session, finished) -> session.cleanup()
                    .clear(ids(finished))));
        }
        return rows;
    }

    private static List<Long> ids(List<Finished> rows) {
        return rows.stream().map(Finished::id).toList();
    }

    private int batch(ChannelId channel, int cleared, Duration age, BiConsumer<InboxSession, List<Finished>> work) {
        long micros = TimeUnit.MICROSECONDS.convert(age);
        if (cleared == WITH_BODY && !hooks.isEmpty()) {
            return archiveBatch(channel, micros, work);
        }
        return transactions.call(
                session -> lockAndApply(session, session.cleanup().finished(channel, cleared, micros, BATCH), work));
    }

    private synchronized int archiveBatch(
            ChannelId channel, long micros, BiConsumer<InboxSession, List<Finished>> work) {
        BiConsumer<InboxSession, List<Finished>> archive =
                (session, finished) -> HookCalls.archive(hooks, session, ids(finished));
        ArchiveRetries ofChannel = retries.computeIfAbsent(channel, id -> new ArchiveRetries(id, ticker));
        List<Long> due = transactions.call(
                session -> session.cleanup().finished(channel, WITH_BODY, micros, ofChannel.rowsToRead()));
        return ofChannel.archive(
                due, ids -> transactions.call(session -> lockAndApply(session, ids, archive.andThen(work))));
    }

    private static int lockAndApply(
            InboxSession session, List<Long> ids, BiConsumer<InboxSession, List<Finished>> work) {
        List<Finished> locked = ids.isEmpty() ? List.of() : session.cleanup().lockFinished(ids);
        if (!locked.isEmpty()) {
            work.accept(session, locked);
        }
        return locked.size();
    }

    private void tidyLanes(ChannelId channel) {
        String after = "";
        do {
            long begin = System.nanoTime();
            after = tidyLanes(channel, after);
            Threads.restAsLongAsSince(begin);
        } while (!after.isEmpty() && !Thread.currentThread().isInterrupted());
    }

    /**
     * Reads one page of lane lock rows, and deletes those that are at least a day old and whose lane has no message to
     * deliver. The rows are locked first, so no delivery is using them. Returns the order key after which the next page
     * begins, or an empty string after the last page.
     */
    public String tidyLanes(ChannelId channel, String after) {
        List<LockRow> page = transactions.call(
                session -> session.cleanup().lockRows(channel, after, TimeUnit.MICROSECONDS.convert(LANE_AGE), BATCH));
        List<String> idle =
                page.stream().filter(LockRow::idle).map(LockRow::orderKey).toList();
        if (!idle.isEmpty()) {
            transactions.call(session -> {
                List<String> locked = session.cleanup().lockLanes(channel, idle);
                return locked.isEmpty() ? 0 : session.cleanup().removeLanes(channel, locked);
            });
        }
        return page.size() < BATCH ? "" : page.get(BATCH - 1).orderKey();
    }

    /** Removes the audit entries that are older than the given age, in batches. */
    public void purgeAudit(Duration age) {
        int rows;
        do {
            long begin = System.nanoTime();
            rows = transactions.call(session -> {
                List<Long> ids = session.actions().auditOlderThan(TimeUnit.MICROSECONDS.convert(age), BATCH);
                return ids.isEmpty() ? 0 : session.actions().removeAudit(ids);
            });
            Threads.restAsLongAsSince(begin);
        } while (rows == BATCH && !Thread.currentThread().isInterrupted());
    }
}
