package io.github.flowablepubsub.publisher;

import com.google.common.collect.Comparators;
import com.google.common.collect.Lists;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.pubsub.v1.PubsubMessage;
import io.github.flowablepubsub.store.DatabaseFailures;
import io.github.flowablepubsub.store.InboxTransactions;
import io.github.flowablepubsub.store.OutboxMapper;
import io.github.flowablepubsub.store.OutboxMapper.Row;
import io.github.flowablepubsub.support.LogLimit;
import io.github.flowablepubsub.support.Logs;
import io.github.flowablepubsub.support.Threads;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.flowable.eventregistry.impl.EventRegistryEngineConfiguration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Publishes the outbox rows that no caller publishes, and writes the outcome of every attempt. One thread runs all
 * statements, and the workers that wait for Pub/Sub hold no connection. Thread safe.
 */
final class OutboxRelay {

    /** The most ids in one statement. */
    static final int PAGE = 200;

    private static final Logger log = LoggerFactory.getLogger(Outbox.class);

    private static final int WORKERS = 32;
    private static final long MAX_BYTES = 16 << 20;

    /** Further rows are left to the sweep. */
    private static final int MAX_OFFERED = 10_000;

    private static final Duration RENEWAL = HeldRows.LEASE.dividedBy(4);
    private static final Duration EARLY_SWEEP = Duration.ofMillis(20);
    private static final Duration AFTER_FAILURE = Duration.ofSeconds(1);

    private final InboxTransactions transactions;
    private final EventRegistryEngineConfiguration registry;
    private final HeldRows held;
    private final OutboxRetries retries;
    private final long sweepInterval;
    private final Thread thread = Threads.thread("pubsub-outbox", this::run);
    private final ExecutorService workers = Threads.onDemand("pubsub-outbox-worker", WORKERS);
    private final LogLimit<String> warnings = LogLimit.perMinute(1);

    private final List<PublishAttempt> attempts = new ArrayList<>();
    private final TreeSet<Long> offered = new TreeSet<>();
    private int running;
    private long runningBytes;
    private boolean inPass;
    private boolean started;
    private volatile boolean closed;

    /** The pause before the next sweep. It doubles from {@link #EARLY_SWEEP} to the interval. */
    private long sweepPause;

    private long nextSweep = System.nanoTime();

    /** The last row of a sweep that has more pages; otherwise 0. */
    private long sweptUntil;

    /** Whether no sweep has begun since {@link #sweepSoon}. */
    private boolean awaitsSweep;

    /** Only the relay's thread uses this. */
    private long nextRenewal = System.nanoTime();

    OutboxRelay(
            InboxTransactions transactions,
            EventRegistryEngineConfiguration registry,
            HeldRows held,
            OutboxRetries retries,
            Duration sweepInterval) {
        this.transactions = transactions;
        this.registry = registry;
        this.held = held;
        this.retries = retries;
        // The sweep also wakes the thread for the renewals.
        this.sweepInterval = Comparators.min(sweepInterval, RENEWAL).toNanos();
        this.sweepPause = this.sweepInterval;
    }

    synchronized void start() {
        if (!started && !closed) {
            started = true;
            thread.start();
        }
    }

    /** Asks for these committed rows to be published when their turn has come. */
    synchronized void offer(Collection<Long> ids) {
        if (!ids.isEmpty()) {
            ids.stream().limit(Math.max(0, MAX_OFFERED - offered.size())).forEach(offered::add);
            notifyAll();
        }
    }

    /** Sweeps often for a while, because a row may be committed at any moment. */
    synchronized void sweepSoon() {
        sweepPause = EARLY_SWEEP.toNanos();
        long now = System.nanoTime();
        nextSweep = now + Math.min(nextSweep - now, sweepPause);
        awaitsSweep = true;
        notifyAll();
    }

    /** Has the outcome written. The rows stay held until then. */
    synchronized void report(PublishAttempt attempt) {
        if (attempt.failure() == null) {
            held.confirm(attempt.ids());
        }
        attempts.add(attempt);
        notifyAll();
    }

