package io.github.flowablepubsub.correlation;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.flowablepubsub.channel.Delivery;
import io.github.flowablepubsub.channel.ReceiverLookup;
import io.github.flowablepubsub.lab.InboxTable.Row;
import io.github.flowablepubsub.lab.Lab;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("extended")
class LookupTimeoutTest {

    private final AtomicBoolean hangs = new AtomicBoolean();

    private final ReceiverLookup lookup = message -> {
        if (message.eventKey().equals("paid")) {
            return Optional.of(Delivery.of(() -> {}));
        } else if (hangs.get()) {
            hang();
        }
        return Optional.empty();
    };

    private static void hang() {
        try {
            new CountDownLatch(1).await();
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    @Test
    void aLookupThatHangsForAnOlderMessageTimesThatMessageOut_notTheNewerOne() {
        try (Lab lab = Lab.start(
                TestDatabase.H2.create(),
                Map.of("lookup", lookup),
                settings -> settings.setDeliveryTimeout(Duration.ofSeconds(3)))) {
            lab.server.createSubscription("orders-sub", lab.server.createTopic("orders"));
            String channel = Models.channel(
                    "orders",
                    "orders-sub",
                    "{'retry': {'initialDelay': 'PT1H', 'maxDelay': 'PT1H', 'giveUpAfter': 'PT0S'}}",
                    "{'jsonField': 'type'}",
                    ", 'receiverDelegateExpression': '${lookup}'");
            lab.node.deployEvents(Map.of(
                    "orders.channel", channel.replace('\'', '"'),
                    "paid.event", Models.event("paid"),
                    "cancelled.event", Models.event("cancelled")));
            String older = lab.publish("orders", "{\"type\": \"cancelled\", \"auftragId\": \"A\"}");
            lab.inbox.messageInState(older, "WAITING");
            hangs.set(true);

            lab.publish("orders", "{\"type\": \"paid\", \"auftragId\": \"A\"}");

            Awaitility.await()
                    .atMost(Duration.ofMinutes(1))
                    .until(() -> lab.inbox
                                    .rows("EVENT_KEY_ = 'paid' and STATE_ <> 'OPEN'")
                                    .size()
                            == 1);
            assertThat(lab.inbox.rows()).extracting(Row::state).containsExactly("PARKED", "DONE");
            assertThat(lab.inbox.rows().get(0).error()).contains("The delivery exceeded");
        }
    }
}
