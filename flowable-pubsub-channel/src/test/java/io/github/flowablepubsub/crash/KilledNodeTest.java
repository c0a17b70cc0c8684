package io.github.flowablepubsub.crash;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.util.concurrent.Uninterruptibles;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Kills a node's JVM with SIGKILL before and after the commits that store and deliver a message. Pub/Sub and the
 * database keep running.
 */
@Tag("extended")
@Tag("slow")
class KilledNodeTest {

    /** One order per relay thread, so that every thread is in a delivery. */
    private static final int ORDERS = 4;

    private static final Duration SHORT = Duration.ofMillis(500);

    /**
     * In camunda/camunda#26926, a crash between triggering an instance and marking the message as done caused the
     * instance to be triggered twice.
     */
    // Regression test for camunda/camunda#26926
    @Tag("one-transaction")
    @ParameterizedTest
    @EnumSource(names = {"BEFORE_COMMIT", "AFTER_COMMIT"})
    void eachInstanceIsTriggeredOnceIfTheNodeCrashesJustBeforeOrAfterTheDeliveryCommits(ChildMain.Hang point) {
        try (Setting setting = new Setting(TestDatabase.POSTGRES)) {
            CrashNode starter = setting.node("starter", CrashNode.Role.STARTER).deploy(setting.database, "{}");
            orders().forEach(order -> starter.startOrder(order, 1));
            ChildNode child = setting.child("child", point, CrashNode.Role.FULL.sweeping(SHORT));
            child.awaitSignals("started", 1);
            orders().forEach(order -> setting.publish(order, 0));
            child.awaitSignals("hangs", ORDERS);
            child.kill();

            boolean committed = point == ChildMain.Hang.AFTER_COMMIT;
            assertThat(setting.database.rows(committed ? "DONE" : "OPEN")).isEqualTo(ORDERS);
            assertThat(setting.effects()).isEqualTo(committed ? ORDERS : 0);

            setting.node("survivor", CrashNode.Role.RELAY.sweeping(SHORT));
            setting.awaitRows("DONE", ORDERS);
            orders().forEach(order -> assertThat(setting.effects(order)).containsExactly("0"));
            assertThat(setting.database.strings("select distinct NODE_ from LEDGER"))
                    .containsExactly(committed ? "child" : "survivor");
            // each instance was triggered exactly once, so it waits for its second message
            assertThat(starter.engine
                            .getRuntimeService()
                            .createExecutionQuery()
                            .activityId("wait")
                            .count())
                    .isEqualTo(ORDERS);
            orders().forEach(order -> setting.publish(order, 1));
            setting.node("consumer", CrashNode.Role.FULL);
            setting.awaitRows("DONE", 2 * ORDERS);
            orders().forEach(order -> assertThat(setting.effects(order)).containsExactly("0", "1"));
            assertThat(starter.engine
                            .getRuntimeService()
                            .createProcessInstanceQuery()
                            .count())
                    .isZero();
        }
    }

    @Test
    void aMessageStoredButNotAckedBeforeACrashIsDeduplicated() {
        try (Setting setting = new Setting(TestDatabase.POSTGRES)) {
            CrashNode starter = setting.node("starter", CrashNode.Role.STARTER).deploy(setting.database, "{}");
            starter.startOrder("A", 0);
            ChildNode child = setting.child("child", ChildMain.Hang.AFTER_STORE_COMMIT, CrashNode.Role.FULL);
            child.awaitSignals("started", 1);
            setting.publish("A", 0);
            child.awaitSignals("hangs", 1);
            child.kill();
            assertThat(setting.database.rows("OPEN")).isEqualTo(1);
            assertThat(setting.server.unacked(Models.SUBSCRIPTION)).isEqualTo(1);

            expireLeasesOfKilledNode(setting);
            setting.node("store", CrashNode.Role.STORE);
            setting.server.awaitEmpty(Models.SUBSCRIPTION, Duration.ofSeconds(60));
            await().untilAsserted(() -> assertThat(setting.database.strings("select DUPLICATES_ from FLW_PUBSUB_INBOX"))
                    .containsExactly("1"));
            setting.node("relay", CrashNode.Role.RELAY.sweeping(SHORT));
            setting.awaitRows("DONE", 1);
            assertThat(setting.effects("A")).containsExactly("0");
        }
    }

