package io.github.flowablepubsub.publisher;

import io.github.flowablepubsub.testdb.TestDatabase;
import org.junit.jupiter.api.Tag;

@Tag("extended")
@Tag("mariadb")
class OutboxRetryMariaDbTest extends OutboxRetryContract {
    @Override
    TestDatabase kind() {
        return TestDatabase.MARIADB;
    }
}
