package io.github.flowablepubsub.subscriber;

import static io.github.flowablepubsub.lab.BillingLab.DIRECT;
import static io.github.flowablepubsub.lab.BillingLab.soon;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.github.flowablepubsub.lab.BillingLab;
import io.github.flowablepubsub.server.SubscriptionOptions;
import io.grpc.Status;
import java.time.Duration;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests how many unacked messages a node accepts from Pub/Sub, and when the node stops pulling. */
@Tag("extended")
@Tag("slow")
@Tag("nothing-stops-the-rest")
class FlowControlTest {

    private static final long OF_A_256_MB_HEAP = 32 * 1024 * 1024;
    private static final SubscriptionOptions FIVE_ATTEMPTS =
            SubscriptionOptions.DEFAULT.withDeadLetterTopic(BillingLab.DEAD_LETTERS, 5);

    /**
     * If Pub/Sub sent more, the client library would leave the surplus messages unread and not extend their ack
     * deadlines. Each expired deadline uses up a delivery attempt.
     */
    @Test
    void pubSubSendsNoMoreUnackedMessagesThanFitInTheNodesMemoryLimit() {
        try (BillingLab lab = new BillingLab(settings -> settings.setMaxMessageMemory(OF_A_256_MB_HEAP))) {
            lab.channel("slow", DIRECT, "{}", FIVE_ATTEMPTS);
            lab.channel("healthy", DIRECT, "{}", FIVE_ATTEMPTS);
            // Restart, so that both channels reopen their streams with flow-control limits calculated for two channels.
            lab.node.pubsub.stop();
            lab.node.pubsub.start();
            BillingLab.Gate slow = lab.block("hang");
            BillingLab.Gate healthy = lab.block("good");
            lab.payOrders("slow", "hang", 100, 200_000);
            slow.awaitArrivals(1);
            lab.payOrders("healthy", "good", 100, 200_000);
            healthy.awaitArrivals(1);

            // Each channel may hold a quarter of the memory, plus one message.
            assertThat(lab.stats("slow").outstanding()).isLessThanOrEqualTo(43);
            assertThat(lab.stats("healthy").outstanding()).isLessThanOrEqualTo(43);

            healthy.open();
            soon().until(() -> lab.stats("healthy").unacked() == 0);
            assertThat(lab.done("healthy")).isEqualTo(100);
            assertThat(lab.stats("healthy").deliveries()).isEqualTo(100);
        }
    }

    @Test
    void parallelStreamsShareTheChannelsMaxOutstandingMessages() {
        try (BillingLab lab = new BillingLab()) {
            lab.channel("orders", DIRECT, "{'parallelPullCount': 2, 'maxOutstandingMessages': 10}");
            BillingLab.Gate service = lab.block("hang");
            lab.payOrders("orders", "hang", 40, 0);
            service.awaitArrivals(1);

            assertThat(lab.stats("orders").outstanding()).isLessThanOrEqualTo(10);
        }
    }

    @Test
    void aNewStreamsLimitIsReducedByOutstandingMessages_untilTheyAreAcked() {
        try (BillingLab lab = new BillingLab()) {
            lab.channel("orders", DIRECT, "{'maxOutstandingMessages': 10}");
            BillingLab.Gate first = lab.block("first");
            lab.payOrders("orders", "first", 30, 0);
            first.awaitArrivals(1);
            long streams = lab.stats("orders").streamsOpened();

            lab.server.failStreams("orders-sub", Status.UNAVAILABLE);
            lab.server.heal("orders-sub");
            soon().until(() -> lab.stats("orders").streamsOpened() > streams);
            await().during(Duration.ofSeconds(1))
                    .until(() -> lab.stats("orders").outstanding() <= 11);

            first.open();
            soon().until(() -> lab.stats("orders").unacked() == 0);
            lab.block("second");
            lab.payOrders("orders", "second", 30, 0);
            soon().until(() -> lab.stats("orders").outstanding() >= 6);
            assertThat(lab.stats("orders").expirations()).isZero();
        }
    }

    @Test
    void aChannelKeepsPullingDuringASlowStepAfterAnotherChannelFreesTheSharedMemory() {
        try (BillingLab lab = new BillingLab(settings -> settings.setMaxMessageMemory(2_000_000))) {
            lab.channel("burst", DIRECT);
            lab.channel("orders", DIRECT);
            BillingLab.Gate burst = lab.block("burst");
            BillingLab.Gate longStep = lab.block("long");
            lab.payOrders("burst", "burst", 8, 200_000);
            burst.awaitArrivals(1);
            lab.payOrders("orders", "long", 1, 0);
            longStep.awaitArrivals(1);
            burst.open();
            soon().until(() -> lab.done("burst") == 8);

            lab.payOrders("orders", "quick", 3, 0);

            soon().until(() -> lab.done("orders") == 3);
        }
    }

    @Test
    void aConsumerPausedByItsBacklogResumesBelowTheLimitIfOnlyWaitingMessagesAreLeft() {
        try (BillingLab lab = new BillingLab()) {
            lab.channel("orders", "{}", "{'pauseAtBacklog': 20}");
            IntStream.range(0, 11).forEach(i -> lab.publish("orders", "paid", "unknown" + i));
            BillingLab.Gate service = lab.block("burst");
            lab.payOrders("orders", "burst", 15, 0);
            soon().until(() -> lab.node.pubsub.consumers().get(0).state() == ConsumerStatus.State.PAUSED);

            service.open();
            lab.payOrders("orders", "later", 1, 0);

            soon().until(() -> lab.done("orders") == 16);
            assertThat(lab.database.rows("WAITING")).isEqualTo(11);
        }
    }

    @Test
    void aStreamWithAnOutdatedFlowControlLimitIsReplacedEvenIfPubSubKeepsItOpen() {
        try (BillingLab lab = new BillingLab(settings -> settings.setMaxMessageMemory(OF_A_256_MB_HEAP))) {
            lab.channel("orders", DIRECT);
            lab.server.keepHalfClosedStreams("orders-sub", true);
            long streams = lab.stats("orders").streamsOpened();

            // A second channel halves the first channel's share of the memory.
            lab.channel("other", DIRECT);

            soon().until(() -> lab.stats("orders").streamsOpened() > streams
                    && lab.stats("orders").openStreams() == 1);
            lab.payOrders("orders", "order", 3, 0);
            soon().until(() -> lab.done("orders") == 3);
        }
    }

    @Test
    void outstandingMessagesAreNotRedeliveredWhenPubSubKeepsClosingTheStream() {
        try (BillingLab lab = new BillingLab()) {
            lab.channel("orders", DIRECT, "{'maxOutstandingMessages': 10}");
            BillingLab.Gate service = lab.block("order");
            lab.payOrders("orders", "order", 10, 0);
            service.awaitArrivals(1);
            long streams = lab.stats("orders").streamsOpened();

            lab.server.closeStreamsAfter("orders-sub", Duration.ofMillis(200));
            lab.server.failStreams("orders-sub", Status.UNAVAILABLE);
            lab.server.heal("orders-sub");
            soon().until(() -> lab.stats("orders").streamsOpened() >= streams + 3);
            service.open();

            soon().until(() -> lab.done("orders") == 10 && lab.stats("orders").unacked() == 0);
            assertThat(lab.stats("orders").deliveries()).isEqualTo(10);
        }
    }
}
