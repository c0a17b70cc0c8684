package io.github.flowablepubsub.operations;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.flowablepubsub.inbox.InboxFilter;
import io.github.flowablepubsub.lab.InterceptedDataSource;
import io.github.flowablepubsub.lab.Lab;
import io.github.flowablepubsub.lab.ManyRows;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.testdb.Database;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the work that a repair leaves to the relay. */
@Tag("extended")
@Tag("flat-cost")
class RepairWorkTest {

    @Test
    void discardingParkedMessagesLocksNoLane() {
        AtomicInteger locks = new AtomicInteger();
        Database database = TestDatabase.H2.create();
        try (Lab lab = Lab.start(
                database,
                Map.of(),
                settings -> settings.setSweepInterval(Duration.ofHours(1)),
                engine -> engine.setDataSource(InterceptedDataSource.wrap(database.pool(), call -> {
                    if (call.done() && call.isStatement("from flw_pubsub_lane", "skip locked")) {
                        locks.incrementAndGet();
                    }
                })))) {
            lab.channel("orders", "{}");
            new ManyRows(database).messages("orders", 50, "STATE_ = 'PARKED'");

            InboxBulk bulk = lab.node
                    .pubsub
                    .inbox()
                    .discardAll(InboxFilter.PARKED.withChannel("orders"), 0, 50, "erika", "obsolete");
            // The relay takes this message after any lane that the discard has queued.
            lab.inbox.messageInState(lab.publish("orders", Models.completion("later", 1)), "WAITING");

            assertThat(bulk.done()).isEqualTo(50);
            assertThat(locks.get()).isBetween(1, 10);
        }
    }

    @Test
    void aDiscardFreesAMessageThatAnEarlierPolicyHasHeldBack() {
        try (Lab lab = Lab.start(
                TestDatabase.H2.create(), Map.of(), settings -> settings.setSweepInterval(Duration.ofHours(1)))) {
            PubSubInboxService service = lab.node.pubsub.inbox();
            lab.channel("orders", "{\"order\": \"strict\", \"parking\": {\"laterMessages\": \"wait\"}}");
            long first = lab.complete("orders", "1", "WAITING").id();
            service.park(service.get(first).orElseThrow().seen(), "erika", "unclear");
            long second = lab.complete("orders", "1", "WAITING").id();
            assertThat(service.get(second).orElseThrow().heldBack()).isTrue();
            lab.node.redeployEvents(Map.of(
                    "orders.channel",
                    Models.channel("orders", "orders-sub", "{\"order\": \"strict\"}", Lab.FIXED, "")));

            service.discard(service.get(first).orElseThrow().seen(), "erika", "obsolete");

            Lab.eventually(
                    "no longer held back",
                    () -> !service.get(second).orElseThrow().heldBack());
        }
    }
}
