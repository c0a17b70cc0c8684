package io.github.flowablepubsub.delivery.relay;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.github.flowablepubsub.delivery.InboxDelivery;
import io.github.flowablepubsub.inbox.ChannelId;
import io.github.flowablepubsub.inbox.Lane;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
class LaneQueueTest {

    private static final ChannelId CHANNEL = new ChannelId("c", "");
    private static final Lane A = new Lane(CHANNEL, "a");
    private static final Lane B = new Lane(CHANNEL, "b");

    private final LaneQueue queue = new LaneQueue(2, (channel, busy) -> true);

    /**
     * Used instead of the common ForkJoinPool, which may have only one thread. A call of {@code take()} could block
     * that thread.
     */
    private final ExecutorService threads = Executors.newCachedThreadPool();

    @AfterEach
    void stop() {
        threads.shutdownNow();
    }

    private CompletableFuture<Lane> takeLater() {
        return CompletableFuture.supplyAsync(
                () -> {
                    try {
                        return queue.take();
                    } catch (InterruptedException e) {
                        throw new IllegalStateException(e);
                    }
                },
                threads);
    }

    @Test
    void aLaneThatIsOfferedTwiceIsTakenOnlyOnce() throws InterruptedException {
        queue.offer(A);
        queue.offer(A);
        assertThat(queue.take()).isEqualTo(A);
        queue.release(A, null);
        queue.offer(B);
        assertThat(queue.take()).isEqualTo(B);
    }

    @Test
    void aLaneOfferedWithResumedPriorityWhileAWorkerHoldsItGoesAheadOfQueuedLanes() throws InterruptedException {
        queue.offer(A);
        queue.take();
        queue.offer(B);
        queue.offer(A, ReadyLanes.Priority.RESUMED);
        queue.release(A, null);
        assertThat(List.of(queue.take(), queue.take())).containsExactly(A, B);
    }

    @Test
    void theNextLaneIsTakenFromTheChannelWithTheFewestBusyWorkers() throws InterruptedException {
        Lane other = new Lane(new ChannelId("d", ""), "a");
        queue.offer(A);
        queue.offer(B);
        queue.offer(other);
        assertThat(List.of(queue.take(), queue.take(), queue.take())).containsExactly(A, other, B);

        // After this release, workers hold two lanes of the first channel, and no lane of the other channel.
        queue.release(other, Duration.ZERO);
        queue.offer(new Lane(CHANNEL, "c"));
        assertThat(queue.take()).isEqualTo(other);
    }

    @Test
    void aLaneOfferedWhileHeldIsQueuedOnRelease() throws InterruptedException {
        queue.offer(A);
        queue.take();
        queue.offer(A);
        CompletableFuture<Lane> next = takeLater();
        assertThat(next).isNotDone();
        queue.release(A, null);
        assertThat(next.orTimeout(1, TimeUnit.MINUTES).join()).isEqualTo(A);
    }

    @Test
    void awaitRefillReturnsOnceAShortQueueMakesProgress() throws InterruptedException {
        queue.offer(A);
        queue.offer(B);
        CompletableFuture<Thread> waiter = new CompletableFuture<>();
        CompletableFuture<Void> fewer = CompletableFuture.runAsync(
                () -> {
                    waiter.complete(Thread.currentThread());
                    try {
                        queue.awaitRefill(Set.of(CHANNEL), Duration.ofHours(1));
                    } catch (InterruptedException e) {
                        throw new IllegalStateException(e);
                    }
                },
                threads);
        await().until(() -> waiter.join().getState() == Thread.State.TIMED_WAITING);
        assertThat(fewer).isNotDone();
        queue.take();
        queue.visited(CHANNEL, InboxDelivery.Visit.PROGRESS);
        fewer.orTimeout(1, TimeUnit.MINUTES).join();
    }

    @Test
    void theShortestOfSeveralOfferedDelaysApplies() {
        queue.offerAfter(A, Duration.ofHours(1));
        queue.offerAfter(A, Duration.ofMillis(20));
        queue.offerAfter(A, Duration.ofHours(2));
        assertThat(takeLater().orTimeout(1, TimeUnit.MINUTES).join()).isEqualTo(A);
    }

    @Test
    void aLaneReleasedWithoutDelayGoesToTheEndOfTheQueue() throws InterruptedException {
        queue.offer(A);
        queue.offer(B);
        queue.take();
        queue.release(A, Duration.ZERO);
        assertThat(queue.take()).isEqualTo(B);
        assertThat(queue.take()).isEqualTo(A);
    }

    @Test
    void aLaneOfferedToAFullQueueIsNotQueued() throws InterruptedException {
        queue.offer(A);
        queue.offer(B);
        queue.offer(new Lane(CHANNEL, "c"));
        queue.take();
        queue.take();
        assertThat(takeLater()).isNotDone();
        assertThat(queue.running()).isEqualTo(2);
    }

    @Test
    void aClosedQueueIsEmptyAndAcceptsNothing() {
        queue.offer(A);
        queue.close();
        queue.offer(B);
        CompletableFuture<Lane> taken = takeLater();
        assertThat(queue.running()).isZero();
        assertThat(taken).isNotDone();
        queue.open();
        queue.offer(B);
        assertThat(taken.orTimeout(1, TimeUnit.MINUTES).join()).isEqualTo(B);
    }

    @Test
    void lanesOfNewMessagesGoFirstWithoutStarvingTheBacklog() throws InterruptedException {
        LaneQueue large = new LaneQueue(10, (channel, busy) -> true);
        large.offer(new Lane(CHANNEL, "e"), ReadyLanes.Priority.EXPIRY);
        large.offer(new Lane(CHANNEL, "1"), ReadyLanes.Priority.EXPIRY);
        large.offer(B, ReadyLanes.Priority.BACKLOG);
        Stream.of("1", "2", "3", "4").forEach(key -> large.offer(new Lane(CHANNEL, key)));
        StringBuilder order = new StringBuilder();
        while (large.ready(CHANNEL) > 0) {
            order.append(large.take().orderKey());
        }
        assertThat(order).hasToString("123b4e");
    }

    @Test
    void theNewestLanesMoveAheadWhenManyQueuedLanesHadNothingToDeliver() throws InterruptedException {
        LaneQueue large = new LaneQueue(2000, (channel, busy) -> true);
        IntStream.range(0, 1000).forEach(i -> large.offer(new Lane(CHANNEL, "stale" + i)));
        large.offer(A);
        IntStream.range(0, 30).forEach(i -> large.visited(CHANNEL, InboxDelivery.Visit.EMPTY));
        large.offer(B);
        List<Lane> first = new ArrayList<>();
        while (first.size() < 30) {
            first.add(large.take());
        }
        assertThat(first).contains(A, B);
    }
}
