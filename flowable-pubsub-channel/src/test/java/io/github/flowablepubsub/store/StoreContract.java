package io.github.flowablepubsub.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import io.github.flowablepubsub.inbox.ChannelId;
import io.github.flowablepubsub.inbox.FailureKind;
import io.github.flowablepubsub.inbox.InboxContent;
import io.github.flowablepubsub.inbox.Lane;
import io.github.flowablepubsub.inbox.NewMessage;
import io.github.flowablepubsub.lab.InboxTable;
import io.github.flowablepubsub.store.MessageStore.Deduplicated;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/**
 * Tests that a message gets exactly one inbox row, whichever node stores it and however often. The guarantee "one
 * transaction" relies on that single row.
 */
interface StoreContract {

    InboxFixture fixture();

    @Test
    default void aRedeliveryGetsNoSecondRow() {
        ChannelId channel = fixture().newChannel();
        NewMessage one = InboxFixture.message(channel, "1", "key");
        NewMessage two = InboxFixture.message(channel, "2", "key");
        Deduplicated first = fixture().store(channel, List.of(one, two, one));
        assertThat(first.fresh()).containsExactly(one, two);
        assertThat(first.duplicateIds()).containsExactly("1");
        Deduplicated again = fixture().store(channel, List.of(two, one));
        assertThat(again.fresh()).isEmpty();
        assertThat(again.duplicateIds()).containsExactly("2", "1");
        assertThat(rows(channel)).hasSize(2);
        ChannelId other = fixture().newChannel();
        assertThat(fixture()
                        .store(other, List.of(InboxFixture.message(other, "1", "key")))
                        .fresh())
                .as("another channel's")
                .hasSize(1);
    }

    @Test
    default void aMessageWithTheSameIdButAnotherPublishTimeAndBodyGetsItsOwnRow() {
        ChannelId channel = fixture().newChannel();
        NewMessage one = InboxFixture.message(channel, "1", "key");
        NewMessage other = InboxFixture.message(
                channel,
                "1",
                "key",
                "event",
                InboxFixture.NOON.plusNanos(1000),
                "other".getBytes(StandardCharsets.UTF_8));
        fixture().store(channel, List.of(one, other));
        fixture().store(channel, List.of(other, one));
        assertThat(rows(channel)).extracting(InboxTable.Row::payload).containsExactlyInAnyOrder("body of 1", "other");
    }

    @Test
    default void twoWritersOfTheSameMessagesStoreThemOnce() throws Exception {
        ChannelId channel = fixture().newChannel();
        List<NewMessage> messages = IntStream.range(0, 50)
                .mapToObj(i -> InboxFixture.message(channel, "m" + i, "key" + i % 7))
                .toList();
        CyclicBarrier together = new CyclicBarrier(2);
        Callable<Integer> writer = () -> {
            together.await(1, TimeUnit.MINUTES);
            return storeUntilDone(channel, messages);
        };
        Future<Integer> one = fixture().elsewhere(writer);
        Future<Integer> two = fixture().elsewhere(writer);
        assertThat(one.get(60, TimeUnit.SECONDS) + two.get(60, TimeUnit.SECONDS))
                .as("new ones")
                .isEqualTo(50);
        assertThat(rows(channel)).hasSize(50);
    }

    /**
     * Stores the messages, and returns how many were new. Like the consumer, retries after a collision with another
     * writer, but rethrows a real error.
     */
    private int storeUntilDone(ChannelId channel, List<NewMessage> messages) {
        while (true) {
            try {
                return fixture().store(channel, messages).fresh().size();
            } catch (RuntimeException e) {
                if (!DatabaseFailures.isDuplicateKey(e) && DatabaseFailures.kind(e) == FailureKind.PROCESS) {
                    throw e;
                }
            }
        }
    }

    @Test
    default void oneRejectedMessageRollsBackItsWholeBatch() {
        ChannelId channel = fixture().newChannel();
        NewMessage good = InboxFixture.message(channel, "1", "key");
        NewMessage tooLong = InboxFixture.message(channel, "2", "k".repeat(256));
        assertThat(catchThrowable(() -> fixture().store(channel, List.of(good, tooLong))))
                .isInstanceOf(RuntimeException.class);
        assertThat(rows(channel)).isEmpty();
        assertThat(fixture().database.count("FLW_PUBSUB_LANE", "CHANNEL_KEY_ = '" + channel.key() + "'"))
                .isZero();
    }

