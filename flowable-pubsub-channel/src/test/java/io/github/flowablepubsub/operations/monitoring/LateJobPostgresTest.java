package io.github.flowablepubsub.operations.monitoring;

import io.github.flowablepubsub.testdb.TestDatabase;
import org.junit.jupiter.api.Tag;

@Tag("extended")
class LateJobPostgresTest extends LateJobContract {
    @Override
    TestDatabase kind() {
        return TestDatabase.POSTGRES;
    }
}
