package io.github.flowablepubsub.delivery;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.util.concurrent.Uninterruptibles;
import io.github.flowablepubsub.lab.FragileSource;
import io.github.flowablepubsub.lab.InboxTable;
import io.github.flowablepubsub.lab.Lab;
import io.github.flowablepubsub.lab.LogLines;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.lab.Node;
import io.github.flowablepubsub.server.PubSubServer;
import io.github.flowablepubsub.testdb.Database;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.flowable.common.engine.impl.context.Context;
import org.flowable.common.engine.impl.db.DbSqlSession;
import org.flowable.engine.delegate.JavaDelegate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests deliveries during which PostgreSQL or a connection pooler ends the session or loses a prepared statement. The
 * message is not at fault, so it must not be parked.
 */
@Tag("spring-boot")
@Tag("extended")
@Tag("slow")
class SessionTimeoutTest {

    private static final String IMPATIENT =
            "{\"retry\": {\"initialDelay\": \"PT0.05S\", \"maxDelay\": \"PT0.2S\", \"giveUpAfter\": \"PT1S\"}}";

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void aDeliveryThatExceedsTheIdleInTransactionTimeoutIsRetried_andAWarningNamesTheSetting(int nodes) {
        AtomicBoolean slow = new AtomicBoolean(true);
        AtomicInteger runs = new AtomicInteger();
        JavaDelegate step = execution -> {
            runs.incrementAndGet();
            if (slow.get()) {
                setIdleTimeout(nodes == 1 ? 200 : 2500);
                // With two nodes, sleep long enough for the other node to see the row as IN_WORK after the session's
                // locks are gone.
                Uninterruptibles.sleepUninterruptibly(Duration.ofMillis(nodes == 1 ? 700 : 4500));
            }
        };
        try (Lab lab = Lab.start(TestDatabase.POSTGRES, Map.of("step", step));
                Node second = nodes == 2 ? lab.anotherNode() : null;
                LogLines log = new LogLines()) {
            lab.channel("orders", IMPATIENT);
            lab.node.deployProcess(Models.chain(
                    "order", Models.catchEvent("wait"), Models.service("bill", "step"), Models.userTask("billed")));
            String instance = lab.startOrder("order", "A-1");

            String id = lab.publish("orders", Models.completion("A-1", 1));

            Lab.eventually("retried", () -> runs.get() >= 4 || lab.database.rows("PARKED") > 0);
            assertThat(lab.database.rows("PARKED")).isZero();
            assertThat(log.all())
                    .anyMatch(line -> line.startsWith("WARN") && line.contains("idle_in_transaction_session_timeout"))
                    .noneMatch(line -> line.contains("max_allowed_packet"));
            slow.set(false);
            lab.inbox.messageInState(id, "DONE");
            assertThat(lab.tasks(instance)).isEqualTo(1);
            assertThat(second == null || second.pubsub.relayFailure().isEmpty()).isTrue();
        }
    }

    /**
     * Simulates a Flowable upgrade that adds columns while the node runs. The node's prepared queries then fail once
     * with SQLSTATE 0A000.
     */
    @Test
    void addingAColumnToFlowablesTablesAtRuntimeDoesNotCauseMessagesToBeParked() {
        try (Lab lab = Lab.start(TestDatabase.POSTGRES)) {
            lab.channel("orders", "{\"retry\": {\"initialDelay\": \"PT0.05S\"}}");
            lab.node.deployProcess(Models.chain("order", Models.catchEvent("wait"), Models.userTask("billed")));
            IntStream.range(0, 40).forEach(i -> lab.startOrder("order", "A-" + i));
            for (int i = 0; i < 30; i++) {
                lab.inbox.messageInState(lab.publish("orders", Models.completion("A-" + i, 1)), "DONE");
            }

            lab.database.update("alter table ACT_RU_EVENT_SUBSCR add column NEW_ varchar(10)");
            lab.database.update("alter table ACT_RU_EXECUTION add column NEW_ varchar(10)");
            IntStream.range(30, 40).forEach(i -> lab.publish("orders", Models.completion("A-" + i, 1)));

            Lab.eventually("all finished", () -> lab.database.rows("DONE") + lab.database.rows("PARKED") == 40);
            assertThat(lab.database.rows("PARKED")).isZero();
        }
    }

    private static void setIdleTimeout(int millis) {
        Connection connection = Context.getCommandContext()
                .getSession(DbSqlSession.class)
                .getSqlSession()
                .getConnection();
        try (Statement statement = connection.createStatement()) {
            statement.execute("set local idle_in_transaction_session_timeout = " + millis);
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"26000", "42P05"})
    void aLostPreparedStatementIsLoggedWithTheJdbcOptionThatPreventsIt(String state) {
        Database database = TestDatabase.H2.create();
        FragileSource fragile = new FragileSource(database.pool());
        InboxTable inbox = new InboxTable(database);
        try (PubSubServer server = PubSubServer.start();
                LogLines log = new LogLines();
                Node node = Node.start(
                        database, Node.settings(server.endpoint()), engine -> engine.setDataSource(fragile.source()))) {
            server.createTopic("orders");
            server.createSubscription("orders-sub", "orders");
            node.deployEvents(Map.of("e.event", Models.EVENT, "c.channel", Models.channel("orders-sub", IMPATIENT)));
            node.deployProcess(Models.PROCESS);
            node.engine.getRuntimeService().startProcessInstanceByKey("order-fulfilment", Map.of("auftragId", "A-1"));
            fragile.refuse(
                    sql -> sql.contains("act_ru_event_subscr")
                            && Thread.currentThread().getName().startsWith("pubsub-relay"),
                    new SQLException("prepared statement \"S_1\" is not the one that was prepared", state));

            String id = server.publish("orders", Models.completion("A-1", 1));

            Lab.eventually("a failure", () -> !inbox.rows("REASON_ is not null").isEmpty());
            assertThat(inbox.rows().get(0).reason()).isEqualTo("INFRASTRUCTURE_FAILED");
            fragile.heal();
            inbox.messageInState(id, "DONE");
            assertThat(log.all()).anyMatch(line -> line.startsWith("ERROR") && line.contains("prepareThreshold=0"));
            assertThat(node.pubsub.relayFailure().orElse(""))
                    .as("although other transactions succeed")
                    .contains("prepareThreshold=0");
        }
    }
}
