package io.github.flowablepubsub.crash;

import static io.github.flowablepubsub.crash.JobNode.THREADS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.github.flowablepubsub.crash.JobNode.Point;
import io.github.flowablepubsub.server.PubSubServer;
import io.github.flowablepubsub.testdb.Database;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.time.Duration;
import java.util.TimeZone;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** Sends real signals to a node in a child JVM, while it runs eight jobs and has as many in its queue. */
@Tag("extended")
@Tag("slow")
@Tag("spring-boot")
@DisabledOnOs(OS.WINDOWS)
class DeadProcessTest {

    private static final int ORDERS = 2 * THREADS;

    private final PubSubServer server = PubSubServer.start();
    private final Database database = TestDatabase.POSTGRES.create();

    @BeforeEach
    void deploy() {
        JobNode.deploy(database, server);
    }

    @AfterEach
    void stopServer() {
        server.close();
    }

    @Test
    void aStoppedAndContinuedProcessBeginsNoStepTwice() {
        try (ChildNode child = child(/* fast= */ true);
                JobNode survivor = new JobNode(database, server.endpoint(), options -> {}).holdAt(Point.BEFORE_LOCK)) {
            stopBetweenHeartbeats(child);
            survivor.awaitAt(Point.BEFORE_LOCK, ORDERS - THREADS);

            child.send("CONT");
            child.release();
            child.awaitSignals("idle", 1);
            survivor.letGo(Point.BEFORE_LOCK);

            JobNode.eventually("all bookings", () -> booked() == ORDERS);
            assertThat(JobNode.begins(database).values()).hasSize(ORDERS).containsOnly(1L);
        }
    }

    /** Tests the timers themselves, so it shortens none of them. */
    @Test
    void withDefaultSettingsTheOrdersOfAKilledProcessAreBookedWithinMinutes() {
        try (ChildNode child = child(/* fast= */ false);
                JobNode survivor = new JobNode(database, server.endpoint(), options -> options.fast = false)) {
            child.kill();

            await().pollInterval(Duration.ofSeconds(1))
                    .between(Duration.ofSeconds(85), Duration.ofMinutes(4))
                    .until(() -> booked() == ORDERS);
            survivor.awaitIdleAfter(ORDERS);
            assertThat(database.count("BEGUN", "1 = 1")).isEqualTo(THREADS + ORDERS);
        }
    }

    /** A node that is stopped within a heartbeat holds its counter's row, and so keeps its jobs. */
    private void stopBetweenHeartbeats(ChildNode child) {
        String rows = "select NAME_ from ACT_GE_PROPERTY";
        JobNode.eventually("no counter to be locked", () -> {
            child.send("CONT");
            child.send("STOP");
            return database.strings(rows + " for update skip locked").containsAll(database.strings(rows));
        });
    }

    private ChildNode child(boolean fast) {
        ChildNode child = ChildNode.start(
                "child",
                "384m",
                JobNode.class,
                database.kind().name(),
                database.url(),
                server.endpoint(),
                Boolean.toString(fast),
                Integer.toString(ORDERS),
                TimeZone.getDefault().getID());
        child.awaitSignals("running", 1);
        return child;
    }

    private long booked() {
        return database.count("ACT_RU_TASK", "1 = 1");
    }
}
