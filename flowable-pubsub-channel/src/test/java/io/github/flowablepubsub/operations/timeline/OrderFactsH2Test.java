package io.github.flowablepubsub.operations.timeline;

import io.github.flowablepubsub.testdb.TestDatabase;
import org.junit.jupiter.api.Tag;

@Tag("extended")
class OrderFactsH2Test extends OrderFactsContract {
    @Override
    TestDatabase kind() {
        return TestDatabase.H2;
    }
}
