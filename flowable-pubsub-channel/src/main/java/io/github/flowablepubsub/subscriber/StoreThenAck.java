package io.github.flowablepubsub.subscriber;

import com.google.common.collect.Lists;
import io.github.flowablepubsub.channel.RegisteredChannel;
import io.github.flowablepubsub.channel.pipeline.KeyReader;
import io.github.flowablepubsub.channel.pipeline.SchemaUnavailableException;
import io.github.flowablepubsub.inbox.ChannelId;
import io.github.flowablepubsub.inbox.Lane;
import io.github.flowablepubsub.inbox.NewMessage;
import io.github.flowablepubsub.store.DatabaseAdvice;
import io.github.flowablepubsub.store.DatabaseFailures;
import io.github.flowablepubsub.store.HookFailedException;
import io.github.flowablepubsub.store.KeyedMessage;
import io.github.flowablepubsub.store.LostRaces;
import io.github.flowablepubsub.store.MessageStore;
import io.github.flowablepubsub.store.MessageStore.Deduplicated;
import io.github.flowablepubsub.support.LogLimit;
import io.github.flowablepubsub.support.Threads;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingDeque;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingDeque;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Handles received messages for {@code policy.ack: afterStore}: stores them, acks them after the commit, and offers
 * their lanes to the relay.
 *
 * <p>Each Pub/Sub subscription has one storing thread while messages arrive. The thread stores everything that is
 * queued in one transaction, so a single message is stored at once and a burst in few batches. A batch that fails is
 * split until the bad message is isolated. While the database fails, messages wait here, bounded by flow control; see
 * {@link DatabaseWaits}.
 */
final class StoreThenAck extends MessageIntake {

    private static final Logger log = LoggerFactory.getLogger(StoreThenAck.class);

    /** The maximum size of a batch, well below what a database accepts in one statement by default (MariaDB: 16 MB). */
    private static final int MAX_BATCH_BYTES = 4 * 1024 * 1024;

    private static final int MAX_LOGGED_IDS = 20;

    private final BlockingDeque<OutstandingMessage> incoming = new LinkedBlockingDeque<>();
    private final Consumer<Collection<Lane>> relay;
    private final ExecutorService thread;
    private final AtomicBoolean scheduled = new AtomicBoolean();
    private volatile boolean stopping;

    /**
     * Whether incoming messages are nacked instead of stored, so that they cannot overtake nacked messages with the
     * same order key.
     */
    private volatile boolean nacking;

    /** The ids and sizes of messages that the inbox could not store, collected for the next log line. */
    private final Map<String, Integer> unstorable = new LinkedHashMap<>();

    private final HookRefusals refusals;
    private final LogLimit<ChannelId> unstorableLogLimit = LogLimit.perMinute(1);

    StoreThenAck(RegisteredChannel channel, IntakeContext context, Consumer<Collection<Lane>> relay) {
        super(channel.id(), context);
        this.relay = relay;
        this.refusals = new HookRefusals(channel, context.databaseTimeout());
        this.thread = Threads.onDemand("pubsub-store-" + channel.id().key(), 1);
    }

    @Override
    void add(OutstandingMessage received) {
        incoming.add(received);
        if (nacking) {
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
            if (!incoming.isEmpty() || refusals.holdsAny()) {
                schedule();
            }
        }
    }

    @Override
    void resume(Runnable restartSubscriber) {
        super.resume(restartSubscriber);
        nacking = stopping;
    }

