package io.github.flowablepubsub.operations.monitoring;

import io.github.flowablepubsub.testdb.TestDatabase;
import org.junit.jupiter.api.Tag;

@Tag("extended")
@Tag("mariadb")
class StrandedMariaDbTest extends StrandedContract {
    @Override
    TestDatabase kind() {
        return TestDatabase.MARIADB;
    }
}
