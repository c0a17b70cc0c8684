package io.github.flowablepubsub.operations.timeline;

import io.github.flowablepubsub.testdb.TestDatabase;
import org.junit.jupiter.api.Tag;

@Tag("extended")
@Tag("slow")
class OrderFactsPostgresTest extends OrderFactsContract {
    @Override
    TestDatabase kind() {
        return TestDatabase.POSTGRES;
    }
}
