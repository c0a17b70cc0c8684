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

/** {@code policy.ack: afterCorrelation}: the row comes with the correlation, or the message stays Pub/Sub's. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("safe-before-ack")
class AckAfterCorrelationTest {

    private static final String ACK = "{\"ack\": \"afterCorrelation\"}";
    private static final SubscriptionOptions SOON = SubscriptionOptions.DEFAULT.withRetryPolicy(Duration.ofMillis(100));

    private final Ledger ledger = new Ledger();
    private final Lab lab = Lab.start(TestDatabase.POSTGRES, Map.of("buch", ledger));

    @BeforeAll
    void start() {
        lab.node.deployProcess(Models.chain(
                "einmal", Models.catchEvent("warten"), Models.service("tun", "buch"), Models.userTask("danach")));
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
    void movesItsInstanceOnceAndIsAcked_aRedeliveryOnlyCounts() {
        channel("einmal", SubscriptionOptions.DEFAULT);
        String instance = lab.startOrder("einmal", "e1");
        String id = publish("einmal", "e1", 1);
        InboxTable.Row row = lab.inbox.messageInState(id, "DONE");
        assertThat(row.attempts()).isEqualTo(1);
        assertThat(row.reason()).isNull();
        assertThat(row.correlationKey()).isEqualTo("e1");
        lab.server.awaitEmpty("einmal-sub", Duration.ofSeconds(60));
        for (int i = 1; i <= 2; i++) {
            int times = i;
            lab.server.redeliver("einmal-sub");
            Lab.eventually("counted", () -> rows(id).get(0).duplicates() == times);
            lab.server.awaitEmpty("einmal-sub", Duration.ofSeconds(60));
        }
        assertThat(lab.tasks(instance)).isEqualTo(1);
        assertThat(ledger.of("e1")).containsExactly(1);
        assertThat(lab.server.stats("einmal-sub").nacks()).isZero();
        assertThat(status("einmal").stored()).isEqualTo(1);
        assertThat(status("einmal").duplicates()).isEqualTo(2);
    }

    @Test
    void aFailingProcessIsRolledBackAndNacked_andMovesOnceAfterItIsMended() {
        channel("kaputt", SOON);
        ledger.fail("k1", 1, 3);
        String instance = lab.startOrder("einmal", "k1");
        try (LogLines lines = new LogLines()) {
            String id = publish("kaputt", "k1", 1);
            lab.inbox.messageInState(id, "DONE");
            assertThat(lines.all())
                    .anyMatch(line -> line.contains("PROCESS_FAILED") && line.contains("IllegalStateException"))
                    .filteredOn(line -> !line.startsWith("DEBUG"))
                    .noneMatch(line -> line.contains("secret-body"));
        }
        assertThat(lab.server.stats("kaputt-sub").nacks()).isEqualTo(3);
        assertThat(ledger.of("k1")).containsExactly(1);
        assertThat(lab.tasks(instance)).isEqualTo(1);
    }

    /** As after a crash between commit and ack. */
    @Test
    void aLostAckEndsAsADuplicate() {
        channel("verloren", SubscriptionOptions.DEFAULT);
        String instance = lab.startOrder("einmal", "v1");
        lab.server.loseAcks("verloren-sub", true);
        String id = publish("verloren", "v1", 1);
        lab.inbox.messageInState(id, "DONE");
        Lab.eventually("lost", () -> lab.server.stats("verloren-sub").ignoredAcks() >= 1);
        assertThat(lab.server.unacked("verloren-sub")).isEqualTo(1);
        lab.server.loseAcks("verloren-sub", false);
        lab.server.expireLeases("verloren-sub");
        lab.server.awaitEmpty("verloren-sub", Duration.ofSeconds(60));
        Lab.eventually("counted", () -> rows(id).get(0).duplicates() >= 1);
        assertThat(lab.tasks(instance)).isEqualTo(1);
    }

    /** The row that tells of the first delivery is the old channel's. */
    @Test
    void aLostAckEndsAsADuplicate_thoughTheChannelWasRenamedMeanwhile() {
        lab.node.deployProcess(Models.chain(
                "zweimal", Models.catchEvent("eins"), Models.service("tun", "buch"), Models.catchEvent("zwei")));
        channel("altername", SubscriptionOptions.DEFAULT);
        lab.startOrder("zweimal", "u1");
        lab.server.loseAcks("altername-sub", true);
        lab.inbox.messageInState(publish("altername", "u1", 1), "DONE");
        Lab.eventually("lost", () -> lab.server.stats("altername-sub").ignoredAcks() >= 1);
        lab.node.deployEvents(
                Map.of("neuername.channel", Models.channel("neuername", "altername-sub", ACK, Lab.FIXED, "")));
        Lab.eventually("renamed", () -> {
            SubscriptionStats streams = lab.server.stats("altername-sub");
            return streams.streamsOpened() == 2 && streams.openStreams() == 1;
        });
        lab.server.loseAcks("altername-sub", false);
        lab.server.expireLeases("altername-sub");
        lab.server.awaitEmpty("altername-sub", Duration.ofSeconds(60));
        assertThat(ledger.of("u1")).containsExactly(1);
        assertThat(rowsOf("neuername")).as("delivered a second time").isZero();
    }

    /** No retry policy: the bad ones come back at once, again and again. */
    @Test
    void badMessagesHarmNoNeighbourAndFloodNoLog() {
        channel("schlecht", SubscriptionOptions.DEFAULT);
        List<String> good = new ArrayList<>();
        try (LogLines lines = new LogLines()) {
            for (int i = 0; i < 40; i++) {
                if (i % 10 == 5) {
                    lab.publish("schlecht", ByteString.copyFrom(new byte[] {(byte) 0xff, 0, 1}), Map.of());
                    lab.publish("schlecht", "kein JSON, secret-body");
                    lab.publish("schlecht", "{}");
                }
                lab.startOrder("einmal", "s" + i);
                good.add(publish("schlecht", "s" + i, i));
            }
            good.forEach(id -> lab.inbox.messageInState(id, "DONE"));
            awaitNacks("schlecht", 100);
            assertThat(lines.all())
                    .filteredOn(line -> line.startsWith("WARN") && line.contains("channel schlecht"))
                    .filteredOn(line -> !line.contains("does not fit channel")) // told once, whenever it is read
                    .hasSize(3)
                    .anyMatch(line -> line.contains("lacks fields"))
                    .anyMatch(line -> line.contains("nacked as UNREADABLE"))
                    .anyMatch(line -> line.contains("nacked as NO_CORRELATION_VALUE"));
            assertThat(lines.all())
                    .filteredOn(line -> !line.startsWith("DEBUG"))
                    .noneMatch(line -> line.contains("secret-body"));
        } finally {
            lab.server.deleteSubscription("schlecht-sub");
        }
        assertThat(rowsOf("schlecht")).isEqualTo(40);
        IntStream.range(0, 40).forEach(i -> assertThat(ledger.of("s" + i)).containsExactly(i));
    }
}
