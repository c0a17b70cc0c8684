package io.github.flowablepubsub.delivery.wakeup;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.util.concurrent.Uninterruptibles;
import io.github.flowablepubsub.lab.InboxTable;
import io.github.flowablepubsub.lab.InterceptedDataSource;
import io.github.flowablepubsub.lab.Lab;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.lab.Node;
import io.github.flowablepubsub.testdb.Database;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** An event's deployment commits after a delivery attempt has missed it, but before the row is seen as waiting. */
@Tag("extended")
@Tag("no-missed-wake-up")
class EventDeploymentRaceTest {
    private static final AtomicBoolean HOLD = new AtomicBoolean();
    private static final Semaphore HELD = new Semaphore(0);
    private static final Semaphore RELEASED = new Semaphore(0);
    private static final Database DATABASE = TestDatabase.POSTGRES.create();

    /** Sweeps so rarely that no sweep can hide a missed wake-up. */
    private static final Lab LAB = Lab.start(
            DATABASE,
            Map.of(),
            settings -> settings.setSweepInterval(Duration.ofMinutes(10)),
            engine -> engine.setDataSource(InterceptedDataSource.wrap(DATABASE.pool(), call -> {
                if (!call.done() && call.isCommitOf("insert into", "flw_pubsub_match_key") && HOLD.getAndSet(false)) {
                    HELD.release();
                    assertThat(Uninterruptibles.tryAcquireUninterruptibly(RELEASED, Duration.ofMinutes(2)))
                            .isTrue();
                }
            })));

    @AfterAll
    static void close() {
        LAB.close();
    }

    /** The deployment comes from a node that does not deliver, so that no later wake-up can find the row. */
    private static String publishDuringDeployment(String event, String deployedEvent) throws InterruptedException {
        LAB.channel(event, "{}", "{\"fixedValue\": \"" + event + "\"}");
        try (Node deployer =
                Node.start(DATABASE, Node.settings(LAB.server.endpoint()).setAutoStart(false))) {
            HOLD.set(true);
            String message = LAB.publish(event, "{\"auftragId\": \"A-1\"}");
            assertThat(HELD.tryAcquire(1, TimeUnit.MINUTES)).isTrue();
            deployer.deployEvents(Map.of("e.event", Models.event(deployedEvent)));
            RELEASED.release();
            return message;
        }
    }

    @Test
    void theMessageWaitsForItsOrder_andIsDeliveredWhenTheOrderWaits() throws InterruptedException {
        LAB.node.deployProcess(Models.chain("paying", Models.catchEvent("wait", "paid"), Models.userTask("book")));

        String message = publishDuringDeployment("paid", "paid");

        Lab.eventually(
                "waits for its order",
                () -> LAB.inbox
                                .rows("REASON_ = 'NO_MATCH' and EVENT_KEY_ = 'paid'")
                                .size()
                        == 1);
        LAB.startOrder("paying", "A-1");
        LAB.inbox.messageInState(message, "DONE");
        assertThat(LAB.tasksOf("paying")).isOne();
    }

    @Test
    void theDeploymentOfAnotherEventLeavesTheMessageWaiting() throws InterruptedException {
        String message = publishDuringDeployment("shipped", "returned");

        InboxTable.Row row = LAB.inbox.messageInState(message, "WAITING");
        LAB.complete("shipped", "A-2", "WAITING");

        assertThat(row.reason()).isEqualTo("NO_EVENT_DEFINITION");
        assertThat(LAB.inbox.messageInState(message, "WAITING").attempts()).isOne();
    }
}
