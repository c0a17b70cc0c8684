package io.github.flowablepubsub.delivery.relay;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.util.concurrent.Uninterruptibles;
import io.github.flowablepubsub.engine.PubSubSettings;
import io.github.flowablepubsub.lab.Lab;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.lab.Node;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import org.flowable.engine.delegate.JavaDelegate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the delivery of a backlog with more messages than the relay reads in one query. */
@Tag("one-at-a-time")
@Tag("spring-boot")
@Tag("extended")
class BacklogTest {
    private static final int MESSAGES = 700;

    @Test
    void aRelayThatWasIdleDeliversAWholeBacklogWithoutWaitingForTheNextSweep() {
        try (Lab lab = Lab.start(TestDatabase.H2.create(), Map.of(), settings -> settings.setRelayEnabled(false))) {
            lab.channel("orders", "{}");
            lab.node.deployProcess(Models.chain("order", Models.catchEvent("wait"), Models.service("bill", "billing")));
            CountDownLatch answers = new CountDownLatch(1);
            JavaDelegate billing = execution -> Uninterruptibles.awaitUninterruptibly(answers);
            PubSubSettings settings = Node.settings(lab.server.endpoint())
                    .setSubscriberEnabled(false)
                    .setSweepInterval(Duration.ofHours(1));
            try (Node relay =
                    Node.start(lab.database, settings, engine -> engine.setBeans(Map.of("billing", billing)))) {
                await("an idle sweep").during(Duration.ofSeconds(1)).until(relay.pubsub::isRelayRunning);
                relay.pubsub.stop();
                for (int i = 0; i < MESSAGES; i++) {
                    lab.startOrder("order", "A-" + i);
                    lab.publish("orders", Models.completion("A-" + i, 1));
                }
                Lab.eventually("stored by the other node", () -> lab.database.rows("OPEN") == MESSAGES);

                relay.pubsub.start();
                await("the sweep ends before the first delivery")
                        .during(Duration.ofSeconds(1))
                        .until(() -> lab.database.rows("DONE") == 0);
                answers.countDown();

                await().atMost(Duration.ofSeconds(60)).untilAsserted(() -> assertThat(lab.database.rows("DONE"))
                        .isEqualTo(MESSAGES));
            }
        }
    }
}
