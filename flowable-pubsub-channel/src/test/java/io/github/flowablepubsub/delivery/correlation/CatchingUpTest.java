package io.github.flowablepubsub.delivery.correlation;

import static io.github.flowablepubsub.lab.Lab.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.util.concurrent.Uninterruptibles;
import io.github.flowablepubsub.inbox.ChannelPause.Scope;
import io.github.flowablepubsub.inbox.StoreHook;
import io.github.flowablepubsub.lab.InboxTable.Row;
import io.github.flowablepubsub.lab.Lab;
import io.github.flowablepubsub.lab.Node;
import io.github.flowablepubsub.lab.Rivals;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A message yields while a channel that may bring an older one for its instance is catching up. */
@Tag("extended")
class CatchingUpTest {

    private final CountDownLatch storesPayments = new CountDownLatch(1);
    private final StoreHook slowPayments = (messages, connection) -> {
        if (messages.get(0).channel().key().endsWith("Pay")) {
            var unused = Uninterruptibles.awaitUninterruptibly(storesPayments, 1, TimeUnit.MINUTES);
        }
    };
    private final Lab lab =
            Lab.start(TestDatabase.H2.create(), Map.of(), settings -> settings.setStoreHooks(List.of(slowPayments)));
    private final Rivals orders = new Rivals(lab, "order").withEvents();

    @AfterEach
    void stop() {
        storesPayments.countDown();
        lab.close();
    }

    private List<Row> attempted(int count) {
        String attempted = "CHANNEL_KEY_ = '" + orders.cancel + "' and ATTEMPTS_ > 0";
        eventually(
                "the cancellations' attempts", () -> lab.inbox.rows(attempted).size() == count);
        return lab.inbox.rows(attempted);
    }

    @Test
    void afterARestartOnTwoNodesNoCancellationOvertakesItsPayment() {
        List<String> ids = IntStream.range(0, 40).mapToObj(String::valueOf).toList();
        List<String> paid = ids.stream().map(orders::start).toList();
        String unpaid = orders.start("unpaid");
        lab.node.pubsub.stop();
        ids.forEach(id -> orders.publish(orders.pay, id));
        Uninterruptibles.sleepUninterruptibly(Duration.ofMillis(2)); // publish times count in milliseconds
        ids.forEach(id -> orders.publish(orders.cancel, id));
        orders.publish(orders.cancel, "unpaid");

        lab.node.pubsub.start();
        Node second = lab.anotherNode();
        try (second) {
            List<Row> cancellations = attempted(41);
            storesPayments.countDown();

            assertThat(cancellations).extracting(Row::reason).containsOnly("YIELDING");
            assertThat(cancellations.get(0).error()).contains("orderPay is catching up");
            eventually("all messages", () -> lab.inbox.rows("STATE_ <> 'OPEN'").size() == 81);
        }

        assertThat(paid).allSatisfy(order -> assertThat(orders.tasks(order)).containsExactly("paid"));
        assertThat(orders.tasks(unpaid)).containsExactly("cancelled");
    }

    @Test
    void aChannelWhoseConsumptionIsPausedDoesNotCount() {
        String order = orders.pause(orders.pay, Scope.CONSUMPTION).start("1");
        orders.publish(orders.pay, "1");

        lab.inbox.messageInState(orders.publish(orders.cancel, "1"), "DONE");

        assertThat(orders.tasks(order)).containsExactly("cancelled");
    }

    @Test
    void aBacklogOfOtherEventsDelaysNothing() {
        orders.channel("otherPay").start("settled");
        lab.inbox.messageInState(orders.publish(orders.cancel, "settled"), "DONE");
        orders.publish("otherPay", "1");
        eventually(
                "an outstanding message", () -> lab.server.stats("otherPay-sub").outstanding() == 1);
        orders.start("1");

        Row cancellation = lab.inbox.messageInState(orders.publish(orders.cancel, "1"), "DONE");

        assertThat(cancellation.error()).as("why it has yielded").isNull();
    }
}
