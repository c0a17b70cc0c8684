package io.github.flowablepubsub.engine.timers;

import static io.github.flowablepubsub.inbox.ChannelPause.Scope.CONSUMPTION;
import static io.github.flowablepubsub.lab.Lab.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.api.gax.core.CredentialsProvider;
import com.google.common.util.concurrent.Uninterruptibles;
import io.github.flowablepubsub.connection.PubSubConnection;
import io.github.flowablepubsub.lab.Lab;
import io.github.flowablepubsub.lab.Node;
import io.github.flowablepubsub.operations.HeldTimer.Cause;
import io.github.flowablepubsub.subscriber.ConsumerStatus;
import io.github.flowablepubsub.subscriber.ConsumerStatus.State;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Holds timers across a start, and on a node that does not consume. */
@Tag("extended")
@Tag("slow")
@Tag("spring-boot")
class TimerNodesTest {

    private Lab lab;
    private Deadlines orders;

    @BeforeEach
    void start() {
        lab = Lab.start(TestDatabase.POSTGRES.create(), Map.of(), settings -> settings, Deadlines::pollOften);
        orders = new Deadlines(lab);
        orders.deploy("payment", "{}");
    }

    @AfterEach
    void stop() {
        lab.close();
    }

    @Test
    void aStartingNodeCancelsOnlyTheUnpaidOrders() {
        List<String> paid = IntStream.range(0, 30)
                .mapToObj(order -> lab.startOrder("payment", "paid" + order))
                .toList();
        String unpaid = lab.startOrder("payment", "unpaid");
        stopExecutor();
        lab.node.pubsub.stop();
        IntStream.range(0, 30).forEach(order -> orders.pay("payment", "paid" + order));
        orders.pass(paid.toArray(String[]::new));
        orders.pass(unpaid);

        try (Node restarted = lab.anotherNode()) {
            assertThat(orders.outcome(unpaid)).containsExactly("cancelled");
            assertThat(paid.stream().flatMap(order -> orders.outcome(order).stream()))
                    .containsOnly("paid");
            assertThat(restarted.pubsub.isRunning()).isTrue();
        }
    }

    @Test
    void aNodeWhoseExecutorRunsBeforeThePluginHoldsItsTimers() {
        String paid = lab.startOrder("payment", "paid");
        stopExecutor();
        lab.node.pubsub.stop();

        try (Node starting = Node.start(
                lab.database, Node.settings(lab.server.endpoint()).setAutoStart(false), Deadlines::pollOften)) {
            starting.pubsub.stop(); // Spring Boot starts the plugin with the context
            orders.pay("payment", "paid");
            orders.pass(paid);
            orders.awaitHeld(paid, Cause.BACKLOG);
            starting.pubsub.start();
            assertThat(orders.outcome(paid)).containsExactly("paid");
        }
    }

    @Test
    void aNodeThatOnlyRunsJobsKnowsOfPauses() {
        String paid = lab.startOrder("payment", "paid");
        String unpaid = lab.startOrder("payment", "unpaid");
        stopExecutor();
        orders.pause("payment", CONSUMPTION);
        orders.awaitConsumer("payment", State.PAUSED);
        orders.pay("payment", "paid");
        orders.pass(paid, unpaid);

        try (Node jobsOnly = Node.start(
                lab.database, Node.settings(lab.server.endpoint()).setSubscriberEnabled(false), Deadlines::pollOften)) {
            eventually(
                    "both timers to be held", () -> jobsOnly.pubsub.heldTimers().count() == 2);
            orders.resume("payment");
            assertThat(orders.outcome(paid)).containsExactly("paid");
            assertThat(orders.outcome(unpaid)).containsExactly("cancelled");
        }
    }

    @Test
    void aChannelWhoseSubscriptionIsGoneHoldsNoTimer() {
        String unpaid = lab.startOrder("payment", "unpaid");
        lab.server.deleteSubscription("payment-sub");
        orders.awaitConsumer("payment", State.CONNECTING);

        orders.pass(unpaid);

        assertThat(orders.outcome(unpaid)).containsExactly("cancelled");
    }

    @Test
    void aNodeWhoseCredentialsKeepFailingHoldsNoTimerBesideAHealthyNode() {
        String unpaid = lab.startOrder("payment", "unpaid");
        stopExecutor();
        orders.pass(unpaid);
        CredentialsProvider vault = () -> {
            Uninterruptibles.sleepUninterruptibly(Duration.ofMillis(2500));
            throw new IOException("The vault does not answer");
        };
        var connection = new PubSubConnection("sample", null, lab.server.endpoint(), vault);

        try (Node cutOff = Node.start(
                lab.database, Node.settings(lab.server.endpoint()).setConnection(connection), Deadlines::pollOften)) {
            assertThat(orders.outcome(unpaid)).containsExactly("cancelled");
            eventually("the failure", () -> cutOff.pubsub.consumers().stream().noneMatch(ConsumerStatus::isUp));
        }
    }

    private void stopExecutor() {
        lab.node.engine.getProcessEngineConfiguration().getAsyncExecutor().shutdown();
    }
}