    /** Stores the queued messages, and nacks those that are left after the timeout. */
    @Override
    void stop(long timeoutMillis) {
        stopping = true;
        try {
            schedule(); // the storing thread waits briefly for the client library's last messages
            thread.shutdown();
            if (!thread.awaitTermination(timeoutMillis, TimeUnit.MILLISECONDS)) {
                nacking = true;
                thread.shutdownNow();
                var unused = thread.awaitTermination(1, TimeUnit.SECONDS);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        nacking = true;
        nackAll();
    }

    private void nackAll() {
        List<OutstandingMessage> left = new ArrayList<>(refusals.releaseAll());
        incoming.drainTo(left);
        nackUnanswered(left);
    }

    private void run() {
        while (true) {
            Lists.reverse(refusals.releaseDue()).forEach(incoming::addFirst);
            List<OutstandingMessage> batch = nextBatch();
            if (batch.isEmpty()) {
                return;
            }
            try {
                if (!nacking) {
                    storeWithRetries(withoutSuccessorsOfNacked(batch));
                }
            } catch (RuntimeException | Error e) {
                log.error(
                        "Storing {} messages failed for an unknown reason. Those that are not stored stay in Pub/Sub, which"
                                + " delivers them again. Please report this as a defect of the Pub/Sub channel",
                        batch.size(),
                        e);
            } finally {
                nackInOrder(pending(batch));
            }
        }
    }

    private List<OutstandingMessage> withoutSuccessorsOfNacked(List<OutstandingMessage> batch) {
        List<OutstandingMessage> storable = new ArrayList<>();
        for (OutstandingMessage received : batch) {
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
    private List<OutstandingMessage> nextBatch() {
        List<OutstandingMessage> batch = new ArrayList<>();
        try {
            OutstandingMessage next = incoming.poll(50, TimeUnit.MILLISECONDS);
            long bytes = 0;
            while (next != null) {
                batch.add(next);
                bytes += next.size();
                OutstandingMessage another = incoming.peek();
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
     * Stores a batch, and retries while the database or the schema service fails. Later messages wait meanwhile,
     * because they may have the same order key. If this method gives up, it nacks all outstanding messages and restarts
     * the subscriber.
     */
    private void storeWithRetries(List<OutstandingMessage> batch) {
        try (DatabaseWaits.Wait wait = databaseWaits.begin(() -> stopping)) {
            boolean finished = false;
            while (!finished) {
                finished = storeOrWait(pending(batch), wait);
            }
        }
    }

    /** Returns the messages of a batch that are not acked, nacked or held for a later batch. */
    private List<OutstandingMessage> pending(List<OutstandingMessage> batch) {
        return batch.stream()
                .filter(received -> !received.answered().get() && !refusals.holds(received))
                .toList();
    }

    /**
     * Stores the messages, or sleeps after a failure. Returns false if they need another attempt. Otherwise the caller
     * nacks those that were not stored.
     */
    private boolean storeOrWait(List<OutstandingMessage> messages, DatabaseWaits.Wait wait) {
        RegisteredChannel current = context.channels().find(channel).orElse(null);
        refusals.beginBatch();
        boolean givesUp;
        try {
            if (current != null && !messages.isEmpty()) {
                storeWithinMemory(current, messages);
            }
            return true;
        } catch (SchemaUnavailableException e) {
            wait.retryWithoutTimeout();
            givesUp = stopping;
        } catch (RuntimeException | OutOfMemoryError e) {
            givesUp = stopping || !wait.retryAfter(e);
        }
        if (givesUp) {
            giveUp(messages);
        }
        return givesUp;
    }

    private void giveUp(List<OutstandingMessage> messages) {
        log.warn(
                "Channel {} can't store messages now; {} outstanding messages are nacked, Pub/Sub keeps them",
                channel,
                pending(messages).size() + incoming.size());
        nacking = true;
        restartSubscriber();
        nackUnanswered(messages);
        nackAll();
    }

    private void storeWithinMemory(RegisteredChannel current, List<OutstandingMessage> messages) {
        long bytes = messages.stream().mapToLong(OutstandingMessage::size).sum();
        // Bodies are decompressed one at a time, so only the largest decompressed size counts.
        long inflated = messages.stream()
                .mapToLong(received -> current.inflatedSize(received.message().getData()))
                .max()
                .orElse(0);
        Duration took =
                context.capacity().storing().withRoomFor(channel, bytes + inflated, () -> store(current, messages));
        context.events().measure(m -> m.stored(channel, took));
    }

    /** Converts messages to rows, then stores and acks them in order. Returns how long that took. */
    private Duration store(RegisteredChannel current, List<OutstandingMessage> messages) {
        long start = System.nanoTime();
        storeOrSplit(current, read(current, messages), /* finalTry= */ false);
        return Duration.ofNanos(System.nanoTime() - start);
    }

    /**
     * Stores the messages in one transaction. If that fails, halves the batch recursively until the bad message is
     * isolated.
     *
     * @param finalTry whether a single message is nacked if it cannot be stored now
     * @throws RuntimeException if the database is unavailable, so that no message can be stored
     */
    private void storeOrSplit(RegisteredChannel current, List<Item> all, boolean finalTry) {
        List<Item> items = all.stream().filter(refusals::admits).toList();
        if (items.isEmpty()) {
            return; // every message is held for a retry, or is nacked at the end of the batch
        }
        try {
            commitAndAck(current, items);
        } catch (RuntimeException | Error e) {
            boolean inHook = HookFailedException.isCauseOf(e);
            long bytes =
                    items.stream().mapToLong(item -> item.received().size()).sum();
            if (context.probe().isOutage(e, inHook, bytes)) {
                throw e;
            } else if (items.size() > 1) {
                int half = items.size() / 2;
                storeOrSplit(current, items.subList(0, half), /* finalTry= */ false);
                storeOrSplit(current, items.subList(half, items.size()), /* finalTry= */ false);
            } else if (inHook) {
                refusals.failed(items.get(0), e);
            } else if (finalTry) {
                nackUnstorable(items.get(0).received(), e);
            } else {
                storeOrSplit(current, List.of(forFinalTry(current, items.get(0), e)), /* finalTry= */ true);
            }
        }
    }

    /**
     * Returns the form in which a message is stored on its last try: as raw bytes, without the keys from its body. If
     * the previous try failed on a broken connection, the message is tried unchanged.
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
     * Nacks a message that the inbox cannot store; later messages with the same order key are still stored. Pub/Sub may
     * redeliver the nacked message in a tight loop, so such messages share one log line a minute.
     */
    private void nackUnstorable(OutstandingMessage received, Throwable failure) {
        nackUnanswered(List.of(received));
        if (unstorable.size() < MAX_LOGGED_IDS) {
            unstorable.put(received.message().getMessageId(), received.size());
        }
        if (unstorableLogLimit.allows(channel)) {
            log.error(
                    "The inbox can't take messages of channel {}; they stay in Pub/Sub, which delivers them again after its"
                            + " retry policy's back-off. Later messages are delivered before them. Ids and bytes: {}. {}{}",
                    channel,
                    unstorable,
                    DatabaseAdvice.of(failure).map(advice -> advice + ". ").orElse(""),
                    DatabaseFailures.summary(failure));
            unstorable.clear();
        }
    }

    private void commitAndAck(RegisteredChannel current, List<Item> items) {
        List<KeyedMessage> rows = items.stream()
                .map(item -> new KeyedMessage(item.row(), item.received().keys().matchKeys()))
                .toList();
        Deduplicated result =
                LostRaces.retry(() -> context.store().storeKeyed(channel, rows, KeyReader.keyPolicy(current)));
        ack(items.stream().map(Item::received).toList(), result);
        relay.accept(result.fresh().stream().map(NewMessage::lane).distinct().toList());
        committed(result);
    }
}