    synchronized boolean awaitIdle(Duration timeout) {
        long end = System.nanoTime() + timeout.toNanos();
        try {
            while (started && !closed && (inPass || awaitsSweep || running > 0 || hasWork())) {
                long left = end - System.nanoTime();
                if (left <= 0) {
                    return false;
                }
                TimeUnit.NANOSECONDS.timedWait(this, left);
            }
            return true;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    /** Leaves the remaining rows to other nodes, which take them when their leases end. */
    void close(Duration timeout) {
        boolean unused = awaitIdle(timeout);
        synchronized (this) {
            closed = true;
            notifyAll();
        }
        workers.shutdownNow();
    }

    private void run() {
        try {
            while (awaitWork()) {
                try {
                    recordAttempts();
                    renewLeases();
                    sweep();
                    publishOffered();
                } catch (RuntimeException e) {
                    Logs.at(
                            !closed && warnings.allows("") ? Level.WARN : Level.DEBUG,
                            log,
                            "Can't read or update the outbox; trying again in {}: {}",
                            AFTER_FAILURE,
                            DatabaseFailures.summary(e));
                    endPass();
                    TimeUnit.NANOSECONDS.sleep(AFTER_FAILURE.toNanos());
                } finally {
                    endPass();
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private synchronized boolean awaitWork() throws InterruptedException {
        while (!closed && !hasWork() && nextSweep - System.nanoTime() > 0) {
            TimeUnit.NANOSECONDS.timedWait(this, nextSweep - System.nanoTime());
        }
        inPass = true;
        return !closed;
    }

    private synchronized void endPass() {
        inPass = false;
        notifyAll();
    }

    private boolean hasWork() {
        return !attempts.isEmpty() || (hasRoom() && (!offered.isEmpty() || sweptUntil > 0));
    }

    private boolean hasRoom() {
        return running < WORKERS && runningBytes < MAX_BYTES;
    }

    private void recordAttempts() {
        List<PublishAttempt> page;
        synchronized (this) {
            page = List.copyOf(attempts.subList(0, Math.min(PAGE, attempts.size())));
        }
        if (page.isEmpty()) {
            return;
        }
        Set<String> lanes = transactions.call(session -> record(page, session.outbox()));
        synchronized (this) {
            attempts.subList(0, page.size()).clear();
        }
        page.forEach(attempt -> held.release(attempt.ids()));
        if (!lanes.isEmpty()) {
            // After the commit, or a row that has just found the removed one ahead of it would be missed.
            offer(transactions.call(session -> session.outbox().firstOf(lanes)));
        }
    }

    /** Returns the lanes that have advanced. */
    private Set<String> record(List<PublishAttempt> page, OutboxMapper outbox) {
        List<Long> published = new ArrayList<>();
        Set<String> lanes = new HashSet<>();
        for (PublishAttempt attempt : page) {
            Row first = attempt.rows().get(0);
            if (attempt.failure() != null) {
                outbox.fail(first.id(), held.node, retries.after(first, attempt.failure(), outbox.clock()));
                continue;
            }
            published.addAll(attempt.ids());
            if (first.lane() != null) {
                lanes.add(first.lane());
            }
        }
        Lists.partition(published, PAGE).forEach(outbox::remove);
        return lanes;
    }

    private void renewLeases() {
        if (System.nanoTime() - nextRenewal < 0) {
            return;
        }
        for (List<Long> page : Lists.partition(held.publishing(), PAGE)) {
            transactions.call(session -> {
                session.outbox().renew(page, held.node, HeldRows.LEASE_MICROS);
                return page;
            });
        }
        nextRenewal = System.nanoTime() + RENEWAL.toNanos();
    }

    /** Offers the next page of due rows, unless enough rows are offered. */
    private void sweep() {
        long after;
        synchronized (this) {
            boolean isDue = System.nanoTime() - nextSweep >= 0;
            if (isDue) {
                sweepPause = Math.min(2 * sweepPause, sweepInterval);
                nextSweep = System.nanoTime() + sweepPause;
                awaitsSweep = false;
            }
            if ((!isDue && sweptUntil == 0) || offered.size() >= PAGE) {
                return;
            }
            after = sweptUntil;
        }
        List<Long> due = transactions.call(session -> session.outbox().due(after, held.node, PAGE));
        synchronized (this) {
            sweptUntil = due.size() == PAGE ? due.get(PAGE - 1) : 0;
            offer(due);
        }
    }

    private void publishOffered() {
        List<Long> page;
        int requests;
        long bytes;
        synchronized (this) {
            if (!hasRoom() || offered.isEmpty()) {
                return;
            }
            page = offered.stream().limit(PAGE).toList();
            page.forEach(offered::remove);
            requests = WORKERS - running;
            bytes = MAX_BYTES - runningBytes;
        }
        OutboxClaims claims =
                transactions.call(session -> new OutboxClaims(session.outbox(), held, page, requests, bytes));
        offer(claims.later);
        OutboxChannels channels = new OutboxChannels(registry.getEventRepositoryService());
        for (List<Row> batch : claims.batches) {
            // An operator may have deleted a row meanwhile.
            List<byte[]> messages = batch.stream()
                    .map(row -> claims.messages.get(row.id()))
                    .filter(Objects::nonNull)
                    .toList();
            if (!messages.isEmpty()) {
                submit(batch, messages, channels.find(batch.get(0).channel()));
            }
        }
    }

    private synchronized void submit(
            List<Row> batch, List<byte[]> messages, Supplier<PubSubOutboundChannelAdapter> channel) {
        if (closed) {
            return;
        }
        long size = OutboxClaims.sizeOf(batch);
        workers.execute(() -> {
            PublishAttempt attempt = PublishAttempt.of(batch, () -> channel.get()
                    .publish(messages.stream().map(OutboxRelay::parse).toList(), Sender.OUTBOX));
            synchronized (this) {
                running--;
                runningBytes -= size;
                report(attempt);
            }
        });
        held.beginPublishing(Lists.transform(batch, Row::id));
        running++;
        runningBytes += size;
    }

    private static PubsubMessage parse(byte[] stored) {
        try {
            return PubsubMessage.parseFrom(stored);
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalStateException("The stored message is damaged", e);
        }
    }
}
