package io.github.flowablepubsub.delivery.correlation;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.flowablepubsub.channel.Delivery;
import io.github.flowablepubsub.channel.ReceiverLookup;
import io.github.flowablepubsub.lab.InboxTable;
import io.github.flowablepubsub.lab.InboxTable.Row;
import io.github.flowablepubsub.lab.Lab;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests which message the delivery timeout fails, when a look-up is also asked about an older, waiting message. */
@Tag("extended")
@Tag("slow")
class LookupTimeoutTest {

    private static final Duration TIMEOUT = Duration.ofSeconds(3);

    private final AtomicInteger bookings = new AtomicInteger();

    private int olderEvents = 1;
    private InboxTable inbox;
    private Runnable olderLookup = () -> {};
    private Runnable newerLookup = () -> {};
    private Runnable action = bookings::incrementAndGet;

    @Test
    void aLookupThatHangsForAnOlderMessageTimesThatMessageOut_notTheNewerOne() {
        olderLookup = () -> sleep(Duration.ofDays(1));

        assertOnlyTheOlderTimedOut(publishAll(TIMEOUT));
    }

    @Test
    void aLookupThatIgnoresTheInterruptTimesTheOlderMessageOutToo() {
        olderLookup = () -> {
            while (!Thread.currentThread().isInterrupted()) {
                LockSupport.park();
            }
        };

        assertOnlyTheOlderTimedOut(publishAll(TIMEOUT));
    }

    @Test
    void twoLookupsThatExceedTheTimeoutOnlyTogetherDoNotBlockTheirKey() {
        olderLookup = () -> sleep(Duration.ofSeconds(4));
        newerLookup = olderLookup;

        assertThat(publishAll(Duration.ofSeconds(7)).get(1).state()).isEqualTo("DONE");
        assertThat(bookings).hasValue(1);
    }

    @Test
    void aMessagesLookupAndActionShareOneTimeout_alsoBehindAnOlderMessage() {
        newerLookup = () -> sleep(Duration.ofMillis(2800));
        action = newerLookup;

        List<Row> rows = publishAll(TIMEOUT);

        assertThat(rows.get(1).state()).isEqualTo("PARKED");
        assertThat(rows.get(1).error()).contains("The delivery exceeded");
    }

    @Test
    void manyShortLookupsOfOlderMessagesMarkTheDeliveryAsLongRunning() {
        AtomicBoolean marked = new AtomicBoolean();
        olderEvents = 30;
        olderLookup = () -> {
            if (!marked.get()) {
                sleep(Duration.ofMillis(500));
                marked.set(!inbox.rows("EVENT_KEY_ = 'paid' and REASON_ = 'IN_WORK'")
                        .isEmpty());
            }
        };

        publishAll(Duration.ZERO);

        assertThat(marked).isTrue();
        assertThat(bookings).hasValue(1);
    }

    private void assertOnlyTheOlderTimedOut(List<Row> rows) {
        assertThat(rows).extracting(Row::state).containsExactly("PARKED", "DONE");
        assertThat(rows.get(0).error()).contains("The delivery exceeded");
        assertThat(bookings).hasValue(1);
    }

    /** Publishes the early messages, and then one that has a receiver. Returns all rows once that one has ended. */
    private List<Row> publishAll(Duration timeout) {
        AtomicBoolean olderWaits = new AtomicBoolean();
        ReceiverLookup lookup = message -> {
            if (message.eventKey().equals("paid")) {
                newerLookup.run();
                return Optional.of(Delivery.withoutInstance(action));
            } else if (olderWaits.get()) {
                olderLookup.run();
            }
            return Optional.empty();
        };
        try (Lab lab = Lab.start(
                TestDatabase.H2.create(), Map.of("lookup", lookup), settings -> settings.setDeliveryTimeout(timeout))) {
            lab.server.createSubscription("orders-sub", lab.server.createTopic("orders"));
            String channel = Models.channel(
                    "orders",
                    "orders-sub",
                    "{'retry': {'initialDelay': 'PT1H', 'maxDelay': 'PT1H', 'giveUpAfter': 'PT0S'}}",
                    "{'jsonField': 'type'}",
                    ", 'receiverDelegateExpression': '${lookup}'");
            lab.node.deployEvents(Map.of(
                    "orders.channel", channel.replace('\'', '"'),
                    "paid.event", Models.event("paid")));
            inbox = lab.inbox;
            for (int i = 0; i < olderEvents; i++) {
                String event = "early" + i;
                lab.node.deployEvents(Map.of(event + ".event", Models.event(event)));
                String older = lab.publish("orders", "{\"type\": \"%s\", \"auftragId\": \"A\"}".formatted(event));
                lab.inbox.messageInState(older, "WAITING");
            }
            olderWaits.set(true);

            lab.publish("orders", "{\"type\": \"paid\", \"auftragId\": \"A\"}");

            Awaitility.await()
                    .atMost(Duration.ofMinutes(1))
                    .until(() -> lab.inbox
                                    .rows("EVENT_KEY_ = 'paid' and STATE_ <> 'OPEN'")
                                    .size()
                            == 1);
            return lab.inbox.rows();
        }
    }

    /** Lets time pass, because the timeout runs on the real clock. */
    private static void sleep(Duration time) {
        try {
            Thread.sleep(time.toMillis());
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }
}
