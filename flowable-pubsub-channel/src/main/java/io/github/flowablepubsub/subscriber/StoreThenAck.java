package io.github.flowablepubsub.subscriber;

import com.google.common.util.concurrent.Uninterruptibles;
import io.github.flowablepubsub.channel.RegisteredChannel;
import io.github.flowablepubsub.inbox.ChannelId;
import io.github.flowablepubsub.inbox.FailureKind;
import io.github.flowablepubsub.inbox.Lane;
import io.github.flowablepubsub.inbox.NewMessage;
import io.github.flowablepubsub.pipeline.KeyReader;
import io.github.flowablepubsub.pipeline.SchemaUnavailableException;
import io.github.flowablepubsub.store.DatabaseFailures;
import io.github.flowablepubsub.store.HookFailedException;
import io.github.flowablepubsub.store.MessageStore;
import io.github.flowablepubsub.store.MessageStore.Deduplicated;
import io.github.flowablepubsub.support.Causes;
import io.github.flowablepubsub.support.LogLimit;
import io.github.flowablepubsub.support.Threads;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The intake for {@code policy.ack: afterStore}. It stores messages, acks them after the commit, and offers their lanes
 * to the relay.
 *
 * <p>Each subscription has one thread while messages arrive. It stores everything that is queued in one transaction, so
 * a single message is stored at once and a burst in few batches. A batch that fails is split until the bad message is
 * isolated. While the database is unavailable, messages wait here, bounded by flow control, and are nacked after a
 * timeout.
 */
final class StoreThenAck extends MessageIntake {

    private static final Logger log = LoggerFactory.getLogger(StoreThenAck.class);

    /** The maximum size of a batch, well below what a database accepts in one statement by default (MariaDB: 16 MB). */
    private static final int MAX_BATCH_BYTES = 4 * 1024 * 1024;

    /**
     * The batch size from which a broken connection may mean that the statement was too large. The smallest packet
     * limit in practice is 1 MB, and drivers may double each byte.
     */
    private static final int LARGE = 512 * 1024;

    /** The maximum number of tries for a batch that collides with another node storing one of its messages. */
    private static final int MAX_COLLISIONS = 3;

    private static final int MAX_NAMED = 20;

    private final LinkedBlockingQueue<Received> incoming = new LinkedBlockingQueue<>();
    private final Consumer<Collection<Lane>> relay;
    private final ExecutorService thread;
    private final AtomicBoolean scheduled = new AtomicBoolean();
    private volatile boolean stopping;

    /**
     * Whether incoming messages are nacked instead of stored, so that they cannot overtake nacked messages of their
     * key.
     */
    private volatile boolean givingBack;

    private volatile Runnable restartSubscriber = () -> {};

    /** The ids and sizes of messages that the inbox could not store since they were last logged. */
    private final Map<String, Integer> unstorable = new LinkedHashMap<>();

    /**
     * The lanes for which the application's {@code StoreHook} has failed in the current batch. Their later messages
     * must not overtake the failed one.
     */
    private final Set<Lane> refusedByHook = new HashSet<>();

    private final LogLimit<ChannelId> unstorableLines = LogLimit.perMinute(1);
    private final LogLimit<ChannelId> hookLines = LogLimit.perMinute(1);

    StoreThenAck(ChannelId channel, IntakeContext context, Consumer<Collection<Lane>> relay) {
        super(channel, context);
        this.relay = relay;
        this.thread = Threads.onDemand("pubsub-store-" + channel.key(), 1);
    }

    @Override
    void add(Received received) {
        incoming.add(received);
        if (givingBack) {
            nackAll();
        } else {
            schedule();
        }
    }

    private void schedule() {
        if (scheduled.compareAndSet(false, true)) {
            try {
                thread.execute(Threads.surviving(this::drain));
            } catch (RejectedExecutionException stopped) {
                nackAll();
            } catch (OutOfMemoryError e) {
                scheduled.set(false);
                throw e;
            }
        }
    }

    private void drain() {
        try {
            run();
        } finally {
            scheduled.set(false);
            if (!incoming.isEmpty()) {
                schedule();
            }
        }
    }

    @Override
    void resume(Runnable restartSubscriber) {
        this.restartSubscriber = restartSubscriber;
        givingBack = stopping;
    }

