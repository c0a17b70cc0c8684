package io.github.flowablepubsub.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.flowablepubsub.inbox.ChannelId;
import io.github.flowablepubsub.inbox.Keys;
import io.github.flowablepubsub.inbox.MessageState;
import io.github.flowablepubsub.inbox.NewMessage;
import io.github.flowablepubsub.lab.InboxTable;
import io.github.flowablepubsub.operations.retention.Retention;
import io.github.flowablepubsub.store.MessageStore.Deduplicated;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/**
 * Tests the deduplication of messages by their deduplication key. A copy of a stored message gets no inbox row,
 * whichever node receives it and in whatever order.
 */
interface DedupContract {

    Duration WINDOW = Duration.ofHours(1);

    InboxFixture fixture();

    private static NewMessage message(ChannelId channel, String id, String key, String body) {
        return message(channel, id, key, body, InboxFixture.NOON);
    }

    private static NewMessage message(ChannelId channel, String id, String key, String body, OffsetDateTime published) {
        return InboxFixture.keyed(
                InboxFixture.message(
                        channel, id, "order of " + id, "event", published, body.getBytes(StandardCharsets.UTF_8)),
                key);
    }

    private Deduplicated store(ChannelId channel, NewMessage... messages) {
        return fixture().store.store(channel, List.of(messages), InboxFixture.keyPolicy(WINDOW));
    }

    private List<InboxTable.Row> rows(ChannelId channel) {
        return fixture().inbox.rows("CHANNEL_KEY_ = '" + channel.key() + "'");
    }

    private List<String> keys(ChannelId channel) {
        return fixture()
                .database
                .strings("select DEDUP_KEY_ from FLW_PUBSUB_INBOX where CHANNEL_KEY_ = '" + channel.key()
                        + "' and DEDUP_KEY_ is not null order by ID_");
    }

    private long held(ChannelId channel) {
        return fixture().database.count("FLW_PUBSUB_DEDUP", "CHANNEL_KEY_ = '" + channel.key() + "'");
    }

    @Test
    default void aSecondMessageWithTheSameDeduplicationKeyAndBodyIsCountedAsADuplicateAndNotStored() {
        ChannelId channel = fixture().newChannel();
        Deduplicated first = store(channel, message(channel, "1", "k", "b"), message(channel, "2", "k", "b"));
        assertThat(first.fresh()).extracting(NewMessage::messageId).containsExactly("1");
        assertThat(first.duplicateIds()).as("what it repeats").containsExactly("1");
        Deduplicated again = store(channel, message(channel, "3", "k", "b"), message(channel, "1", "k", "b"));
        assertThat(again.fresh()).isEmpty();
        assertThat(again.duplicateIds()).containsExactly("1", "1");
        fixture().store.countDuplicates(channel, again.duplicateIds());
        assertThat(rows(channel)).singleElement().satisfies(row -> {
            assertThat(row.state()).isEqualTo("OPEN");
            assertThat(row.duplicates()).isEqualTo(2);
        });
        assertThat(keys(channel)).containsExactly("k");
        ChannelId other = fixture().newChannel();
        assertThat(store(other, message(other, "1", "k", "b")).fresh())
                .as("another channel's")
                .hasSize(1);
    }

    @Test
    default void aMessageIsADuplicateIfAnEarlierChannelOfTheSameSubscriptionStoredIt() {
        ChannelId old = fixture().newChannel();
        ChannelId channel = fixture().newChannel();
        store(old, message(old, "1", "k", "b"));
        MessageStore store = new MessageStore(
                fixture().transactions, any -> List.of(old), List.of(), MessageStore.PUBLISH_RETRY_TOLERANCE);
        Deduplicated again = store.store(
                channel,
                List.of(message(channel, "2", "k", "b"), message(channel, "3", "new", "b")),
                InboxFixture.keyPolicy(WINDOW));
        assertThat(again.duplicateIds()).containsExactly("1");
        assertThat(rows(channel)).extracting(InboxTable.Row::messageId).containsExactly("3");
    }

