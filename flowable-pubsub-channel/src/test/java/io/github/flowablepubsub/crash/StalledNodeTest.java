package io.github.flowablepubsub.crash;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.base.Stopwatch;
import com.google.common.util.concurrent.Uninterruptibles;
import io.github.flowablepubsub.inbox.InboxMessage;
import io.github.flowablepubsub.lab.InterceptedDataSource.Kind;
import io.github.flowablepubsub.lab.LogLines;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.sql.SQLException;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests a relay thread that stalls just after its transaction has ended, as during a long garbage collection or while
 * waiting for a database connection.
 */
@Tag("extended")
class StalledNodeTest {

    private static final String ONE_ATTEMPT = "{\"retry\": {\"initialDelay\": \"PT1H\", \"maxDelay\": \"PT1H\"}}";

    private final Setting setting = new Setting(TestDatabase.H2);
    private final LogLines log = new LogLines();
    private final CountDownLatch step = new CountDownLatch(1);
    private final CountDownLatch stall = new CountDownLatch(1);

    @AfterEach
    void close() {
        step.countDown();
        stall.countDown();
        setting.close();
        log.close();
    }

    @Test
    void aStalledNodeStillRecordsItsDeliveryErrorAfterAnotherNodePresumedItDead() {
        AtomicReference<Thread> failed = new AtomicReference<>();
        CrashNode slow = setting.node("slow", CrashNode.Role.FULL, call -> {
                    if (call.kind() == Kind.CONNECT && Thread.currentThread().equals(failed.get())) {
                        Uninterruptibles.awaitUninterruptibly(stall);
                    }
                })
                .deploy(setting.database, ONE_ATTEMPT);
        Effect.hook("slow", (moment, order, seq) -> {
            Uninterruptibles.awaitUninterruptibly(step);
            failed.set(Thread.currentThread());
            throw new IllegalStateException(new SQLException("the ledger is busy", "57014"));
        });
        send(slow, "A");
        awaitReason("A", "IN_WORK");
        setting.node("other", CrashNode.Role.RELAY.sweeping(Duration.ofMillis(100)));

        Stopwatch sinceFailure = Stopwatch.createStarted();
        step.countDown();
        await().pollInterval(Duration.ofMillis(20)).until(() -> {
            // Unpark the relay threads spuriously. That must not shorten the grace period before the other node
            // presumes the stalled node dead.
            Thread.getAllStackTraces().keySet().stream()
                    .filter(thread -> thread.getName().startsWith("pubsub-relay"))
                    .forEach(LockSupport::unpark);
            return "PROCESS_FAILED".equals(first(slow).reason());
        });
        assertThat(sinceFailure.elapsed()).as("the grace period").isGreaterThanOrEqualTo(Duration.ofSeconds(1));
        assertThat(first(slow).error())
                .as("the stored phrase by which a node of any release recognizes the presumed crash")
                .isEqualTo("A delivery attempt ended without a result. Its node may have died, stalled or lost the"
                        + " database ‖ none");
        stall.countDown();

        await().untilAsserted(() -> assertThat(first(slow).error()).contains("the ledger is busy"));
        assertThat(first(slow))
                .extracting(InboxMessage::reason, InboxMessage::attempts, InboxMessage::failedSince)
                .containsExactly("INFRASTRUCTURE_FAILED", 1, null);
        await().untilAsserted(() -> assertThat(log.all())
                .satisfiesOnlyOnce(line -> assertThat(line).contains(", row 1,", "may have died"))
                .satisfiesOnlyOnce(line -> assertThat(line).contains(", row 1,", "This node has not crashed")));
    }

    @Test
    void aNodeThatStallsAfterRecordingAFailedDeliveryDoesNotMarkTheMessageAsInProgress() {
        AtomicReference<Thread> failed = new AtomicReference<>();
        AtomicBoolean stalled = new AtomicBoolean();
        CrashNode slow = setting.node("slow", CrashNode.Role.FULL, call -> {
                    if (call.done()
                            && call.isCommitOf("flw_pubsub_inbox", ", state_ = ", ", attempts_ = ?")
                            && Thread.currentThread().equals(failed.get())) {
                        stalled.set(true);
                        Uninterruptibles.awaitUninterruptibly(stall);
                    }
                })
                .deploy(setting.database, ONE_ATTEMPT);
        Effect.hook("slow", (moment, order, seq) -> {
            if (order.equals("A")) {
                failed.set(Thread.currentThread());
                throw new IllegalStateException("billing is down");
            }
            Uninterruptibles.awaitUninterruptibly(step);
        });
        send(slow, "A");
        await().untilTrue(stalled);

        // Long-running deliveries get the reason IN_WORK. Once the later delivery B has that reason, enough time has
        // passed for A to have got it by mistake.
        send(slow, "B");
        awaitReason("B", "IN_WORK");

        assertThat(first(slow).reason()).isEqualTo("PROCESS_FAILED");
    }

    private void send(CrashNode node, String order) {
        node.startOrder(order, 0);
        setting.publish(order, 0);
    }

    private void awaitReason(String order, String reason) {
        String condition = "ORDER_KEY_ = '" + order + "' and REASON_ = '" + reason + "'";
        await(condition).until(() -> setting.database.count("FLW_PUBSUB_INBOX", condition) == 1);
    }

    private static InboxMessage first(CrashNode node) {
        return node.pubsub.inbox().get(1).orElseThrow();
    }
}