    @Test
    void aMessageNotStoredBeforeACrashIsRedelivered() {
        try (Setting setting = new Setting(TestDatabase.POSTGRES)) {
            CrashNode starter = setting.node("starter", CrashNode.Role.STARTER).deploy(setting.database, "{}");
            starter.startOrder("A", 0);
            ChildNode child = setting.child("child", ChildMain.Hang.BEFORE_STORE_COMMIT, CrashNode.Role.FULL);
            child.awaitSignals("started", 1);
            setting.publish("A", 0);
            child.awaitSignals("hangs", 1);
            // Before the commit, the message exists only in Pub/Sub.
            assertThat(setting.server.unacked(Models.SUBSCRIPTION)).isEqualTo(1);
            child.kill();
            assertThat(setting.database.rows("OPEN")).isZero();

            expireLeasesOfKilledNode(setting);
            setting.node("survivor", CrashNode.Role.FULL);
            setting.awaitRows("DONE", 1);
            setting.server.awaitEmpty(Models.SUBSCRIPTION, Duration.ofSeconds(60));
            assertThat(setting.database.strings("select DUPLICATES_ from FLW_PUBSUB_INBOX"))
                    .containsExactly("0");
            assertThat(setting.effects("A")).containsExactly("0");
        }
    }

    /**
     * Makes Pub/Sub redeliver the killed node's unacked messages. Waits for that node's stream to close first, so that
     * the messages are not sent to the dead stream.
     */
    private static void expireLeasesOfKilledNode(Setting setting) {
        await().until(() -> setting.server.stats(Models.SUBSCRIPTION).openStreams() == 0);
        setting.server.expireLeases(Models.SUBSCRIPTION);
    }

    /**
     * A service task that exhausts the heap kills its node. Unless such a crash counts as a failed attempt, the message
     * would keep killing one node after another.
     */
    @Tag("nothing-stops-the-rest")
    @Test
    void aCrashDuringAStepCountsAsAFailedAttempt() {
        try (Setting setting = new Setting(TestDatabase.POSTGRES)) {
            CrashNode starter = setting.node("starter", CrashNode.Role.STARTER).deploy(setting.database, "{}");
            ChildNode child = setting.child("child", ChildMain.Hang.IN_PROCESS, CrashNode.Role.FULL.sweeping(SHORT));
            child.awaitSignals("started", 1);
            setting.publish("A", 0);
            setting.awaitRows("WAITING", 1);
            starter.startOrder("A", 0);
            child.awaitSignals("hangs", 1);
            await().untilAsserted(() -> assertThat(setting.database.strings("select REASON_ from FLW_PUBSUB_INBOX"))
                    .containsExactly("IN_WORK"));
            child.kill();

            CrashNode survivor = setting.node("survivor", CrashNode.Role.RELAY.sweeping(SHORT));
            await().until(() -> survivor.pubsub.inbox().get(1).orElseThrow().attempts() == 1);
            // The retry runs after the backoff delay.
            setting.awaitRows("DONE", 1);
            assertThat(setting.database.strings("select ATTEMPTS_ from FLW_PUBSUB_INBOX"))
                    .containsExactly("2");
            assertThat(setting.effects("A")).containsExactly("0");
        }
    }

    /**
     * While one node runs the service task, the inbox row has the reason {@code IN_WORK}. A second node keeps trying to
     * lock the row's order key, and must not conclude that the first node has crashed.
     */
    @Test
    void aLongRunningServiceTaskThatThrowsIsRecordedAsAProcessFailureRatherThanANodeCrash() {
        try (Setting setting = new Setting(TestDatabase.POSTGRES)) {
            CrashNode working = setting.node("working", CrashNode.Role.FULL.sweeping(SHORT))
                    .deploy(setting.database, "{\"retry\": {\"initialDelay\": \"PT1H\", \"maxDelay\": \"PT1H\"}}");
            CountDownLatch bothLook = new CountDownLatch(1);
            Effect.hook("working", (moment, order, seq) -> {
                Uninterruptibles.awaitUninterruptibly(bothLook);
                throw new IllegalStateException("out of paper");
            });
            Effect.hook("other", (moment, order, seq) -> {
                throw new IllegalStateException("must not work on it");
            });
            orders().forEach(order -> working.startOrder(order, 0));
            orders().forEach(order -> setting.publish(order, 0));
            await().until(() -> setting.database.count("FLW_PUBSUB_INBOX", "REASON_ = 'IN_WORK'") == ORDERS);
            AtomicInteger laneLocks = new AtomicInteger();
            setting.node("other", CrashNode.Role.RELAY.sweeping(Duration.ofMillis(100)), call -> {
                if (call.done() && call.isStatement("from flw_pubsub_lane", "skip locked")) {
                    laneLocks.incrementAndGet();
                }
            });
            await("the other node to try the locked lanes").until(() -> laneLocks.get() >= 3 * ORDERS);
            bothLook.countDown();
            String failed = "REASON_ = 'PROCESS_FAILED' and ATTEMPTS_ = 1 and LAST_ERROR_ like '%out of paper'";
            await().until(() -> setting.database.count("FLW_PUBSUB_INBOX", failed) == ORDERS);
        }
    }

    private static List<String> orders() {
        return IntStream.range(0, ORDERS).mapToObj(i -> "A" + i).toList();
    }
}
