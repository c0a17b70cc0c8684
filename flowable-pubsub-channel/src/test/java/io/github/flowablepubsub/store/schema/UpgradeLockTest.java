package io.github.flowablepubsub.store.schema;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.github.flowablepubsub.testdb.Database;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class UpgradeLockTest {
    private static final List<Duration> SHORT = List.of(Duration.ofMillis(20), Duration.ofMillis(50));

    @Test
    void aBlockedUpgradeFailsWithAdvice_andKeepsTheConfiguredLockTimeout() throws SQLException {
        Database database = TestDatabase.POSTGRES.create();
        database.update("create table ORDERS (ID_ int)");
        try (Connection backup = database.source().getConnection();
                Statement dump = backup.createStatement();
                Connection upgrade = database.source().getConnection();
                Statement sql = upgrade.createStatement()) {
            backup.setAutoCommit(false);
            dump.execute("select * from ORDERS");
            sql.execute("set lock_timeout = '7min'");
            upgrade.setAutoCommit(false);

            assertThatThrownBy(() -> UpgradeLock.acquire(upgrade, "ORDERS", SHORT))
                    .hasMessageContainingAll("ORDERS", "pg_stat_activity", "Start again");

            backup.rollback();
            UpgradeLock.acquire(upgrade, "ORDERS", SHORT);
            assertThatThrownBy(() -> dump.execute("lock table ORDERS in access share mode nowait"))
                    .hasMessageContaining("could not obtain lock");
            try (ResultSet timeout = sql.executeQuery("show lock_timeout")) {
                assertThat(timeout.next()).isTrue();
                assertThat(timeout.getString(1)).isEqualTo("7min");
            }
        }
    }
}
