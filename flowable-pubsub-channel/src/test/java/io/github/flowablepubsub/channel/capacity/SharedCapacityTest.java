package io.github.flowablepubsub.channel.capacity;

import static io.github.flowablepubsub.lab.BillingLab.DIRECT;
import static io.github.flowablepubsub.lab.BillingLab.soon;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.github.flowablepubsub.inbox.ChannelId;
import io.github.flowablepubsub.inbox.ChannelPause;
import io.github.flowablepubsub.lab.BillingLab;
import io.github.flowablepubsub.lab.Models;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Semaphore;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests how a slow and a healthy channel share one node's workers, connections and memory. */
@Tag("nothing-stops-the-rest")
@Tag("extended")
@Tag("slow")
@Tag("spring-boot")
class SharedCapacityTest {

    @ParameterizedTest
    @ValueSource(strings = {"afterStore", "afterCorrelation"})
    void aHangingChannelThatAcksAfterDeliveryLeavesADatabaseConnectionForOtherChannels(String otherAck) {
        try (BillingLab lab = new BillingLab()) {
            lab.channel("slow", DIRECT, "{'parallelPullCount': 2}");
            lab.channel("healthy", "{'ack': '" + otherAck + "'}");
            BillingLab.Gate service = lab.block("hang");
            lab.payOrders("slow", "hang", 12, 0);
            service.awaitArrivals(4);

            lab.payOrders("healthy", "quick", 5, 0);

            soon().until(() -> lab.done("healthy") == 5);
        }
    }

    /**
     * Of the pool's 10 connections, 2 are reserved for the application and 1 must stay free for outbound channels. So
     * only 7 of the 8 relay threads may deliver at once.
     */
    @Test
    void hangingDeliveriesLeaveADatabaseConnectionFreeForOutboundChannels() {
        try (BillingLab lab = new BillingLab(settings -> settings.setRelayThreads(8))) {
            lab.channel("slow", "{}");
            lab.node.deployEvents(Map.of("invoices.channel", Models.outbound("invoices", "{}")));
            BillingLab.Gate service = lab.block("hang");

            lab.payOrders("slow", "hang", 10, 0);

            service.awaitArrivals(7);
            assertThat(service.arrivals()).isEqualTo(7);
        }
    }

    @Test
    void twoHangingChannelsLeaveAWorkerToTheThird() {
        try (BillingLab lab = new BillingLab()) {
            List.of("first", "second", "healthy").forEach(key -> lab.channel(key, "{}"));
            for (String slow : List.of("first", "second")) {
                BillingLab.Gate service = lab.block(slow);
                lab.payOrders(slow, slow, 8, 0);
                service.awaitArrivals(1);
            }

            lab.payOrders("healthy", "quick", 5, 0);

            soon().until(() -> lab.done("healthy") == 5);
        }
    }

    @Test
    void aChannelThatHangsOnLargeBodiesLeavesTheOthersTheirShareOfMemory() {
        try (BillingLab lab = new BillingLab(settings -> settings.setMaxMessageMemory(8_000_000))) {
            lab.channel("slow", "{}");
            lab.channel("healthy", "{}");
            BillingLab.Gate service = lab.block("hang");
            lab.payOrders("slow", "hang", 2, 3_000_000);
            service.awaitArrivals(1);

            lab.payOrders("healthy", "medium", 3, 300_000);

            soon().until(() -> lab.done("healthy") == 3);
        }
    }

    /**
     * The service task of each medium-sized message blocks until the test releases it, so some medium-sized bodies are
     * in memory at all times.
     */
    @Test
    void aLargeBodyIsNotStarvedOfMemoryByAStreamOfMediumBodies() throws InterruptedException {
        Semaphore returns = new Semaphore(0, true);
        try (BillingLab lab = new BillingLab(settings -> settings.setMaxMessageMemory(8_000_000))) {
            try {
                lab.channel("orders", "{}");
                lab.onStep("medium", execution -> returns.acquireUninterruptibly());
                lab.payOrders("orders", "medium", 4, 300_000);
                soon().until(() -> returns.getQueueLength() == 4);
                String large = lab.payOrders("orders", "large", 1, 3_000_000).get(0);
                lab.message(large, "OPEN");
                lab.payOrders("orders", "medium-later", 40, 300_000);

                for (int returned = 1; returned <= 30; returned++) {
                    soon().until(() -> returns.getQueueLength() >= 2);
                    returns.release();
                    int steps = returned;
                    soon().until(() -> lab.done("orders") >= steps);
                }

                assertThat(lab.billed).contains("large0 paid");
            } finally {
                returns.release(100);
            }
        }
    }

    @Test
    void messagesThatWaitForFreeMemoryDoNotBusyPollTheDatabase() {
        try (BillingLab lab = new BillingLab(settings -> settings.setMaxMessageMemory(1_000_000))) {
            lab.channel("orders", "{}");
            BillingLab.Gate service = lab.block("hang");
            lab.payOrders("orders", "hang", 1, 400_000);
            service.awaitArrivals(1);
            lab.payOrders("orders", "waiting", 40, 400_000);
            soon().until(() -> lab.database.rows("OPEN") == 41);
            lab.database.update("set query_statistics true");

            // Allow one lock a second for each of the 40 waiting order keys. Polling would take 160 locks a second.
            await().during(Duration.ofSeconds(3)).until(() -> laneLocks(lab) <= 3 * 41);

            service.open();
            soon().until(() -> lab.done("orders") == 41);
            assertThat(laneLocks(lab)).as("the statement is counted").isGreaterThanOrEqualTo(40);
        }
    }

    private static long laneLocks(BillingLab lab) {
        return lab.inbox.count("select coalesce(sum(EXECUTION_COUNT), 0) from INFORMATION_SCHEMA.QUERY_STATISTICS"
                + " where SQL_STATEMENT like 'select ORDER_KEY_ from FLW_PUBSUB_LANE%skip locked'");
    }

    @Test
    void aBacklogDrainsWithoutWaitingForASweepWhileAnotherChannelHangsAtItsConcurrencyLimit() {
        try (BillingLab lab = new BillingLab(settings -> settings.setSweepInterval(Duration.ofHours(1)))) {
            ChannelId slow = lab.channel("slow", "{}", "{'maxConcurrentDeliveries': 1}");
            ChannelId backlog =
                    lab.channel("backlog", "{'buffer': {'timeToLive': 'PT0S'}, 'parking': {'onNoMatch': 'discard'}}");
            lab.block("hang");
            List.of(slow, backlog)
                    .forEach(channel -> lab.operator.pause(channel, ChannelPause.Scope.DELIVERY, "erika", "test"));
            lab.payOrders("slow", "hang", 40, 0);
            IntStream.range(0, 700).forEach(i -> lab.publish("backlog", "paid", "unknown" + i));
            soon().until(() -> lab.database.rows("OPEN") == 740);
            lab.node.pubsub.stop();
            List.of(slow, backlog).forEach(channel -> lab.operator.resume(channel, "erika", null));

            lab.node.pubsub.start();

            soon().atMost(Duration.ofSeconds(60)).until(() -> lab.database.rows("DISCARDED"), rows -> rows == 700);
        }
    }
}
