package io.github.flowablepubsub.subscriber;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.util.concurrent.Uninterruptibles;
import io.github.flowablepubsub.inbox.ChannelId;
import io.github.flowablepubsub.inbox.StoreHook;
import io.github.flowablepubsub.lab.Lab;
import io.github.flowablepubsub.lab.ManyRows;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.lab.QueryLimits;
import io.github.flowablepubsub.operations.retention.RetentionTest;
import io.github.flowablepubsub.store.MessageStore;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.Semaphore;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** Tests that a consumer stores and counts more messages than fit in one batch. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("extended")
@Tag("safe-before-ack")
class StoreLimitsTest {

    private final Semaphore database = new Semaphore(1);
    private final List<Integer> batches = new CopyOnWriteArrayList<>();
    private final StoreHook hook = (messages, connection) -> {
        database.acquire();
        database.release();
        batches.add(messages.size());
    };
    private final Lab lab = Lab.start(TestDatabase.H2.create(), Map.of(), settings -> settings.setRelayEnabled(false)
            .setStoreHooks(List.of(hook)));

    @AfterAll
    void stop() {
        lab.close();
    }

    @Test
    void moreMessagesThanFitInABatchAreStoredInSeveral() {
        storeAtOnce("many", MessageStore.MAX_BATCH + 100, 0);

        assertThat(batches).allMatch(size -> size <= MessageStore.MAX_BATCH);
    }

    @Test
    void moreBytesThanFitInABatchAreStoredInSeveral() {
        storeAtOnce("large", 5, QueryLimits.of("subscriber.StoreThenAck.MAX_BATCH_BYTES") / 3);

        assertThat(batches).allMatch(size -> size <= 2);
    }

    @Test
    void duplicatesAreCountedOnMoreRowsThanFitInABatch() {
        int count = MessageStore.MAX_BATCH + 1;
        new ManyRows(lab.database).messages("copied", count, "MESSAGE_ID_ = 'm' || X");
        MessageStore store =
                new MessageStore(RetentionTest.transactions(lab.node), channel -> List.of(), List.of(), Duration.ZERO);
        ScheduledExecutorService scheduler = Executors.newSingleThreadScheduledExecutor();

        new DuplicateCounter(new ChannelId("copied", ""), store, scheduler)
                .count(IntStream.rangeClosed(1, count).mapToObj(i -> "m" + i).toList());
        scheduler.shutdownNow();

        assertThat(lab.database.count("FLW_PUBSUB_INBOX", "CHANNEL_KEY_ = 'copied' and DUPLICATES_ = 1"))
                .isEqualTo(count);
    }

    /** Lets the messages queue up in the consumer behind one that is being stored, and waits until all are acked. */
    private void storeAtOnce(String channel, int count, int padding) {
        batches.clear();
        lab.channel(channel, "{}");
        database.acquireUninterruptibly();
        try {
            lab.publish(channel, Models.completion("first", 1));
            Lab.eventually("the first batch", database::hasQueuedThreads);
            IntStream.range(0, count)
                    .forEach(i -> lab.publish(channel, Models.completion("k" + i, 1) + " ".repeat(padding)));
            Lab.eventually("all sent", () -> lab.server.stats(channel + "-sub").outstanding() == count + 1);
            // Nothing shows when the client has handed them over. If it is slower, the batches are only smaller.
            Uninterruptibles.sleepUninterruptibly(Duration.ofMillis(500));
        } finally {
            database.release();
        }
        lab.server.awaitEmpty(channel + "-sub", Duration.ofMinutes(1));
        assertThat(lab.database.count("FLW_PUBSUB_INBOX", "CHANNEL_KEY_ = '" + channel + "'"))
                .isEqualTo(count + 1);
        assertThat(lab.server.stats(channel + "-sub").nacks()).isZero();
    }
}
