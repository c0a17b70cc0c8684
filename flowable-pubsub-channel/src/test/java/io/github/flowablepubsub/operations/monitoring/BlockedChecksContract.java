package io.github.flowablepubsub.operations.monitoring;

import static io.github.flowablepubsub.lab.Lab.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.github.flowablepubsub.engine.RuntimeInternals;
import io.github.flowablepubsub.lab.Lab;
import io.github.flowablepubsub.lab.Models;
import io.github.flowablepubsub.modelcheck.ModelCheckMode;
import io.github.flowablepubsub.operations.CheckStatus;
import io.github.flowablepubsub.operations.CheckStatus.Kind;
import io.github.flowablepubsub.operations.CheckStatus.State;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Blocks the periodic checks with a lock on Flowable's tables, as a schema change does. */
abstract class BlockedChecksContract {

    abstract TestDatabase kind();

    abstract String lockTables();

    @Test
    void theStatementsOfBlockedChecksTimeOut_butNotThoseOfTheApp() throws Exception {
        try (Lab lab =
                Lab.start(kind().create(), Map.of(), settings -> settings.setModelCheckMode(ModelCheckMode.WARN))) {
            lab.channel("orders", "{\"expectWithin\": \"PT1H\"}");
            lab.node.deployProcess(Models.chain("order", Models.catchEvent("wait")));
            lab.startOrder("order", "1");
            RuntimeInternals.setChecksHangAfter(lab.node.pubsub, Duration.ofSeconds(1));
            CompletableFuture<Long> app;
            try (Connection locker = lab.database.source().getConnection()) {
                lock(locker);
                app = CompletableFuture.supplyAsync(() -> lab.node
                        .engine
                        .getRuntimeService()
                        .createProcessInstanceQuery()
                        .count());

                await().atMost(Duration.ofMinutes(1)).untilAsserted(() -> assertThat(
                                Stream.of(Kind.OVERDUE_INSTANCES, Kind.FAILED_JOBS, Kind.MODEL_ERRORS)
                                        .map(lab.node.pubsub::checkStatus))
                        .allMatch(check -> check.state() == State.FAILING));
                assertThat(app).isNotDone();
            }

            assertThat(app.get(1, TimeUnit.MINUTES)).isEqualTo(1);
            RuntimeInternals.setChecksHangAfter(lab.node.pubsub, Duration.ofMinutes(1));
            eventually("the checks recover", () -> Stream.of(Kind.values())
                    .map(lab.node.pubsub::checkStatus)
                    .noneMatch(CheckStatus::isStale));
        }
    }

    private void lock(Connection locker) throws SQLException {
        locker.setAutoCommit(false);
        try (Statement statement = locker.createStatement()) {
            statement.execute(lockTables());
        }
    }
}
