package io.github.flowablepubsub.operations.monitoring;

import io.github.flowablepubsub.testdb.OnMySql;
import io.github.flowablepubsub.testdb.TestDatabase;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;

@ExtendWith(OnMySql.class)
@Tag("further-database")
@Tag("extended")
class BlockedChecksMySqlTest extends BlockedChecksContract {
    @Override
    TestDatabase kind() {
        return TestDatabase.MARIADB;
    }

    @Override
    String lockTables() {
        return "lock tables ACT_RE_PROCDEF write, ACT_RU_EXECUTION write, ACT_RU_DEADLETTER_JOB write";
    }
}
