package io.github.flowablepubsub.crash;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.github.flowablepubsub.lab.InterceptedDataSource;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests inbox rows that commit in a different order than their ids were assigned. In Eventuous#222 and
 * RailsEventStore#106, a reader continued from the highest id that it had seen, and skipped rows that committed later
 * with a lower id.
 */
@Tag("extended")
class CommitOrderTest {

    private static final Duration SHORT = Duration.ofMillis(100);

    /** Limits each consumer to one outstanding message, so that a second message goes to the other consumer. */
    private static final String ONE_OUTSTANDING = "{}, \"consumer\": {\"maxOutstandingMessages\": 1}";

    private static final int LATER = 5;

    /**
     * After {@code arm()}, blocks the next commit that stores messages in the inbox. Also counts the relay's full
     * sweeps.
     */
    private static final class Gate implements InterceptedDataSource.Interceptor, AutoCloseable {
        private final AtomicBoolean armed = new AtomicBoolean();
        private final CountDownLatch held = new CountDownLatch(1);
        private final CountDownLatch opened = new CountDownLatch(1);
        private final Semaphore wholePasses = new Semaphore(0);

        @Override
        public void on(InterceptedDataSource.Call call) {
            if (!call.done() && call.isCommitOf("insert into flw_pubsub_inbox") && armed.compareAndSet(true, false)) {
                held.countDown();
                awaitOn(opened);
            } else if (call.done() && beginsFullSweep(call)) {
                wholePasses.release();
            }
        }

        /** A full sweep begins by reading the database's clock, which other threads read too. */
        private static boolean beginsFullSweep(InterceptedDataSource.Call call) {
            return Thread.currentThread().getName().equals("pubsub-sweep") && call.isStatement("pubsub.schema.version");
        }

        Gate arm() {
            armed.set(true);
            return this;
        }

        void awaitHeld() {
            awaitOn(held);
        }

        /** Waits until the relay has begun {@code count} more full sweeps. */
        void awaitWholePasses(int count) throws InterruptedException {
            wholePasses.drainPermits();
            assertThat(wholePasses.tryAcquire(count, 30, TimeUnit.SECONDS)).isTrue();
        }

        private static void awaitOn(CountDownLatch latch) {
            try {
                assertThat(latch.await(30, TimeUnit.SECONDS)).isTrue();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }

        void open() {
            opened.countDown();
        }

        @Override
        public void close() {
            open();
        }
    }

    // Regression test for Eventuous#222, RailsEventStore#106
    @Test
    void aRowWithALowerIdThatCommitsLaterIsNotSkipped() throws Exception {
        try (Setting setting = new Setting(TestDatabase.POSTGRES);
                Gate slow = new Gate();
                Gate fast = new Gate()) {
            CrashNode starter =
                    setting.node("starter", CrashNode.Role.STARTER).deploy(setting.database, ONE_OUTSTANDING);
            List.of("A", "B").forEach(order -> starter.startOrder(order, 0));
            setting.node("slow", CrashNode.Role.STORE, slow.arm());
            setting.publish("A", 0);
            slow.awaitHeld();
            setting.node("fast", CrashNode.Role.FULL.sweeping(SHORT), fast);
            setting.publish("B", 0);
            setting.awaitRows("DONE", 1);
            // Let three full sweeps run while the row with the lower id is uncommitted, so that the relay has a chance
            // to skip it.
            fast.awaitWholePasses(3);
            slow.open();

            setting.awaitRows("DONE", 2);
            assertThat(setting.database.strings("select ORDER_KEY_ from FLW_PUBSUB_INBOX order by ID_"))
                    .containsExactly("A", "B");
            assertThat(setting.database.strings("select ORDER_KEY_ from LEDGER order by ID_"))
                    .containsExactly("B", "A");
        }
    }

    /**
     * Without an ordering key, the Pub/Sub client hands over later messages while an earlier message is still being
     * stored. The consumer must not commit the later messages first.
     */
    // Regression test for Eventuous#222, RailsEventStore#106
    @Test
    void messagesThatOneConsumerReceivedInOrderStayInOrder() throws Exception {
        try (Setting setting = new Setting(TestDatabase.POSTGRES);
                Gate gate = new Gate()) {
            CrashNode starter = setting.node("starter", CrashNode.Role.STARTER).deploy(setting.database, "{}");
            starter.startOrder("A", LATER);
            setting.node("node", CrashNode.Role.FULL.sweeping(SHORT), gate);
            publishWithoutKey(setting, 0);
            setting.awaitRows("DONE", 1);
            // The first message has created the order key's lock row, so no later transaction blocks on inserting that
            // row.
            gate.arm();
            publishWithoutKey(setting, 1);
            gate.awaitHeld();
            IntStream.rangeClosed(2, LATER).forEach(number -> publishWithoutKey(setting, number));
            await().until(
                            () -> setting.server.stats(Models.SUBSCRIPTION).deliveries(),
                            deliveries -> deliveries == LATER + 1);
            gate.awaitWholePasses(2);
            assertThat(setting.database.count("FLW_PUBSUB_INBOX", "1 = 1")).isEqualTo(1);
            gate.open();

            setting.awaitRows("DONE", LATER + 1);
            assertThat(setting.effects("A")).containsExactly("0", "1", "2", "3", "4", "5");
        }
    }

    private static void publishWithoutKey(Setting setting, int number) {
        ByteString body = ByteString.copyFromUtf8(Models.tranche("A", number));
        setting.server.publish(Models.TOPIC, body, Map.of(), "");
    }
}
