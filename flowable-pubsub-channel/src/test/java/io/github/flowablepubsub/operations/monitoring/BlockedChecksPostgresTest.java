package io.github.flowablepubsub.operations.monitoring;

import io.github.flowablepubsub.testdb.TestDatabase;
import org.junit.jupiter.api.Tag;

@Tag("extended")
class BlockedChecksPostgresTest extends BlockedChecksContract {
    @Override
    TestDatabase kind() {
        return TestDatabase.POSTGRES;
    }

    @Override
    String lockTables() {
        return "lock table ACT_RE_PROCDEF, ACT_RU_EXECUTION, ACT_RU_DEADLETTER_JOB";
    }
}
