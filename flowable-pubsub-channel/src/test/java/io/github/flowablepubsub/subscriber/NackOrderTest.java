package io.github.flowablepubsub.subscriber;

import static io.github.flowablepubsub.lab.BillingLab.soon;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.util.concurrent.Uninterruptibles;
import com.google.protobuf.ByteString;
import io.github.flowablepubsub.inbox.StoreHook;
import io.github.flowablepubsub.lab.BillingLab;
import io.github.flowablepubsub.server.SubscriptionOptions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Later messages of a Pub/Sub ordering key do not overtake one that was nacked. */
@Tag("extended")
@Tag("slow")
@Tag("one-at-a-time")
class NackOrderTest {

    @Test
    void aStoreHookFailureDoesNotReorderAnOrderingKey() {
        CountDownLatch hookCalled = new CountDownLatch(1);
        CountDownLatch successorsReceived = new CountDownLatch(1);
        List<String> stored = new CopyOnWriteArrayList<>();
        StoreHook failsOnce = (messages, connection) -> {
            if (hookCalled.getCount() > 0) {
                hookCalled.countDown();
                assertThat(successorsReceived.await(30, TimeUnit.SECONDS)).isTrue();
                throw new IllegalStateException("once");
            }
            messages.forEach(message -> stored.add(message.messageId()));
        };
        try (BillingLab lab = new BillingLab(settings -> settings.setStoreHooks(List.of(failsOnce)))) {
            lab.channel("orders", "{}", "{}", SubscriptionOptions.ordered());
            List<String> published = new ArrayList<>();
            published.add(publish(lab, "0"));
            soon().until(() -> hookCalled.getCount() == 0);
            published.add(publish(lab, "1"));
            published.add(publish(lab, "2"));
            soon().until(() -> lab.stats("orders").outstanding() == 3);

            successorsReceived.countDown();

            soon().until(() -> lab.stats("orders").unacked() == 0);
            assertThat(stored).isEqualTo(published);
        }
    }

    /**
     * Without ordering, Pub/Sub does not redeliver the nacked message first, so its successors must not wait for it.
     */
    @Test
    void withoutPubSubOrderingALaterMessageOvertakesANackedMessage() {
        try (BillingLab lab = new BillingLab()) {
            lab.channel(
                    "orders",
                    BillingLab.DIRECT,
                    "{}",
                    SubscriptionOptions.DEFAULT
                            .withRetryPolicy(Duration.ofSeconds(2))
                            .withDeadLetterTopic(BillingLab.DEAD_LETTERS, 100));
            lab.start("A-1");
            lab.server.publish(
                    "orders", ByteString.copyFromUtf8(BillingLab.body("shipped", "A-1", "early")), Map.of(), "A-1");
            soon().until(() -> lab.stats("orders").nacks() >= 1);

            publish(lab, "late");

            soon().until(() -> lab.stats("orders").unacked() == 0);
            assertThat(lab.billed).containsExactly("A-1 late", "A-1 early");
        }
    }

    /**
     * The client library queues an ordering key's messages separately for each stream. Copies received before and after
     * a nack can therefore be handled concurrently.
     */
    @Test
    void withParallelStreamsLaterMessagesOfAnOrderingKeyDoNotOvertakeAMessageWithoutAReceiver() {
        try (BillingLab lab = new BillingLab()) {
            lab.channel(
                    "orders",
                    BillingLab.DIRECT,
                    "{'parallelPullCount': 4, 'maxConcurrentDeliveries': 1}",
                    SubscriptionOptions.ordered());
            lab.onStep("other", execution -> Uninterruptibles.sleepUninterruptibly(Duration.ofMillis(40)));
            List<String> orders = IntStream.range(0, 8).mapToObj(i -> "A-" + i).toList();
            orders.stream().skip(1).forEach(lab::start);
            IntStream.range(0, 100).forEach(i -> lab.start("other" + i));
            orders.forEach(order -> publish(lab, order, "successors", "paid"));
            IntStream.range(0, 100).forEach(i -> publish(lab, "other" + i, "other" + i % 4, "paid"));
            soon().atMost(Duration.ofMinutes(1)).until(() -> lab.billed.size() >= 100);

            lab.start("A-0");

            soon().until(() -> lab.stats("orders").unacked() == 0);
            assertThat(lab.billed.stream().filter(line -> line.startsWith("A-")).map(line -> line.substring(0, 3)))
                    .isEqualTo(orders);
        }
    }

    private static String publish(BillingLab lab, String order, String orderingKey, String text) {
        return lab.server.publish(
                "orders", ByteString.copyFromUtf8(BillingLab.body("paid", order, text)), Map.of(), orderingKey);
    }

    private static String publish(BillingLab lab, String text) {
        return publish(lab, "A-1", "A-1", text);
    }
}
