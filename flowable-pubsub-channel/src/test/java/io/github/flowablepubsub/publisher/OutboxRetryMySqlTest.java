package io.github.flowablepubsub.publisher;

import io.github.flowablepubsub.testdb.OnMySql;
import io.github.flowablepubsub.testdb.TestDatabase;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;

@ExtendWith(OnMySql.class)
@Tag("extended")
@Tag("further-database")
class OutboxRetryMySqlTest extends OutboxRetryContract {
    @Override
    TestDatabase kind() {
        return TestDatabase.MARIADB;
    }
}
