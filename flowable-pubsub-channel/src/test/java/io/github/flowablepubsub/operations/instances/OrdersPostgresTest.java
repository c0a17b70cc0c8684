package io.github.flowablepubsub.operations.instances;

import io.github.flowablepubsub.testdb.TestDatabase;
import org.junit.jupiter.api.Tag;

@Tag("extended")
class OrdersPostgresTest extends OrdersContract {
    @Override
    TestDatabase kind() {
        return TestDatabase.POSTGRES;
    }
}
