package io.github.flowablepubsub.operations;

import static io.github.flowablepubsub.lab.BillingLab.soon;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.flowablepubsub.engine.PubSubSettings;
import io.github.flowablepubsub.inbox.ChannelId;
import io.github.flowablepubsub.inbox.ChannelPause;
import io.github.flowablepubsub.inbox.InboxMessage;
import io.github.flowablepubsub.lab.BillingLab;
import io.github.flowablepubsub.lab.Node;
import io.github.flowablepubsub.server.SubscriptionOptions;
import java.time.Duration;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests that a message does not expire because its channel was paused, or because it was held back behind a parked
 * message.
 */
@Tag("no-message-is-lost")
@Tag("extended")
@Tag("spring-boot")
class PauseTest {

    private static final String EXPIRING =
            "'buffer': {'timeToLive': 'PT2S'}, 'parking': {'onNoMatch': 'discard', 'laterMessages': 'wait'}";

    @Test
    void aSlowBacklogAfterAPauseExpiresNoDeliverableMessage() {
        try (BillingLab lab = new BillingLab()) {
            ChannelId orders = lab.channel(
                    "orders", "{" + EXPIRING.replace("PT2S", "PT30M") + "}", "{'maxConcurrentDeliveries': 1}");
            BillingLab.Gate service = lab.block("order");
            IntStream.range(0, 5).forEach(i -> lab.publish("orders", "paid", "order" + i));
            soon().until(() -> lab.database.rows("WAITING") == 5);
            pause(lab.operator, orders);
            lab.inbox.ageRows("1 = 1", Duration.ofHours(1));
            IntStream.range(0, 5).forEach(i -> lab.start("order" + i));
            soon().until(() -> lab.database.rows("OPEN") == 5);

            lab.operator.resume(orders, "erika", null);
            service.awaitArrivals(1);
            lab.inbox.ageRows("1 = 1", Duration.ofHours(1));
            lab.inbox.sql("update FLW_PUBSUB_PAUSE set CHANGED_AT_ = CHANGED_AT_ - interval '1' hour");
            service.open();

            soon().until(() -> lab.database.rows("OPEN") == 0);
            assertThat(lab.done("orders")).isEqualTo(5);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"discard", "sql"})
    void timeBehindAParkedMessageDoesNotCountTowardsExpiry(String repair) {
        try (BillingLab lab = new BillingLab(settings -> settings.setSweepInterval(Duration.ofMillis(200)))) {
            lab.channel("orders", "{" + EXPIRING.replace("PT2S", "PT30M") + "}");
            lab.start("A-1");
            lab.start("A-1");
            InboxMessage ambiguous = lab.message(lab.publish("orders", "paid", "A-1"), "PARKED");
            String successor = lab.publish("orders", "shipped", "A-1");
            assertThat(lab.message(successor, "WAITING").heldBack()).isTrue();
            lab.inbox.age(successor, Duration.ofHours(1));

            if (repair.equals("sql")) {
                lab.inbox.sql("delete from FLW_PUBSUB_INBOX where ID_ = " + ambiguous.id());
            } else {
                lab.operator.discard(ambiguous.seen(), "erika", "wrong");
            }

            soon().until(() -> lab.database.count("FLW_PUBSUB_INBOX", "REASON_ = 'NO_MATCH'") == 1);
            assertThat(lab.database.rows("WAITING"))
                    .as("not expired at its release")
                    .isOne();
            lab.inbox.age(successor, Duration.ofMinutes(30));
            InboxMessage expired = lab.message(successor, "DISCARDED");
            assertThat(expired.attempts())
                    .as("one attempt at its release, and one at its expiry")
                    .isEqualTo(2);
        }
    }

    @Test
    void heldBackMessagesDoNotRestartTheirTimeToLiveWhenTheirPredecessorExpires() {
        try (BillingLab lab = new BillingLab()) {
            lab.channel("orders", "{" + EXPIRING + "}");

            IntStream.range(0, 30)
                    .forEach(i -> lab.server.publish("orders", BillingLab.body("paid", "A-1", "instalment " + i)));

            // If each of the 30 messages restarted its 2-second time to live, this wait would time out.
            soon().until(() -> lab.database.rows("DISCARDED") == 30);
        }
    }

    @Test
    void aServiceTaskFailureIsRecordedEvenIfTheChannelWasPausedWhileTheTaskRan() {
        try (BillingLab lab = new BillingLab()) {
            ChannelId orders = lab.channel("orders", "{'retry': {'initialDelay': 'PT0.1S'}}");
            BillingLab.Gate service = lab.gate();
            lab.onStep("order", execution -> {
                service.pass();
                if (service.arrivals() == 1) {
                    throw new IllegalStateException("billing is down");
                }
            });
            String id = lab.payOrders("orders", "order", 1, 0).get(0);
            soon().until(() -> "IN_WORK".equals(lab.message(id, "OPEN").reason()));
            pause(lab.operator, orders);

            service.open();

            soon().until(() -> lab.message(id, "OPEN").reason(), "PROCESS_FAILED"::equals);
            assertThat(lab.message(id, "OPEN").error()).contains("billing is down");
            lab.operator.resume(orders, "erika", null);
            lab.message(id, "DONE");
        }
    }

    @Test
    void withAckAfterCorrelationAPauseFromAnotherNodeStopsDeliveryWithoutNackingMessages() {
        UnaryOperator<PubSubSettings> settings =
                each -> each.setStopTimeout(Duration.ofSeconds(2)).setSweepInterval(Duration.ofSeconds(5));
        try (BillingLab lab = new BillingLab(settings)) {
            ChannelId orders = lab.channel(
                    "orders",
                    BillingLab.DIRECT,
                    "{}",
                    SubscriptionOptions.DEFAULT.withDeadLetterTopic(BillingLab.DEAD_LETTERS, 5));
            BillingLab.Gate service = lab.block("order");
            lab.payOrders("orders", "order", 12, 0);
            service.awaitArrivals(4);
            try (Node other = Node.start(
                    lab.database, Node.settings(lab.server.endpoint()).setSubscriberEnabled(false))) {
                pause(other.pubsub.inbox(), orders);

                service.open();
                soon().during(Duration.ofSeconds(3))
                        .until(() -> lab.stats("orders").openStreams() == 0);
                assertThat(lab.stats("orders").nacks()).isZero();
                assertThat(lab.done("orders")).isEqualTo(4);

                other.pubsub.inbox().resume(orders, "erika", null);
            }
            soon().until(() -> lab.stats("orders").unacked() == 0);
            assertThat(lab.done("orders")).isEqualTo(12);
            assertThat(lab.stats("orders").deliveries()).isEqualTo(12);
        }
    }

    private static void pause(PubSubInboxService operator, ChannelId channel) {
        operator.pause(channel, ChannelPause.Scope.DELIVERY, "erika", "maintenance");
    }
}
