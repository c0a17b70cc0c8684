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
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("once")
@Tag("one-at-a-time")
class HookOrderTest {

    @Test
    void aStoreHookFailureDoesNotReorderAnOrderingKey() {
        CountDownLatch hookCalled = new CountDownLatch(1);
        CountDownLatch successorsReceived = new CountDownLatch(1);
        List<String> stored = new CopyOnWriteArrayList<>();
        StoreHook failsOnce = (messages, connection) -> {
            if (hookCalled.getCount() > 0) {
                hookCalled.countDown();
                Uninterruptibles.awaitUninterruptibly(successorsReceived, Duration.ofSeconds(30));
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

    private static String publish(BillingLab lab, String text) {
        return lab.server.publish(
                "orders", ByteString.copyFromUtf8(BillingLab.body("paid", "A-1", text)), Map.of(), "A-1");
    }
}
