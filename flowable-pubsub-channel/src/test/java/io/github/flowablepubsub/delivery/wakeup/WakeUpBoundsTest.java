package io.github.flowablepubsub.delivery.wakeup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.github.flowablepubsub.lab.InboxTable;
import io.github.flowablepubsub.lab.InterceptedDataSource;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.lab.Node;
import io.github.flowablepubsub.server.PubSubServer;
import io.github.flowablepubsub.testdb.Database;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests edge cases of reopening a waiting message when its receiver appears. The sweep runs only hourly in these tests.
 */
@Tag("no-missed-wake-up")
@Tag("extended")
class WakeUpBoundsTest {

    private static final int MANY = 300;

    private final Database database = TestDatabase.H2.create();
    private final InboxTable inbox = new InboxTable(database);
    private final PubSubServer server = PubSubServer.start();
    private final AtomicInteger laneLocks = new AtomicInteger();
    private final Node node = Node.start(
            database,
            Node.settings(server.endpoint())
                    .setSweepInterval(Duration.ofHours(1))
                    .setModelCheckIgnore(List.of("MISSING_CORRELATION:anyone/wait")),
            configuration -> configuration.setDataSource(InterceptedDataSource.wrap(database.pool(), call -> {
                if (call.done() && call.isStatement("from flw_pubsub_lane", "skip locked")) {
                    laneLocks.incrementAndGet();
                }
            })));

    @BeforeEach
    void deploy() {
        server.createTopic("replies");
        server.createSubscription("completed-sub", "replies");
        node.deployEvents(Map.of("e.event", Models.EVENT, "c.channel", Models.channel("completed-sub")));
    }

    @AfterEach
    void stop() {
        node.close();
        server.close();
    }

    private String publish(String auftragId) {
        return server.publish("replies", ByteString.copyFromUtf8(Models.completion(auftragId, 1)), Map.of(), "");
    }

    @Test
    void anExpiredMessageIsNotDeliveredEvenBeforeItIsParked() {
        node.deployProcess(Models.PROCESS);
        String late = publish("late");
        inbox.messageInState(late, "WAITING");
        inbox.sql("update FLW_PUBSUB_INBOX set EXPIRES_AT_ = dateadd(hour, -1, CURRENT_TIMESTAMP)");
        node.engine.getRuntimeService().startProcessInstanceByKey("order-fulfilment", Map.of("auftragId", "late"));
        assertThat(inbox.messageInState(late, "PARKED").reason()).isEqualTo("NO_MATCH");
        assertThat(node.engine.getTaskService().createTaskQuery().count()).isZero();
    }

    @Test
    void aWaitingMessageIsDeliveredEvenIfItsOrderKeyIsLockedWhenTheReceiverAppears() throws SQLException {
        node.deployProcess(Models.PROCESS);
        String early = publish("early");
        inbox.messageInState(early, "WAITING");
        try (Connection other = database.source().getConnection();
                Statement lock = other.createStatement()) {
            other.setAutoCommit(false);
            lock.execute("select * from FLW_PUBSUB_LANE where ORDER_KEY_ = 'early' for update");
            int before = laneLocks.get();
            node.engine.getRuntimeService().startProcessInstanceByKey("order-fulfilment", Map.of("auftragId", "early"));
            await("several failed attempts to lock the lane").until(() -> laneLocks.get() >= before + 3);
            // The row is open if its first attempt was still running when the instance started.
            assertThat(inbox.rows("STATE_ in ('WAITING', 'OPEN')")).hasSize(1);
            other.rollback();
        }
        inbox.messageInState(early, "DONE"); // the hourly sweep can't be the cause
    }

    @Test
    void aReceiverThatTakesOneOfManyMessagesLeavesTheOthersWaiting() {
        String any = Models.catchEvent("wait")
                .replace("<flowable:eventCorrelationParameter name=\"auftragId\" value=\"${auftragId}\"/>", "");
        assertThat(any).doesNotContain("eventCorrelationParameter");
        node.deployProcess(Models.process("anyone", any, ""));
        for (int i = 0; i < MANY; i++) {
            publish("m" + i);
        }
        await().atMost(Duration.ofSeconds(60))
                .until(() -> inbox.rows("STATE_ = 'WAITING'").size() == MANY);
        node.engine.getRuntimeService().startProcessInstanceByKey("anyone");
        await().atMost(Duration.ofSeconds(60))
                .until(() -> inbox.rows("STATE_ = 'DONE'").size() == 1);
        await().during(Duration.ofSeconds(1)).untilAsserted(() -> {
            assertThat(inbox.rows("STATE_ = 'WAITING'")).hasSize(MANY - 1);
            assertThat(inbox.rows("ATTEMPTS_ > 2")).isEmpty();
            // The bound is loose, because a few more messages are reopened if the first delivery is slow.
            assertThat(inbox.rows("ATTEMPTS_ = 2")).hasSizeLessThan(MANY / 4);
        });
    }
}