    /** Neither a redelivery nor a republished copy of the conflicting message adds a second parked row. */
    @Test
    default void aMessageWithAUsedDeduplicationKeyAndAnotherBodyIsParkedOnce_andItsErrorNamesTheOriginal() {
        ChannelId channel = fixture().newChannel();
        store(channel, message(channel, "1", "k", "b"));
        long first = rows(channel).get(0).id();
        NewMessage conflict = message(channel, "2", "k", "c");
        Deduplicated stored = store(channel, message(channel, "9", "z", "b"), conflict);
        assertThat(stored.fresh()).extracting(NewMessage::messageId).containsExactly("9", "2");
        assertThat(stored.duplicateIds()).isEmpty();
        Deduplicated redelivered = store(channel, conflict, message(channel, "3", "k", "c"), conflict);
        assertThat(redelivered.fresh()).isEmpty();
        assertThat(redelivered.duplicateIds()).containsExactly("2", "2", "2");
        store(channel, message(channel, "4", "k", "d"), message(channel, "5", "k", "d"));
        assertThat(rows(channel)).extracting(InboxTable.Row::messageId).containsExactly("1", "9", "2", "4");
        assertThat(rows(channel).get(1).state()).as("its neighbour").isEqualTo("OPEN");
        assertThat(rows(channel).subList(2, 4)).allSatisfy(row -> {
            assertThat(row.state()).isEqualTo("PARKED");
            assertThat(row.reason()).isEqualTo("DUPLICATE_CONFLICT");
            assertThat(row.error())
                    .isEqualTo("Same deduplication key as row " + first + ", but another body. Message "
                            + row.messageId() + " conflicts with message 1");
        });
    }

    /** The copy must not be stored, because an operator may already have delivered the conflicting message. */
    @Test
    default void aCopyOfAConflictingMessageStaysADuplicateAfterTheDeduplicationKeyIsReleased() {
        ChannelId channel = fixture().newChannel();
        store(channel, message(channel, "1", "k", "b"));
        store(channel, message(channel, "2", "k", "c"));
        finish(channel, "1", "DONE", 2);
        assertThat(store(channel, message(channel, "3", "k", "c")).duplicateIds())
                .containsExactly("2");
        assertThat(store(channel, message(channel, "4", "k", "d")).fresh()).hasSize(1);
    }

    @Test
    default void ofTwoMessagesInABatchWithOneDeduplicationKeyAndDifferentBodiesTheSecondIsParked() {
        ChannelId channel = fixture().newChannel();
        store(channel, message(channel, "1", "k", "b"), message(channel, "2", "k", "c"));
        assertThat(rows(channel)).extracting(InboxTable.Row::state).containsExactly("OPEN", "PARKED");
        assertThat(rows(channel).get(1).error())
                .startsWith("Same deduplication key as an earlier message, but another body.")
                .endsWith("conflicts with message 1");
    }

    @Test
    default void deduplicationKeysThatDifferOnlyInCaseAccentOrAfterALongPrefixStayDistinct() {
        ChannelId channel = fixture().newChannel();
        String longKey = Keys.column("k".repeat(1000) + "1");
        String another = Keys.column("k".repeat(1000) + "2");
        NewMessage[] messages = {
            message(channel, "1", "a", "b"),
            message(channel, "2", "A", "b"),
            message(channel, "3", "ä", "b"),
            message(channel, "4", longKey, "b"),
            message(channel, "5", another, "b")
        };
        assertThat(store(channel, messages).fresh()).hasSize(5);
        store(channel, message(channel, "6", longKey, "c"));
        assertThat(store(channel, message(channel, "7", longKey, "c")).duplicateIds())
                .containsExactly("6");
        assertThat(keys(channel)).hasSize(6).doesNotHaveDuplicates().allMatch(key -> key.length() <= Keys.MAX_LENGTH);
    }

    @Test
    default void aMessageWithoutADeduplicationKeyAddsNoRowToTheDeduplicationTable() {
        ChannelId channel = fixture().newChannel();
        NewMessage without = InboxFixture.message(channel, "1", "key");
        assertThat(store(channel, without, message(channel, "2", "k", "b"), InboxFixture.message(channel, "3", "key"))
                        .fresh())
                .hasSize(3);
        assertThat(held(channel)).isEqualTo(1);
    }

