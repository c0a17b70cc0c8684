package io.github.flowablepubsub.operations.instances;

import io.github.flowablepubsub.testdb.OnMySql;
import io.github.flowablepubsub.testdb.TestDatabase;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;

@ExtendWith(OnMySql.class)
@Tag("extended")
@Tag("further-database")
class OrdersMySqlTest extends OrdersContract {
    @Override
    TestDatabase kind() {
        return TestDatabase.MARIADB;
    }
}
