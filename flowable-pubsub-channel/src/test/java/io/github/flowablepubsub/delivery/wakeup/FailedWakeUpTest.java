package io.github.flowablepubsub.delivery.wakeup;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.flowablepubsub.lab.InboxTable;
import io.github.flowablepubsub.lab.InterceptedDataSource;
import io.github.flowablepubsub.lab.Lab;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.testdb.Database;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests that a waiting message is delivered to its new receiver even if the query that looks for the message fails
 * once. The sweep runs only hourly, so it can't deliver the message instead.
 */
@Tag("no-missed-wake-up")
@Tag("extended")
class FailedWakeUpTest {

    private final AtomicBoolean failNextWakeUp = new AtomicBoolean();

    @Test
    void reopeningAWaitingMessageForANewReceiverIsRetriedAfterADatabaseFailure() {
        Database database = TestDatabase.H2.create();
        try (Lab lab = Lab.start(
                database,
                Map.of(),
                settings -> settings.setSweepInterval(Duration.ofHours(1)),
                engine -> engine.setDataSource(InterceptedDataSource.wrap(database.pool(), this::intercept)))) {
            lab.node.deployProcess(Models.chain("order", Models.catchEvent("wait"), Models.userTask("invoice")));
            InboxTable.Row early = lab.channel("orders", "{}").complete("orders", "4711", "WAITING");

            failNextWakeUp.set(true);
            String instance = lab.startOrder("order", "4711");
            Lab.eventually("the wake-up to fail", () -> !failNextWakeUp.get());

            lab.done(early);
            assertThat(lab.tasks(instance)).isOne();
        }
    }

    private void intercept(InterceptedDataSource.Call call) throws SQLException {
        if (Thread.currentThread().getName().startsWith("pubsub-wake-up")
                && call.isStatement("flw_pubsub_match_key")
                && failNextWakeUp.getAndSet(false)) {
            throw new SQLException("the connection is gone", "08006");
        }
    }
}
