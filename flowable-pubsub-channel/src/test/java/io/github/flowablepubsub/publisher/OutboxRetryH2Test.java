package io.github.flowablepubsub.publisher;

import io.github.flowablepubsub.testdb.TestDatabase;
import org.junit.jupiter.api.Tag;

@Tag("extended")
class OutboxRetryH2Test extends OutboxRetryContract {
    @Override
    TestDatabase kind() {
        return TestDatabase.H2;
    }
}