    /**
     * The deduplication window ends by the database's clock, even if retention has not run. A message that is neither
     * delivered nor discarded keeps its deduplication key beyond the window.
     */
    @Test
    default void aKeyCanBeReusedAfterTheDeduplicationWindow() {
        ChannelId channel = fixture().newChannel();
        store(channel, message(channel, "1", "old", "b"), message(channel, "2", "young", "b"));
        store(channel, message(channel, "3", "parked", "b"), message(channel, "4", "gone", "b"));
        finish(channel, "1", "DONE", 2);
        finish(channel, "2", "DONE", 0);
        finish(channel, "3", "PARKED", 2);
        // Simulates an operator who deletes a row by SQL.
        fixture()
                .inbox
                .sql("delete from FLW_PUBSUB_INBOX where CHANNEL_KEY_ = '" + channel.key() + "' and MESSAGE_ID_ = '4'");
        assertThat(store(channel, message(channel, "5", "old", "b")).duplicateIds())
                .as("a replayed duplicate, published while the key was held")
                .containsExactly("1");
        OffsetDateTime now = OffsetDateTime.now(ZoneOffset.UTC).withNano(0);
        Deduplicated stored = store(
                channel,
                message(channel, "11", "old", "other", now),
                message(channel, "12", "young", "b", now),
                message(channel, "13", "parked", "b", now),
                message(channel, "14", "gone", "other", now),
                message(channel, "15", "old", "other", now));
        assertThat(stored.fresh()).extracting(NewMessage::messageId).containsExactly("11", "14");
        assertThat(stored.duplicateIds()).containsExactly("2", "3", "11");
        assertThat(held(channel)).isEqualTo(4);
    }

    /**
     * A filter discards a message deliberately, so a resent copy stays a duplicate. An operator may have erred, so the
     * copy is parked. An expired message only lacked a receiver, so a resent copy is accepted.
     */
    @Test
    default void aMessageDiscardedForLackOfAReceiverReleasesItsDeduplicationKey() {
        ChannelId channel = fixture().newChannel();
        store(channel, message(channel, "1", "unheard", "b"), message(channel, "2", "unknown", "b"));
        store(channel, message(channel, "3", "filtered", "b"), message(channel, "4", "by hand", "b"));
        discard(channel, "1", "NO_MATCH", "null");
        discard(channel, "2", "NO_EVENT_DEFINITION", "null");
        discard(channel, "3", "FILTERED", "null");
        discard(channel, "4", "NO_MATCH", "'erika'");
        Deduplicated stored = store(
                channel,
                message(channel, "11", "unheard", "b"),
                message(channel, "12", "unknown", "b"),
                message(channel, "13", "filtered", "b"),
                message(channel, "14", "by hand", "b"));
        assertThat(stored.fresh()).extracting(NewMessage::messageId).containsExactly("11", "12", "14");
        assertThat(stored.fresh())
                .extracting(NewMessage::state)
                .containsExactly(MessageState.OPEN, MessageState.OPEN, MessageState.PARKED);
        assertThat(stored.duplicateIds()).containsExactly("3");
    }

    /** A Pub/Sub seek replays messages with their original ids and publish times. */
    @Test
    default void aReplayIsAcceptedIfItsMessageWasDiscardedForLackOfAReceiver() {
        ChannelId channel = fixture().newChannel();
        NewMessage[] messages = {
            message(channel, "1", "unheard", "b"),
            InboxFixture.message(channel, "2", "without key"),
            message(channel, "3", "filtered", "b"),
            message(channel, "4", "by hand", "b")
        };
        store(channel, messages);
        discard(channel, "3", "FILTERED", "null");
        discard(channel, "4", "NO_MATCH", "'erika'");

        for (int seek = 0; seek < 2; seek++) {
            discard(channel, "1", "NO_MATCH", "null");
            discard(channel, "2", "NO_EVENT_DEFINITION", "null");
            Deduplicated replayed = store(channel, messages);
            assertThat(replayed.fresh()).extracting(NewMessage::messageId).containsExactly("1", "2");
            assertThat(replayed.duplicateIds()).containsExactly("3", "4");
            assertThat(store(channel, messages).fresh())
                    .as("their new rows are open")
                    .isEmpty();
        }

        assertThat(rows(channel)).as("the discarded rows stay").hasSize(8);
        assertThat(store(channel, message(channel, "5", "unheard", "b")).duplicateIds())
                .containsExactly("1");
    }

