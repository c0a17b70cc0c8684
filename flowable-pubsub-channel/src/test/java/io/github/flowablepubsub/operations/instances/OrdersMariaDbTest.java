package io.github.flowablepubsub.operations.instances;

import io.github.flowablepubsub.testdb.TestDatabase;
import org.junit.jupiter.api.Tag;

@Tag("extended")
@Tag("mariadb")
class OrdersMariaDbTest extends OrdersContract {
    @Override
    TestDatabase kind() {
        return TestDatabase.MARIADB;
    }
}
