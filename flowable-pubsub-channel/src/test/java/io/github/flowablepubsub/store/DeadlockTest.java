package io.github.flowablepubsub.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.github.flowablepubsub.inbox.ChannelId;
import io.github.flowablepubsub.inbox.FailureKind;
import io.github.flowablepubsub.inbox.NewMessage;
import io.github.flowablepubsub.lab.Lab;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.lab.Node;
import io.github.flowablepubsub.operations.retention.Retention;
import io.github.flowablepubsub.operations.retention.RetentionTest;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Tests that no database deadlock causes a nack, an extra delivery attempt or a parked message. Three workloads run at
 * once. Two nodes store and deliver messages that Pub/Sub redelivers. Two writer threads store the same batches in
 * opposite order. Retention clears inbox rows and deletes lock rows from {@code FLW_PUBSUB_LANE}. For half of the
 * batched messages, the two writers use different message ids but the same deduplication key.
 */
@Tag("one-transaction")
@Tag("extended")
class DeadlockTest {

    private static final int ORDERS = 100;
    private static final int BATCHES = 20;
    private static final int BATCH = 50;
    private static final ChannelId CHANNEL = new ChannelId("load", "");

    private final AtomicInteger collisions = new AtomicInteger();

    @ParameterizedTest
    @EnumSource(names = {"POSTGRES", "MARIADB"})
    void noDeadlockCausesANackARetryOrParking(TestDatabase kind) throws Exception {
        AtomicBoolean stop = new AtomicBoolean();
        ExecutorService threads = Executors.newFixedThreadPool(4);
        try (Lab lab = Lab.start(kind);
                Node second = lab.anotherNode()) {
            // Backdate the lanes' lock rows, so that retention may delete each lock row as soon as its lane is idle.
            lab.inbox.sql("alter table FLW_PUBSUB_LANE alter column CREATED_AT_ set default '2020-01-01 00:00:00'");
            lab.channel("load", "{}").node.deployProcess(Models.PROCESS);
            IntStream.range(0, ORDERS).forEach(i -> lab.startOrder("order-fulfilment", "o" + i));
            List<List<NewMessage>> batches =
                    IntStream.range(0, BATCHES).mapToObj(DeadlockTest::batch).toList();
            List<Future<?>> work = new ArrayList<>();
            work.add(threads.submit(() -> store(lab.node, batches, false)));
            work.add(threads.submit(() -> store(second, batches, true)));
            List<Future<Integer>> cleaning =
                    List.of(threads.submit(() -> cleanUp(lab.node, stop)), threads.submit(() -> cleanUp(second, stop)));
            publish(lab);
            for (Future<?> writer : work) {
                writer.get(120, TimeUnit.SECONDS);
            }
            await().atMost(Duration.ofSeconds(90))
                    .until(() ->
                            lab.inbox.rows("STATE_ = 'OPEN'").isEmpty() && lab.tasksOf("order-fulfilment") == ORDERS);
            lab.server.awaitEmpty("load-sub", Duration.ofSeconds(60));
            stop.set(true);
            for (Future<Integer> cleaner : cleaning) {
                assertThat(cleaner.get(20, TimeUnit.SECONDS)).as("rows cleared").isPositive();
            }
            System.out.println("Deadlocks on " + kind + ": " + collisions + " collisions of writers, all tried again");

            assertThat(lab.server.stats("load-sub").nacks()).isZero();
            assertThat(lab.inbox.rows("STATE_ = 'DONE'")).hasSize(ORDERS);
            assertThat(lab.inbox.rows("STATE_ = 'WAITING'")).hasSize(BATCHES * BATCH);
            assertThat(lab.inbox.rows("STATE_ not in ('DONE', 'WAITING')")).isEmpty();
            assertThat(lab.inbox.rows("ATTEMPTS_ <> 1 and REASON_ <> 'HELD_BACK'"))
                    .isEmpty();
            assertThat(lab.inbox.rows("REASON_ = 'INFRASTRUCTURE_FAILED'")).isEmpty();
        } finally {
            stop.set(true);
            threads.shutdownNow();
        }
    }

    /** Returns a batch with several messages for each of ten orders. No instance waits for them. */
    private static List<NewMessage> batch(int number) {
        return IntStream.range(0, BATCH)
                .mapToObj(i -> {
                    String order = "b" + number + "-" + i % 10;
                    byte[] body = Models.completion(order, i).getBytes(StandardCharsets.UTF_8);
                    NewMessage message = InboxFixture.message(
                            CHANNEL,
                            "direct-" + number + "-" + i,
                            order,
                            "orderCompleted",
                            InboxFixture.NOON.plusSeconds(i),
                            body);
                    return i % 2 == 0 ? message : InboxFixture.keyed(message, "key-" + number + "-" + i);
                })
                .toList();
    }

    /**
     * Returns a copy with a new message id, as if the publisher had sent the message again. A message without a
     * deduplication key is returned unchanged.
     */
    private static NewMessage publishedAgain(NewMessage message) {
        return message.dedupKey() == null
                ? message
                : InboxFixture.keyed(
                        InboxFixture.message(
                                CHANNEL,
                                "again-" + message.messageId(),
                                message.orderKey(),
                                message.eventKey(),
                                message.publishedAt(),
                                message.content().body()),
                        message.dedupKey());
    }

    private void store(Node node, List<List<NewMessage>> batches, boolean backwards) {
        MessageStore store = new MessageStore(
                RetentionTest.transactions(node),
                channel -> List.of(),
                List.of(),
                MessageStore.PUBLISH_RETRY_TOLERANCE);
        for (List<NewMessage> batch : batches) {
            List<NewMessage> messages = new ArrayList<>(batch);
            if (backwards) {
                Collections.reverse(messages);
                messages.replaceAll(DeadlockTest::publishedAgain);
            }
            storeAsTheSubscriberDoes(store, messages);
            store.countDuplicates(
                    CHANNEL, messages.stream().map(NewMessage::messageId).toList());
        }
    }

    private void storeAsTheSubscriberDoes(MessageStore store, List<NewMessage> messages) {
        for (int tries = 1; ; tries++) {
            try {
                store.store(CHANNEL, messages, InboxFixture.keyPolicy(Duration.ZERO));
                return;
            } catch (RuntimeException e) {
                collisions.incrementAndGet();
                if (tries >= 3
                        || !(DatabaseFailures.isDuplicateKey(e) || DatabaseFailures.kind(e) == FailureKind.RACE)) {
                    throw e;
                }
            }
        }
    }

    /** Publishes the messages in random order, and has them redelivered repeatedly. */
    private static void publish(Lab lab) {
        List<Integer> orders =
                new ArrayList<>(IntStream.range(0, ORDERS).boxed().toList());
        Collections.shuffle(orders, new Random(1));
        for (int i = 0; i < ORDERS; i++) {
            lab.publish("load", Models.completion("o" + orders.get(i), i));
            if (i % 40 == 39) {
                lab.server.redeliver("load-sub");
            }
        }
    }

    private static int cleanUp(Node node, AtomicBoolean stop) {
        Retention retention = new Retention(RetentionTest.transactions(node), List.of());
        int cleared = 0;
        String after = "";
        while (!stop.get()) {
            cleared += retention.step(CHANNEL, Duration.ZERO, Duration.ofDays(7));
            after = retention.tidyLanes(CHANNEL, after);
        }
        return cleared;
    }
}
