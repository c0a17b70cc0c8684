package io.github.flowablepubsub.operations.monitoring;

import io.github.flowablepubsub.testdb.TestDatabase;
import org.junit.jupiter.api.Tag;

@Tag("extended")
class StrandedPostgresTest extends StrandedContract {
    @Override
    TestDatabase kind() {
        return TestDatabase.POSTGRES;
    }
}