    @Test
    default void anEditFreesTheOldDeduplicationKey_andRetentionFreesTheMessagesRemainingKeys() {
        ChannelId channel = fixture().newChannel();
        store(channel, message(channel, "1", "4712", "typo"));
        long row = rows(channel).get(0).id();
        fixture().call(session -> new MessageUpdates(any -> List.of())
                .edit(
                        session,
                        Objects.requireNonNull(session.operators().message(row)),
                        new KeyedMessage(message(channel, "1", "4711", "corrected"), List.of()),
                        new MessageStore.KeyPolicy(WINDOW, false, any -> false)));

        Deduplicated stored =
                store(channel, message(channel, "2", "4712", "typo"), message(channel, "3", "4712", "real"));

        assertThat(stored.duplicateIds()).containsExactly("1");
        assertThat(stored.fresh()).extracting(NewMessage::state).containsExactly(MessageState.OPEN);
        finish(channel, "1", "DONE", 2);
        new Retention(fixture().transactions, List.of()).step(channel, WINDOW, WINDOW);
        assertThat(held(channel)).as("the real message's").isEqualTo(1);
    }

    private void discard(ChannelId channel, String id, String reason, String by) {
        finish(channel, id, "DISCARDED", 0);
        fixture()
                .inbox
                .sql("update FLW_PUBSUB_INBOX set REASON_ = '" + reason + "', FINISHED_BY_ = " + by
                        + " where CHANNEL_KEY_ = '" + channel.key() + "' and MESSAGE_ID_ = '" + id + "'");
    }

    /**
     * Message 3 has reused the deduplication key of message 2, so deleting the row of message 2 must not release that
     * key.
     */
    @Test
    default void retentionReleasesTheDeduplicationKeyOfADeletedRowUnlessANewerMessageReusedTheKey() {
        ChannelId channel = fixture().newChannel();
        store(channel, message(channel, "1", "a", "b"), message(channel, "2", "b", "b"));
        finish(channel, "1", "DONE", 2);
        finish(channel, "2", "DONE", 2);
        store(channel, message(channel, "3", "b", "c"));
        new Retention(fixture().transactions, List.of()).step(channel, Duration.ofHours(1), Duration.ofHours(1));
        assertThat(rows(channel)).extracting(InboxTable.Row::messageId).containsExactly("3");
        assertThat(fixture()
                        .database
                        .strings("select MESSAGE_ID_ from FLW_PUBSUB_DEDUP where CHANNEL_KEY_ = '" + channel.key()
                                + "'"))
                .containsExactly("3");
    }

    private void finish(ChannelId channel, String id, String state, int hoursAgo) {
        fixture()
                .inbox
                .sql("update FLW_PUBSUB_INBOX set STATE_ = '" + state
                        + "', FINISHED_AT_ = CURRENT_TIMESTAMP - interval '" + hoursAgo
                        + "' hour where CHANNEL_KEY_ = '"
                        + channel.key() + "' and MESSAGE_ID_ = '" + id + "'");
    }

    /** Two nodes store the same events under different message ids, in opposite order. */
    @Test
    default void twoConcurrentWritersStoreOnlyOneMessagePerDeduplicationKey() throws Exception {
        ChannelId channel = fixture().newChannel();
        for (int round = 0; round < 5; round++) {
            int first = 50 * round;
            CyclicBarrier together = new CyclicBarrier(2);
            Future<Integer> one = fixture().elsewhere(writer(channel, together, "a", first, false));
            Future<Integer> two = fixture().elsewhere(writer(channel, together, "b", first, true));
            assertThat(one.get(60, TimeUnit.SECONDS) + two.get(60, TimeUnit.SECONDS))
                    .as("new ones")
                    .isEqualTo(50);
        }
        assertThat(keys(channel)).hasSize(250).doesNotHaveDuplicates();
        assertThat(rows(channel)).allMatch(row -> row.state().equals("OPEN"));
    }

    private Callable<Integer> writer(
            ChannelId channel, CyclicBarrier together, String name, int first, boolean backwards) {
        List<NewMessage> messages = new ArrayList<>(IntStream.range(first, first + 50)
                .mapToObj(i -> message(channel, name + i, "key" + i, "body" + i))
                .toList());
        if (backwards) {
            Collections.reverse(messages);
        }
        return () -> {
            together.await(1, TimeUnit.MINUTES);
            for (int tries = 1; ; tries++) {
                try {
                    return fixture()
                            .store
                            .store(channel, messages, InboxFixture.keyPolicy(WINDOW))
                            .fresh()
                            .size();
                } catch (RuntimeException e) {
                    // Retry after a duplicate key error, as the consumer does. No deadlock is expected, because both
                    // writers lock the deduplication keys in the same order.
                    if (!DatabaseFailures.isDuplicateKey(e) || tries >= 3) {
                        throw e;
                    }
                }
            }
        };
    }
}