    @Test
    default void countingRedeliveriesSkipsALockedRowInsteadOfWaitingForIt() throws Exception {
        ChannelId channel = fixture().newChannel();
        fixture()
                .store(
                        channel,
                        List.of(
                                InboxFixture.message(channel, "1", "key"),
                                InboxFixture.message(channel, "2", "other")));
        CountDownLatch locked = new CountDownLatch(1);
        CountDownLatch release = new CountDownLatch(1);
        long inWork = fixture().head(channel, "key").id();
        Future<Integer> work = fixture().callElsewhere(session -> {
            int changed = InboxFixture.change(session, inWork, 0, LaneContract.DONE);
            locked.countDown();
            await(release);
            return changed;
        });
        await(locked);
        assertThat(fixture().store.countDuplicates(channel, List.of("1", "2", "3")))
                .containsExactly("1");
        release.countDown();
        assertThat(work.get(20, TimeUnit.SECONDS)).isEqualTo(1);
        assertThat(rows(channel)).extracting(InboxTable.Row::duplicates).containsExactly(0, 1);
        fixture().store.countDuplicates(channel, List.of("1"));
        assertThat(rows(channel)).extracting(InboxTable.Row::duplicates).containsExactly(1, 1);
    }

    /** Storing must not wait for the row lock or the lane lock of a running delivery. */
    @Test
    default void storingDoesNotWaitForALockedOrderKey() throws Exception {
        ChannelId channel = fixture().newChannel();
        NewMessage first = InboxFixture.message(channel, "1", "key");
        fixture().store(channel, List.of(first));
        CountDownLatch locked = new CountDownLatch(1);
        CountDownLatch release = new CountDownLatch(1);
        Future<List<String>> work = fixture().callElsewhere(session -> {
            List<String> lane = session.inbox().lockLane(new Lane(channel, "key"));
            locked.countDown();
            await(release);
            return lane;
        });
        await(locked);
        try {
            Deduplicated stored = fixture()
                    .elsewhere(
                            () -> fixture().store(channel, List.of(first, InboxFixture.message(channel, "2", "key"))))
                    .get(1, TimeUnit.MINUTES);
            assertThat(stored.fresh()).hasSize(1);
        } finally {
            release.countDown();
        }
        assertThat(work.get(20, TimeUnit.SECONDS)).containsExactly("key");
    }

    private List<InboxTable.Row> rows(ChannelId channel) {
        return new ArrayList<>(fixture().inbox.rows("CHANNEL_KEY_ = '" + channel.key() + "'"));
    }

    /** Waits inside a transaction for a signal from another thread. */
    static void await(CountDownLatch latch) {
        try {
            if (!latch.await(3, TimeUnit.MINUTES)) {
                throw new IllegalStateException("No sign of the other thread");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** When Google retries a publish internally, the copies share a message id but may differ in their publish time. */
    @Test
    default void theSameMessageIdAndContentWithASlightlyDifferentPublishTimeIsADuplicate() {
        ChannelId channel = fixture().newChannel();
        fixture().store(channel, List.of(published(channel, "a", 0), published(channel, "a", 35)));
        fixture().store(channel, List.of(published(channel, "a", -35)));
        assertThat(rows(channel)).hasSize(1);

        fixture().store(channel, List.of(published(channel, "other topic", 10), published(channel, "other topic", 20)));
        fixture().store(channel, List.of(published(channel, "other topic", 45)));
        assertThat(rows(channel)).extracting(InboxTable.Row::payload).containsExactly("a", "other topic");
    }

    @Test
    default void aDifferentMessageThatReusesAMessageIdIsStored() {
        ChannelId channel = fixture().newChannel();
        NewMessage first = published(channel, "", 0);
        NewMessage otherAttributes = new NewMessage(
                channel,
                "",
                "1",
                "event",
                "key",
                "key",
                InboxContent.of(new byte[0], Map.of("n", "2")),
                first.bodyHash(),
                null,
                first.publishedAt().plusNanos(1000),
                null,
                null,
                null);
        List<NewMessage> all =
                List.of(first, otherAttributes, published(channel, "other body", 5), published(channel, "", 120_000));
        all.forEach(message -> fixture().store(channel, List.of(message)));
        fixture().store(channel, all);
        assertThat(rows(channel)).hasSize(4);
    }

    private static NewMessage published(ChannelId channel, String body, int millis) {
        return InboxFixture.message(
                channel,
                "1",
                "key",
                "event",
                InboxFixture.NOON.plus(Duration.ofMillis(millis)),
                body.getBytes(StandardCharsets.UTF_8));
    }

    @Test
    default void everyCopyOfAMessageInOneBatchIncrementsItsDuplicateCount() {
        ChannelId channel = fixture().newChannel();
        fixture()
                .store(
                        channel,
                        List.of(InboxFixture.message(channel, "1", "key"), InboxFixture.message(channel, "2", "key")));
        fixture().store.countDuplicates(channel, List.of("1", "2", "1", "1"));
        assertThat(rows(channel)).extracting(InboxTable.Row::duplicates).containsExactly(3, 1);
    }
}