    /** Stores the queued messages, and nacks those that are left after the timeout. */
    @Override
    void stop(long timeoutMillis) {
        stopping = true;
        try {
            schedule(); // its poll waits briefly for messages that the client library still hands over
            thread.shutdown();
            if (!thread.awaitTermination(timeoutMillis, TimeUnit.MILLISECONDS)) {
                givingBack = true;
                thread.shutdownNow();
                var unused = thread.awaitTermination(1, TimeUnit.SECONDS);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        givingBack = true;
        nackAll();
    }

    private void nackAll() {
        List<Received> left = new ArrayList<>();
        incoming.drainTo(left);
        nackUnanswered(left);
    }

    private void run() {
        while (true) {
            List<Received> batch = nextBatch();
            if (batch.isEmpty()) {
                return;
            }
            try {
                if (!givingBack) {
                    storeWithPatience(withoutSuccessorsOfNacked(batch));
                }
            } catch (RuntimeException | Error e) {
                log.error(
                        "Storing {} messages failed for an unknown reason. Those that are not stored stay in Pub/Sub, which"
                                + " delivers them again. Please report this as a defect of the Pub/Sub channel",
                        batch.size(),
                        e);
            } finally {
                nackInOrder(batch);
            }
        }
    }

    private List<Received> withoutSuccessorsOfNacked(List<Received> batch) {
        List<Received> storable = new ArrayList<>();
        for (Received received : batch) {
            if (received.followsNacked()) {
                nackInOrder(List.of(received));
            } else {
                storable.add(received);
            }
        }
        return storable;
    }

    /**
     * Waits briefly for a message, and returns it with those queued behind it, up to the batch limits. Returns an empty
     * list if none arrives.
     */
    private List<Received> nextBatch() {
        List<Received> batch = new ArrayList<>();
        try {
            Received next = incoming.poll(50, TimeUnit.MILLISECONDS);
            long bytes = 0;
            while (next != null) {
                batch.add(next);
                bytes += next.size();
                Received another = incoming.peek();
                boolean fits = another != null
                        && batch.size() < MessageStore.MAX_BATCH
                        && bytes + another.size() <= MAX_BATCH_BYTES;
                next = fits ? incoming.poll() : null;
            }
        } catch (InterruptedException e) {
            // Only stop() interrupts this thread, and it also sets flags that the callers check.
        }
        return batch;
    }

    /**
     * Stores a batch, and retries while the database is unavailable. After the timeout, or on a stop, it nacks all
     * outstanding messages and restarts the subscriber. Waiting for a schema revision has no timeout. It also holds back
     * later messages, which may have the same key.
     */
    private void storeWithPatience(List<Received> batch) {
        long deadline = System.nanoTime() + context.patience().toNanos();
        List<Received> left = batch;
        refusedByHook.clear();
        while (!left.isEmpty()) {
            RegisteredChannel current = context.channels().find(channel).orElse(null);
            try {
                if (current == null || storeWithinMemory(current, left)) {
                    return; // the batch is done or the channel is undeployed; the caller nacks what is left
                }
            } catch (SchemaUnavailableException e) {
                deadline = System.nanoTime() + context.patience().toNanos();
            }
            left = batch.stream().filter(received -> !received.answered().get()).toList();
            if (stopping || System.nanoTime() > deadline) {
                log.warn(
                        "Channel {} can't store messages now; {} outstanding messages are nacked, Pub/Sub keeps them",
                        channel,
                        left.size() + incoming.size());
                givingBack = true;
                restartSubscriber.run();
                nackUnanswered(left);
                nackAll();
                return;
            }
            Uninterruptibles.sleepUninterruptibly(PAUSE);
        }
    }

    private boolean storeWithinMemory(RegisteredChannel current, List<Received> messages) {
        long bytes = messages.stream().mapToLong(Received::size).sum();
        // Bodies are inflated one at a time, so only the largest inflated size counts.
        long inflated = messages.stream()
                .mapToLong(received -> current.inflatedSize(received.message().getData()))
                .max()
                .orElse(0);
        return context.capacity().storing().withRoomFor(channel, bytes + inflated, () -> store(current, messages));
    }

    /** Converts messages to rows, then stores and acks them in order. Returns false if the database is unavailable. */
    private boolean store(RegisteredChannel current, List<Received> messages) {
        long start = System.nanoTime();
        List<Item> items = read(current, messages);
        boolean stored = items != null && storeOrSplit(current, items, false);
        if (stored) {
            Duration took = Duration.ofNanos(System.nanoTime() - start);
            context.events().measure(m -> m.stored(channel, took));
        }
        return stored;
    }

    /**
     * Stores the items in one transaction. If that fails, it splits them until the bad message is isolated.
     *
     * @param finalTry whether a single message is nacked if it cannot be stored now
     * @return false if the database is unavailable
     */
    private boolean storeOrSplit(RegisteredChannel current, List<Item> all, boolean finalTry) {
        List<Item> items = all.stream()
                .filter(item -> !refusedByHook.contains(item.row().lane()))
                .toList();
        if (items.isEmpty()) {
            return true; // the skipped messages are nacked at the end of the batch
        }
        try {
            commitAndAck(current, items);
            return true;
        } catch (RuntimeException | Error e) {
            if (isAway(e, items)) {
                log.warn(
                        "Can't store {} messages of channel {}: {}",
                        items.size(),
                        channel,
                        DatabaseFailures.summary(e));
                log.debug("Failure of the store", e);
                return false;
            } else if (items.size() > 1) {
                int half = items.size() / 2;
                return storeOrSplit(current, items.subList(0, half), false)
                        && storeOrSplit(current, items.subList(half, items.size()), false);
            } else if (HookFailedException.isCauseOf(e)) {
                refusedByHook.add(items.get(0).row().lane());
                reportHookFailure(items.get(0), e);
                return true;
            } else if (finalTry) {
                giveBackUnstorable(items.get(0).received(), e);
                return true;
            }
            return storeOrSplit(current, List.of(forFinalTry(current, items.get(0), e)), true);
        }
    }

    /**
     * Returns whether a failure means that the database is unavailable. A statement that is too large also breaks the
     * connection, so a probe distinguishes the two.
     */
    private boolean isAway(Throwable failure, List<Item> items) {
        if (HookFailedException.isCauseOf(failure)) {
            return DatabaseFailures.kind(failure) != FailureKind.PROCESS
                    || context.store().isAway();
        }
        long bytes = items.stream().mapToLong(item -> item.received().size()).sum();
        boolean tooLarge = bytes >= LARGE && DatabaseFailures.breaksConnection(failure);
        return tooLarge ? context.store().isAway() : DatabaseFailures.isDatabasesFault(failure);
    }

    /**
     * Returns the item for a message's last try: raw bytes without keys, or the unchanged item if the connection broke.
     */
    private Item forFinalTry(RegisteredChannel current, Item item, Throwable failure) {
        if (DatabaseFailures.breaksConnection(failure)) {
            return item;
        }
        log.warn(
                "The inbox refused message {} of channel {} as it is; it is stored raw: {}",
                item.row().messageId(),
                channel,
                DatabaseFailures.summary(failure));
        return new Item(item.received(), converter.raw(current, item.received()));
    }

    /**
     * Nacks a message that the inbox cannot store; later messages of its key are still stored. Pub/Sub may redeliver it
     * in a tight loop, so such messages share one log line a minute.
     */
    private void giveBackUnstorable(Received received, Throwable failure) {
        nackUnanswered(List.of(received));
        if (unstorable.size() < MAX_NAMED) {
            unstorable.put(received.message().getMessageId(), received.size());
        }
        if (unstorableLines.allows(channel)) {
            log.error(
                    "The inbox can't take messages of channel {}; they stay in Pub/Sub, which delivers them again after its"
                            + " retry policy's back-off. Later messages are delivered before them. Ids and bytes: {}. {}{}",
                    channel,
                    unstorable,
                    DatabaseFailures.breaksConnection(failure) ? DatabaseFailures.TOO_LARGE + ". " : "",
                    DatabaseFailures.summary(failure));
            unstorable.clear();
        }
    }

    /**
     * Logs a {@code StoreHook} failure at most once a minute, because without a retry policy Pub/Sub redelivers the
     * message at once.
     */
    private void reportHookFailure(Item item, Throwable failure) {
        log.debug("Failure of the StoreHook", failure);
        if (hookLines.allows(channel)) {
            log.error(
                    "The StoreHook failed for message {} of channel {}: {}. The message is nacked, and Pub/Sub"
                            + " redelivers it. Fix the hook; its exception is logged at DEBUG",
                    item.row().messageId(),
                    channel,
                    Causes.names(failure));
        }
    }

    private void commitAndAck(RegisteredChannel current, List<Item> items) {
        Deduplicated result = commit(current, items.stream().map(Item::row).toList());
        items.forEach(item -> item.received().ack());
        relay.accept(result.fresh().stream().map(NewMessage::lane).distinct().toList());
        committed(result);
    }

    private Deduplicated commit(RegisteredChannel current, List<NewMessage> rows) {

        for (int collisions = 1; ; collisions++) {
            try {
                return context.store().store(channel, rows, KeyReader.keyPolicy(current));
            } catch (RuntimeException e) {
                boolean collision = DatabaseFailures.isDuplicateKey(e) || DatabaseFailures.kind(e) == FailureKind.RACE;
                if (!collision || collisions >= MAX_COLLISIONS) {
                    throw e;
                }
            }
        }
    }
}
