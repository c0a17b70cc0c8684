package io.github.flowablepubsub.operations.retention;

import static io.github.flowablepubsub.lab.Lab.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.cloud.pubsub.v1.SubscriptionAdminClient;
import com.google.protobuf.Timestamp;
import com.google.protobuf.util.Durations;
import com.google.pubsub.v1.SeekRequest;
import com.google.pubsub.v1.Subscription;
import io.github.flowablepubsub.connection.PubSubConnection;
import io.github.flowablepubsub.lab.InboxTable;
import io.github.flowablepubsub.lab.Lab;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.lab.Node;
import io.github.flowablepubsub.server.PubSubServer;
import io.github.flowablepubsub.subscriber.ConsumerStatus;
import io.github.flowablepubsub.testdb.Database;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Seeks back to messages that were booked ten days ago, with a deduplication window of seven days. */
@Tag("extended")
class ReplayTest {

    private static final String RETAINING = "projects/sample/subscriptions/retaining-sub";
    private static final String POLICY = "{\"deduplication\": {\"key\": \"correlationKey\"}}";
    private static final String PAYMENT = Models.completion("4711", 1);
    private static final String BOOKING = Models.definitions(
            "booking",
            "<startEvent id='start'><extensionElements><flowable:eventType>orderCompleted</flowable:eventType>"
                    + "</extensionElements></startEvent>" + Models.userTask("booked") + Models.flow("start", "booked"));

    private final Database database = TestDatabase.H2.create();
    private final InboxTable inbox = new InboxTable(database);
    private volatile Duration ago = Duration.ofDays(10);

    @Test
    void aSeekBooksNeitherAMessageNorItsDuplicateAgain_andTheKeyIsFreeForANewMessage() throws IOException {
        try (PubSubServer server = PubSubServer.start(0, () -> Instant.now().minus(ago));
                SubscriptionAdminClient admin =
                        PubSubConnection.toEmulator("sample", server.endpoint()).subscriptions()) {
            admin.createSubscription(Subscription.newBuilder()
                    .setName(RETAINING)
                    .setTopic(server.createTopic("retaining"))
                    .setRetainAckedMessages(true)
                    .setMessageRetentionDuration(Durations.fromDays(31))
                    .build());
            server.createTopic("plain");
            server.createSubscription("plain-sub", "plain");
            bookTenDaysAgo(server);

            // This node can't ask Pub/Sub how long it retains messages.
            try (Node cleaner =
                    Node.start(database, Node.settings(server.endpoint()).setSubscriberEnabled(false))) {
                eventually(
                        "the retention",
                        () -> cleaner.pubsub.isRunning()
                                && inbox.rows("CLEARED_ = 0").isEmpty());
            }
            assertThat(inbox.rows("CHANNEL_KEY_ = 'plain'")).isEmpty();

            try (Node node = Node.start(database, Node.settings(server.endpoint()))) {
                admin.seek(SeekRequest.newBuilder()
                        .setSubscription(RETAINING)
                        .setTime(Timestamp.newBuilder().setSeconds(1))
                        .build());
                server.awaitEmpty(RETAINING, Duration.ofMinutes(1));
                eventually("the deliveries", () -> database.rows("OPEN") == 0);
                assertThat(bookings()).isEqualTo(2);
                assertThat(database.rows("PARKED")).isZero();
                assertThat(node.pubsub.consumers())
                        .flatMap(ConsumerStatus::findings)
                        .isEmpty();

                inbox.messageInState(server.publish("retaining", PAYMENT), "DONE");
                assertThat(bookings()).isEqualTo(3);
            }
        }
    }

    private void bookTenDaysAgo(PubSubServer server) {
        try (Node node = Node.start(database, Node.settings(server.endpoint()).setRetentionEnabled(false))) {
            node.deployEvents(Map.of(
                    "e.event", Models.EVENT,
                    "r.channel", Models.channel("retaining", RETAINING, POLICY, Lab.FIXED, ""),
                    "p.channel", Models.channel("plain", "plain-sub", POLICY, Lab.FIXED, "")));
            node.deployProcess(BOOKING);
            inbox.messageInState(server.publish("plain", Models.completion("4712", 1)), "DONE");
            inbox.messageInState(server.publish("retaining", PAYMENT), "DONE");
            server.publish("retaining", PAYMENT);
            server.awaitEmpty(RETAINING, Duration.ofMinutes(1));
            assertThat(bookings()).isEqualTo(2);
            eventually("the subscription's check", () -> database.count("FLW_PUBSUB_RESOURCE", "RETENTION_ > 0") == 1);
        }
        inbox.sql("update FLW_PUBSUB_INBOX set FINISHED_AT_ = dateadd(day, -10, FINISHED_AT_)");
        ago = Duration.ZERO;
    }

    private long bookings() {
        return database.count("ACT_RU_TASK", "1 = 1");
    }
}
