package io.github.flowablepubsub.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.flowablepubsub.lab.InterceptedDataSource;
import io.github.flowablepubsub.lab.Lab;
import io.github.flowablepubsub.lab.LogLines;
import io.github.flowablepubsub.testdb.Database;
import io.github.flowablepubsub.testdb.TestDatabase;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import javax.sql.DataSource;
import org.flowable.engine.impl.cfg.StandaloneProcessEngineConfiguration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the start-up warnings about a database that confirms commits before they are on its disk. */
class DatabaseWarningsTest {

    @Test
    @Tag("extended")
    void aNodeWarnsOnceIfInnoDbDoesNotFlush() {
        Database database = TestDatabase.MARIADB.create();
        database.update("set global innodb_flush_log_at_trx_commit = 2");
        try (LogLines log = new LogLines();
                Lab lab = Lab.start(database, Map.of())) {
            lab.channel("orders", "{}");

            assertThat(log.all())
                    .filteredOn(line -> line.contains("innodb_flush_log_at_trx_commit"))
                    .singleElement()
                    .asString()
                    .startsWith("WARN")
                    .contains("acked messages");
        } finally {
            database.update("set global innodb_flush_log_at_trx_commit = 1");
        }
    }

    @Test
    void aSettingThatCannotBeReadGetsNoWarning() {
        DataSource refusing =
                InterceptedDataSource.wrap(TestDatabase.H2.create().source(), call -> {
                    if (call.isStatement("innodb_flush_log_at_trx_commit")) {
                        throw new SQLException("permission denied", "42501");
                    }
                });

        assertThat(warnings("mysql", refusing)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 2})
    @Tag("extended")
    void innoDbGetsAWarningUnlessItFlushesAtEachCommit(int setting) {
        assertThat(innoDbWarnings(setting))
                .singleElement()
                .asString()
                .contains("innodb_flush_log_at_trx_commit is " + setting, "Set it to 1");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    @Tag("extended")
    void innoDbGetsNoWarningIfItFlushesAtEachCommit(int setting) {
        assertThat(innoDbWarnings(setting)).isEmpty();
    }

    private static List<String> innoDbWarnings(int setting) {
        Database database = TestDatabase.MARIADB.create();
        database.update("set global innodb_flush_log_at_trx_commit = " + setting);
        try {
            return warnings("mysql", database.source());
        } finally {
            database.update("set global innodb_flush_log_at_trx_commit = 1");
        }
    }

    private static List<String> warnings(String databaseType, DataSource source) {
        return DatabaseWarnings.of(
                new StandaloneProcessEngineConfiguration().setDataSource(source).setDatabaseType(databaseType));
    }
}
