package io.github.flowablepubsub.operations.instances;

import io.github.flowablepubsub.testdb.TestDatabase;
import org.junit.jupiter.api.Tag;

@Tag("extended")
@Tag("slow")
class OrdersPostgresTest extends OrdersContract {
    @Override
    TestDatabase kind() {
        return TestDatabase.POSTGRES;
    }
}
