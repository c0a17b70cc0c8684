package io.github.flowablepubsub.subscriber;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.github.flowablepubsub.lab.InboxTable;
import io.github.flowablepubsub.lab.Lab;
import io.github.flowablepubsub.lab.Ledger;
import io.github.flowablepubsub.lab.LogLines;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.server.SubscriptionOptions;
import io.github.flowablepubsub.server.SubscriptionStats;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/**
 * Tests {@code policy.ack: afterCorrelation}: a message is stored and delivered in one transaction. If that transaction
 * does not commit, the message stays in Pub/Sub.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("safe-before-ack")
class AckAfterCorrelationTest {

    private static final String ACK = "{\"ack\": \"afterCorrelation\"}";
    private static final SubscriptionOptions SOON = SubscriptionOptions.DEFAULT.withRetryPolicy(Duration.ofMillis(100));

    private final Ledger ledger = new Ledger();
    private final Lab lab = Lab.start(TestDatabase.POSTGRES, Map.of("ledger", ledger));

    @BeforeAll
    void start() {
        lab.node.deployProcess(Models.chain(
                "once", Models.catchEvent("wait"), Models.service("step", "ledger"), Models.userTask("afterwards")));
    }

    @AfterAll
    void stop() {
        lab.close();
    }

    private void channel(String key, SubscriptionOptions options) {
        lab.channel(key, ACK, Lab.FIXED, options);
        Lab.eventually("consumes", () -> lab.server.stats(key + "-sub").openStreams() >= 1);
    }

    private String publish(String topic, String order, int position) {
        return lab.publish(topic, Models.completion(order, position));
    }

    private List<InboxTable.Row> rows(String messageId) {
        return lab.inbox.rows("MESSAGE_ID_ = '" + messageId + "'");
    }

    private long rowsOf(String channel) {
        return lab.inbox.count("select count(*) from FLW_PUBSUB_INBOX where CHANNEL_KEY_ = '" + channel + "'");
    }

    private void awaitNacks(String channel, int count) {
        Lab.eventually("nacked", () -> lab.server.stats(channel + "-sub").nacks() >= count);
    }

    private ConsumerStatus status(String channel) {
        return lab.node.pubsub.consumers().stream()
                .filter(consumer -> consumer.channel().key().equals(channel))
                .findFirst()
                .orElseThrow();
    }

    @Test
    void aMessageTriggersItsInstanceOnceAndIsAcked_andARedeliveryIsOnlyCounted() {
        channel("once", SubscriptionOptions.DEFAULT);
        String instance = lab.startOrder("once", "e1");
        String id = publish("once", "e1", 1);
        InboxTable.Row row = lab.inbox.messageInState(id, "DONE");
        assertThat(row.attempts()).isEqualTo(1);
        assertThat(row.reason()).isNull();
        assertThat(row.correlationKey()).isEqualTo("e1");
        lab.server.awaitEmpty("once-sub", Duration.ofSeconds(60));
        for (int i = 1; i <= 2; i++) {
            int times = i;
            lab.server.redeliver("once-sub");
            Lab.eventually("counted", () -> rows(id).get(0).duplicates() == times);
            lab.server.awaitEmpty("once-sub", Duration.ofSeconds(60));
        }
        assertThat(lab.tasks(instance)).isEqualTo(1);
        assertThat(ledger.of("e1")).containsExactly(1);
        assertThat(lab.server.stats("once-sub").nacks()).isZero();
        assertThat(status("once").stored()).isEqualTo(1);
        assertThat(status("once").duplicates()).isEqualTo(2);
    }

    @Test
    void aFailedDeliveryIsRolledBackAndNacked_andSucceedsOnceAfterTheFix() {
        channel("broken", SOON);
        ledger.fail("k1", 1, 3);
        String instance = lab.startOrder("once", "k1");
        try (LogLines lines = new LogLines()) {
            String id = publish("broken", "k1", 1);
            lab.inbox.messageInState(id, "DONE");
            assertThat(lines.all())
                    .anyMatch(line -> line.contains("PROCESS_FAILED") && line.contains("IllegalStateException"))
                    .filteredOn(line -> !line.startsWith("DEBUG"))
                    .noneMatch(line -> line.contains("secret-body"));
        }
        assertThat(lab.server.stats("broken-sub").nacks()).isEqualTo(3);
        assertThat(ledger.of("k1")).containsExactly(1);
        assertThat(lab.tasks(instance)).isEqualTo(1);
    }

    /** A lost ack has the same effect as a crash between commit and ack. */
    @Test
    void aRedeliveryAfterALostAckIsCountedAsADuplicate() {
        channel("lost", SubscriptionOptions.DEFAULT);
        String instance = lab.startOrder("once", "v1");
        lab.server.loseAcks("lost-sub", true);
        String id = publish("lost", "v1", 1);
        lab.inbox.messageInState(id, "DONE");
        Lab.eventually("lost", () -> lab.server.stats("lost-sub").ignoredAcks() >= 1);
        assertThat(lab.server.unacked("lost-sub")).isEqualTo(1);
        lab.server.loseAcks("lost-sub", false);
        lab.server.expireLeases("lost-sub");
        lab.server.awaitEmpty("lost-sub", Duration.ofSeconds(60));
        Lab.eventually("counted", () -> rows(id).get(0).duplicates() >= 1);
        assertThat(lab.tasks(instance)).isEqualTo(1);
    }

    /** The row that records the first delivery belongs to the old channel key. */
    @Test
    void aRedeliveryAfterALostAckIsADuplicateEvenIfTheChannelWasRenamedMeanwhile() {
        lab.node.deployProcess(Models.chain(
                "twice", Models.catchEvent("one"), Models.service("step", "ledger"), Models.catchEvent("two")));
        channel("oldname", SubscriptionOptions.DEFAULT);
        lab.startOrder("twice", "u1");
        lab.server.loseAcks("oldname-sub", true);
        lab.inbox.messageInState(publish("oldname", "u1", 1), "DONE");
        Lab.eventually("lost", () -> lab.server.stats("oldname-sub").ignoredAcks() >= 1);
        lab.node.deployEvents(Map.of("newname.channel", Models.channel("newname", "oldname-sub", ACK, Lab.FIXED, "")));
        Lab.eventually("renamed", () -> {
            SubscriptionStats streams = lab.server.stats("oldname-sub");
            return streams.streamsOpened() == 2 && streams.openStreams() == 1;
        });
        lab.server.loseAcks("oldname-sub", false);
        lab.server.expireLeases("oldname-sub");
        lab.server.awaitEmpty("oldname-sub", Duration.ofSeconds(60));
        assertThat(ledger.of("u1")).containsExactly(1);
        assertThat(rowsOf("newname")).as("delivered a second time").isZero();
    }

    /** Without a retry policy, Pub/Sub redelivers the unreadable messages immediately and endlessly. */
    @Test
    void unreadableMessagesBlockNoOthersAndDoNotFloodTheLog() {
        channel("bad", SubscriptionOptions.DEFAULT);
        List<String> good = new ArrayList<>();
        try (LogLines lines = new LogLines()) {
            for (int i = 0; i < 40; i++) {
                if (i % 10 == 5) {
                    // Equal messages would share a lock, and could also be nacked as held back.
                    lab.publish("bad", ByteString.copyFrom(new byte[] {(byte) 0xff, 0, (byte) i}), Map.of());
                    lab.publish("bad", "no JSON, secret-body " + i);
                    lab.publish("bad", "{\"other\": " + i + "}");
                }
                lab.startOrder("once", "s" + i);
                good.add(publish("bad", "s" + i, i));
            }
            good.forEach(id -> lab.inbox.messageInState(id, "DONE"));
            awaitNacks("bad", 100);
            assertThat(lines.all())
                    .filteredOn(line -> line.startsWith("WARN") && line.contains("channel bad"))
                    .filteredOn(line -> !line.contains("does not fit channel")) // warning on Pub/Sub settings
                    .hasSize(3)
                    .anyMatch(line -> line.contains("lacks fields"))
                    .anyMatch(line -> line.contains("nacked as UNREADABLE"))
                    .anyMatch(line -> line.contains("nacked as NO_CORRELATION_VALUE"));
            assertThat(lines.all())
                    .filteredOn(line -> !line.startsWith("DEBUG"))
                    .noneMatch(line -> line.contains("secret-body"));
        } finally {
            lab.server.deleteSubscription("bad-sub");
        }
        assertThat(rowsOf("bad")).isEqualTo(40);
        IntStream.range(0, 40).forEach(i -> assertThat(ledger.of("s" + i)).containsExactly(i));
    }
}
