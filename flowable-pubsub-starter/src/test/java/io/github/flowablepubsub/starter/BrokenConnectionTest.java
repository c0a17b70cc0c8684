package io.github.flowablepubsub.starter;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.github.flowablepubsub.lab.InboxTable.Row;
import io.github.flowablepubsub.lab.Lab;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.flowable.common.engine.impl.context.Context;
import org.flowable.common.engine.impl.db.DbSqlSession;
import org.flowable.engine.delegate.JavaDelegate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Tests a connection that breaks during a delivery, while the driver's own error is swallowed. The plugin then sees
 * only HikariCP's "Connection is closed", which has no SQLState.
 */
@Tag("extended")
class BrokenConnectionTest {

    private final AtomicInteger breaksLeft = new AtomicInteger();

    @ParameterizedTest
    @EnumSource(names = {"POSTGRES", "MARIADB"})
    void aConnectionThatBreaksOnceCostsNoAttempt(TestDatabase kind) {
        try (Lab lab = start(kind)) {
            lab.channel("stored", "{\"retry\": {\"giveUpAfter\": \"PT0S\"}}");
            lab.channel("direct", "{\"ack\": \"afterCorrelation\"}");

            for (String channel : new String[] {"stored", "direct"}) {
                String instance = lab.startOrder("order", channel);
                breaksLeft.set(1);

                String message = lab.publish(channel, Models.completion(channel, 1));

                Lab.eventually("an outcome", () -> !lab.inbox
                        .rows("STATE_ <> 'OPEN' and MESSAGE_ID_ = '" + message + "'")
                        .isEmpty());
                assertThat(lab.inbox.rows("STATE_ <> 'DONE'")).isEmpty();
                assertThat(breaksLeft.get()).as("the step ran twice").isEqualTo(-1);
                assertThat(lab.tasks(instance)).isOne();
                assertThat(lab.server.stats(channel + "-sub").nacks()).isZero();
            }
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"POSTGRES", "MARIADB"})
    void aStepThatBreaksTheConnectionEachTimeIsParked_andARetryDeliversItOnceTheStepIsFixed(TestDatabase kind) {
        try (Lab lab = start(kind)) {
            lab.channel("orders", "{\"retry\": {\"initialDelay\": \"PT0.05S\", \"giveUpAfter\": \"PT1S\"}}");
            String instance = lab.startOrder("order", "A-1");
            breaksLeft.set(Integer.MAX_VALUE);

            Row parked = lab.complete("orders", "A-1", "PARKED");

            assertThat(parked.reason()).isEqualTo("PROCESS_FAILED");
            assertThat(parked.error())
                    .contains("connection was already closed")
                    .doesNotContain("max_allowed_packet", "PostgreSQL");
            assertThat(lab.tasks(instance)).isZero();

            breaksLeft.set(0);
            var operator = lab.node.pubsub.inbox();
            operator.retry(operator.get(parked.id()).orElseThrow().seen(), "erika");
            lab.done(parked);
            assertThat(lab.tasks(instance)).isOne();
        }
    }

    private Lab start(TestDatabase kind) {
        JavaDelegate step = execution -> {
            if (breaksLeft.getAndDecrement() > 0) {
                killOwnConnection(kind);
            }
        };
        Lab lab = Lab.start(kind, Map.of("step", step));
        lab.node.deployProcess(Models.chain(
                "order", Models.catchEvent("wait"), Models.service("bill", "step"), Models.userTask("billed")));
        return lab;
    }

    private static void killOwnConnection(TestDatabase kind) {
        Connection connection = Context.getCommandContext()
                .getSession(DbSqlSession.class)
                .getSqlSession()
                .getConnection();
        String kill = kind == TestDatabase.POSTGRES
                ? "select pg_terminate_backend(pg_backend_pid())"
                : "kill connection_id()";
        // HikariCP notices the break at the first or second statement, depending on the driver.
        for (int statements = 0; statements < 2; statements++) {
            assertThatExceptionOfType(SQLException.class).isThrownBy(() -> {
                try (Statement statement = connection.createStatement()) {
                    statement.execute(kill);
                }
            });
        }
    }
}
