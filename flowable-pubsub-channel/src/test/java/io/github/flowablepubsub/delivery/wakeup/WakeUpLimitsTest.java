package io.github.flowablepubsub.delivery.wakeup;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.flowablepubsub.channel.ChannelRegistry;
import io.github.flowablepubsub.delivery.correlation.SubscriptionListener.Change;
import io.github.flowablepubsub.delivery.correlation.SubscriptionListener.Kind;
import io.github.flowablepubsub.events.EventPublisher;
import io.github.flowablepubsub.events.Measures;
import io.github.flowablepubsub.lab.Lab;
import io.github.flowablepubsub.lab.LogLines;
import io.github.flowablepubsub.lab.ManyRows;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.lab.QueryLimits;
import io.github.flowablepubsub.operations.retention.RetentionTest;
import io.github.flowablepubsub.store.EngineMapper.Subscribed;
import io.github.flowablepubsub.store.InboxTransactions;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/**
 * Tests wake-ups that exceed a batch or a query's limit. The tests call the wake-up classes while the node is stopped,
 * because its sweep would make up for a lost wake-up.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("no-missed-wake-up")
@Tag("extended")
class WakeUpLimitsTest {

    private static final String EVENT = "orderCompleted";

    private final Lab lab = Lab.start(TestDatabase.H2);
    private final ManyRows rows = new ManyRows(lab.database);
    private final InboxTransactions transactions = RetentionTest.transactions(lab.node);
    private final ChannelRegistry channels = new ChannelRegistry(name -> name);
    private final BpmnMessageReceivers receivers = new BpmnMessageReceivers(transactions, channels);

    @BeforeEach
    void stopAndClear() {
        lab.node.pubsub.stop();
        lab.inbox.sql("delete from FLW_PUBSUB_MATCH_KEY");
        lab.inbox.sql("delete from FLW_PUBSUB_INBOX");
    }

    @AfterAll
    void stop() {
        lab.close();
    }

    @Test
    void manyWaitingRowsOfOneKeyDoNotHideAnotherKey() {
        waiting(6, "'k' || mod(X, 2)");
        List<Subscribed> both = subscriptions(2);

        assertThat(receivers.withRows(both)).containsExactlyElementsOf(both);
    }

    @Test
    void waitingRowsAreFoundForMoreKeysThanOneQueryTakes() {
        int keys = QueryLimits.of("delivery.wakeup.BpmnMessageReceivers.KEYS");
        waiting(2, "'k' || ((X - 1) * " + keys + ")");
        List<Subscribed> all = subscriptions(keys + 2);

        assertThat(receivers.withRows(all)).containsExactly(all.get(0), all.get(keys));
    }

    @Test
    void waitingRowsAreFoundForMoreInstancesThanOneQueryTakes() {
        int count = QueryLimits.of("delivery.wakeup.BpmnMessageReceivers.INSTANCES") + 1;
        lab.node.pubsub.start();
        lab.deployMessageReceiver("shop").messageChannel("shop", "shop", "{}");
        IntStream.range(0, count).forEach(i -> lab.publish("shop", Models.completion("order" + i, 1)));
        Lab.eventually("all wait", () -> lab.database.rows("WAITING") == count);
        lab.node.pubsub.stop();
        List<String> instances = IntStream.range(0, count)
                .mapToObj(i -> lab.startOrder("shop", "order" + i))
                .toList();

        assertThat(receivers.ofInstances(instances))
                .extracting(Subscribed::subscriptionId)
                .containsExactlyInAnyOrderElementsOf(
                        lab.database.strings("select ID_ from ACT_RU_EVENT_SUBSCR where EVENT_TYPE_ = 'message'"));
    }

    @Test
    void aWakeUpOpensMoreRowsThanFitInOneBatch() {
        int count = 2 * QueryLimits.of("delivery.wakeup.WakeUp.MAX_BATCH") + 1;
        waiting(count, "'k0'");
        WakeUp wakeUp = new WakeUp(transactions, lanes -> {}, Duration.ZERO, new Subscribed(EVENT, "k0", null));

        assertThat(wakeUp.openBatch()).as("further rows wait").isFalse();
        assertThat(lab.database.rows("OPEN")).isEqualTo(count);
    }

    @Test
    void subscriptionsThatDoNotFitInOneBatchAreWokenByTheNext() throws InterruptedException {
        int count = QueryLimits.of("delivery.wakeup.WakeUps.MAX_BATCH") + 10;
        waiting(count, "'k' || X");
        EventPublisher events = new EventPublisher(List.of(), Measures.NONE);
        WakeUps wakeUps = new WakeUps(
                transactions,
                channels,
                lanes -> {},
                Duration.ZERO,
                new DoubleSubscriptions(transactions, channels, events));
        IntStream.rangeClosed(1, count).forEach(i -> wakeUps.committed(new Change(Kind.SUBSCRIPTION, EVENT, "k" + i)));

        wakeUps.awaitAndWake();
        assertThat(lab.database.rows("WAITING")).isPositive();

        wakeUps.committed(new Change(Kind.SUBSCRIPTION, EVENT, "other")); // so that the next call cannot block
        wakeUps.awaitAndWake();
        assertThat(lab.database.rows("OPEN")).isEqualTo(count);
    }

    @Test
    void moreDoubleSubscriptionsThanAreReadAreReportedAsAtLeastThatMany() {
        int limit = QueryLimits.of("delivery.wakeup.DoubleSubscriptions.MAX_TWINS");
        lab.channel("orders", "{}").node.deployProcess(Models.PROCESS);
        IntStream.rangeClosed(0, limit).forEach(i -> lab.startOrder("order-fulfilment", "twin"));

        try (LogLines log = new LogLines()) {
            lab.node.pubsub.start();

            Lab.eventually("the warning", () -> log.all().stream()
                    .anyMatch(line -> line.startsWith("WARN At least " + limit + " subscriptions have the same")));
        }
    }

    /** Inserts waiting rows, each of which awaits the configuration that the SQL expression gives. */
    private void waiting(int count, String configuration) {
        rows.messages(
                "filler", count, "STATE_ = 'WAITING'", "REASON_ = 'NO_MATCH'", "CORRELATION_KEY_ = " + configuration);
        lab.inbox.sql("insert into FLW_PUBSUB_MATCH_KEY (INBOX_ID_, EVENT_KEY_, CONFIGURATION_)"
                + " select ID_, EVENT_KEY_, CORRELATION_KEY_ from FLW_PUBSUB_INBOX");
    }

    private static List<Subscribed> subscriptions(int count) {
        return IntStream.range(0, count)
                .mapToObj(i -> new Subscribed(EVENT, "k" + i, "subscription" + i))
                .toList();
    }
}
